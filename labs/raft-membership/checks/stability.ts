/** Checks of a cluster in which nothing should happen any more, and of a transfer. */
import { type NodeId, sortNodes } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import { without } from '../../kit/nodes.ts';
import { formatConfiguration, isVoter, membersOf } from './configurations.ts';
import { PROGRESS_MS, REMOVAL_MS, SNAPSHOT_MS, TRANSFER_MS } from './limits.ts';
import { observedOf } from './observed.ts';
import { operatorOf } from './operator.ts';
import type { RaftCluster } from './types.ts';

/** Several election timeouts of any reasonable length. */
const WATCH_MS = 3000;

/** Needs a fully connected network, and a leader that is a voter. */
export function expectLeaderStays(cluster: RaftCluster, leader: NodeId, watchMs = WATCH_MS): void {
  const { committed } = operatorOf(cluster);
  const term = cluster.inspect(leader)?.term;
  const isDeposed = () => observedOf(cluster).states.get(leader)?.role !== 'leader';
  cluster.expect(!cluster.runUntil(isDeposed, watchMs), {
    ruleId: 'disturbed',
    rule: 'Neither a removed server nor an old message deposes a leader that is heard (thesis §4.2.3)',
    evidence: `all of ${formatConfiguration(committed)} heard ${leader}, yet its term ${term} ended at ${formatSeconds(cluster.nowMs)}`,
    lookAt:
      'who has begun a new term, and why did the members go along with it? If nobody has, what made the leader step down?',
  });
}

/** Needs a fully connected network and a finished change. Returns the leader. */
export function expectStableLeader(cluster: RaftCluster, watchMs = WATCH_MS): NodeId {
  const operator = operatorOf(cluster);
  const first = operator.awaitLeader();
  const isDeposed = () => observedOf(cluster).states.get(first)?.role !== 'leader';
  const endMs = cluster.nowMs + REMOVAL_MS;
  const isReplaced = cluster.runUntil(isDeposed, REMOVAL_MS);
  cluster.run(Math.max(0, endMs - cluster.nowMs));
  // A command shows that all follow a new leader, but could remind the old one of what it has left undone.
  const leader = isReplaced ? operator.commit() : first;
  const { committed } = operator;
  cluster.expect(isVoter(committed, leader), {
    ruleId: 'removed-leader-stays',
    rule: 'A leader that is no longer a voter steps down once that is committed (thesis §4.2.2)',
    evidence: `${leader} still leads, ${formatSeconds(REMOVAL_MS)} after ${formatConfiguration(committed)} was committed`,
    lookAt: 'what does a leader look at when its commit index passes a configuration?',
  });
  const startMs = cluster.nowMs;
  expectLeaderStays(cluster, leader, watchMs);
  const served = without(cluster.nodes, ...membersOf(committed)).filter(
    (node) => (observedOf(cluster).lastSentToMs.get(node) ?? 0) > startMs,
  );
  cluster.expect(served.length === 0, {
    kind: 'contract',
    ruleId: 'outsider-served',
    rule: 'A leader replicates only to the members (thesis §4.1)',
    evidence: `${leader} has ${formatConfiguration(committed)}, and still sends appendEntries to ${sortNodes(served)}`,
    lookAt: 'where does the list of followers come from, and when does it shrink?',
  });
  return operator.commit();
}

/** Needs a stable leader that reaches `to`, which is another voter. */
export function expectTransfer(cluster: RaftCluster, leader: NodeId, to: NodeId): void {
  const { leaderships } = observedOf(cluster);
  const term = cluster.inspect(leader)?.term ?? 0;
  const isAccepted = operatorOf(cluster).requestTransfer(leader, to);
  const successor = () => [...leaderships.values()].find((each) => each.term > term)?.leader;
  if (isAccepted) cluster.runUntil(() => successor() !== undefined, TRANSFER_MS);
  const outcome = successor()
    ? `${successor()} has won the next election`
    : `${formatSeconds(TRANSFER_MS)} later there is no new leader`;
  cluster.expect(successor() === to, {
    ruleId: 'transfer-fails',
    rule: 'The voter to which a leader transfers its leadership is the next leader (thesis §3.10)',
    evidence: `${leader} was asked to hand over to ${to}, and ${isAccepted ? outcome : 'has refused'}`,
    lookAt: 'is the target’s log complete when it campaigns, and may the others vote for it?',
  });
}

export const SNAPSHOT_LOST = {
  ruleId: 'snapshot-lost',
  rule: 'A server that restarts begins with its last snapshot (contract, restore)',
  lookAt: 'what is written when a snapshot is taken or received, and what is read at a boot?',
};

/** Needs running servers with fast disks. From now on, an invariant holds them to their snapshots. */
export function awaitDurableSnapshots(cluster: RaftCluster): void {
  const { snapshotIndex, restoredIndex, durableSnapshotIndex } = observedOf(cluster);
  const snapshots = [...snapshotIndex, ...restoredIndex];
  cluster.run(SNAPSHOT_MS);
  for (const [node, index] of snapshots)
    durableSnapshotIndex.set(node, Math.max(index, durableSnapshotIndex.get(node) ?? 0));
}

/** After a restart, each of `nodes` must begin with a snapshot of at least `index`. */
export function expectRestored(
  cluster: RaftCluster,
  nodes: readonly NodeId[],
  index: number,
): void {
  const { restoredIndex } = observedOf(cluster);
  const missing = () => nodes.filter((node) => (restoredIndex.get(node) ?? 0) < index);
  cluster.expect(
    cluster.runUntil(() => missing().length === 0, PROGRESS_MS),
    {
      ...SNAPSHOT_LOST,
      evidence: `${sortNodes(missing())} had a snapshot of index ${index} before the restart, and reported no restore of it`,
    },
  );
}
