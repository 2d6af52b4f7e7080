/** Options of tests that run programs, and so take as long as the machine needs. */

/** `npm test` runs it. */
export const QUICK = { timeout: 0 };
/** `npm test` leaves it out. */
export const LONG = { timeout: 0, tags: ['long'] };
