/** What your runbook and the grader agree on. This file is given: the grader uses its own copy. */

/**
 * What is known about a write when its call returns.
 *
 * - `ok`: it is committed, with all guarantees of the cluster. It will be there after a failover.
 * - `fail`: it has not happened, and will not.
 * - `unknown`: it may or may not have committed, and may exist on one node only.
 */
export type Outcome = 'ok' | 'fail' | 'unknown';
