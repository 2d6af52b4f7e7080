/**
 * What a runbook knows about the etcd clusters that it repairs. Given; the grader uses its own
 * copy.
 */

/**
 * In the scenario with a full database, a member's file may grow to this size. After the repair it
 * may have half of that at most.
 */
export const QUOTA_BYTES = 4_000_000;
