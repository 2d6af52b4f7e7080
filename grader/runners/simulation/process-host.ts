/**
 * The workers of a pool as processes: their isolation, their limits, and what the end of one says
 * about the submission.
 */
import { availableParallelism } from 'node:os';
import { inForeignWords } from '../../lab/language-wording.ts';
import { CPU_GRACE_MS, CpuBudget } from '../../os/cpu-budget.ts';
import { hasOwnProcessGroup, type Isolation, nodeOptions } from '../../os/isolation.ts';
import { WORKER_FILE } from '../../os/paths.ts';
import { graderFiles } from '../../os/program-files.ts';
import { whyNoSandbox } from '../../os/sandbox.ts';
import {
  CPU_LIMIT_EXCEEDED,
  type ProcessListeners,
  type ProcessOptions,
  OUT_OF_MEMORY as RSS_LIMIT_EXCEEDED,
  WorkerProcess,
} from '../../os/worker-process.ts';
import { SIMULATION_FLAGS } from '../../realm/flags.ts';
import { sanitizeLine } from '../../results/sanitize.ts';
import type { WorkerCrash, WorkerHandle, WorkerHost, WorkerListeners } from './pool.ts';
import { ENDLESS_LOOP, OUT_OF_MEMORY } from './runaway-findings.ts';
import type { OpenJob, WorkerResponseWithRss } from './worker.ts';

/** A worker that uses more memory than this is killed. */
export const RSS_BYTES_MAX = 700 * 1024 * 1024;
const HEAP_MB_MAX = 400;
/** A submission that gets hold of a host error must not be able to compile code through it. */
const DISALLOW_EVAL = '--disallow-code-generation-from-strings';
/** The CPU limit for loading the lab and the submission, which takes a fraction of a second. */
const OPEN_CPU_MS = 20_000;
/** The CPU limit per seed, for hangs that no other check detects. It also bounds stalls. */
const SEED_CPU_MS = 600_000;
const STALLED = 'a kill, as one seed made no progress for a long time';
/**
 * Matches what V8 prints when it runs out of memory. The exit signal is not enough to tell, because
 * a failed assertion in Node aborts with the same one.
 */
const OUT_OF_MEMORY_TEXT = /out of memory|invalid size error|Fatal process OOM/i;
/** The first line of an error. Its stack is not shown, as it names the files of the grader. */
const ERROR_LINE = /^\w*Error\b.*/gm;
const ERROR_CHARS_MAX = 200;

export interface ProcessHostOptions {
  /** @default one for each core */
  readonly jobs?: number | undefined;
  readonly isolation?: Isolation | undefined;
}

/** Runs the workers of a pool in processes, each of which loads this submission. */
export function createProcessHost(openJob: OpenJob, options: ProcessHostOptions): WorkerHost {
  const { jobs, isolation = 'home' } = options;
  return {
    workersMax: workerCountOf(jobs),
    advice: 'try: lab doctor',
    start: (listeners) => startWorker(openJob, isolation, listeners),
  };
}

const workerCountOf = (jobs?: number) => Math.max(1, jobs || availableParallelism());

/** Idle workers of the level `home`, the one that ran last at the end. */
let spares: WorkerProcess<WorkerResponseWithRss>[] | undefined;
/** A single step seldom has work for more. */
const EARLY_WORKERS_MAX = 2;
const NOBODY = { onMessage() {}, onEnd() {} };

/**
 * Starts workers for the gradings to come, and keeps them from one to the next until the result is
 * disposed. A worker that has started, and compiled the simulator, answers a save at once. Only
 * gradings at `home` use them, so no student's code meets what another's has left.
 */
export function keepWorkersReady(jobs?: number): Disposable {
  const start = () => new WorkerProcess<WorkerResponseWithRss>(processOptionsOf('home'), NOBODY);
  const workers = Array.from({ length: Math.min(workerCountOf(jobs), EARLY_WORKERS_MAX) }, start);
  spares = workers;
  return {
    [Symbol.dispose]() {
      spares = undefined;
      for (const worker of workers) worker.kill();
    },
  };
}

function startWorker(
  openJob: OpenJob,
  isolation: Isolation,
  { onResponse, onCrash }: WorkerListeners,
): WorkerHandle {
  let seedBudget = new CpuBudget(SEED_CPU_MS);
  let runBudget: CpuBudget | undefined = new CpuBudget(OPEN_CPU_MS);
  let isReusable = isolation === 'home' && openJob.loaded.foreign === undefined;
  const listeners: ProcessListeners<WorkerResponseWithRss> = {
    onMessage({ peakRssBytes, ...response }) {
      // A worker that has grown would leave the next submission too little.
      if (peakRssBytes > RSS_BYTES_MAX / 2) isReusable = false;
      if (peakRssBytes > RSS_BYTES_MAX) {
        worker.kill(RSS_LIMIT_EXCEEDED);
        return;
      }
      if (response.type === 'begin') seedBudget = new CpuBudget(SEED_CPU_MS);
      if (response.type === 'attempt') runBudget = new CpuBudget(response.allowedMs + CPU_GRACE_MS);
      onResponse(response);
    },
    onEnd(cause, stderr) {
      const crash = crashOf(cause, stderr);
      onCrash(
        crash.limit && openJob.loaded.foreign ? { limit: inForeignWords(crash.limit) } : crash,
      );
    },
  };
  const spare = isolation === 'home' ? spares?.pop() : undefined;
  const worker = spare?.isAlive
    ? spare.handOver(listeners)
    : new WorkerProcess(processOptionsOf(isolation, openJob.definition), listeners);
  worker.send({ ...openJob, remote: isolation === 'official' } satisfies OpenJob);
  return {
    send(job) {
      seedBudget = new CpuBudget(SEED_CPU_MS);
      runBudget = undefined;
      worker.send(job);
    },
    checkLimits() {
      worker.checkLimits(runBudget, seedBudget);
      if (seedBudget.isStalled()) worker.kill(STALLED);
    },
    kill: () => worker.kill(),
    release() {
      if (isReusable && spares) spares.push(worker.handOver(NOBODY));
      else worker.kill();
    },
  };
}

function crashOf(cause: string, stderr: string): WorkerCrash {
  if (cause === RSS_LIMIT_EXCEEDED) return outOfMemory(RSS_BYTES_MAX / 1024 / 1024);
  if (cause === CPU_LIMIT_EXCEEDED) return HANG_CRASH;
  if (cause === STALLED) return { cause };
  if (OUT_OF_MEMORY_TEXT.test(stderr)) return outOfMemory(HEAP_MB_MAX);
  const error = stderr.match(ERROR_LINE)?.at(-1);
  return { cause: error ? `${cause}: ${sanitizeLine(error, ERROR_CHARS_MAX)}` : cause };
}

const outOfMemory = (megabytes: number): WorkerCrash => ({
  limit: { ...OUT_OF_MEMORY, evidence: `the run needed more than ${megabytes} MB and was ended` },
});

const HANG_CRASH: WorkerCrash = {
  limit: {
    ...ENDLESS_LOOP,
    evidence: 'a run did not return, not even when it was cut off, and its process was ended',
  },
};

function processOptionsOf(isolation: Isolation, definition?: string): ProcessOptions {
  // With `official` the nodes are not in the worker, and each has a sandbox of its own.
  const files = isolation === 'course' && whyNoSandbox() === undefined ? graderFiles() : undefined;
  const labFiles = definition === undefined ? [] : [definition];
  return {
    file: WORKER_FILE,
    sandbox: files && { ...files, readable: [...files.readable, ...labFiles] },
    execArgv: [
      DISALLOW_EVAL,
      `--max-old-space-size=${HEAP_MB_MAX}`,
      ...SIMULATION_FLAGS,
      '--no-warnings',
      ...nodeOptions(isolation, definition),
    ],
    detached: hasOwnProcessGroup(isolation),
    env: { TZ: 'UTC', LC_ALL: 'C', PATH: process.env.PATH ?? '' },
    stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
    rssBytesMax: RSS_BYTES_MAX,
    diesWithParent: true,
  };
}
