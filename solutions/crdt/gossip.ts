/**
 * Push-pull anti-entropy (Demers et al. 1987): each node periodically reconciles with a random
 * peer, after which both have what either had. A node passes operations on in the order in which it
 * delivered them, so every dependency comes first or is already there.
 */
import { type NodeId, sleep } from 'faultlab/node';
import type { GossipContext, GossipLike } from './contract.ts';
import { newIncarnation } from './incarnation.ts';

interface Operation {
  /** The incarnation that published it; `number` is its sequence number there. */
  readonly site: string;
  readonly number: number;
  readonly text: string;
}

/** For each incarnation, the sequence number of its last delivered operation. */
type VersionVector = Readonly<Record<string, number>>;

interface Rpcs {
  /** Returns what the caller lacks, with the callee's incarnation and version vector. */
  pull(args: { readonly seen: VersionVector }): PullReply;
  /**
   * Sends what incarnation `site` lacks. A later incarnation ignores it to avoid gaps.
   */
  push(args: { readonly site: string; readonly diff: readonly Operation[] }): null;
}

interface PullReply {
  readonly diff: readonly Operation[];
  readonly site: string;
  readonly seen: VersionVector;
}

const PERIOD_MS = 200;
const TIMEOUT_MS = 300;

export default class Gossip implements GossipLike {
  readonly #node: GossipContext<Rpcs>;
  readonly #deliver: (operation: string) => void;
  readonly #incarnation: string;
  /** All delivered operations, in delivery order. */
  readonly #log: Operation[] = [];
  readonly #seen: Record<string, number> = {};

  constructor(node: GossipContext<Rpcs>, deliver: (operation: string) => void) {
    this.#node = node;
    this.#deliver = deliver;
    this.#incarnation = newIncarnation(node.id);
    node.serve('pull', ({ seen }) => {
      return { diff: this.#missingIn(seen), site: this.#incarnation, seen: this.#seen };
    });
    node.serve('push', ({ site, diff }) => (site === this.#incarnation ? this.#merge(diff) : null));
    void this.#runGossip();
  }

  publish(text: string): void {
    const number = (this.#seen[this.#incarnation] ?? 0) + 1;
    this.#merge([{ site: this.#incarnation, number, text }]);
  }

  async #runGossip(): Promise<void> {
    for (;;) {
      await sleep(PERIOD_MS * (0.5 + Math.random()));
      const { peers } = this.#node;
      await this.#reconcile(peers[Math.floor(Math.random() * peers.length)] as NodeId);
    }
  }

  async #reconcile(peer: NodeId): Promise<void> {
    const options = { timeoutMs: TIMEOUT_MS };
    const pull = this.#node.call(peer, 'pull', { seen: this.#seen }, options);
    const reply = await pull.catch(() => undefined);
    if (reply === undefined) return; // the next round picks a peer again
    this.#merge(reply.diff);
    const diff = this.#missingIn(reply.seen);
    if (diff.length === 0) return;
    await this.#node.call(peer, 'push', { site: reply.site, diff }, options).catch(() => null);
  }

  #missingIn(seen: VersionVector): readonly Operation[] {
    return this.#log.filter(({ site, number }) => number > (seen[site] ?? 0));
  }

  #merge(diff: readonly Operation[]): null {
    for (const operation of diff) {
      const { site, number, text } = operation;
      if (number <= (this.#seen[site] ?? 0)) continue;
      this.#seen[site] = number;
      this.#log.push(operation);
      this.#deliver(text);
    }
    return null;
  }
}
