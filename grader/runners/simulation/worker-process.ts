/**
 * The pool's side of one worker: it starts the process, kills it at a memory or time limit, and
 * reports why it exited.
 */
import { type ChildProcess, fork } from 'node:child_process';
import { availableParallelism } from 'node:os';
import { CPU_GRACE_MS, CpuBudget, cpuMsOf } from '../../os/cpu-budget.ts';
import { hasOwnProcessGroup, type Isolation, nodeOptions } from '../../os/isolation.ts';
import { dieWithParentPrefix } from '../../os/orphans.ts';
import { WORKER_FILE } from '../../os/paths.ts';
import { memoryGaugeOf } from '../../os/process-memory.ts';
import { SIMULATION_FLAGS } from '../../realm/flags.ts';
import type { WorkerJob } from './jobs.ts';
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
/**
 * Matches what V8 prints when it runs out of memory. The exit signal is not enough to tell, because
 * a failed assertion in Node aborts with the same one.
 */
const OUT_OF_MEMORY_TEXT = /out of memory|invalid size error|Fatal process OOM/i;
const STDERR_CHARS_MAX = 16_384;

export interface ProcessHostOptions {
  /** @default one for each core */
  readonly jobs?: number | undefined;
  readonly isolation?: Isolation | undefined;
}

/** Runs the workers of a pool in processes, each of which loads this submission. */
export function createProcessHost(openJob: OpenJob, options: ProcessHostOptions): WorkerHost {
  const { jobs, isolation = 'home' } = options;
  return {
    workersMax: Math.max(1, jobs || availableParallelism()),
    advice: 'try: lab doctor',
    start: (listeners) => new WorkerProcess(openJob, isolation, listeners),
  };
}

/** These are killed on exit, because Ctrl-C does not reach other process groups. */
const liveWorkers = new Set<WorkerProcess>();
process.on('exit', () => {
  for (const worker of liveWorkers) worker.kill();
});

class WorkerProcess implements WorkerHandle {
  readonly #child: ChildProcess;
  readonly #isolation: Isolation;
  readonly #residentBytes: () => number;
  #seedBudget = new CpuBudget(SEED_CPU_MS);
  #runBudget: CpuBudget | undefined = new CpuBudget(OPEN_CPU_MS);
  #killReason: WorkerCrash | undefined;
  #stderr = '';

  constructor(openJob: OpenJob, isolation: Isolation, { onResponse, onCrash }: WorkerListeners) {
    this.#isolation = isolation;
    this.#child = forkWorker(openJob, isolation);
    this.#residentBytes = memoryGaugeOf(this.#child.pid);
    liveWorkers.add(this);
    this.#child.on('exit', () => liveWorkers.delete(this));
    this.#child.stderr?.setEncoding('utf8').on('data', (text: string) => {
      this.#stderr = (this.#stderr + text).slice(-STDERR_CHARS_MAX);
      if (process.env.DEBUG) process.stderr.write(text);
    });
    this.#child.on('message', ({ peakRssBytes, ...response }: WorkerResponseWithRss) => {
      if (peakRssBytes > RSS_BYTES_MAX) {
        this.#killReason ??= RSS_LIMIT_CRASH;
        this.kill();
        return;
      }
      if (response.type === 'begin') this.#seedBudget = new CpuBudget(SEED_CPU_MS);
      if (response.type === 'attempt')
        this.#runBudget = new CpuBudget(response.allowedMs + CPU_GRACE_MS);
      onResponse(response);
    });
    this.#child.on('close', (code, signal) => onCrash(this.#crashOf(signal ?? `code ${code}`)));
    this.#child.on('error', ({ message }) => {
      this.kill();
      onCrash(this.#crashOf(message));
    });
    this.#child.send({ ...openJob, remote: isolation === 'official' } satisfies OpenJob);
  }

  send(job: WorkerJob): void {
    this.#seedBudget = new CpuBudget(SEED_CPU_MS);
    this.#runBudget = undefined;
    this.#child.send(job);
  }

  checkLimits(): void {
    if (this.#killReason !== undefined) return;
    this.#killReason = this.#exceededLimit();
    if (this.#killReason !== undefined) this.kill();
  }

  kill(): void {
    const { pid } = this.#child;
    if (pid !== undefined && hasOwnProcessGroup(this.#isolation)) {
      try {
        process.kill(-pid, 'SIGKILL');
        return;
      } catch {
        // The worker is not yet the leader of its process group, or has already exited.
      }
    }
    this.#child.kill('SIGKILL');
  }

  #exceededLimit(): WorkerCrash | undefined {
    if (this.#residentBytes() > RSS_BYTES_MAX) return RSS_LIMIT_CRASH;
    const cpuMs = cpuMsOf(this.#child.pid);
    if (this.#runBudget?.isExhausted(cpuMs) || this.#seedBudget.isExhausted(cpuMs))
      return HANG_CRASH;
    if (!this.#seedBudget.isStalled()) return undefined;
    return { cause: 'a kill, as one seed made no progress for a long time' };
  }

  #crashOf(cause: string): WorkerCrash {
    if (this.#killReason !== undefined) return this.#killReason;
    return OUT_OF_MEMORY_TEXT.test(this.#stderr) ? outOfMemory(HEAP_MB_MAX) : { cause };
  }
}

const outOfMemory = (megabytes: number): WorkerCrash => ({
  limit: { ...OUT_OF_MEMORY, evidence: `the run needed more than ${megabytes} MB and was ended` },
});

const RSS_LIMIT_CRASH = outOfMemory(RSS_BYTES_MAX / 1024 / 1024);

const HANG_CRASH: WorkerCrash = {
  limit: {
    ...ENDLESS_LOOP,
    evidence: 'a run did not return, not even when it was cut off, and its process was ended',
  },
};

function forkWorker({ definition }: OpenJob, isolation: Isolation): ChildProcess {
  const [execPath = '', ...wrapperArgs] = [...dieWithParentPrefix(), process.execPath];
  return fork(WORKER_FILE, [], {
    execPath,
    execArgv: [
      ...wrapperArgs,
      DISALLOW_EVAL,
      `--max-old-space-size=${HEAP_MB_MAX}`,
      ...SIMULATION_FLAGS,
      '--no-warnings',
      ...nodeOptions(isolation, definition),
    ],
    detached: hasOwnProcessGroup(isolation),
    env: { TZ: 'UTC', LC_ALL: 'C', PATH: process.env.PATH ?? '' },
    stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
    serialization: 'json',
  });
}
