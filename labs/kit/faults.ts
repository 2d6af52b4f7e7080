/** Faults that several labs inject: on links, on all nodes at once, and on the current leader. */
import { type Cluster, endAfter, endFaults, type NodeId } from 'faultlab';
import { without } from './nodes.ts';

/** Crashes these nodes, by default all but clients. */
export function crashAll(cluster: Cluster, nodes: readonly NodeId[] = cluster.nodes): void {
  for (const node of nodes) cluster.crash(node);
}

/** Restarts those of these nodes that are down, by default of all but clients. */
export function restartAll(cluster: Cluster, nodes: readonly NodeId[] = cluster.nodes): void {
  for (const node of nodes) cluster.restart(node);
}

/** Crashes all nodes but clients, and restarts those that are not in `nodesLeftDown`. */
export function powerFailure(cluster: Cluster, ...nodesLeftDown: readonly NodeId[]): void {
  crashAll(cluster);
  restartAll(cluster, without(cluster.nodes, ...nodesLeftDown));
}

/** Cuts all links between two sets of nodes, both ways; other links stay. */
export function cutBetween(
  cluster: Cluster,
  side: readonly NodeId[],
  otherSide: readonly NodeId[],
) {
  for (const a of side)
    for (const b of otherSide) {
      cluster.cut(a, b);
      cluster.cut(b, a);
    }
}

/**
 * Ends all faults of links and messages, and resumes and restarts all nodes but clients. A changed
 * latency stays, and so do faults of disks and clocks, unless `repair` undoes them for each node.
 */
export function healAll(cluster: Cluster, repair: (node: NodeId) => void = () => {}): void {
  endFaults(cluster);
  cluster.endMessageFaults();
  cluster.heal();
  cluster.network({ dropChance: 0, duplicateChance: 0, tailChance: 0 });
  for (const node of cluster.nodes) {
    cluster.resume(node);
    cluster.restart(node);
    repair(node);
  }
}

/** A plan action whose fault begins `inMs` after the step and lasts for `forMs`. */
export const timedFault =
  <Args>(
    begin: (cluster: Cluster, args: Args) => void,
    end: (cluster: Cluster, args: Args) => void,
  ) =>
  (
    cluster: Cluster,
    args: NoInfer<Args> & { readonly inMs: number; readonly forMs: number },
  ): void => {
    cluster.after(args.inMs, () => begin(cluster, args));
    cluster.after(args.inMs + args.forMs, () => end(cluster, args));
  };

/** `Selector` holds the arguments of a step that select the leader, such as its group. */
type LeaderOf<Selector> = (cluster: Cluster, selector: Selector) => NodeId | undefined;

/**
 * A plan action that injects a fault on the current leader for `forMs`. `begin` returns the
 * function that ends the fault. The action does nothing while there is no leader.
 */
export const onLeader =
  <Selector>(
    leaderOf: LeaderOf<Selector>,
    begin: (cluster: Cluster, leader: NodeId, forMs: number) => () => void,
  ) =>
  (cluster: Cluster, args: NoInfer<Selector> & { readonly forMs: number }): void => {
    const leader = leaderOf(cluster, args);
    if (leader !== undefined) endAfter(cluster, args.forMs, begin(cluster, leader, args.forMs));
  };

/** The actions `crashLeader`, `pauseLeader` and `isolateLeader` of a lab with clients. */
export const leaderFaults = <Selector>(leaderOf: LeaderOf<Selector>) => ({
  crashLeader: onLeader(leaderOf, (cluster, leader) => {
    cluster.crash(leader);
    return () => cluster.restart(leader);
  }),
  pauseLeader: onLeader(leaderOf, (cluster, leader) => {
    cluster.pause(leader);
    return () => cluster.resume(leader);
  }),
  /** One client stays on the leader's side, so that wrong answers are observed. */
  isolateLeader: onLeader(leaderOf, (cluster, leader) => {
    const client = cluster.clients[0] as NodeId;
    const otherNodes = without([...cluster.nodes, ...cluster.clients], leader, client);
    cluster.partition([leader, client], otherNodes);
    return () => cluster.heal();
  }),
});
