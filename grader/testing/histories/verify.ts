/**
 * Re-checks the certificate of a linearizable history, without any of the searcher's cleverness: the
 * order holds every operation that returned, keeps to real time, and the model accepts each answer.
 */
import { byCall, type History, type Operation } from '../../checkers/history.ts';
import {
  checkLinearizability,
  type Linearizability,
  partition,
} from '../../checkers/linearizability.ts';
import type { Model } from '../../checkers/models.ts';
import type { Limits } from '../../checkers/search.ts';

/** The checker's verdict. @throws {Error} if it is `ok` and the witness does not prove that */
export function verifiedVerdict<State, Input, Output>(
  model: Model<State, Input, Output>,
  history: History<Input, Output>,
  limits?: Limits,
): Linearizability['verdict'] {
  const result = checkLinearizability(model, history, limits);
  const problem = result.verdict === 'ok' ? whyNotProved(model, history, result) : undefined;
  if (problem) throw new Error(`the witness is invalid: ${problem}`);
  return result.verdict;
}

/** Undefined when the certificate is right, otherwise what is wrong with it. */
function whyNotProved<State, Input, Output>(
  model: Model<State, Input, Output>,
  history: History<Input, Output>,
  { orders }: Extract<Linearizability<Input, Output>, { verdict: 'ok' }>,
): string | undefined {
  for (const [key, operations] of partition(model, history)) {
    const order = orders.get(key) ?? [];
    if (new Set(order).size !== order.length) return `key ${key}: an operation appears twice`;
    const placed = new Set(order);
    const latest = new Map<string, Operation>();
    let state = model.initial;
    let latestCall = Number.NEGATIVE_INFINITY;
    for (const operation of order) {
      const { client, input, output, outcome, callAt, returnAt } = operation;
      const words = model.describe(input, output);
      const before = latest.get(client);
      if (before !== undefined && returnAt === before.callAt && byCall(operation, before) < 0)
        return `key ${key}: ${words} had returned before its client went on`;
      latest.set(client, operation);
      if (returnAt < latestCall)
        return `key ${key}: ${words} had returned before the call of one placed earlier`;
      latestCall = Math.max(latestCall, callAt);
      const next = model.step(state, input, outcome === 'ok' ? output : undefined);
      if (next === undefined) return `key ${key}: ${words} is impossible where it is placed`;
      state = next;
    }
    for (const operation of operations) {
      if (operation.outcome !== 'ok') continue;
      if (!placed.has(operation)) return `key ${key}: an operation that returned is missing`;
    }
  }
  return undefined;
}
