/**
 * A store that replicates single puts, not whole states, to all owners in parallel: the coordinator
 * does not write locally first.
 * Hints are a queue of puts. Anti-entropy only pulls, and has one level of buckets.
 */
import type { NodeId } from 'faultlab/node';
import {
  type GetResult,
  hash,
  type Level,
  OWNERS,
  type PutResult,
  REPLIES_NEEDED,
  type ReplicaLike,
  type ReplicaNode,
  type RingLike,
  type Storage,
  type Table,
} from './contract.ts';
import { contextOf, isSame, type KeyState, merge } from './key-state.ts';

type Row = [key: string, state: KeyState];

interface Rpcs {
  tell(args: { row: Row }): boolean;
  ask(args: { key: string }): KeyState;
  agrees(args: { digest: number }): boolean;
  pull(args: { digests: number[] }): Row[];
}

const CALL_OPTIONS = { timeoutMs: 900 };
const PULL_EVERY_MS = 2500;
const SWEEP_EVERY_MS = 2000;
const HINT_TTL_MS = 24_000;
const TOMBSTONE_TTL_MS = 54_000;
const BUCKETS = 32;

const digestOf = (data: unknown) => hash(JSON.stringify(data));
const isExpired = (state: KeyState) =>
  state.live.length === 0 && Date.now() - state.atMs > TOMBSTONE_TTL_MS;
const ignore = () => {};

export default class Replica implements ReplicaLike {
  readonly #node: ReplicaNode<Rpcs>;
  readonly #placement: RingLike;
  readonly #disk: Storage;
  readonly #ownedStates: Table<KeyState>;
  readonly #outbox: Table<Row>;
  /** Kept only in memory: each incarnation uses a new writer id for each key. */
  readonly #lastDots = new Map<string, readonly [writer: string, counter: number]>();

  constructor(node: ReplicaNode<Rpcs>, placement: RingLike, disk: Storage) {
    this.#node = node;
    this.#placement = placement;
    this.#disk = disk;
    this.#ownedStates = disk.table('owned');
    this.#outbox = disk.table('outbox');
    node.serve('tell', ({ row }) => this.#store(row));
    node.serve('ask', ({ key }) => this.#stateOf(key));
    node.serve('agrees', ({ digest }, from) => digest === digestOf(this.#bucketsSharedWith(from)));
    node.serve('pull', ({ digests }, from) =>
      this.#bucketsSharedWith(from).flatMap((rows, i) =>
        digestOf(rows) === digests[i] ? [] : rows,
      ),
    );
    setInterval(() => this.#sweep(), SWEEP_EVERY_MS);
    setInterval(() => {
      for (const peer of node.peers) this.#pull(peer).catch(ignore);
    }, PULL_EVERY_MS);
  }

  async get(key: string, level: Level): Promise<GetResult> {
    const answers = await this.#gather(key, level, async (id) =>
      id === this.#node.id ? this.#stateOf(key) : this.#node.call(id, 'ask', { key }, CALL_OPTIONS),
    );
    if (!answers) return { ok: false, error: 'unavailable' };
    const state = merge([...answers.values()]);
    for (const id of this.#owners(key)) {
      if (!isSame(answers.get(id) ?? state, state)) this.#send(id, [key, state]).catch(ignore);
    }
    return { ok: true, values: state.live.map((entry) => entry[2]), context: contextOf(state) };
  }

  async put(key: string, value: string | null, context: string, level: Level): Promise<PutResult> {
    const live = value === null ? [] : [[...this.#nextDot(key), value] as const];
    const row: Row = [key, { live, replaced: JSON.parse(context || '[]'), atMs: Date.now() }];
    if (level === 'one') {
      for (const id of this.#owners(key)) this.#send(id, row).catch(ignore);
    }
    return (await this.#gather(key, level, (id) => this.#send(id, row)))
      ? { ok: true }
      : { ok: false, error: 'maybe' };
  }

  inspect() {
    return { outbox: this.#outbox.entries().length };
  }

  #nextDot(key: string) {
    const [writer, counter] = this.#lastDots.get(key) ?? [Math.random().toString(36).slice(2), 0];
    const dot = [writer, counter + 1] as const;
    this.#lastDots.set(key, dot);
    return dot;
  }

  #owners(key: string) {
    return this.#placement.preferenceList(key).slice(0, OWNERS);
  }

  /**
   * Collects the first answers that satisfy the level. Falls back on all other nodes, but only if
   * too few owners answer.
   */
  async #gather<Answer>(key: string, level: Level, request: (id: NodeId) => Promise<Answer>) {
    const answers = new Map<NodeId, Answer>();
    const hasQuorum = () => answers.size >= REPLIES_NEEDED[level];
    const requestAll = (ids: readonly NodeId[]) =>
      new Promise<unknown>((resolve) => {
        const requests = ids.map(async (id) => {
          answers.set(id, await request(id));
          if (hasQuorum()) resolve(undefined);
        });
        void Promise.allSettled(requests).then(resolve);
      });
    await requestAll(level === 'one' ? [this.#node.id] : this.#owners(key));
    if (!hasQuorum() && level === 'sloppy')
      await requestAll(this.#placement.preferenceList(key).slice(OWNERS));
    return hasQuorum() ? answers : undefined;
  }

  #send(id: NodeId, row: Row): Promise<boolean> {
    return id === this.#node.id
      ? this.#store(row)
      : this.#node.call(id, 'tell', { row }, CALL_OPTIONS);
  }

  #stateOf(key: string): KeyState {
    return (
      this.#ownedStates.get(key) ??
      merge(this.#hints().flatMap(([, row]) => (row[0] === key ? [row[1]] : [])))
    );
  }

  #hints() {
    return this.#outbox.entries().filter(([, [, state]]) => Date.now() - state.atMs < HINT_TTL_MS);
  }

  async #store(row: Row): Promise<boolean> {
    const [key, incoming] = row;
    if (this.#owners(key).includes(this.#node.id)) {
      const before = this.#stateOf(key);
      const after = merge([before, incoming]);
      if (isExpired(after)) void this.#ownedStates.delete(key);
      else if (!isSame(before, after)) void this.#ownedStates.set(key, after);
    } else void this.#outbox.set(JSON.stringify(row), row);
    await this.#disk.synced();
    return true;
  }

  #sweep(): void {
    for (const [key, state] of this.#ownedStates.entries())
      if (isExpired(state)) void this.#ownedStates.delete(key);
    const liveHints = new Map(this.#hints());
    for (const [name, row] of this.#outbox.entries()) {
      if (liveHints.has(name)) void this.#handOff(name, row);
      else void this.#outbox.delete(name);
    }
  }

  async #handOff(name: string, row: Row): Promise<void> {
    if (await this.#gather(row[0], 'quorum', (id) => this.#send(id, row)))
      await this.#outbox.delete(name);
  }

  #bucketsSharedWith(peer: NodeId): Row[][] {
    const buckets = Array.from({ length: BUCKETS }, (): Row[] => []);
    for (const row of this.#ownedStates.entries().sort(([a], [b]) => (a < b ? -1 : 1))) {
      if (this.#owners(row[0]).includes(peer)) buckets[hash(row[0]) % BUCKETS]?.push(row);
    }
    return buckets;
  }

  async #pull(peer: NodeId): Promise<void> {
    const buckets = this.#bucketsSharedWith(peer);
    if (await this.#node.call(peer, 'agrees', { digest: digestOf(buckets) }, CALL_OPTIONS)) return;
    const rows = await this.#node.call(
      peer,
      'pull',
      { digests: buckets.map(digestOf) },
      CALL_OPTIONS,
    );
    await Promise.all(rows.map((row) => this.#store(row)));
  }
}
