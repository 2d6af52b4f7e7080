/**
 * Performs the requests of another process on the servers. A runbook sends them over IPC, and
 * `lab shell` over a socket. All requests pass through here, so the record is complete.
 */

import type { NodeId } from '../../../node.ts';
import { ClientError, ServerError, StoreError } from '../../common.ts';
import { Handle, type NodeRequest, type Operations } from '../cluster/operations.ts';
import type { Server } from '../cluster/server.ts';
import type { Servers } from '../cluster/servers.ts';
import type { StoreMember } from '../live/store.ts';
import { ProgramNotFoundError } from '../machines/machine.ts';

export type NodeReply =
  | { readonly ok: true; readonly value: unknown }
  | { readonly ok: false; readonly fault: ErrorData };

/** A serialised error. */
export interface ErrorData {
  readonly kind: 'client' | 'server' | 'no-program' | 'store' | 'other';
  /** The own fields of a {@link ClientError}. */
  readonly fields?: object;
  readonly message: string;
}

/** A serialised {@link Handle}. */
export interface HandleData {
  readonly $handle: string;
  readonly methods: readonly string[];
}

/** Confines a controller to one machine. It reaches only that server and the store. */
export interface Placement {
  readonly node: NodeId;
  readonly store: StoreMember;
}

/** Wraps each request. Whatever it returns or throws is the reply. */
export type RequestInterceptor = (
  request: NodeRequest,
  perform: () => Promise<unknown>,
) => Promise<unknown>;

export interface RequestHandlerOptions {
  readonly intercept?: RequestInterceptor;
  readonly placement?: Placement | undefined;
}

export class RequestHandler {
  readonly #cluster: Servers;
  readonly #intercept: RequestInterceptor;
  readonly #handles = new Map<string, Handle>();
  readonly #operations = new Map<Server, Operations>();
  readonly #closed = new AbortController();
  readonly #placement: Placement | undefined;
  #nextHandleId = 1;

  constructor(cluster: Servers, { intercept, placement }: RequestHandlerOptions = {}) {
    this.#cluster = cluster;
    this.#intercept = intercept ?? ((_, perform) => perform());
    this.#placement = placement;
  }

  perform(request: NodeRequest): Promise<NodeReply> {
    const node = this.#handles.get(request.node)?.owner ?? request.node;
    const perform = async () => this.marshal(await this.#perform(request));
    return replyOf(() => this.#intercept({ ...request, node }, perform));
  }

  /** Prepares a value for sending. A handle stays here, and a reference to it is sent. */
  marshal(value: unknown): unknown {
    if (!(value instanceof Handle)) return value;
    const data: HandleData = {
      $handle: `#${this.#nextHandleId++}`,
      methods: Object.keys(value.operations),
    };
    this.#handles.set(data.$handle, value);
    return data;
  }

  #perform(request: NodeRequest): unknown {
    const { node, op, args } = request;
    const handle = this.#handles.get(node);
    if (handle) {
      if (op === 'close') this.#handles.delete(node);
      return invoke(handle.operations, request);
    }
    if (node.startsWith('#')) throw new ServerError(`${op} was called after close`);
    const placement = this.#placement;
    if (placement && node === 'store') return placement.store.perform(op, args);
    const server = this.#cluster.node(node);
    if (placement && node !== placement.node) {
      throw new ServerError(
        `from the machine of ${placement.node} no other server can be operated`,
      );
    }
    const operations = this.#operations.getOrInsertComputed(server, () =>
      server.operations(this.#closed.signal),
    );
    return invoke(operations, request);
  }

  /** Closes the handles and connections that the program has left open. */
  async close(): Promise<void> {
    this.#closed.abort();
    const open = [...this.#handles.values()];
    this.#handles.clear();
    await Promise.all(open.map(({ operations }) => operations.close?.()));
  }
}

function invoke(operations: Operations, { op, args }: NodeRequest): unknown {
  if (Object.hasOwn(operations, op)) return operations[op]?.(...(args as never[]));
  const all = Object.keys(operations).join(', ');
  throw new ServerError(`a node has no operation ${JSON.stringify(op)}: ${all}`);
}

/** Runs an action and serialises its result or its error. */
export async function replyOf(action: () => unknown): Promise<NodeReply> {
  try {
    return { ok: true, value: await action() };
  } catch (error) {
    return { ok: false, fault: errorDataOf(error) };
  }
}

function errorDataOf(error: unknown): ErrorData {
  const { message } = error as Error;
  if (error instanceof ClientError) return { kind: 'client', message, fields: { ...error } };
  if (error instanceof ProgramNotFoundError) return { kind: 'no-program', message };
  if (error instanceof StoreError) return { kind: 'store', message };
  return { kind: error instanceof ServerError ? 'server' : 'other', message };
}

/** A system's error class. Its constructor takes one object, with `message` and its own fields. */
export type ClientErrorClass = new (fields: never) => ClientError;

export function errorOf(
  { kind, message, fields }: ErrorData,
  ErrorClass?: ClientErrorClass,
): Error {
  if (kind === 'client' && ErrorClass) return new ErrorClass({ ...fields, message } as never);
  if (kind === 'no-program') return new ProgramNotFoundError(message);
  if (kind === 'store') return new StoreError(message);
  return kind === 'server' ? new ServerError(message) : new Error(message);
}
