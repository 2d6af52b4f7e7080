/**
 * Compares how long a fixed workload takes before and during a fault: unaffected shards must hardly
 * slow down. The baseline is the submission itself, since a correct one may have slow writes.
 */

import { type Cluster, driverOf, type NodeId, type Rule } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import type { Shard } from '../contract.ts';
import { formatShards } from './format.ts';
import { ANSWER_WITHIN_MS } from './limits.ts';
import { observedState } from './observed-state.ts';
import type { ShardedKvContract } from './types.ts';
import { type KeyOperation, keyIn, shardWorkload } from './workload.ts';

/**
 * The handout's limit is this multiple of the baseline, plus some time to find the new leader or
 * owner.
 */
const SLOWDOWN_MAX = 3;
const REDISCOVERY_MS = 1000;

/** The fixed workload whose duration is measured. */
export interface LatencyProbe {
  readonly clients: readonly NodeId[];
  readonly shards: readonly Shard[];
}

interface Progress {
  readonly total: number;
  completed: number;
}

/** Each client reads a key of each shard and appends to it, one after the other. */
function startProbe(
  cluster: Cluster<ShardedKvContract>,
  { clients, shards }: LatencyProbe,
): Progress {
  const workload = shardWorkload(cluster);
  const progress = { total: 2 * clients.length * shards.length, completed: 0 };
  for (const client of clients) {
    const operations = cluster.rng.shuffle(shards).flatMap((shard): KeyOperation[] => {
      const key = keyIn(cluster, shard);
      return [
        { kind: 'get', key },
        { kind: 'append', key, value: workload.newValue() },
      ];
    });
    driverOf(cluster).start(client, function* (caller) {
      for (const operation of operations) {
        // The client may still have an operation pending from before the fault.
        while (workload.isBusy(client)) yield* caller.sleep(10);
        yield* workload.perform(caller, operation);
        progress.completed++;
        yield* caller.sleep(1);
      }
    });
  }
  return progress;
}

/** The baseline: the mean time that a client takes per shard without faults. */
export function measureLatency(cluster: Cluster<ShardedKvContract>, probe: LatencyProbe): number {
  const startMs = cluster.nowMs;
  const progress = startProbe(cluster, probe);
  while (progress.completed < progress.total) {
    const { completed } = progress;
    if (!cluster.runUntil(() => progress.completed > completed, ANSWER_WITHIN_MS))
      shardWorkload(cluster).failUnanswered(ANSWER_WITHIN_MS);
  }
  cluster.run(1);
  return (cluster.nowMs - startMs) / probe.shards.length;
}

interface LatencyCheck {
  readonly rule: Rule;
  /** Describes the fault, which should not affect these shards. */
  readonly faultDescription: string;
  /** The baseline from {@link measureLatency}. */
  readonly baselineMs: number;
}

/** Checks that the probe finishes within the limit that follows from its baseline. */
export function expectLatency(
  cluster: Cluster<ShardedKvContract>,
  probe: LatencyProbe,
  check: LatencyCheck,
): void {
  const { rule, faultDescription, baselineMs } = check;
  const expectedMs = baselineMs * probe.shards.length;
  const limitMs = SLOWDOWN_MAX * expectedMs + REDISCOVERY_MS;
  const progress = startProbe(cluster, probe);
  const isDone = cluster.runUntil(() => progress.completed === progress.total, limitMs);
  cluster.check(
    isDone,
    rule,
    `${faultDescription}: of ${progress.total} operations on ${formatShards(probe.shards)}, which need not wait for that, ${progress.completed} ended in ${formatSeconds(limitMs)}; before, all took ${formatSeconds(expectedMs)}; ${observedState(cluster).describe()}`,
  );
  cluster.run(1);
}
