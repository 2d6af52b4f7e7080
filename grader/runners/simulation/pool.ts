/**
 * A pool of workers. Each loads the whole submission, and a job goes to any idle worker.
 * If a worker dies or hits a limit, only the seed that it was running is affected, and
 * `retry-policy.ts` decides whether a new worker tries it again.
 */
import type { QuestionSheet } from '../../questions/sheet.ts';
import {
  type Finding,
  isCutOff,
  type SeedResult,
  type ShrinkResult,
} from '../../results/report.ts';
import type { Runner } from '../runner.ts';
import type { ExplainJob, RunJob, ShrinkJob, WorkerJob, WorkerResponse } from './jobs.ts';
import { RetryPolicy, type SeedOutcome } from './retry-policy.ts';
import { ENDLESS_LOOP } from './runaways.ts';

/** Where the workers of a pool run: in processes (`worker-process.ts`), or in a browser. */
export interface WorkerHost {
  readonly workersMax: number;
  /** What a user can do if no worker starts. */
  readonly advice: string;
  /** Starts a worker that loads the submission, and then answers that it is ready. */
  start(listeners: WorkerListeners): WorkerHandle;
}

export interface WorkerListeners {
  readonly onAnswer: (answer: WorkerResponse) => void;
  readonly onCrash: (crash: WorkerCrash) => void;
}

export interface WorkerHandle {
  send(job: WorkerJob): void;
  /** Kills the worker if it is over a limit. It is called at each poll while the worker is busy. */
  checkLimits?(): void;
  kill(): void;
}

/** Why a worker has ended: at a limit, or for a reason that says nothing about the submission. */
export type WorkerCrash =
  | { readonly limit: Omit<Finding, 'atMs'> }
  | { readonly limit?: undefined; readonly cause: string };

const POLL_INTERVAL_MS = 100;
/** The waiting jobs are given up once more workers than this have died before they were ready. */
const START_FAILURES_MAX = 3;

type TaskResult =
  | { readonly type: 'seeds'; readonly results: readonly SeedResult[] }
  | { readonly type: 'shrunk'; readonly shrunk: ShrinkResult | undefined }
  | { readonly type: 'sheet'; readonly sheet: QuestionSheet }
  /** The worker died. */
  | { readonly type: 'nothing' };

interface Task {
  /** The seeds of a job that runs them are those that have no result yet. */
  job: WorkerJob;
  readonly results: SeedResult[];
  /** The outcomes of the current seed in other workers. */
  earlier: readonly SeedOutcome[];
  readonly onSeed: (result: SeedResult) => void;
  readonly resolve: (outcome: TaskResult) => void;
}

interface Worker {
  readonly handle: WorkerHandle;
  /** A worker that was started for a task holds it before it is ready. */
  task: Task | undefined;
  isReady: boolean;
}

export class WorkerPool implements Runner {
  readonly #host: WorkerHost;
  readonly #workers = new Set<Worker>();
  readonly #waiting: Task[] = [];
  readonly #retryPolicy = new RetryPolicy();
  /** The runs that have failed with an endless loop, as `A1 7`. */
  readonly #endlessRuns = new Set<string>();
  readonly #timer: NodeJS.Timeout;
  #closed = false;
  #nextJob = 1;
  #startFailures = 0;

  constructor(host: WorkerHost) {
    this.#host = host;
    this.#timer = setInterval(() => this.#checkLimits(), POLL_INTERVAL_MS);
  }

  runSeeds(
    scenario: string,
    seeds: readonly number[],
    options: { checkTwice: boolean; onSeed: (result: SeedResult) => void },
  ): Promise<readonly SeedResult[]> {
    const { checkTwice, onSeed } = options;
    const job: RunJob = { type: 'run', job: this.#nextJob++, scenario, seeds, checkTwice };
    return this.#enqueue(job, onSeed).then((o) => (o.type === 'seeds' ? o.results : []));
  }

  shrink(scenario: string, seed: number, budget?: number): Promise<ShrinkResult | undefined> {
    const job: ShrinkJob = {
      type: 'shrink',
      job: this.#nextJob++,
      scenario,
      seed,
      isKnownToLoop: this.#endlessRuns.has(`${scenario} ${seed}`),
      ...(budget === undefined ? {} : { budget }),
    };
    return this.#enqueue(job, () => {}).then((o) => (o.type === 'shrunk' ? o.shrunk : undefined));
  }

  /** Builds the lab's questions. Resolves to undefined if two workers died of it. */
  async explain(writeUp?: string): Promise<QuestionSheet | undefined> {
    const attempt = async () => {
      const job: ExplainJob = {
        type: 'explain',
        job: this.#nextJob++,
        ...(writeUp === undefined ? {} : { writeUp }),
      };
      const outcome = await this.#enqueue(job, () => {});
      return outcome.type === 'sheet' ? outcome.sheet : undefined;
    };
    return (await attempt()) ?? attempt();
  }

  /** Kills all workers immediately. */
  close(): void {
    this.#closed = true;
    clearInterval(this.#timer);
    for (const { handle } of this.#workers) handle.kill();
    this.#workers.clear();
  }

  #enqueue(job: Task['job'], onSeed: Task['onSeed']): Promise<TaskResult> {
    return new Promise((resolve) => {
      const task = { job, results: [], earlier: [], onSeed, resolve };
      // Shrinking goes first, because the user is waiting to read about a failure.
      if (job.type === 'shrink') this.#waiting.splice(this.#countWaitingShrinks(), 0, task);
      else this.#waiting.push(task);
      this.#dispatch();
    });
  }

  #countWaitingShrinks(): number {
    return this.#waiting.filter(({ job }) => job.type === 'shrink').length;
  }

  #dispatch(): void {
    if (this.#closed) return;
    for (const worker of this.#workers) {
      if (!worker.isReady || worker.task !== undefined) continue;
      worker.task = this.#waiting.shift();
      this.#sendTask(worker);
    }
    const starting = [...this.#workers].filter((w) => !w.isReady && w.task === undefined).length;
    let workersToStart = Math.min(
      this.#waiting.length - starting,
      this.#host.workersMax - this.#workers.size,
    );
    while (workersToStart-- > 0) this.#start();
  }

  #sendTask({ handle, task }: Worker): void {
    if (task === undefined) return;
    const usesExtendedLimits = task.earlier.length > 0 || this.#retryPolicy.needsExtendedLimits;
    handle.send({ ...task.job, usesExtendedLimits });
  }

  #start(task?: Task): void {
    const handle = this.#host.start({
      onAnswer: (answer) => this.#onAnswer(worker, answer),
      onCrash: (crash) => this.#onCrash(worker, crash),
    });
    const worker: Worker = { handle, task, isReady: false };
    this.#workers.add(worker);
  }

  #onAnswer(worker: Worker, answer: WorkerResponse): void {
    if (!this.#workers.has(worker)) return;
    const { task } = worker;
    if (answer.type === 'ready') {
      worker.isReady = true;
      this.#sendTask(worker);
    } else if (task === undefined || answer.job !== task.job.job) return;
    else if (answer.type === 'seed') {
      if (!this.#settleSeed(task, answer)) this.#replace(worker);
    } else if (answer.type !== 'begin' && answer.type !== 'attempt') {
      worker.task = undefined;
      task.resolve(answer.type === 'done' ? { type: 'seeds', results: task.results } : answer);
    }
    this.#dispatch();
  }

  /** Records the result of the current seed. Returns false if a new worker must try it first. */
  #settleSeed(task: Task, outcome: SeedOutcome): boolean {
    const { job, earlier } = task;
    if (job.type !== 'run') return true;
    const result = this.#retryPolicy.judge(outcome, earlier);
    task.earlier = result === undefined ? [...earlier, outcome] : [];
    if (result === undefined) return false;
    if (result.finding?.ruleId === ENDLESS_LOOP.ruleId)
      this.#endlessRuns.add(`${job.scenario} ${result.seed}`);
    task.job = { ...job, seeds: isCutOff(result) ? [] : job.seeds.slice(1), checkTwice: false };
    task.results.push(result);
    task.onSeed(result);
    return true;
  }

  /** Hands the task of a worker to a new one. */
  #replace(worker: Worker): void {
    this.#workers.delete(worker);
    worker.handle.kill();
    this.#start(worker.task);
  }

  #onCrash(worker: Worker, crash: WorkerCrash): void {
    if (!this.#workers.delete(worker)) return;
    const { task } = worker;
    if (!worker.isReady) this.#onStartFailure(task, crash);
    else if (task?.job.type === 'run') this.#continueSeeds(task, task.job.seeds, crash);
    else task?.resolve({ type: 'nothing' });
    this.#dispatch();
  }

  /** Goes on with the seeds of a task whose worker has died. */
  #continueSeeds(task: Task, [seed, ...rest]: readonly number[], crash: WorkerCrash): void {
    if (seed !== undefined) {
      const result = resultOfCrash(seed, crash);
      const isSettled = this.#settleSeed(task, { result, isCrash: true });
      if (!isSettled || (rest.length > 0 && !isCutOff(result))) {
        this.#start(task);
        return;
      }
    }
    task.resolve({ type: 'seeds', results: task.results });
  }

  #onStartFailure(task: Task | undefined, crash: WorkerCrash): void {
    if (task !== undefined) this.#waiting.unshift(task);
    if (++this.#startFailures <= START_FAILURES_MAX) return;
    const cause = crash.limit ? crash.limit.evidence : crash.cause;
    const undecided = `no worker process could be started (${cause}); ${this.#host.advice}`;
    for (const { job, results, onSeed, resolve } of this.#waiting.splice(0)) {
      if (job.type !== 'run') {
        resolve({ type: 'nothing' });
        continue;
      }
      const result: SeedResult = {
        ...NO_RUN,
        seed: job.seeds[0] ?? 0,
        verdict: 'undecided',
        undecided,
      };
      onSeed(result);
      resolve({ type: 'seeds', results: [...results, result] });
    }
  }

  #checkLimits(): void {
    for (const { handle, isReady, task } of this.#workers)
      if (!isReady || task !== undefined) handle.checkLimits?.();
  }
}

const NO_RUN = { traceHash: '', virtualMs: 0, events: 0 };

function resultOfCrash(seed: number, crash: WorkerCrash): SeedResult {
  if (crash.limit)
    return { ...NO_RUN, seed, verdict: 'failed', finding: { ...crash.limit, atMs: 0 } };
  const undecided = `a worker process ended with ${crash.cause}`;
  return { ...NO_RUN, seed, verdict: 'undecided', undecided };
}
