/**
 * Who leads a store on Raft, and how long its log is. Scenarios aim their faults at the leader, so
 * `inspect()` is believed only as far as the messages of Raft bear it out.
 */
import { type Cluster, kindOf, type NodeId } from 'faultlab';
import { leaderAmong } from './nodes.ts';

interface AppendEntries {
  readonly term: number;
  readonly prevLogIndex: number;
  readonly entries?: readonly unknown[];
}

class RaftLeaders {
  readonly #cluster: Cluster;
  /** The last term in which each node has sent AppendEntries, and the highest index that it sent. */
  readonly #reigns = new Map<NodeId, { readonly term: number; lastIndex: number }>();

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
    cluster.onSend(({ kind, method, from, args }) => {
      if (kind !== 'request' || method !== 'appendEntries') return;
      const { term, prevLogIndex, entries } = args as AppendEntries;
      const lastIndex = prevLogIndex + (entries?.length ?? 0);
      const reign = this.#reigns.get(from);
      if (reign === undefined || reign.term < term) this.#reigns.set(from, { term, lastIndex });
      else reign.lastIndex = Math.max(reign.lastIndex, lastIndex);
    });
  }

  /** The running leader of the highest term among `nodes`. */
  among(nodes: readonly NodeId[]): NodeId | undefined {
    const isBorneOut = (node: NodeId, term: number) =>
      this.#reigns.get(node)?.term === term || this.#peersOf(node).length === 0;
    return leaderAmong(this.#cluster, nodes, isBorneOut);
  }

  /** Whether no peer has led since this node did. This calls no node. */
  isLatest(node: NodeId): boolean {
    const termOf = (leader: NodeId) => this.#reigns.get(leader)?.term ?? 0;
    return this.#peersOf(node).every((peer) => termOf(peer) < termOf(node));
  }

  /** The length of a leader's log, as far as it has sent it. */
  logLengthOf(leader: NodeId): number {
    return this.#reigns.get(leader)?.lastIndex ?? 0;
  }

  #peersOf(node: NodeId): NodeId[] {
    return this.#cluster.nodes.filter((peer) => peer !== node && kindOf(peer) === kindOf(node));
  }
}

/** The leaders of a run. The first call must come before the nodes boot, as in a lab's `prepare`. */
export const raftLeaders = (cluster: Cluster) =>
  cluster.state('leaders', () => new RaftLeaders(cluster));
