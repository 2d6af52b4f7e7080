/** The two kinds of PostgreSQL container, both from `@testcontainers/postgresql`. */
import { PostgreSqlContainer, type StartedPostgreSqlContainer } from '@testcontainers/postgresql';
import { Wait } from 'testcontainers';
import { clusterLabelsOf, SHARED_FOLDER } from '../../../harness/machines/registry.ts';
import { InfrastructureError } from '../../../wait.ts';
import { BASE_SETTINGS, INITDB_ARGS } from '../conf.ts';
import { password } from '../password.ts';
import { DOCKER_HOST_NAME } from './host-route.ts';

export const HOME = '/faultlab';
export const DATA_DIR = `${HOME}/data`;
export const LOG_FILE = `${HOME}/postgres.log`;
export const ARCHIVE_DIR = `${SHARED_FOLDER}/archive`;
export const LOOPBACK = '127.0.0.1';
/** The database of a stock container. Snapshots do not work on `postgres`. */
export const STOCK_DATABASE = 'test';

const DEFAULT_DISK_MB = 1024;
/** The container's PID 1. It reaps orphans, and exits on SIGTERM or SIGINT. */
const INIT_SCRIPT = 'trap "exit 0" TERM INT; while :; do sleep 3600 & wait; done';

export interface ContainerSpec {
  readonly image: string;
  /** The container is removed with this folder, at the latest. */
  readonly clusterFolder: string;
  readonly diskMb?: number | undefined;
}

/** `PostgreSqlContainer`, with its port published on the loopback interface only. */
class LoopbackPostgres extends PostgreSqlContainer {
  constructor({ image, clusterFolder, diskMb = DEFAULT_DISK_MB }: ContainerSpec) {
    super(image);
    this.withUsername('postgres')
      .withPassword(password())
      .withLabels(clusterLabelsOf(clusterFolder))
      .withTmpFs({ [HOME]: `rw,exec,mode=1777,size=${diskMb}m` });
  }

  /** Docker would publish on all interfaces, and Testcontainers has no option to change that. */
  protected override async beforeContainerCreated(): Promise<void> {
    for (const bindings of Object.values(this.hostConfig.PortBindings ?? {})) {
      for (const binding of bindings as { HostIp?: string }[]) binding.HostIp = LOOPBACK;
    }
  }

  /** @throws {InfrastructureError} */
  override start(): Promise<StartedPostgreSqlContainer> {
    return super.start().catch(({ message }: Error) => {
      const image = this.imageName.string;
      throw new InfrastructureError(`a container of ${image} does not start: ${message}`);
    });
  }
}

/**
 * A container that outlives its server. It runs a supervisor instead of the image's entry point, so
 * a server can be killed, restarted or given another data directory while its port stays the same.
 */
export class RestartablePostgres extends LoopbackPostgres {
  constructor(spec: ContainerSpec) {
    super(spec);
    // The base class publishes 5432 and waits for a server. Here the harness starts the server.
    this.exposedPorts = [];
    this.createOpts.ExposedPorts = {};
    this.hostConfig.PortBindings = {};
    this.withDatabase('postgres')
      .withEntrypoint(['sh', '-c', INIT_SCRIPT])
      .withExtraHosts([{ host: DOCKER_HOST_NAME, ipAddress: 'host-gateway' }])
      .withHealthCheck({ test: ['CMD-SHELL', 'true'], interval: 60_000 })
      .withWaitStrategy(Wait.forSuccessfulCommand('true'));
  }
}

/** Starts a container as the image intends: its entry point runs `initdb` and the server. */
export function startStockPostgres(spec: ContainerSpec): Promise<StartedPostgreSqlContainer> {
  const settings = {
    ...BASE_SETTINGS,
    cluster_name: 'n1',
    logging_collector: 'on',
    log_directory: HOME,
    log_filename: LOG_FILE.slice(HOME.length + 1),
  };
  const flags = Object.entries(settings).flatMap(([name, value]) => ['-c', `${name}=${value}`]);
  return (
    new LoopbackPostgres(spec)
      .withDatabase(STOCK_DATABASE)
      .withEnvironment({
        PGDATA: DATA_DIR,
        // The snapshot methods run psql in the container, and every login needs the password.
        PGPASSWORD: password(),
        POSTGRES_INITDB_ARGS: INITDB_ARGS.join(' '),
      })
      .withCommand(['postgres', ...flags])
      // The default check has the password on its command line, where other users could read it.
      .withHealthCheck({
        test: ['CMD', 'pg_isready', '--host', LOOPBACK, '--username', 'postgres'],
        interval: 1000,
        retries: 1000,
      })
      // The default also connects to `getHost()`, which is not always the loopback interface.
      .withWaitStrategy(Wait.forHealthCheck())
      .start()
  );
}
