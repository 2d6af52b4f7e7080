import { expect, test } from 'vitest';
import { randomHistory, type WriteKind } from '../testing/brute-force.ts';
import { listReadsOf } from '../testing/list-reads.ts';
import { parse } from '../testing/parse.ts';
import { generateTransactions } from '../testing/transactions.ts';
import { checkListAppend } from '../transactions/check.ts';
import type { MicroOperation, TransactionHistory } from '../transactions/columns.ts';
import { checkWeak } from './check.ts';
import { WEAK_MODELS, type WeakModel } from './models.ts';

const HISTORIES = Number(process.env.HISTORIES ?? 1500);
const MODELS = Object.keys(WEAK_MODELS) as WeakModel[];

interface ObservedRead {
  readonly reader: number;
  readonly key: unknown;
  /** The index of the micro-operation in its transaction. */
  readonly i: number;
  /**
   * The writer; -1 when there is none that took effect, undefined for the value before any write.
   */
  readonly from: number | undefined;
}

interface Observations {
  readonly reads: readonly ObservedRead[];
  readonly committedTxns: readonly number[];
  /** Whether an arbitration order agrees with the version order that the reads show. */
  fitsOrder(order: readonly number[]): boolean;
}

const ATOMIC_MODELS = ['monotonic-read-committed', 'session-read-atomic', 'causal'];

/** Returns undefined if the model forbids a read in every order. */
function observeLists(history: TransactionHistory, model: WeakModel): Observations | undefined {
  const { reads, fitsOrder, missesOwnAppend, shrinksWithinTransaction, hasIntermediateRead } =
    listReadsOf(history);
  if (reads.some(({ writers, reader }) => writers.includes(-1) || writers.includes(reader)))
    return undefined;
  if (model === 'read-your-writes' && missesOwnAppend) return undefined;
  if (model === 'monotonic-reads' && shrinksWithinTransaction) return undefined;
  if (ATOMIC_MODELS.includes(model) && (missesOwnAppend || hasIntermediateRead)) return undefined;
  const committedTxns = [...history.keys()].filter(
    (t) => history[t]!.outcome === 'ok' || reads.some(({ writers }) => writers.includes(t)),
  );
  return { reads, committedTxns, fitsOrder };
}

/** Returns undefined if the model forbids a read in every order. */
function observeRegisters(history: TransactionHistory, model: WeakModel): Observations | undefined {
  const mayHaveCommitted = (operation: TransactionHistory[number]) => operation.outcome !== 'fail';
  const lastWrittenValue = (t: number, key: unknown) =>
    microOpsOf(history[t]!).findLast(([f, k]) => f === 'w' && k === key)?.[2];
  const candidates = [...history.keys()].filter((t) => mayHaveCommitted(history[t]!));
  const reads = candidates.flatMap((reader) =>
    microOpsOf(history[reader]!).flatMap(([f, key, value], i, microOps): ObservedRead[] => {
      const isOwn = microOps.slice(0, i).some(([g, k]) => g === 'w' && k === key);
      if (f !== 'r' || history[reader]!.outcome !== 'ok') return [];
      const from = candidates.find((t) =>
        microOpsOf(history[t]!).some(([g, k, v]) => g === 'w' && k === key && v === value),
      );
      const writer = value === null ? undefined : (from ?? -1);
      return isOwn && writer !== -1 ? [] : [{ reader, key, i, from: writer }];
    }),
  );
  // The value was never written, or only by a failed transaction, or later by the reader itself.
  if (reads.some(({ from, reader }) => from === -1 || from === reader)) return undefined;
  if (
    'forbids' in WEAK_MODELS[model] &&
    candidates.some((t) => hasInternalAnomaly(history[t]!, model))
  )
    return undefined;
  const isFinal = ({ from, reader, key, i }: ObservedRead) =>
    from === undefined || lastWrittenValue(from, key) === microOpsOf(history[reader]!)[i]?.[2];
  if (ATOMIC_MODELS.includes(model) && !reads.every(isFinal)) return undefined;
  const committedTxns = candidates.filter(
    (t) => history[t]!.outcome === 'ok' || reads.some(({ from }) => from === t),
  );
  return { reads, committedTxns, fitsOrder: () => true };
}

/** Tries every arbitration order for one in which each read returns the newest visible write. */
function holdsByBruteForce(
  history: TransactionHistory,
  model: WeakModel,
  write: WriteKind,
): boolean {
  const { sessionOrderScope, visibilityRules, ...spec } = WEAK_MODELS[model];
  const observations = (write === 'w' ? observeRegisters : observeLists)(history, model);
  if (observations === undefined) return false;
  const { reads, committedTxns, fitsOrder } = observations;
  const writesKey = (t: number, key: unknown) =>
    microOpsOf(history[t]!).some(([f, k]) => f === write && k === key);
  const precedesInSession = (a: number, b: number) =>
    a !== b &&
    history[a]!.client === history[b]!.client &&
    history[a]!.outcome === 'ok' &&
    (history[a]!.callAt < history[b]!.callAt ||
      (history[a]!.callAt === history[b]!.callAt && a < b));
  const hasWrites = (t: number) => microOpsOf(history[t]!).some(([f]) => f === write);
  const readFrom = (a: number, b: number) => reads.some((r) => r.reader === b && r.from === a);
  const happensBefore = new Set(
    committedTxns.flatMap((a) =>
      committedTxns
        .filter((b) => a !== b && (precedesInSession(a, b) || readFrom(a, b)))
        .map((b) => `${a} ${b}`),
    ),
  );
  for (const k of committedTxns)
    for (const a of committedTxns)
      for (const b of committedTxns)
        if (happensBefore.has(`${a} ${k}`) && happensBefore.has(`${k} ${b}`))
          happensBefore.add(`${a} ${b}`);

  const isVisible = (w: number, { reader, i }: { reader: number; i: number }): boolean =>
    visibilityRules.some((rule) => {
      const sameTxnReads = reads.filter((r) => r.reader === reader && r.from !== undefined);
      if (rule === 'own writes') return precedesInSession(w, reader);
      if (rule === 'earlier reads') return false;
      if (rule === 'monotonic atomic view')
        return sameTxnReads.some((r) => r.i < i && r.from === w);
      if (rule === 'atomic visibility') return sameTxnReads.some((r) => r.from === w);
      if (rule === 'prefix') return sameTxnReads.some((r) => precedesInSession(w, r.from!));
      if (rule === 'read dependencies') return false;
      return happensBefore.has(`${w} ${reader}`);
    });
  /** Whether the write must be visible because an earlier read of this key returned it. */
  const isVisibleByEarlierRead = (w: number, { reader, key, i }: ObservedRead): boolean =>
    visibilityRules.some((rule) => {
      const hasReadFromWriter = (t: number) =>
        reads.some((r) => r.reader === t && r.key === key && r.from === w);
      const hadSeen = reads.some(
        (r) => r.reader === reader && r.key === key && r.i < i && r.from === w,
      );
      if (rule === 'earlier reads')
        return (
          hadSeen || committedTxns.some((t) => precedesInSession(t, reader) && hasReadFromWriter(t))
        );
      if (rule !== 'read dependencies') return false;
      const sources = reads
        .filter((r) => r.reader === reader && r.from !== undefined)
        .map((r) => r.from!);
      return sources.some(
        (s) =>
          hasReadFromWriter(s) ||
          committedTxns.some((t) => precedesInSession(t, s) && hasReadFromWriter(t)),
      );
    });
  const mustPrecede = (a: number, b: number): boolean =>
    readFrom(a, b) ||
    (sessionOrderScope === 'all' && precedesInSession(a, b)) ||
    (sessionOrderScope === 'writes' && precedesInSession(a, b) && hasWrites(a) && hasWrites(b)) ||
    ('writesFollowReads' in spec &&
      hasWrites(b) &&
      committedTxns.some((t) => precedesInSession(t, b) && readFrom(a, t)));

  const canExtend = (order: readonly number[]): boolean => {
    if (order.length === committedTxns.length) {
      if (!fitsOrder(order)) return false;
      const positions = new Map(order.map((t, i) => [t, i]));
      return reads.every((read) =>
        committedTxns.every((w) => {
          if (w === read.from || w === read.reader || !writesKey(w, read.key)) return true;
          if (!isVisible(w, read) && !isVisibleByEarlierRead(w, read)) return true;
          return read.from !== undefined && positions.get(w)! < positions.get(read.from)!;
        }),
      );
    }
    return committedTxns.some(
      (t) =>
        !order.includes(t) &&
        committedTxns.every(
          (other) => other === t || order.includes(other) || !mustPrecede(other, t),
        ) &&
        canExtend([...order, t]),
    );
  };
  return canExtend([]);
}

/** Whether a read contradicts what its own transaction did to the key before. */
function hasInternalAnomaly(operation: TransactionHistory[number], model: WeakModel): boolean {
  if (operation.outcome !== 'ok') return false;
  const microOps = microOpsOf(operation);
  return microOps.some(([f, key, value], i) => {
    const earlierOps = microOps.slice(0, i).filter(([, k]) => k === key);
    const ownWrites = earlierOps.filter(([g]) => g === 'w').map(([, , v]) => v);
    if (f !== 'r') return false;
    if (model === 'monotonic-reads')
      return value === null && earlierOps.some(([g, , v]) => g === 'r' && v !== null);
    if (ownWrites.length === 0 || value === ownWrites.at(-1)) return false;
    return model !== 'read-your-writes' || value === null || ownWrites.includes(value);
  });
}

function microOpsOf({
  outcome,
  input,
  output,
}: TransactionHistory[number]): readonly MicroOperation[] {
  return outcome === 'ok' ? output! : input;
}

function compareWithBruteForce(model: WeakModel, write: WriteKind): void {
  let violated = 0;
  for (let seed = 1; seed <= HISTORIES; seed++) {
    const history = randomHistory(seed, write);
    const { verdict } = checkWeak(history, { model, write });
    if (holdsByBruteForce(history, model, write) !== (verdict === 'ok'))
      throw new Error(
        `seed ${seed}: ${verdict}\n${history.map((op) => JSON.stringify(op)).join('\n')}`,
      );
    if (verdict !== 'ok') violated++;
  }
  expect(violated).toBeGreaterThan(HISTORIES / 1000);
  expect(violated).toBeLessThan(HISTORIES / 2);
}

test.each(MODELS)(
  '%s: random registers have the verdict of trying all orders',
  { timeout: 600_000 },
  (model) => compareWithBruteForce(model, 'w'),
);

test.each(MODELS)(
  '%s: random lists have the verdict of trying all orders',
  { tags: ['long'], timeout: 600_000 },
  (model) => compareWithBruteForce(model, 'append'),
);

test('read-atomic: random lists have the verdict of trying all orders without sessions', {
  tags: ['long'],
  timeout: 600_000,
}, () => {
  for (let seed = 1; seed <= 4 * HISTORIES; seed++) {
    const history = randomHistory(seed, 'append').map((txn, t) => ({ ...txn, client: `c${t}` }));
    const { verdict } = checkListAppend(history, { level: 'read-atomic' });
    expect(verdict !== 'violated', `seed ${seed}`).toBe(
      holdsByBruteForce(history, 'session-read-atomic', 'append'),
    );
  }
});

test('a list is read from its last writer; earlier ones are only ordered before it', () => {
  const history = parse('a append x 1, append y 1\nb append x 2\nc r x 1.2, r y', true);
  expect(holdsByBruteForce(history, 'session-read-atomic', 'append')).toBe(true);
  expect(checkListAppend(history, { level: 'read-atomic' }).verdict).toBe('ok');
  expect(checkListAppend(history, { level: 'snapshot-isolation' }).verdict).toBe('violated');
});

test.each([
  ['session-read-atomic', 'a append x 1, append y 1\nb append x 2, r x 1.2, r y'],
  ['causal', 'a append x 1, append y 1\nb append x 2, r x 1.2, r y'],
  ['read-your-writes', 'a append x 1\na append x 2, r x 2'],
  ['monotonic-reads', 'a append x 1\na append x 2, r x 1.2\na r x'],
] as const)("%s counts a read that follows its transaction's append", (model, text) => {
  expect(checkWeak(parse(text, true), { model, write: 'append' }).verdict).toBe('violated');
});

test.each([
  ['circular information flow', parse('a w x 1, r y 1\n| b w y 1, r x 1', false), 0],
  ['a fractured read', parse('a w x 1, w y 1\nb r y, r x 1', false), 1],
  ['an effect without its cause', parse('a w x 1\nb r x 1, w y 1\nc r y 1\nc r x', false), 2],
  ['a lost update', parse('a r x, w x 1\n| b r x, w x 2', false), 3],
  ['a long fork', parse('a w x 1\n| b w y 1\n| c r x 1, r y\n| d r x, r y 1', false), 3],
  ['a long serializable history', generateTransactions(1000, 'w', 0), 3],
])('read committed, read atomic and causal form a hierarchy: %s', (_, history, satisfiedCount) => {
  const models = ['monotonic-read-committed', 'session-read-atomic', 'causal'] as const;
  const verdicts = models.map((model) => checkWeak(history, { model, write: 'w' }).verdict);
  expect(verdicts).toEqual(models.map((_, i) => (i < satisfiedCount ? 'ok' : 'violated')));
});

test.each([
  ['w', 'a r x 1, w x 1'],
  ['append', 'a r x 1, append x 1'],
  ['append', 'a r x 1, r x, append x 1'],
] as const)('no model lets a transaction read its own later %s: %s', (write, text) => {
  const history = parse(text, write === 'append');
  for (const model of MODELS)
    expect(checkWeak(history, { model, write }), model).toMatchObject({
      verdict: 'violated',
      story: [expect.stringContaining('only afterwards')],
    });
});

test('no model lets a list lack the first of two appends of a transaction', () => {
  const history = parse('a append x 1, append x 2\na r x 2', true);
  for (const model of MODELS)
    expect(checkWeak(history, { model, write: 'append' }).story, model).toEqual([
      `a's operation 1 appended 1 and then 2 to "x", but a's operation 2 read 2 without 1 before it.`,
    ]);
});
