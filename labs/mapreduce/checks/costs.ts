/** Checks how a solution uses its workers: none sits idle, and little work is wasted. */

import { limitRate, type NodeId } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import { attemptsOf } from './attempts.ts';
import { clauses } from './clauses.ts';
import { ganttChart } from './gantt-chart.ts';
import { jobClient } from './job-client.ts';
import { EXTRA_ATTEMPTS_MAX, FIRST_TASK_MS, IDLE_REQUESTS_PER_S_MAX } from './limits.ts';
import { type JobSpec, type SubmittedJob, submittedJobsOf } from './submitted-jobs.ts';
import type { MapReduceCluster, MapReduceContract } from './types.ts';
import { workersOf } from './workers.ts';

/** The time for tidying up after a job. */
const WIND_DOWN_MS = 1000;

const attemptsOfJob = (cluster: MapReduceCluster, { job }: SubmittedJob) =>
  attemptsOf(cluster).filter((attempt) => attempt.job === job.id);

/** Counts the requests of two seconds without a job. */
export function expectLowIdleTraffic(cluster: MapReduceCluster): void {
  cluster.run(WIND_DOWN_MS);
  const [requestsBefore, fromMs] = [cluster.count('requests'), cluster.nowMs];
  cluster.run(2000);
  const requestsPerSecond =
    (cluster.count('requests') - requestsBefore) / 2 / workersOf(cluster).length;
  cluster.check(
    requestsPerSecond <= IDLE_REQUESTS_PER_S_MAX,
    clauses.chatter,
    `there was no job from ${formatSeconds(fromMs)} to ${formatSeconds(cluster.nowMs)}, and the nodes sent ${requestsPerSecond.toFixed(0)} requests a second for each worker`,
  );
}

/** Watches each time without a job, once the last job and the last fault have died down. */
export const idleTrafficMonitor = limitRate<MapReduceContract>({
  what: 'requests',
  of: 'cluster',
  count: ({ kind }) => kind === 'request',
  max: (cluster) => 2 * IDLE_REQUESTS_PER_S_MAX * workersOf(cluster).length,
  perMs: 2000,
  afterCalmMs: WIND_DOWN_MS,
  during(cluster) {
    const lastJob = submittedJobsOf(cluster).at(-1);
    return lastJob === undefined || cluster.nowMs - (lastJob.doneMs ?? Infinity) >= WIND_DOWN_MS;
  },
});

/** Submits a job, whose first task must begin in time. */
export function expectPromptStart(cluster: MapReduceCluster, spec: JobSpec): SubmittedJob {
  const submission = jobClient(cluster).submit(spec);
  const hasBegun = () => attemptsOfJob(cluster, submission).length > 0;
  cluster.check(
    cluster.runUntil(hasBegun, FIRST_TASK_MS),
    clauses.lateBegin,
    `${submission.job.id} was ordered at ${formatSeconds(submission.submittedMs)}, and no map task had begun at ${formatSeconds(cluster.nowMs)}`,
  );
  return submission;
}

/** The workers that ran no task of a job. */
export function idleWorkersIn(cluster: MapReduceCluster, submission: SubmittedJob): NodeId[] {
  const attempts = attemptsOfJob(cluster, submission);
  return workersOf(cluster).filter((node) => !attempts.some(({ worker }) => worker === node));
}

export function expectNoIdleWorker(cluster: MapReduceCluster, submission: SubmittedJob): void {
  const { job } = submission;
  const idleWorkers = idleWorkersIn(cluster, submission);
  cluster.check(
    idleWorkers.length === 0,
    clauses.idleWorker,
    `${job.id} had ${job.inputs.length} map tasks of equal length, and ${idleWorkers.join(', ')} ran none of its tasks${cluster.describeSilence(...idleWorkers)}`,
  );
}

export function expectFewAttempts(cluster: MapReduceCluster, submission: SubmittedJob): void {
  const { job, submittedMs } = submission;
  const attempts = attemptsOfJob(cluster, submission).length;
  const tasks = job.inputs.length + job.outputs.length;
  cluster.check(
    attempts <= tasks + EXTRA_ATTEMPTS_MAX,
    clauses.needlessRuns,
    `no worker failed, and the ${tasks} tasks of ${job.id} were run ${attempts} times`,
    { diagram: ganttChart(cluster, submittedMs) },
  );
}
