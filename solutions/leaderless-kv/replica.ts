/**
 * One node of the store. It coordinates gets and puts, hands off hints to their owners, and runs
 * anti-entropy with its peers.
 */
import type { NodeId } from 'faultlab/node';
import {
  type GetResult,
  type Level,
  OWNERS,
  type PutResult,
  REPLIES_NEEDED,
  type ReplicaLike,
  type ReplicaNode,
  type RingLike,
  type Storage,
} from './contract.ts';
import { EMPTY, fingerprintOf, type KeyState, merge } from './dotted-version-vector.ts';
import { LocalStore } from './local-store.ts';
import { childrenOf, isLeaf, ROOT } from './merkle-tree.ts';

const TIMEOUT_MS = 250;
const ROUND_MS = 2000;

interface Rpcs {
  read(key: string): KeyState;
  store(copies: readonly (readonly [key: string, copy: KeyState])[]): true;
  sums(branches: readonly string[]): readonly number[];
}

export default class Replica implements ReplicaLike {
  readonly #node: ReplicaNode<Rpcs>;
  readonly #ring: RingLike;
  readonly #store: LocalStore;

  constructor(node: ReplicaNode<Rpcs>, ring: RingLike, storage: Storage) {
    const store = new LocalStore(node.id, ring, storage);
    this.#node = node;
    this.#ring = ring;
    this.#store = store;
    node.serve('read', (key) => store.copyOf(key));
    node.serve('store', async (copies) => {
      await Promise.all(copies.map(([key, copy]) => store.mergeCopy(key, copy)));
      return true as const;
    });
    node.serve('sums', (branches, from) =>
      branches.map((branch) => store.treeFor(from).hashOf(branch)),
    );
    setInterval(() => {
      store.expire();
      for (const [key, copy] of store.entries())
        if (!store.owns(key)) void this.#handOff(key, copy);
      for (const peer of node.peers) void this.#syncWith(peer, [ROOT]);
    }, ROUND_MS);
  }

  async get(key: string, level: Level): Promise<GetResult> {
    const answers = await this.#gather(key, level, async (node) => {
      if (node === this.#node.id) return this.#store.copyOf(key);
      return level === 'one' ? undefined : this.#call(node, 'read', key);
    });
    if (answers === undefined) return { ok: false, error: 'unavailable' };
    const merged = [...answers.values()].reduce(merge, EMPTY);
    for (const [node, copy] of answers)
      if (fingerprintOf(copy) !== fingerprintOf(merged)) this.#repair(node, key, merged);
    const values = merged.siblings.map(({ value }) => value);
    return { ok: true, values, context: JSON.stringify(merged.clock) };
  }

  async put(key: string, value: string | null, context: string, level: Level): Promise<PutResult> {
    const saved = this.#store.write(key, value, JSON.parse(context || '{}'));
    const copy = this.#store.copyOf(key);
    await saved;
    const stored = await this.#gather(key, level, async (node) => {
      return node === this.#node.id || this.#call(node, 'store', [[key, copy]]);
    });
    return stored ? { ok: true } : { ok: false, error: 'maybe' };
  }

  inspect() {
    const sample = this.#store.entries().slice(0, 5);
    return Object.fromEntries(
      sample.map(([key, { siblings }]) => [key, siblings.map(({ value }) => value).join(' ')]),
    );
  }

  /**
   * Asks all owners in parallel, and resolves as soon as there are enough answers for the level.
   * Resolves to undefined if there are too few.
   */
  #gather<Answer>(key: string, level: Level, rpc: (node: NodeId) => Promise<Answer | undefined>) {
    const list = this.#ring.preferenceList(key);
    const fallbacks = level === 'sloppy' ? list.slice(OWNERS) : [];
    const answers = new Map<NodeId, Answer>();
    return new Promise<Map<NodeId, Answer> | undefined>((resolve) => {
      const tryNode = async (node: NodeId | undefined): Promise<void> => {
        if (node === undefined) return;
        const answer = await rpc(node);
        if (answer === undefined) return tryNode(fallbacks.shift());
        answers.set(node, answer);
        if (answers.size === REPLIES_NEEDED[level]) resolve(answers);
      };
      void Promise.all(list.slice(0, OWNERS).map(tryNode)).then(() => resolve(undefined));
    });
  }

  #repair(node: NodeId, key: string, merged: KeyState): void {
    if (!this.#store.ownersOf(key).includes(node)) return;
    if (node === this.#node.id) void this.#store.mergeCopy(key, merged);
    else void this.#call(node, 'store', [[key, merged]]);
  }

  /** Sends a hint to all owners, so a hint need not record which owner it stands in for. */
  async #handOff(key: string, hint: KeyState): Promise<void> {
    const owners = this.#store.ownersOf(key);
    const oks = await Promise.all(owners.map((owner) => this.#call(owner, 'store', [[key, hint]])));
    if (oks.every(Boolean) && this.#store.copyOf(key) === hint) this.#store.remove(key);
  }

  /**
   * Descends where the Merkle trees differ and pushes those leaves. The peer pushes its own copies
   * in its own round.
   */
  async #syncWith(peer: NodeId, branches: readonly string[]): Promise<void> {
    const tree = this.#store.treeFor(peer);
    const hashes = await this.#call(peer, 'sums', branches);
    if (hashes === undefined) return;
    const differing = branches.filter((branch, i) => tree.hashOf(branch) !== hashes[i]);
    if (differing.length === 0) return;
    if (!differing.every(isLeaf)) return this.#syncWith(peer, differing.flatMap(childrenOf));
    const keys = differing.flatMap((leaf) => tree.keysIn(leaf));
    const copies = keys.map((key) => [key, this.#store.copyOf(key)] as const);
    await this.#call(peer, 'store', copies);
  }

  /** Resolves to undefined after a timeout. */
  #call<Method extends keyof Rpcs>(
    peer: NodeId,
    method: Method,
    args: Parameters<Rpcs[Method]>[0],
  ) {
    return this.#node.call(peer, method, args, { timeoutMs: TIMEOUT_MS }).catch(() => undefined);
  }
}
