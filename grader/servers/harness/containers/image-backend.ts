/**
 * A backend whose programs come from a container image. Disks remain folders of the host
 * (local.ts). Each start of a server or a tool is a new container that mounts those folders under
 * the same paths, so the image needs no shell (etcd's has none). Containers share the network of
 * this process, because the addresses that members advertise must also be valid for their clients.
 * In a grading, that network and those folders are a pod's (pod.ts).
 */

import { appendFileSync, closeSync, constants } from 'node:fs';
import { devNull } from 'node:os';
import { dirname, join } from 'node:path';
import { Semaphore } from '../../../os/semaphore.ts';
import { ServerError, type ToolResult } from '../../common.ts';
import {
  type Installation,
  type ProgramSearch,
  parseVersion,
  type ServerCommand,
} from '../machines/installation.ts';
import type { Limit } from '../machines/limits.ts';
import { localBackend } from '../machines/local.ts';
import type { Machine, MachineBackend, MachineGroup } from '../machines/machine.ts';
import { openInCluster } from '../machines/path-scope.ts';
import { createClusterFolder, markHasContainers, removeCluster } from '../machines/registry.ts';
import { toolInput } from '../machines/tool-input.ts';
import {
  CONCURRENT_TOOLS_MAX,
  type Container,
  type ContainerSpec,
  type Engine,
  NOT_FOUND_EXIT_CODE,
  runTool,
} from './engine.ts';
import { IMAGES, type ImageChoice, imageNameOf } from './images.ts';
import { openEngine } from './open-engine.ts';
import { listenForProbe } from './probe.ts';

const LOG_FLAGS =
  constants.O_WRONLY | constants.O_CREAT | constants.O_APPEND | constants.O_NOFOLLOW;

export interface ImageSearch extends Pick<ProgramSearch, 'needed' | 'versionMin'> {
  readonly image: ImageChoice;
  /** The programs that a runbook may run, if the image has them. */
  readonly tools: readonly string[];
  /** A command that connects to this port of 127.0.0.1 and exits soon. */
  readonly connectCommand: ConnectCommand;
}

type ConnectCommand = (port: number) => readonly [string, ...string[]];

export type ImagePrograms = Pick<Installation, 'folder' | 'version' | 'tools'>;

export interface Image {
  readonly name: string;
  readonly id: string;
  /** Runs a program that sees no file of this machine, other than `folder` in a cluster's folder. */
  run(
    program: string,
    args: readonly string[],
    options?: { readonly folder?: string; readonly withinMs?: number },
  ): Promise<ToolResult>;
  /** @throws {Error} unless its containers reach this process. `programs` are what to install instead. */
  requireNetwork(programs: string, connectCommand: ConnectCommand): Promise<void>;
  /** Its containers can read `templateFolder`. */
  backendOf(installation: Installation, templateFolder?: string): MachineBackend;
}

/** `z` is writable, and labelled so that SELinux allows it. */
const bindOf = (folder: string, modes = 'z') => `${folder}:${folder}:${modes}`;

/** @throws {Error} that says whether Docker or the image is missing, or why Docker does not suit */
export async function openImage(choice: ImageChoice): Promise<Image> {
  const engine = await openEngine();
  const image = imageNameOf(choice);
  const docker = engine.isPod ? undefined : await import('./docker.ts');
  await docker?.requireSameUsers();
  const id = await engine.imageId(choice);
  await docker?.requireBindMounts(image);
  function runAlone(spec: Omit<ContainerSpec, 'image' | 'clusterFolder'>, withinMs?: number) {
    const clusterFolder = createClusterFolder();
    markHasContainers(clusterFolder);
    return runTool(engine, { ...spec, image, clusterFolder }, withinMs).finally(() =>
      removeCluster(clusterFolder),
    );
  }
  return {
    name: image,
    id,
    run(program, args, { folder, withinMs } = {}) {
      if (folder === undefined) return engine.query(image, program, args);
      return runAlone(
        { program, args, network: 'none', binds: [bindOf(folder)], cwd: folder },
        withinMs,
      );
    },
    async requireNetwork(programs, connectCommand) {
      if (engine.isPod) return;
      await requireHostNetwork(programs, (port) => {
        const [program, ...args] = connectCommand(port);
        return runAlone({ program, args, network: 'host' });
      });
    },
    backendOf: (installation, templateFolder) =>
      containerBackend({ engine, image, installation, templateFolder }),
  };
}

function containerBackend(options: Omit<ContainerizeOptions, 'group'>): MachineBackend {
  const { engine, image, installation } = options;
  const { version, capabilities } = localBackend(installation);
  return {
    kind: 'containers',
    version,
    capabilities,
    description: `${installation.title} ${version}, containers of ${image}`,
    async createMachines(spec) {
      // The supervisor of a pod can read the lab's checks, so it runs no command of a runbook.
      const runShellTool: Installation['runShellTool'] = (node, command, withinMs) =>
        (machines.find(({ name }) => name === node) as ContainerMachine).runContainer(
          { ...command, image: imageNameOf(IMAGES.node) },
          withinMs,
        );
      const hosts = localBackend(engine.isPod ? { ...installation, runShellTool } : installation);
      const group = await hosts.createMachines(spec);
      markHasContainers(group.folder);
      const machines = group.machines.map((host) => containerize(host, { ...options, group }));
      const destroy = async () => {
        await Promise.allSettled(machines.map((machine) => machine.powerOff()));
        await group.destroy();
      };
      return { ...group, machines, destroy };
    },
  };
}

/** The backend of a system whose programs are on the image's PATH. @throws {Error} with the cause */
export async function imageBackend(
  search: ImageSearch,
  install: (programs: ImagePrograms, image: Image) => Installation,
): Promise<MachineBackend> {
  const image = await openImage(search.image);
  return image.backendOf(install(await inspectImage(image, search), image));
}

/** `connect` runs a container that connects to this port of 127.0.0.1. @throws {Error} if it cannot */
export async function requireHostNetwork(
  programs: string,
  connect: (port: number) => Promise<unknown>,
): Promise<void> {
  const probe = await listenForProbe('127.0.0.1');
  await connect(probe.port).finally(probe.close);
  if (probe.wasReached()) return;
  throw new Error(
    `containers do not share the network of this machine: turn on Docker's host networking, or install ${programs} here`,
  );
}

/** Checks the programs, the version and the network of an image. */
export async function inspectImage(
  { name: image, run, requireNetwork }: Pick<Image, 'name' | 'run' | 'requireNetwork'>,
  { image: { variable }, needed, tools, versionMin, connectCommand }: ImageSearch,
): Promise<ImagePrograms> {
  const versionOutputs = new Map<string, string>();
  for (const program of new Set([...needed, ...tools])) {
    const { exitCode, output } = await run(program, ['--version']);
    if (exitCode !== NOT_FOUND_EXIT_CODE) versionOutputs.set(program, output);
    else if (needed.includes(program))
      throw new Error(`${image} has no ${program} on its PATH: set ${variable}`);
  }
  const version = parseVersion(versionOutputs.get(needed[0]) ?? '', {
    programName: image,
    versionMin,
    installHint: `set ${variable}`,
  });
  await requireNetwork(needed[0], connectCommand);
  return {
    // The programs are in the image, not in any folder of the host.
    folder: devNull,
    version,
    tools: new Set(tools.filter((tool) => versionOutputs.has(tool))),
  };
}

interface ContainerizeOptions {
  readonly group: MachineGroup;
  readonly image: string;
  readonly templateFolder: string | undefined;
  readonly installation: Installation;
  readonly engine: Engine;
}

interface ContainerMachine extends Machine {
  /** Runs a tool with the files and the network of this machine. */
  runContainer(
    command: ServerCommand & { readonly image?: string },
    withinMs: number | undefined,
  ): Promise<ToolResult>;
}

/** A machine with the files and ports of `host`, whose server and tools run in containers. */
function containerize(
  host: Machine,
  { group, image, templateFolder, installation, engine }: ContainerizeOptions,
): ContainerMachine {
  const { name, dataDir, address, otherAddresses } = host;
  const home = dirname(dataDir);
  const mounts = [group.archiveDir, ...group.machines.map((machine) => dirname(machine.dataDir))];
  const binds = [
    ...mounts.map((folder) => bindOf(folder)),
    ...(templateFolder ? [bindOf(templateFolder, 'ro,z')] : []),
  ];
  const environment = {
    image,
    binds,
    network: 'host',
    clusterFolder: group.folder,
    cwd: home,
  } as const;
  const toolTurns = new Semaphore(CONCURRENT_TOOLS_MAX);
  /** The containers that run, or that have ended at a limit. */
  const watched = new Set<Container>();
  let server: Container | undefined;

  async function start(spec: ContainerSpec, onOutput: (text: string) => void): Promise<Container> {
    const container = await engine.start(spec, onOutput);
    watched.add(container);
    void container.exited.then(
      async () => (await container.reachedLimit()) ?? watched.delete(container),
    );
    return container;
  }

  const runContainer: ContainerMachine['runContainer'] = (command, withinMs) => {
    const spec = { ...environment, ...command, input: toolInput.getStore()?.() };
    return toolTurns.run(() => runTool({ start }, spec, withinMs));
  };

  function appendToLog(text: string): void {
    try {
      const fd = openInCluster(group.folder, join(home, installation.logFile), LOG_FLAGS, 0o644);
      try {
        appendFileSync(fd, text);
      } finally {
        closeSync(fd);
      }
    } catch {
      // The disk is full, or a runbook has removed the folder. Neither should crash the grader.
    }
  }

  return {
    name,
    dataDir,
    address,
    otherAddresses,
    async launch(args = []) {
      if (server) throw new ServerError(`${name} is already running`);
      const command = installation.serverCommand(host, args);
      server = await start({ ...environment, ...command }, appendToLog);
      void server.exited.then(() => {
        server = undefined;
      });
    },
    async run(program, args, withinMs) {
      const { tools, toolRunner = program, toolArgs, toolEnv, checkTool } = installation;
      if (program === 'ps' && server) return { exitCode: 0, output: await server.listProcesses() };
      if (!tools.has(program)) return host.run(program, args, withinMs);
      checkTool?.({ node: name, program, args, serverPid: undefined });
      const allArgs = [...(toolArgs?.(host, program) ?? []), ...args];
      return runContainer({ program: toolRunner, args: allArgs, env: toolEnv(host) }, withinMs);
    },
    runContainer,
    async reachedLimit(): Promise<Limit | undefined> {
      return (await Promise.all([...watched].map((each) => each.reachedLimit()))).find(Boolean);
    },
    isUp: async () => server !== undefined,
    signalServer: async (signal) => server?.signal(signal),
    powerOff: async () => server?.kill(),
    freeze: async () => server?.pause(),
    thaw: async () => server?.unpause(),
    readFile: (path) => host.readFile(path),
    writeFile: (path, text) => host.writeFile(path, text),
    list: (path) => host.list(path),
    remove: (path) => host.remove(path),
    logTail: (lines) => host.logTail(lines),
  };
}
