/**
 * A worker thread that runs jobs under time and memory limits. A search that exceeds a limit cannot
 * be interrupted from within, but its thread can be terminated, and the caller lives on to report
 * it.
 *
 * The parent uses {@link WorkerThread}; the thread's entry point calls {@link serveThreadJobs}.
 */
import { parentPort, Worker } from 'node:worker_threads';
import { BYTES_PER_MB, startTimeout } from './limits.ts';

export interface ThreadOptions {
  /** The entry point. It must be compiled JavaScript. */
  readonly file: string;
  readonly workerData?: unknown;
  /** @default a copy of this process's environment */
  readonly env?: NodeJS.ProcessEnv;
  readonly heapMb: number;
  /** The part of the heap for new objects. @default what V8 chooses */
  readonly youngHeapMb?: number;
  readonly stackMb?: number;
  /** How much the process may grow during a job. Unlike `heapMb`, it covers typed arrays. */
  readonly rssGrowthMb?: number;
  /** Wall-clock time per job. */
  readonly timeoutMs?: number;
  /** CPU time per job. Unlike `timeoutMs`, it does not depend on the load of the machine. */
  readonly cpuMs?: number;
}

export type ThreadOutcome<Result> =
  | { readonly type: 'result'; readonly result: Result }
  | { readonly type: 'limit'; readonly limit: 'time' | 'cpu' | 'memory' }
  /** The job threw, or the thread exited without a result. */
  | { readonly type: 'error'; readonly error: Error }
  | { readonly type: 'closed' };

type ThreadMessage<Result, Event> =
  | { readonly type: 'result'; readonly result: Result }
  | { readonly type: 'event'; readonly event: Event };

const POLL_INTERVAL_MS = 100;

/** Node reports CPU time only for the whole process, so running jobs are charged equal shares. */
let runningJobs = 0;

/** Starts its thread for the first job, and again after any job that ended without a result. */
export class WorkerThread<Job, Result, Event = never> {
  readonly #options: ThreadOptions;
  #worker: Worker | undefined;
  #queue: Promise<unknown> = Promise.resolve();
  #isClosed = false;
  #runningJob:
    | { finish(outcome: ThreadOutcome<Result>): void; onEvent?(event: Event): void }
    | undefined;

  constructor(options: ThreadOptions) {
    this.#options = options;
  }

  /** Jobs run one at a time, in order. The limits of a job count from its start. */
  run(job: Job, onEvent?: (event: Event) => void): Promise<ThreadOutcome<Result>> {
    const outcome = this.#queue.then(() => this.#runNow(job, onEvent));
    this.#queue = outcome.catch(() => {});
    return outcome;
  }

  /** Terminates the thread. Running and queued jobs end as `closed`. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#terminate({ type: 'closed' });
    await this.#queue;
  }

  async #runNow(job: Job, onEvent?: (event: Event) => void): Promise<ThreadOutcome<Result>> {
    if (this.#isClosed) return { type: 'closed' };
    this.#worker ??= this.#start();
    this.#worker.postMessage(job);
    const stopEnforcing = this.#enforceLimits();
    runningJobs++;
    try {
      return await new Promise((finish) => {
        this.#runningJob = { finish, onEvent };
      });
    } finally {
      this.#runningJob = undefined;
      runningJobs--;
      stopEnforcing();
    }
  }

  /** Returns a function that cancels the timers. */
  #enforceLimits(): () => void {
    const { timeoutMs, cpuMs = Infinity, rssGrowthMb = Infinity } = this.#options;
    const timer = startTimeout(timeoutMs, () => this.#terminate({ type: 'limit', limit: 'time' }));
    const rssMaxBytes = process.memoryUsage.rss() + rssGrowthMb * BYTES_PER_MB;
    let lastUsage = process.cpuUsage();
    let usedMs = 0;
    const pollTimer = setInterval(() => {
      const { user, system } = process.cpuUsage(lastUsage);
      lastUsage = process.cpuUsage();
      usedMs += (user + system) / 1000 / runningJobs;
      if (usedMs > cpuMs) this.#terminate({ type: 'limit', limit: 'cpu' });
      else if (process.memoryUsage.rss() > rssMaxBytes)
        this.#terminate({ type: 'limit', limit: 'memory' });
    }, POLL_INTERVAL_MS);
    return () => {
      clearTimeout(timer);
      clearInterval(pollTimer);
    };
  }

  #start(): Worker {
    const { file, workerData, env, heapMb, youngHeapMb, stackMb } = this.#options;
    const resourceLimits = {
      maxOldGenerationSizeMb: heapMb,
      maxYoungGenerationSizeMb: youngHeapMb,
      stackSizeMb: stackMb,
    };
    const worker = new Worker(file, { workerData, env, resourceLimits });
    // A terminated thread may still emit events. They must not end the job of its successor.
    const isCurrent = () => this.#worker === worker;
    worker.on('message', (message: ThreadMessage<Result, Event>) => {
      if (!isCurrent()) return;
      if (message.type === 'event') this.#runningJob?.onEvent?.(message.event);
      else this.#runningJob?.finish(message);
    });
    worker.on('error', (error: NodeJS.ErrnoException) => {
      if (!isCurrent()) return;
      const isOutOfMemory = error.code === 'ERR_WORKER_OUT_OF_MEMORY';
      this.#terminate(
        isOutOfMemory ? { type: 'limit', limit: 'memory' } : { type: 'error', error },
      );
    });
    worker.on('exit', (code) => {
      if (!isCurrent()) return;
      this.#terminate({ type: 'error', error: new Error(`the thread exited with code ${code}`) });
    });
    return worker;
  }

  #terminate(outcome: ThreadOutcome<Result>): void {
    void this.#worker?.terminate();
    this.#worker = undefined;
    this.#runningJob?.finish(outcome);
  }
}

/** Runs a single job in a new thread. @throws {Error} what the job threw */
export async function runInThread<Job, Result, Event = never>(
  options: ThreadOptions,
  job: Job,
  onEvent?: (event: Event) => void,
): Promise<Extract<ThreadOutcome<Result>, { type: 'result' | 'limit' }>> {
  const thread = new WorkerThread<Job, Result, Event>(options);
  const outcome = await thread.run(job, onEvent).finally(() => thread.close());
  if (outcome.type === 'result' || outcome.type === 'limit') return outcome;
  throw outcome.type === 'error' ? outcome.error : new Error('the thread was closed');
}

/** Answers the jobs of a {@link WorkerThread}. `emit` sends an event while a job is running. */
export function serveThreadJobs<Job, Result, Event = never>(
  handleJob: (job: Job, emit: (event: Event) => void) => Result | Promise<Result>,
): void {
  const post = (message: ThreadMessage<Result, Event>) => parentPort?.postMessage(message);
  parentPort?.on('message', async (job: Job) => {
    const result = await handleJob(job, (event) => post({ type: 'event', event }));
    post({ type: 'result', result });
  });
}
