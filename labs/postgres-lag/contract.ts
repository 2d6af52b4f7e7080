/** What your runbook and the grader agree on. This file is given: the grader uses its own copy. */

/**
 * Why a standby is behind.
 *
 * - `none`: it is less than 64 kB behind.
 * - `slow link`: the WAL does not arrive as fast as it is written.
 * - `replay paused`: the WAL is there, but somebody has told the standby not to replay it.
 * - `apply delay`: the standby is configured to replay later.
 * - `query conflict`: replay is blocked by a transaction on the standby, which still needs rows
 *   that replay would remove, or has read a table that replay must lock.
 */
export type Cause = 'none' | 'slow link' | 'replay paused' | 'apply delay' | 'query conflict';

export interface Diagnosis {
  /** The standby's name, such as `n2` or `n3`. */
  readonly standby: string;
  /** WAL that the primary has written and this standby has not replayed, in bytes. */
  readonly bytesBehind: number;
  readonly cause: Cause;
}

/** A WAL position (an LSN, as a string). A read must see everything up to it. */
export type Token = string;
