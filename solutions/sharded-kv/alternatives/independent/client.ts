/**
 * The client. It keeps the latest time that the store has given to it, and sends that with every
 * request, so that its operations keep their order whatever the clocks say.
 */
import { type NodeId, sleep } from 'faultlab/node';
import type {
  Committed,
  Config,
  GroupId,
  Kv,
  Operation,
  Operator,
  Result,
  Shard,
  Snapshot,
  Step,
  TimedKv,
  Timestamp,
  TransactionalKv,
  TransactionPart,
} from '../../contract.ts';
import { wallTime } from './clock.ts';
import { type Access, type Context, call, type Reply, type Send } from './protocol.ts';
import { type GiveUp, Router } from './router.ts';

/**
 * The longest pause after an abort. It is random, so that two transactions do not collide again.
 */
const BACK_OFF_MS = 150;

const never: GiveUp = () => false;
const onBadTime: GiveUp = ({ error }) => error === 'clock-skew' || error === 'too-old';

/** Keys as they were at a time. `newest` is the time of the last version that any of them has. */
interface View {
  readonly at: Timestamp;
  readonly newest: Timestamp;
  readonly found: ReadonlyMap<string, { readonly value: string; readonly version: Timestamp }>;
}

export default class Client implements Kv, Operator, TimedKv, TransactionalKv {
  readonly #node: Context;
  readonly #router: Router;
  /** Only times that a server has accepted: a wrong clock of this node leaves no trace here. */
  #seen: Timestamp = 0;

  constructor(node: Context, controllers: readonly NodeId[]) {
    this.#node = node;
    this.#router = new Router(node, controllers);
  }

  /** @see Kv.get */
  async get(key: string): Promise<string> {
    return (await this.#onKey({ kind: 'get', key }, never)).value ?? '';
  }

  /** @see Kv.put */
  async put(key: string, value: string): Promise<void> {
    await this.#onKey({ kind: 'put', key, value }, never);
  }

  /** @see Kv.append */
  async append(key: string, value: string): Promise<void> {
    await this.#onKey({ kind: 'append', key, value }, never);
  }

  /** @see Kv.cas */
  async cas(key: string, from: string, to: string): Promise<boolean> {
    return (await this.#onKey({ kind: 'cas', key, from, to }, never)).done ?? false;
  }

  /** @see TimedKv.putAt */
  async putAt(key: string, value: string): Promise<Timestamp> {
    return (await this.#onKey({ kind: 'put', key, value }, onBadTime)).at ?? 0;
  }

  /** @see TimedKv.snapshot */
  async snapshot(keys: readonly string[]): Promise<Snapshot> {
    const view = await this.#readNow(keys);
    return { at: view.at, values: valuesOf(view, keys) };
  }

  /** @see TimedKv.snapshotAt */
  async snapshotAt(at: Timestamp, keys: readonly string[]): Promise<readonly string[]> {
    const view = await this.#readAt(at, keys);
    if (view === undefined)
      throw new Error(`The versions at ${at} are gone. Read at a later time.`);
    return valuesOf(view, keys);
  }

  /** @see TransactionalKv.transact */
  async transact(steps: readonly Step[]): Promise<Committed> {
    for (;;) {
      const view = await this.#readNow(steps.map(({ key }) => key));
      const { values, accesses } = evaluate(steps, view);
      if (steps.every(({ kind }) => kind === 'get')) return { at: view.at, values };
      const { done, at = 0 } = await this.#commit(accesses);
      if (done) return { at, values };
      await sleep(Math.random() * BACK_OFF_MS);
    }
  }

  /** @see Operator.join */
  join(groups: Config['groups']): Promise<Config> {
    return this.#router.control({ kind: 'join', groups });
  }

  /** @see Operator.leave */
  leave(groups: readonly GroupId[]): Promise<Config> {
    return this.#router.control({ kind: 'leave', groups });
  }

  /** @see Operator.move */
  move(shard: Shard, group: GroupId): Promise<Config> {
    return this.#router.control({ kind: 'move', shard, group });
  }

  /** @see Operator.split */
  split(shard: Shard, at: string): Promise<Config> {
    return this.#router.control({ kind: 'split', shard, at });
  }

  /** @see Operator.query */
  query(num: number): Promise<Config> {
    return this.#router.control({ kind: 'query', num });
  }

  async #onKey(operation: Operation & { readonly key: string }, giveUp: GiveUp): Promise<Result> {
    return this.#accept(await this.#router.askKey(operation.key, this.#sender(operation), giveUp));
  }

  /**
   * The first round learns the newest version of the keys. That covers every write that was
   * acknowledged before, so a second round at its time is the last.
   */
  async #readNow(keys: readonly string[]): Promise<View> {
    for (;;) {
      let view = await this.#readAt(Math.max(this.#seen, wallTime()), keys);
      if (view !== undefined && view.newest > view.at) view = await this.#readAt(view.newest, keys);
      if (view !== undefined) return view;
    }
  }

  /** Resolves to undefined if the time is too old. */
  async #readAt(at: Timestamp, keys: readonly string[]): Promise<View | undefined> {
    const until = Number.MAX_SAFE_INTEGER;
    const gathered = await this.#router.scatter(
      [...new Set(keys)].map((key) => ({ key })),
      (items) => this.#sender({ kind: 'read', keys: items.map(({ key }) => key), at, until }),
      onBadTime,
    );
    const found = new Map<string, { value: string; version: Timestamp }>();
    let newest = 0;
    for (const { items, reply } of gathered) {
      if (!reply.ok && reply.error === 'too-old') return undefined;
      const { values = [], versions = [], uncertain = 0 } = this.#accept(reply);
      for (const [i, { key }] of items.entries()) {
        found.set(key, { value: values[i] ?? '', version: versions[i] ?? 0 });
      }
      newest = Math.max(newest, uncertain);
    }
    if (gathered.length > 0) this.#seen = Math.max(this.#seen, at);
    return { at, newest, found };
  }

  /** Hands one attempt to the shard of its first key, which coordinates it. */
  async #commit(accesses: readonly Access[]): Promise<Result> {
    const sorted = this.#router.byShard(accesses);
    const [anchor = 0] = sorted.keys();
    const numbered = this.#router.nextNumber();
    const attempt = { id: `${numbered.client}/${numbered.seq}`, anchor };
    const parts = [...sorted.values()].map(partOf);
    const send = this.#sender({ kind: 'begin', attempt, parts }, numbered);
    return this.#accept(await this.#router.askShard(anchor, send, onBadTime));
  }

  #sender(operation: Operation, numbered = this.#router.nextNumber()): Send {
    const args = { ...numbered, operation, after: this.#seen };
    return (replica) => call(this.#node, replica, 'request', { ...args, nowMs: Date.now() });
  }

  #accept(reply: Reply): Result {
    if (!reply.ok) throw new Error(`The store refuses (${reply.error}). Check the clocks.`);
    this.#seen = Math.max(this.#seen, reply.result.at ?? 0);
    return reply.result;
  }
}

function valuesOf({ found }: View, keys: readonly string[]): string[] {
  return keys.map((key) => found.get(key)?.value ?? '');
}

/** Runs the steps on a view: what each one gives, and what the transaction does to each key. */
function evaluate(steps: readonly Step[], { found }: View) {
  const written = new Map<string, string>();
  const values = steps.map((step) => {
    const value = written.get(step.key) ?? found.get(step.key)?.value ?? '';
    if (step.kind === 'get') return value;
    written.set(step.key, value + step.value);
    return null;
  });
  const accesses = [...found].map(([key, { version }]): Access => {
    const value = written.get(key);
    return value === undefined ? { key, version } : { key, version, value };
  });
  return { values, accesses };
}

function partOf(accesses: readonly Access[]): TransactionPart {
  return {
    reads: accesses.map(({ key, version }) => [key, version]),
    writes: accesses.flatMap(({ key, value }) => (value === undefined ? [] : [[key, value]])),
  };
}
