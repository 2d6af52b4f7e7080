/** Steps that several scenarios share. */

import { type Cluster, driverOf, type NodeId } from 'faultlab';
import { cutBetween } from '../../kit/faults.ts';
import { formatSeconds } from '../../kit/format.ts';
import type { Mode } from '../contract.ts';
import { clauses } from './clauses.ts';
import { PUTS_PER_COMPACTION_MAX, repeatUntilCompacted } from './costs.ts';
import { expectBoundedDiskUsage } from './disk-usage.ts';
import { RECOVERY_WITHIN_MS } from './limits.ts';
import { type Put, replicaWorkload } from './replica-workload.ts';
import type { ReplicatedKvContract } from './types.ts';

/** Longer than the usual time between two heartbeats. */
const SLOW_BOOT_MS = 100;
const DEFAULT_WRITE_MS = 0.1;
const PUTS_PER_ROUND = 10;
/** A primary may keep this many entries in memory after a compaction, for followers that lag. */
const RETAINED_ENTRIES = 110;

/** The number of copies, the primary's included, that a put needs. */
export const copiesNeeded = (mode: Mode, replicaCount: number): number =>
  ({ async: 1, quorum: Math.floor(replicaCount / 2) + 1, sync: replicaCount })[mode];

/** Cuts both directions of a link. */
export function cutLink(cluster: Cluster<ReplicatedKvContract>, a: NodeId, b: NodeId): void {
  cutBetween(cluster, [a], [b]);
}

/** Restores both directions of a link. */
export function healLink(cluster: Cluster<ReplicatedKvContract>, a: NodeId, b: NodeId): void {
  cluster.healLink(a, b);
  cluster.healLink(b, a);
}

/** Configures the mode, waits for the first primary, and returns the workload. */
export function startInMode(cluster: Cluster<ReplicatedKvContract>, mode: Mode) {
  const workload = replicaWorkload(cluster);
  workload.configureMode(mode);
  return workload;
}

/** Crashes a node, losing its unsynced writes, and restarts it at once. */
export function powerCycle(cluster: Cluster<ReplicatedKvContract>, node: NodeId): void {
  cluster.setCrashMode(node, 'lose');
  cluster.crash(node);
  cluster.restart(node);
}

/** Makes the disk operations that a node begins now slow, until the returned function is called. */
export function slowDownBoot(cluster: Cluster, node: NodeId, readMs = SLOW_BOOT_MS): () => void {
  cluster.disk(node, { writeMs: readMs });
  return () => cluster.disk(node, { writeMs: DEFAULT_WRITE_MS });
}

/** Restarts a node so that requests arrive while it still reads its log. */
export function restartSlowly(cluster: Cluster, node: NodeId, readMs?: number): void {
  const restoreDiskSpeed = slowDownBoot(cluster, node, readMs);
  cluster.restart(node);
  restoreDiskSpeed();
}

/** Power-cycles all replicas and isolates every node, so that each has only what is on its disk. */
export function rebootAllIsolated(cluster: Cluster<ReplicatedKvContract>): void {
  powerCycleReplicas(cluster);
  cluster.partition();
}

/** Waits until a put has a result, for at most `withinMs`. */
export function awaitPut(cluster: Cluster<ReplicatedKvContract>, put: Put, withinMs: number): void {
  cluster.runUntil(() => put.result !== undefined, withinMs);
}

/** The final checks: the replicas converge, and the history is linearizable. */
export function expectConsistent(cluster: Cluster<ReplicatedKvContract>): void {
  replicaWorkload(cluster).expectConverged();
  replicaWorkload(cluster).expectLinearizable();
}

/** Crashes all replicas, losing unsynced writes, and restarts them. */
export function powerCycleReplicas(cluster: Cluster<ReplicatedKvContract>): void {
  const { replicas } = replicaWorkload(cluster);
  for (const node of replicas) cluster.setCrashMode(node, 'lose');
  for (const node of replicas) cluster.crash(node);
  for (const node of replicas) cluster.restart(node);
}

/** Waits for the view after `epoch`. */
export function awaitNextView(cluster: Cluster<ReplicatedKvContract>, epoch: number): NodeId {
  const workload = replicaWorkload(cluster);
  const hasNewView = () => (workload.view?.epoch ?? 0) > epoch;
  if (cluster.runUntil(hasNewView, RECOVERY_WITHIN_MS)) return workload.primary;
  return cluster.violate(
    clauses.noFailover,
    `no view after epoch ${epoch} within ${formatSeconds(RECOVERY_WITHIN_MS)}: ${workload.describeCluster()}`,
  );
}

/** Loses the polls of the primary until the next view, and returns the primary of that. */
export function replacePrimary(cluster: Cluster<ReplicatedKvContract>): NodeId {
  const { primary, view } = replicaWorkload(cluster);
  const loss = cluster.drop({ request: 'view', from: primary });
  const nextPrimary = awaitNextView(cluster, view?.epoch ?? 0);
  loss.end();
  return nextPrimary;
}

/** Checks that the primary has every acknowledged put to a key that was put once. */
export function expectNothingLost(cluster: Cluster<ReplicatedKvContract>): void {
  const workload = replicaWorkload(cluster);
  const isOnlyPutOfKey = (put: Put) =>
    workload.puts.every((other) => other === put || other.key !== put.key);
  const [lostPut] = workload.missingPuts(workload.primary, workload.puts.filter(isOnlyPutOfKey));
  cluster.check(
    lostPut === undefined,
    clauses.lostInFailover,
    `${lostPut?.key}=${lostPut?.value} was acknowledged at ${formatSeconds(lostPut?.completedAtMs ?? 0)}; ${workload.primary} was promoted, and does not have it`,
  );
}

/**
 * Overwrites four keys until a primary has dropped entries, so that a follower needs a snapshot.
 */
export function putUntilCompacted(
  cluster: Cluster<ReplicatedKvContract>,
  client: NodeId,
  node = replicaWorkload(cluster).primary,
): void {
  const workload = replicaWorkload(cluster);
  const round = () => {
    for (let i = 0; i < PUTS_PER_ROUND; i++)
      workload.put(client, `hot${1 + (i % 4)}`, workload.newValue(100));
    workload.awaitPendingCalls();
  };
  workload.expectPut(client, 'hot1', `${node} is primary`, RECOVERY_WITHIN_MS);
  // Exceed `RETAINED_ENTRIES` first, or the primary could still hold every entry that the follower
  // lacks.
  for (let puts = 0; puts < RETAINED_ENTRIES; puts += PUTS_PER_ROUND) round();
  const roundsMax = PUTS_PER_COMPACTION_MAX / PUTS_PER_ROUND;
  const rounds = repeatUntilCompacted(cluster, { node, roundsMax, round });
  if (rounds === undefined)
    expectBoundedDiskUsage(
      cluster,
      node,
      `after ${PUTS_PER_COMPACTION_MAX} puts without a compaction`,
    );
}

/** Overwrites four keys `count` times, ten puts at a time. */
export function putMany(
  cluster: Cluster<ReplicatedKvContract>,
  client: NodeId,
  count: number,
): void {
  const workload = replicaWorkload(cluster);
  let putsLeft = count;
  for (let i = 0; i < PUTS_PER_ROUND; i++)
    driverOf(cluster).start(client, function* (writer) {
      while (putsLeft-- > 0)
        yield* workload.performPut(writer, `k${1 + (putsLeft % 4)}`, workload.newValue(90));
    });
  cluster.runUntil(() => putsLeft < 0, 8000);
  workload.awaitPendingCalls();
}

/** Makes a new primary compact its log within few entries, so that its snapshot has a low index. */
export function putLongValues(cluster: Cluster<ReplicatedKvContract>, client: NodeId): void {
  const workload = replicaWorkload(cluster);
  workload.expectPut(client, 'hot1', `${workload.primary} is primary`, RECOVERY_WITHIN_MS);
  for (let i = 1; i <= RETAINED_ENTRIES; i++) {
    workload.put(client, `hot${1 + (i % 4)}`, workload.newValue(600));
    if (i % PUTS_PER_ROUND === 0) workload.awaitPendingCalls();
  }
}
