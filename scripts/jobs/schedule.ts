/** Decides when each job runs. It does no I/O: the caller gives it a way to run a job. */
import type { Job, JobResult, Lane } from './job.ts';

/** A second job uses the core that the first leaves idle while it starts, waits or ends. */
const JOBS_IN_A_SHARED_LANE = 2;

/** A job's result. If it ran twice, that is the second one. */
export interface FinalResult extends JobResult {
  readonly wasRetried?: true;
}

/**
 * Runs every job, also after a failure: first the exclusive ones, then the other two lanes side by
 * side, each in its order. Then a job that the machine may have made fail runs once more, alone.
 */
export async function runJobs(
  jobs: readonly Job[],
  run: (job: Job, attempt: 1 | 2) => Promise<JobResult>,
): Promise<FinalResult[]> {
  const results: FinalResult[] = [];
  const runLane = (lane: Lane, concurrency: number) => {
    const queue = jobs.filter((job) => job.lane === lane).values();
    const drain = async () => {
      for (const job of queue) results.push(await run(job, 1));
    };
    return Promise.all(Array.from({ length: concurrency }, drain));
  };
  await runLane('exclusive', 1);
  await Promise.all([
    runLane('cpu', JOBS_IN_A_SHARED_LANE),
    runLane('servers', JOBS_IN_A_SHARED_LANE),
  ]);
  for (const [i, result] of results.entries())
    if (deservesRetry(result)) results[i] = { ...(await run(result.job, 2)), wasRetried: true };
  return results;
}

/** Other jobs can make a real server miss a deadline. Nothing excuses any other failure. */
const deservesRetry = ({ job, verdict }: JobResult) =>
  verdict === 'undecided' || (verdict === 'failed' && job.lane === 'servers');
