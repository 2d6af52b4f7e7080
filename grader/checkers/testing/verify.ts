/**
 * Verifies the witness of a linearizable history independently of the search: it must contain every
 * completed operation, respect real time, and be legal for the model.
 */
import { byCall, type History, type Operation } from '../history.ts';
import {
  type CheckOptions,
  checkLinearizability,
  type LinearizabilityResult,
  partition,
} from '../linearizability/check.ts';
import type { Model } from '../models.ts';

/** The checker's verdict. @throws {Error} if it is `ok` and the witness does not prove that */
export function verifiedVerdict<State, Input, Output>(
  model: Model<State, Input, Output>,
  history: History<Input, Output>,
  options?: CheckOptions<Input, Output>,
): LinearizabilityResult['verdict'] {
  const result = checkLinearizability(model, history, options);
  const problem = result.verdict === 'ok' ? whyWitnessInvalid(model, history, result) : undefined;
  if (problem) throw new Error(`the witness is invalid: ${problem}`);
  return result.verdict;
}

/** Returns what is wrong with the witness, or undefined if it is valid. */
function whyWitnessInvalid<State, Input, Output>(
  model: Model<State, Input, Output>,
  history: History<Input, Output>,
  { orders }: Extract<LinearizabilityResult<Input, Output>, { verdict: 'ok' }>,
): string | undefined {
  for (const [key, operations] of partition(model, history)) {
    const order = orders.get(key) ?? [];
    if (new Set(order).size !== order.length) return `key ${key}: an operation appears twice`;
    const linearized = new Set(order);
    const lastOpByClient = new Map<string, Operation>();
    let state = model.initial;
    let latestCall = Number.NEGATIVE_INFINITY;
    for (const operation of order) {
      const { client, input, output, outcome, callAt, returnAt } = operation;
      const description = model.describe(input, output);
      const previousOp = lastOpByClient.get(client);
      if (
        previousOp !== undefined &&
        returnAt === previousOp.callAt &&
        byCall(operation, previousOp) < 0
      )
        return `key ${key}: ${description} had returned before its client went on`;
      lastOpByClient.set(client, operation);
      if (returnAt < latestCall)
        return `key ${key}: ${description} had returned before the call of one placed earlier`;
      latestCall = Math.max(latestCall, callAt);
      const next = model.step(state, input, outcome === 'ok' ? output : undefined);
      if (next === undefined) return `key ${key}: ${description} is impossible where it is placed`;
      state = next;
    }
    for (const operation of operations) {
      if (operation.outcome !== 'ok') continue;
      if (!linearized.has(operation)) return `key ${key}: an operation that returned is missing`;
    }
  }
  return undefined;
}
