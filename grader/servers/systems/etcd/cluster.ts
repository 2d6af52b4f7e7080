/** A cluster of etcd members. Each has one proxy, which all its peers use. */
import { basename } from 'node:path';
import type { NodeRequest, RequestDescription } from '../../harness/cluster/operations.ts';
import {
  type ClusterDescription,
  type Infrastructure,
  provision,
  Servers,
  type ServersSpec,
} from '../../harness/cluster/servers.ts';
import type { MachineBackend } from '../../harness/machines/machine.ts';
import { waitFor } from '../../wait.ts';
import { describeRequest } from './format.ts';
import { EtcdServer, peerAddressOf, urlOf } from './server.ts';
import { createWriteStore } from './writes.ts';

const LEADER_WAIT_TIMEOUT_MS = 30_000;

export interface EtcdSpec extends ServersSpec {
  /** Flags for every member, without the dashes: `{ 'quota-backend-bytes': '4000000' }`. */
  readonly flags?: Readonly<Record<string, string>>;
}

export class EtcdServers extends Servers<EtcdServer> {
  readonly system = 'etcd';
  readonly writes = createWriteStore(this.links, (name) => this.node(name).client);

  /** Boots a cluster; resolves when every member serves clients. */
  static create(backend: MachineBackend, spec: EtcdSpec): Promise<EtcdServers> {
    return provision(backend, spec, async (infrastructure) => {
      const cluster = new EtcdServers(
        infrastructure,
        await createMembers(infrastructure, backend, spec),
      );
      const { nodes, folder } = cluster;
      for (const node of nodes) {
        node.configure({
          'initial-cluster': nodes.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join(','),
          'initial-cluster-state': 'new',
          'initial-cluster-token': basename(folder),
        });
      }
      await Promise.all(nodes.map((node) => node.start()));
      await cluster.leader();
      return cluster;
    });
  }

  /** Waits until these members agree that one of them leads. */
  leader(members: readonly EtcdServer[] = this.nodes): Promise<EtcdServer> {
    const findAgreedLeader = async () => {
      const statuses = await Promise.all(members.map(({ client }) => client.status())).catch(
        () => [],
      );
      return members[statuses.findIndex(({ id }) => statuses.every(({ leader }) => leader === id))];
    };
    const description = `${members.map(({ name }) => name).join(', ')} to agree on a leader`;
    return waitFor(description, findAgreedLeader, {
      withinMs: LEADER_WAIT_TIMEOUT_MS,
      everyMs: 50,
    });
  }

  metadata() {
    const nodes = this.nodes.map(({ name, port, peerUrl, dataDir }) => ({
      name,
      port,
      peerUrl,
      dataDir,
    }));
    return { nodes, archiveDir: this.archiveDir };
  }

  describeRequest(request: NodeRequest): RequestDescription {
    return describeRequest(request);
  }

  async describeCluster(): Promise<ClusterDescription> {
    return { nodes: this.nodes.map(({ peerUrl }) => `peer ${peerUrl}`), hasArchive: true };
  }
}

async function createMembers(
  { group, links }: Infrastructure,
  { capabilities }: MachineBackend,
  { flags = {} }: EtcdSpec,
): Promise<EtcdServer[]> {
  const nodes: EtcdServer[] = [];
  // Each Raft request names its sender's URL, which unlike its id survives a replacement.
  const identifyCaller = (bytes: Buffer) => {
    const url = /^x-peerurls: (\S+)/im.exec(bytes.toString('latin1'))?.[1];
    return nodes.find(({ peerUrl }) => peerUrl === url)?.name;
  };
  for (const [i, machine] of group.machines.entries()) {
    // Refuse connections during startup. Otherwise members that start together would each wait a
    // second for every other one.
    const isOpen = () => !nodes[i]?.isStarting;
    const proxyAddress = await links.listenProxy({
      from: identifyCaller,
      to: machine.name,
      target: peerAddressOf(machine),
      isOpen,
    });
    nodes.push(
      new EtcdServer({
        machine,
        links,
        capabilities,
        peerUrl: urlOf(proxyAddress),
        fixedFlags: flags,
      }),
    );
  }
  return nodes;
}
