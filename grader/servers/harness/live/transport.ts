/** RPCs over TCP: between the members of a store, and from the grader to a member. */
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { type NodeId, RpcError } from '../../../node.ts';
import { clampDelay } from '../../../os/limits.ts';
import type { Address } from '../machines/machine.ts';
import { Channel } from './channel.ts';

/** `undefined` is left out at the end of a message, so that the rest can be sent as JSON. */
type RpcRequest = readonly [id: number, from: NodeId, method: string, args?: unknown];
type RpcReply = readonly [id: number, value?: unknown];

export interface OutgoingCall {
  readonly from: NodeId;
  readonly method: string;
  readonly args: unknown;
  readonly timeoutMs: number;
}

type Handler = (args: unknown, from: NodeId) => unknown;

/** With a larger backlog, further requests are lost. What waits, such as a snapshot, gets through. */
const UNSENT_BYTES_MAX = 16 * 2 ** 20;

/** Serves RPCs. A handler that throws leaves an unhandled rejection, which crashes the member. */
export class RpcServer {
  readonly #handlers = new Map<string, Handler>();

  /** Rejects when the port is taken. */
  async listen({ host, port }: Address): Promise<void> {
    const server = createServer((socket) => {
      const channel: Channel<RpcRequest, RpcReply> = new Channel(socket, async (request) => {
        const [id, from, method, args] = request;
        const handler = this.#handlers.get(method);
        if (handler === undefined) return;
        const value = await handler(args, from);
        channel.send(value === undefined ? [id] : [id, value]);
      });
    });
    await once(server.listen(port, host), 'listening');
  }

  serve(method: string, handler: Handler): void {
    if (this.#handlers.has(method)) throw new TypeError(`${method} has a handler already`);
    this.#handlers.set(method, handler);
  }
}

interface PendingCall {
  readonly channel: Channel<RpcReply, RpcRequest>;
  readonly resolve: (value: unknown) => void;
  readonly fail: (reason: string) => void;
}

export class RpcCaller {
  readonly #addresses: Readonly<Record<NodeId, Address>>;
  readonly #failsOnClose: boolean;
  readonly #channels = new Map<NodeId, PendingCall['channel']>();
  readonly #pending = new Map<number, PendingCall>();
  #nextId = 1;

  /** A node learns of a broken connection only by the timeout, as in the simulation. */
  constructor(addresses: Readonly<Record<NodeId, Address>>, { failsOnClose = false } = {}) {
    this.#addresses = addresses;
    this.#failsOnClose = failsOnClose;
  }

  /**
   * Rejects with an {@link RpcError} if the outcome is unknown.
   * @throws {TypeError} at once, for an unknown peer
   */
  call(peer: NodeId, { from, method, args, timeoutMs }: OutgoingCall): Promise<unknown> {
    const id = this.#nextId++;
    const channel = this.#channelTo(peer);
    if (channel.socket.writableLength <= UNSENT_BYTES_MAX)
      channel.send(args === undefined ? [id, from, method] : [id, from, method, args]);
    return new Promise((resolve, reject) => {
      const end = () => {
        clearTimeout(timer);
        this.#pending.delete(id);
      };
      const fail = (reason: string) => {
        end();
        reject(new RpcError('timeout', peer, method, `${method} to ${peer}: ${reason}`));
      };
      const timer = setTimeout(fail, clampDelay(timeoutMs), `no reply within ${timeoutMs} ms`);
      const succeed = (value: unknown) => {
        end();
        resolve(value);
      };
      this.#pending.set(id, { channel, resolve: succeed, fail });
    });
  }

  close(): void {
    for (const { socket } of this.#channels.values()) socket.destroy();
  }

  #channelTo(peer: NodeId): PendingCall['channel'] {
    const open = this.#channels.get(peer);
    if (open && !open.socket.destroyed) return open;
    const address = this.#addresses[peer];
    if (address === undefined) throw new TypeError(`there is no node ${JSON.stringify(peer)}`);
    const channel = new Channel<RpcReply, RpcRequest>(connect(address), ([id, value]) =>
      this.#pending.get(id)?.resolve(value),
    );
    const failCalls = () => {
      for (const call of this.#pending.values())
        if (call.channel === channel) call.fail('the connection is closed');
    };
    // Replies that have arrived are delivered first.
    if (this.#failsOnClose) channel.socket.on('close', () => setImmediate(failCalls));
    this.#channels.set(peer, channel);
    return channel;
  }
}
