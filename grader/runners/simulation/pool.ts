/**
 * A pool of worker processes. Each loads the whole submission, and a job goes to any idle worker.
 * If a worker dies or exceeds its memory limit, only the seed that it was running is affected.
 */
import { type ChildProcess, fork } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { hasOwnProcessGroup, type Isolation, nodeOptions } from '../../os/isolation.ts';
import { dieWithParentPrefix } from '../../os/orphans.ts';
import { WORKER_FILE } from '../../os/paths.ts';
import type { QuestionSheet } from '../../questions/sheet.ts';
import { SIMULATION_FLAGS } from '../../realm/flags.ts';
import {
  type Finding,
  isCutOff,
  type SeedResult,
  type ShrinkResult,
} from '../../results/report.ts';
import type { Runner } from '../runner.ts';
import type { ExplainJob, OpenJob, RunJob, ShrinkJob, WorkerAnswer, WorkerJob } from './worker.ts';

/** A worker that uses more memory than this is killed. */
export const RSS_BYTES_MAX = 700 * 1024 * 1024;
const HEAP_MB_MAX = 400;
/** A submission that gets hold of a host error must not be able to compile code through it. */
const DISALLOW_EVAL = '--disallow-code-generation-from-strings';
/**
 * A worker interrupts endless loops itself, but some built-in functions cannot be interrupted. A
 * worker that exceeds its announced limit by this much CPU time is stuck in one.
 */
const STUCK_CPU_MS = 2000;
/** The CPU limit for loading the lab and the submission, which takes a fraction of a second. */
const OPEN_CPU_MS = 20_000;
/** The real-time limit per seed, for hangs that no other check detects. */
const SEED_TIMEOUT_MS = 600_000;
const POLL_INTERVAL_MS = 100;

export type TaskResult =
  | { readonly type: 'seeds'; readonly results: readonly SeedResult[] }
  | { readonly type: 'shrunk'; readonly shrunk: ShrinkResult | undefined }
  /** `sheet` is undefined if the worker died. */
  | { readonly type: 'sheet'; readonly sheet: QuestionSheet | undefined };

interface Task {
  readonly job: RunJob | ShrinkJob | ExplainJob;
  readonly results: SeedResult[];
  readonly onSeed: (result: SeedResult) => void;
  readonly resolve: (outcome: TaskResult) => void;
}

class Worker {
  readonly child: ChildProcess;
  task: Task | undefined;
  /** The seed that is being run. */
  seed = 0;
  #seedStartMs = 0;
  /** When the worker last announced a run, and the time limit that it announced. */
  #announcedAtMs = 0;
  #allowedMs = 0;
  /**
   * The worker's CPU time at the first poll after the announcement. Most runs end before that poll.
   */
  #cpuBeforeMs: number | undefined;
  ready = false;
  killReason: Omit<Finding, 'atMs'> | undefined;

  constructor(child: ChildProcess) {
    this.child = child;
    this.beginSeed();
    this.beginRun(OPEN_CPU_MS);
  }

  beginSeed(): void {
    this.#seedStartMs = Date.now();
    this.beginRun(Number.POSITIVE_INFINITY);
  }

  beginRun(allowedMs: number): void {
    this.#announcedAtMs = Date.now();
    this.#allowedMs = allowedMs;
    this.#cpuBeforeMs = undefined;
  }

  isHung(): boolean {
    const now = Date.now();
    if (now - this.#seedStartMs > SEED_TIMEOUT_MS) return true;
    const limitMs = this.#allowedMs + STUCK_CPU_MS;
    this.#cpuBeforeMs ??= cpuMs(this.child.pid);
    if (now - this.#announcedAtMs < limitMs) return false;
    const used = cpuMs(this.child.pid);
    return (
      used === undefined || this.#cpuBeforeMs === undefined || used - this.#cpuBeforeMs > limitMs
    );
  }
}

export class WorkerPool implements Runner {
  readonly #openJob: OpenJob;
  readonly #size: number;
  readonly #isolation: Isolation;
  readonly #workers = new Set<Worker>();
  readonly #waiting: Task[] = [];
  readonly #timer: NodeJS.Timeout;
  #closed = false;
  #nextJob = 1;
  #startFailures = 0;

  constructor(
    open: OpenJob,
    {
      jobs = availableParallelism(),
      isolation = 'home',
    }: { jobs?: number; isolation?: Isolation } = {},
  ) {
    this.#openJob = open;
    this.#isolation = isolation;
    this.#size = Math.max(1, jobs);
    this.#timer = setInterval(() => this.#checkLimits(), POLL_INTERVAL_MS);
    process.on('exit', this.#killAll);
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
      ...(budget === undefined ? {} : { budget }),
    };
    return this.#enqueue(job, () => {}).then((o) => (o.type === 'shrunk' ? o.shrunk : undefined));
  }

  /** Builds the lab's questions. Resolves to undefined if the worker died. */
  explain(writeUp?: string): Promise<QuestionSheet | undefined> {
    const job: ExplainJob = {
      type: 'explain',
      job: this.#nextJob++,
      ...(writeUp === undefined ? {} : { writeUp }),
    };
    return this.#enqueue(job, () => {}).then((o) => (o.type === 'sheet' ? o.sheet : undefined));
  }

  /** Kills all workers immediately. */
  close(): void {
    this.#closed = true;
    clearInterval(this.#timer);
    process.off('exit', this.#killAll);
    this.#killAll();
    this.#workers.clear();
  }

  /** Also runs on exit, because Ctrl-C does not reach other process groups. */
  readonly #killAll = (): void => {
    for (const { child } of this.#workers) this.#kill(child);
  };

  #kill(child: ChildProcess): void {
    if (child.pid !== undefined && hasOwnProcessGroup(this.#isolation)) {
      try {
        process.kill(-child.pid, 'SIGKILL');
        return;
      } catch {
        // The worker is not yet the leader of its process group, or has already exited.
      }
    }
    child.kill('SIGKILL');
  }

  #enqueue(job: Task['job'], onSeed: Task['onSeed']): Promise<TaskResult> {
    return new Promise((resolve) => {
      const task = { job, results: [], onSeed, resolve };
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
      if (worker.ready && worker.task === undefined) this.#assignTask(worker);
    }
    const starting = [...this.#workers].filter((w) => !w.ready).length;
    let workersToStart = Math.min(this.#waiting.length - starting, this.#size - this.#workers.size);
    while (workersToStart-- > 0) this.#start();
  }

  #assignTask(worker: Worker): void {
    const task = this.#waiting.shift();
    if (task === undefined) return;
    worker.task = task;
    worker.beginSeed();
    worker.child.send(task.job satisfies WorkerJob);
  }

  #start(): void {
    const [execPath = '', ...wrapperArgs] = [...dieWithParentPrefix(), process.execPath];
    const child = fork(WORKER_FILE, [], {
      execPath,
      execArgv: [
        ...wrapperArgs,
        DISALLOW_EVAL,
        `--max-old-space-size=${HEAP_MB_MAX}`,
        ...SIMULATION_FLAGS,
        '--no-warnings',
        ...nodeOptions(this.#isolation, this.#openJob.definition),
      ],
      detached: hasOwnProcessGroup(this.#isolation),
      env: { TZ: 'UTC', LC_ALL: 'C', PATH: process.env.PATH ?? '' },
      stdio: ['ignore', 'ignore', process.env.DEBUG ? 'inherit' : 'ignore', 'ipc'],
      serialization: 'json',
    });
    const worker = new Worker(child);
    this.#workers.add(worker);
    child.on('message', (answer: WorkerAnswer) => this.#onAnswer(worker, answer));
    child.on('exit', (code, signal) => this.#onExit(worker, code, signal));
    child.on('error', () => this.#onExit(worker, null, null));
    const remote = this.#isolation === 'official';
    child.send({ ...this.#openJob, ...(remote ? { remote } : {}) } satisfies WorkerJob);
  }

  #onAnswer(worker: Worker, answer: WorkerAnswer): void {
    const { task } = worker;
    if (answer.type === 'ready') worker.ready = true;
    else if (task === undefined || answer.job !== task.job.job) return;
    else if (answer.type === 'begin') {
      worker.seed = answer.seed;
      worker.beginSeed();
    } else if (answer.type === 'attempt') worker.beginRun(answer.allowedMs);
    else if (answer.type === 'seed') {
      task.results.push(answer.result);
      task.onSeed(answer.result);
    } else {
      worker.task = undefined;
      if (answer.type === 'shrunk' || answer.type === 'sheet') task.resolve(answer);
      else task.resolve({ type: 'seeds', results: task.results });
    }
    this.#dispatch();
  }

  /** Blames the death of a worker on its current seed, and requeues the remaining seeds. */
  #onExit(worker: Worker, code: number | null, signal: NodeJS.Signals | null): void {
    if (!this.#workers.delete(worker) || this.#closed) return;
    const { task } = worker;
    if (task === undefined) {
      if (!worker.ready && ++this.#startFailures > 3) {
        for (const waiting of this.#waiting.splice(0))
          this.#failUnstartedTask(waiting, code, signal);
      }
    } else if (task.job.type === 'shrink') task.resolve({ type: 'shrunk', shrunk: undefined });
    else if (task.job.type === 'explain') task.resolve({ type: 'sheet', sheet: undefined });
    else {
      const result = this.#resultOfDeath(worker, code, signal);
      task.results.push(result);
      task.onSeed(result);
      const { seeds } = task.job;
      const rest = seeds.slice(seeds.indexOf(worker.seed) + 1);
      if (rest.length === 0 || isCutOff(result))
        task.resolve({ type: 'seeds', results: task.results });
      else this.#waiting.unshift({ ...task, job: { ...task.job, seeds: rest } });
    }
    this.#dispatch();
  }

  #resultOfDeath(worker: Worker, code: number | null, signal: NodeJS.Signals | null): SeedResult {
    const base = { seed: worker.seed, traceHash: '', virtualMs: 0, events: 0 };
    const ranOutOfHeap = signal === 'SIGABRT' || code === 134;
    const finding = worker.killReason ?? (ranOutOfHeap ? OUT_OF_MEMORY : undefined);
    if (finding) return { ...base, verdict: 'failed', finding: { ...finding, atMs: 0 } };
    const cause = signal ?? `code ${code}`;
    return { ...base, verdict: 'undecided', undecided: `a worker process ended with ${cause}` };
  }

  #failUnstartedTask(task: Task, code: number | null, signal: NodeJS.Signals | null): void {
    if (task.job.type === 'explain') {
      task.resolve({ type: 'sheet', sheet: undefined });
      return;
    }
    const undecided = `no worker process could be started (${signal ?? `code ${code}`}); try: lab doctor`;
    const seed = task.job.type === 'run' ? (task.job.seeds[0] ?? 0) : task.job.seed;
    const result: SeedResult = {
      seed,
      verdict: 'undecided',
      undecided,
      traceHash: '',
      virtualMs: 0,
      events: 0,
    };
    task.onSeed(result);
    task.resolve({ type: 'seeds', results: [result] });
  }

  #checkLimits(): void {
    for (const worker of this.#workers) {
      const isIdle = worker.ready && worker.task === undefined;
      if (isIdle || worker.killReason !== undefined) continue;
      if (residentBytes(worker.child.pid) > RSS_BYTES_MAX) worker.killReason = OUT_OF_MEMORY;
      else if (worker.isHung()) worker.killReason = ENDLESS_LOOP;
      if (worker.killReason) this.#kill(worker.child);
    }
  }
}

const OUT_OF_MEMORY: Omit<Finding, 'atMs'> = {
  kind: 'runaway',
  ruleId: 'out-of-memory',
  rule: 'The nodes of a run must fit into memory',
  evidence: `the run needed more than ${RSS_BYTES_MAX / 1024 / 1024} MB and was ended`,
  lookAt: 'what grows with every event, and is never cut?',
};

const ENDLESS_LOOP: Omit<Finding, 'atMs'> = {
  kind: 'runaway',
  ruleId: 'endless-loop',
  rule: 'Code must return: a loop, or a chain of promises, never ended',
  evidence: 'a run did not return, not even when it was cut off, and its process was ended',
  lookAt: 'which loop waits for something that only another event could bring?',
};

/**
 * CPU time that a process has used, on Linux, in its 10 ms ticks; undefined where it cannot be
 * read.
 */
function cpuMs(pid: number | undefined): number | undefined {
  try {
    // The name of the program is in brackets, and may contain any character.
    const [, rest = ''] = readFileSync(`/proc/${pid}/stat`, 'utf8').split(/\) (?!.*\) )/s);
    const [user, system] = rest.split(' ').slice(11, 13);
    return (Number(user) + Number(system)) * 10;
  } catch {
    return undefined;
  }
}

/**
 * Resident memory of a process, on Linux; 0 where it cannot be read (the heap limit still holds).
 */
function residentBytes(pid: number | undefined): number {
  try {
    return Number(readFileSync(`/proc/${pid}/statm`, 'utf8').split(' ')[1]) * 4096;
  } catch {
    return 0;
  }
}
