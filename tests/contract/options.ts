/** Options of tests that run programs, and so take as long as the machine needs. */

/** `npm test` runs it. */
export const QUICK = { timeout: 0 };
/** `npm test` leaves it out. */
export const LONG = { timeout: 0, tags: ['long'] };
/** The gate leaves it out too, and `npm run verify` runs it. */
export const DEEP = { timeout: 0, tags: ['long', 'deep'] };
