/**
 * Why is a history illegal? Most of its operations have nothing to do with it. Each step here makes
 * the history weaker – it allows more orders, never fewer – so if what is left in the end is still
 * illegal, that proves that the whole was:
 *
 * 1. the shortest prefix that is illegal: operations that returned later count as still open;
 * 2. reads that are not needed are left out;
 * 3. of the others, as many as possible "may take effect at any time, or never". They cannot be left
 *    out: a history without a write is not weaker than one with it.
 *
 * The operations that cannot be weakened are the core.
 */
import type { History, Operation } from './history.ts';
import type { Refuted } from './linearizability.ts';
import type { Model } from './models.ts';
import type { Questions } from './questions.ts';

export interface Core<Input, Output> {
  /** In the order of their calls. */
  readonly operations: readonly Operation<Input, Output>[];
  /** The operation whose return made the history illegal. */
  readonly culprit: Operation<Input, Output>;
  /** The one of them that shows the state before the others, where all that was over before it is left out. */
  readonly start?: Operation<Input, Output>;
  /** Others: even if each may take effect at any time, or never, there is no order. */
  readonly relaxed: readonly Operation<Input, Output>[];
}

/** The core of operations on one key that are not linearizable. */
export function coreOf<State, Input, Output>(
  model: Model<State, Input, Output>,
  refuted: Refuted<Input, Output>,
  questions: Questions<State, Input, Output>,
): Core<Input, Output> {
  type Op = Operation<Input, Output>;
  const isViolated = (operations: readonly Op[]) => questions.verdict(operations) === 'violated';

  const culprit = culpritOf(refuted, questions);
  const prefix = prefixOf(refuted.operations, culprit.returnAt);
  const isRead = ({ input, output }: Op) => model.isRead?.(input, output) ?? false;
  const source = new Map<Op, Op>(prefix.map(({ now, was }) => [now, was]));
  let operations: readonly Op[] = prefix.map(({ now }) => now);
  const reads = operations.filter((o) => isRead(o) && source.get(o) !== culprit);
  operations = cutDown(questions, reads, operations, (rest, gone) => {
    const kept = rest.filter((o) => !gone.has(o));
    return isViolated(kept) ? kept : undefined;
  });
  const relaxed = new Set<Op>();
  const writers = operations.filter((o) => source.get(o) !== culprit);
  operations = cutDown(questions, writers, operations, (rest, gone) => {
    const weaker = rest.map((o): Op => {
      if (!gone.has(o)) return o;
      const loose = atAnyTime(o);
      source.set(loose, source.get(o) as Op);
      return loose;
    });
    if (!isViolated(weaker)) return undefined;
    for (const o of gone) relaxed.add(source.get(o) as Op);
    return weaker;
  });
  const kept = operations.map((o) => source.get(o) as Op).filter((o) => !relaxed.has(o));
  return { operations: kept.sort(byCall), culprit, relaxed: [...relaxed].sort(byCall) };
}

const byCall = (a: Operation, b: Operation) => a.callAt - b.callAt;

/** An operation as it was, and the weaker one that stands for it now. */
export interface Weakened<Input, Output> {
  readonly now: Operation<Input, Output>;
  readonly was: Operation<Input, Output>;
}

export const withoutAnswer = <Input, Output>(
  operation: Operation<Input, Output>,
): Operation<Input, Output> => ({ ...operation, outcome: 'unknown', returnAt: Infinity });

export const atAnyTime = <Input, Output>(
  operation: Operation<Input, Output>,
): Operation<Input, Output> => ({ ...withoutAnswer(operation), callAt: -Infinity });

/** What had happened by a time. */
export const prefixOf = <Input, Output>(
  all: History<Input, Output>,
  time: number,
): Weakened<Input, Output>[] =>
  all
    .filter(({ callAt }) => callAt <= time)
    .map((was) => ({ now: was.returnAt <= time ? was : withoutAnswer(was), was }));

/** When all answers had come to what was asked before `stuck` returned. The prefix up to then is illegal. */
export const settledAt = (all: History, stuck: Operation): number =>
  all.reduce(
    (time, o) =>
      o.outcome === 'ok' && o.callAt <= stuck.returnAt ? Math.max(time, o.returnAt) : time,
    stuck.returnAt,
  );

/** The first return at which no order was possible any more; where that costs too much, where the search was stuck. */
function culpritOf<State, Input, Output>(
  { operations: all, stuck }: Refuted<Input, Output>,
  questions: Questions<State, Input, Output>,
): Operation<Input, Output> {
  const first = questions.firstStuck(all);
  const guess = first ?? stuck;
  const [fromAt, toAt] = [first?.returnAt ?? -Infinity, settledAt(all, guess)];
  const returned = all
    .filter(({ outcome, returnAt }) => outcome === 'ok' && returnAt >= fromAt && returnAt <= toAt)
    .sort((a, b) => a.returnAt - b.returnAt || a.callAt - b.callAt);
  const times = [...new Set(returned.map(({ returnAt }) => returnAt))];
  const guessed = times.indexOf(guess.returnAt);
  let [low, high] = [0, times.length - 1];
  while (low < high) {
    // It is mostly the very one.
    const middle = [guessed, guessed - 1].find((i) => i >= low && i < high) ?? (low + high) >> 1;
    const verdict = questions.verdict(prefixOf(all, times[middle] as number).map(({ now }) => now));
    if (verdict === undefined) [low, high] = [high, Math.min(high, guessed)];
    else if (verdict === 'violated') high = middle;
    else low = middle + 1;
  }
  if (high === guessed) return guess;
  return returned.find(({ returnAt }) => returnAt === times[high]) ?? guess;
}

/** Tries to do without `candidates`: all at once, halves, quarters … down to single ones. */
function cutDown<Op>(
  questions: { readonly isOver: boolean },
  candidates: readonly Op[],
  operations: readonly Op[],
  without: (operations: readonly Op[], gone: ReadonlySet<Op>) => readonly Op[] | undefined,
): readonly Op[] {
  let rest = operations;
  let open = candidates;
  for (let size = candidates.length; size >= 1; size = Math.floor(size / 2)) {
    const stay: Op[] = [];
    for (let at = 0; at < open.length; at += size) {
      if (questions.isOver) return rest;
      const piece = open.slice(at, at + size);
      const smaller = without(rest, new Set(piece));
      if (smaller === undefined) stay.push(...piece);
      else rest = smaller;
    }
    open = stay;
  }
  return rest;
}
