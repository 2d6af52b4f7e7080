/**
 * Finds the core of a long history in a short window of it. Some operations, such as reads and
 * blind writes, determine the whole state, so nothing before them matters. The window starts at one
 * of these, shortly before the point where the search was stuck. Operations that overlap the start
 * may have taken effect before it, and become indeterminate. If the window is not linearizable,
 * neither is the whole history.
 */

import { byCall, type Operation } from '../history.ts';
import type { Refutation } from '../linearizability/check.ts';
import type { Model } from '../models.ts';
import { BudgetedChecker, type SearchBudget } from './budgeted-checker.ts';
import {
  asIndeterminate,
  minimizeCore,
  prefixOf,
  type ViolatingCore,
  violatingPrefixEnd,
} from './core.ts';

/** The share of the budget for one window. Finding a window matters more than minimising it. */
const BUDGET_FRACTION = 2 / 3;
/** Each window starts this many times further back than the previous one. */
const GROWTH_FACTOR = 1.5;

const isRead = <S, I, O>(model: Model<S, I, O>, { input, output, outcome }: Operation<I, O>) =>
  outcome === 'ok' && model.isRead?.(input, output) === true;

const stateAfter = <S, I, O>(model: Model<S, I, O>, op: Operation<I, O>) =>
  isRead(model, op) ? model.needs?.(op.input, op.output) : model.leaves?.(op.input, op.output);

/** The same model, with the state after `start` as its initial state. */
export const modelStartingAfter = <S, I, O>(
  model: Model<S, I, O>,
  start: Operation<I, O>,
): Model<S, I, O> => Object.create(model, { initial: { value: stateAfter(model, start) } });

/** Returns undefined if no window within the budget shows a violation. */
export function windowCore<State, Input, Output>(
  model: Model<State, Input, Output>,
  { operations: history, stuckOperation }: Refutation<Input, Output>,
  budget: SearchBudget,
): ViolatingCore<Input, Output> | undefined {
  type Op = Operation<Input, Output>;
  // The first illegal return may belong to an operation that overlaps `stuckOperation`, so a window
  // must start before both.
  const startDeadline = history.reduce(
    (time, op) =>
      op.outcome === 'ok' && op.returnAt >= stuckOperation.callAt
        ? Math.min(time, op.callAt)
        : time,
    stuckOperation.callAt,
  );
  const starts = history
    .filter(
      (op) =>
        op.outcome === 'ok' && op.returnAt < startDeadline && stateAfter(model, op) !== undefined,
    )
    .sort((a, b) => b.returnAt - a.returnAt);
  const endAt = violatingPrefixEnd(history, stuckOperation);
  for (
    let distance = 1;
    distance <= starts.length && budget.remaining > 0;
    distance = Math.ceil(distance * GROWTH_FACTOR)
  ) {
    const start = starts[distance - 1] as Op;
    const laterOps = history.filter((op) => op !== start && op.returnAt >= start.callAt);
    const originals = new Map<Op, Op>();
    for (const { weakened, original } of prefixOf(laterOps, endAt)) {
      if (original.callAt > start.returnAt) originals.set(weakened, original);
      else if (!isRead(model, original)) originals.set(asIndeterminate(original), original);
    }
    const windowModel = modelStartingAfter(model, start);
    const checker = new BudgetedChecker(windowModel, budget);
    const result = checker.check([...originals.keys()], BUDGET_FRACTION);
    if (result?.verdict !== 'violated') continue;
    const { operations, culprit, relaxed } = minimizeCore(windowModel, result, checker);
    const originalOf = (op: Op) => originals.get(op) as Op;
    return {
      start,
      operations: [start, ...operations.map(originalOf)].sort(byCall),
      culprit: originalOf(culprit),
      relaxed: relaxed.map(originalOf),
    };
  }
  return undefined;
}
