/**
 * Stalls the state machines of servers, while their Raft goes on. The given program of a server
 * carries this fault out, so the grader checks that a stalled server applies and answers nothing.
 */
import type { Cluster, MessageOf, NodeId } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import { raftLeaders } from '../../kit/raft-leaders.ts';
import { isOkBody } from '../../kit/store-requests.ts';
import { clauses } from './clauses.ts';
import type { KvRaftContract } from './types.ts';

class Stalls {
  readonly #cluster: Cluster<KvRaftContract>;
  /** Since when each stalled server has not been allowed to apply anything. */
  readonly #stalledSinceMs = new Map<NodeId, number>();
  /** When each write was first sent, by its client and its number. */
  readonly #firstSentMs = new Map<string, number>();

  constructor(cluster: Cluster<KvRaftContract>) {
    this.#cluster = cluster;
    cluster.onCrash((node) => this.#stalledSinceMs.delete(node));
    cluster.onEmit((node, _name, { index }) => {
      if (this.#stalledSinceMs.has(node)) this.#fail(node, `applied index ${index}`);
    });
    cluster.onSend((message) => this.#checkMessage(message));
  }

  stall(node: NodeId): void {
    if (!this.#isRunning(node)) return;
    this.#cluster.invoke(node, 'stall');
    this.#stalledSinceMs.getOrInsert(node, this.#cluster.nowMs);
  }

  /** Lets a stalled server apply one entry. */
  applyNext(node: NodeId): void {
    if (!this.#isRunning(node) || !this.#stalledSinceMs.delete(node)) return;
    this.#cluster.invoke(node, 'applyNext');
    this.#stalledSinceMs.set(node, this.#cluster.nowMs);
  }

  unstall(node: NodeId): void {
    if (this.#isRunning(node)) this.#stalledSinceMs.delete(node);
    this.#cluster.invoke(node, 'unstall');
  }

  #isRunning(node: NodeId): boolean {
    return this.#cluster.isUp(node) && !this.#cluster.isPaused(node);
  }

  /** A stalled server may know an earlier write, and a follower may pass a new one on to the leader. */
  #checkMessage({ kind, method, from, to, args, body }: MessageOf<KvRaftContract>): void {
    if (method !== 'request' || !['put', 'append'].includes(args?.operation?.kind)) return;
    const write = `${args?.client} ${args?.seq}`;
    const sentMs = this.#firstSentMs.getOrInsert(write, this.#cluster.nowMs);
    const isNew = sentMs > (this.#stalledSinceMs.get(from) ?? Infinity);
    if (kind === 'reply' && isNew && isOkBody(body) && raftLeaders(this.#cluster).isLatest(from))
      this.#fail(from, `told ${to} that a later write is done`);
  }

  #fail(node: NodeId, deed: string): never {
    const since = formatSeconds(this.#stalledSinceMs.get(node) ?? 0);
    return this.#cluster.violate(
      clauses.notLogged,
      `the grader has held back the entries of ${node} since ${since}, and ${node} has ${deed}`,
    );
  }
}

/** The stalls of a run. `prepare` in lab.ts creates them before the nodes boot. */
export const stallsOf = (cluster: Cluster<KvRaftContract>) =>
  cluster.state('stalls', () => new Stalls(cluster));
