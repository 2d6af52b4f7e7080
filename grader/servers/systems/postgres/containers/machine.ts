/** A machine that is a PostgreSQL container. Its files and tools are reached by `docker exec`. */

import { randomUUID } from 'node:crypto';
import type { NodeId } from '../../../../node.ts';
import { Semaphore } from '../../../../os/semaphore.ts';
import { ServerError, type ToolResult } from '../../../common.ts';
import {
  CONCURRENT_TOOLS_MAX,
  type Container,
  type ExecOptions,
  NOT_FOUND_EXIT_CODE,
  TOOL_TIMEOUT_MS,
} from '../../../harness/containers/engine.ts';
import { ENGINE_TIMEOUT_MS, TIMEOUT_EXIT_CODE } from '../../../harness/machines/exec.ts';
import type { Limit } from '../../../harness/machines/limits.ts';
import {
  type Address,
  type Machine,
  ProgramNotFoundError,
  type ServerSignal,
} from '../../../harness/machines/machine.ts';
import {
  type PathScope,
  resolveArgumentPaths,
  resolveInScope,
} from '../../../harness/machines/path-scope.ts';
import { SHARED_FOLDER } from '../../../harness/machines/registry.ts';
import { toolInput } from '../../../harness/machines/tool-input.ts';
import { InfrastructureError } from '../../../wait.ts';
import { pathArguments } from '../binaries.ts';
import { password } from '../password.ts';

export const HOME = '/faultlab';
export const DATA_DIR = `${HOME}/data`;
export const LOG_FILE = `${HOME}/postgres.log`;
export const ARCHIVE_DIR = `${SHARED_FOLDER}/archive`;
export const LOOPBACK = '127.0.0.1';
export const DEFAULT_DISK_MB = 1024;

const NO_PROGRAM = 'no such program';
const TOOL_SCRIPT = `command -v "$1" >/dev/null || { printf '${NO_PROGRAM}'; exit ${NOT_FOUND_EXIT_CODE}; }
export "$0"; exec "$@"`;

/** Docker cannot end a command, so a tool has a variable by which all its processes are found. */
const killTaggedScript = (tag: string) =>
  `for p in /proc/[0-9]*; do grep -q ${tag} $p/environ && kill -KILL \${p#/proc/}; done 2>/dev/null`;

interface ContainerMachineOptions {
  readonly name: NodeId;
  readonly container: Container;
  /** The server's port for this process, and inside its container. */
  readonly ports: { readonly outer: number; readonly inner: number };
  readonly database: string;
}

/** Subclasses decide how the server is started and stopped. */
export abstract class ContainerMachine implements Machine {
  readonly name: NodeId;
  readonly dataDir = DATA_DIR;
  readonly otherAddresses = {};
  readonly address: Address;
  readonly #container: Container;
  readonly #env: Readonly<Record<string, string>>;
  readonly #scope: PathScope;
  readonly #toolTurns = new Semaphore(CONCURRENT_TOOLS_MAX);

  constructor({ name, container, ports, database }: ContainerMachineOptions) {
    this.name = name;
    this.#container = container;
    this.address = { host: LOOPBACK, port: ports.outer };
    this.#env = {
      LC_ALL: 'C',
      // Tools connect to the server of their own machine by default.
      PGHOST: LOOPBACK,
      PGPORT: String(ports.inner),
      PGUSER: 'postgres',
      PGPASSWORD: password(),
      PGDATABASE: database,
      PGDATA: DATA_DIR,
    };
    this.#scope = {
      node: name,
      home: HOME,
      folders: [HOME, ARCHIVE_DIR],
      description: `${HOME}, and the archive in ${ARCHIVE_DIR}`,
    };
  }

  abstract launch(): Promise<void>;
  abstract isUp(): Promise<boolean>;
  abstract signalServer(name: ServerSignal): Promise<void>;
  abstract powerOff(): Promise<void>;
  abstract freeze(): Promise<void>;
  abstract thaw(): Promise<void>;

  reachedLimit(): Promise<Limit | undefined> {
    return this.#container.reachedLimit();
  }

  async run(
    program: string,
    args: readonly string[],
    withinMs = TOOL_TIMEOUT_MS,
  ): Promise<ToolResult> {
    resolveArgumentPaths(this.#scope, pathArguments(program, args));
    const notFound = new ProgramNotFoundError(`there is no program "${program}" on ${this.name}`);
    if (!/^\w[\w-]*$/.test(program)) throw notFound;
    const tag = `TOOL=${randomUUID()}`;
    const input = toolInput.getStore()?.();
    const result = await this.#toolTurns.run(() =>
      this.#exec(['sh', '-c', TOOL_SCRIPT, tag, program, ...args], { withinMs, input }),
    );
    if (result.exitCode === NOT_FOUND_EXIT_CODE && result.output === NO_PROGRAM) throw notFound;
    if (result.exitCode === TIMEOUT_EXIT_CODE) await this.shell(killTaggedScript(tag));
    return result;
  }

  #exec(command: string[], options: Pick<ExecOptions, 'withinMs' | 'input'>): Promise<ToolResult> {
    return this.#container.exec(command, {
      user: 'postgres',
      cwd: HOME,
      env: this.#env,
      ...options,
    });
  }

  /** @throws {InfrastructureError} when it does not end in time */
  protected async shell(script: string): Promise<ToolResult> {
    const result = await this.#exec(['sh', '-c', script], { withinMs: ENGINE_TIMEOUT_MS });
    if (result.exitCode !== TIMEOUT_EXIT_CODE) return result;
    throw new InfrastructureError(`the container of ${this.name} does not answer`);
  }

  /** Runs a script of the harness. @throws {InfrastructureError} when it fails */
  async runScript(script: string): Promise<void> {
    const { exitCode, output } = await this.shell(script);
    if (exitCode === 0) return;
    throw new InfrastructureError(`on ${this.name}: ${script}: ${exitCode}, ${output.trim()}`);
  }

  /** Runs a command for a file operation of a runbook. @throws {ServerError} when it fails */
  async #fileCommand(command: string[], input?: string): Promise<string> {
    const { exitCode, output } = await this.#exec(command, { withinMs: ENGINE_TIMEOUT_MS, input });
    if (exitCode === 0) return output;
    throw new ServerError(output.trim().slice(-500));
  }

  #resolve(path: string): string {
    return resolveInScope(this.#scope, path, DATA_DIR);
  }

  async readFile(path: string): Promise<string> {
    return this.#fileCommand(['cat', this.#resolve(path)]);
  }

  async writeFile(path: string, text: string): Promise<void> {
    // The length ends the input, as not every connection to an engine can be closed in one direction.
    const script = `umask 077; head -c ${Buffer.byteLength(text)} >"$0"`;
    await this.#fileCommand(['sh', '-c', script, this.#resolve(path)], text);
  }

  async list(path: string): Promise<string[]> {
    // The slash makes `ls` fail on a file, instead of listing the file itself.
    const output = await this.#fileCommand(['ls', '-1A', `${this.#resolve(path)}/`]);
    return output.split('\n').filter(Boolean).sort();
  }

  async remove(path: string): Promise<void> {
    await this.#fileCommand(['rm', '-rf', this.#resolve(path)]);
  }

  async logTail(lines: number): Promise<string> {
    const { output } = await this.shell(`tail -n ${Math.floor(lines)} ${LOG_FILE} 2>/dev/null`);
    return output.trimEnd();
  }

  /** Removes the container and everything in it. */
  async destroy(): Promise<void> {
    await this.#container.kill().catch(() => {});
  }
}
