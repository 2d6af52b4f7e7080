/** The grader's side of a submission that runs in a process of its own. */
import { join } from 'node:path';
import { createSourceLocator, type LoadedBundle } from '../../../bundler/loaded-bundle.ts';
import { ROOT } from '../../../os/paths.ts';
import { withDeadline } from '../../wait.ts';
import type { Servers } from '../cluster/servers.ts';
import type { SubmissionProcess } from '../machines/submission-process.ts';
import { forkSubmission, signalSubmission } from '../machines/supervisor.ts';
import type { FromChild, ToChild } from './remote.ts';
import { type Placement, RequestHandler, type RequestInterceptor } from './requests.ts';

export const childFileOf = (system: string) =>
  join(ROOT, 'dist', 'grader', 'servers', 'systems', system, 'child.js');
const LOAD_TIMEOUT_MS = 20_000;

/** The submission threw. `location` is in its own files, such as `runbook.ts:12:5`. */
export class ProgramError extends Error {
  override readonly name = 'ProgramError';
  readonly location: string | undefined;
  /** Whether a wait in the submission timed out, which a busy machine can cause. */
  readonly isTimeout: boolean;

  constructor(message: string, location: string | undefined, isTimeout = false) {
    super(message);
    this.isTimeout = isTimeout;
    this.location = location;
  }
}

export interface ProgramOptions {
  readonly loaded: LoadedBundle;
  readonly cluster: Servers;
  readonly intercept: RequestInterceptor;
  readonly onLog: (text: string) => void;
  /** The machine of a controller. */
  readonly placement?: (Placement & { readonly leaseMs: number }) | undefined;
}

export class Program {
  /** A description of its most recent request. */
  lastRequest: string | undefined;
  readonly #child: SubmissionProcess;
  readonly #handler: RequestHandler;
  readonly #locate: (stack: string) => string | undefined;
  readonly #pending = new Map<number, { resolve(value: unknown): void; reject(e: Error): void }>();
  #exports: readonly string[] = [];
  #nextId = 1;
  #exitError: Error | undefined;

  private constructor(options: ProgramOptions) {
    const { loaded, cluster, intercept, onLog, placement } = options;
    this.#locate = createSourceLocator(loaded);
    this.#handler = new RequestHandler(cluster, {
      placement,
      intercept: (request, perform) => {
        this.lastRequest = cluster.describeRequest(request).text;
        return intercept(request, perform);
      },
    });
    const file = childFileOf(cluster.system);
    this.#child = forkSubmission({ file, clusterFolder: cluster.folder });
    this.#child.on('message', (message: FromChild) => this.#receive(message, onLog));
    this.#child.on('exit', (code, signal) => {
      this.#rejectPending(
        new ProgramError(`the runbook's process ended (${signal ?? `exit ${code}`})`, undefined),
      );
    });
    this.#child.on('error', (error) => this.#rejectPending(error));
  }

  /** Starts the process and loads the code. @throws {ProgramError} when loading it throws */
  static async open(options: ProgramOptions): Promise<Program> {
    const program = new Program(options);
    const opened = program.#awaitResult(0);
    const { loaded, cluster, placement } = options;
    const machine = placement && { node: placement.node, leaseMs: placement.leaseMs };
    program.#send({
      type: 'open',
      code: loaded.code,
      metadata: cluster.metadata(),
      ...(machine ? { machine } : {}),
    });
    try {
      await withDeadline('the runbook to be loaded', LOAD_TIMEOUT_MS, opened);
    } catch (error) {
      await program.close();
      throw error;
    }
    return program;
  }

  has(name: string): boolean {
    return this.#exports.includes(name);
  }

  /** Calls an exported function with the cluster as its first argument. @throws {ProgramError} */
  call(name: string, ...args: readonly unknown[]): Promise<unknown> {
    return this.callWithClockSkew(0, name, args);
  }

  /** Like {@link call}, but the function sees clocks that are ahead by `clockSkewMs`. */
  callWithClockSkew(clockSkewMs: number, name: string, args: readonly unknown[]): Promise<unknown> {
    if (!this.has(name)) {
      const exported = this.#exports.join(', ') || 'nothing';
      const message = `there is no exported function "${name}"; exported: ${exported}`;
      return Promise.reject(new ProgramError(message, undefined));
    }
    if (this.#exitError) return Promise.reject(this.#exitError);
    const id = this.#nextId++;
    const result = this.#awaitResult(id);
    const marshalled = args.map((arg) => this.#handler.marshal(arg));
    this.#send({ type: 'call', id, name, args: marshalled, clockSkewMs });
    return result;
  }

  /** Kills the process and closes its connections. */
  async close(): Promise<void> {
    this.#exitError ??= new Error('closed');
    this.#child.kill('SIGKILL');
    await this.#handler.close();
  }

  /** Signals the process. `SIGSTOP` pauses it without warning. */
  signal(name: NodeJS.Signals): void {
    signalSubmission(this.#child, name);
  }

  #send(message: ToChild): void {
    this.#child.send(message, () => {});
  }

  #awaitResult(id: number): Promise<unknown> {
    const result = new Promise<unknown>((resolve, reject) => {
      this.#pending.set(id, { resolve, reject });
    });
    result.catch(() => {});
    return result;
  }

  #receive(message: FromChild, onLog: (text: string) => void): void {
    if (message.type === 'log') onLog(message.text);
    else if (message.type === 'request') {
      const { id, node, op, args } = message;
      void this.#handler.perform({ node, op, args }).then((reply) => {
        this.#send({ type: 'reply', id, reply });
      });
    } else if (message.type === 'opened') {
      this.#exports = message.exports;
      this.#takePending(0)?.resolve(undefined);
    } else if (message.type === 'result') this.#takePending(message.id)?.resolve(message.value);
    else {
      const error = new ProgramError(
        `${message.name}: ${message.message}`,
        this.#locate(message.stack),
        message.name === 'TimeoutError',
      );
      // An uncaught error rejects all pending calls.
      if (message.id === 0) this.#rejectPending(error);
      else this.#takePending(message.id)?.reject(error);
    }
  }

  #takePending(id: number) {
    const waiting = this.#pending.get(id);
    this.#pending.delete(id);
    return waiting;
  }

  #rejectPending(error: Error): void {
    this.#exitError ??= error;
    for (const { reject } of this.#pending.values()) reject(this.#exitError);
    this.#pending.clear();
  }
}
