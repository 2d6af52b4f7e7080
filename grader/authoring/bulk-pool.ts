/** The worker processes of bulk runs: one per core, each taking the next item when it is free. */
import { availableParallelism } from 'node:os';
import { JobProcess } from '../os/job-process.ts';
import { BYTES_PER_MB } from '../os/limits.ts';
import { BULK_WORKER_FILE } from '../os/paths.ts';
import { CPU_LIMIT_EXCEEDED, OUT_OF_MEMORY } from '../os/worker-process.ts';
import { SIMULATION_FLAGS } from '../realm/flags.ts';
import * as runaways from '../runners/simulation/runaway-findings.ts';

/**
 * This is well above the limit of a grading, as a worker here also keeps traces and source maps. So
 * a program that exceeds it in a new worker would fail a grading, too.
 */
const BULK_MEMORY_MB_MAX = 1200;

export type JobOutcome<Result> =
  | { readonly type: 'result'; readonly result: Result }
  /** The process has ended, and the next job gets a new one. */
  | { readonly type: 'lost'; readonly reason: string }
  /** The process ended at a memory or CPU limit that would also fail a submission. */
  | { readonly type: 'runaway'; readonly ruleId: string; readonly reason: string };

function outcomeOfWorkerExit(cause: string): JobOutcome<never> {
  if (cause === OUT_OF_MEMORY) {
    const reason = `it needed more than ${BULK_MEMORY_MB_MAX} MB`;
    return { type: 'runaway', ruleId: runaways.OUT_OF_MEMORY.ruleId, reason };
  }
  if (cause === CPU_LIMIT_EXCEEDED) {
    const reason = 'a run did not return, not even when it was cut off';
    return { type: 'runaway', ruleId: runaways.ENDLESS_LOOP.ruleId, reason };
  }
  return { type: 'lost', reason: `the process that ran it ended with ${cause}` };
}

/** Runs a job of `bulk-worker.ts`. @throws {Error} when the job throws */
export type JobRunner<Job, Result> = (job: Job) => Promise<JobOutcome<Result>>;

/** Calls `processItem` for each item. Each call has exclusive use of a worker. */
export async function runInPool<Item, Job extends object, Result>(
  items: readonly Item[],
  processItem: (item: Item, runJob: JobRunner<Job, Result>) => Promise<void>,
): Promise<void> {
  const queue = items.values();
  const drainQueue = async () => {
    const worker = new JobProcess<Job, Result>({
      file: BULK_WORKER_FILE,
      // V8 collects garbage more eagerly when its heap has a limit. The RSS limit is reached first.
      execArgv: [
        '--enable-source-maps',
        `--max-old-space-size=${BULK_MEMORY_MB_MAX}`,
        ...SIMULATION_FLAGS,
      ],
      rssBytesMax: BULK_MEMORY_MB_MAX * BYTES_PER_MB,
    });
    const runJob: JobRunner<Job, Result> = async (job) => {
      const outcome = await worker.run(job);
      if (outcome.type === 'error') throw new Error(outcome.stack);
      return outcome.type === 'result' ? outcome : outcomeOfWorkerExit(outcome.cause);
    };
    try {
      for (const item of queue) await processItem(item, runJob);
    } finally {
      worker.kill();
    }
  };
  const workerCount = Math.min(items.length, availableParallelism());
  await Promise.all(Array.from({ length: workerCount }, drainQueue));
}
