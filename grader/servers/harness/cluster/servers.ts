/** The base class of all clusters: servers and their links. Each system adds how it boots. */
import type { NodeId } from '../../../node.ts';
import { defaultNodeIdsOf, type NodeCounts } from '../../../sim/names.ts';
import type { ReachedLimit } from '../machines/limits.ts';
import type { MachineBackend, MachineGroup } from '../machines/machine.ts';
import { findNode } from './find-node.ts';
import { Links, type LinksSpec } from './links.ts';
import type { NodeRequest, RequestDescription } from './operations.ts';
import type { Server } from './server.ts';
import type { WriteStore } from './workload.ts';

export interface ServersSpec {
  /** The number of nodes. They are named `n1`, `n2` and so on. */
  readonly nodes: number;
  /** Disk sizes in megabytes, by node. Needs the capability `disk-limit`. */
  readonly diskMb?: Readonly<Record<NodeId, number>>;
}

/** Machines and their links, before any server runs. */
export interface Infrastructure {
  readonly group: MachineGroup;
  readonly links: Links;
}

export interface InfrastructureProvider extends Pick<MachineBackend, 'createMachines'> {
  /** @default TCP proxies */
  readonly openLinks?: (spec: LinksSpec) => Promise<Links>;
}

/** Creates machines and links, and lets `boot` start a cluster on them. Cleans up if it throws. */
export async function provision<C>(
  backend: InfrastructureProvider,
  { nodes, diskMb }: Omit<ServersSpec, 'nodes'> & { readonly nodes: NodeCounts },
  boot: (infrastructure: Infrastructure) => Promise<C>,
): Promise<C> {
  const group = await backend.createMachines({
    names: defaultNodeIdsOf(nodes),
    ...(diskMb ? { diskMb } : {}),
  });
  let links: Links | undefined;
  try {
    links = await (backend.openLinks ?? Links.open)({
      targets: Object.fromEntries(group.machines.map(({ name, address }) => [name, address])),
      proxyHost: group.proxyHost,
      proxyAddress: group.proxyAddress,
    });
    return await boot({ group, links });
  } catch (error) {
    links?.close();
    await group.destroy();
    throw error;
  }
}

/** What `lab up` prints about a cluster, apart from ports and data directories. */
export interface ClusterDescription {
  /** A short description of each node, in order, such as `began as primary`. */
  readonly nodes: readonly string[];
  /** Whether the shared archive folder is worth mentioning. */
  readonly hasArchive: boolean;
  /** The password file, if the system has one. */
  readonly passFile?: string;
}

export abstract class Servers<N extends Server = Server> {
  /** The name of the system, and of its folder. */
  abstract readonly system: string;
  abstract readonly writes: WriteStore;
  readonly nodes: readonly N[];
  readonly links: Links;
  readonly archiveDir: string;
  /** Removed with the cluster. See {@link MachineGroup.folder}. */
  readonly folder: string;
  readonly #group: MachineGroup;

  protected constructor({ group, links }: Infrastructure, nodes: readonly N[]) {
    this.#group = group;
    this.links = links;
    this.nodes = nodes;
    this.archiveDir = group.archiveDir;
    this.folder = group.folder;
  }

  /** Static cluster data, sent once to the submission's process (the system's `child.ts`). */
  abstract metadata(): unknown;
  abstract describeRequest(request: NodeRequest): RequestDescription;
  abstract describeCluster(): Promise<ClusterDescription>;

  /** @throws {ServerError} when there is no node of this name */
  node(name: string): N {
    return findNode(this.nodes, name);
  }

  /** The first machine whose containers have reached a limit. */
  async reachedLimit(): Promise<ReachedLimit | undefined> {
    const asking = this.#group.machines.map(async (machine) => {
      const limit = await machine.reachedLimit?.();
      return limit && { limit, who: machine.name };
    });
    return (await Promise.all(asking)).find(Boolean);
  }

  /** Stops all servers and removes their files. */
  async destroy(): Promise<void> {
    this.links.close();
    await Promise.all(this.nodes.map((node) => node.closeIdleConnections()));
    await this.#group.destroy();
  }
}
