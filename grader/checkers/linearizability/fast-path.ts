/**
 * A fast path decides linearizability for one kind of object without a search, in O(n log n).
 * It may fall back to the search, for example if values are not unique, but its verdicts are exact.
 */
import type { History, Operation } from '../history.ts';

/** Returns undefined if it cannot decide these operations, which are all on one key. */
export type FastPathChecker<Input, Output> = (
  operations: History<Input, Output>,
) =>
  | { readonly verdict: 'ok'; readonly order: History<Input, Output> }
  | { readonly verdict: 'violated'; readonly proof: Proof<Input, Output> }
  | undefined;

export interface Proof<Input, Output> {
  readonly pattern: string;
  /** The operation whose output cannot be explained. */
  readonly culprit: Operation<Input, Output>;
  /** The operations that it contradicts. */
  readonly witnesses: History<Input, Output>;
  /** @param describe formats an operation, as in `c1's read → 3 at 1.204 s` */
  sentence(describe: (operation: Operation<Input, Output>) => string): string;
  /** The longest legal order that the method has built, if it builds one. */
  readonly longestOrder?: History<Input, Output>;
}
