/** Steps that the scenarios of parts C and D share. */

import { endAllFaults, workersOf } from './faults.ts';
import { defaultInputs, jobClient, RECOVERY_LIMIT_TEXT, RECOVERY_MS } from './job-client.ts';
import type { MapReduceCluster } from './types.ts';

/** Runs another job with the same output names, as a nightly job would. */
export function runNextJob(cluster: MapReduceCluster, duringJob: () => void): void {
  const jobs = jobClient(cluster);
  jobs.submit({ words: defaultInputs(6), reduces: 4 });
  cluster.run(cluster.draw.int(50, 700));
  duringJob();
  jobs.expectDone(RECOVERY_MS, RECOVERY_LIMIT_TEXT);
  cluster.run(2000); // Give late outputs time to appear; `atomicOutputs` catches them.
}

/**
 * After a plan, its job must finish. So must a second job, during which the paused workers resume.
 */
export function expectTwoJobsDone(cluster: MapReduceCluster): void {
  if (jobClient(cluster).last === undefined) return;
  const paused = workersOf(cluster).filter((worker) => cluster.isPaused(worker));
  endAllFaults(cluster, paused.slice(0, 2));
  jobClient(cluster).expectDone(RECOVERY_MS, RECOVERY_LIMIT_TEXT);
  runNextJob(cluster, () => {
    for (const worker of paused) cluster.resume(worker);
  });
}
