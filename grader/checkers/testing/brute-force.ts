/**
 * Generates small random transaction histories, and decides their isolation levels by trying every
 * execution. This oracle follows the operational definitions of the levels, and shares no code with
 * the checker.
 */
import type { MicroOperation, Scalar, TransactionHistory } from '../transactions/columns.ts';
import type { ClientOrder, Level } from '../transactions/levels.ts';

export type WriteKind = 'append' | 'w';
type State = ReadonlyMap<Scalar, readonly unknown[]>;

/** A stream of random choices from a seed (mulberry32). `randomInt(3)` is 0, 1 or 2. */
export function randomSource(seed: number) {
  let a = seed >>> 0;
  const next = () => {
    a = (a + 0x6d2b79f5) >>> 0;
    let t = Math.imul(a ^ (a >>> 15), a | 1);
    t ^= t + Math.imul(t ^ (t >>> 7), t | 61);
    return ((t ^ (t >>> 14)) >>> 0) / 4294967296;
  };
  return {
    randomInt: (n: number) => Math.floor(next() * n),
    chance: (probability: number) => next() < probability,
  };
}

/** The value that a read returns: the last version of a register, or all versions of a list. */
function readValueOf(write: WriteKind, versions: readonly unknown[] = []): unknown {
  return write === 'append' ? versions : (versions.at(-1) ?? null);
}

interface RunningTransaction {
  readonly index: number;
  snapshot: State;
  readonly writeSet: Map<Scalar, unknown[]>;
  readonly output: MicroOperation[];
  remainingOps: MicroOperation[];
  callAt: number;
}

/**
 * Runs two to five concurrent transactions on two or three keys against a sloppy database. It is
 * serial, or takes snapshots with or without conflict checks, or reads committed or uncommitted
 * data. Some snapshots are old, some transactions fail or are indeterminate, some commits swap or
 * lose writes, and some reads are simply wrong.
 */
export function randomHistory(seed: number, write: WriteKind): TransactionHistory {
  const { randomInt, chance } = randomSource(seed);
  const count = 2 + randomInt(4);
  const keys = ['x', 'y', 'z'].slice(0, 2 + randomInt(2));
  const clients = 1 + randomInt(count);
  const mode = randomInt(5);
  const staleChance = chance(0.3) ? 0.4 : 0;
  const wrongReadChance = chance(0.3) ? 0.15 : 0;
  const readFirst = chance(0.5);
  const corruptsCommits = chance(0.1);
  let lastValue = 0;
  const plans = Array.from({ length: count }, () =>
    Array.from({ length: 1 + randomInt(3) }, (): MicroOperation[] => {
      const key = keys[randomInt(keys.length)]!;
      if (chance(0.5)) return [['r', key, null]];
      const microOp: MicroOperation = [write, key, ++lastValue];
      const writes = [microOp];
      while (corruptsCommits && chance(0.4)) writes.push([write, key, ++lastValue]);
      return readFirst ? [['r', key, null], ...writes] : writes;
    }).flat(),
  );
  let store: State = new Map();
  const pastStores = [store];
  const running = new Map<string, RunningTransaction>();
  const history: TransactionHistory[number][] = [];
  let startedCount = 0;
  let clock = 0;
  while (history.length < count) {
    const client = `c${randomInt(clients)}`;
    const txn = running.get(client);
    clock += randomInt(2);
    if (txn === undefined) {
      if (startedCount === count) {
        if (![...running.keys()].length) break;
        continue;
      }
      if (mode === 0 && running.size > 0) continue;
      const base = chance(staleChance) ? pastStores[randomInt(pastStores.length)]! : store;
      running.set(client, {
        index: startedCount,
        snapshot: base,
        writeSet: new Map(),
        output: [],
        remainingOps: [...plans[startedCount++]!],
        callAt: clock,
      });
      continue;
    }
    const microOp = txn.remainingOps.shift();
    if (microOp !== undefined) {
      const [f, key, value] = microOp;
      if (f === write) {
        txn.writeSet.set(key, [...(txn.writeSet.get(key) ?? []), value]);
        if (mode === 4) store = withWrites(store, new Map([[key, [value]]]));
        txn.output.push(microOp);
        continue;
      }
      const base = mode >= 3 ? store : txn.snapshot;
      const writeSet = mode === 4 ? [] : (txn.writeSet.get(key) ?? []);
      let versions = [...(base.get(key) ?? []), ...writeSet];
      if (chance(wrongReadChance)) versions = versions.slice(0, randomInt(versions.length + 1));
      if (chance(wrongReadChance / 8)) versions = [...versions].reverse();
      if (chance(wrongReadChance / 16)) versions.push(99);
      txn.output.push(['r', key, readValueOf(write, versions)]);
      continue;
    }
    running.delete(client);
    const conflict =
      mode === 1 && [...txn.writeSet.keys()].some((k) => store.get(k) !== txn.snapshot.get(k));
    const fails = conflict || chance(0.08);
    const isIndeterminate = chance(0.12);
    if ((!fails || chance(0.05)) && mode !== 4 && !(isIndeterminate && chance(0.5))) {
      for (const [key, [first, second, ...rest]] of txn.writeSet)
        if (corruptsCommits && second !== undefined)
          txn.writeSet.set(key, chance(0.7) ? [second, first, ...rest] : [second, ...rest]);
      store = withWrites(store, txn.writeSet);
      pastStores.push(store);
    }
    const outcome = isIndeterminate ? 'unknown' : fails ? 'fail' : 'ok';
    history.push({
      client,
      input: txn.output.map(([f, key, value]) => [f, key, f === 'r' ? null : value]),
      ...(outcome === 'ok' ? { output: txn.output } : {}),
      outcome,
      callAt: txn.callAt,
      returnAt: isIndeterminate ? Number.POSITIVE_INFINITY : clock,
    });
  }
  if (chance(0.7)) {
    clock++;
    const output = keys.map(
      (key): MicroOperation => ['r', key, readValueOf(write, store.get(key))],
    );
    history.push({
      client: 'last',
      input: output.map(([f, key]) => [f, key, null]),
      output,
      outcome: 'ok',
      callAt: clock,
      returnAt: clock + 1,
    });
  }
  return history;
}

/**
 * A random history in which one committed write, if there is any, was invoked with another value.
 */
export function changedWriteHistory(
  seed: number,
  write: WriteKind,
): TransactionHistory | undefined {
  const history = randomHistory(seed, write);
  const writes = history.flatMap(({ outcome, input }) =>
    outcome === 'ok' ? input.filter(([f]) => f === write) : [],
  );
  const changed = writes[randomSource(seed).randomInt(writes.length)];
  if (changed === undefined) return undefined;
  return history.map((txn) => ({
    ...txn,
    input: txn.input.map((microOp) => (microOp === changed ? [write, changed[1], 0] : microOp)),
  }));
}

/**
 * Seven transactions that write blindly and read arbitrary older values. Their dependencies have no
 * cycle of their own, so the verdict depends on a search for the version order.
 */
export function blindWriteHistory(seed: number): TransactionHistory {
  const { randomInt, chance } = randomSource(seed);
  const written = new Map<string, number[]>();
  const history = Array.from({ length: 7 }, (_, t): TransactionHistory[number] => {
    const output = ['x', 'y', 'z'].flatMap((key): MicroOperation[] => {
      const values = written.get(key) ?? [];
      if (chance(0.2)) return [];
      if (values.length > 0 && chance(0.55))
        return [['r', key, values[Math.max(0, values.length - 1 - randomInt(3))]]];
      written.set(key, [...values, t + 1]);
      return [['w', key, t + 1]];
    });
    // Return times are no guide to the order.
    const [callAt, returnAt] = [t - randomInt(8), t + randomInt(8)];
    return { client: `c${t}`, input: output, output, outcome: 'ok', callAt, returnAt };
  });
  return history.sort((a, b) => a.callAt - b.callAt);
}

/** Keys that are not written keep their arrays, so a changed array means a write conflict. */
export function withWrites(store: State, writeSet: State): State {
  const next = new Map(store);
  for (const [key, versions] of writeSet) next.set(key, [...(next.get(key) ?? []), ...versions]);
  return next;
}

/** Identifies a configuration of the search, so that it is visited only once. */
function configurationKey(committed: ReadonlySet<number>, store: State): string {
  const keys = [...store].map(([key, versions]) => `${key}=${versions.join(',')}`);
  return `${[...committed].sort().join(',')} ${keys.sort().join(' ')}`;
}

export type Verdicts = Readonly<Partial<Record<Level, boolean>>>;

/** For each level, whether some execution that it allows explains the history. */
export function bruteForce(history: TransactionHistory, write: WriteKind): Verdicts {
  const candidates = history.filter((operation) => operation.outcome !== 'fail');
  const isRequired = (i: number) => candidates[i]!.outcome === 'ok';
  const mustPrecede = (order: ClientOrder, i: number, j: number): boolean => {
    const [a, b] = [candidates[i]!, candidates[j]!];
    if (i === j || order === 'none' || a.outcome !== 'ok') return false;
    if (a.client === b.client && history.indexOf(a) < history.indexOf(b) && a.callAt <= b.callAt)
      return true;
    return order === 'realtime' && a.returnAt < b.callAt;
  };

  /** Runs transaction i on `store`. Returns its writes, or undefined if its reads do not match. */
  const run = (i: number, store: State): { writeSet: State } | undefined => {
    const { outcome, input, output } = candidates[i]!;
    const writeSet = new Map<Scalar, unknown[]>();
    for (const [f, key, value] of outcome === 'ok' ? output! : input) {
      if (f === write) writeSet.set(key, [...(writeSet.get(key) ?? []), value]);
      else if (outcome === 'ok') {
        const versions = [...(store.get(key) ?? []), ...(writeSet.get(key) ?? [])];
        if (JSON.stringify(readValueOf(write, versions)) !== JSON.stringify(value))
          return undefined;
      }
    }
    return { writeSet };
  };

  const isSerializable = (order: ClientOrder): boolean => {
    const visited = new Set<string>();
    const search = (committed: ReadonlySet<number>, store: State): boolean => {
      if (candidates.every((_, i) => committed.has(i) || !isRequired(i))) return true;
      const configuration = configurationKey(committed, store);
      if (visited.has(configuration)) return false;
      visited.add(configuration);
      return candidates.some((_, i) => {
        if (committed.has(i)) return false;
        if (candidates.some((_, j) => mustPrecede(order, j, i) && !committed.has(j))) return false;
        const result = run(i, store);
        return (
          result !== undefined &&
          search(new Set([...committed, i]), withWrites(store, result.writeSet))
        );
      });
    };
    return search(new Set(), new Map());
  };

  const isSnapshotIsolated = (order: ClientOrder): boolean => {
    const visited = new Set<string>();
    interface OpenTransaction {
      readonly writeSet: State;
      readonly overwritten: ReadonlySet<Scalar>;
    }
    const search = (
      committed: ReadonlySet<number>,
      open: ReadonlyMap<number, OpenTransaction>,
      store: State,
    ): boolean => {
      if (candidates.every((_, i) => committed.has(i) || !isRequired(i))) return true;
      const openKeys = [...open].map(([i, op]) => `${i}:${[...op.overwritten].sort().join('')}`);
      const configuration = `${configurationKey(committed, store)} ${openKeys.sort().join(' ')}`;
      if (visited.has(configuration)) return false;
      visited.add(configuration);
      for (const [i, { writeSet, overwritten }] of open) {
        if ([...writeSet.keys()].some((key) => overwritten.has(key))) continue;
        const others = new Map(
          [...open]
            .filter(([j]) => j !== i)
            .map(([j, op]) => [
              j,
              { ...op, overwritten: new Set([...op.overwritten, ...writeSet.keys()]) },
            ]),
        );
        if (search(new Set([...committed, i]), others, withWrites(store, writeSet))) return true;
      }
      return candidates.some((_, i) => {
        if (committed.has(i) || open.has(i)) return false;
        if (candidates.some((_, j) => mustPrecede(order, j, i) && !committed.has(j))) return false;
        const result = run(i, store);
        if (result === undefined) return false;
        return search(
          committed,
          new Map([...open, [i, { writeSet: result.writeSet, overwritten: new Set() }]]),
          store,
        );
      });
    };
    return search(new Set(), new Map(), new Map());
  };

  const isStrictSerializable = isSerializable('realtime');
  const isSessionSerializable = isStrictSerializable || isSerializable('session');
  const isPlainSerializable = isSessionSerializable || isSerializable('none');
  const isStrongSi = isStrictSerializable || isSnapshotIsolated('realtime');
  const sessionSi = isSessionSerializable || isStrongSi || isSnapshotIsolated('session');
  return {
    'strict-serializable': isStrictSerializable,
    'strong-session-serializable': isSessionSerializable,
    serializable: isPlainSerializable,
    'repeatable-read': isPlainSerializable,
    'strong-snapshot-isolation': isStrongSi,
    'strong-session-snapshot-isolation': sessionSi,
    'snapshot-isolation': isPlainSerializable || sessionSi || isSnapshotIsolated('none'),
  };
}
