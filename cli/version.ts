/** Must match package.json. `lab --version` prints it, and results are stamped with it. */
export const VERSION = '2.0.0';
