/** A ZooKeeper ensemble with a static configuration. */
import { findNode } from '../../harness/cluster/find-node.ts';
import {
  describeGenericRequest,
  type NodeRequest,
  type RequestDescription,
} from '../../harness/cluster/operations.ts';
import {
  type ClusterDescription,
  provision,
  Servers,
  type ServersSpec,
} from '../../harness/cluster/servers.ts';
import type { MachineBackend } from '../../harness/machines/machine.ts';
import { waitFor } from '../../wait.ts';
import { formatZooCfg } from './conf.ts';
import { PeerRoutes } from './peers.ts';
import { STARTUP_WAIT, ZooKeeperServer } from './server.ts';
import { createWriteStore } from './writes.ts';

const DAY_MS = 86_400_000;

export interface ZooKeeperSpec extends ServersSpec {
  /** The first leader. @default the last node */
  readonly leader?: string;
  /**
   * How long a server goes on serving when it hears nothing from the others.
   * @default a day, so that a slow machine causes no election
   */
  readonly syncLimitMs?: number;
}

export class ZooKeeperServers extends Servers<ZooKeeperServer> {
  readonly system = 'zookeeper';
  readonly writes = createWriteStore(this.links, (name) => this.node(name));
  readonly #routes = new PeerRoutes(this.links);

  /** Boots an ensemble; resolves when every server serves clients. */
  static create(backend: MachineBackend, spec: ZooKeeperSpec): Promise<ZooKeeperServers> {
    const { leader = `n${spec.nodes}`, syncLimitMs = DAY_MS } = spec;
    return provision(backend, spec, async ({ group, links }) => {
      const { machines } = group;
      // The intended leader gets the largest id, and `routes.electionHub` prevents a majority
      // without it.
      const machinesInIdOrder = [
        ...machines.filter(({ name }) => name !== leader),
        findNode(machines, leader),
      ];
      const nodes = machines.map(
        (machine) => new ZooKeeperServer(machine, links, machinesInIdOrder.indexOf(machine) + 1),
      );
      const cluster = new ZooKeeperServers({ group, links }, nodes);
      const routes = cluster.#routes;
      routes.electionHub = leader;
      try {
        for (const machine of machines) {
          const peers = await Promise.all(
            machinesInIdOrder.map((peer) => routes.open(machine.name, peer)),
          );
          await cluster.node(machine.name).install(formatZooCfg(machine, peers, syncLimitMs));
        }
        await Promise.all(nodes.map((node) => node.start()));
        const hasLeader = async () => (await fetchRoles(nodes)).includes('leader');
        await waitFor('a first leader', hasLeader, STARTUP_WAIT);
        routes.electionHub = undefined;
        await cluster.leader();
        return cluster;
      } catch (error) {
        routes.close();
        throw error;
      }
    });
  }

  /** Waits until all these servers serve, and one of them leads. */
  leader(members: readonly ZooKeeperServer[] = this.nodes): Promise<ZooKeeperServer> {
    const findLeader = async () => {
      const roles = await fetchRoles(members);
      return !roles.includes('looking') && members[roles.indexOf('leader')];
    };
    return waitFor(
      `${members.map(({ name }) => name).join(', ')} to elect a leader`,
      findLeader,
      STARTUP_WAIT,
    );
  }

  metadata(): string[] {
    return this.nodes.map(({ name }) => name);
  }

  describeRequest(request: NodeRequest): RequestDescription {
    // Report reads along with writes, because they can be stale.
    return {
      ...describeGenericRequest(request, []),
      isStoryCandidate: !['id', 'role'].includes(request.op),
    };
  }

  async describeCluster(): Promise<ClusterDescription> {
    // Open the shell sessions now: a partitioned server cannot create one.
    const reachable = this.nodes.filter(
      (a) => !this.nodes.some((b) => this.links.isCut(a.name, b.name)),
    );
    await Promise.allSettled(reachable.map((node) => node.shellSession()));
    return {
      nodes: (await fetchRoles(this.nodes)).map((role) => `began as ${role.padEnd(8)}`),
      hasArchive: false,
    };
  }

  override destroy(): Promise<void> {
    this.#routes.close();
    return super.destroy();
  }
}

const fetchRoles = (nodes: readonly ZooKeeperServer[]) =>
  Promise.all(nodes.map((node) => node.role().catch(() => 'looking')));
