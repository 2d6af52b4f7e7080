/**
 * A store that sends each put alone, and to all owners at once: the called node does not write first.
 * Hints are a queue of puts. Anti-entropy only pulls, and has one level of buckets.
 */
import type { NodeId } from 'faultlab/node';
import {
  type GetResult,
  hash,
  type Level,
  NEEDED,
  OWNERS,
  type PutResult,
  type ReplicaLike,
  type ReplicaNode,
  type RingLike,
  type Storage,
  type Table,
} from './contract.ts';
import { contextOf, type Facts, same, unite } from './facts.ts';

type Row = [key: string, facts: Facts];

interface Rpcs {
  tell(args: { row: Row }): boolean;
  ask(args: { key: string }): Facts;
  agrees(args: { digest: number }): boolean;
  pull(args: { digests: number[] }): Row[];
}

const PATIENCE = { timeoutMs: 900 };
const PULL_EVERY_MS = 2500;
const TIDY_EVERY_MS = 2000;
const HINT_LIFE_MS = 24_000;
const TOMBSTONE_LIFE_MS = 54_000;
const BUCKETS = 32;

const digestOf = (data: unknown) => hash(JSON.stringify(data));
const forgotten = (facts: Facts) =>
  facts.live.length === 0 && Date.now() - facts.atMs > TOMBSTONE_LIFE_MS;
const ignore = () => {};

export default class Courier implements ReplicaLike {
  readonly #net: ReplicaNode<Rpcs>;
  readonly #placement: RingLike;
  readonly #disk: Storage;
  readonly #owned: Table<Facts>;
  readonly #outbox: Table<Row>;
  /** Only in memory: each life begins a new series for each key. */
  readonly #lastPut = new Map<string, readonly [series: string, serial: number]>();

  constructor(net: ReplicaNode<Rpcs>, placement: RingLike, disk: Storage) {
    this.#net = net;
    this.#placement = placement;
    this.#disk = disk;
    this.#owned = disk.table('owned');
    this.#outbox = disk.table('outbox');
    net.serve('tell', ({ row }) => this.#learn(row));
    net.serve('ask', ({ key }) => this.#known(key));
    net.serve('agrees', ({ digest }, from) => digest === digestOf(this.#sharedWith(from)));
    net.serve('pull', ({ digests }, from) =>
      this.#sharedWith(from).flatMap((rows, i) => (digestOf(rows) === digests[i] ? [] : rows)),
    );
    setInterval(() => this.#tidy(), TIDY_EVERY_MS);
    setInterval(() => {
      for (const peer of net.peers) this.#pull(peer).catch(ignore);
    }, PULL_EVERY_MS);
  }

  async get(key: string, level: Level): Promise<GetResult> {
    const answers = await this.#gather(key, level, async (id) =>
      id === this.#net.id ? this.#known(key) : this.#net.call(id, 'ask', { key }, PATIENCE),
    );
    if (!answers) return { ok: false, error: 'unavailable' };
    const facts = unite([...answers.values()]);
    for (const id of this.#owners(key)) {
      if (!same(answers.get(id) ?? facts, facts)) this.#tell(id, [key, facts]).catch(ignore);
    }
    return { ok: true, values: facts.live.map((entry) => entry[2]), context: contextOf(facts) };
  }

  async put(key: string, value: string | null, context: string, level: Level): Promise<PutResult> {
    const live = value === null ? [] : [[...this.#nextName(key), value] as const];
    const row: Row = [key, { live, replaced: JSON.parse(context || '[]'), atMs: Date.now() }];
    if (level === 'one') {
      for (const id of this.#owners(key)) this.#tell(id, row).catch(ignore);
    }
    return (await this.#gather(key, level, (id) => this.#tell(id, row)))
      ? { ok: true }
      : { ok: false, error: 'maybe' };
  }

  inspect() {
    return { outbox: this.#outbox.entries().length };
  }

  #nextName(key: string) {
    const [series, serial] = this.#lastPut.get(key) ?? [Math.random().toString(36).slice(2), 0];
    const name = [series, serial + 1] as const;
    this.#lastPut.set(key, name);
    return name;
  }

  #owners(key: string) {
    return this.#placement.preferenceList(key).slice(0, OWNERS);
  }

  /** The first answers that satisfy the level. All other nodes stand in, but only if the owners were too few. */
  async #gather<Answer>(key: string, level: Level, request: (id: NodeId) => Promise<Answer>) {
    const answers = new Map<NodeId, Answer>();
    const enough = () => answers.size >= NEEDED[level];
    const wave = (ids: readonly NodeId[]) =>
      new Promise<unknown>((done) => {
        const requests = ids.map(async (id) => {
          answers.set(id, await request(id));
          if (enough()) done(undefined);
        });
        void Promise.allSettled(requests).then(done);
      });
    await wave(level === 'one' ? [this.#net.id] : this.#owners(key));
    if (!enough() && level === 'sloppy')
      await wave(this.#placement.preferenceList(key).slice(OWNERS));
    return enough() ? answers : undefined;
  }

  #tell(id: NodeId, row: Row): Promise<boolean> {
    return id === this.#net.id ? this.#learn(row) : this.#net.call(id, 'tell', { row }, PATIENCE);
  }

  #known(key: string): Facts {
    return (
      this.#owned.get(key) ??
      unite(this.#hints().flatMap(([, row]) => (row[0] === key ? [row[1]] : [])))
    );
  }

  #hints() {
    return this.#outbox.entries().filter(([, [, facts]]) => Date.now() - facts.atMs < HINT_LIFE_MS);
  }

  async #learn(row: Row): Promise<boolean> {
    const [key, news] = row;
    if (this.#owners(key).includes(this.#net.id)) {
      const before = this.#known(key);
      const after = unite([before, news]);
      if (forgotten(after)) void this.#owned.delete(key);
      else if (!same(before, after)) void this.#owned.set(key, after);
    } else void this.#outbox.set(JSON.stringify(row), row);
    await this.#disk.synced();
    return true;
  }

  #tidy(): void {
    for (const [key, facts] of this.#owned.entries())
      if (forgotten(facts)) void this.#owned.delete(key);
    const fresh = new Map(this.#hints());
    for (const [name, row] of this.#outbox.entries()) {
      if (fresh.has(name)) void this.#handOff(name, row);
      else void this.#outbox.delete(name);
    }
  }

  async #handOff(name: string, row: Row): Promise<void> {
    if (await this.#gather(row[0], 'quorum', (id) => this.#tell(id, row)))
      await this.#outbox.delete(name);
  }

  #sharedWith(peer: NodeId): Row[][] {
    const buckets = Array.from({ length: BUCKETS }, (): Row[] => []);
    for (const row of this.#owned.entries().sort(([a], [b]) => (a < b ? -1 : 1))) {
      if (this.#owners(row[0]).includes(peer)) buckets[hash(row[0]) % BUCKETS]?.push(row);
    }
    return buckets;
  }

  async #pull(peer: NodeId): Promise<void> {
    const buckets = this.#sharedWith(peer);
    if (await this.#net.call(peer, 'agrees', { digest: digestOf(buckets) }, PATIENCE)) return;
    const rows = await this.#net.call(peer, 'pull', { digests: buckets.map(digestOf) }, PATIENCE);
    await Promise.all(rows.map((row) => this.#learn(row)));
  }
}
