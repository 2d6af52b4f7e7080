/**
 * Machines that are containers, by Testcontainers. Each runs a supervisor instead of the server, so
 * that a server can be killed, started again and given another data directory while the container and
 * its port stay. The network between them is made of the same proxies as everywhere (links.ts).
 * Testcontainers stays at version 11: 12 needs Node 22.22, and the labs run on 20.19.
 */
import { chmodSync, copyFileSync, existsSync, mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { PassThrough } from 'node:stream';
import {
  GenericContainer,
  getContainerRuntimeClient,
  type StartedTestContainer,
  Wait,
} from 'testcontainers';
import type { NodeId } from '../../../node.ts';
import { type Bounds, filesOf, inBounds } from '../../harness/machines/bounds.ts';
import { waitForKnock } from '../../harness/machines/knock.ts';
import {
  type Address,
  type Backend,
  type Capability,
  type Machine,
  NoProgram,
  type Site,
  type SiteSpec,
} from '../../harness/machines/machine.ts';
import { freePorts } from '../../harness/machines/ports.ts';
import {
  CLUSTER_LABEL,
  CONTAINERS_FILE,
  claimFolder,
  removeFolder,
  SHARED,
  stateFolder,
} from '../../harness/machines/registry.ts';
import { InfrastructureError, within } from '../../wait.ts';
import { ServerError, type ToolResult } from './api.ts';
import { checkVersion, pathsAmong, TOOL_CAPABILITIES } from './binaries.ts';
import { BASE_SETTINGS, INITDB_ARGS, PG_HBA, settingLines } from './conf.ts';
import { password } from './secret.ts';
import { recipeKey } from './template.ts';

/** What users have; `FAULTLAB_PG_IMAGE` names another image, with PostgreSQL's programs on its PATH. */
const DEFAULT_IMAGE = 'postgres:17-alpine';
const HOME = '/faultlab';
const DATA = `${HOME}/data`;
const LOG = `${HOME}/postgres.log`;
const ARCHIVE = `${SHARED}/archive`;
const TEMPLATE = 'template.tar';
/** The size of a disk that nobody has limited. */
const DISK_MB = 1024;
const START_WITHIN_MS = 120_000;
const RUN_WITHIN_MS = 60_000;

/** A program in a container reaches its files, and those that all machines of the cluster share. */
const boundsOf = (node: NodeId): Bounds => ({
  node,
  home: HOME,
  folders: [HOME, ARCHIVE],
  allowed: `${HOME}, and the archive in ${ARCHIVE}`,
});

/** Runs until it is told to end; as process 1 of its container, it reaps what dies while it waits. */
const SUPERVISOR = 'trap "exit 0" TERM INT; while :; do sleep 3600 & wait; done';

const imageName = (): string => process.env.FAULTLAB_PG_IMAGE || DEFAULT_IMAGE;

/** @throws {Error} that says whether Docker, the image, or a program in it is missing */
export async function containersBackend(): Promise<Backend> {
  // Its helper container would need a registry; the reaper does the same job.
  process.env.TESTCONTAINERS_RYUK_DISABLED ??= 'true';
  const image = imageName();
  const client = await getContainerRuntimeClient().catch(() => {
    throw new Error('Docker does not answer: start it, or install it');
  });
  const { dockerode } = client.container;
  const found = await dockerode
    .getImage(image)
    .inspect()
    .catch(() => undefined);
  if (found === undefined) {
    throw new Error(`there is no image ${image}: docker pull ${image}, or set FAULTLAB_PG_IMAGE`);
  }
  const output = new PassThrough();
  let text = '';
  output.on('data', (bytes) => {
    text += String(bytes);
  });
  const bridge = await dockerode.getNetwork('bridge').inspect();
  const { probe, ...way } = await wayBack(bridge.IPAM?.Config?.[0]);
  const knock = `pg_isready -t 3 -h ${way.proxyAddress} -p ${probe.port}`;
  const look = `${knock} >/dev/null; postgres --version; for t in initdb ${TOOL_CAPABILITIES.join(' ')}; do command -v $t; done`;
  const options = {
    Entrypoint: ['sh', '-c', look],
    HostConfig: { AutoRemove: true, ExtraHosts: [`${FORWARDED}:host-gateway`] },
  };
  await within(
    `${image} to show its programs`,
    START_WITHIN_MS,
    dockerode.run(image, [], output, options),
  ).finally(probe.close);
  const version = /\(PostgreSQL\) (\d+(\.\d+)?)/.exec(text)?.[1];
  if (version === undefined || !text.includes('/initdb')) {
    throw new Error(`${image} has no postgres and initdb on its PATH: set FAULTLAB_PG_IMAGE`);
  }
  checkVersion(version, image);
  if (!probe.isHeard()) {
    throw new Error(
      `containers do not reach this machine at ${way.proxyAddress}, which the labs need for the network between servers: install PostgreSQL on it instead, or let Docker's containers connect to it`,
    );
  }
  return {
    kind: 'containers',
    version,
    can: new Set<Capability>([
      ...TOOL_CAPABILITIES.filter((tool) => text.includes(`/${tool}`)),
      'disk-limit',
    ]),
    words: `PostgreSQL ${version}, containers of ${image}`,
    createSite: (spec) => createSite({ image, imageId: found.Id, way }, spec),
  };
}

/** Docker's name for the machine that it runs on. */
const FORWARDED = 'host.docker.internal';

type WayBack = Pick<Site, 'proxyHost' | 'proxyAddress'>;

/**
 * How a container reaches a proxy of this process, and somebody who listens there. The bridge's address is on
 * this machine when Docker itself is; with Docker Desktop, WSL or without root the bridge is elsewhere, and
 * Docker forwards.
 */
export async function wayBack(bridge: { Gateway?: string; Subnet?: string } = {}) {
  // Older versions tell only the network, whose first address it is.
  const gateway = bridge.Gateway ?? bridge.Subnet?.replace(/\d+\/\d+$/, '1') ?? '172.17.0.1';
  return waitForKnock(gateway).then(
    (probe) => ({ proxyHost: gateway, proxyAddress: gateway, probe }),
    async () => {
      const probe = await waitForKnock('127.0.0.1');
      return { proxyHost: '127.0.0.1', proxyAddress: FORWARDED, probe };
    },
  );
}

interface Images {
  readonly image: string;
  readonly imageId: string;
  readonly way: WayBack;
}

async function createSite(images: Images, { names, diskMb }: SiteSpec): Promise<Site> {
  const folder = claimFolder();
  // Whoever removes the folder removes the containers, too.
  writeFileSync(join(folder, CONTAINERS_FILE), '');
  const shared = join(folder, 'shared');
  mkdirSync(shared);
  // The server's user in the image has a user id of its own.
  chmodSync(shared, 0o777);
  const started: ContainerMachine[] = [];
  const destroy = async () => {
    await started[0]?.clearShared();
    await Promise.all(started.map((machine) => machine.end()));
    removeFolder(folder);
  };
  try {
    // A server has the same port inside its container and outside, so that tools in there find it, too.
    const ports = await freePorts(folder, names.length);
    const launched = names.map(async (name, i) => {
      const sizeMb = diskMb?.[name] ?? DISK_MB;
      const port = ports[i] as number;
      const machine = await ContainerMachine.start({
        name,
        image: images.image,
        folder,
        sizeMb,
        port,
      });
      started.push(machine);
      return machine;
    });
    const machines = await Promise.all(launched);
    const [first] = machines;
    if (first) await provideTemplate(first, images, shared);
    await first?.makeArchive();
    await Promise.all(machines.map((machine) => machine.fill()));
    return {
      machines,
      folder,
      archiveDir: ARCHIVE,
      ...images.way,
      destroy,
    };
  } catch (error) {
    await destroy();
    throw error;
  }
}

/** The template of this image as a file in the shared folder; made by a machine if none is kept. */
async function provideTemplate(
  machine: ContainerMachine,
  { imageId }: Images,
  shared: string,
): Promise<void> {
  const base = join(stateFolder(), 'templates');
  mkdirSync(base, { recursive: true, mode: 0o711 });
  const kept = join(base, `image-${recipeKey(imageId)}.tar`);
  const file = join(shared, TEMPLATE);
  if (existsSync(kept)) {
    copyFileSync(kept, file);
    return;
  }
  await machine.makeTemplate();
  copyFileSync(file, `${kept}.${process.pid}`);
  renameSync(`${kept}.${process.pid}`, kept);
}

interface MachineSpec {
  readonly name: NodeId;
  readonly image: string;
  readonly folder: string;
  readonly sizeMb: number;
  readonly port: number;
}

/** Ports are for this machine only: Docker would publish them on every network that it is in. */
const PUBLISHED_ON = '127.0.0.1';

class PrivateContainer extends GenericContainer {
  protected override async beforeContainerCreated(): Promise<void> {
    for (const bindings of Object.values(this.hostConfig.PortBindings ?? {})) {
      for (const binding of bindings as { HostIp?: string }[]) binding.HostIp = PUBLISHED_ON;
    }
  }
}

class ContainerMachine implements Machine {
  readonly name: NodeId;
  readonly dataDir = DATA;
  readonly otherAddresses = {};
  readonly address: Address;
  readonly #container: StartedTestContainer;

  private constructor(name: NodeId, port: number, container: StartedTestContainer) {
    this.name = name;
    this.#container = container;
    // Not `getHost()`: when this process is in a container too, that names the bridge, where nothing is published.
    this.address = { host: PUBLISHED_ON, port };
  }

  static async start({
    name,
    image,
    folder,
    sizeMb,
    port,
  }: MachineSpec): Promise<ContainerMachine> {
    const container = new PrivateContainer(image)
      .withEntrypoint(['sh', '-c', SUPERVISOR])
      .withLabels({ [CLUSTER_LABEL]: basename(folder) })
      .withBindMounts([{ source: join(folder, 'shared'), target: SHARED, mode: 'rw' }])
      .withTmpFs({ [HOME]: `rw,exec,mode=1777,size=${sizeMb}m` })
      .withExtraHosts([{ host: FORWARDED, ipAddress: 'host-gateway' }])
      .withExposedPorts({ container: port, host: port })
      .withWaitStrategy(Wait.forSuccessfulCommand('true'))
      .withStartupTimeout(START_WITHIN_MS);
    try {
      return new ContainerMachine(name, port, await container.start());
    } catch (error) {
      throw new InfrastructureError(
        `a container of ${image} does not start: ${(error as Error).message}`,
      );
    }
  }

  async makeTemplate(): Promise<void> {
    const conf = `\n# Faultlab\n${settingLines(BASE_SETTINGS)}`;
    const secret = `${HOME}/password`;
    const init = `initdb ${INITDB_ARGS.join(' ')} --pwfile=${secret} -D ${DATA} >/dev/null`;
    await this.#must(`umask 077; echo "$PGPASSWORD" >${secret}; ${init} && rm ${secret}`);
    const before = await this.readFile('postgresql.conf');
    await this.writeFile('postgresql.conf', before + conf);
    await this.writeFile('pg_hba.conf', PG_HBA);
    // pg_control keeps the limits of the last start, and a standby with lower ones refuses to run.
    await this.#must(`postgres --single -D ${DATA} postgres </dev/null >/dev/null`);
    await this.#must(`tar -C ${HOME} -cf ${SHARED}/${TEMPLATE} data && rm -rf ${DATA}`);
  }

  /** The folder of the archive belongs to the server's user, like everything in it. */
  async makeArchive(): Promise<void> {
    await this.#must(`mkdir -m 777 ${ARCHIVE}`);
  }

  /** Removes what that user has left there, which the user of this process could not. */
  async clearShared(): Promise<void> {
    await this.#container
      .exec(['sh', '-c', `rm -rf ${SHARED}/*`], { user: 'root' })
      .catch(() => {}); // Paused, or gone: `removeFolder` tries, too.
  }

  async fill(): Promise<void> {
    await this.#must(`tar -C ${HOME} -xf ${SHARED}/${TEMPLATE}`);
  }

  async launch(): Promise<void> {
    if (await this.isUp()) throw new ServerError(`${this.name} is already running`);
    const { exitCode } = await this.#sh(`test -f ${DATA}/PG_VERSION`);
    if (exitCode !== 0) {
      throw new ServerError(`${this.name} has no data directory: ${DATA} is empty`);
    }
    const settings = {
      listen_addresses: '*',
      unix_socket_directories: '',
      cluster_name: this.name,
      logging_collector: 'off',
    };
    const flags = Object.entries(settings).map(([name, value]) => `-c ${name}='${value}'`);
    // The pid file of an earlier life would be taken for that of this one.
    await this.#must(
      `rm -f ${DATA}/postmaster.pid; cd ${DATA}; ` +
        `setsid postgres -D ${DATA} -p ${this.address.port} ${flags.join(' ')} >>${LOG} 2>&1 </dev/null & echo $! >${HOME}/pid`,
    );
  }

  async isUp(): Promise<boolean> {
    const find = `pid=$(head -n1 ${DATA}/postmaster.pid 2>/dev/null || cat ${HOME}/pid) 2>/dev/null`;
    return (await this.#sh(`${find}; ${ALIVE}`)).exitCode === 0;
  }

  async signalServer(name: 'SIGTERM' | 'SIGINT' | 'SIGQUIT' | 'SIGHUP'): Promise<void> {
    await this.#sh(`kill -${name.slice(3)} $(head -n1 ${DATA}/postmaster.pid)`);
  }

  async powerOff(): Promise<void> {
    // All processes of the server's user but the one that does the killing, at one instant.
    await this.#sh(`kill -KILL -1; rm -f ${DATA}/postmaster.pid ${HOME}/pid`);
  }

  async freeze(): Promise<void> {
    await (await this.#docker()).pause();
  }

  async thaw(): Promise<void> {
    await (await this.#docker()).unpause();
  }

  async #docker() {
    const { container } = await getContainerRuntimeClient();
    return container.dockerode.getContainer(this.#container.getId());
  }

  async run(
    program: string,
    args: readonly string[],
    withinMs = RUN_WITHIN_MS,
  ): Promise<ToolResult> {
    filesOf(boundsOf(this.name), pathsAmong(program, args));
    if (!/^[\w-]+$/.test(program) || (await this.#sh(`command -v ${program}`)).exitCode !== 0) {
      throw new NoProgram(`there is no program "${program}" on ${this.name}`);
    }
    return within(`${program} on ${this.name}`, withinMs, this.#exec([program, ...args]));
  }

  async #exec(command: string[]): Promise<ToolResult> {
    const env = {
      LC_ALL: 'C',
      // Where nothing is said programs mean the server of their own machine.
      PGHOST: '127.0.0.1',
      PGPORT: String(this.address.port),
      PGUSER: 'postgres',
      PGPASSWORD: password(),
      PGDATA: DATA,
    };
    const options = { user: 'postgres', workingDir: HOME, env };
    const { exitCode, output } = await this.#container.exec(command, options);
    return { exitCode, output };
  }

  #sh(script: string): Promise<ToolResult> {
    return this.#exec(['sh', '-c', script]);
  }

  /** A step of ours. */
  async #must(script: string): Promise<string> {
    const { exitCode, output } = await this.#sh(script);
    if (exitCode === 0) return output;
    throw new InfrastructureError(`on ${this.name}: ${script}: ${exitCode}, ${output.trim()}`);
  }

  /** A step of a runbook. */
  async #file(...command: string[]): Promise<string> {
    const { exitCode, output } = await this.#exec(command);
    if (exitCode === 0) return output;
    throw new ServerError(output.trim());
  }

  #path(path: string): string {
    return inBounds(boundsOf(this.name), path, DATA);
  }

  async readFile(path: string): Promise<string> {
    return this.#file('cat', this.#path(path));
  }

  async writeFile(path: string, text: string): Promise<void> {
    const coded = Buffer.from(text).toString('base64');
    await this.#file('sh', '-c', `umask 077; echo '${coded}' | base64 -d >"$0"`, this.#path(path));
  }

  async list(path: string): Promise<string[]> {
    // With a slash: given a file, `ls` would list the file itself.
    const output = await this.#file('ls', '-1A', `${this.#path(path)}/`);
    return output.split('\n').filter(Boolean).sort();
  }

  async remove(path: string): Promise<void> {
    await this.#file('rm', '-rf', this.#path(path));
  }

  async logTail(lines: number): Promise<string> {
    return (await this.#sh(`tail -n ${Math.floor(lines)} ${LOG} 2>/dev/null`)).output.trimEnd();
  }

  /** The container and all in it. */
  async end(): Promise<void> {
    await this.#container.stop({ timeout: 0, remove: true, removeVolumes: true }).catch(() => {});
  }
}

/** The process is there, and no zombie. */
const ALIVE = 'test -n "$pid" && test -d /proc/$pid && ! grep -q "^State:.Z" /proc/$pid/status';
