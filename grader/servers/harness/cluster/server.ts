/** The base class of all servers: process, files and faults. Each system adds its client. */
import { isAbsolute, posix } from 'node:path';
import type { NodeId } from '../../../node.ts';
import { ServerError, type ToolResult } from '../../common.ts';
import { waitFor } from '../../wait.ts';
import type { Limit } from '../machines/limits.ts';
import type { Machine, ServerSignal } from '../machines/machine.ts';
import type { Links } from './links.ts';
import type { Operations } from './operations.ts';

const STOP_TIMEOUT_MS = 30_000;
const LOG_LINES = 20;

/** The methods of {@link Server} that an operator may call. Only the grader may inject faults. */
export const MACHINE_OPERATIONS = [
  'isRunning',
  'start',
  'stop',
  'restart',
  'run',
  'readFile',
  'writeFile',
  'list',
  'remove',
  'logTail',
] as const;

/** The state that a running server reports: one row of `lab status --follow`. */
export interface ServerState {
  /** In the terms of its system, such as `leader` or `standby`. */
  readonly role: string;
  /** Whether the clients of `lab up --healthy` should write here. */
  readonly takesWrites: boolean;
  /** Two or three columns of the table, such as `{ term: 3, revision: 120 }`. */
  readonly figures: Readonly<Record<string, string | number>>;
  /** Problems, such as `alarm NOSPACE`. */
  readonly remarks: readonly string[];
}

export abstract class Server {
  readonly name: NodeId;
  readonly port: number;
  readonly dataDir: string;
  protected readonly machine: Machine;
  protected readonly links: Links;
  /** The last limit that its machine has reached. */
  reachedLimit: Limit | undefined;
  #isPaused = false;

  constructor(machine: Machine, links: Links) {
    this.machine = machine;
    this.links = links;
    this.name = machine.name;
    this.port = machine.address.port;
    this.dataDir = machine.dataDir;
  }

  /** Spawns the server without waiting for it. */
  abstract launch(): Promise<void>;
  /** Waits until it has started. @throws {ServerError} with the end of its log */
  abstract ready(): Promise<void>;
  /** The operations that a submission or `lab shell` may request. Called once for each caller. */
  abstract operations(callerEnded?: AbortSignal): Operations;
  /** May reject or hang when the server does not answer. */
  abstract state(): Promise<ServerState>;

  /** A system whose client keeps connections open overrides this. */
  async closeIdleConnections(): Promise<void> {}

  /** A system that shows the last statement of each session overrides this, and ends the grader's. */
  async hideGraderSessions(): Promise<void> {}

  /** Why the server has ended by itself, if its system can tell. */
  async whyDown(): Promise<string | undefined> {
    return undefined;
  }

  isRunning(): Promise<boolean> {
    return this.machine.isUp();
  }

  async start(): Promise<void> {
    await this.launch();
    await this.ready();
  }

  stop(): Promise<void> {
    return this.stopWithSignal('SIGTERM');
  }

  protected async stopWithSignal(signal: ServerSignal): Promise<void> {
    if (!(await this.isRunning())) throw new ServerError(`${this.name} is not running`);
    await this.closeIdleConnections();
    await this.machine.signalServer(signal);
    const isDown = async () => !(await this.machine.isUp());
    await waitFor(`${this.name} to stop`, isDown, { withinMs: STOP_TIMEOUT_MS, everyMs: 5 });
  }

  async restart(): Promise<void> {
    if (await this.isRunning()) await this.stop();
    await this.start();
  }

  run(program: string, ...args: readonly string[]): Promise<ToolResult> {
    return this.machine.run(program, args.map(String));
  }

  readFile(path: string): Promise<string> {
    return this.#withFileError(path, () => this.machine.readFile(path));
  }

  writeFile(path: string, text: string): Promise<void> {
    return this.#withFileError(path, () => this.machine.writeFile(path, text));
  }

  list(path = this.dataDir): Promise<string[]> {
    return this.#withFileError(path, () =>
      this.machine.list(isAbsolute(path) ? path : posix.join(this.dataDir, path)),
    );
  }

  remove(path = this.dataDir): Promise<void> {
    return this.#withFileError(path, () => this.machine.remove(path));
  }

  async #withFileError<T>(path: string, action: () => Promise<T>): Promise<T> {
    try {
      return await action();
    } catch (error) {
      throw new ServerError(`${this.name}: ${path}: ${(error as Error).message}`);
    }
  }

  logTail(lines = LOG_LINES): Promise<string> {
    return this.machine.logTail(lines);
  }

  // The remaining methods are for the grader only.

  /** Kills the server. Unflushed writes survive, but bytes that it has sent into a cut link do not. */
  async crash(): Promise<void> {
    await this.machine.powerOff();
    this.#isPaused = false;
    this.links.dropBufferedFrom(this.name);
    await this.closeIdleConnections();
  }

  /** Crashes the server and deletes its data directory. */
  async wipe(): Promise<void> {
    await this.crash();
    await this.remove();
  }

  get isPaused(): boolean {
    return this.#isPaused;
  }

  /** Suspends all processes of the server. Its connections hang. */
  async pause(): Promise<void> {
    await this.machine.freeze();
    this.#isPaused = true;
  }

  async resume(): Promise<void> {
    await this.machine.thaw();
    this.#isPaused = false;
  }
}
