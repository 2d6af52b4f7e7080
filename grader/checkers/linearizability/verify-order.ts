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
  /** The position in the order of the first operation that was called at `lastCallAt`. */
  let firstLatestCall = 0;
  let positions: Map<Operation, number> | undefined;
  const isRecordedBefore = (a: Operation, b: Operation) => {
    positions ??= new Map(history.map((operation, i) => [operation, i]));
    return (byCall(a, b) || positions.get(a)! - positions.get(b)!) < 0;
  };
  const isAfterSuccessor = (operation: Operation, position: number) => {
    for (let i = firstLatestCall; i < position; i++) {
      const other = order[i]!;
      if (
        other.callAt === lastCallAt &&
        other.client === operation.client &&
        isRecordedBefore(operation, other)
      )
        return true;
    }
    return false;
  };
  for (let i = 0; i < order.length; i++) {
    const operation = order[i]!;
    const { callAt, returnAt } = operation;
    if (returnAt < lastCallAt) return false;
    if (returnAt === lastCallAt && isAfterSuccessor(operation, i)) return false;
    if (callAt > lastCallAt) {
      lastCallAt = callAt;
      firstLatestCall = i;
    }
    state = model.step(state, operation.input, knownOutput(operation));
    if (state === undefined) return false;
  }
  return true;
}
