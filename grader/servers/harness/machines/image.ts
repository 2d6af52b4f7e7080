/**
 * Machines whose programs come from a container image. The disks stay folders of this machine (local.ts), and each
 * start of a server or a tool is a container that sees those folders, under the same paths, and no others. So an image
 * needs no shell, which that of etcd does not have. Containers share this machine's network: members tell each other
 * addresses that have to mean the same to their clients.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync, writeFileSync } from 'node:fs';
import { devNull } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { ServerError, type ToolResult } from '../../common.ts';
import { waitFor } from '../../wait.ts';
import { createContainer, docker, type Process, runContainer } from './docker.ts';
import { type Installation, type ProgramSearch, versionIn } from './installation.ts';
import { waitForKnock } from './knock.ts';
import { localBackend } from './local.ts';
import type { Backend, Machine, Site } from './machine.ts';
import { CONTAINERS_FILE } from './registry.ts';

const START_WITHIN_MS = 60_000;
/** What Docker exits with when an image has no such program. */
const NOT_FOUND = 127;

export interface ImageSearch extends Pick<ProgramSearch, 'needed' | 'versionMin'> {
  /** Docker's official image, if the system has one. */
  readonly image?: string;
  /** Names an image with the programs on its PATH: `FAULTLAB_ETCD_IMAGE`. */
  readonly variable: string;
  /** Those that a runbook may run, if the image has them. */
  readonly tools: readonly string[];
  /** A command that connects to a port of 127.0.0.1, and soon ends. */
  readonly knock: (port: number) => readonly [string, ...string[]];
}

export type Found = Pick<Installation, 'folder' | 'version' | 'tools'>;

/** @throws {Error} that says whether Docker, the image, a program in it or the network is missing */
export async function imageBackend(
  search: ImageSearch,
  install: (found: Found) => Installation,
): Promise<Backend> {
  const image = process.env[search.variable] || search.image;
  if (image === undefined)
    throw new Error(
      `no image is named: pull one with ${search.needed.join(' and ')}, and set ${search.variable}`,
    );
  const installation = install(await examine(image, search));
  const { version, can, createSite } = localBackend(installation);
  return {
    kind: 'containers',
    version,
    can,
    words: `${installation.title} ${version}, containers of ${image}`,
    async createSite(spec) {
      const site = await createSite(spec);
      // Whoever removes the folder removes the containers, too.
      writeFileSync(join(site.folder, CONTAINERS_FILE), '');
      const machines = site.machines.map((disk) => contained({ disk, site, image, installation }));
      const destroy = async () => {
        await Promise.all(machines.map((machine) => machine.powerOff()));
        await site.destroy();
      };
      return { ...site, machines, destroy };
    },
  };
}

async function examine(image: string, search: ImageSearch): Promise<Found> {
  const { variable, needed, versionMin } = search;
  if ((await docker(['version'])).exitCode !== 0)
    throw new Error('Docker does not answer: start it, or install it');
  if ((await docker(['image', 'inspect', image])).exitCode !== 0)
    throw new Error(`there is no image ${image}: docker pull ${image}, or set ${variable}`);

  const run = (...command: string[]) =>
    docker(['run', '--rm', '--network=host', '--entrypoint=', image, ...command]);
  const said = new Map<string, string>();
  for (const program of new Set([...needed, ...search.tools])) {
    const { exitCode, output } = await run(program, '--version');
    if (exitCode !== NOT_FOUND) said.set(program, output);
    else if (needed.includes(program))
      throw new Error(`${image} has no ${program} on its PATH: set ${variable}`);
  }
  const version = versionIn(said.get(needed[0]) ?? '', {
    of: image,
    versionMin,
    advice: `set ${variable}`,
  });

  const probe = await waitForKnock('127.0.0.1');
  await run(...search.knock(probe.port)).finally(probe.close);
  if (!probe.isHeard()) {
    throw new Error(
      `containers do not share the network of this machine: turn on Docker's host networking, or install ${needed[0]} here`,
    );
  }
  // None of them is a file of this machine.
  return {
    folder: devNull,
    version,
    tools: new Set(search.tools.filter((tool) => said.has(tool))),
  };
}

interface Parts {
  /** Has the files and the ports, and never runs a server. */
  readonly disk: Machine;
  readonly site: Site;
  readonly image: string;
  readonly installation: Installation;
}

function contained({ disk, site, image, installation }: Parts): Machine {
  const { name, dataDir, address, otherAddresses } = disk;
  const home = dirname(dataDir);
  const folders = [site.archiveDir, ...site.machines.map((machine) => dirname(machine.dataDir))];
  const place = {
    image,
    folders,
    cluster: basename(site.folder),
    cwd: home,
  } satisfies Partial<Process>;
  /** `client` carries the output of the container, and ends with it. */
  let life: { readonly id: string; readonly client: ChildProcess } | undefined;
  const tell = async (...words: string[]) => void (life && (await docker([...words, life.id])));

  async function launch(args: readonly string[] = []): Promise<void> {
    if (life) throw new ServerError(`${name} is already running`);
    const id = await createContainer({ ...place, ...installation.server(disk, args) });
    const log = openSync(join(home, installation.logFile), 'a');
    // Its own group: Ctrl-C is for the grader, which then ends the server properly.
    const client = spawn('docker', ['start', '--attach', id], {
      detached: true,
      stdio: ['ignore', log, log],
    });
    closeSync(log);
    life = { id, client };
    client.once('exit', () => {
      life = undefined;
    });
    const hasBegun = async () =>
      life === undefined ||
      (await docker(['inspect', '--format={{.State.Status}}', id])).output.trim() !== 'created';
    await waitFor(`the container of ${name} to start`, hasBegun, {
      withinMs: START_WITHIN_MS,
      everyMs: 100,
    });
  }

  function run(program: string, given: readonly string[], withinMs?: number): Promise<ToolResult> {
    const { tools, toolArgs, toolEnv } = installation;
    if (!tools.has(program)) return disk.run(program, given, withinMs);
    const args = [...(toolArgs?.(disk, program) ?? []), ...given];
    return runContainer({ ...place, program, args, env: toolEnv(disk) }, withinMs);
  }

  return {
    ...{ name, dataDir, address, otherAddresses, launch, run },
    isUp: async () => life !== undefined,
    signalServer: (signal) => tell('kill', `--signal=${signal}`),
    async powerOff() {
      if (life) await Promise.all([once(life.client, 'exit'), tell('rm', '--force', '--volumes')]);
    },
    freeze: () => tell('pause'),
    thaw: () => tell('unpause'),
    readFile: (path) => disk.readFile(path),
    writeFile: (path, text) => disk.writeFile(path, text),
    list: (path) => disk.list(path),
    remove: (path) => disk.remove(path),
    logTail: (lines) => disk.logTail(lines),
  };
}
