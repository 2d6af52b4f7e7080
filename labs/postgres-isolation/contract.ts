/** What your code and the grader agree on. This file is given: the grader uses its own copy. */

/**
 * One operation on the table `lists (key int PRIMARY KEY, items int[])`: append a value to the list
 * of a key, or read that list. A key may have no row yet; it then reads as `[]`. A read's `items`
 * is null in a request, and the list in a result.
 */
export type ListOperation =
  | readonly ['append', key: number, value: number]
  | readonly ['r', key: number, items: readonly number[] | null];

/**
 * The outcome of a transaction.
 *
 * - a list of operations: it has committed, and these are the same operations, in the same order,
 *   with what the reads saw;
 * - `aborted`: it has not happened, and will not;
 * - `unknown`: it may or may not have committed, but never twice.
 */
export type TransactionEnd = readonly ListOperation[] | 'aborted' | 'unknown';
