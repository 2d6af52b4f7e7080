/**
 * Faults that hit all workers alike, at one step of a task. No other worker can hide the mistake of
 * one, and the longer faults outlast any bounded number of retries.
 */

import { cutBetween } from '../../kit/faults.ts';
import { without } from '../../kit/nodes.ts';
import { COORDINATOR, FILES } from '../contract.ts';
import { jobClient } from './job-client.ts';
import { LONGEST_FAULT_MS } from './limits.ts';
import { defaultInputs } from './submitted-jobs.ts';
import { runUntilStep, TASK_STEPS, type TaskStep } from './task-steps.ts';
import type { MapReduceCluster } from './types.ts';
import { workersOf } from './workers.ts';

interface Outage {
  readonly inject: (cluster: MapReduceCluster) => void;
  readonly step: TaskStep;
  readonly forMs: number;
}

function limitDisks(cluster: MapReduceCluster, sizeBytes: number): void {
  for (const worker of workersOf(cluster)) cluster.limitDisk(worker, sizeBytes);
}

const fillDisks = (cluster: MapReduceCluster) => limitDisks(cluster, 0);

const FAULTS: readonly Outage['inject'][] = [
  (cluster) => cluster.isolate(FILES),
  (cluster) => cluster.cut(FILES, without(cluster.nodes, FILES)),
  (cluster) => cutBetween(cluster, workersOf(cluster), [COORDINATOR]),
  (cluster) => cluster.cut(COORDINATOR, workersOf(cluster)),
  (cluster) => {
    const workers = workersOf(cluster);
    for (const worker of workers) cluster.cut(worker, without(workers, worker));
  },
  fillDisks,
];

export const OUTAGES: readonly Outage[] = [1500, LONGEST_FAULT_MS].flatMap((forMs) =>
  TASK_STEPS.flatMap((step) => FAULTS.map((inject) => ({ inject, step, forMs }))),
);

export function runWithOutage(cluster: MapReduceCluster, { inject, step, forMs }: Outage): void {
  const jobs = jobClient(cluster);
  jobs.submit({ words: defaultInputs(4), reduces: 2 });
  runUntilStep(cluster, step);
  inject(cluster);
  cluster.runUntil(() => jobs.current === undefined, forMs);
  if (inject === fillDisks) limitDisks(cluster, Number.POSITIVE_INFINITY);
  else cluster.heal();
  jobs.expectDone();
}
