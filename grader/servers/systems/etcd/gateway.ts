/**
 * Requests to etcd's JSON gateway. Each has its own connection, so it is known whether it was sent,
 * and an abandoned request does not linger in a pool.
 */
import { request } from 'node:http';
import type { Address } from '../../harness/machines/machine.ts';
import { type CallOptions, EtcdError, type EtcdErrorCode } from './api.ts';

/** The gateway omits fields that are zero, false or empty, and sends 64-bit numbers as strings. */
// biome-ignore lint/suspicious/noExplicitAny: the messages of etcd's rpc.proto, read in wire.ts
export type Json = Record<string, any>;

export interface Endpoint {
  readonly name: string;
  readonly address: Address;
}

const ANSWER_WITHIN_MS = 5000;
/** gRPC's InvalidArgument, NotFound, AlreadyExists, FailedPrecondition and OutOfRange. */
const REFUSALS = [3, 5, 6, 9, 11];

/** The responses to one request. Most requests have one, and a watch has many. */
export class ResponseStream {
  readonly #name: string;
  readonly #received: Json[] = [];
  readonly #waiting = new Set<() => void>();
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
      let rest = '';
      response.setEncoding('utf8').on('error', onError);
      response.on('data', (chunk: string) => {
        const lines = chunk.split('\n');
        lines[0] = rest + lines[0];
        rest = lines.pop() ?? '';
        for (const line of lines) this.#handleLine(line, response.statusCode);
      });
      response.on('end', () => {
        this.#handleLine(rest, response.statusCode);
        this.fail('no-answer', 'the member has closed the connection');
      });
    });
    httpRequest.end(text);
    this.#disconnect = () => httpRequest.destroy();
  }

  #handleLine(line: string, status: number | undefined): void {
    if (line.trim() === '' || this.#error) return;
    const answer = parse(line);
    if (status === 200 && answer.error === undefined) {
      this.#received.push(answer.result ?? answer);
      for (const wake of this.#waiting) wake();
      return;
    }
    // In a stream the error is wrapped, and until etcd 3.5 its code is called `grpc_code` there.
    const error = typeof answer.error === 'object' ? answer.error : answer;
    const message = String(error.message ?? error.error);
    this.fail(codeOf(error.grpc_code ?? error.code, message), message);
  }

  /** Closes the connection with an error. If called again, the first error is kept. */
  fail(code: EtcdErrorCode, message: string): EtcdError {
    this.#error ??= new EtcdError({ code, message: `${this.#name}: ${message}` });
    this.#disconnect();
    for (const wake of this.#waiting) wake();
    return this.#error;
  }

  close(): void {
    this.fail('no-answer', 'the connection is closed');
  }

  /** Resolves to undefined on a timeout. @throws {EtcdError} when the stream has ended */
  async poll({ withinMs = ANSWER_WITHIN_MS }: CallOptions = {}): Promise<Json | undefined> {
    if (this.#received.length === 0 && !this.#error) {
      await new Promise<void>((resolve) => {
        const wake = () => {
          clearTimeout(timer);
          this.#waiting.delete(wake);
          resolve();
        };
        const timer = setTimeout(wake, withinMs);
        this.#waiting.add(wake);
      });
    }
    if (this.#received.length === 0 && this.#error) throw this.#error;
    return this.#received.shift();
  }

  /** @throws {EtcdError} on a timeout too */
  async next({ withinMs = ANSWER_WITHIN_MS }: CallOptions = {}): Promise<Json> {
    const answer = await this.poll({ withinMs });
    if (answer) return answer;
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
function codeOf(grpcCode: number, message: string): EtcdErrorCode {
  if (message.includes('has been compacted')) return 'compacted';
  if (message.includes('database space exceeded')) return 'no-space';
  return REFUSALS.includes(grpcCode) ? 'refused' : 'unavailable';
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
