/**
 * Tells why a history is not linearizable: one sentence that names the clients, values and times; what
 * would have made it legal; and the operations that matter, drawn over time.
 */
import { flawedCore, hasAppends } from './appends.ts';
import { atAnyTime, type Core, coreOf } from './core.ts';
import { byCall, type Operation } from './history.ts';
import { checkLinearizability, type Refuted } from './linearizability.ts';
import { addTo } from './lists.ts';
import type { Model } from './models.ts';
import { name, OPERATIONS_SHOWN, patternOf, type Subject, short } from './patterns.ts';
import { type Budget, budgetOfCore, budgetOfLong, budgetOfShort, Questions } from './questions.ts';
import { staleCore } from './stale.ts';
import { beginningAt, windowCore } from './window.ts';

export interface Contradiction<Input = unknown, Output = unknown> {
  /** `stale-read`, `lost-append` …; `no-order` when no pattern fits. */
  readonly pattern: string;
  readonly sentence: string;
  /** What would have made it legal, when one change would. */
  readonly legalIf?: string;
  readonly core: Core<Input, Output>;
  /** At most 25 lines of 78 columns: the core over time, and what each operation was. */
  readonly picture: readonly string[];
}

export interface ExplainOptions {
  /** How times are written. @default as numbers */
  readonly showTime?: (time: number) => string;
}

/** So many operations that only a part of them is asked about. */
const LONG = 200;
/** Each question about appends reads all values, which grow with the history. */
const LONG_WITH_APPENDS = 100;

/** For the operations of one key that `checkLinearizability` has found illegal. */
export function explainViolation<State, Input, Output>(
  model: Model<State, Input, Output>,
  refuted: Refuted<Input, Output>,
  { showTime = String }: ExplainOptions = {},
): Contradiction<Input, Output> {
  const all = refuted.operations;
  const isLong = all.length >= (hasAppends(all) ? LONG_WITH_APPENDS : LONG);
  const budget = isLong ? budgetOfLong(refuted) : budgetOfShort();
  const questions = new Questions(model, budget);
  const denied = deniedWrite(model, all);
  if (denied !== undefined) {
    const subject = { model, all, core: denied, at: showTime, questions };
    const [write, read] = [denied.culprit, denied.operations.at(-1) ?? denied.culprit];
    return {
      pattern: 'denied-write',
      sentence: `${name(subject, write)} took effect all the same: ${name(subject, read)} saw it.`,
      core: denied,
      picture: draw(subject),
    };
  }
  const core = isLong ? coreOfLong(model, refuted, budget) : coreOf(model, refuted, questions);
  const subject = { model, all, core, at: showTime, questions };
  const { witnesses, ...told } = patternOf(subject);
  const asked = isLong ? aboutCoreAlone(subject) : subject;
  const legalIf = isLong && hasAppends(all) ? undefined : whatWouldBeLegal(asked);
  const proof = isLong && witnesses && ([...witnesses, core.culprit] as typeof all);
  const shown = proof ? { ...core, operations: proof.toSorted(byCall) } : core;
  return { ...told, legalIf, core: shown, picture: draw({ ...subject, core: shown }) };
}

/** The cheapest way first. */
function coreOfLong<S, I, O>(
  model: Model<S, I, O>,
  refuted: Refuted<I, O>,
  budget: Budget,
): Core<I, O> {
  const all = refuted.operations;
  return (
    (hasAppends(all) ? flawedCore(model, all) : staleCore(model, all)) ??
    windowCore(model, refuted, budget) ??
    coreOf(model, refuted, new Questions(model, budget))
  );
}

/** For questions about a core, without the thousands of other operations. */
function aboutCoreAlone<S, I, O>(subject: Subject<S, I, O>): Subject<S, I, O> {
  const { model, core } = subject;
  const { start } = core;
  const questions = new Questions(start ? beginningAt(model, start) : model, budgetOfCore());
  const operations = core.operations.filter((o) => o !== start);
  // What is legal without the others is legal with them, when each may take effect at any time, or never.
  return {
    ...subject,
    questions,
    core: { ...core, operations, relaxed: start ? core.relaxed : [] },
  };
}

/**
 * A write that was answered as if it had changed nothing, and a read that saw its value, which no other
 * operation wrote: these two are a proof, whatever else happened. Finds the first such read, if any.
 */
function deniedWrite<S, I, O>(
  model: Model<S, I, O>,
  all: readonly Operation<I, O>[],
): Core<I, O> | undefined {
  if (hasAppends(all)) return undefined;
  const writers = new Map<string, Operation<I, O>[]>();
  for (const o of all) {
    const value = model.written?.(o.input);
    if (value !== undefined) addTo(writers, value, o);
  }
  const isDenied = (o: Operation<I, O>) =>
    o.outcome === 'ok' && model.isRead?.(o.input, o.output) === true;
  const pairs = all.flatMap((read) => {
    const value = read.outcome === 'ok' ? model.seen?.(read.input, read.output) : undefined;
    const by = value === undefined ? [] : (writers.get(value) ?? []);
    const [write] = by;
    const isAlone = write !== undefined && by.length === 1;
    const isProof = isAlone && isDenied(write) && write.callAt < read.returnAt;
    return isProof ? [{ write, read }] : [];
  });
  const isNotInitial = ({ read }: { read: Operation<I, O> }) =>
    checkLinearizability(model, [read]).verdict === 'violated';
  const first = pairs.sort((a, b) => a.read.returnAt - b.read.returnAt).find(isNotInitial);
  if (first === undefined) return undefined;
  const { write, read } = first;
  const relaxed = all.filter((o) => o !== write && o !== read);
  return { operations: [write, read], culprit: write, relaxed };
}

/** A change to the culprit's times that would allow an order. */
function whatWouldBeLegal<S, I, O>({ core, at, questions }: Subject<S, I, O>): string | undefined {
  const { culprit } = core;
  const others = core.operations.filter((o) => o !== culprit);
  const loose = core.relaxed.map(atAnyTime);
  // As if by a client of its own: what it did before and after could be anywhere.
  const isLegal = (changed: Operation<I, O>) =>
    !questions.isOver &&
    questions.verdict([...others, ...loose, { ...changed, client: '' }]) === 'ok';
  if (isLegal({ ...culprit, callAt: Number.NEGATIVE_INFINITY })) {
    const ends = others
      .map((o) => o.returnAt)
      .filter((t) => Number.isFinite(t) && t < culprit.callAt);
    const latest = ends.sort((a, b) => b - a).find((t) => isLegal({ ...culprit, callAt: t }));
    if (latest !== undefined) return `legal if it had begun by ${at(latest)}`;
  }
  if (isLegal({ ...culprit, returnAt: Number.POSITIVE_INFINITY })) {
    const starts = others.map((o) => o.callAt).filter((t) => t > culprit.returnAt);
    const first = starts.sort((a, b) => a - b).find((t) => isLegal({ ...culprit, returnAt: t }));
    if (first !== undefined) return `legal if it had ended at ${at(first)} or later`;
  }
  const timeless = { ...culprit, callAt: -Infinity, returnAt: Infinity };
  return isLegal(timeless) ? 'legal if real time did not matter' : undefined;
}

const PICTURE_WIDTH = 78;

/** A lane for each client, time from left to right, and a list of what the numbers mean. */
function draw<S, I, O>(subject: Subject<S, I, O>): string[] {
  const { core, at, model } = subject;
  const shown = core.operations.slice(-OPERATIONS_SHOWN);
  const times = [...new Set(shown.flatMap((o) => [o.callAt, o.returnAt]))]
    .filter(Number.isFinite)
    .sort((a, b) => a - b);
  const clients = [...new Set(shown.map((o) => o.client))];
  const margin = Math.max(...clients.map((c) => c.length)) + 2;
  // Drawn in order but not to scale: every instant gets the same room.
  const step = Math.max(3, Math.min(12, Math.floor((PICTURE_WIDTH - margin - 3) / times.length)));
  const column = (time: number) => margin + step * times.indexOf(time);
  const lanes = clients.map((client) => {
    const lane = client.padEnd(PICTURE_WIDTH + margin).split('');
    for (const [i, o] of shown.entries()) {
      if (o.client !== client) continue;
      const from = column(o.callAt);
      const isOpen = !Number.isFinite(o.returnAt);
      const to = isOpen
        ? Math.min(PICTURE_WIDTH - 2, column(times.at(-1) as number) + 2)
        : column(o.returnAt);
      for (let x = from; x <= to; x++) lane[x] = '─';
      lane[from] = '├';
      lane[to] = isOpen ? '…' : '┤';
      const middle = Math.floor((from + to) / 2);
      lane[middle === from ? from + 1 : middle] = String(i + 1);
    }
    return lane.join('').trimEnd().slice(0, PICTURE_WIDTH);
  });
  const list = shown.map((o, i) => {
    const words = model.describe(o.input, o.outcome === 'ok' ? o.output : undefined);
    const end = Number.isFinite(o.returnAt) ? at(o.returnAt) : 'never answered';
    const mark = o === core.culprit ? '  <' : '';
    return `${i + 1}  ${o.client.padEnd(margin - 2)}  ${short(words)}  ${at(o.callAt)} – ${end}${mark}`;
  });
  return [...lanes.slice(0, 12), '', ...list];
}
