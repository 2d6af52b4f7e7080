/**
 * Generates small random concurrent histories, some linearizable and some not, and provides a
 * brute-force checker to compare with.
 */

import { SeededRandom } from '../../sim/prng.ts';
import { byCall, type Operation, precedes } from '../history.ts';
import { partition } from '../linearizability/check.ts';
import type { Model } from '../models.ts';

export interface Sampler<State, Input, Output> {
  readonly model: Model<State, Input, Output>;
  input(rng: SeededRandom): Input;
  /** The correct output in a state. */
  correctOutput(state: State, input: Input): Output;
  /** A random output, which may be wrong. */
  randomOutput(rng: SeededRandom, input: Input): Output;
}

/**
 * A history of `size` operations by up to `clients` clients. Half the seeds allow wrong outputs.
 */
export function sample<State, Input, Output>(
  { model, input: drawInput, correctOutput, randomOutput }: Sampler<State, Input, Output>,
  seed: number,
  { size, clients }: { readonly size: number; readonly clients: number },
): Operation<Input, Output>[] {
  const rng = new SeededRandom(seed);
  const clientIdleAt = Array.from({ length: clients }, () => 0);
  const mayBeWrong = rng.chance(0.5);
  let now = 0;
  const states = new Map<string, State>();
  const operations: Operation<Input, Output>[] = [];
  for (let i = 0; i < size; i++) {
    const client = rng.int(0, clients - 1);
    const callAt = Math.max(clientIdleAt[client] as number, now - rng.int(0, 3));
    now = Math.max(now, callAt) + rng.int(0, 1);
    const returnAt = now + rng.int(0, 4);
    // Clocks are coarse, so a client's next call may have the same time as its last return.
    clientIdleAt[client] = returnAt + rng.int(0, 1);
    const input = drawInput(rng);
    const key = model.key?.(input) ?? '';
    const state = states.get(key) ?? model.initial;
    const output =
      mayBeWrong && rng.chance(0.2) ? randomOutput(rng, input) : correctOutput(state, input);
    const isUnknown = rng.chance(0.12);
    if (!isUnknown || rng.chance(0.5)) {
      states.set(key, model.step(state, input, undefined) ?? state);
    }
    operations.push(
      isUnknown
        ? { client: `c${client}`, input, outcome: 'unknown', callAt, returnAt: Infinity }
        : { client: `c${client}`, input, output, outcome: 'ok', callAt, returnAt },
    );
    if (isUnknown) clientIdleAt[client] = now + 1;
  }
  return operations;
}

/** Tries every order that respects real time. For a few operations only. */
export function isLinearizableByBruteForce<State, Input, Output>(
  model: Model<State, Input, Output>,
  history: readonly Operation<Input, Output>[],
): boolean {
  const search = (state: State, remaining: readonly Operation<Input, Output>[]): boolean => {
    if (remaining.every(({ outcome }) => outcome !== 'ok')) return true;
    return remaining.some((operation) => {
      const isNext = remaining.every((op) => {
        const isLater =
          (byCall(op, operation) || remaining.indexOf(op) - remaining.indexOf(operation)) >= 0;
        return isLater || !precedes(op, operation);
      });
      if (!isNext) return false;
      const { input, output, outcome } = operation;
      const next = model.step(state, input, outcome === 'ok' ? output : undefined);
      const rest = remaining.filter((other) => other !== operation);
      return next !== undefined && search(next, rest);
    });
  };
  return [...partition(model, history).values()].every((part) => search(model.initial, part));
}
