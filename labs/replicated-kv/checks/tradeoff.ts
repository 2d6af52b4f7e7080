/**
 * Measures the PACELC trade-off (Abadi 2012) of one mode: the latency of puts and gets on a healthy
 * network, the availability in a partition that leaves the primary and one client in the minority,
 * and how many acknowledged puts are lost afterwards.
 */

import type { Cluster, NodeId } from 'faultlab';
import { type Mode, VIEW_SERVICE } from '../contract.ts';
import { RECOVERY_WITHIN_MS } from './limits.ts';
import { type Put, replicaWorkload } from './replica-workload.ts';
import type { ReplicatedKvContract } from './types.ts';

const LATENCY_SAMPLES = 40;
/** Long enough for the majority to replace the primary and then serve some puts. */
const PARTITION_MS = RECOVERY_WITHIN_MS + 1000;
const PUT_EVERY_MS = 50;

export interface ModeMetrics {
  readonly mode: Mode;
  /** The median latencies on a fault-free network, in virtual milliseconds. */
  readonly putMs: number;
  readonly getMs: number;
  /** Puts acknowledged during the partition, on the old primary's side and on the other side. */
  readonly minorityAcks: number;
  readonly majorityAcks: number;
  /** Puts that were acknowledged, but are missing after the partition has healed. */
  readonly lostPutCount: number;
}

const median = (values: number[]) => values.sort((a, b) => a - b)[values.length >> 1] ?? 0;

export function measureMode(cluster: Cluster<ReplicatedKvContract>, mode: Mode): ModeMetrics {
  const workload = replicaWorkload(cluster);
  const { c1, c2 } = cluster.ids;
  changeMode(cluster, mode);
  const [putLatenciesMs, getLatenciesMs]: [number[], number[]] = [[], []];
  for (let i = 0; i < LATENCY_SAMPLES; i++) {
    let startMs = cluster.nowMs;
    const put = workload.expectPut(c1, `${mode}-calm-${i}`, `mode ${mode}, calm`);
    putLatenciesMs.push(put.completedAtMs - startMs);
    startMs = cluster.nowMs;
    const get = workload.get(c1, put.keyPlaceholder);
    cluster.runUntil(() => get.status === 'done', 1000);
    getLatenciesMs.push(cluster.nowMs - startMs);
  }
  const { primary } = workload;
  cluster.partition([primary, c1], [...workload.replicasExcept(primary), VIEW_SERVICE, c2]);
  const endMs = cluster.nowMs + PARTITION_MS;
  const attemptedPuts: Put[] = [];
  for (let i = 0; cluster.nowMs < endMs; i++) {
    for (const client of cluster.clients) {
      attemptedPuts.push(workload.put(client, `${mode}-${client}-${i}`));
    }
    cluster.run(PUT_EVERY_MS);
  }
  const ackedPuts = attemptedPuts.filter(
    ({ result, completedAtMs }) => result?.ok && completedAtMs <= endMs,
  );
  cluster.heal();
  workload.awaitPendingCalls();
  workload.expectPut(c2, `${mode}-end`, `mode ${mode}, mended`, RECOVERY_WITHIN_MS);
  workload.expectConverged();
  const countAcknowledged = (client: NodeId) =>
    ackedPuts.filter((put) => put.client === client).length;
  return {
    mode,
    putMs: median(putLatenciesMs),
    getMs: median(getLatenciesMs),
    minorityAcks: countAcknowledged(c1),
    majorityAcks: countAcknowledged(c2),
    lostPutCount: workload.missingPuts(workload.primary, ackedPuts).length,
  };
}

/** Switches the mode. That needs a new view, so the primary is crashed to force a failover. */
function changeMode(cluster: Cluster<ReplicatedKvContract>, mode: Mode): void {
  const workload = replicaWorkload(cluster);
  const { c1, c2 } = cluster.ids;
  const epoch = workload.view?.epoch;
  workload.configureMode(mode);
  if (epoch === undefined) return;
  const { primary } = workload;
  cluster.crash(primary);
  cluster.runUntil(() => (workload.view?.epoch ?? 0) > epoch, RECOVERY_WITHIN_MS);
  cluster.restart(primary);
  workload.expectPut(c1, `${mode}-begin`, 'after a change of the primary', RECOVERY_WITHIN_MS);
  workload.expectPut(c2, `${mode}-begin`, 'after a change of the primary', RECOVERY_WITHIN_MS);
}

/** Formats the metrics as the lines of a plain-text table. */
export function formatTable(metrics: readonly ModeMetrics[]): string[] {
  const formatRow = (cells: readonly string[]) =>
    cells.map((cell, i) => (i === 0 ? cell.padEnd(8) : cell.padStart(13))).join('');
  return [
    formatRow(['mode', 'put', 'get', 'acked by', 'by the', 'of these']),
    formatRow(['', 'calm', 'calm', 'the cut-off', 'others', 'lost']),
    ...metrics.map(({ mode, putMs, getMs, minorityAcks, majorityAcks, lostPutCount }) =>
      formatRow([
        mode,
        formatMs(putMs),
        formatMs(getMs),
        `${minorityAcks}`,
        `${majorityAcks}`,
        `${lostPutCount}`,
      ]),
    ),
  ];
}

const formatMs = (value: number) => `${value.toFixed(1)} ms`;
