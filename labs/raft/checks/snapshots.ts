/** Checks that snapshots are kept, and replace the log. Else a submission could ignore them. */

import type { NodeId } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import { clauses } from './clauses.ts';
import { COMMIT_WITHIN_MS, SNAPSHOT_WITHIN_MS } from './limits.ts';
import { stateMachinesOf } from './state-machines.ts';
import { bounce } from './steps.ts';
import type { RaftCluster } from './types.ts';
import { workloadOf } from './workload.ts';

/** Restarts the one of `nodes` that has the latest snapshot, which it must then restore. */
export function expectSnapshotDurable(cluster: RaftCluster, nodes = cluster.nodes): void {
  const machines = stateMachinesOf(cluster);
  const node = nodes
    .filter((node) => cluster.isUp(node))
    .reduce((a, b) => (machines.snapshotIndexOf(b) > machines.snapshotIndexOf(a) ? b : a));
  const index = machines.snapshotIndexOf(node);
  cluster.sometimes('a node was given a snapshot', index > 0);
  if (index === 0) return;
  cluster.run(SNAPSHOT_WITHIN_MS);
  bounce(cluster, node);
  cluster.runUntil(() => machines.appliedUpTo(node) > 0, COMMIT_WITHIN_MS);
  const restoredIndex = machines.restoredUpTo(node);
  cluster.check(
    restoredIndex >= index,
    clauses.snapshotForgotten,
    `${node} had a snapshot up to index ${index}, and crashed ${formatSeconds(SNAPSHOT_WITHIN_MS)} later or more; then it ${restoredIndex === 0 ? 'restored none' : `restored one up to index ${restoredIndex}`}`,
    { about: { indices: [index] } },
  );
}

/**
 * Proposes a hundred large commands in ten rounds, with a snapshot every ten entries, and returns
 * their bytes. Snapshots omit the padding of commands, so only a log can hold that much.
 */
export function fillLog(
  cluster: RaftCluster,
  leader: NodeId,
  afterRound?: (round: number) => void,
): number {
  const workload = workloadOf(cluster);
  stateMachinesOf(cluster).snapshotEvery = 10;
  let proposedBytes = 0;
  for (let round = 0; round < 10; round++) {
    for (let k = 0; k < 10; k++) {
      const command = `${workload.newCommand()} ${'x'.repeat(1000)}`;
      workload.propose(leader, command);
      proposedBytes += command.length;
    }
    cluster.run(80);
    afterRound?.(round);
  }
  return proposedBytes;
}

/** Checks that the files hold at most half of `proposedBytes`, beside what they held before those. */
export function expectLogCut(cluster: RaftCluster, proposedBytes: number, bytesBefore = 0): void {
  const isCut = (node: NodeId) => cluster.diskBytes(node) <= bytesBefore + proposedBytes / 2;
  if (cluster.runUntil(() => cluster.nodes.every(isCut), SNAPSHOT_WITHIN_MS)) return;
  const node = cluster.nodes.find((node) => !isCut(node)) as NodeId;
  const commandsText =
    bytesBefore === 0
      ? 'all commands'
      : `the last 100 commands, on top of ${bytesBefore} bytes before them,`;
  cluster.violate(
    clauses.logTooLarge,
    `the files of ${node} hold ${cluster.diskBytes(node)} bytes; with a snapshot every ten entries, half of the ${proposedBytes} bytes of ${commandsText} is more than enough`,
  );
}

/** Like `expectSnapshotDurable`, for a snapshot taken while the previous one is being written. */
export function expectSecondSnapshotDurable(cluster: RaftCluster, node: NodeId): void {
  const machines = stateMachinesOf(cluster);

  machines.takeSnapshot(node, { lag: 1 });
  cluster.run(cluster.rng.pick([0, 0.5, 1.5]));
  machines.takeSnapshot(node);
  expectSnapshotDurable(cluster, [node]);
}
