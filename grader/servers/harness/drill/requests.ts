/**
 * Carries out what a program in another process asks of the servers: by IPC for a runbook, by a
 * socket for `lab shell`. Everything passes through here, so everything is in the record.
 */

import type { NodeId } from '../../../node.ts';
import { ClientError, ServerError, StoreError } from '../../common.ts';
import { Handle, type Operations, type Request } from '../cluster/operations.ts';
import type { Servers } from '../cluster/servers.ts';
import type { StoreMember } from '../live/store.ts';
import { NoProgram } from '../machines/machine.ts';

export type Reply =
  | { readonly ok: true; readonly value: unknown }
  | { readonly ok: false; readonly fault: ErrorData };

/** An error as data. */
export interface ErrorData {
  readonly kind: 'client' | 'server' | 'no-program' | 'store' | 'other';
  /** Those of a {@link ClientError}. */
  readonly fields?: object;
  readonly message: string;
}

/** A {@link Handle} on its way to another process. */
export interface HandleData {
  readonly $handle: string;
  readonly methods: readonly string[];
}

/** Where a program runs, when it is not beside all servers: it reaches this one, and the store. */
export interface Place {
  readonly node: NodeId;
  readonly store: StoreMember;
}

/** Stands between a request and its server. What it returns or throws is the answer. */
export type Interceptor = (request: Request, perform: () => Promise<unknown>) => Promise<unknown>;

export interface RequestHandlerOptions {
  readonly intercept?: Interceptor;
  readonly place?: Place | undefined;
}

export class RequestHandler {
  readonly #cluster: Servers;
  readonly #intercept: Interceptor;
  readonly #handles = new Map<string, Handle>();
  readonly #place: Place | undefined;
  #next = 1;

  constructor(cluster: Servers, { intercept, place }: RequestHandlerOptions = {}) {
    this.#cluster = cluster;
    this.#intercept = intercept ?? ((_, perform) => perform());
    this.#place = place;
  }

  perform(request: Request): Promise<Reply> {
    const node = this.#handles.get(request.node)?.owner ?? request.node;
    const perform = async () => this.pack(await this.#perform(request));
    return replyOf(() => this.#intercept({ ...request, node }, perform));
  }

  /** A value as it travels: a handle stays here. */
  pack(value: unknown): unknown {
    if (!(value instanceof Handle)) return value;
    const data: HandleData = {
      $handle: `#${this.#next++}`,
      methods: Object.keys(value.operations),
    };
    this.#handles.set(data.$handle, value);
    return data;
  }

  #perform(request: Request): unknown {
    const { node, op, args } = request;
    const handle = this.#handles.get(node);
    if (handle) {
      if (op === 'close') this.#handles.delete(node);
      return carryOut(handle.operations, request);
    }
    if (node.startsWith('#')) throw new ServerError(`${op} was called after close`);
    const place = this.#place;
    if (place && node === 'store') return place.store.perform(op, args);
    const server = this.#cluster.node(node);
    if (place && node !== place.node) {
      throw new ServerError(`from the machine of ${place.node} no other server can be operated`);
    }
    return carryOut(server.operations(), request);
  }

  /** Closes what the program has left open. */
  async close(): Promise<void> {
    const open = [...this.#handles.values()];
    this.#handles.clear();
    await Promise.all(open.map(({ operations }) => operations.close?.()));
  }
}

function carryOut(operations: Operations, { op, args }: Request): unknown {
  if (Object.hasOwn(operations, op)) return operations[op]?.(...(args as never[]));
  const all = Object.keys(operations).join(', ');
  throw new ServerError(`a node has no operation ${JSON.stringify(op)}: ${all}`);
}

/** The result of an action, or its error, as data. */
export async function replyOf(act: () => unknown): Promise<Reply> {
  try {
    return { ok: true, value: await act() };
  } catch (error) {
    return { ok: false, fault: errorDataOf(error) };
  }
}

function errorDataOf(error: unknown): ErrorData {
  const { message } = error as Error;
  if (error instanceof ClientError) return { kind: 'client', message, fields: { ...error } };
  if (error instanceof NoProgram) return { kind: 'no-program', message };
  if (error instanceof StoreError) return { kind: 'store', message };
  return { kind: error instanceof ServerError ? 'server' : 'other', message };
}

/** The error class of a system. Its constructor takes `message` and the error's own fields, as one object. */
export type ClientErrorClass = new (fields: never) => ClientError;

export function errorOf({ kind, message, fields }: ErrorData, OfClient?: ClientErrorClass): Error {
  if (kind === 'client' && OfClient) return new OfClient({ ...fields, message } as never);
  if (kind === 'no-program') return new NoProgram(message);
  if (kind === 'store') return new StoreError(message);
  return kind === 'server' ? new ServerError(message) : new Error(message);
}
