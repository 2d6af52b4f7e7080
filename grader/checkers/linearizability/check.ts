/**
 * Linearizability (Herlihy and Wing, 1990): is there an order of the operations that respects real
 * time and is legal for the model? Keys are checked independently (P-compositionality, as in
 * Porcupine). A key whose operations never overlap has only one order, and needs no search.
 *
 * Limits count steps, not time, so that the verdict is the same on every machine.
 */
import { byCall, type History, type Operation, precedes } from '../history.ts';
import type { Model } from '../models.ts';
import type { FastPathChecker, Proof } from './fast-path.ts';
import { LinearizationSearch, type SearchLimits } from './search.ts';

/** The default limit on search steps, for all keys together. */
export const STEPS_MAX = 2_000_000;

const LONGEST_ORDER_STEPS = 100_000;

/** On easy histories, looking ahead costs more than it saves. */
const LOOK_AHEAD_AFTER_STEPS = 100;

/** What a failed search hands to the explainer. */
export interface Refutation<Input, Output> {
  /** The operations of the key that has no linearization. */
  readonly operations: History<Input, Output>;
  /**
   * No linearization gets past this operation's return, given the results of concurrent operations.
   */
  readonly stuckOperation: Operation<Input, Output>;
  readonly steps: number;
  /** A fast path explains its own verdict. */
  readonly proof?: Proof<Input, Output>;
}

export type LinearizabilityResult<Input = unknown, Output = unknown> =
  | {
      readonly verdict: 'ok';
      /** The witness: for each key, the operations that took effect, in linearization order. */
      readonly orders: ReadonlyMap<string, History<Input, Output>>;
      readonly steps: number;
    }
  | ({ readonly verdict: 'violated'; readonly key: string } & Refutation<Input, Output>)
  | {
      readonly verdict: 'undecided';
      readonly key: string;
      readonly operations: number;
      /** The largest number of operations that were pending at the same time. */
      readonly concurrency: number;
      readonly steps: number;
    };

/** Groups operations by key, keeping their order. Failed operations are dropped. */
export function partition<Input, Output>(
  model: { key?(input: Input): string },
  history: History<Input, Output>,
): Map<string, Operation<Input, Output>[]> {
  const partitions = new Map<string, Operation<Input, Output>[]>();
  for (const operation of history) {
    if (operation.outcome === 'fail') continue;
    const key = model.key?.(operation.input) ?? '';
    const part = partitions.get(key);
    if (part) part.push(operation);
    else partitions.set(key, [operation]);
  }
  return partitions;
}

export interface CheckOptions<Input, Output> extends SearchLimits {
  /** A fast path to try on each key before the search. */
  readonly fastPath?: FastPathChecker<Input, Output>;
  /** Called before each key with the fraction of operations checked so far. */
  readonly onProgress?: (fraction: number) => void;
}

/** Decides whether a history is linearizable. Checks small keys first, and stops at a violation. */
export function checkLinearizability<State, Input, Output>(
  model: Model<State, Input, Output>,
  history: History<Input, Output>,
  options: CheckOptions<Input, Output> = {},
): LinearizabilityResult<Input, Output> {
  const { stepsMax = STEPS_MAX, lookAheadAfterSteps = LOOK_AHEAD_AFTER_STEPS } = options;
  const partitions = [...partition(model, history)];
  partitions.sort((a, b) => a[1].length - b[1].length);
  const orders = new Map<string, History<Input, Output>>();
  let undecided: LinearizabilityResult<Input, Output> | undefined;
  let steps = 0;
  let checkedCount = 0;
  for (const [key, operations] of partitions) {
    options.onProgress?.(checkedCount / history.length);
    checkedCount += operations.length;
    const fastPathResult = options.fastPath?.(operations);
    if (fastPathResult?.verdict === 'violated') {
      const { proof } = fastPathResult;
      return { verdict: 'violated', key, operations, stuckOperation: proof.culprit, steps, proof };
    }
    if (fastPathResult?.verdict === 'ok') {
      orders.set(key, fastPathResult.order);
      continue;
    }
    const order = serialOrderOf(operations);
    if (order !== undefined) {
      const stuckOperation = findFirstIllegalOperation(model, order);
      if (stuckOperation !== undefined)
        return { verdict: 'violated', key, operations, stuckOperation, steps };
      orders.set(key, order);
      continue;
    }
    const search = new LinearizationSearch(model, operations);
    const result = search.run({ stepsMax: Math.max(1, stepsMax - steps), lookAheadAfterSteps });
    steps += search.steps;
    if (result === 'violated')
      return {
        verdict: 'violated',
        key,
        operations,
        stuckOperation: search.stuckOperation!,
        steps,
      };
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

/** The longest legal order that a search finds in a non-linearizable history of one key. */
export function longestOrderOf<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: History<Input, Output>,
): History<Input, Output> {
  const search = new LinearizationSearch(model, operations);
  // Pruning would give up on a branch long before it reaches its dead end.
  search.run({
    stepsMax: LONGEST_ORDER_STEPS + 2 * operations.length,
    lookAheadAfterSteps: Infinity,
  });
  return search.longestOrder;
}

/** The operations in call order if no two overlap, since that is then the only possible order. */
export function serialOrderOf<Input, Output>(
  operations: readonly Operation<Input, Output>[],
): readonly Operation<Input, Output>[] | undefined {
  if (operations.some(({ outcome }) => outcome !== 'ok')) return undefined;
  const order = [...operations].sort(byCall);
  const overlaps = order.some((op, i) => i > 0 && !precedes(order[i - 1] as Operation, op));
  return overlaps ? undefined : order;
}

function findFirstIllegalOperation<State, Input, Output>(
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
