/** The worker processes of bulk runs: one per core, each taking the next job when it is free. */
import { availableParallelism } from 'node:os';
import { BULK_WORKER_FILE } from '../os/paths.ts';
import { WorkerProcess } from '../os/worker-process.ts';
import { SIMULATION_FLAGS } from '../realm/flags.ts';

/** The result of a job, or why there is none: the process that ran it has ended. */
export type JobOutcome<Result> = { readonly result: Result } | { readonly lost: string };

export interface PoolWork<Item, Job, Result> {
  readonly items: readonly Item[];
  /** Called just before the job starts, so it can use the outcomes of earlier jobs. */
  readonly jobOf: (item: Item) => Job;
  readonly onDone: (item: Item, outcome: JobOutcome<Result>) => void;
}

/** Runs a job of `bulk-worker.ts` for each item. @throws {Error} when a job throws */
export async function runInPool<Item, Job extends object, Result>({
  items,
  jobOf,
  onDone,
}: PoolWork<Item, Job, Result>): Promise<void> {
  const queue = items.values();
  const drainQueue = async () => {
    const worker = new WorkerProcess<Job, Result>({
      file: BULK_WORKER_FILE,
      execArgv: ['--enable-source-maps', ...SIMULATION_FLAGS],
    });
    try {
      for (const item of queue) {
        const outcome = await worker.run(jobOf(item));
        if (outcome.type === 'error') throw new Error(outcome.stack);
        if (outcome.type === 'result') onDone(item, outcome);
        else onDone(item, { lost: `the process that ran it ended with ${outcome.cause}` });
      }
    } finally {
      worker.kill();
    }
  };
  const workerCount = Math.min(items.length, availableParallelism());
  await Promise.all(Array.from({ length: workerCount }, drainQueue));
}
