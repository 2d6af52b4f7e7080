/**
 * The local backend. Each machine is a folder, and servers are binaries on this host, from a
 * distribution or from npm.
 */

import { constants, existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { Readable } from 'node:stream';
import type { NodeId } from '../../../node.ts';
import { sandboxPrefix } from '../../../os/sandbox.ts';
import { ServerError, type ToolResult } from '../../common.ts';
import { InfrastructureError, waitFor } from '../../wait.ts';
import { canLimitDisks, makeDisk } from './disks.ts';
import { type ExecCommand, runCommand, spawnServer } from './exec.ts';
import type { Installation } from './installation.ts';
import {
  type Address,
  type Capability,
  type Machine,
  type MachineBackend,
  type MachineGroup,
  type MachineGroupSpec,
  type MachineNetwork,
  ProgramNotFoundError,
  type ServerSignal,
} from './machine.ts';
import { inMountNamespace } from './mount-namespace.ts';
import {
  checkSymlinks,
  openInCluster,
  type PathScope,
  readClusterFile,
  resolveArgumentPaths,
  resolveInScope,
  type SymlinkCheck,
  withClusterFile,
} from './path-scope.ts';
import { allocatePorts } from './ports.ts';
import {
  freeze,
  isAlive,
  killTree,
  PROCESS_COLUMNS,
  processTreeOf,
  signal,
  thaw,
} from './process-tree.ts';
import { createClusterFolder, removeCluster, stateFolder } from './registry.ts';
import { asServerUser, chownToServerUser, serverUser } from './server-user.ts';
import { removeSegmentsOf } from './shared-memory.ts';
import { isSupervisor, programPidOf } from './supervisor.ts';
import { toolInput } from './tool-input.ts';

const { O_APPEND, O_CREAT, O_WRONLY } = constants;

const HOST = '127.0.0.1';
const LOOPBACK: MachineNetwork = { hostOf: () => HOST, enter: (_, command) => command };
/** The default time limit of a tool. */
const TOOL_TIMEOUT_MS = 60_000;
const EXIT_TIMEOUT_MS = 10_000;

/** A runbook may run these and `SHELL_TOOLS`, in addition to the system's own programs. */
const READ_ONLY_TOOLS = ['ls', 'cat', 'head', 'tail', 'grep', 'du', 'df'];
const SHELL_TOOLS = ['cp', 'mv', 'rm', 'touch', 'mkdir', 'chmod', ...READ_ONLY_TOOLS];

export function localBackend(installation: Installation): MachineBackend {
  const { kind = 'local', title, version, folder, tools, programs } = installation;
  const capabilities = new Set<Capability>(tools);
  if (canLimitDisks(stateFolder())) capabilities.add('disk-limit');
  return {
    kind,
    version,
    capabilities,
    programs,
    description: `${title} ${version}, ${kind} binaries in ${folder}`,
    createMachines: (spec) => createMachines(installation, spec),
  };
}

async function createMachines(
  installation: Installation,
  { names, diskMb, network = LOOPBACK }: MachineGroupSpec,
): Promise<MachineGroup> {
  const template = await installation.template?.();
  const portsPerNode = 1 + (installation.otherPorts?.length ?? 0);
  const folder = createClusterFolder();
  const archiveDir = join(folder, 'archive');
  try {
    mkdirSync(archiveDir);
    chownToServerUser(archiveDir);
    const ports = await allocatePorts(folder, names.length * portsPerNode);
    const homes = names.map((name) => join(folder, name));
    const machines = await Promise.all(
      names.map(async (name, i) => {
        const home = homes[i] as string;
        const sizeMb = diskMb?.[name];
        if (sizeMb === undefined) mkdirSync(home);
        else makeDisk(home, sizeMb);
        chownToServerUser(home);
        const description = `${home}, such folders of the other nodes, and the archive beside them`;
        const scope = { node: name, home, folders: [...homes, archiveDir], description };
        const nodePorts = ports.slice(i * portsPerNode, (i + 1) * portsPerNode);
        const machine = new LocalMachine({
          scope,
          folder,
          ports: nodePorts,
          installation,
          network,
        });
        if (template !== undefined) await machine.copyTemplate(template);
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
        removeCluster(folder);
      },
    };
  } catch (error) {
    removeCluster(folder);
    throw error;
  }
}

interface LocalMachineOptions {
  readonly scope: PathScope;
  readonly folder: string;
  readonly ports: readonly number[];
  readonly installation: Installation;
  readonly network: MachineNetwork;
}

class LocalMachine implements Machine {
  readonly name: NodeId;
  readonly dataDir: string;
  readonly address: Address;
  readonly otherAddresses: Readonly<Record<string, Address>>;
  readonly #scope: PathScope;
  /** The cluster's folder, which is the only place that programs may write to. */
  readonly #folder: string;
  readonly #installation: Installation;
  readonly #network: MachineNetwork;
  /** For a server that has no pid file, or has not written it yet. */
  #launchedPid: number | undefined;

  constructor({ scope, folder, ports, installation, network }: LocalMachineOptions) {
    this.name = scope.node;
    this.#scope = scope;
    this.#folder = folder;
    this.dataDir = join(scope.home, 'data');
    const addressAt = (i: number) => ({
      host: network.hostOf(this.name),
      port: ports[i] as number,
    });
    this.address = addressAt(0);
    this.otherAddresses = Object.fromEntries(
      (installation.otherPorts ?? []).map((purpose, i) => [purpose, addressAt(i + 1)]),
    );
    this.#installation = installation;
    this.#network = network;
  }

  get #home(): string {
    return this.#scope.home;
  }

  /** Copies the template to the data directory. */
  async copyTemplate(template: string): Promise<void> {
    // Use copy-on-write where the file system supports it.
    const copyFlags = process.platform === 'darwin' ? ['-Rpc'] : ['-Rp', '--reflink=auto'];
    const { exitCode, output } = await this.#exec(
      asServerUser('cp', [...copyFlags, template, this.dataDir]),
    );
    if (exitCode !== 0) throw new InfrastructureError(`cp of the template failed: ${output}`);
  }

  async launch(args: readonly string[] = []): Promise<void> {
    if (await this.isUp()) throw new ServerError(`${this.name} is already running`);
    const command = this.#installation.serverCommand(this, args);
    const program = resolve(this.#installation.folder, command.program);
    const { cwd = this.#home } = command;
    const confined = this.#installation.runsAsOwner
      ? { file: program, args: command.args }
      : this.#confine(program, command.args, cwd);
    const { pid, exited } = await spawnServer(this.#network.enter(this.name, confined), {
      program,
      logFd: openInCluster(this.#folder, this.#logFile, O_WRONLY | O_CREAT | O_APPEND, 0o644),
      cwd,
      env: command.env,
    });
    this.#launchedPid = pid;
    void exited.then(() => {
      if (this.#launchedPid === pid) this.#launchedPid = undefined;
    });
  }

  /** The programs of a cluster share their processes, as `pg_ctl` signals the pid in a file. */
  #confine(program: string, args: readonly string[], cwd = this.#home): ExecCommand {
    if (!isSupervisor()) return inMountNamespace(this.#folder, program, args);
    const [file, ...options] = sandboxPrefix({
      readable: [...this.#installation.programs().files, join(stateFolder(), 'templates')],
      writable: [this.#folder],
      shares: ['network', 'processes'],
      user: serverUser,
      cwd,
    });
    return { file, args: [...options, program, ...args] };
  }

  #pid(): number | undefined {
    const { pidFile } = this.#installation;
    try {
      const text = pidFile ? readClusterFile(this.#folder, join(this.dataDir, pidFile)) : '';
      const pid = Math.abs(Number.parseInt(text, 10));
      if (pid > 1 && pid !== process.pid && isAlive(pid)) return pid;
    } catch {
      // There is no pid file, so the server is down or about to start.
    }
    // Count it as running until its exit is reported. A process can look dead while its last
    // threads still hold its ports.
    return this.#launchedPid && programPidOf(this.#launchedPid);
  }

  async isUp(): Promise<boolean> {
    return this.#pid() !== undefined;
  }

  async signalServer(name: ServerSignal): Promise<void> {
    const pid = this.#pid();
    if (pid !== undefined) signal(pid, name);
  }

  async powerOff(): Promise<void> {
    const pid = this.#pid();
    if (pid === undefined) return;
    const launchedPid = this.#launchedPid;
    const isLaunched = launchedPid !== undefined && programPidOf(launchedPid) === pid;
    removeSegmentsOf(await killTree(pid));
    await waitFor(
      `${this.name} to be gone`,
      () => !isLaunched || this.#launchedPid !== launchedPid,
      {
        withinMs: EXIT_TIMEOUT_MS,
        everyMs: 2,
      },
    );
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
    withinMs = TOOL_TIMEOUT_MS,
  ): Promise<ToolResult> {
    const { title, tools, folder, version, checkTool, pathArguments, toolArgs } =
      this.#installation;
    if (program === 'ps') return this.#listProcesses();
    const isSystemTool = /^\w[\w.-]*$/.test(program) && tools.has(program);
    if (!isSystemTool && !SHELL_TOOLS.includes(program)) {
      const toolNames = [...tools].sort().join(', ');
      throw new ProgramNotFoundError(
        `there is no program "${program}" on ${this.name}: ${title} ${version} here has ${toolNames}; besides those there are ps, ${SHELL_TOOLS.join(', ')}`,
      );
    }
    checkTool?.({ node: this.name, program, args, serverPid: this.#pid() });
    // `rm` is the only one of these programs that removes a symlink instead of following it.
    const mode = program === 'rm' ? 'parent' : 'tree';
    const paths = (isSystemTool && pathArguments?.(program, args)) || args;
    for (const path of resolveArgumentPaths(this.#scope, paths))
      checkSymlinks(this.#scope, path, mode);
    const { runShellTool } = this.#installation;
    if (runShellTool && !isSystemTool) return runShellTool(this.name, { program, args }, withinMs);
    const file = isSystemTool ? (this.#installation.toolRunner ?? join(folder, program)) : program;
    const leadingArgs = (isSystemTool && toolArgs?.(this, program)) || [];
    const toolCommand = [file, ...leadingArgs, ...args];
    // Killing a sandbox that shares its processes would leave the tool running.
    const limit = isSupervisor() ? ['timeout', '--foreground', '-sKILL', `${withinMs / 1000}`] : [];
    const [first = file, ...rest] = [...limit, ...toolCommand];
    const command =
      READ_ONLY_TOOLS.includes(program) && !isSupervisor()
        ? asServerUser(file, args)
        : this.#confine(first, rest);
    return this.#exec(this.#network.enter(this.name, command), withinMs, toolInput.getStore()?.());
  }

  /** The processes of this node alone, whatever options `ps` was given. */
  async #listProcesses(): Promise<ToolResult> {
    const pid = this.#pid();
    if (pid === undefined) return { exitCode: 1, output: `no process runs on ${this.name}` };
    const args = ['-o', PROCESS_COLUMNS, '-p', processTreeOf(pid).join(',')];
    return this.#exec(asServerUser('ps', args));
  }

  #exec(command: ExecCommand, withinMs = TOOL_TIMEOUT_MS, input?: Readable): Promise<ToolResult> {
    const env = {
      // Tools such as pg_rewind run other programs of the installation.
      PATH: `${this.#installation.folder}:${process.env.PATH ?? ''}`,
      ...this.#installation.toolEnv(this),
    };
    return runCommand(command, { cwd: this.#home, withinMs, env, input });
  }

  async readFile(path: string): Promise<string> {
    return readClusterFile(this.#folder, this.#resolve(path));
  }

  async writeFile(path: string, text: string): Promise<void> {
    const write = (safePath: string) => {
      writeFileSync(safePath, text);
      chownToServerUser(safePath);
    };
    withClusterFile(this.#folder, this.#resolve(path), write, O_WRONLY | O_CREAT);
  }

  async list(path: string): Promise<string[]> {
    return withClusterFile(this.#folder, this.#resolve(path), (folder) =>
      readdirSync(folder),
    ).sort();
  }

  async remove(path: string): Promise<void> {
    rmSync(this.#resolve(path, 'parent'), { recursive: true, force: true });
  }

  #resolve(path: string, mode: SymlinkCheck = 'file'): string {
    const absolutePath = resolveInScope(this.#scope, path, this.dataDir);
    checkSymlinks(this.#scope, absolutePath, mode);
    return absolutePath;
  }

  async logTail(lines: number): Promise<string> {
    if (!existsSync(this.#logFile)) return '';
    return readClusterFile(this.#folder, this.#logFile)
      .trimEnd()
      .split('\n')
      .slice(-lines)
      .join('\n');
  }

  get #logFile(): string {
    return join(this.#home, this.#installation.logFile);
  }
}
