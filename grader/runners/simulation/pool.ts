/**
 * A pool of workers. Each loads the whole submission, and an idle worker gets the job of the lowest rank.
 * If a worker dies or hits a limit, only the seed that it was running is affected, and
 * `retry-policy.ts` decides whether a new worker tries it again.
 */
import type { Quiz, QuizRequest } from '../../questions/quiz.ts';
import type { QuestionSheet, StoredExplanation } from '../../questions/sheet.ts';
import {
  type Finding,
  isRunaway,
  type SeedResult,
  type ShrinkResult,
} from '../../results/report.ts';
import { type Runner, type SeedRunOptions, WORKER_ENDED } from '../runner.ts';
import type { ExplainJob, RunJob, ShrinkJob, WorkerJob, WorkerResponse } from './jobs.ts';
import { RetryPolicy, type SeedOutcome } from './retry-policy.ts';
import { ENDLESS_LOOP } from './runaway-findings.ts';

/** Where the workers of a pool run: in processes (`process-host.ts`), or in a browser. */
export interface WorkerHost {
  readonly workersMax: number;
  /** What a user can do if no worker starts. */
  readonly advice: string;
  /** Starts a worker that loads the submission, and then answers that it is ready. */
  start(listeners: WorkerListeners): WorkerHandle;
}

export interface WorkerListeners {
  readonly onResponse: (response: WorkerResponse) => void;
  readonly onCrash: (crash: WorkerCrash) => void;
}

export interface WorkerHandle {
  send(job: WorkerJob): void;
  /** Kills the worker if it is over a limit. It is called at each poll while the worker is busy. */
  checkLimits?(): void;
  kill(): void;
  /** Instead of `kill`, for an idle worker, which the host may keep for its next pool. */
  release?(): void;
}

/** Why a worker has ended: at a limit, or for a reason that says nothing about the submission. */
export type WorkerCrash =
  | { readonly limit: Omit<Finding, 'atMs'> }
  | { readonly limit?: undefined; readonly cause: string };

const POLL_INTERVAL_MS = 100;
/** Queued jobs are abandoned when more than this many workers have died during start-up. */
const START_FAILURES_MAX = 3;

type TaskResult =
  | { readonly type: 'seeds'; readonly results: readonly SeedResult[] }
  | { readonly type: 'shrunk'; readonly shrunk: ShrinkResult | undefined }
  | { readonly type: 'sheet'; readonly sheet: QuestionSheet }
  | { readonly type: 'quiz'; readonly quiz: Quiz }
  /** The worker died. */
  | { readonly type: 'nothing' };

interface Task {
  /** For a run job, `seeds` lists only those that have no result yet. */
  job: WorkerJob;
  readonly rank: number;
  readonly results: SeedResult[];
  /** The outcomes of the current seed in other workers. */
  earlierOutcomes: readonly SeedOutcome[];
  readonly onSeed: (result: SeedResult) => void;
  readonly signal: AbortSignal | undefined;
  readonly resolve: (outcome: TaskResult) => void;
}

interface Worker {
  readonly handle: WorkerHandle;
  /** The assigned task. A new worker may be assigned one before it is ready. */
  task: Task | undefined;
  isReady: boolean;
}

export class WorkerPool implements Runner {
  readonly #host: WorkerHost;
  readonly #workers = new Set<Worker>();
  readonly #taskQueue: Task[] = [];
  readonly #retryPolicy = new RetryPolicy();
  /** The runs that have failed with an endless loop, as `A1 7`. */
  readonly #endlessRuns = new Set<string>();
  readonly #timer: NodeJS.Timeout;
  #isClosed = false;
  #hasFailedRun = false;
  #nextJobId = 1;
  #startFailures = 0;

  constructor(host: WorkerHost) {
    this.#host = host;
    this.#timer = setInterval(() => this.#checkLimits(), POLL_INTERVAL_MS);
  }

  runSeeds(
    scenario: string,
    seeds: readonly number[],
    options: SeedRunOptions,
  ): Promise<readonly SeedResult[]> {
    const { shouldCheckDeterminism, failedEventsMax, onSeed, signal, rank } = options;
    const job: RunJob = {
      type: 'run',
      job: this.#nextJobId++,
      scenario,
      seeds,
      shouldCheckDeterminism,
      failedEventsMax,
    };
    return this.#enqueue(job, { rank, onSeed, signal }).then((outcome) =>
      outcome.type === 'seeds' ? outcome.results : [],
    );
  }

  shrink(scenario: string, seed: number, budget?: number): Promise<ShrinkResult | undefined> {
    const job: ShrinkJob = {
      type: 'shrink',
      job: this.#nextJobId++,
      scenario,
      seed,
      isKnownToLoop: this.#endlessRuns.has(`${scenario} ${seed}`),
      ...(budget === undefined ? {} : { budget }),
    };
    // Shrinking goes first, because the user is waiting to read about a failure.
    return this.#enqueue(job, { rank: -Infinity }).then((outcome) =>
      outcome.type === 'shrunk' ? outcome.shrunk : undefined,
    );
  }

  /** Builds the lab's questions. Resolves to undefined if the worker crashes twice. */
  async explain(stored: StoredExplanation): Promise<QuestionSheet | undefined> {
    const attempt = async () => {
      const job: ExplainJob = {
        type: 'explain',
        job: this.#nextJobId++,
        stored,
      };
      const outcome = await this.#enqueue(job);
      return outcome.type === 'sheet' ? outcome.sheet : undefined;
    };
    return (await attempt()) ?? attempt();
  }

  async quiz(request: QuizRequest): Promise<Quiz | undefined> {
    const job = { type: 'quiz', job: this.#nextJobId++, ...request } as const;
    const outcome = await this.#enqueue(job);
    return outcome.type === 'quiz' ? outcome.quiz : undefined;
  }

  /** Stops all work immediately. */
  close(): void {
    this.#isClosed = true;
    clearInterval(this.#timer);
    for (const { handle, isReady, task } of this.#workers)
      if (handle.release && isReady && task === undefined) handle.release();
      else handle.kill();
    this.#workers.clear();
  }

  #enqueue(
    job: Task['job'],
    { rank = 0, onSeed = () => {}, signal }: Partial<SeedRunOptions> = {},
  ): Promise<TaskResult> {
    return new Promise((resolve) => {
      const task = { job, rank, results: [], earlierOutcomes: [], onSeed, signal, resolve };
      const position = this.#taskQueue.findLastIndex((other) => other.rank <= rank) + 1;
      this.#taskQueue.splice(position, 0, task);
      this.#dispatch();
    });
  }

  #dispatch(): void {
    if (this.#isClosed) return;
    for (const worker of this.#workers) {
      if (!worker.isReady || worker.task !== undefined) continue;
      worker.task = this.#taskQueue.shift();
      this.#sendTask(worker);
    }
    const startingCount = [...this.#workers].filter(
      (worker) => !worker.isReady && worker.task === undefined,
    ).length;
    let workersToStart = Math.min(
      this.#taskQueue.length - startingCount,
      this.#host.workersMax - this.#workers.size,
    );
    while (workersToStart-- > 0) this.#startWorker();
  }

  #sendTask({ handle, task }: Worker): void {
    if (task === undefined) return;
    const usesExtendedLimits =
      task.earlierOutcomes.length > 0 || this.#retryPolicy.needsExtendedLimits;
    handle.send({ ...task.job, usesExtendedLimits });
  }

  #startWorker(task?: Task): void {
    const handle = this.#host.start({
      onResponse: (response) => this.#onResponse(worker, response),
      onCrash: (crash) => this.#onCrash(worker, crash),
    });
    const worker: Worker = { handle, task, isReady: false };
    this.#workers.add(worker);
  }

  #onResponse(worker: Worker, response: WorkerResponse): void {
    if (!this.#workers.has(worker)) return;
    const { task } = worker;
    if (response.type === 'ready') {
      worker.isReady = true;
      this.#sendTask(worker);
    } else if (task === undefined || response.job !== task.job.job) return;
    else if (response.type === 'seed') {
      if (!this.#settleSeed(task, response)) this.#replaceWorker(worker);
      else if (task.signal?.aborted) this.#cancelAbortedTasks();
    } else if (response.type !== 'begin' && response.type !== 'attempt') {
      worker.task = undefined;
      task.resolve(response.type === 'done' ? { type: 'seeds', results: task.results } : response);
      // This answer may lead to the shrinking of a failure, which should find the worker idle.
      if (this.#hasFailedRun) return void setTimeout(() => this.#dispatch());
    }
    this.#dispatch();
  }

  /** Records the result of the current seed. Returns false if a new worker must try it first. */
  #settleSeed(task: Task, outcome: SeedOutcome): boolean {
    const { job, earlierOutcomes } = task;
    if (job.type !== 'run' || task.signal?.aborted) return true;
    const result = this.#retryPolicy.finalResultOf(outcome, earlierOutcomes);
    task.earlierOutcomes = result === undefined ? [...earlierOutcomes, outcome] : [];
    if (result === undefined) return false;
    if (result.finding?.ruleId === ENDLESS_LOOP.ruleId)
      this.#endlessRuns.add(`${job.scenario} ${result.seed}`);
    task.job = {
      ...job,
      seeds: isRunaway(result) ? [] : job.seeds.slice(1),
      shouldCheckDeterminism: false,
    };
    this.#hasFailedRun ||= result.verdict === 'failed';
    task.results.push(result);
    task.onSeed(result);
    return true;
  }

  /**
   * Answers the tasks whose remaining seeds are not needed. A busy worker ends its job unheard, as
   * that takes less time than a new one needs to start and warm up.
   */
  #cancelAbortedTasks(): void {
    const waiting = this.#taskQueue.splice(0);
    this.#taskQueue.push(...waiting.filter(({ signal }) => !signal?.aborted));
    for (const task of [...waiting, ...this.#workers.values().map((worker) => worker.task)])
      if (task?.signal?.aborted) task.resolve({ type: 'seeds', results: task.results });
  }

  /** Hands the task of a worker to a new one. */
  #replaceWorker(worker: Worker): void {
    this.#workers.delete(worker);
    worker.handle.kill();
    this.#startWorker(worker.task);
  }

  #onCrash(worker: Worker, crash: WorkerCrash): void {
    if (!this.#workers.delete(worker)) return;
    const { task } = worker;
    if (!worker.isReady) this.#onStartFailure(task, crash);
    else if (task?.job.type === 'run') this.#continueSeeds(task, task.job.seeds, crash);
    else task?.resolve({ type: 'nothing' });
    this.#cancelAbortedTasks();
    this.#dispatch();
  }

  /** Resumes the seeds of a task whose worker has died. */
  #continueSeeds(task: Task, [seed, ...rest]: readonly number[], crash: WorkerCrash): void {
    if (seed !== undefined && !task.signal?.aborted) {
      const result = resultOfCrash(seed, crash);
      const isSettled = this.#settleSeed(task, { result, isCrash: true });
      if (!isSettled || (rest.length > 0 && !isRunaway(result) && !task.signal?.aborted)) {
        this.#startWorker(task);
        return;
      }
    }
    task.resolve({ type: 'seeds', results: task.results });
  }

  #onStartFailure(task: Task | undefined, crash: WorkerCrash): void {
    if (task !== undefined) this.#taskQueue.unshift(task);
    if (++this.#startFailures <= START_FAILURES_MAX) return;
    const cause = crash.limit ? crash.limit.evidence : crash.cause;
    const undecided = `no worker process could be started (${cause}); ${this.#host.advice}`;
    for (const { job, results, onSeed, resolve } of this.#taskQueue.splice(0)) {
      if (job.type !== 'run') {
        resolve({ type: 'nothing' });
        continue;
      }
      const result: SeedResult = {
        ...EMPTY_RUN_STATS,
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

const EMPTY_RUN_STATS = { traceHash: '', virtualMs: 0, events: 0 };

function resultOfCrash(seed: number, crash: WorkerCrash): SeedResult {
  if (crash.limit)
    return { ...EMPTY_RUN_STATS, seed, verdict: 'failed', finding: { ...crash.limit, atMs: 0 } };
  const undecided = `${WORKER_ENDED} ${crash.cause}`;
  return { ...EMPTY_RUN_STATS, seed, verdict: 'undecided', undecided };
}
