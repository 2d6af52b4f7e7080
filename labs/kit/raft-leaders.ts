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

/** A Raft may have a name of its own for this RPC, so its fields tell it. */
const isAppendEntries = (args: unknown): args is AppendEntries =>
  typeof (args as Partial<AppendEntries> | null)?.prevLogIndex === 'number';

class RaftLeaders {
  readonly #cluster: Cluster;
  /** The last term in which each node has sent AppendEntries, and the highest index that it sent. */
  readonly #reigns = new Map<NodeId, { readonly term: number; lastIndex: number }>();

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
    cluster.onSend(({ kind, from, args }) => {
      if (kind !== 'request' || !isAppendEntries(args)) return;
      const { term, prevLogIndex, entries } = args;
      const lastIndex = prevLogIndex + (entries?.length ?? 0);
      const reign = this.#reigns.get(from);
      if (reign === undefined || reign.term < term) this.#reigns.set(from, { term, lastIndex });
      else reign.lastIndex = Math.max(reign.lastIndex, lastIndex);
    });
  }

  /** The running leader of the highest term among `nodes`. */
  among(nodes: readonly NodeId[]): NodeId | undefined {
    const isBorneOut = (node: NodeId, term: number) =>
      this.#reigns.get(node)?.term === term || this.#isAlone(node);
    return leaderAmong(this.#cluster, nodes, isBorneOut);
  }

  /** The length of a leader's log, as far as it has sent it. */
  logLengthOf(leader: NodeId): number {
    return this.#reigns.get(leader)?.lastIndex ?? 0;
  }

  #isAlone(node: NodeId): boolean {
    return this.#cluster.nodes.every((other) => other === node || kindOf(other) !== kindOf(node));
  }
}

/** The leaders of a run. The first call must come before the nodes boot, as in a lab's `prepare`. */
export const raftLeaders = (cluster: Cluster) =>
  cluster.state('leaders', () => new RaftLeaders(cluster));
