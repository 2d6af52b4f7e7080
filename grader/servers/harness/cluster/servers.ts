/** A cluster of any system: its servers, and the links between them. A system adds how it boots. */
import type { NodeId } from '../../../node.ts';
import { namesOf } from '../../../sim/names.ts';
import type { Backend, Site } from '../machines/machine.ts';
import { Links } from './links.ts';
import { named } from './named.ts';
import type { Request, ToldRequest } from './operations.ts';
import type { Server } from './server.ts';
import type { WriteStore } from './workload.ts';

export interface ServersSpec {
  /** How many: `n1`, `n2` … */
  readonly nodes: number;
  /** Megabytes that a node's disk holds. Needs the capability `disk-limit`. */
  readonly diskMb?: Readonly<Record<NodeId, number>>;
}

/** Machines and their links, before any server runs. */
export interface Ground {
  readonly site: Site;
  readonly links: Links;
}

/** Lets `boot` build a cluster on new machines; nothing is left of them when it throws. */
export async function onNewGround<C>(
  backend: Backend,
  { nodes, diskMb }: ServersSpec,
  boot: (ground: Ground) => Promise<C>,
): Promise<C> {
  const site = await backend.createSite({ names: namesOf(nodes), ...(diskMb ? { diskMb } : {}) });
  let links: Links | undefined;
  try {
    links = await Links.open({
      targets: Object.fromEntries(site.machines.map(({ name, address }) => [name, address])),
      proxyHost: site.proxyHost,
      proxyAddress: site.proxyAddress,
    });
    return await boot({ site, links });
  } catch (error) {
    links?.close();
    await site.destroy();
    throw error;
  }
}

/** What `lab up` tells a person, besides ports and data directories. */
export interface Introduction {
  /** A few words on each node, in their order: `began as primary`. */
  readonly nodes: readonly string[];
  /** Whether the folder that all nodes reach matters. */
  readonly hasArchive: boolean;
  /** Where the password is, if there is one. */
  readonly passFile?: string;
}

export abstract class Servers<N extends Server = Server> {
  /** The name of the system, and of its folder. */
  abstract readonly system: string;
  abstract readonly writes: WriteStore;
  readonly nodes: readonly N[];
  readonly links: Links;
  readonly archiveDir: string;
  /** Ends with the cluster: see {@link Site.folder}. */
  readonly folder: string;
  readonly #site: Site;

  protected constructor({ site, links }: Ground, nodes: readonly N[]) {
    this.#site = site;
    this.links = links;
    this.nodes = nodes;
    this.archiveDir = site.archiveDir;
    this.folder = site.folder;
  }

  /** Plain data for the system's `child.ts`: what a submission knows without asking. */
  abstract facts(): unknown;
  abstract tell(request: Request): ToldRequest;
  abstract introduce(): Promise<Introduction>;

  /** @throws {ServerError} when there is no node of this name */
  node(name: string): N {
    return named(this.nodes, name);
  }

  /** Ends everything and leaves nothing. */
  async destroy(): Promise<void> {
    this.links.close();
    await Promise.all(this.nodes.map((node) => node.forget()));
    await this.#site.destroy();
  }
}
