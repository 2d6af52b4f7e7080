/** A container of `@testcontainers/postgresql`, as the image intends it: its entry point runs `initdb` and the server. */
import { PostgreSqlContainer, type StartedPostgreSqlContainer } from '@testcontainers/postgresql';
import { Wait } from 'testcontainers';
import { askDocker } from '../../../harness/containers/docker.ts';
import { RESOURCE_LIMITS } from '../../../harness/containers/docker-container.ts';
import { publishOnLoopback } from '../../../harness/containers/docker-engine.ts';
import { clusterLabelsOf } from '../../../harness/machines/registry.ts';
import { InfrastructureError } from '../../../wait.ts';
import { BASE_SETTINGS, INITDB_ARGS } from '../conf.ts';
import { password } from '../password.ts';
import { DATA_DIR, DEFAULT_DISK_MB, HOME, LOG_FILE, LOOPBACK } from './machine.ts';

/** Snapshots do not work on the database `postgres`. */
export const STOCK_DATABASE = 'test';
const START_TIMEOUT_MS = 150_000;

class StockPostgres extends PostgreSqlContainer {
  constructor(image: string) {
    super(image);
    Object.assign(this.hostConfig, RESOURCE_LIMITS);
    publishOnLoopback(this.hostConfig.PortBindings);
  }
}

/** The container is removed with `clusterFolder`, at the latest. @throws {InfrastructureError} */
export function startStockPostgres(
  image: string,
  clusterFolder: string,
): Promise<StartedPostgreSqlContainer> {
  const settings = {
    ...BASE_SETTINGS,
    cluster_name: 'n1',
    logging_collector: 'on',
    log_directory: HOME,
    log_filename: LOG_FILE.slice(HOME.length + 1),
  };
  const flags = Object.entries(settings).flatMap(([name, value]) => ['-c', `${name}=${value}`]);
  const starting = new StockPostgres(image)
    .withUsername('postgres')
    .withPassword(password())
    .withLabels(clusterLabelsOf(clusterFolder))
    .withTmpFs({ [HOME]: `rw,exec,mode=1777,size=${DEFAULT_DISK_MB}m` })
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
    .start();
  return askDocker('start a container', starting, START_TIMEOUT_MS).catch(({ message }: Error) => {
    throw new InfrastructureError(`a container of ${image} does not start: ${message}`);
  });
}
