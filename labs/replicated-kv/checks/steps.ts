/** Steps that several scenarios share. */

import type { Cluster, NodeId } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import type { Mode } from '../contract.ts';
import type { Put } from './replica-workload.ts';
import { FAILOVER_WITHIN_MS, replicaWorkload } from './replica-workload.ts';
import type { ReplicatedKvContract } from './types.ts';

/** Cuts both directions of a link. */
export function cutLink(cluster: Cluster<ReplicatedKvContract>, a: NodeId, b: NodeId): void {
  cluster.cut(a, b);
  cluster.cut(b, a);
}

/** Restores both directions of a link. */
export function healLink(cluster: Cluster<ReplicatedKvContract>, a: NodeId, b: NodeId): void {
  cluster.mend(a, b);
  cluster.mend(b, a);
}

/** Configures the mode, waits for the first primary, and returns the workload. */
export function startInMode(cluster: Cluster<ReplicatedKvContract>, mode: Mode) {
  const workload = replicaWorkload(cluster);
  workload.configureMode(mode);
  return workload;
}

/** Crashes a node, losing its unsynced writes, and restarts it at once. */
export function powerCycle(cluster: Cluster<ReplicatedKvContract>, node: NodeId): void {
  cluster.onCrash(node, 'lose');
  cluster.crash(node);
  cluster.restart(node);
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
  for (const node of replicas) cluster.onCrash(node, 'lose');
  for (const node of replicas) cluster.crash(node);
  for (const node of replicas) cluster.restart(node);
}

/** Waits for the view after `epoch`. */
export function awaitNextView(cluster: Cluster<ReplicatedKvContract>, epoch: number): NodeId {
  const workload = replicaWorkload(cluster);
  const isNew = () => (workload.view?.epoch ?? 0) > epoch;
  if (cluster.runUntil(isNew, FAILOVER_WITHIN_MS)) return workload.primary;
  return cluster.fail({
    kind: 'liveness',
    ruleId: 'no-failover',
    rule: 'More than half of the replicas answer the fence of the view service (contract, FenceReply)',
    evidence: `no view after epoch ${epoch} within ${formatSeconds(FAILOVER_WITHIN_MS)}: ${workload.describe()}`,
    lookAt: 'which replica can promise itself to the new epoch, and does it say so?',
  });
}
