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

const neverGiveUp: GiveUp = () => false;
const isTimeError: GiveUp = ({ error }) => error === 'clock-skew' || error === 'too-old';

/** Keys as they were at a time. `newest` is the time of the last version that any of them has. */
interface VersionedSnapshot {
  readonly at: Timestamp;
  readonly newest: Timestamp;
  readonly byKey: ReadonlyMap<string, { readonly value: string; readonly version: Timestamp }>;
}

export default class Client implements Kv, Operator, TimedKv, TransactionalKv {
  readonly #node: Context;
  readonly #router: Router;
  /** Only times that a server has accepted: a wrong clock of this node leaves no trace here. */
  #maxSeen: Timestamp = 0;

  constructor(node: Context, controllers: readonly NodeId[]) {
    this.#node = node;
    this.#router = new Router(node, controllers);
  }

  /** @see Kv.get */
  async get(key: string): Promise<string> {
    return (await this.#request({ kind: 'get', key }, neverGiveUp)).value ?? '';
  }

  /** @see Kv.put */
  async put(key: string, value: string): Promise<void> {
    await this.#request({ kind: 'put', key, value }, neverGiveUp);
  }

  /** @see Kv.append */
  async append(key: string, value: string): Promise<void> {
    await this.#request({ kind: 'append', key, value }, neverGiveUp);
  }

  /** @see Kv.cas */
  async cas(key: string, from: string, to: string): Promise<boolean> {
    return (await this.#request({ kind: 'cas', key, from, to }, neverGiveUp)).done ?? false;
  }

  /** @see TimedKv.putAt */
  async putAt(key: string, value: string): Promise<Timestamp> {
    return (await this.#request({ kind: 'put', key, value }, isTimeError)).at ?? 0;
  }

  /** @see TimedKv.snapshot */
  async snapshot(keys: readonly string[]): Promise<Snapshot> {
    const snapshot = await this.#readNow(keys);
    return { at: snapshot.at, values: valuesOf(snapshot, keys) };
  }

  /** @see TimedKv.snapshotAt */
  async snapshotAt(at: Timestamp, keys: readonly string[]): Promise<readonly string[]> {
    const snapshot = await this.#readAt(at, keys);
    if (snapshot === undefined)
      throw new Error(`The versions at ${at} are gone. Read at a later time.`);
    return valuesOf(snapshot, keys);
  }

  /** @see TransactionalKv.transact */
  async transact(steps: readonly Step[]): Promise<Committed> {
    for (;;) {
      const snapshot = await this.#readNow(steps.map(({ key }) => key));
      const { values, accesses } = evaluate(steps, snapshot);
      if (steps.every(({ kind }) => kind === 'get')) return { at: snapshot.at, values };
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

  async #request(operation: Operation & { readonly key: string }, giveUp: GiveUp): Promise<Result> {
    return this.#unwrap(
      await this.#router.sendByKey(operation.key, this.#sender(operation), giveUp),
    );
  }

  /**
   * The first round learns the newest version of the keys. That covers every write that was
   * acknowledged before, so one more read, at that version's timestamp, is enough.
   */
  async #readNow(keys: readonly string[]): Promise<VersionedSnapshot> {
    for (;;) {
      let snapshot = await this.#readAt(Math.max(this.#maxSeen, wallTime()), keys);
      if (snapshot !== undefined && snapshot.newest > snapshot.at)
        snapshot = await this.#readAt(snapshot.newest, keys);
      if (snapshot !== undefined) return snapshot;
    }
  }

  /** Resolves to undefined if the time is too old. */
  async #readAt(at: Timestamp, keys: readonly string[]): Promise<VersionedSnapshot | undefined> {
    const until = Number.MAX_SAFE_INTEGER;
    const replies = await this.#router.scatter(
      [...new Set(keys)].map((key) => ({ key })),
      (items) => this.#sender({ kind: 'read', keys: items.map(({ key }) => key), at, until }),
      isTimeError,
    );
    const byKey = new Map<string, { value: string; version: Timestamp }>();
    let newest = 0;
    for (const { items, reply } of replies) {
      if (!reply.ok && reply.error === 'too-old') return undefined;
      const { values = [], versions = [], uncertain = 0 } = this.#unwrap(reply);
      for (const [i, { key }] of items.entries()) {
        byKey.set(key, { value: values[i] ?? '', version: versions[i] ?? 0 });
      }
      newest = Math.max(newest, uncertain);
    }
    if (replies.length > 0) this.#maxSeen = Math.max(this.#maxSeen, at);
    return { at, newest, byKey };
  }

  /** Hands one attempt to the shard of its first key, which coordinates it. */
  async #commit(accesses: readonly Access[]): Promise<Result> {
    const byShard = this.#router.byShard(accesses);
    const [anchor = 0] = byShard.keys();
    const requestId = this.#router.nextRequestId();
    const attempt = { id: `${requestId.client}/${requestId.seq}`, anchor };
    const parts = [...byShard.values()].map(partOf);
    const send = this.#sender({ kind: 'begin', attempt, parts }, requestId);
    return this.#unwrap(await this.#router.sendToShard(anchor, send, isTimeError));
  }

  #sender(operation: Operation, requestId = this.#router.nextRequestId()): Send {
    const args = { ...requestId, operation, after: this.#maxSeen };
    return (replica) => call(this.#node, replica, 'request', { ...args, nowMs: Date.now() });
  }

  #unwrap(reply: Reply): Result {
    if (!reply.ok) throw new Error(`The store refuses (${reply.error}). Check the clocks.`);
    this.#maxSeen = Math.max(this.#maxSeen, reply.result.at ?? 0);
    return reply.result;
  }
}

function valuesOf({ byKey }: VersionedSnapshot, keys: readonly string[]): string[] {
  return keys.map((key) => byKey.get(key)?.value ?? '');
}

/** Runs the steps on a snapshot. Returns each step's result, and the access to each key. */
function evaluate(steps: readonly Step[], { byKey }: VersionedSnapshot) {
  const written = new Map<string, string>();
  const values = steps.map((step) => {
    const value = written.get(step.key) ?? byKey.get(step.key)?.value ?? '';
    if (step.kind === 'get') return value;
    written.set(step.key, value + step.value);
    return null;
  });
  const accesses = [...byKey].map(([key, { version }]): Access => {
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
