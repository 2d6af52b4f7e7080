/**
 * Some of Jepsen's workloads are checked by an invariant of their reads, not by an order of their
 * operations. That proves less than a model does, but takes linear time at any concurrency.
 */
import type { OperationReader } from '../formats/reader.ts';
import type { History } from '../history.ts';
import type { Proof } from '../linearizability/fast-path.ts';

export interface InvariantWorkload<Input, Output> extends OperationReader<Input, Output> {
  /** What a violation is called, as in "the bank is inconsistent". */
  readonly violationSummary: string;
  key(input: Input): string;
  describe(input: Input, output: Output | undefined): string;
  check(history: History<Input, Output>): InvariantResult<Input, Output>;
}

export type InvariantResult<Input, Output> =
  | { readonly verdict: 'ok'; readonly summary: string }
  | { readonly verdict: 'violated'; readonly key: string; readonly proof: Proof<Input, Output> }
  | { readonly verdict: 'undecided'; readonly reason: string };
