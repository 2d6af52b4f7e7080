/** Machines that are folders: a system's own binaries on this machine, from a distribution or from npm. */
import { spawn } from 'node:child_process';
import {
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join, resolve } from 'node:path';
import type { NodeId } from '../../../node.ts';
import { ServerError, type ToolResult } from '../../common.ts';
import { InfrastructureError, waitFor } from '../../wait.ts';
import { type Bounds, checkLinks, filesOf, inBounds, type Reach } from './bounds.ts';
import { caged } from './cage.ts';
import { canLimitDisks, makeDisk } from './disks.ts';
import { asServer, hand, type Invocation, runCommand } from './identity.ts';
import type { Installation } from './installation.ts';
import {
  type Address,
  type Backend,
  type Capability,
  type Machine,
  NoProgram,
  type Site,
  type SiteSpec,
} from './machine.ts';
import { freePorts } from './ports.ts';
import { claimFolder, removeFolder, stateFolder } from './registry.ts';
import { removeSegmentsOf } from './segments.ts';
import { freeze, isAlive, killTree, signal, thaw } from './tree.ts';

const HOST = '127.0.0.1';
/** How long a program may run, unless the caller says otherwise. */
const RUN_WITHIN_MS = 60_000;
const GONE_WITHIN_MS = 10_000;

/** What a runbook may run besides the system's own programs. */
const READERS = ['ls', 'cat', 'du', 'df'];
const SHELL_TOOLS = ['cp', 'mv', 'rm', 'touch', 'mkdir', 'chmod', ...READERS];

export function localBackend(installation: Installation): Backend {
  const { kind = 'local', title, version, folder, tools } = installation;
  const can = new Set<Capability>(tools);
  if (canLimitDisks(stateFolder())) can.add('disk-limit');
  return {
    kind,
    version,
    can,
    words: `${title} ${version}, ${kind} binaries in ${folder}`,
    createSite: (spec) => createSite(installation, spec),
  };
}

async function createSite(installation: Installation, { names, diskMb }: SiteSpec): Promise<Site> {
  const template = await installation.template?.();
  const portsEach = 1 + (installation.otherPorts?.length ?? 0);
  const folder = claimFolder();
  const archiveDir = join(folder, 'archive');
  try {
    mkdirSync(archiveDir);
    hand(archiveDir);
    const ports = await freePorts(folder, names.length * portsEach);
    const homes = names.map((name) => join(folder, name));
    const machines = await Promise.all(
      names.map(async (name, i) => {
        const home = homes[i] as string;
        const sizeMb = diskMb?.[name];
        if (sizeMb === undefined) mkdirSync(home);
        else makeDisk(home, sizeMb);
        hand(home);
        const allowed = `${home}, such folders of the other nodes, and the archive beside them`;
        const bounds = { node: name, home, folders: [...homes, archiveDir], allowed };
        const own = ports.slice(i * portsEach, (i + 1) * portsEach);
        const machine = new LocalMachine(bounds, folder, own, installation);
        if (template !== undefined) await machine.fill(template);
        return machine;
      }),
    );
    return {
      machines,
      folder,
      archiveDir,
      proxyHost: HOST,
      proxyAddress: HOST,
      destroy: async () => {
        await Promise.all(machines.map((machine) => machine.powerOff()));
        removeFolder(folder);
      },
    };
  } catch (error) {
    removeFolder(folder);
    throw error;
  }
}

class LocalMachine implements Machine {
  readonly name: NodeId;
  readonly dataDir: string;
  readonly address: Address;
  readonly otherAddresses: Readonly<Record<string, Address>>;
  readonly #bounds: Bounds;
  /** Of the cluster: no program writes anywhere else. */
  readonly #folder: string;
  readonly #installation: Installation;

  constructor(
    bounds: Bounds,
    folder: string,
    ports: readonly number[],
    installation: Installation,
  ) {
    this.name = bounds.node;
    this.#bounds = bounds;
    this.#folder = folder;
    this.dataDir = join(bounds.home, 'data');
    const at = (i: number) => ({ host: HOST, port: ports[i] as number });
    this.address = at(0);
    this.otherAddresses = Object.fromEntries(
      (installation.otherPorts ?? []).map((purpose, i) => [purpose, at(i + 1)]),
    );
    this.#installation = installation;
  }

  get #home(): string {
    return this.#bounds.home;
  }

  /** A copy of the template as the data directory. */
  async fill(template: string): Promise<void> {
    // Shares the blocks where the file system can.
    const share = process.platform === 'darwin' ? ['-Rpc'] : ['-Rp', '--reflink=auto'];
    const { exitCode, output } = await this.#exec(
      asServer('cp', [...share, template, this.dataDir]),
    );
    if (exitCode !== 0) throw new InfrastructureError(`cp of the template failed: ${output}`);
  }

  async launch(given: readonly string[] = []): Promise<void> {
    if (await this.isUp()) throw new ServerError(`${this.name} is already running`);
    const command = this.#installation.server(this, given);
    const program = resolve(this.#installation.folder, command.program);
    const { file, args, ...who } = caged(this.#folder, program, command.args);
    const log = openSync(this.#logFile, 'a');
    const child = spawn(file, args, {
      ...who,
      // Its own group: Ctrl-C is for the grader, which then ends the server properly.
      detached: true,
      stdio: ['ignore', log, log],
      cwd: command.cwd ?? this.#home,
      env: { PATH: process.env.PATH ?? '', LC_ALL: 'C', ...command.env },
    });
    closeSync(log);
    child.unref();
    await new Promise<void>((resolve, reject) => {
      child.once('spawn', resolve);
      child.once('error', (error) =>
        reject(new InfrastructureError(`${program} does not start: ${error.message}`)),
      );
    });
    this.#launched = child.pid;
    child.once('exit', () => {
      if (this.#launched === child.pid) this.#launched = undefined;
    });
  }

  /** For a server that has no pid file, or has not written it yet. */
  #launched: number | undefined;

  #pid(): number | undefined {
    const { pidFile } = this.#installation;
    try {
      const text = pidFile ? readFileSync(join(this.dataDir, pidFile), 'utf8') : '';
      const pid = Math.abs(Number.parseInt(text, 10));
      if (pid > 0 && isAlive(pid)) return pid;
    } catch {
      // No file: it is down, or about to start.
    }
    // Until its exit is reported: a process looks dead while its last threads still hold its ports.
    return this.#launched;
  }

  async isUp(): Promise<boolean> {
    return this.#pid() !== undefined;
  }

  async signalServer(name: 'SIGTERM' | 'SIGINT' | 'SIGQUIT' | 'SIGHUP'): Promise<void> {
    const pid = this.#pid();
    if (pid !== undefined) signal(pid, name);
  }

  async powerOff(): Promise<void> {
    const pid = this.#pid();
    if (pid === undefined) return;
    removeSegmentsOf(await killTree(pid));
    await waitFor(`${this.name} to be gone`, () => this.#launched !== pid, {
      withinMs: GONE_WITHIN_MS,
      everyMs: 2,
    });
    const { pidFile } = this.#installation;
    if (pidFile) rmSync(join(this.dataDir, pidFile), { force: true });
  }

  async freeze(): Promise<void> {
    const pid = this.#pid();
    if (pid !== undefined) freeze(pid);
  }

  async thaw(): Promise<void> {
    const pid = this.#pid();
    if (pid !== undefined) thaw(pid);
  }

  async run(
    program: string,
    args: readonly string[],
    withinMs = RUN_WITHIN_MS,
  ): Promise<ToolResult> {
    const { title, tools, folder, version, checkTool, pathsAmong, toolArgs } = this.#installation;
    const isOwn = /^\w[\w.-]*$/.test(program) && tools.has(program);
    if (!isOwn && !SHELL_TOOLS.includes(program)) {
      const all = [...tools].sort().join(', ');
      throw new NoProgram(
        `there is no program "${program}" on ${this.name}: ${title} ${version} here has ${all}; besides those there are ${SHELL_TOOLS.join(', ')}`,
      );
    }
    checkTool?.({ node: this.name, program, args, serverPid: this.#pid() });
    // Of all these programs it is the one that removes a link instead of following it.
    const reach = program === 'rm' ? 'way' : 'content';
    const paths = (isOwn && pathsAmong?.(program, args)) || args;
    for (const path of filesOf(this.#bounds, paths)) checkLinks(this.#bounds, path, reach);
    const file = isOwn ? (this.#installation.toolRunner ?? join(folder, program)) : program;
    const first = (isOwn && toolArgs?.(this, program)) || [];
    const command = READERS.includes(program)
      ? asServer(file, args)
      : caged(this.#folder, file, [...first, ...args]);
    return this.#exec(command, withinMs);
  }

  #exec(command: Invocation, withinMs = RUN_WITHIN_MS): Promise<ToolResult> {
    const env = {
      // Programs that run others, as pg_rewind does, have to find them.
      PATH: `${this.#installation.folder}:${process.env.PATH ?? ''}`,
      ...this.#installation.toolEnv(this),
    };
    return runCommand(command, { cwd: this.#home, withinMs, env });
  }

  async readFile(path: string): Promise<string> {
    return readFileSync(this.#file(path), 'utf8');
  }

  async writeFile(path: string, text: string): Promise<void> {
    const full = this.#file(path);
    writeFileSync(full, text, { mode: 0o600 });
    hand(full);
  }

  async list(path: string): Promise<string[]> {
    return readdirSync(this.#file(path)).sort();
  }

  async remove(path: string): Promise<void> {
    rmSync(this.#file(path, 'way'), { recursive: true, force: true });
  }

  #file(path: string, reach: Reach = 'file'): string {
    const full = inBounds(this.#bounds, path, this.dataDir);
    checkLinks(this.#bounds, full, reach);
    return full;
  }

  async logTail(lines: number): Promise<string> {
    if (!existsSync(this.#logFile)) return '';
    return readFileSync(this.#logFile, 'utf8').trimEnd().split('\n').slice(-lines).join('\n');
  }

  get #logFile(): string {
    return join(this.#home, this.#installation.logFile);
  }
}
