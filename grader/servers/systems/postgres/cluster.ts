/** A cluster of servers: one primary, its standbys, and the links between them. */

import type { NodeId } from '../../../node.ts';
import { named } from '../../harness/cluster/named.ts';
import type { Request, ToldRequest } from '../../harness/cluster/operations.ts';
import {
  type Ground,
  type Introduction,
  onNewGround,
  Servers,
  type ServersSpec,
} from '../../harness/cluster/servers.ts';
import type { Backend } from '../../harness/machines/machine.ts';
import { waitFor } from '../../wait.ts';
import { keepAwake } from './awake.ts';
import { settingLines } from './conf.ts';
import { passFile } from './secret.ts';
import { PgServer } from './server.ts';
import { tellRequest } from './words.ts';
import { tableOfWrites } from './writes.ts';

const STREAM_WITHIN_MS = 30_000;

/** `n1` is the primary, the others are its standbys. */
export interface ClusterSpec extends ServersSpec {
  /** Added to every node's `postgresql.conf`. */
  readonly settings?: Readonly<Record<string, string>>;
  /** Added to that of the nodes named. */
  readonly nodeSettings?: Readonly<Record<NodeId, Readonly<Record<string, string>>>>;
  /** Archive WAL into a folder that all nodes reach. */
  readonly archive?: boolean;
  /** A replication slot on the primary for each standby, with the standby's name. */
  readonly slots?: boolean;
}

export class PgServers extends Servers<PgServer> {
  readonly system = 'postgres';
  readonly writes = tableOfWrites(this.links, (name) => this.node(name));
  readonly spec: ClusterSpec;
  readonly #endKnocking: () => void;

  private constructor({ version, can }: Backend, ground: Ground, spec: ClusterSpec) {
    const { site, links } = ground;
    const find = (name: string): PgServer => named(nodes, name);
    const nodes = site.machines.map((machine) => new PgServer({ machine, links, can, find }));
    super(ground, nodes);
    this.spec = spec;
    this.#endKnocking = keepAwake(
      version,
      site.machines.map(({ address }) => address),
    );
  }

  /** Boots a cluster; resolves when every standby streams. */
  static create(backend: Backend, spec: ClusterSpec): Promise<PgServers> {
    return onNewGround(backend, spec, async (ground) => {
      const cluster = new PgServers(backend, ground, spec);
      await cluster.#boot(spec);
      return cluster;
    });
  }

  /** The node that a cluster begins with as its primary. */
  get primary(): PgServer {
    return this.nodes[0] as PgServer;
  }

  get standbys(): readonly PgServer[] {
    return this.nodes.slice(1);
  }

  async #boot(spec: ClusterSpec): Promise<void> {
    const { primary, standbys } = this;
    const archive: Record<string, string> = spec.archive
      ? {
          archive_mode: 'on',
          archive_command: `test ! -f ${this.archiveDir}/%f && cp %p ${this.archiveDir}/%f`,
        }
      : {};
    const prepare = async (node: PgServer) => {
      const own = spec.nodeSettings?.[node.name] ?? {};
      const settings = settingLines({ ...archive, ...spec.settings, ...own });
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
    await this.streaming(standbys.map(({ name }) => name));
  }

  /** Waits until these nodes stream from the primary. */
  async streaming(names: readonly NodeId[], from = this.primary, withinMs = STREAM_WITHIN_MS) {
    let seen = '';
    const ask = async () => {
      const rows = await from.sql<{ name: string; state: string }>(
        'SELECT application_name AS name, state FROM pg_stat_replication',
      );
      seen = rows.map(({ name, state }) => `${name} ${state}`).join(', ') || 'no standby at all';
      return names.every((name) => rows.some((r) => r.name === name && r.state === 'streaming'));
    };
    const what = `${names.join(' and ')} to stream from ${from.name}`;
    await waitFor(what, ask, { withinMs, everyMs: 5, seen: () => seen });
  }

  facts() {
    const nodes = this.nodes.map((node) => {
      const others = this.nodes.filter((other) => other !== node);
      const conninfo = Object.fromEntries(others.map(({ name }) => [name, node.conninfo(name)]));
      const { name, port, dataDir } = node;
      return { name, port, dataDir, conninfo };
    });
    return { nodes, archiveDir: this.archiveDir };
  }

  tell(request: Request): ToldRequest {
    return tellRequest(request);
  }

  async introduce(): Promise<Introduction> {
    return {
      nodes: this.nodes.map((node) => `began as ${node === this.primary ? 'primary' : 'standby'}`),
      hasArchive: this.spec.archive || (await this.primary.list(this.archiveDir)).length > 0,
      passFile: passFile(),
    };
  }

  override destroy(): Promise<void> {
    this.#endKnocking();
    return super.destroy();
  }
}
