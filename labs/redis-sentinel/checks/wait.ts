/**
 * Makes `WAIT` behave the same in every version. As documented, it covers only the writes of its
 * own connection, so on a connection without writes it counts every replica. Redis 7.0 waits there
 * for the writes of all connections, which would pass a client that loses entries on later
 * versions.
 */
import type { RedisError } from 'faultlab';
import type { InterceptedRequest } from '../../kit/redis.ts';
import type { RedisContext, RedisServer } from './steps.ts';

/** Any other command counts as a write, so a later `WAIT` gets the server's own answer. */
const READS =
  /^(null|auth|hello|select|ping|echo|info|role|config|client|wait|connect|close|isRunning|get|exists|dbsize|llen|lpos|lindex|lrange)\b/i;

export const isWait = ({ text }: InterceptedRequest) => /^wait /i.test(text);

/** The last command of each open connection, by its id. Undefined if the server is down. */
async function lastCommandsOn(server: RedisServer): Promise<Map<string, string> | undefined> {
  const list = await server
    .command<string>('CLIENT', 'LIST', 'TYPE', 'normal')
    .catch(() => undefined);
  if (list === undefined) return undefined;
  const clients = [...list.matchAll(/^id=(\d+) .* cmd=(\S+)/gm)];
  return new Map(clients.map(([, id, command = '']) => [`${server.name} ${id}`, command]));
}

export class PerConnectionWait {
  readonly #ctx: RedisContext;
  /** The connections that have written. */
  readonly #writers = new Set<string>();
  /** The servers that did not list their connections after a write. Their `WAIT` is left alone. */
  readonly #untrackedServers = new Set<RedisServer>();

  constructor(ctx: RedisContext) {
    this.#ctx = ctx;
  }

  /** The `around` hook for all requests of the submission. */
  async perform(request: InterceptedRequest, send: () => Promise<unknown>): Promise<unknown> {
    const server = this.#ctx.cluster.servers.find(({ name }) => name === request.node);
    if (server === undefined) return send();
    if (isWait(request) && !this.#untrackedServers.has(server)) return this.#wait(server, send);
    return READS.test(request.text) ? send() : send().finally(() => this.#findWriters(server));
  }

  async isWriterWaiting(server: RedisServer): Promise<boolean> {
    const commands = await lastCommandsOn(server);
    return [...this.#writers].some((id) => commands?.get(id) === 'wait');
  }

  async #findWriters(server: RedisServer): Promise<void> {
    const commands = await lastCommandsOn(server);
    if (commands === undefined) this.#untrackedServers.add(server);
    for (const [id, command] of commands ?? []) if (!READS.test(command)) this.#writers.add(id);
  }

  async #wait(server: RedisServer, send: () => Promise<unknown>): Promise<unknown> {
    const before = await lastCommandsOn(server);
    const answer = send();
    const hasWaited = await answer.then(
      (count) => typeof count === 'number',
      (error: RedisError) => error.code === 'no-answer',
    );
    const after = await lastCommandsOn(server);
    if (!hasWaited || before === undefined || after === undefined) return answer;
    // A writer whose connection has since closed may be the one that sent this `WAIT`.
    const mayHaveWaited = (id: string) => before.has(id) && (after.get(id) ?? 'wait') === 'wait';
    if ([...this.#writers].some(mayHaveWaited)) return answer;
    this.#ctx.note(
      `this WAIT is on a connection without writes, so ${server.name} counts every replica`,
    );
    return Object.values(await server.info()).filter((line) => line.includes('state=online'))
      .length;
  }
}
