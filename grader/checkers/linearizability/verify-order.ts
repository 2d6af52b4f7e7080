/** Verifies the order built by a fast path, so that a bug there cannot cause a false pass. */
import { byCall, type History, knownOutput, type Operation } from '../history.ts';
import type { Model } from '../model.ts';

/** Whether the order is legal, and respects real time and the order of each client. */
export function isLinearization<State, Input, Output>(
  model: Model<State, Input, Output>,
  order: History<Input, Output>,
  history: History<Input, Output>,
): boolean {
  let state: State | undefined = model.initial;
  let lastCallAt = -Infinity;
  /** The operations so far that were called at `lastCallAt`. */
  const latestCalls: Operation[] = [];
  let positions: Map<Operation, number> | undefined;
  const isRecordedBefore = (a: Operation, b: Operation) => {
    positions ??= new Map(history.map((operation, i) => [operation, i]));
    return (byCall(a, b) || positions.get(a)! - positions.get(b)!) < 0;
  };
  for (const operation of order) {
    const { client, callAt, returnAt } = operation;
    if (returnAt < lastCallAt) return false;
    const isAfterSuccessor =
      returnAt === lastCallAt &&
      latestCalls.some((other) => other.client === client && isRecordedBefore(operation, other));
    if (isAfterSuccessor) return false;
    if (callAt > lastCallAt) latestCalls.length = 0;
    if (callAt >= lastCallAt) latestCalls.push(operation);
    lastCallAt = Math.max(lastCallAt, callAt);
    state = model.step(state, operation.input, knownOutput(operation));
    if (state === undefined) return false;
  }
  return true;
}
