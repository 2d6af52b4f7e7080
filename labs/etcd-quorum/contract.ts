/**
 * What a runbook knows about the etcd clusters that it repairs. Given; the grader uses its own
 * copy.
 */

/**
 * The size to which a member's file may grow in the scenario with a full database. After the
 * repair, the file must be at most half this size.
 */
export const QUOTA_BYTES = 4_000_000;
