/**
 * Supervises one worker process: starts it, kills it at a limit of memory or CPU time, and reports
 * why it has ended. What it is sent, and whether another takes its place, is up to the owner:
 * `job-process.ts`, or the pool of a simulation.
 */
import { type ChildProcess, type ForkOptions, fork, type Serializable } from 'node:child_process';
import { type CpuBudget, cpuMsOf } from './cpu-budget.ts';
import { dieWithParentPrefix } from './orphans.ts';
import { memoryGaugeOf } from './process-memory.ts';
import { type Sandbox, sandboxedPidOf, sandboxPrefix } from './sandbox.ts';

/** The `cause` of a child that was killed at `rssBytesMax`. */
export const OUT_OF_MEMORY = 'too much memory';
/** The `cause` of a child that was killed for exhausting a budget of CPU time. */
export const CPU_LIMIT_EXCEEDED = 'too much CPU time';
const STDERR_CHARS_MAX = 16_384;

export interface ProcessOptions
  extends Pick<ForkOptions, 'execArgv' | 'env' | 'stdio' | 'detached'> {
  /** The entry point. It must be compiled JavaScript. */
  readonly file: string;
  /** The child is killed when it has more resident memory. @default no limit */
  readonly rssBytesMax?: number;
  /**
   * Kills the child when this process ends, as a child in an endless loop cannot notice that.
   * @default the child exits by itself, and can clean up first
   */
  readonly diesWithParent?: boolean;
  /** All that the child can see. It then always dies with this process. @default everything */
  readonly sandbox?: Sandbox | undefined;
}

export interface ProcessListeners<Message> {
  /** Not called once the child has been killed. */
  onMessage(message: Message): void;
  /**
   * Called once. `cause` is that of the first `kill`, or else such as `SIGKILL` or `code 1`.
   * `stderr` is the end of that stream, if it is piped.
   */
  readonly onEnd: (cause: string, stderr: string) => void;
}

/** The workers that die with this process. Ctrl-C does not reach other process groups. */
const dependents = new Set<{ kill(): void }>();
process.on('exit', () => {
  for (const worker of dependents) worker.kill();
});

export class WorkerProcess<Message> {
  #listeners: ProcessListeners<Message>;
  readonly #options: ProcessOptions;
  readonly #child: ChildProcess;
  /** The process that the limits apply to. That in a sandbox is known only once it has started. */
  #measured: { readonly pid: number; readonly readRssBytes: () => number } | undefined;
  #isKilled = false;
  #hasEnded = false;
  #killCause: string | undefined;

  constructor(options: ProcessOptions, listeners: ProcessListeners<Message>) {
    const child = forkWorker(options);
    this.#listeners = listeners;
    this.#options = options;
    this.#child = child;
    if (options.diesWithParent) dependents.add(this);
    let stderr = '';
    child.stderr?.setEncoding('utf8').on('data', (text: string) => {
      stderr = (stderr + text).slice(-STDERR_CHARS_MAX);
      if (process.env.DEBUG) process.stderr.write(text);
    });
    const end = (cause: string) => {
      if (this.#hasEnded) return;
      this.kill();
      this.#hasEnded = true;
      dependents.delete(this);
      this.#listeners.onEnd(this.#killCause ?? cause, stderr);
    };
    child.on(
      'message',
      (message) => this.#isKilled || this.#listeners.onMessage(message as Message),
    );
    // The programs that the child has started could keep its pipes open.
    child.on('exit', () => this.#killGroup());
    child.on('close', (code, signal) => end(signal ?? `code ${code}`));
    child.on('error', ({ message }) => end(message));
  }

  get isAlive(): boolean {
    return !this.#isKilled && this.#child.connected;
  }

  /** Gives the child to a new owner. */
  handOver(listeners: ProcessListeners<Message>): this {
    this.#listeners = listeners;
    return this;
  }

  send(message: Serializable): void {
    // A send fails only if the child is dead, which `onEnd` reports.
    this.#child.send(message, () => {});
  }

  /** An idle child does not keep this process alive. */
  setIdle(isIdle: boolean): void {
    for (const handle of [this.#child, this.#child.channel]) handle?.[isIdle ? 'unref' : 'ref']();
  }

  /** Kills the child if it is over a limit. Call this at intervals while it is busy. */
  checkLimits(...budgets: readonly (CpuBudget | undefined)[]): void {
    const { rssBytesMax, sandbox } = this.#options;
    if (this.#measured === undefined) {
      const pid = sandbox ? sandboxedPidOf(this.#child.pid) : this.#child.pid;
      if (pid === undefined) return;
      this.#measured = { pid, readRssBytes: memoryGaugeOf(pid) };
    }
    const cpuMs = cpuMsOf(this.#measured.pid);
    if (rssBytesMax && this.#measured.readRssBytes() > rssBytesMax) this.kill(OUT_OF_MEMORY);
    else if (budgets.some((budget) => budget?.isExhausted(cpuMs))) this.kill(CPU_LIMIT_EXCEEDED);
  }

  kill(cause?: string): void {
    if (this.#isKilled) return;
    this.#isKilled = true;
    this.#killCause = cause;
    this.#killGroup();
    this.#child.kill('SIGKILL');
  }

  /** A detached child leads a process group, which includes the programs that it has started. */
  #killGroup(): void {
    const { pid } = this.#child;
    if (pid === undefined || !this.#options.detached) return;
    try {
      process.kill(-pid, 'SIGKILL');
    } catch {
      // The child is not yet the leader of its group, or the group has already exited.
    }
  }
}

function forkWorker(options: ProcessOptions): ChildProcess {
  const { file, execArgv = process.execArgv, stdio, detached, diesWithParent, sandbox } = options;
  // Node parses these certificates at startup, making it 3× slower. No worker uses TLS.
  const { NODE_EXTRA_CA_CERTS: _, ...env } = options.env ?? process.env;
  const prefix = sandbox ? sandboxPrefix(sandbox) : diesWithParent ? dieWithParentPrefix() : [];
  const [execPath, ...wrapperArgs] = [...prefix, process.execPath];
  return fork(file, [], {
    execPath,
    execArgv: [...wrapperArgs, ...execArgv],
    env,
    stdio,
    detached,
  });
}
