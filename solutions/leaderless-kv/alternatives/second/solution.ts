/**
 * A correct store of another build, to test the grader. Rendezvous hashing takes the place of the ring. Each version
 * carries its own past, and a delete is a version. A hint is for one owner. Requests are repeated, a get waits for
 * its repairs, buckets are pulled from one peer at a time, and each owner counts the age of a tombstone by itself.
 */
import { type NodeId, sleep } from 'faultlab/node';
import {
  type GetResult,
  hash,
  type Level,
  NEEDED,
  OWNERS,
  type PutResult,
  type ReplicaNode,
  type RingLike,
  type Storage,
  type Table,
} from '../../contract.ts';

export class Ring implements RingLike {
  readonly preferenceList: RingLike['preferenceList'];

  constructor(nodes: readonly NodeId[]) {
    this.preferenceList = (key) =>
      nodes
        .toSorted()
        .map((node) => ({ node, score: hash(`${node}/${key}`) }))
        .sort((a, b) => a.score - b.score)
        .map(({ node }) => node);
  }
}

type Past = Record<string, number>;
type Version = { by: string; n: number; past: Past; value: string | null };
type Parcel = { key: string; versions: Version[] };
type Addressed = Parcel & { owner: NodeId };

interface Rpcs {
  look(key: string): Version[];
  keep(parcel: Addressed): boolean;
  pull(buckets: number[]): Parcel[];
}

const BUCKETS = 16;
const idOf = ({ by, n }: Version) => `${by}/${n}`;
const printOf = (versions: Version[]) => versions.map(idOf).sort().join();
const isDead = (versions: Version[]) => versions.every(({ value }) => value === null);

function newest(all: Version[]): Version[] {
  const distinct = [...new Map(all.map((one) => [idOf(one), one])).values()];
  return distinct.filter(({ by, n }) => !distinct.some(({ past }) => (past[by] ?? 0) >= n));
}

/** The first `count` results, or all if there are fewer. */
async function fastest<Result>(count: number, tries: Promise<Result | undefined>[]) {
  const results: Result[] = [];
  const open = new Map(tries.map((one, i) => [i, one.then((result) => ({ i, result }))]));
  while (results.length < count && open.size > 0) {
    const { i, result } = await Promise.race(open.values());
    open.delete(i);
    if (result !== undefined) results.push(result);
  }
  return results;
}

export class Replica {
  readonly #node: ReplicaNode<Rpcs>;
  readonly #ring: RingLike;
  readonly #data: Table<{ versions: Version[]; sinceMs: number; sum: number; owners: NodeId[] }>;
  readonly #hints: Table<Addressed & { sinceMs: number }>;
  readonly #life: string;
  /** One counter for all keys. */
  #puts = 0;

  constructor(node: ReplicaNode<Rpcs>, ring: RingLike, storage: Storage) {
    this.#hints = storage.table('hints');
    this.#data = storage.table('data');
    this.#life = `${node.id}@${Date.now()}`;
    this.#ring = ring;
    this.#node = node;
    node.serve('look', (key) => this.#look(key));
    node.serve('keep', (parcel) => this.#keep(parcel));
    node.serve('pull', (theirs, from) => {
      const mine = this.#buckets(from);
      return this.#shared(from)
        .filter(([key]) => mine[hash(key) % BUCKETS] !== theirs[hash(key) % BUCKETS])
        .map(([key, { versions }]) => ({ key, versions }));
    });
    void this.#patrol();
  }

  inspect = () => ({ puts: this.#puts });

  async get(key: string, level: Level): Promise<GetResult> {
    const seats = await this.#fillSeats(key, level, async (to) =>
      to === this.#node.id ? this.#look(key) : this.#node.call(to, 'look', key, { timeoutMs: 200 }),
    );
    if (seats.length < NEEDED[level]) return { ok: false, error: 'unavailable' };
    const versions = newest(seats.flatMap(({ reply }) => reply));
    const behind = seats.filter(
      ({ to, owner, reply }) => to === owner && printOf(reply) !== printOf(versions),
    );
    await Promise.allSettled(
      behind.map(({ owner }) => this.#send(owner, { key, versions, owner })),
    );
    const seen: Past = {};
    for (const { by, n, past } of versions)
      for (const [who, upTo] of Object.entries({ ...past, [by]: n }))
        seen[who] = Math.max(seen[who] ?? 0, upTo);
    return {
      ok: true,
      values: versions.flatMap(({ value }) => value ?? []),
      context: JSON.stringify(seen),
    };
  }

  async put(key: string, value: string | null, context: string, level: Level): Promise<PutResult> {
    const n = ++this.#puts;
    // Only an owner is sure to have its earlier puts of this key.
    const by = this.#owners(key).includes(this.#node.id) ? this.#life : `${this.#life}+${n}`;
    const versions = newest([
      ...this.#look(key),
      { by, n, value, past: context === '' ? {} : JSON.parse(context) },
    ]);
    const seats = await this.#fillSeats(key, level, (to, owner) =>
      this.#send(to, { key, versions, owner }),
    );
    return seats.length < NEEDED[level] ? { ok: false, error: 'maybe' } : { ok: true };
  }

  /** Each owner has a seat. A spare node may take it when the owner has failed twice. */
  async #fillSeats<Reply>(
    key: string,
    level: Level,
    ask: (to: NodeId, owner: NodeId) => Promise<Reply>,
  ) {
    const spare = this.#ring.preferenceList(key).slice(OWNERS);
    const owners = this.#owners(key);
    const seats = owners.map(async (owner) => {
      for (let attempt = 0; attempt < 4; attempt++) {
        const to = (attempt >= 2 && level === 'sloppy' && spare.pop()) || owner;
        const reply = await ask(to, owner).catch(() => undefined);
        if (reply !== undefined) return { to, owner, reply };
      }
      return undefined;
    });
    return fastest(
      NEEDED[level],
      seats.filter((_, i) => level !== 'one' || owners[i] === this.#node.id),
    );
  }

  #owners(key: string): NodeId[] {
    return this.#data.get(key)?.owners ?? this.#ring.preferenceList(key).slice(0, OWNERS);
  }

  #send(to: NodeId, parcel: Addressed): Promise<boolean> {
    return to === this.#node.id
      ? this.#keep(parcel)
      : this.#node.call(to, 'keep', parcel, { timeoutMs: 200 });
  }

  #look(key: string): Version[] {
    return (
      this.#data.get(key)?.versions ??
      this.#hints.entries().flatMap(([, hint]) => (hint.key === key ? hint.versions : []))
    );
  }

  async #keep({ key, versions: given, owner }: Addressed): Promise<boolean> {
    const versions = newest([...this.#look(key), ...given]);
    const sum = hash(key + printOf(versions));
    const old = this.#data.get(key);
    const sinceMs = old?.sum === sum ? old.sinceMs : Date.now();
    if (owner === this.#node.id)
      await this.#data.set(key, { versions, sum, sinceMs, owners: this.#owners(key) });
    else await this.#hints.set(`${owner} ${key}`, { key, versions, owner, sinceMs });
    return true;
  }

  #shared(peer: NodeId) {
    return this.#data.entries().filter(([, { owners }]) => owners.includes(peer));
  }

  #buckets(peer: NodeId): number[] {
    const buckets = new Uint32Array(BUCKETS);
    for (const [key, { sum }] of this.#shared(peer)) buckets[hash(key) % BUCKETS]! += sum;
    return [...buckets];
  }

  async #patrol(): Promise<void> {
    for (;;)
      for (const peer of this.#node.peers) {
        for (const [key, { versions, sinceMs }] of this.#data.entries())
          if (isDead(versions) && Date.now() - sinceMs > 55_000) void this.#data.delete(key);
        for (const [name, { sinceMs }] of this.#hints.entries())
          if (Date.now() - sinceMs > 25_000) void this.#hints.delete(name);
        await Promise.allSettled([this.#visit(peer), sleep(700 + 600 * Math.random())]);
      }
  }

  async #visit(peer: NodeId): Promise<void> {
    for (const [name, hint] of this.#hints.entries()) {
      if (hint.owner !== peer) continue;
      await this.#send(peer, hint);
      if (this.#hints.get(name) === hint) await this.#hints.delete(name);
    }
    // A tombstone is of no use where there is nothing to delete.
    for (const parcel of await this.#node.call(peer, 'pull', this.#buckets(peer)))
      if (this.#data.get(parcel.key) || !isDead(parcel.versions))
        void this.#keep({ ...parcel, owner: this.#node.id });
  }
}
