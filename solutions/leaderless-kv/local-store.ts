/** The copies that one node stores. A copy of a key that the node does not own is a hint. */
import type { NodeId } from 'faultlab/node';
import {
  OUTAGE_MS,
  OWNERS,
  type RingLike,
  SETTLE_MS,
  type Storage,
  type Table,
} from './contract.ts';
import {
  applyPut,
  EMPTY,
  fingerprintOf,
  type KeyState,
  merge,
  type VersionVector,
} from './dotted-version-vector.ts';
import { MerkleTree } from './merkle-tree.ts';

/** A hint lives long enough to reach an owner that was away, allowing for clock skew. */
const HINT_TTL_MS = OUTAGE_MS + SETTLE_MS + 2000;
/**
 * The last owner to learn of a delete may have just sent the old value to a fallback node, and the
 * tombstone must outlive that hint.
 */
const TOMBSTONE_TTL_MS = 2 * HINT_TTL_MS;

export class LocalStore {
  readonly #id: NodeId;
  readonly #ring: RingLike;
  readonly #storage: Storage;
  readonly #copies: Table<KeyState>;
  readonly #trees = new Map<NodeId, MerkleTree>();
  /**
   * The writer id under which this node counts its puts of each key. A new id is needed whenever an
   * earlier put may have been forgotten here: after a crash, and after the copy is removed.
   */
  readonly #writers = new Map<string, string>();

  constructor(id: NodeId, ring: RingLike, storage: Storage) {
    this.#id = id;
    this.#ring = ring;
    this.#storage = storage;
    this.#copies = storage.table('copies');
    for (const [key, copy] of this.entries()) this.#updateMerkleTrees(key, fingerprintOf(copy));
    this.expire();
  }

  entries = () => this.#copies.entries();
  copyOf = (key: string) => this.#copies.get(key) ?? EMPTY;
  ownersOf = (key: string) => this.#ring.preferenceList(key).slice(0, OWNERS);
  owns = (key: string) => this.ownersOf(key).includes(this.#id);

  treeFor(peer: NodeId): MerkleTree {
    const tree = this.#trees.get(peer) ?? new MerkleTree();
    this.#trees.set(peer, tree);
    return tree;
  }

  /** Applies a new put. `copyOf` shows it at once, and it is durable when this resolves. */
  write(key: string, value: string | null, context: VersionVector): Promise<void> {
    const writer = this.#writers.get(key) ?? this.#newWriter();
    this.#writers.set(key, writer);
    return this.#save(key, applyPut(this.copyOf(key), writer, value, context));
  }

  /** Merges a remote copy. Even if that adds nothing, it waits until the local copy is durable. */
  async mergeCopy(key: string, copy: KeyState): Promise<void> {
    const own = this.copyOf(key);
    const merged = merge(own, copy);
    if (fingerprintOf(merged) === fingerprintOf(own)) return this.#storage.synced();
    await this.#save(key, merged);
  }

  remove(key: string): void {
    this.#writers.delete(key);
    this.#updateMerkleTrees(key, undefined);
    void this.#copies.delete(key);
  }

  expire(): void {
    const nowMs = Date.now();
    for (const [key, { siblings, putAtMs }] of this.entries()) {
      const ageMs = nowMs - putAtMs;
      if (ageMs > TOMBSTONE_TTL_MS && siblings.length === 0) this.remove(key);
      else if (ageMs > HINT_TTL_MS && !this.owns(key)) this.remove(key);
    }
  }

  /** The id is random, because a counter would restart on an empty disk. */
  #newWriter(): string {
    return `${this.#id}.${Math.random().toString(36).slice(2, 10)}`;
  }

  #save(key: string, copy: KeyState): Promise<void> {
    this.#updateMerkleTrees(key, fingerprintOf(copy));
    return this.#copies.set(key, copy);
  }

  #updateMerkleTrees(key: string, version: string | undefined): void {
    const owners = this.ownersOf(key);
    if (!owners.includes(this.#id)) return;
    for (const peer of owners) if (peer !== this.#id) this.treeFor(peer).set(key, version);
  }
}
