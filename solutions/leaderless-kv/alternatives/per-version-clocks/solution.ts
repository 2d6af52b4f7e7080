/**
 * An alternative store, for testing the grader. It uses rendezvous hashing instead of a ring. Each
 * version carries its own causal past, and a delete is a version. Each hint names one owner.
 * Requests are retried, a get waits for its read repairs, buckets are pulled from one peer at a
 * time, and each owner ages its tombstones by its own clock.
 */
import { type NodeId, sleep } from 'faultlab/node';
import {
  type GetResult,
  hash,
  type Level,
  OWNERS,
  type PutResult,
  REPLIES_NEEDED,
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

type VersionVector = Record<string, number>;
type Version = { actor: string; n: number; past: VersionVector; value: string | null };
type KeyVersions = { key: string; versions: Version[] };
type OwnerUpdate = KeyVersions & { owner: NodeId };

interface Rpcs {
  look(key: string): Version[];
  keep(update: OwnerUpdate): boolean;
  pull(buckets: number[]): KeyVersions[];
}

const BUCKETS = 16;
const idOf = ({ actor, n }: Version) => `${actor}/${n}`;
const fingerprintOf = (versions: Version[]) => versions.map(idOf).sort().join();
const isTombstone = (versions: Version[]) => versions.every(({ value }) => value === null);

function latestVersions(all: Version[]): Version[] {
  const distinct = [...new Map(all.map((version) => [idOf(version), version])).values()];
  return distinct.filter(({ actor, n }) => !distinct.some(({ past }) => (past[actor] ?? 0) >= n));
}

/** The first `count` results, or all if there are fewer. */
async function firstResults<Result>(count: number, attempts: Promise<Result | undefined>[]) {
  const results: Result[] = [];
  const pending = new Map(
    attempts.map((attempt, i) => [i, attempt.then((result) => ({ i, result }))]),
  );
  while (results.length < count && pending.size > 0) {
    const { i, result } = await Promise.race(pending.values());
    pending.delete(i);
    if (result !== undefined) results.push(result);
  }
  return results;
}

export class Replica {
  readonly #node: ReplicaNode<Rpcs>;
  readonly #ring: RingLike;
  readonly #data: Table<{ versions: Version[]; sinceMs: number; digest: number; owners: NodeId[] }>;
  readonly #hints: Table<OwnerUpdate & { sinceMs: number }>;
  readonly #incarnation: string;
  /** One counter for all keys. */
  #putCount = 0;

  constructor(node: ReplicaNode<Rpcs>, ring: RingLike, storage: Storage) {
    this.#hints = storage.table('hints');
    this.#data = storage.table('data');
    this.#incarnation = `${node.id}@${Date.now()}`;
    this.#ring = ring;
    this.#node = node;
    node.serve('look', (key) => this.#versionsOf(key));
    node.serve('keep', (update) => this.#store(update));
    node.serve('pull', (peerHashes, from) => {
      const ownHashes = this.#bucketHashes(from);
      return this.#rowsSharedWith(from)
        .filter(([key]) => ownHashes[hash(key) % BUCKETS] !== peerHashes[hash(key) % BUCKETS])
        .map(([key, { versions }]) => ({ key, versions }));
    });
    void this.#runBackgroundTasks();
  }

  inspect = () => ({ puts: this.#putCount });

  async get(key: string, level: Level): Promise<GetResult> {
    const responses = await this.#callOwners(key, level, async (to) =>
      to === this.#node.id
        ? this.#versionsOf(key)
        : this.#node.call(to, 'look', key, { timeoutMs: 200 }),
    );
    if (responses.length < REPLIES_NEEDED[level]) return { ok: false, error: 'unavailable' };
    const versions = latestVersions(responses.flatMap(({ reply }) => reply));
    const behind = responses.filter(
      ({ to, owner, reply }) => to === owner && fingerprintOf(reply) !== fingerprintOf(versions),
    );
    await Promise.allSettled(
      behind.map(({ owner }) => this.#send(owner, { key, versions, owner })),
    );
    const seen: VersionVector = {};
    for (const { actor, n, past } of versions)
      for (const [writer, counter] of Object.entries({ ...past, [actor]: n }))
        seen[writer] = Math.max(seen[writer] ?? 0, counter);
    return {
      ok: true,
      values: versions.flatMap(({ value }) => value ?? []),
      context: JSON.stringify(seen),
    };
  }

  async put(key: string, value: string | null, context: string, level: Level): Promise<PutResult> {
    const n = ++this.#putCount;
    // Only an owner is certain to store its own earlier puts of this key.
    const actor = this.#owners(key).includes(this.#node.id)
      ? this.#incarnation
      : `${this.#incarnation}+${n}`;
    const versions = latestVersions([
      ...this.#versionsOf(key),
      { actor, n, value, past: context === '' ? {} : JSON.parse(context) },
    ]);
    const responses = await this.#callOwners(key, level, (to, owner) =>
      this.#send(to, { key, versions, owner }),
    );
    return responses.length < REPLIES_NEEDED[level] ? { ok: false, error: 'maybe' } : { ok: true };
  }

  /** Asks each owner. After two failed attempts, a sloppy call falls back on a spare node. */
  async #callOwners<Reply>(
    key: string,
    level: Level,
    request: (to: NodeId, owner: NodeId) => Promise<Reply>,
  ) {
    const fallbacks = this.#ring.preferenceList(key).slice(OWNERS);
    const owners = this.#owners(key);
    const responses = owners.map(async (owner) => {
      for (let attempt = 0; attempt < 4; attempt++) {
        const to = (attempt >= 2 && level === 'sloppy' && fallbacks.pop()) || owner;
        const reply = await request(to, owner).catch(() => undefined);
        if (reply !== undefined) return { to, owner, reply };
      }
      return undefined;
    });
    return firstResults(
      REPLIES_NEEDED[level],
      responses.filter((_, i) => level !== 'one' || owners[i] === this.#node.id),
    );
  }

  #owners(key: string): NodeId[] {
    return this.#data.get(key)?.owners ?? this.#ring.preferenceList(key).slice(0, OWNERS);
  }

  #send(to: NodeId, update: OwnerUpdate): Promise<boolean> {
    return to === this.#node.id
      ? this.#store(update)
      : this.#node.call(to, 'keep', update, { timeoutMs: 200 });
  }

  #versionsOf(key: string): Version[] {
    return (
      this.#data.get(key)?.versions ??
      this.#hints.entries().flatMap(([, hint]) => (hint.key === key ? hint.versions : []))
    );
  }

  async #store({ key, versions: incoming, owner }: OwnerUpdate): Promise<boolean> {
    const versions = latestVersions([...this.#versionsOf(key), ...incoming]);
    const digest = hash(key + fingerprintOf(versions));
    const old = this.#data.get(key);
    const sinceMs = old?.digest === digest ? old.sinceMs : Date.now();
    if (owner === this.#node.id)
      await this.#data.set(key, { versions, digest, sinceMs, owners: this.#owners(key) });
    else await this.#hints.set(`${owner} ${key}`, { key, versions, owner, sinceMs });
    return true;
  }

  #rowsSharedWith(peer: NodeId) {
    return this.#data.entries().filter(([, { owners }]) => owners.includes(peer));
  }

  #bucketHashes(peer: NodeId): number[] {
    const buckets = new Uint32Array(BUCKETS);
    for (const [key, { digest }] of this.#rowsSharedWith(peer))
      buckets[hash(key) % BUCKETS]! += digest;
    return [...buckets];
  }

  async #runBackgroundTasks(): Promise<void> {
    for (;;)
      for (const peer of this.#node.peers) {
        for (const [key, { versions, sinceMs }] of this.#data.entries())
          if (isTombstone(versions) && Date.now() - sinceMs > 55_000) void this.#data.delete(key);
        for (const [name, { sinceMs }] of this.#hints.entries())
          if (Date.now() - sinceMs > 25_000) void this.#hints.delete(name);
        await Promise.allSettled([this.#syncWith(peer), sleep(700 + 600 * Math.random())]);
      }
  }

  async #syncWith(peer: NodeId): Promise<void> {
    for (const [name, hint] of this.#hints.entries()) {
      if (hint.owner !== peer) continue;
      await this.#send(peer, hint);
      if (this.#hints.get(name) === hint) await this.#hints.delete(name);
    }
    // A tombstone is of no use where there is nothing to delete.
    for (const update of await this.#node.call(peer, 'pull', this.#bucketHashes(peer)))
      if (this.#data.get(update.key) || !isTombstone(update.versions))
        void this.#store({ ...update, owner: this.#node.id });
  }
}
