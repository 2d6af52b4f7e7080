/**
 * The client that submits jobs. It stores the inputs, calls `run`, and takes the outputs away when
 * `run` resolves. After a crash of the coordinator it calls again, once in each incarnation.
 */

import { type Client, driverOf, type Sequence } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import { COORDINATOR, FILES } from '../contract.ts';
import { endedTasks } from './attempts.ts';
import { clauses } from './clauses.ts';
import { type Deadline, RECOVERY_DEADLINE } from './deadlines.ts';
import { ganttChart } from './gantt-chart.ts';
import { collectAndCheckOutputs, expectComputedByWorkers } from './job-result.ts';
import { generateJob, type JobSpec, type SubmittedJob, submittedJobsOf } from './submitted-jobs.ts';
import type { MapReduceCluster } from './types.ts';
import { workersOf } from './workers.ts';

/** Half of the `run` calls are delayed this long after a boot. The others race with recovery. */
const RECONNECT_MS = 50;

export class JobClient {
  readonly #cluster: MapReduceCluster;
  readonly #queue: JobSpec[] = [];
  /** The job for which `run` has not resolved. */
  #pendingJob: SubmittedJob | undefined;
  /** Whether the current incarnation of the coordinator has been given that job. */
  #hasCalledRun = false;
  #bootCount = 0;

  constructor(cluster: MapReduceCluster) {
    this.#cluster = cluster;
    cluster.onBoot((node) => {
      if (node !== COORDINATOR) return;
      this.#hasCalledRun = false;
      const delayMs = (cluster.seed + this.#bootCount++) % 2 === 0 ? RECONNECT_MS : 0;
      cluster.after(delayMs, () => this.#callRun());
    });
  }

  /** The job whose outputs have not been taken yet, if any. */
  get current(): SubmittedJob | undefined {
    const last = submittedJobsOf(this.#cluster).at(-1);
    return last?.doneMs === undefined ? last : undefined;
  }

  submit(spec: JobSpec): SubmittedJob {
    const cluster = this.#cluster;
    if (this.current !== undefined) throw new Error(`${this.current.job.id} is not done yet`);
    const submission = generateJob(cluster, spec);
    submittedJobsOf(cluster).push(submission);
    for (const [i, input] of submission.job.inputs.entries())
      cluster.invoke(FILES, 'put', input, submission.texts[i] ?? '');
    this.#pendingJob = submission;
    this.#hasCalledRun = false;
    this.#callRun();
    return submission;
  }

  /** Submits a job as soon as the earlier ones are done. */
  enqueue(spec: JobSpec): void {
    if (this.current === undefined) this.submit(spec);
    else this.#queue.push(spec);
  }

  #callRun(): void {
    const [cluster, submission] = [this.#cluster, this.#pendingJob];
    if (submission === undefined || this.#hasCalledRun || !cluster.isUp(COORDINATOR)) return;
    this.#hasCalledRun = true;
    driverOf(cluster).start(COORDINATOR, (client) => this.#run(client, submission));
  }

  *#run(client: Client, submission: SubmittedJob): Sequence {
    const outcome = yield* client.attempt('run', submission.job);
    if (!outcome.ok)
      this.#cluster.violate(
        clauses.rejected,
        `run of ${submission.job.id} was rejected with ${outcome.error}${outcome.where}`,
      );
    this.#pendingJob = undefined;
    this.#cluster.after(0, () => this.#finish(submission));
  }

  #finish(submission: SubmittedJob): void {
    submission.doneMs = this.#cluster.nowMs;
    collectAndCheckOutputs(this.#cluster, submission);
    expectComputedByWorkers(this.#cluster, submission);
    const next = this.#queue.shift();
    if (next !== undefined) this.submit(next);
  }

  /** The current job, if there is one, must be done by the deadline, which counts from now. */
  expectDone({ clause, withinMs }: Deadline = RECOVERY_DEADLINE, hint?: string): void {
    const [cluster, submission] = [this.#cluster, this.current];
    if (submission === undefined) return;
    if (cluster.runUntil(() => submission.doneMs !== undefined, withinMs)) return;
    cluster.violate(
      clause,
      `${submission.job.id}, ordered at ${formatSeconds(submission.submittedMs)}, was not done at ${formatSeconds(cluster.nowMs)}: ${this.#describeProgress(submission)}`,
      { diagram: ganttChart(cluster, submission.submittedMs), hint },
    );
  }

  /**
   * Waits for the job under the faults of messages. If the job is slow, ends them and starts
   * the deadline, which applies only once faults have ended.
   */
  expectDoneDespiteFaults(): void {
    this.#cluster.runUntil(() => this.current === undefined, RECOVERY_DEADLINE.withinMs);
    if (this.current === undefined) return;
    this.#cluster.endMessageFaults();
    this.expectDone();
  }

  /** Describes how many tasks have finished, and which ones the coordinator reports as open. */
  #describeProgress({ job, digests }: SubmittedJob): string {
    const cluster = this.#cluster;
    const counts = (['map', 'reduce'] as const).map(
      (phase) =>
        `${endedTasks(cluster, job.id, phase).size} of ${digests[phase].length} ${phase} tasks have run to the end`,
    );
    const state = cluster.inspect(COORDINATOR);
    const stateText =
      state?.job == null
        ? `${COORDINATOR} says that no job is under way`
        : `${COORDINATOR} says that of the ${state.phase} tasks these are open: ${state.open?.join(', ') || 'none'}`;
    return `${counts.join(', ')}; ${stateText}${cluster.describeSilence(COORDINATOR, ...workersOf(cluster))}`;
  }
}

/** The client of a run, created on first use. */
export function jobClient(cluster: MapReduceCluster): JobClient {
  return cluster.state('client', () => new JobClient(cluster));
}
