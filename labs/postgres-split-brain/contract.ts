/** What your runbook and the grader agree on. This file is given: the grader uses its own copy. */

/** A row of the table `salvaged`, on the node that stays the primary. */
export interface Salvaged {
  /** The `id` of a row of `accounts`. */
  readonly id: number;
  /**
   * - `missing`: only the old primary has this row.
   * - `conflict`: both primaries inserted or updated this row after they diverged.
   */
  readonly kind: 'missing' | 'conflict';
  /** The balance on the old primary. */
  readonly balance: number;
}
