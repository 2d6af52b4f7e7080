/** One connection to one server. Each of its errors says whether the command can have happened. */
import { connect, type Socket } from 'node:net';
import type { Address } from '../../harness/machines/machine.ts';
import { RedisError, type RedisSession, type Reply, type Word } from './api.ts';
import { decode, encode } from './resp.ts';

const ANSWER_WITHIN_MS = 10_000;

export interface Endpoint {
  readonly name: string;
  readonly address: Address;
  readonly password: string;
  /** For each answer. @default 10000 */
  readonly withinMs?: number;
}

export class Session implements RedisSession {
  readonly #at: Endpoint;
  readonly #socket: Socket;
  readonly #waiting: { resolve(reply: Reply): void; reject(error: RedisError): void }[] = [];
  #unread = Buffer.alloc(0);

  private constructor(at: Endpoint) {
    this.#at = at;
    this.#socket = connect({ ...at.address, noDelay: true })
      .on('data', (bytes) => this.#read(bytes))
      .on('error', ({ message }) => this.#end(message))
      .on('close', () => this.#end('the connection was closed'));
  }

  /** @throws {RedisError} `unreachable` */
  static async open(at: Endpoint): Promise<Session> {
    const session = new Session(at);
    await session.command('AUTH', at.password).catch(async ({ message }: Error) => {
      await session.close();
      throw new RedisError({ code: 'unreachable', message });
    });
    return session;
  }

  get isLost(): boolean {
    return this.#socket.destroyed;
  }

  async command<T extends Reply = Reply>(...words: readonly Word[]): Promise<T> {
    const { name, withinMs = ANSWER_WITHIN_MS } = this.#at;
    if (this.isLost)
      throw new RedisError({ code: 'unreachable', message: `${name}: the connection is closed` });
    this.#socket.write(encode(words));
    // A late answer would be taken for that of the next command, so the connection ends.
    const timer = setTimeout(() => this.#end(`no answer in ${withinMs / 1000} s`), withinMs);
    const reply = await new Promise<Reply>((resolve, reject) => {
      this.#waiting.push({ resolve, reject });
    }).finally(() => clearTimeout(timer));
    if (typeof reply !== 'object' || reply === null || !('error' in reply)) return reply as T;
    throw new RedisError({
      code: 'refused',
      message: `${name}: ${reply.error}`,
      reply: reply.error,
    });
  }

  async close(): Promise<void> {
    this.#end('the connection was closed');
  }

  #read(bytes: Buffer): void {
    this.#unread = Buffer.concat([this.#unread, bytes]);
    try {
      for (let next = decode(this.#unread); next; next = decode(this.#unread)) {
        this.#unread = this.#unread.subarray(next.end);
        this.#waiting.shift()?.resolve(next.reply);
      }
    } catch (error) {
      this.#end((error as Error).message);
    }
  }

  #end(why: string): void {
    this.#socket.destroy();
    for (const { reject } of this.#waiting.splice(0))
      reject(new RedisError({ code: 'no-answer', message: `${this.#at.name}: ${why}` }));
  }
}
