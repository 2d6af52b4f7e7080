/**
 * The pool's side of one worker: it starts the process, kills it at a limit of memory or time, and
 * tells why it has ended.
 */
import { type ChildProcess, fork } from 'node:child_process';
import { availableParallelism } from 'node:os';
import { CpuBudget, cpuMsOf, STUCK_CPU_MS } from '../../os/cpu-budget.ts';
import { hasOwnProcessGroup, type Isolation, nodeOptions } from '../../os/isolation.ts';
import { dieWithParentPrefix } from '../../os/orphans.ts';
import { WORKER_FILE } from '../../os/paths.ts';
import { memoryGaugeOf } from '../../os/process-memory.ts';
import { SIMULATION_FLAGS } from '../../realm/flags.ts';
import type { WorkerJob } from './jobs.ts';
import type { Death, WorkerHandle, WorkerHost, WorkerListeners } from './pool.ts';
import { ENDLESS_LOOP, OUT_OF_MEMORY } from './runaways.ts';
import type { MeasuredAnswer, OpenJob } from './worker.ts';

/** A worker that uses more memory than this is killed. */
export const RSS_BYTES_MAX = 700 * 1024 * 1024;
const HEAP_MB_MAX = 400;
/** A submission that gets hold of a host error must not be able to compile code through it. */
const DISALLOW_EVAL = '--disallow-code-generation-from-strings';
/** The CPU limit for loading the lab and the submission, which takes a fraction of a second. */
const OPEN_CPU_MS = 20_000;
/** The real-time limit per seed, for hangs that no other check detects. */
const SEED_TIMEOUT_MS = 600_000;
/** V8's last words at a limit of memory. A failed assertion in Node aborts with the same signal. */
const OUT_OF_MEMORY_TEXT = /out of memory|invalid size error|Fatal process OOM/i;
const STDERR_CHARS_MAX = 16_384;

export interface ProcessHostOptions {
  /** @default one for each core */
  readonly jobs?: number | undefined;
  readonly isolation?: Isolation | undefined;
}

/** Runs the workers of a pool in processes, each of which loads this submission. */
export function processHost(open: OpenJob, options: ProcessHostOptions): WorkerHost {
  const { jobs, isolation = 'home' } = options;
  return {
    workersMax: Math.max(1, jobs || availableParallelism()),
    advice: 'try: lab doctor',
    start: (listeners) => new WorkerProcess(open, isolation, listeners),
  };
}

/** These are killed on exit, because Ctrl-C does not reach other process groups. */
const running = new Set<WorkerProcess>();
process.on('exit', () => {
  for (const worker of running) worker.kill();
});

class WorkerProcess implements WorkerHandle {
  readonly #child: ChildProcess;
  readonly #isolation: Isolation;
  readonly #residentBytes: () => number;
  #seed = new CpuBudget(SEED_TIMEOUT_MS);
  #run: CpuBudget | undefined = new CpuBudget(OPEN_CPU_MS);
  #killReason: Death | undefined;
  #stderr = '';

  constructor(open: OpenJob, isolation: Isolation, { onAnswer, onDeath }: WorkerListeners) {
    this.#isolation = isolation;
    this.#child = forkWorker(open, isolation);
    this.#residentBytes = memoryGaugeOf(this.#child.pid);
    running.add(this);
    this.#child.on('exit', () => running.delete(this));
    this.#child.stderr?.setEncoding('utf8').on('data', (text: string) => {
      this.#stderr = (this.#stderr + text).slice(-STDERR_CHARS_MAX);
      if (process.env.DEBUG) process.stderr.write(text);
    });
    this.#child.on('message', ({ peakRssBytes, ...answer }: MeasuredAnswer) => {
      if (peakRssBytes > RSS_BYTES_MAX) {
        this.#killReason ??= TOO_LARGE;
        this.kill();
        return;
      }
      if (answer.type === 'begin') this.#seed = new CpuBudget(SEED_TIMEOUT_MS);
      if (answer.type === 'attempt') this.#run = new CpuBudget(answer.allowedMs + STUCK_CPU_MS);
      onAnswer(answer);
    });
    this.#child.on('close', (code, signal) => onDeath(this.#deathBy(signal ?? `code ${code}`)));
    this.#child.on('error', ({ message }) => {
      this.kill();
      onDeath(this.#deathBy(message));
    });
    this.#child.send({ ...open, remote: isolation === 'official' } satisfies OpenJob);
  }

  send(job: WorkerJob): void {
    this.#seed = new CpuBudget(SEED_TIMEOUT_MS);
    this.#run = undefined;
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

  #exceededLimit(): Death | undefined {
    if (this.#residentBytes() > RSS_BYTES_MAX) return TOO_LARGE;
    const cpuMs = cpuMsOf(this.#child.pid);
    if (this.#run?.isUsedUp(cpuMs) || this.#seed.isUsedUp(cpuMs)) return HUNG;
    if (!this.#seed.isLongOverdue()) return undefined;
    return { cause: 'a kill, as one seed made no progress for a long time' };
  }

  #deathBy(cause: string): Death {
    if (this.#killReason !== undefined) return this.#killReason;
    return OUT_OF_MEMORY_TEXT.test(this.#stderr) ? outOfMemory(HEAP_MB_MAX) : { cause };
  }
}

const outOfMemory = (megabytes: number): Death => ({
  limit: { ...OUT_OF_MEMORY, evidence: `the run needed more than ${megabytes} MB and was ended` },
});

const TOO_LARGE = outOfMemory(RSS_BYTES_MAX / 1024 / 1024);

const HUNG: Death = {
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
