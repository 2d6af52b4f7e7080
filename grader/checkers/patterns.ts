/** The sentence for a core: the first of the known kinds of violation that fits it. */
import { plural } from '../results/text.ts';
import { Appends, appendedBy, hasAppends } from './appends.ts';
import { atAnyTime, type Core } from './core.ts';
import { isOver, type Operation } from './history.ts';
import { checkLinearizability } from './linearizability.ts';
import type { Model } from './models.ts';
import type { Questions } from './questions.ts';

/** The last so many of a core are drawn. */
export const OPERATIONS_SHOWN = 9;

export interface Subject<State, Input, Output> {
  readonly model: Model<State, Input, Output>;
  readonly all: readonly Operation<Input, Output>[];
  readonly core: Core<Input, Output>;
  readonly at: (time: number) => string;
  readonly questions: Questions<State, Input, Output>;
}

interface Told {
  readonly pattern: string;
  readonly sentence: string;
  /** The operations that contradict the culprit, where the sentence rests on these alone. */
  readonly witnesses?: readonly Operation[];
}

export const short = (text: string) => (text.length > 44 ? `…${text.slice(-43)}` : text);

/** `c1's get x → 3 at 1.204 s`. */
export function name<S, I, O>({ model, at }: Subject<S, I, O>, operation: Operation<I, O>): string {
  const { client, input, output, outcome, returnAt, callAt } = operation;
  const words = model.describe(input, outcome === 'ok' ? output : undefined);
  return `${client}'s ${short(words)} at ${at(Number.isFinite(returnAt) ? returnAt : callAt)}`;
}

const seenBy = <S, I, O>({ model }: Subject<S, I, O>, o: Operation<I, O>) =>
  o.outcome === 'ok' ? model.seen?.(o.input, o.output) : undefined;

const writersOf = <S, I, O>({ model, all }: Subject<S, I, O>, value: string) =>
  all.filter(({ input }) => model.written?.(input) === value);

export function patternOf<S, I, O>(subject: Subject<S, I, O>): Told {
  return (
    neverWritten(subject) ??
    fromTheFuture(subject) ??
    appendsWrong(subject) ??
    resurrection(subject) ??
    staleRead(subject) ??
    lostWrite(subject) ??
    splitBrain(subject) ??
    appendsMisplaced(subject) ??
    noOrder(subject)
  );
}

/** No operation wrote this value, and it is not the initial one. */
function neverWritten<S, I, O>(subject: Subject<S, I, O>): Told | undefined {
  const { model, core, all, questions } = subject;
  const value = seenBy(subject, core.culprit);
  if (value === undefined || hasAppends(all) || writersOf(subject, value).length > 0) {
    return undefined;
  }
  const isLegalAlone = checkLinearizability(model, [core.culprit]).verdict === 'ok';
  const others = all.filter((o) => model.isRead?.(o.input, o.output) !== true);
  // Where each change names its value, no question is needed.
  const isUnreachable = () =>
    others.every(({ input }) => model.written?.(input) !== undefined) ||
    questions.verdict([...others.map(atAnyTime), core.culprit]) === 'violated';
  if (isLegalAlone || !isUnreachable()) return undefined;
  const sentence = `${name(subject, core.culprit)} saw a value that was never written.`;
  return { pattern: 'never-written', sentence, witnesses: [] };
}

/** The value was written only after it had been read. */
function fromTheFuture<S, I, O>(subject: Subject<S, I, O>): Told | undefined {
  const { core, at } = subject;
  const value = seenBy(subject, core.culprit);
  if (value === undefined) return undefined;
  const writers = writersOf(subject, value);
  if (writers.length === 0 || writers.some(({ callAt }) => callAt <= core.culprit.returnAt)) {
    return undefined;
  }
  const first = writers.reduce((a, b) => (a.callAt < b.callAt ? a : b));
  return {
    pattern: 'read-from-the-future',
    witnesses: [],
    sentence: `${name(subject, core.culprit)} saw a value that ${first.client} only began to write at ${at(first.callAt)}.`,
  };
}

/** Newer values had been written and acknowledged before the read began. */
function staleRead<S, I, O>(subject: Subject<S, I, O>): Told | undefined {
  const { model, core, all, at } = subject;
  const { culprit } = core;
  const value = seenBy(subject, culprit);
  if (value === undefined || hasAppends(all)) return undefined;
  const writers = writersOf(subject, value).filter(({ callAt }) => callAt <= culprit.returnAt);
  // Never written: it is the initial value, older than all writes.
  const writtenBy = writers.reduce((latest, { returnAt }) => Math.max(latest, returnAt), -Infinity);
  const newer = all.filter((o) => {
    const isWrite = o.outcome === 'ok' && model.isRead?.(o.input, o.output) !== true;
    return isWrite && o.callAt > writtenBy && isOver(o, culprit);
  });
  if (newer.length === 0) return undefined;
  const first = newer.reduce((a, b) => (a.returnAt < b.returnAt ? a : b));
  const overwritten = `${name(subject, first)} had been acknowledged before it began, at ${at(culprit.callAt)}`;
  const more = newer.length > 1 ? ` (${plural(newer.length, 'newer write')} in all)` : '';
  return {
    pattern: 'stale-read',
    sentence: `${name(subject, culprit)} is stale: ${overwritten}${more}.`,
  };
}

/** A value that was certainly gone, as another read shows, is back. */
function resurrection<S, I, O>(subject: Subject<S, I, O>): Told | undefined {
  const { core, all } = subject;
  const { culprit } = core;
  const value = seenBy(subject, culprit);
  if (value === undefined || hasAppends(all)) return undefined;
  const writtenBy = writersOf(subject, value).reduce(
    (latest, { returnAt }) => Math.max(latest, returnAt),
    Number.NEGATIVE_INFINITY,
  );
  const other = all.find((o) => {
    const seen = seenBy(subject, o);
    const isOther = seen !== undefined && seen !== value;
    return isOther && o.callAt > writtenBy && isOver(o, culprit);
  });
  if (other === undefined || !Number.isFinite(writtenBy)) return undefined;
  return {
    pattern: 'resurrection',
    sentence: `${name(subject, culprit)} brings back a value that was gone: ${name(subject, other)} had seen another value after every write of ${value} was over.`,
  };
}

/** One acknowledged write and this answer contradict each other. */
function lostWrite<S, I, O>(subject: Subject<S, I, O>): Told | undefined {
  const { model, core } = subject;
  // A window has its start whether that matters or not.
  const [write, ...others] = core.operations.filter((o) => o !== core.culprit && o !== core.start);
  if (write === undefined || others.length > 0 || !isOver(write, core.culprit)) return undefined;
  if (core.start !== undefined && model.isRead?.(write.input, write.output)) return undefined;
  return {
    pattern: 'lost-write',
    witnesses: [write],
    sentence: `${name(subject, core.culprit)} does not show ${name(subject, write)}, which had been acknowledged before it began.`,
  };
}

/** Appends that are there too often, or missing. */
function appendsWrong<S, I, O>(subject: Subject<S, I, O>): Told | undefined {
  const { model, core, all } = subject;
  const { culprit } = core;
  const value = seenBy(subject, culprit);
  if (value === undefined || !hasAppends(all)) return undefined;
  const flaw = new Appends(model, all).flawOf(culprit, value);
  if (flaw?.kind === 'duplicate') {
    const { piece, times, appends } = flaw;
    const often = appends.length === 1 ? 'once' : `${appends.length} times`;
    return {
      pattern: 'duplicate-append',
      witnesses: appends,
      sentence: `${name(subject, culprit)} has ${JSON.stringify(piece)} ${times === 2 ? 'twice' : `${times} times`}, though it was appended ${often}: was a retry executed again?`,
    };
  }
  if (flaw?.kind === 'lost') {
    const [first, ...others] = flaw.appends;
    const more = others.length > 0 ? ` (and ${plural(others.length, 'other append')})` : '';
    return {
      pattern: 'lost-append',
      witnesses: [first],
      sentence: `${name(subject, culprit)} lacks ${JSON.stringify(appendedBy(first))}${more}: ${name(subject, first)} had been acknowledged before it began.`,
    };
  }
  const isWiped = mayBeWiped(subject);
  const ahead = all.find((o) => {
    const seen = seenBy(subject, o);
    const isLonger = seen !== undefined && seen.length > value.length && seen.startsWith(value);
    return isLonger && isOver(o, culprit) && !isWiped(o);
  });
  if (ahead === undefined) return undefined;
  return {
    pattern: 'stale-read',
    sentence: `${name(subject, culprit)} is stale: ${name(subject, ahead)} had already seen more.`,
    witnesses: [ahead],
  };
}

/** Appends that are there too early, or in the wrong order. */
function appendsMisplaced<S, I, O>(subject: Subject<S, I, O>): Told | undefined {
  const { model, core, all, at } = subject;
  const value = seenBy(subject, core.culprit);
  if (value === undefined || !hasAppends(all)) return undefined;
  const flaw = new Appends(model, all).flawOf(core.culprit, value);
  if (flaw?.kind !== 'early' && flaw?.kind !== 'swapped') return undefined;
  const [append, later] = flaw.appends;
  const piece = (o: Operation) => JSON.stringify(appendedBy(o));
  const has = `${name(subject, core.culprit)} has ${piece(append)}`;
  return {
    witnesses: flaw.appends,
    pattern: later === undefined ? 'read-from-the-future' : 'swapped-appends',
    sentence:
      later === undefined
        ? `${has}, which ${append.client} only began to append at ${at(append.callAt)}.`
        : `${has} behind ${piece(later)}, though ${name(subject, append)} had been acknowledged before ${later.client} began, at ${at(later.callAt)}.`,
  };
}

/** Whether a put can have come between an operation and the culprit. */
function mayBeWiped<S, I, O>({ model, all, core: { culprit } }: Subject<S, I, O>) {
  const lastWrittenAt = new Appends(model, all).lastWipeBefore(culprit);
  return (o: Operation<I, O>) => lastWrittenAt >= o.callAt;
}

/** Two reads, neither of which continues the other: two histories. */
function splitBrain<S, I, O>(subject: Subject<S, I, O>): Told | undefined {
  const { core, all } = subject;
  const value = seenBy(subject, core.culprit);
  if (value === undefined || !hasAppends(all)) return undefined;
  const isWiped = mayBeWiped(subject);
  const other = core.operations.find((o) => {
    const seen = isWiped(o) ? undefined : seenBy(subject, o);
    return seen !== undefined && !seen.startsWith(value) && !value.startsWith(seen);
  });
  if (other === undefined) return undefined;
  return {
    pattern: 'split-brain',
    witnesses: [other],
    sentence: `${name(subject, core.culprit)} and ${name(subject, other)} saw two histories, neither of which continues the other.`,
  };
}

function noOrder<S, I, O>(subject: Subject<S, I, O>): Told {
  const { core } = subject;
  const others = core.operations.filter((o) => o !== core.culprit);
  const hidden = others.length >= OPERATIONS_SHOWN ? ' (the last of them are drawn)' : '';
  if (core.start !== undefined && others.length === 1) {
    const sentence = `${name(subject, core.culprit)} cannot follow ${name(subject, core.start)}, whatever took effect between them.`;
    return { pattern: 'no-order', sentence };
  }
  const rest =
    others.length === 0
      ? ', whatever else happened'
      : ` together with ${plural(others.length, 'other operation')}${hidden}`;
  return {
    pattern: 'no-order',
    sentence: `${name(subject, core.culprit)} fits into no order${rest}.`,
  };
}
