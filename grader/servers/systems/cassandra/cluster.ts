/** A ring of Cassandra nodes. Each has one proxy, which all its peers use. */
import { basename } from 'node:path';
import type { NodeRequest, RequestDescription } from '../../harness/cluster/operations.ts';
import {
  type ClusterDescription,
  type Infrastructure,
  provision,
  Servers,
  type ServersSpec,
} from '../../harness/cluster/servers.ts';
import type { WriteStore } from '../../harness/cluster/workload.ts';
import type { MachineBackend } from '../../harness/machines/machine.ts';
import { waitFor } from '../../wait.ts';
import { describeRequest } from './format.ts';
import { parseCallerAddress } from './handshake.ts';
import { CassandraServer, peerAddressOf } from './server.ts';
import { createWriteStore, type KeyspaceSpec } from './writes.ts';

const GOSSIP_WAIT = { withinMs: 90_000, everyMs: 200 };

export interface CassandraSpec extends ServersSpec {
  /** A machine that is not started, and that the ring has never heard of. */
  readonly spare?: string;
  /** Added to every node's cassandra.yaml, such as `{ max_hint_window: '1s' }`. */
  readonly yaml?: Readonly<Record<string, string | number | boolean>>;
}

export class CassandraServers extends Servers<CassandraServer> {
  readonly system = 'cassandra';
  readonly writes: WriteStore = createWriteStore(this);

  /** Boots a ring; resolves when all members see each other. */
  static create(backend: MachineBackend, spec: CassandraSpec): Promise<CassandraServers> {
    return provision(backend, spec, async (infrastructure) => {
      const cluster = new CassandraServers(infrastructure, await createNodes(infrastructure, spec));
      const initialNodes = cluster.nodes.filter(({ name }) => name !== spec.spare);
      if (spec.spare) await cluster.node(spec.spare).remove();
      try {
        for (const node of initialNodes) await node.launch({ isInitialMember: true });
        await Promise.all(initialNodes.map((node) => node.ready()));
        await cluster.waitUntilUpNormal(initialNodes);
        return cluster;
      } catch (error) {
        for (const node of initialNodes) await node.closeIdleConnections();
        throw error;
      }
    });
  }

  /** Waits until each of these nodes sees all of them as up and normal. */
  async waitUntilUpNormal(members: readonly CassandraServer[] = this.nodes): Promise<void> {
    for (const node of members) {
      const seesAll = async () => {
        const healthy = (await node.ring()).filter(({ isUp, state }) => isUp && state === 'normal');
        return members.every((other) => healthy.some(({ name }) => name === other.name));
      };
      await waitFor(`${node.name} to see the other nodes`, seesAll, GOSSIP_WAIT);
    }
  }

  /** Creates a keyspace with its tables, and waits until all running nodes have them. */
  async createKeyspace(keyspace: string, { replicas, tables }: KeyspaceSpec): Promise<void> {
    await this.changeSchema(
      `CREATE KEYSPACE IF NOT EXISTS ${keyspace} WITH replication = {'class': 'SimpleStrategy', 'replication_factor': ${replicas}}`,
    );
    for (const table of tables)
      await this.changeSchema(`CREATE TABLE IF NOT EXISTS ${keyspace}.${table}`);
  }

  /** Changes the schema, and waits until all running nodes agree on it. */
  async changeSchema(statement: string): Promise<void> {
    const running: CassandraServer[] = [];
    for (const node of this.nodes) if (await node.isRunning()) running.push(node);
    await (running[0] ?? this.node('n1')).cql(statement);
    const hasSchemaAgreement = async () => {
      const all = await Promise.all(
        running.map((node) =>
          node.cql("SELECT schema_version FROM system.local WHERE key = 'local'"),
        ),
      );
      return new Set(all.map(([row]) => row?.schema_version)).size === 1;
    };
    await waitFor('the nodes to agree on the schema', hasSchemaAgreement, GOSSIP_WAIT);
  }

  metadata() {
    const nodes = this.nodes.map(({ name, address, dataDir }) => ({ name, address, dataDir }));
    return { nodes, archiveDir: this.archiveDir };
  }

  describeRequest(request: NodeRequest): RequestDescription {
    return describeRequest(request);
  }

  async describeCluster(): Promise<ClusterDescription> {
    return { nodes: this.nodes.map(({ address }) => `known as ${address}`), hasArchive: true };
  }
}

async function createNodes(
  { group, links }: Infrastructure,
  spec: CassandraSpec,
): Promise<CassandraServer[]> {
  const nodes: CassandraServer[] = [];
  const identifyCaller = (bytes: Buffer) =>
    nodes.find(({ address }) => address === parseCallerAddress(bytes))?.name;
  const yaml = { cluster_name: basename(group.folder), ...spec.yaml };
  for (const machine of group.machines) {
    const proxyAddress = await links.listenProxy({
      from: identifyCaller,
      to: machine.name,
      target: peerAddressOf(machine),
    });
    nodes.push(new CassandraServer({ machine, links, proxyAddress, nodes, yaml }));
  }
  return nodes;
}
