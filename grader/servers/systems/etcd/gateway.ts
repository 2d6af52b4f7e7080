/**
 * Requests to etcd's JSON gateway. Each has its own connection, so the client knows whether a
 * failed request was sent, and an abandoned one does not linger in a pool.
 */

import { request } from 'node:http';
import { clampDelay } from '../../../os/limits.ts';
import type { Address } from '../../harness/machines/machine.ts';
import { type CallOptions, EtcdError, type EtcdErrorCode } from './api.ts';

/** The gateway omits fields that are zero, false or empty, and sends 64-bit numbers as strings. */
// biome-ignore lint/suspicious/noExplicitAny: the messages of etcd's rpc.proto, read in wire.ts
export type Json = Record<string, any>;

export interface Endpoint {
  readonly name: string;
  readonly address: Address;
}

const REQUEST_TIMEOUT_MS = 5000;
/** gRPC's InvalidArgument, NotFound, AlreadyExists, FailedPrecondition and OutOfRange. */
const DEFINITE_FAILURE_CODES = [3, 5, 6, 9, 11];

/** The responses to one request. Most requests have one, and a watch has many. */
export class ResponseStream {
  readonly #name: string;
  readonly #received: Json[] = [];
  readonly #waiters = new Set<() => void>();
  readonly #disconnect: () => void;
  #error: EtcdError | undefined;

  constructor({ name, address }: Endpoint, path: string, body: Json, headers: Json = {}) {
    this.#name = name;
    let isConnected = false;
    const text = JSON.stringify(body);
    const httpRequest = request({
      ...address,
      path: `/v3/${path}`,
      method: 'POST',
      headers,
      agent: false,
    });
    const onError = ({ message }: Error) =>
      this.fail(isConnected ? 'no-answer' : 'unreachable', message);
    httpRequest.on('socket', (socket) =>
      socket.once('connect', () => {
        isConnected = true;
      }),
    );
    httpRequest.on('error', onError).on('response', (response) => {
      let partialLine = '';
      response.setEncoding('utf8').on('error', onError);
      response.on('data', (chunk: string) => {
        const lines = chunk.split('\n');
        lines[0] = partialLine + lines[0];
        partialLine = lines.pop() ?? '';
        for (const line of lines) this.#handleLine(line, response.statusCode);
      });
      response.on('end', () => {
        this.#handleLine(partialLine, response.statusCode);
        this.fail('no-answer', 'the member has closed the connection');
      });
    });
    httpRequest.end(text);
    this.#disconnect = () => httpRequest.destroy();
  }

  #handleLine(line: string, status: number | undefined): void {
    if (line.trim() === '' || this.#error) return;
    const response = parse(line);
    if (status === 200 && response.error === undefined) {
      this.#received.push(response.result ?? response);
      for (const wake of this.#waiters) wake();
      return;
    }
    // In a stream the error is wrapped, and until etcd 3.5 its code is called `grpc_code` there.
    const error = typeof response.error === 'object' ? response.error : response;
    const message = String(error.message ?? error.error);
    this.fail(classifyError(error.grpc_code ?? error.code, message), message);
  }

  /** Closes the connection with an error. If called again, the first error is kept. */
  fail(code: EtcdErrorCode, message: string): EtcdError {
    this.#error ??= new EtcdError({ code, message: `${this.#name}: ${message}` });
    this.#disconnect();
    for (const wake of this.#waiters) wake();
    return this.#error;
  }

  close(): void {
    this.fail('no-answer', 'the connection is closed');
  }

  /** Resolves to undefined on a timeout. @throws {EtcdError} when the stream has ended */
  async poll({ withinMs = REQUEST_TIMEOUT_MS }: CallOptions = {}): Promise<Json | undefined> {
    if (this.#received.length === 0 && !this.#error) {
      await new Promise<void>((resolve) => {
        const wake = () => {
          clearTimeout(timer);
          this.#waiters.delete(wake);
          resolve();
        };
        const timer = setTimeout(wake, clampDelay(withinMs));
        this.#waiters.add(wake);
      });
    }
    if (this.#received.length === 0 && this.#error) throw this.#error;
    return this.#received.shift();
  }

  /** @throws {EtcdError} on a timeout too */
  async next({ withinMs = REQUEST_TIMEOUT_MS }: CallOptions = {}): Promise<Json> {
    const response = await this.poll({ withinMs });
    if (response) return response;
    throw this.fail('no-answer', `no answer in ${withinMs / 1000} s`);
  }
}

function parse(line: string): Json {
  try {
    return JSON.parse(line) ?? {};
  } catch {
    return { error: line };
  }
}

/** Any error that is not a known rejection leaves the outcome indeterminate. */
function classifyError(grpcCode: number, message: string): EtcdErrorCode {
  if (message.includes('has been compacted')) return 'compacted';
  if (message.includes('database space exceeded')) return 'no-space';
  return DEFINITE_FAILURE_CODES.includes(grpcCode) ? 'refused' : 'unavailable';
}

/** Sends a request that has a single response. @throws {EtcdError} */
export function post(
  endpoint: Endpoint,
  path: string,
  body: Json,
  options?: CallOptions,
): Promise<Json> {
  const responses = new ResponseStream(endpoint, path, body);
  return responses.next(options).finally(() => responses.close());
}
