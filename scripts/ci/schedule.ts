/**
 * Decides when each job runs. It does no I/O: the caller gives it a clock, and a way to run a job.
 */
import type { Job, JobResult, Suite } from './job.ts';

type SharedLane = Exclude<Job['lane'], 'exclusive'>;

export interface ScheduleOptions {
  /** How many jobs of each lane run at a time. */
  readonly concurrency: Readonly<Record<SharedLane, number>>;
  readonly remainingMs: () => number;
  /** How long the job took before; 0 if unknown. A job that would not finish is not started. */
  readonly expectedMs: (job: Job) => number;
  readonly run: (job: Job, limitMs: number) => Promise<JobResult>;
}

/** Deadlines count from the start of the run. Without one, there is no limit. */
export interface Phase {
  readonly jobs: readonly Job[];
  readonly deadlineMs?: number;
  readonly retryDeadlineMs?: number;
}

export interface PhaseOptions extends Omit<ScheduleOptions, 'remainingMs'> {
  readonly elapsedMs: () => number;
}

/** Runs the phases in order. Each ends with its retries. */
export async function runPhases(
  phases: readonly Phase[],
  options: PhaseOptions,
): Promise<JobResult[]> {
  const until = (deadlineMs = Number.POSITIVE_INFINITY) => ({
    ...options,
    remainingMs: () => deadlineMs - options.elapsedMs(),
  });
  const results: JobResult[] = [];
  for (const { jobs, deadlineMs, retryDeadlineMs } of phases) {
    const firstResults = await runJobs(jobs, until(deadlineMs));
    results.push(...(await retryServerJobs(firstResults, until(retryDeadlineMs))));
  }
  return results;
}

/**
 * Runs the jobs of each lane in their order, and goes on after a failure. The `cpu` jobs follow the
 * `core` jobs, and the exclusive ones come last. Every job gets a result.
 */
export async function runJobs(
  jobs: readonly Job[],
  options: ScheduleOptions,
): Promise<JobResult[]> {
  const { concurrency, remainingMs, expectedMs, run } = options;
  const results = new Map<Job, JobResult>();
  const drain = async (queue: IterableIterator<Job>) => {
    for (const job of queue) {
      const limitMs = remainingMs();
      const skippedResult: JobResult = { job, status: 'out of time', seconds: 0, outputTail: '' };
      results.set(job, limitMs > expectedMs(job) ? await run(job, limitMs) : skippedResult);
    }
  };
  const drainLane = (lane: SharedLane) => {
    const queue = jobs.filter((job) => job.lane === lane).values();
    return Promise.all(Array.from({ length: concurrency[lane] }, () => drain(queue)));
  };
  await Promise.all([drainLane('core').then(() => drainLane('cpu')), drainLane('servers')]);
  await drain(jobs.filter(({ lane }) => lane === 'exclusive').values());
  return jobs.flatMap((job) => results.get(job) ?? []);
}

/**
 * Runs each `servers` job that failed once more, with nothing beside it: the load of the other jobs
 * may have made it miss a deadline. An `exclusive` job is retried only if it was undecided. A
 * failure stands unless the retry passes.
 */
export async function retryServerJobs(
  results: readonly JobResult[],
  { remainingMs, run }: Pick<ScheduleOptions, 'remainingMs' | 'run'>,
): Promise<JobResult[]> {
  const finalResults: JobResult[] = [];
  for (const result of results) {
    const { job, status, isUndecided } = result;
    const isRetriable = job.lane === 'servers' || (job.lane === 'exclusive' && isUndecided);
    const shouldRetry = status === 'failed' && isRetriable && remainingMs() > 0;
    const retry = shouldRetry ? await run(job, remainingMs()) : undefined;
    finalResults.push(
      retry && retry.status !== 'out of time' ? { ...retry, wasRetried: true } : result,
    );
  }
  return finalResults;
}

/**
 * Jobs for spare time: suites whose seeds and order derive from the commit hash, so each commit
 * tries new seeds and failures are reproducible.
 */
export function reseededJobs(suites: readonly Suite[], commit: string): Job[] {
  // Far from the seeds 1, 2, 3 … of the usual runs.
  const firstSeed = 1_000_000 + Number.parseInt(commit.slice(0, 7), 16);
  const jobs = suites.flatMap(({ name, lane, commandForSeed }) =>
    commandForSeed
      ? { name: `${name} from seed ${firstSeed}`, lane, command: commandForSeed(firstSeed) }
      : [],
  );
  const start = firstSeed % jobs.length;
  return [...jobs.slice(start), ...jobs.slice(0, start)];
}
