/** Runs a second job, to check that leftovers of the first do not corrupt it. */

import { endAllFaults } from './faults.ts';
import { jobClient } from './job-client.ts';
import { inputSizes, submittedJobsOf } from './submitted-jobs.ts';
import type { MapReduceCluster } from './types.ts';
import { workersOf } from './workers.ts';

/** Runs another job with the same output names, as a nightly job would. */
export function runNextJob(cluster: MapReduceCluster, duringJob: () => void): void {
  const jobs = jobClient(cluster);
  jobs.submit({ words: inputSizes(6), reduces: 4 });
  cluster.run(cluster.rng.int(50, 700));
  duringJob();
  jobs.expectDone();
  cluster.run(2000); // Give late outputs time to appear; `atomicOutputs` catches them.
}

/**
 * After a plan, its job must finish. So must a second job, during which the paused workers resume.
 */
export function expectTwoJobsDone(cluster: MapReduceCluster): void {
  if (submittedJobsOf(cluster).length === 0) return;
  // The plan's last fault has only just begun.
  cluster.run(500);
  const pausedWorkers = workersOf(cluster).filter((worker) => cluster.isPaused(worker));
  endAllFaults(cluster, pausedWorkers.slice(0, 2));
  jobClient(cluster).expectDone();
  runNextJob(cluster, () => {
    for (const worker of pausedWorkers) cluster.resume(worker);
  });
}
