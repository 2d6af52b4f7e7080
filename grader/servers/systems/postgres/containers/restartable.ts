/**
 * Clusters of containers that outlive their servers. Each runs a shell instead of the image's entry
 * point, so a server can be killed, restarted or given another data directory while its port stays.
 */
import { chmodSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { ServerError } from '../../../common.ts';
import type {
  MachineGroup,
  MachineGroupSpec,
  ServerSignal,
} from '../../../harness/machines/machine.ts';
import { allocatePorts } from '../../../harness/machines/ports.ts';
import {
  createClusterFolder,
  markHasContainers,
  removeCluster,
  SHARED_FOLDER,
} from '../../../harness/machines/registry.ts';
import type { PostgresImage } from './image.ts';
import {
  ARCHIVE_DIR,
  ContainerMachine,
  DATA_DIR,
  DEFAULT_DISK_MB,
  HOME,
  LOG_FILE,
} from './machine.ts';
import { installTemplate } from './template.ts';

const POSTMASTER_PID_FILE = `${DATA_DIR}/postmaster.pid`;
/** Supplies the server's pid until `postmaster.pid` exists. */
const LAUNCHED_PID_FILE = `${HOME}/pid`;
/** The container's first process. It reaps orphans, and exits on SIGTERM or SIGINT. */
const INIT_SCRIPT = 'trap "exit 0" TERM INT; while :; do sleep 3600 & wait; done';

/** Signals all processes of the server, and no tool. */
const signalServerScript = (name: string) =>
  `for p in /proc/[0-9]*; do read -r n <$p/comm && [ "$n" = postgres ] && kill -${name} \${p#/proc/}; done 2>/dev/null`;

export async function createRestartableMachines(
  image: PostgresImage,
  { names, diskMb }: MachineGroupSpec,
): Promise<MachineGroup> {
  const folder = createClusterFolder();
  markHasContainers(folder);
  const shared = image.engine.isPod ? SHARED_FOLDER : createSharedFolder(folder);

  const started: RestartableMachine[] = [];
  const destroy = async () => {
    await started[0]?.clearSharedFolder();
    await Promise.all(started.map((machine) => machine.destroy()));
    removeCluster(folder);
  };
  const start = async (name: string, port: number) => {
    const spec = {
      image: image.name,
      program: 'sh',
      args: ['-c', INIT_SCRIPT],
      user: 'postgres',
      disksMb: { [HOME]: diskMb?.[name] ?? DEFAULT_DISK_MB },
      clusterFolder: folder,
      binds: [`${shared}:${SHARED_FOLDER}:z`],
      // The port is the same inside and outside, so `node.port` is also right for tools inside.
      network: { port },
    };
    const container = await image.engine.start(spec, () => {});
    const ports = { outer: port, inner: port };
    const machine = new RestartableMachine({ name, container, ports, database: 'postgres' });
    started.push(machine);
    return machine;
  };
  try {
    const ports = await allocatePorts(folder, names.length);
    const machines = await Promise.all(names.map((name, i) => start(name, ports[i] as number)));
    await installTemplate(machines, image.id, shared);
    // Made from inside, so that it belongs to the server's user.
    await machines[0]?.runScript(`mkdir -m 777 ${ARCHIVE_DIR}`);
    return { machines, folder, archiveDir: ARCHIVE_DIR, ...image.hostRoute, destroy };
  } catch (error) {
    await destroy();
    throw error;
  }
}

function createSharedFolder(clusterFolder: string): string {
  const shared = join(clusterFolder, 'shared');
  mkdirSync(shared);
  // The image's `postgres` user has a uid that the host does not know.
  chmodSync(shared, 0o777);
  return shared;
}

class RestartableMachine extends ContainerMachine {
  async launch(): Promise<void> {
    if (await this.isUp()) throw new ServerError(`${this.name} is already running`);
    if ((await this.shell(`test -f ${DATA_DIR}/PG_VERSION`)).exitCode !== 0) {
      throw new ServerError(`${this.name} has no data directory: ${DATA_DIR} is empty`);
    }
    const settings = {
      listen_addresses: '*',
      unix_socket_directories: '',
      cluster_name: this.name,
      logging_collector: 'off',
    };
    const flags = Object.entries(settings).map(([name, value]) => `-c ${name}='${value}'`);
    const server = `postgres -D ${DATA_DIR} -p ${this.address.port} ${flags.join(' ')}`;
    // A stale pid file would be mistaken for that of the new server.
    await this.runScript(
      `rm -f ${POSTMASTER_PID_FILE}; cd ${DATA_DIR}; ` +
        `setsid ${server} >>${LOG_FILE} 2>&1 </dev/null & echo $! >${LAUNCHED_PID_FILE}`,
    );
  }

  async isUp(): Promise<boolean> {
    const readPid = `pid=$(head -n1 ${POSTMASTER_PID_FILE} 2>/dev/null || cat ${LAUNCHED_PID_FILE}) 2>/dev/null`;
    const exists = 'test -n "$pid" && test -d /proc/$pid';
    const isZombie = 'grep -q "^State:.Z" /proc/$pid/status';
    return (await this.shell(`${readPid}; ${exists} && ! ${isZombie}`)).exitCode === 0;
  }

  async signalServer(name: ServerSignal): Promise<void> {
    await this.shell(`kill -${name.slice(3)} $(head -n1 ${POSTMASTER_PID_FILE})`);
  }

  async powerOff(): Promise<void> {
    // In the container, pid -1 signals all other processes of the server's user at once.
    await this.shell(`kill -KILL -1; rm -f ${POSTMASTER_PID_FILE} ${LAUNCHED_PID_FILE}`);
  }

  /** Signals do this, as Docker's own pause can wedge a container in which a command is starting. */
  async freeze(): Promise<void> {
    // The second round finds what the postmaster has forked during the first.
    await this.shell(`${signalServerScript('STOP')}; ${signalServerScript('STOP')}`);
  }

  async thaw(): Promise<void> {
    await this.shell(signalServerScript('CONT'));
  }

  /** Runs inside the container, because the host user cannot remove the server user's files. */
  async clearSharedFolder(): Promise<void> {
    // This fails if the container is gone. `removeCluster` tries again.
    await this.shell(`chmod -R u+rwx ${ARCHIVE_DIR}; rm -rf ${SHARED_FOLDER}/*`).catch(() => {});
  }
}
