/**
 * The routes between the servers of an ensemble. Each server has its own addresses for the others,
 * so a proxy knows its caller. Two quirks of ZooKeeper need more than a plain proxy.
 */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { sleep } from '../../common.ts';
import { CLIENTS, type Links } from '../../harness/cluster/links.ts';
import type { Address, Machine } from '../../harness/machines/machine.ts';

export type PeerAddresses = Readonly<Record<'quorum' | 'election', Address>>;

const ELECTION_PROTOCOL_VERSION = -65536n;
const INITIAL_MESSAGE_HEADER_BYTES = 20;
const CONNECT_ATTEMPTS_MAX = 100;
const CONNECT_RETRY_DELAY_MS = 50;

/**
 * Converts an election's initial message to its older form, which has only the sender's id. The
 * server with the larger id would otherwise call back at the address in it, bypassing the proxy.
 */
export function stripCallbackAddress(bytes: Buffer): Buffer {
  if (
    bytes.length < INITIAL_MESSAGE_HEADER_BYTES ||
    bytes.readBigInt64BE() !== ELECTION_PROTOCOL_VERSION
  )
    return bytes;
  const [id, addressLength] = [bytes.subarray(8, 16), bytes.readInt32BE(16)];
  return Buffer.concat([id, bytes.subarray(INITIAL_MESSAGE_HEADER_BYTES + addressLength)]);
}

/**
 * A leader opens its quorum port only after the election. A follower would retry a refused
 * connection, but the proxy hides the refusal, so the relay retries instead.
 */
async function relay(inbound: Socket, target: Address): Promise<void> {
  inbound.on('error', () => {});
  for (let tries = 0; tries < CONNECT_ATTEMPTS_MAX && !inbound.destroyed; tries++) {
    const outbound = connect({ ...target, noDelay: true }).on('error', () => {});
    if (await once(outbound, 'connect').catch(() => false)) {
      inbound.on('close', () => outbound.destroy()).pipe(outbound);
      outbound.on('close', () => inbound.destroy()).pipe(inbound);
      return;
    }
    await sleep(CONNECT_RETRY_DELAY_MS);
  }
  inbound.destroy();
}

export class PeerRoutes {
  /** While this is set, votes travel only to and from this server. */
  electionHub: string | undefined;
  readonly #links: Links;
  readonly #relays: Server[] = [];

  constructor(links: Links) {
    this.#links = links;
  }

  /** The addresses at which `from` reaches a machine. */
  async open(from: string, { name: to, address, otherAddresses }: Machine): Promise<PeerAddresses> {
    const links = this.#links;
    const direct = otherAddresses as PeerAddresses;
    const hasProxies = links.address(CLIENTS, to).port !== address.port;
    if (from === to || !hasProxies) return direct;
    // Refuse connections over a cut link: waiting for their initial message would block the
    // election port for all peers.
    const isOpen = () => !links.isCut(from, to) && [undefined, from, to].includes(this.electionHub);
    const route = { from, to, isOpen };
    return {
      quorum: await links.listenProxy({ ...route, target: await this.#listenRelay(direct.quorum) }),
      election: await links.listenProxy({
        ...route,
        target: direct.election,
        rewrite: stripCallbackAddress,
      }),
    };
  }

  async #listenRelay(target: Address): Promise<Address> {
    const server = createServer({ noDelay: true }, (socket) => void relay(socket, target));
    this.#relays.push(server.unref());
    await once(server.listen(0, target.host), 'listening');
    return { host: target.host, port: (server.address() as AddressInfo).port };
  }

  close(): void {
    for (const server of this.#relays) server.close();
  }
}
