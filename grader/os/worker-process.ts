/**
 * A child process that runs jobs and is restarted when it dies, so that a crash costs only the job
 * that caused it. An idle child does not keep its parent alive, and exits when the parent does.
 *
 * The parent uses {@link WorkerProcess}; the child's entry point calls {@link serveProcessJobs}.
 */
import { type ChildProcess, type ForkOptions, fork, type Serializable } from 'node:child_process';
import { CPU_GRACE_MS, CpuBudget, cpuMsOf } from './cpu-budget.ts';
import { memoryGaugeOf } from './process-memory.ts';

/** The `cause` of a child that was killed at `rssBytesMax`. */
export const OUT_OF_MEMORY = 'too much memory';
/** The `cause` of a child that was killed for exceeding the time limit that it had announced. */
export const CPU_LIMIT_EXCEEDED = 'too much CPU time';
const POLL_INTERVAL_MS = 50;

export interface ProcessOptions
  extends Pick<ForkOptions, 'execArgv' | 'env' | 'stdio' | 'detached'> {
  /** The entry point. It must be compiled JavaScript. */
  readonly file: string;
  /**
   * Seconds to wait for the child to start, and for each job. They are counted as timer ticks, so
   * the time during which the machine sleeps does not count. @default no limit
   */
  readonly timeoutSeconds?: number;
  /** The child is killed when it has more resident memory. @default no limit */
  readonly rssBytesMax?: number;
}

export type ProcessOutcome<Result> =
  | { readonly type: 'result'; readonly result: Result }
  /** The job threw. The child survives this. */
  | { readonly type: 'error'; readonly stack: string }
  | ProcessLost;

/** The child died or timed out, and has been killed. */
interface ProcessLost {
  readonly type: 'lost';
  readonly during: 'start' | 'job';
  /** Such as `SIGKILL`, `code 1` or `a timeout`. */
  readonly cause: string;
}

type ChildMessage<Result> =
  | { readonly type: 'ready' }
  | Exclude<ProcessOutcome<Result>, ProcessLost>;

interface CpuBudgetMessage {
  readonly type: 'cpu-budget';
  readonly allowedMs: number;
}

/** Tells the parent that the job will end, or set a new budget, within this much CPU time. */
export type SetCpuBudget = (allowedMs: number) => void;

export class WorkerProcess<Job extends Serializable, Result> {
  readonly #options: ProcessOptions;
  #child: ChildProcess | undefined;
  #queue: Promise<unknown> = Promise.resolve();

  constructor(options: ProcessOptions) {
    this.#options = options;
  }

  /** Jobs run one at a time, in order, so a crash is attributed to the right one. */
  run(job: Job): Promise<ProcessOutcome<Result>> {
    const outcome = this.#queue.then(() => this.#runNow(job));
    this.#queue = outcome.catch(() => {});
    return outcome;
  }

  /** Kills the child. A later job starts a new one. */
  kill(): void {
    const child = this.#child;
    this.#child = undefined;
    if (child?.pid === undefined) return;
    try {
      // A detached child leads a process group, which includes the programs that it has started.
      if (this.#options.detached) process.kill(-child.pid, 'SIGKILL');
      else child.kill('SIGKILL');
    } catch {
      // The group has already exited.
    }
  }

  async #runNow(job: Job): Promise<ProcessOutcome<Result>> {
    let child = this.#child;
    // The child may have died while it was idle.
    if (!child?.connected) {
      const { file, timeoutSeconds, rssBytesMax, ...forkOptions } = this.#options;
      // Node 20 parses these certificates at startup, making it 3× slower. No worker uses TLS.
      const { NODE_EXTRA_CA_CERTS: _, ...env } = forkOptions.env ?? process.env;
      child = fork(file, [], { ...forkOptions, env });
      this.#child = child;
      const firstMessage = await this.#nextMessage(child, 'start');
      if (firstMessage.type === 'lost') return firstMessage;
    }
    child.ref();
    child.channel?.ref();
    // A send fails only if the child is dead, which the `exit` event reports.
    child.send(job, () => {});
    const outcome = await this.#nextMessage(child, 'job');
    child.unref();
    child.channel?.unref();
    // The child sends `ready` only once.
    return outcome as ProcessOutcome<Result>;
  }

  #nextMessage(
    child: ChildProcess,
    during: ProcessLost['during'],
  ): Promise<ChildMessage<Result> | ProcessLost> {
    const { timeoutSeconds = Infinity, rssBytesMax } = this.#options;
    return new Promise((resolve) => {
      const settle = (message: ChildMessage<Result> | ProcessLost) => {
        clearInterval(timer);
        clearInterval(pollTimer);
        child.off('message', onMessage).off('exit', onExit).off('error', onError);
        resolve(message);
      };
      let budget: CpuBudget | undefined;
      const onMessage = (message: ChildMessage<Result> | CpuBudgetMessage) => {
        if (message.type !== 'cpu-budget') return settle(message);
        budget = new CpuBudget(message.allowedMs + CPU_GRACE_MS);
      };
      const killAndFail = (cause: string) => {
        this.kill();
        settle({ type: 'lost', during, cause });
      };
      const onExit = (code: number | null, signal: string | null) =>
        killAndFail(signal ?? `code ${code}`);
      const onError = (error: Error) => killAndFail(error.message);
      let elapsedSeconds = 0;
      const timer = setInterval(
        () => ++elapsedSeconds > timeoutSeconds && killAndFail('a timeout'),
        1000,
      );
      const readRssBytes = memoryGaugeOf(child.pid);
      const pollTimer = setInterval(() => {
        if (rssBytesMax && readRssBytes() > rssBytesMax) killAndFail(OUT_OF_MEMORY);
        else if (budget?.isExhausted(cpuMsOf(child.pid))) killAndFail(CPU_LIMIT_EXCEEDED);
      }, POLL_INTERVAL_MS);
      child.on('message', onMessage).on('exit', onExit).on('error', onError);
    });
  }
}

/** Answers the jobs of a {@link WorkerProcess}. `cleanUp` runs when the parent has gone. */
export function serveProcessJobs<Job, Result>(
  handleJob: (job: Job, setCpuBudget: SetCpuBudget) => Promise<Result>,
  cleanUp?: () => Promise<void>,
): void {
  // A send fails only if the parent has gone, which the `disconnect` event reports.
  const send = (message: ChildMessage<Result> | CpuBudgetMessage) =>
    process.send?.(message, undefined, undefined, () => {});
  process.on('message', (job: Job) => {
    handleJob(job, (allowedMs) => send({ type: 'cpu-budget', allowedMs })).then(
      (result) => send({ type: 'result', result }),
      (error) => send({ type: 'error', stack: String(error?.stack ?? error) }),
    );
  });
  process.on('disconnect', async () => {
    await cleanUp?.();
    process.exit();
  });
  send({ type: 'ready' });
}
