/**
 * Finds the operations that produced what a core observed. A core leaves out those whose timing does
 * not matter, but without them it reads as if nobody had written a value.
 */
import { byCall, type History, type Operation } from '../history.ts';
import type { Model } from '../model.ts';
import { isSameValue } from '../structural-equality.ts';
import { BudgetedChecker, coreBudget } from './budgeted-checker.ts';
import { asUnconstrained, deltaDebug, type ViolatingCore } from './core.ts';
import { modelStartingAfter } from './window.ts';

/** Whether `writer` can leave the value that `reader` found. */
export function isSourceOf<S, I, O>(
  model: Model<S, I, O>,
  writer: Operation<I, O>,
  reader: Operation<I, O>,
): boolean {
  if (reader.outcome !== 'ok' || writer === reader) return false;
  const output = writer.outcome === 'ok' ? writer.output : undefined;
  if (model.isRead?.(writer.input, output)) return false;
  const needed = model.needs?.(reader.input, reader.output);
  if (needed !== undefined && model.leaves !== undefined)
    return isSameValue(needed, model.leaves(writer.input, output));
  const seen = model.seen?.(reader.input, reader.output);
  return seen !== undefined && seen === model.written?.(writer.input);
}

/** For each read among `shown` whose value none of them wrote, the last write that it can have seen. */
export function missingWritersOf<S, I, O>(
  model: Model<S, I, O>,
  shown: History<I, O>,
  history: History<I, O>,
): Operation<I, O>[] {
  return shown.flatMap((read) => {
    const isWriter = (op: Operation<I, O>) =>
      op.callAt <= read.returnAt && isSourceOf(model, op, read);
    if (read.outcome !== 'ok' || !model.isRead?.(read.input, read.output) || shown.some(isWriter))
      return [];
    return history.filter(isWriter).sort(byCall).slice(-1);
  });
}

/** The relaxed operations that wrote the culprit's value, or without which another is impossible. */
export function sourcesOf<S, I, O>(
  model: Model<S, I, O>,
  { operations, culprit, relaxed, start }: ViolatingCore<I, O>,
): Operation<I, O>[] {
  const sources = new Set(relaxed.filter((op) => isSourceOf(model, op, culprit)));
  const checker = new BudgetedChecker(
    start ? modelStartingAfter(model, start) : model,
    coreBudget(),
  );
  const shown = new Set([...operations.filter((op) => op !== start), ...sources]);
  // The loop also visits the sources that it adds.
  for (const operation of shown) {
    if (operation.outcome !== 'ok' || checker.isExhausted) continue;
    const isPossibleWith = (added: readonly Operation<I, O>[]) => {
      const others = [...shown, ...added].filter((op) => op !== operation);
      return checker.verdict([...others.map(asUnconstrained), operation]) === 'ok';
    };
    if (isPossibleWith([])) continue;
    const candidates = relaxed.filter((op) => !shown.has(op));
    if (!isPossibleWith(candidates)) continue;
    const needed = deltaDebug(checker, candidates, candidates, (rest, removed) => {
      const remaining = rest.filter((op) => !removed.has(op));
      return isPossibleWith(remaining) ? remaining : undefined;
    });
    for (const source of needed) {
      shown.add(source);
      sources.add(source);
    }
  }
  return [...sources];
}
