/** Must match package.json. `lab --version` prints it, and results are stamped with it. */
export const VERSION = '0.1.0';
