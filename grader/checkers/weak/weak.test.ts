import { expect, test } from 'vitest';
import { randomHistory } from '../../testing/histories/brute-force.ts';
import { parse } from '../../testing/histories/parse.ts';
import { generateTransactions } from '../../testing/histories/transactions.ts';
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

/** Tries every arbitration order for one in which each read returns the newest visible write. */
function holdsByBruteForce(history: TransactionHistory, model: WeakModel): boolean | 'impossible' {
  const { keepsSessions, visible, ...row } = WEAK_MODELS[model];
  const isIn = (operation: TransactionHistory[number]) => operation.outcome !== 'fail';
  const written = (t: number, key: unknown) =>
    microsOf(history[t]!).findLast(([f, k]) => f === 'w' && k === key)?.[2];
  const all = [...history.keys()].filter((t) => isIn(history[t]!));
  const reads = all.flatMap((reader) =>
    microsOf(history[reader]!).flatMap(([f, key, value], i, micros): ObservedRead[] => {
      const isOwn = micros.slice(0, i).some(([g, k]) => g === 'w' && k === key);
      if (f !== 'r' || history[reader]!.outcome !== 'ok') return [];
      const from = all.find((t) =>
        microsOf(history[t]!).some(([g, k, v]) => g === 'w' && k === key && v === value),
      );
      const seen = value === null ? undefined : (from ?? -1);
      return isOwn && seen !== -1 ? [] : [{ reader, key, i, from: seen }];
    }),
  );
  // The value was never written, or only by a failed transaction, or later by the reader itself.
  if (reads.some(({ from, reader }) => from === -1 || from === reader)) return 'impossible';
  if ('forbids' in WEAK_MODELS[model] && all.some((t) => hasInternalAnomaly(history[t]!, model)))
    return false;
  const isWhole = ['monotonic-read-committed', 'session-read-atomic', 'causal'].includes(model);
  const isFinal = ({ from, reader, key, i }: ObservedRead) =>
    from === undefined || written(from, key) === microsOf(history[reader]!)[i]?.[2];
  if (isWhole && !reads.every(isFinal)) return false;
  const effective = all.filter(
    (t) => history[t]!.outcome === 'ok' || reads.some(({ from }) => from === t),
  );
  const isEarlier = (a: number, b: number) =>
    a !== b &&
    history[a]!.client === history[b]!.client &&
    history[a]!.outcome === 'ok' &&
    (history[a]!.callAt < history[b]!.callAt ||
      (history[a]!.callAt === history[b]!.callAt && a < b));
  const writes = (t: number) => microsOf(history[t]!).some(([f]) => f === 'w');
  const readFrom = (a: number, b: number) => reads.some((r) => r.reader === b && r.from === a);
  const causes = new Set(
    effective.flatMap((a) =>
      effective
        .filter((b) => a !== b && (isEarlier(a, b) || readFrom(a, b)))
        .map((b) => `${a} ${b}`),
    ),
  );
  for (const k of effective)
    for (const a of effective)
      for (const b of effective)
        if (causes.has(`${a} ${k}`) && causes.has(`${k} ${b}`)) causes.add(`${a} ${b}`);

  const isVisible = (w: number, { reader, i }: { reader: number; i: number }): boolean =>
    visible.some((rule) => {
      const together = reads.filter((r) => r.reader === reader && r.from !== undefined);
      if (rule === 'own writes') return isEarlier(w, reader);
      if (rule === 'earlier reads') return false;
      if (rule === 'read in order') return together.some((r) => r.i < i && r.from === w);
      if (rule === 'read together') return together.some((r) => r.from === w);
      if (rule === 'prefix') return together.some((r) => isEarlier(w, r.from!));
      if (rule === 'sources') return false;
      return causes.has(`${w} ${reader}`);
    });
  /** Whether the write must be visible because an earlier read of this key returned it. */
  const isSeen = (w: number, { reader, key, i }: ObservedRead): boolean =>
    visible.some((rule) => {
      const saw = (t: number) => reads.some((r) => r.reader === t && r.key === key && r.from === w);
      const hadSeen = reads.some(
        (r) => r.reader === reader && r.key === key && r.i < i && r.from === w,
      );
      if (rule === 'earlier reads')
        return hadSeen || effective.some((t) => isEarlier(t, reader) && saw(t));
      if (rule !== 'sources') return false;
      const sources = reads
        .filter((r) => r.reader === reader && r.from !== undefined)
        .map((r) => r.from!);
      return sources.some((s) => saw(s) || effective.some((t) => isEarlier(t, s) && saw(t)));
    });
  const mustPrecede = (a: number, b: number): boolean =>
    readFrom(a, b) ||
    (keepsSessions === 'all' && isEarlier(a, b)) ||
    (keepsSessions === 'writes' && isEarlier(a, b) && writes(a) && writes(b)) ||
    ('writesFollowReads' in row &&
      writes(b) &&
      effective.some((t) => isEarlier(t, b) && readFrom(a, t)));

  const canExtend = (order: readonly number[]): boolean => {
    if (order.length === effective.length) {
      const at = new Map(order.map((t, i) => [t, i]));
      return reads.every((read) =>
        effective.every((w) => {
          if (w === read.from || w === read.reader || written(w, read.key) === undefined)
            return true;
          if (!isVisible(w, read) && !isSeen(w, read)) return true;
          return read.from !== undefined && at.get(w)! < at.get(read.from)!;
        }),
      );
    }
    return effective.some(
      (t) =>
        !order.includes(t) &&
        effective.every((op) => op === t || order.includes(op) || !mustPrecede(op, t)) &&
        canExtend([...order, t]),
    );
  };
  return canExtend([]);
}

/** Whether a read contradicts what its own transaction did to the key before. */
function hasInternalAnomaly(operation: TransactionHistory[number], model: WeakModel): boolean {
  if (operation.outcome !== 'ok') return false;
  const micros = microsOf(operation);
  return micros.some(([f, key, value], i) => {
    const before = micros.slice(0, i).filter(([, k]) => k === key);
    const own = before.filter(([g]) => g === 'w').map(([, , v]) => v);
    if (f !== 'r') return false;
    if (model === 'monotonic-reads')
      return value === null && before.some(([g, , v]) => g === 'r' && v !== null);
    if (own.length === 0 || value === own.at(-1)) return false;
    return model !== 'read-your-writes' || value === null || own.includes(value);
  });
}

function microsOf({
  outcome,
  input,
  output,
}: TransactionHistory[number]): readonly MicroOperation[] {
  return outcome === 'ok' ? output! : input;
}

test.each(MODELS)(
  '%s: random histories have the verdict of trying all orders',
  { timeout: 600_000 },
  (model) => {
    let violated = 0;
    for (let seed = 1; seed <= HISTORIES; seed++) {
      const history = randomHistory(seed, 'w');
      const { verdict } = checkWeak(history, { model, write: 'w' });
      const expected = holdsByBruteForce(history, model);
      if (expected === 'impossible') continue;
      if (expected !== (verdict === 'ok'))
        throw new Error(
          `seed ${seed}: ${verdict}\n${history.map((op) => JSON.stringify(op)).join('\n')}`,
        );
      if (verdict !== 'ok') violated++;
    }
    expect(violated).toBeGreaterThan(HISTORIES / 1000);
    expect(violated).toBeLessThan(HISTORIES / 2);
  },
);

test.each([
  ['circular information flow', parse('a w x 1, r y 1\n| b w y 1, r x 1', false), 0],
  ['a fractured read', parse('a w x 1, w y 1\nb r y, r x 1', false), 1],
  ['an effect without its cause', parse('a w x 1\nb r x 1, w y 1\nc r y 1\nc r x', false), 2],
  ['a lost update', parse('a r x, w x 1\n| b r x, w x 2', false), 3],
  ['a long fork', parse('a w x 1\n| b w y 1\n| c r x 1, r y\n| d r x, r y 1', false), 3],
  ['a long serializable history', generateTransactions(1000, 'w', 0), 3],
])('read committed, read atomic and causal form a hierarchy: %s', (_, history, modelsHeld) => {
  const models = ['monotonic-read-committed', 'session-read-atomic', 'causal'] as const;
  const verdicts = models.map((model) => checkWeak(history, { model, write: 'w' }).verdict);
  expect(verdicts).toEqual(models.map((_, i) => (i < modelsHeld ? 'ok' : 'violated')));
});
