/**
 * A history records the operations of clients and their results. It is all that a consistency
 * checker sees, whether it comes from a simulation, from real servers or from another tool.
 *
 * Time is any increasing number: virtual milliseconds, microseconds, or line numbers of a log. An
 * operation occupies the closed interval from its call to its return. If one operation returns at
 * exactly the time at which another client's is called, the two are concurrent; ordering them could
 * blame a system for the granularity of a clock. A client's own operations are always ordered.
 */

/**
 * How an operation ended, as far as its client knows.
 * - `ok`: it took effect, with this output.
 * - `fail`: it certainly did not take effect.
 * - `unknown`: indeterminate, Jepsen's `:info`. It may take effect at any time after its call, or
 *   never.
 */
export type Outcome = 'ok' | 'fail' | 'unknown';

/** One call of a client, from its invocation to its completion. */
export interface Operation<Input = unknown, Output = unknown> {
  /** The caller. A client has at most one pending operation at a time. */
  readonly client: string;
  readonly input: Input;
  /** Meaningful for `ok` only. */
  readonly output?: Output;
  readonly outcome: Outcome;
  readonly callAt: number;
  /** Infinity while `outcome` is `unknown`. */
  readonly returnAt: number;
  /** Where the operation is in its source, such as a line number. Used in messages. */
  readonly line?: number;
  /** In a simulation, the `nextCallId` of its client, by which the page of a run finds it. */
  readonly callId?: number | undefined;
  /** The operation as it was recorded, if its model has other words for it: `delete x`. */
  readonly recordedAs?: string;
}

/** Who called an operation, when, and how it ended. */
export type Span = Pick<Operation, 'client' | 'outcome' | 'callAt' | 'returnAt'>;

/** The operations of all clients, with their times. */
export type History<Input = unknown, Output = unknown> = readonly Operation<Input, Output>[];

/** Compares by call time. Ties go to the operation that ended first, which keeps session order. */
export function byCall(a: Span, b: Span): number {
  if (a.callAt !== b.callAt) return a.callAt < b.callAt ? -1 : 1;
  const [endOfA, endOfB] = [clientResumedAt(a), clientResumedAt(b)];
  return endOfA === endOfB ? 0 : endOfA < endOfB ? -1 : 1;
}

/** When the client could go on. It is assumed not to wait for an indeterminate operation. */
const clientResumedAt = ({ outcome, callAt, returnAt }: Span) =>
  outcome === 'unknown' ? callAt : returnAt;

/**
 * Whether `a` returned before `b` was called. If both belong to one client and the times are equal,
 * the caller must make sure that `a` comes first according to `byCall`.
 */
export function precedes(a: Operation, b: Operation): boolean {
  return a.returnAt < b.callAt || (a.returnAt === b.callAt && a.client === b.client && a !== b);
}

/** The output that a model gets to see: undefined unless the operation succeeded. */
export const knownOutput = <Output>({ outcome, output }: Operation<unknown, Output>) =>
  outcome === 'ok' ? output : undefined;

/** Formats an operation for people, in the words of its source. */
export const textOf = <Input, Output>(
  model: { describe(input: Input, output: Output | undefined): string },
  operation: Operation<Input, Output>,
): string => operation.recordedAs ?? model.describe(operation.input, knownOutput(operation));

/** A history that cannot be checked. The message names the operation and the field. */
export class MalformedHistory extends Error {
  override readonly name = 'MalformedHistory';
}

/** "line 12", or "operation 12" if the history has no line numbers. */
export function locationOf(history: readonly { readonly line?: number }[], index: number): string {
  const line = history[index]?.line;
  return line === undefined ? `operation ${index + 1}` : `line ${line}`;
}
