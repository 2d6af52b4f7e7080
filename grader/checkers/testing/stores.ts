/**
 * Runs concurrent clients against correct stores, and yields their events as lines of EDN. The
 * workloads are those of Jepsen and Elle: nothing is read at the end, and writes are blind.
 */
import { addTo } from '../lists.ts';
import { randomSource } from './brute-force.ts';

type Random = ReturnType<typeof randomSource>;

interface Call {
  readonly f: string;
  readonly key?: string;
  readonly value: string;
  /** Takes effect, and returns the value of the completion; undefined if it fails. */
  run(): string | undefined;
}

/** Returns a function that begins the next call. */
export type SimulatedStore = (random: Random) => () => Call;

export interface LoadSpec {
  readonly operations: number;
  readonly clients: number;
  /** The share of operations without an answer. Half of these take effect. @default 0 */
  readonly timeoutChance?: number;
  readonly seed?: number;
}

export function* runStore(store: SimulatedStore, load: LoadSpec): Generator<string> {
  const { operations, clients, timeoutChance = 0, seed = 1 } = load;
  const random = randomSource(seed);
  const nextCall = store(random);
  const threads = Array.from({ length: clients }, (_, process) => ({
    process,
    call: undefined as Call | undefined,
    end: undefined as [type: string, value: string] | undefined,
  }));
  let [invokedCount, completedCount, index] = [0, 0, 0];
  const event = (process: number, { f, key }: Call, type: string, value: string) =>
    `{:index ${index}, :time ${1000 * index++}, :type :${type}, :process ${process}, :f :${f},${key ? ` :key "${key}",` : ''} :value ${value}}\n`;
  while (completedCount < operations) {
    const thread = threads[random.randomInt(clients)]!;
    const { process, call, end } = thread;
    if (call === undefined) {
      if (invokedCount++ >= operations) continue;
      thread.call = nextCall();
      yield event(process, thread.call, 'invoke', thread.call.value);
    } else if (end === undefined) {
      const isIndeterminate = random.chance(timeoutChance);
      const result = isIndeterminate && random.chance(0.5) ? undefined : call.run();
      thread.end = isIndeterminate
        ? ['info', call.value]
        : [result ? 'ok' : 'fail', result ?? call.value];
    } else {
      yield event(process, call, ...end);
      // As in Jepsen, a process that timed out is never used again.
      if (end[0] === 'info') thread.process += clients;
      thread.call = thread.end = undefined;
      completedCount++;
    }
  }
}

function update(f: string, value: string, apply: () => unknown, key?: string): Call {
  const run = () => {
    apply();
    return value;
  };
  return { f, key, value, run };
}

export const kvStore =
  (keys: number): SimulatedStore =>
  ({ randomInt, chance }) => {
    const values = new Map<string, string>();
    let writes = 0;
    return () => {
      const key = `${randomInt(keys)}`;
      if (chance(0.5)) return { f: 'get', key, value: 'nil', run: () => values.get(key) ?? '""' };
      const value = `"v${++writes}"`;
      return update('put', value, () => values.set(key, value), key);
    };
  };

export const queueStore: SimulatedStore = ({ chance }) => {
  const items: string[] = [];
  let enqueues = 0;
  return () => {
    if (chance(0.5)) return { f: 'dequeue', value: 'nil', run: () => items.shift() ?? 'nil' };
    const value = `${++enqueues}`;
    return update('enqueue', value, () => items.push(value));
  };
};

export const counterStore: SimulatedStore = ({ randomInt, chance }) => {
  let sum = 0;
  return () => {
    if (chance(0.5)) return { f: 'read', value: 'nil', run: () => `${sum}` };
    const by = randomInt(5);
    return update('add', `${by}`, () => {
      sum += by;
    });
  };
};

const WRITES_PER_KEY = 32;

export interface Database {
  readonly write: 'append' | 'w';
  /** The number of keys in use. Each is replaced after 32 writes. */
  readonly keys: number;
  /** Under snapshot isolation the first committer wins. */
  readonly isolation: 'serial' | 'snapshot';
  /** A snapshot, or a read-only transaction, lags by up to this many commits. @default 0 */
  readonly lag?: number;
}

export const database =
  ({ write, keys, isolation, lag = 0 }: Database): SimulatedStore =>
  ({ randomInt, chance }) => {
    const versions = new Map<number, { readonly value: number; readonly commit: number }[]>();
    const slots = Array.from({ length: keys }, (_, key) => ({ key, writes: 0 }));
    let [nextKey, commits] = [keys, 0];
    const randomMicroOp = (): [key: number, value?: number] => {
      const slot = slots[randomInt(keys)]!;
      if (chance(0.5)) return [slot.key];
      const step: [number, number] = [slot.key, ++slot.writes];
      if (slot.writes === WRITES_PER_KEY) Object.assign(slot, { key: nextKey++, writes: 0 });
      return step;
    };
    return () => {
      const steps = Array.from({ length: 1 + randomInt(4) }, randomMicroOp);
      const writeSet = steps.flatMap(([key, value]) => (value ? [{ key, value }] : []));
      const startCommit = commits - randomInt(lag + 1);
      const format = (read: (key: number, step: number) => string) =>
        `[${steps.map(([key, value], i) => (value ? `[:${write} ${key} ${value}]` : `[:r ${key} ${read(key, i)}]`)).join(' ')}]`;
      const run = () => {
        const snapshot = isolation === 'snapshot' || writeSet.length === 0 ? startCommit : commits;
        const isNewer = (key: number) =>
          (versions.get(key)?.at(-1)?.commit ?? -Infinity) > snapshot;
        if (writeSet.some(({ key }) => isNewer(key))) return undefined;
        const result = format((key, step) => {
          const values = [
            ...(versions.get(key) ?? []).flatMap(({ value, commit }) =>
              commit <= snapshot ? value : [],
            ),
            ...steps
              .slice(0, step)
              .flatMap(([other, value]) => (other === key && value ? value : [])),
          ];
          return write === 'append' ? `[${values.join(' ')}]` : `${values.at(-1) ?? 'nil'}`;
        });
        const commit = ++commits;
        for (const { key, value } of writeSet) addTo(versions, key, { value, commit });
        return result;
      };
      return { f: 'txn', value: format(() => 'nil'), run };
    };
  };
