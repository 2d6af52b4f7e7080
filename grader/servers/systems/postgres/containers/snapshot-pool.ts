/**
 * Stock containers for `sqlOnly` scenarios, reused within one grading. Each takes a snapshot of its
 * empty database once and restores it after every run, which is faster than starting a container.
 */
import type { StartedPostgreSqlContainer } from '@testcontainers/postgresql';
import { ServerError } from '../../../common.ts';
import { askDocker } from '../../../harness/containers/docker.ts';
import { DockerContainer } from '../../../harness/containers/docker-container.ts';
import type { MachineGroup } from '../../../harness/machines/machine.ts';
import {
  createClusterFolder,
  markHasContainers,
  removeCluster,
} from '../../../harness/machines/registry.ts';
import { withDeadline } from '../../../wait.ts';
import type { SqlOnlyPool } from '../cluster.ts';
import { openSqlSession } from '../sql.ts';
import type { PostgresImage } from './image.ts';
import { ARCHIVE_DIR, ContainerMachine, LOG_FILE } from './machine.ts';
import { STOCK_DATABASE, startStockPostgres } from './stock-container.ts';

const POSTGRES_PORT = 5432;
const RESET_TIMEOUT_MS = 30_000;

/** The state that a submission can change outside its database, and that no snapshot restores. */
const SERVER_STATE_QUERY = `SELECT
  ARRAY(SELECT s::text FROM pg_file_settings s) AS settings,
  ARRAY(SELECT name || setting FROM pg_settings) AS active_settings,
  ARRAY(SELECT s::text FROM pg_db_role_setting s) AS role_settings,
  ARRAY(SELECT r::text FROM pg_authid r ORDER BY 1) AS roles,
  ARRAY(SELECT datname::text FROM pg_database ORDER BY 1) AS databases,
  ARRAY(SELECT slot_name::text FROM pg_replication_slots) AS slots`;

export class SnapshotPool implements SqlOnlyPool {
  readonly database = STOCK_DATABASE;
  readonly #image: PostgresImage;
  readonly #idle: StockMachine[] = [];
  /** Owns the containers, so that the reaper removes them if this process dies. */
  #folder: string | undefined;

  constructor(image: PostgresImage) {
    this.#image = image;
  }

  async acquire(): Promise<MachineGroup> {
    const machine = this.#idle.pop() ?? (await this.#startMachine());
    const folder = createClusterFolder();
    const destroy = async () => {
      removeCluster(folder);
      const isReusable = await withDeadline('a reset', RESET_TIMEOUT_MS, machine.reset()).catch(
        () => false,
      );
      if (isReusable) this.#idle.push(machine);
      else await machine.destroy();
    };
    const { hostRoute } = this.#image;
    return { machines: [machine], folder, archiveDir: ARCHIVE_DIR, ...hostRoute, destroy };
  }

  async #startMachine(): Promise<StockMachine> {
    this.#folder ??= createClusterFolder();
    markHasContainers(this.#folder);
    const stock = await startStockPostgres(this.#image.name, this.#folder);
    const machine = new StockMachine(stock, await DockerContainer.open(stock.getId()));
    await askDocker('take a snapshot', machine.snapshot());
    return machine;
  }

  /** Removes all containers. No run may be using one. */
  async close(): Promise<void> {
    await Promise.all(this.#idle.splice(0).map((machine) => machine.destroy()));
    if (this.#folder !== undefined) removeCluster(this.#folder);
    this.#folder = undefined;
  }
}

/** Its server is the main process of its container, and so cannot be stopped or restarted. */
class StockMachine extends ContainerMachine {
  readonly #stock: StartedPostgreSqlContainer;
  #initialState = '';

  constructor(stock: StartedPostgreSqlContainer, container: DockerContainer) {
    const ports = { outer: stock.getPort(), inner: POSTGRES_PORT };
    super({ name: 'n1', container, ports, database: STOCK_DATABASE });
    this.#stock = stock;
  }

  async snapshot(): Promise<void> {
    await this.#stock.snapshot();
    this.#initialState = await this.#serverState();
  }

  /** Restores the snapshot. False if a run has changed more than the snapshot can undo. */
  async reset(): Promise<boolean> {
    if (await this.reachedLimit()) return false;
    if ((await this.#serverState()) !== this.#initialState) return false;
    await this.#stock.restoreSnapshot();
    await this.runScript(`: >${LOG_FILE}`);
    return true;
  }

  async #serverState(): Promise<string> {
    const session = await openSqlSession(this.address);
    const { rows } = await session.query(SERVER_STATE_QUERY).finally(() => session.close());
    return JSON.stringify(rows);
  }

  async isUp(): Promise<boolean> {
    return true;
  }

  async launch(): Promise<void> {
    throw new ServerError(`${this.name} is already running`);
  }

  signalServer(): Promise<void> {
    return this.powerOff();
  }

  freeze(): Promise<void> {
    return this.powerOff();
  }

  async thaw(): Promise<void> {}

  async powerOff(): Promise<void> {
    throw new ServerError(`${this.name} cannot be stopped: this scenario uses only SQL`);
  }
}
