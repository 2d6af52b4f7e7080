/** A cluster of servers: one primary, its standbys, and the links between them. */

import type { NodeId } from '../../../node.ts';
import { findNode } from '../../harness/cluster/find-node.ts';
import type { NodeRequest, RequestDescription } from '../../harness/cluster/operations.ts';
import {
  type ClusterDescription,
  type Infrastructure,
  provision,
  Servers,
  type ServersSpec,
} from '../../harness/cluster/servers.ts';
import type { WriteStore } from '../../harness/cluster/workload.ts';
import type { MachineBackend, MachineGroup } from '../../harness/machines/machine.ts';
import { waitFor } from '../../wait.ts';
import { formatSettings } from './conf.ts';
import { describeRequest } from './format.ts';
import { keepPostmasterAwake } from './keep-awake.ts';
import { passFile } from './password.ts';
import { PgServer } from './server.ts';
import { createWriteStore } from './writes.ts';

const STREAM_TIMEOUT_MS = 30_000;

/** `n1` is the primary, the others are its standbys. */
export interface PostgresSpec extends ServersSpec {
  /** Added to every node's `postgresql.conf`. */
  readonly settings?: Readonly<Record<string, string>>;
  /** Added to the `postgresql.conf` of individual nodes. */
  readonly nodeSettings?: Readonly<Record<NodeId, Readonly<Record<string, string>>>>;
  /** Archive WAL into a folder that all nodes reach. */
  readonly archive?: boolean;
  /** A replication slot on the primary for each standby, with the standby's name. */
  readonly slots?: boolean;
  /**
   * Promises that the scenario and its submission only send SQL to a single server, and never stop
   * it. In containers, a grading then reuses servers and restores a snapshot between runs. Needs
   * `nodes: 1` and no other option.
   */
  readonly sqlOnly?: boolean;
}

/** Lends running servers with an empty database to `sqlOnly` scenarios. */
export interface SqlOnlyPool {
  readonly database: string;
  /** One machine. Destroying the group returns it to the pool. */
  acquire(): Promise<MachineGroup>;
}

interface PostgresBackend extends MachineBackend {
  readonly sqlOnlyPool?: SqlOnlyPool;
}

export class PgServers extends Servers<PgServer> {
  readonly system = 'postgres';
  readonly writes: WriteStore;
  readonly spec: PostgresSpec;
  readonly #stopKeepAwake: () => void;

  private constructor(
    { version, capabilities }: MachineBackend,
    infrastructure: Infrastructure,
    spec: PostgresSpec,
    database = 'postgres',
  ) {
    const { group, links } = infrastructure;
    const find = (name: string): PgServer => findNode(nodes, name);
    const nodes = group.machines.map(
      (machine) => new PgServer({ machine, links, capabilities, database, find }),
    );
    super(infrastructure, nodes);
    this.spec = spec;
    this.writes = createWriteStore(links, find, database);
    this.#stopKeepAwake = keepPostmasterAwake(
      version,
      group.machines.map(({ address }) => address),
    );
  }

  /** Boots a cluster; resolves when every standby streams. */
  static async create(backend: PostgresBackend, spec: PostgresSpec): Promise<PgServers> {
    const { sqlOnly, nodes, ...otherOptions } = spec;
    if (sqlOnly && (nodes !== 1 || Object.values(otherOptions).some(Boolean))) {
      throw new Error('sqlOnly needs nodes: 1 and no other option');
    }
    const pool = sqlOnly ? backend.sqlOnlyPool : undefined;
    if (pool) {
      return provision(
        { createMachines: () => pool.acquire() },
        spec,
        async (infrastructure) => new PgServers(backend, infrastructure, spec, pool.database),
      );
    }
    return provision(backend, spec, async (infrastructure) => {
      const cluster = new PgServers(backend, infrastructure, spec);
      await cluster.#boot(spec);
      return cluster;
    });
  }

  /** The initial primary. */
  get primary(): PgServer {
    return this.nodes[0] as PgServer;
  }

  get standbys(): readonly PgServer[] {
    return this.nodes.slice(1);
  }

  async #boot(spec: PostgresSpec): Promise<void> {
    const { primary, standbys } = this;
    const archive: Record<string, string> = spec.archive
      ? {
          archive_mode: 'on',
          archive_command: `test ! -f ${this.archiveDir}/%f && cp %p ${this.archiveDir}/%f`,
        }
      : {};
    const prepare = async (node: PgServer) => {
      const overrides = spec.nodeSettings?.[node.name] ?? {};
      const settings = formatSettings({ ...archive, ...spec.settings, ...overrides });
      const conf = await node.readFile('postgresql.conf');
      await node.writeFile('postgresql.conf', `${conf}\n# This lab\n${settings}`);
      if (node === primary) return;
      await node.writeFile('standby.signal', '');
      const slot: Record<string, string> = spec.slots ? { primary_slot_name: node.name } : {};
      await node.configure({ primary_conninfo: node.conninfo(primary.name), ...slot });
    };
    await Promise.all(this.nodes.map(prepare));
    await Promise.all(this.nodes.map((node) => node.launch()));
    await primary.ready();
    if (spec.slots) {
      for (const { name } of standbys) {
        await primary.sql('SELECT pg_create_physical_replication_slot($1, true)', [name]);
      }
    }
    await Promise.all(standbys.map((node) => node.ready()));
    await this.waitUntilStreaming(standbys.map(({ name }) => name));
  }

  /** Waits until these nodes stream from the primary. */
  async waitUntilStreaming(
    names: readonly NodeId[],
    from = this.primary,
    withinMs = STREAM_TIMEOUT_MS,
  ) {
    let seen = '';
    const isStreaming = async () => {
      const rows = await from.sql<{ name: string; state: string }>(
        'SELECT application_name AS name, state FROM pg_stat_replication',
      );
      seen = rows.map(({ name, state }) => `${name} ${state}`).join(', ') || 'no standby at all';
      return names.every((name) => rows.some((r) => r.name === name && r.state === 'streaming'));
    };
    const description = `${names.join(' and ')} to stream from ${from.name}`;
    await waitFor(description, isStreaming, { withinMs, everyMs: 5, seen: () => seen });
  }

  metadata() {
    const nodes = this.nodes.map((node) => {
      const others = this.nodes.filter((other) => other !== node);
      const conninfo = Object.fromEntries(others.map(({ name }) => [name, node.conninfo(name)]));
      const { name, port, dataDir } = node;
      return { name, port, dataDir, conninfo };
    });
    return { nodes, archiveDir: this.archiveDir };
  }

  describeRequest(request: NodeRequest): RequestDescription {
    return describeRequest(request);
  }

  async describeCluster(): Promise<ClusterDescription> {
    return {
      nodes: this.nodes.map((node) => `began as ${node === this.primary ? 'primary' : 'standby'}`),
      hasArchive: this.spec.archive || (await this.primary.list(this.archiveDir)).length > 0,
      passFile: passFile(),
    };
  }

  override destroy(): Promise<void> {
    this.#stopKeepAwake();
    return super.destroy();
  }
}
