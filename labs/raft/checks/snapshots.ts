/** Checks that snapshots are kept. Without it, a submission that ignores them would pass part D. */

import type { Invariant, NodeId } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import { type SnapshotRecord, stateMachinesOf } from './state-machines.ts';
import type { RaftCluster } from './types.ts';
import { COMMIT_WITHIN_MS } from './workload.ts';

/** The time within which a snapshot must be durable on a healthy disk. */
export const SNAPSHOT_WITHIN_MS = 1000;

const crashesOf = (run: Pick<RaftCluster, 'state'>) =>
  run.state('raft crashes', (): { node: NodeId; atMs: number }[] => []);

export const trackCrashes: Invariant = {
  name: 'crash times',
  onCrash: (node, context) => void crashesOf(context).push({ node, atMs: context.nowMs }),
};

/** Whether a crash has lost the snapshot before it had to be durable. */
function isLostEarly(cluster: RaftCluster, { node, index, atMs }: SnapshotRecord): boolean {
  const crash = crashesOf(cluster).find((crash) => crash.node === node && crash.atMs >= atMs);
  const isEarly = crash !== undefined && crash.atMs < atMs + SNAPSHOT_WITHIN_MS;
  return isEarly && stateMachinesOf(cluster).restoredUpTo(node) < index;
}

/** The latest snapshot that a running node must still have; index 0 if there is none. */
const latestKeptSnapshot = (cluster: RaftCluster) =>
  [...stateMachinesOf(cluster).latestSnapshots.values()]
    .filter((snapshot) => cluster.isUp(snapshot.node) && !isLostEarly(cluster, snapshot))
    .reduce((a, b) => (b.index > a.index ? b : a), { node: '', index: 0 });

/**
 * Takes a snapshot if there is none. With long election timeouts, random faults may leave no time
 * for one.
 */
export function ensureSnapshot(cluster: RaftCluster): void {
  if (latestKeptSnapshot(cluster).index > 0) return;
  for (const node of cluster.nodes) stateMachinesOf(cluster).takeSnapshot(node);
}

/** Restarts the running node with the latest snapshot, which it must then restore. */
export function expectSnapshotDurable(cluster: RaftCluster): void {
  const machines = stateMachinesOf(cluster);
  const { node, index } = latestKeptSnapshot(cluster);
  cluster.sometimes('a node was given a snapshot', index > 0);
  if (index === 0) return;
  cluster.run(SNAPSHOT_WITHIN_MS);
  cluster.crash(node);
  cluster.restart(node);
  cluster.runUntil(() => machines.appliedUpTo(node) > 0, COMMIT_WITHIN_MS);
  const restoredIndex = machines.restoredUpTo(node);
  cluster.expect(restoredIndex >= index, {
    kind: 'safety',
    ruleId: 'snapshot-forgotten',
    rule: 'After a restart, applying starts over from the latest snapshot (contract, RaftOutputs)',
    evidence: `${node} was given a snapshot up to index ${index}, and crashed ${formatSeconds(SNAPSHOT_WITHIN_MS)} later or more; then it ${restoredIndex === 0 ? 'restored none' : `restored one up to index ${restoredIndex}`}`,
    hint: 'what becomes of the data that snapshot() is called with?',
  });
}

/** Like `expectSnapshotDurable`, for a snapshot taken while the previous one is being written. */
export function expectSecondSnapshotDurable(cluster: RaftCluster, node: NodeId): void {
  const machines = stateMachinesOf(cluster);
  machines.latestSnapshots.clear();
  machines.takeSnapshot(node, { lag: 1 });
  cluster.run(cluster.rng.pick([0, 0.5, 1.5]));
  machines.takeSnapshot(node);
  expectSnapshotDurable(cluster);
}
