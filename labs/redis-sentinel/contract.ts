/** What your code and the grader agree on. Given; the grader uses its own copy. */

/** The key of the list to which `append` adds. */
export const LEDGER = 'ledger';

/**
 * - `ok`: the entry is in the ledger, and stays there when any one machine is lost.
 * - `fail`: it is not there, and never will be.
 * - `unknown`: it is there once, or not at all.
 */
export type Outcome = 'ok' | 'fail' | 'unknown';

/**
 * After `harden`, a master refuses writes when it has heard from no replica for longer than this.
 */
export const LAG_MAX_SECONDS = 3;
