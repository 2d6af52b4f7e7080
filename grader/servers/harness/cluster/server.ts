/** One server of any system: its process, its files, the faults that hit it. A system adds its client. */
import { isAbsolute, posix } from 'node:path';
import type { NodeId } from '../../../node.ts';
import { ServerError, type ToolResult } from '../../common.ts';
import { waitFor } from '../../wait.ts';
import type { Machine } from '../machines/machine.ts';
import type { Links } from './links.ts';
import type { Operations } from './operations.ts';

const STOP_WITHIN_MS = 30_000;
const LOG_LINES = 20;

/** The methods of a {@link Server} that are an operator's; the faults are the grader's. */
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

/** What a running server says about itself: a row of `lab status --follow`. */
export interface ServerState {
  /** In the words of its system: `leader`, `standby`. */
  readonly role: string;
  /** Whether the clients of `lab up --healthy` should write here. */
  readonly takesWrites: boolean;
  /** Two or three columns: `{ term: 3, revision: 120 }`. */
  readonly figures: Readonly<Record<string, string | number>>;
  /** What is wrong: `alarm NOSPACE`. */
  readonly remarks: readonly string[];
}

export abstract class Server {
  readonly name: NodeId;
  readonly port: number;
  readonly dataDir: string;
  protected readonly machine: Machine;
  protected readonly links: Links;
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
  /** All that a submission, or `lab shell`, may ask of it. */
  abstract operations(): Operations;
  /** May reject or hang when the server does not answer. */
  abstract state(): Promise<ServerState>;

  /** Closes the connections to the server that are kept for later, if there are any. */
  async forget(): Promise<void> {}

  isRunning(): Promise<boolean> {
    return this.machine.isUp();
  }

  async start(): Promise<void> {
    await this.launch();
    await this.ready();
  }

  stop(): Promise<void> {
    return this.stopBy('SIGTERM');
  }

  protected async stopBy(signal: Parameters<Machine['signalServer']>[0]): Promise<void> {
    if (!(await this.isRunning())) throw new ServerError(`${this.name} is not running`);
    await this.forget();
    await this.machine.signalServer(signal);
    const isDown = async () => !(await this.machine.isUp());
    await waitFor(`${this.name} to stop`, isDown, { withinMs: STOP_WITHIN_MS, everyMs: 5 });
  }

  async restart(): Promise<void> {
    if (await this.isRunning()) await this.stop();
    await this.start();
  }

  run(program: string, ...args: readonly string[]): Promise<ToolResult> {
    return this.machine.run(program, args.map(String));
  }

  readFile(path: string): Promise<string> {
    return this.#file(path, () => this.machine.readFile(path));
  }

  writeFile(path: string, text: string): Promise<void> {
    return this.#file(path, () => this.machine.writeFile(path, text));
  }

  list(path = this.dataDir): Promise<string[]> {
    return this.#file(path, () =>
      this.machine.list(isAbsolute(path) ? path : posix.join(this.dataDir, path)),
    );
  }

  remove(path = this.dataDir): Promise<void> {
    return this.#file(path, () => this.machine.remove(path));
  }

  async #file<T>(path: string, act: () => Promise<T>): Promise<T> {
    try {
      return await act();
    } catch (error) {
      throw new ServerError(`${this.name}: ${path}: ${(error as Error).message}`);
    }
  }

  logTail(lines = LOG_LINES): Promise<string> {
    return this.machine.logTail(lines);
  }

  // What follows is for the grader only.

  /** Power off, at this instruction. What it has sent into a cut link is lost. */
  async crash(): Promise<void> {
    await this.machine.powerOff();
    this.#isPaused = false;
    this.links.dropHeldFrom(this.name);
    await this.forget();
  }

  /** Power off, and the data directory is gone. */
  async wipe(): Promise<void> {
    await this.crash();
    await this.remove();
  }

  get isPaused(): boolean {
    return this.#isPaused;
  }

  /** Every process of the server stands still; connections hang. */
  async pause(): Promise<void> {
    await this.machine.freeze();
    this.#isPaused = true;
  }

  async resume(): Promise<void> {
    await this.machine.thaw();
    this.#isPaused = false;
  }
}
