/**
 * Compares how long a fixed workload takes before and during a fault: unaffected shards must hardly
 * slow down. The baseline is the submission itself, since a correct one may have slow writes.
 */

import type { Cluster, NodeId } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import type { Shard } from '../contract.ts';
import { formatShards } from '../feedback/format.ts';
import type { ShardedKvContract } from './types.ts';
import { view } from './view.ts';
import { ANSWER_WITHIN_MS, type KeyOperation, keyIn, shardWorkload } from './workload.ts';

/**
 * The handout's limit: this multiple of the baseline, plus some time to find the new leader or
 * owner.
 */
const SLOWDOWN_MAX = 3;
const REDISCOVERY_MS = 1000;

export interface Work {
  readonly clients: readonly NodeId[];
  readonly shards: readonly Shard[];
}

interface Progress {
  readonly total: number;
  ended: number;
}

/** Each client reads a key of each shard and appends to it, one after the other. */
function begin(cluster: Cluster<ShardedKvContract>, { clients, shards }: Work): Progress {
  const workload = shardWorkload(cluster);
  const progress = { total: 2 * clients.length * shards.length, ended: 0 };
  for (const client of clients) {
    const todo = cluster.draw.shuffle(shards).flatMap((shard): KeyOperation[] => {
      const key = keyIn(cluster, shard);
      return [
        { kind: 'get', key },
        { kind: 'append', key, value: workload.newValue() },
      ];
    });
    const next = () => {
      // The client may still have an operation pending from before the fault.
      if (workload.isBusy(client)) return cluster.after(10, next);
      const operation = todo.shift();
      if (operation === undefined) return;
      workload.invoke(client, operation, () => {
        progress.ended++;
        cluster.after(1, next);
      });
    };
    next();
  }
  return progress;
}

/** The baseline: the mean time that a client takes per shard without faults. */
export function measurePace(cluster: Cluster<ShardedKvContract>, work: Work): number {
  const sinceMs = cluster.nowMs;
  const progress = begin(cluster, work);
  while (progress.ended < progress.total) {
    const { ended } = progress;
    if (!cluster.runUntil(() => progress.ended > ended, ANSWER_WITHIN_MS))
      shardWorkload(cluster).failUnanswered(ANSWER_WITHIN_MS);
  }
  cluster.run(1);
  return (cluster.nowMs - sinceMs) / work.shards.length;
}

interface PaceCheck {
  readonly ruleId: string;
  readonly rule: string;
  /** Describes the fault, which should not affect these shards. */
  readonly why: string;
  /** The baseline from {@link measurePace}. */
  readonly paceMs: number;
}

export function expectPace(
  cluster: Cluster<ShardedKvContract>,
  work: Work,
  check: PaceCheck,
): void {
  const { ruleId, rule, why, paceMs } = check;
  const usualMs = paceMs * work.shards.length;
  const limitMs = SLOWDOWN_MAX * usualMs + REDISCOVERY_MS;
  const progress = begin(cluster, work);
  const isDone = cluster.runUntil(() => progress.ended === progress.total, limitMs);
  cluster.expect(isDone, {
    kind: 'liveness',
    ruleId,
    rule,
    evidence: `${why}: of ${progress.total} operations on ${formatShards(work.shards)}, which need not wait for that, ${progress.ended} ended in ${formatSeconds(limitMs)}; before, all took ${formatSeconds(usualMs)}; ${view(cluster).describe()}`,
  });
  cluster.run(1);
}
