/**
 * Linearizability (Herlihy and Wing, 1990): is there an order of the operations that respects real
 * time, in which a single object could have given these answers? Keys are judged one by one; a key whose
 * operations never overlap has only one order, and needs no search.
 *
 * Limits are counted in steps, not in time, so that the verdict is the same on every machine.
 */
import { byCall, type History, isOver, type Operation } from './history.ts';
import type { Model } from './models.ts';
import { type Limits, Search } from './search.ts';

/** Steps of the search, for all keys together. */
export const STEPS_MAX = 2_000_000;

/** On easy histories, looking ahead costs more than it saves. */
const LOOK_AHEAD_AFTER_STEPS = 100;

/** What a search knows when it has failed. */
export interface Refuted<Input, Output> {
  /** Those of one key, which no order explains. */
  readonly operations: History<Input, Output>;
  /** No order gets past its return, if what is not over then is as it turned out later. */
  readonly stuck: Operation<Input, Output>;
  readonly steps: number;
}

export type Linearizability<Input = unknown, Output = unknown> =
  | {
      readonly verdict: 'ok';
      /** An order that explains each key: operations that took effect, first to last. */
      readonly orders: ReadonlyMap<string, History<Input, Output>>;
      readonly steps: number;
    }
  | ({ readonly verdict: 'violated'; readonly key: string } & Refuted<Input, Output>)
  | {
      readonly verdict: 'undecided';
      readonly key: string;
      readonly operations: number;
      /** The most operations that were open at the same time. */
      readonly concurrency: number;
      readonly steps: number;
    };

/** Operations by key, in the order of their calls; without those that certainly did not happen. */
export function partition<Input, Output>(
  model: { key?(input: Input): string },
  history: History<Input, Output>,
): Map<string, Operation<Input, Output>[]> {
  const parts = new Map<string, Operation<Input, Output>[]>();
  for (const operation of history) {
    if (operation.outcome === 'fail') continue;
    const key = model.key?.(operation.input) ?? '';
    const part = parts.get(key);
    if (part) part.push(operation);
    else parts.set(key, [operation]);
  }
  return parts;
}

/** Decides whether a history is linearizable. Tries keys with few operations first; stops at a bad one. */
export function checkLinearizability<State, Input, Output>(
  model: Model<State, Input, Output>,
  history: History<Input, Output>,
  { stepsMax = STEPS_MAX, lookAheadAfterSteps = LOOK_AHEAD_AFTER_STEPS }: Limits = {},
): Linearizability<Input, Output> {
  const parts = [...partition(model, history)];
  parts.sort((a, b) => a[1].length - b[1].length);
  const orders = new Map<string, History<Input, Output>>();
  let undecided: Linearizability<Input, Output> | undefined;
  let steps = 0;
  for (const [key, operations] of parts) {
    const inTurn = oneAfterAnother(operations);
    if (inTurn !== undefined) {
      const stuck = firstImpossible(model, inTurn);
      if (stuck !== undefined) return { verdict: 'violated', key, operations, stuck, steps };
      orders.set(key, inTurn);
      continue;
    }
    const search = new Search(model, operations);
    const result = search.run({ stepsMax: Math.max(1, stepsMax - steps), lookAheadAfterSteps });
    steps += search.steps;
    if (result === 'violated')
      return { verdict: 'violated', key, operations, stuck: search.stuck!, steps };
    if (result === 'undecided') {
      const { concurrency } = search;
      undecided ??= {
        verdict: 'undecided',
        key,
        operations: operations.length,
        concurrency,
        steps,
      };
    } else orders.set(key, result);
  }
  return undecided ?? { verdict: 'ok', orders, steps };
}

/** In the order of their calls if none overlaps another: then there is no other order to search for. */
function oneAfterAnother<Input, Output>(
  operations: readonly Operation<Input, Output>[],
): readonly Operation<Input, Output>[] | undefined {
  if (operations.some(({ outcome }) => outcome !== 'ok')) return undefined;
  const inTurn = [...operations].sort(byCall);
  const overlaps = inTurn.some((o, i) => i > 0 && !isOver(inTurn[i - 1] as Operation, o));
  return overlaps ? undefined : inTurn;
}

function firstImpossible<State, Input, Output>(
  model: Model<State, Input, Output>,
  order: readonly Operation<Input, Output>[],
): Operation<Input, Output> | undefined {
  let state: State | undefined = model.initial;
  for (const operation of order) {
    state = model.step(state, operation.input, operation.output);
    if (state === undefined) return operation;
  }
  return undefined;
}
