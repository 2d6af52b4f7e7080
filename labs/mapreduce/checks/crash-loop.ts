/**
 * Crashes the coordinator again before the first fsync after its boot can end. If it has assigned
 * tasks by then, its next incarnation may give the same attempt names to other tasks.
 */

import { CoordinatorCrashes } from './coordinator-crashes.ts';
import { jobClient } from './job-client.ts';
import { SLOW_FSYNC_MS } from './limits.ts';
import { inputSizes } from './submitted-jobs.ts';
import { runUntilStep } from './task-steps.ts';
import type { MapReduceCluster } from './types.ts';

const ROUND_COUNT = 20;

/** The coordinator's fsyncs must take `SLOW_FSYNC_MS`. */
export function runCrashLoop(cluster: MapReduceCluster): void {
  const [jobs, crashes] = [jobClient(cluster), new CoordinatorCrashes(cluster)];
  jobs.submit({ words: inputSizes(3), reduces: 15 });
  runUntilStep(cluster, 'reduce begins');
  for (let i = 0; i < ROUND_COUNT && jobs.current !== undefined; i++) {
    // Requests that arrive during the fsync may be answered by an incarnation that persists
    // nothing.
    const arrival = cluster.rng.chance(0.7) ? { afterBootMs: SLOW_FSYNC_MS / 3 } : {};
    crashes.crashAndDelayMessages(cluster.rng.int(20, 150), arrival);
    cluster.run(SLOW_FSYNC_MS - 1);
    crashes.crashAndDelayMessages(cluster.rng.int(1, 60));
    cluster.run(cluster.rng.int(SLOW_FSYNC_MS, 80));
  }
  jobs.expectDone();
}
