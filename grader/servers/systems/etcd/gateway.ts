/**
 * Requests to etcd's JSON gateway. Each has a connection of its own, so it is known whether it was sent, and one
 * that is given up does not linger in a pool.
 */
import { request } from 'node:http';
import type { Address } from '../../harness/machines/machine.ts';
import { type CallOptions, EtcdError, type EtcdErrorCode } from './api.ts';

/** Fields that are zero, false or empty are left out, and numbers of 64 bits are texts. */
// biome-ignore lint/suspicious/noExplicitAny: the messages of etcd's rpc.proto, read in wire.ts
export type Json = Record<string, any>;

export interface Endpoint {
  readonly name: string;
  readonly address: Address;
}

const ANSWER_WITHIN_MS = 5000;
/** gRPC's InvalidArgument, NotFound, AlreadyExists, FailedPrecondition and OutOfRange. */
const REFUSALS = [3, 5, 6, 9, 11];

/** The answers to one request: one for most, and many for a watch. */
export class Answers {
  readonly #name: string;
  readonly #arrived: Json[] = [];
  readonly #waiting = new Set<() => void>();
  readonly #hangUp: () => void;
  #end: EtcdError | undefined;

  constructor({ name, address }: Endpoint, path: string, body: Json, headers: Json = {}) {
    this.#name = name;
    let isConnected = false;
    const text = JSON.stringify(body);
    const sent = request({
      ...address,
      path: `/v3/${path}`,
      method: 'POST',
      headers,
      agent: false,
    });
    const broken = ({ message }: Error) =>
      this.fail(isConnected ? 'no-answer' : 'unreachable', message);
    sent.on('socket', (socket) =>
      socket.once('connect', () => {
        isConnected = true;
      }),
    );
    sent.on('error', broken).on('response', (response) => {
      let rest = '';
      response.setEncoding('utf8').on('error', broken);
      response.on('data', (piece: string) => {
        const lines = piece.split('\n');
        lines[0] = rest + lines[0];
        rest = lines.pop() ?? '';
        for (const line of lines) this.#take(line, response.statusCode);
      });
      response.on('end', () => {
        this.#take(rest, response.statusCode);
        this.fail('no-answer', 'the member has closed the connection');
      });
    });
    sent.end(text);
    this.#hangUp = () => sent.destroy();
  }

  #take(line: string, status: number | undefined): void {
    if (line.trim() === '' || this.#end) return;
    const answer = parse(line);
    if (status === 200 && answer.error === undefined) {
      this.#arrived.push(answer.result ?? answer);
      for (const wake of this.#waiting) wake();
      return;
    }
    // In a stream an error is wrapped, and until etcd 3.5 its code has another name there.
    const error = typeof answer.error === 'object' ? answer.error : answer;
    const message = String(error.message ?? error.error);
    this.fail(codeOf(error.grpc_code ?? error.code, message), message);
  }

  /** Closes the connection. The first reason is the one that counts. */
  fail(code: EtcdErrorCode, message: string): EtcdError {
    this.#end ??= new EtcdError({ code, message: `${this.#name}: ${message}` });
    this.#hangUp();
    for (const wake of this.#waiting) wake();
    return this.#end;
  }

  close(): void {
    this.fail('no-answer', 'the connection is closed');
  }

  /** Undefined when none comes in time. @throws {EtcdError} when there will be no more */
  async poll({ withinMs = ANSWER_WITHIN_MS }: CallOptions = {}): Promise<Json | undefined> {
    if (this.#arrived.length === 0 && !this.#end) {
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
    if (this.#arrived.length === 0 && this.#end) throw this.#end;
    return this.#arrived.shift();
  }

  /** @throws {EtcdError} also when none comes in time */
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

/** What is not known to be a refusal promises nothing. */
function codeOf(grpcCode: number, message: string): EtcdErrorCode {
  if (message.includes('has been compacted')) return 'compacted';
  if (message.includes('database space exceeded')) return 'no-space';
  return REFUSALS.includes(grpcCode) ? 'refused' : 'unavailable';
}

/** One request, and its one answer. @throws {EtcdError} */
export function post(
  endpoint: Endpoint,
  path: string,
  body: Json,
  options?: CallOptions,
): Promise<Json> {
  const answers = new Answers(endpoint, path, body);
  return answers.next(options).finally(() => answers.close());
}
