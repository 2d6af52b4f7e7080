/**
 * The network between nodes, with a TCP proxy for each ordered pair. A node reaches another only
 * through that proxy, so each direction of each link can be slowed, delayed or cut. Bytes on a cut
 * link are buffered, as in the sender's retransmission buffer, and arrive when the link heals.
 */

import { once } from 'node:events';
import { type AddressInfo, createServer, type Server } from 'node:net';
import type { NodeId } from '../../../node.ts';
import type { Address } from '../machines/machine.ts';
import {
  Connection,
  type ConnectionOwner,
  type ConnectionRoute,
  type LinkShaping,
  type Peer,
} from './connection.ts';

const HEALTHY: LinkShaping = {};

export interface LinksSpec {
  readonly targets: Readonly<Record<NodeId, Address>>;
  readonly proxyHost: string;
  readonly proxyAddress: string;
}

export interface ProxyRoute extends ConnectionRoute {
  /** While this returns false, new connections are closed at once. */
  readonly isOpen?: () => boolean;
}

/** The end of a link that stands for all clients. */
export const CLIENTS = 'clients';

/** All links of a cluster, and those of its clients. */
export class Links {
  readonly #shapes = new Map<string, LinkShaping>();
  readonly #bytes = new Map<string, number>();
  readonly #listeners: Server[] = [];
  readonly #connections = new Set<Connection>();
  readonly #addresses = new Map<string, Address>();
  readonly #names: readonly NodeId[];
  readonly #spec: LinksSpec;
  readonly #network: ConnectionOwner = {
    shapeOf: (from, to) => this.#shapeOf(from, to),
    countBytes: (from, to, bytes) => {
      if (from && to) this.#bytes.set(`${from} ${to}`, this.bytes(from, to) + bytes);
    },
    remove: (connection) => this.#connections.delete(connection),
  };

  protected constructor(spec: LinksSpec) {
    this.#spec = spec;
    this.#names = [CLIENTS, ...Object.keys(spec.targets)];
  }

  static async open(spec: LinksSpec): Promise<Links> {
    const links = new Links(spec);
    const opened = Object.entries(spec.targets).flatMap(([to, target]) =>
      links.#names
        .filter((from) => from !== to)
        .map(async (from) => {
          const port = await links.#listen({ from, to, target });
          // Clients run in this process, like the proxies.
          const host = from === CLIENTS ? spec.proxyHost : spec.proxyAddress;
          links.#addresses.set(`${from} ${to}`, { host, port });
        }),
    );
    await Promise.all(opened);
    return links;
  }

  /** Opens one proxy to a node for all callers, for systems whose members advertise an address. */
  async listenProxy(route: ProxyRoute): Promise<Address> {
    return { host: this.#spec.proxyAddress, port: await this.#listen(route) };
  }

  async #listen(route: ProxyRoute): Promise<number> {
    const listener = createServer({ pauseOnConnect: true, allowHalfOpen: true }, (socket) => {
      if (route.isOpen?.() === false) socket.destroy();
      else this.#connections.add(new Connection(socket, route, this.#network));
    });
    this.#listeners.push(listener.on('error', () => {}));
    await once(listener.listen(0, this.#spec.proxyHost), 'listening');
    return (listener.unref().address() as AddressInfo).port;
  }

  /** An unidentified caller could be any node, so its link is cut only if every node's link is. */
  #shapeOf(from: Peer, to: Peer): LinkShaping {
    if (from && to) return this.#shapes.get(`${from} ${to}`) ?? HEALTHY;
    const others = this.#names.filter((name) => ![CLIENTS, from, to].includes(name));
    const isCut = (other: NodeId) => this.isCut(from ?? other, to ?? other);
    return { cut: others.length > 0 && others.every(isCut) };
  }

  isCut(from: NodeId, to: NodeId): boolean {
    return this.#shapeOf(from, to).cut === true;
  }

  /** The address at which `from` reaches `to`. */
  address(from: NodeId, to: NodeId): Address {
    const address = this.#addresses.get(`${from} ${to}`);
    if (address) return address;
    throw new Error(
      `there is no link from ${from} to ${to}: the ends are ${this.#names.join(', ')}`,
    );
  }

  /** The number of bytes delivered from one node to another so far. */
  bytes(from: NodeId, to: NodeId): number {
    return this.#bytes.get(`${from} ${to}`) ?? 0;
  }

  /** Shapes the traffic from one node to another, whichever of them opened the connection. */
  shape(from: NodeId, to: NodeId, shape: LinkShaping): void {
    const unknown = [from, to].find((end) => !this.#names.includes(end));
    if (unknown !== undefined) {
      throw new Error(`no link has the end ${unknown}; the ends are ${this.#names.join(', ')}`);
    }
    this.#shapes.set(`${from} ${to}`, shape);
    this.#applyShapes();
  }

  /** Cuts both directions; existing connections hang, and so do new ones. */
  cut(a: NodeId, b: NodeId): void {
    this.shape(a, b, { cut: true });
    this.shape(b, a, { cut: true });
  }

  /** Cuts a node off from all others, and from clients if `clientsToo`. */
  isolate(node: NodeId, { clientsToo = false } = {}): void {
    for (const other of this.#names) {
      if (other !== node && (other !== CLIENTS || clientsToo)) this.cut(node, other);
    }
  }

  /** Heals the link between two nodes, all links of one node or, without arguments, all links. */
  heal(a?: NodeId, b?: NodeId): void {
    for (const [key] of [...this.#shapes]) {
      const [from = '', to = ''] = key.split(' ');
      if (a !== undefined && from !== a && to !== a) continue;
      if (b !== undefined && from !== b && to !== b) continue;
      this.#shapes.delete(key);
      this.#applyShapes();
    }
  }

  /** Resets the connections between two nodes, in both directions. */
  reset(a: NodeId, b: NodeId): void {
    for (const connection of this.#connections) if (connection.isBetween(a, b)) connection.close();
  }

  /** Discards what a crashed node had sent into cut links, because its send buffers are gone. */
  dropBufferedFrom(node: NodeId): void {
    for (const connection of this.#connections) connection.dropBufferedFrom(node);
  }

  #applyShapes(): void {
    for (const connection of this.#connections) connection.reshape();
  }

  close(): void {
    for (const listener of this.#listeners) listener.close();
    for (const connection of this.#connections) connection.close();
  }
}
