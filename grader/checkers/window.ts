/**
 * The core of a long history, from a short part of it. Some operations show the whole state: a read, a blind write.
 * After such a one, the past no longer matters. So the history is begun anew at one of them, shortly before the
 * place where the search was stuck. What overlaps it may have happened before, and counts as unanswered. If that
 * window is illegal, so is the whole.
 */
import { type Core, coreOf, prefixOf, settledAt, withoutAnswer } from './core.ts';
import { byCall, type Operation } from './history.ts';
import type { Refuted } from './linearizability.ts';
import type { Model } from './models.ts';
import { type Budget, Questions } from './questions.ts';

/** Of the budget, for one window: cutting it down matters less than finding it. */
const SHARE = 2 / 3;
/** The next window begins this many times as far back. */
const WIDER = 1.5;

const isRead = <S, I, O>(model: Model<S, I, O>, { input, output, outcome }: Operation<I, O>) =>
  outcome === 'ok' && model.isRead?.(input, output) === true;

const stateAfter = <S, I, O>(model: Model<S, I, O>, o: Operation<I, O>) =>
  isRead(model, o) ? model.needs?.(o.input, o.output) : model.leaves?.(o.input, o.output);

/** The same model, whose first state is the one after `start`. */
export const beginningAt = <S, I, O>(
  model: Model<S, I, O>,
  start: Operation<I, O>,
): Model<S, I, O> => Object.create(model, { initial: { value: stateAfter(model, start) } });

/** Undefined when no window that the budget allows is illegal. */
export function windowCore<State, Input, Output>(
  model: Model<State, Input, Output>,
  { operations: all, stuck }: Refuted<Input, Output>,
  budget: Budget,
): Core<Input, Output> | undefined {
  type Op = Operation<Input, Output>;
  // The search may be stuck at what only overlaps the first return without an order. A start must come before that.
  const soundUntil = all.reduce(
    (time, o) =>
      o.outcome === 'ok' && o.returnAt >= stuck.callAt ? Math.min(time, o.callAt) : time,
    stuck.callAt,
  );
  const starts = all
    .filter(
      (o) => o.outcome === 'ok' && o.returnAt < soundUntil && stateAfter(model, o) !== undefined,
    )
    .sort((a, b) => b.returnAt - a.returnAt);
  const endAt = settledAt(all, stuck);
  for (let back = 1; back <= starts.length && budget.left > 0; back = Math.ceil(back * WIDER)) {
    const start = starts[back - 1] as Op;
    const later = all.filter((o) => o !== start && o.returnAt >= start.callAt);
    const source = new Map<Op, Op>();
    for (const { now, was } of prefixOf(later, endAt)) {
      if (was.callAt > start.returnAt) source.set(now, was);
      else if (!isRead(model, was)) source.set(withoutAnswer(was), was);
    }
    const anew = beginningAt(model, start);
    const questions = new Questions(anew, budget);
    const result = questions.check([...source.keys()], SHARE);
    if (result?.verdict !== 'violated') continue;
    const { operations, culprit, relaxed } = coreOf(anew, result, questions);
    const original = (o: Op) => source.get(o) as Op;
    return {
      start,
      operations: [start, ...operations.map(original)].sort(byCall),
      culprit: original(culprit),
      relaxed: relaxed.map(original),
    };
  }
  return undefined;
}
