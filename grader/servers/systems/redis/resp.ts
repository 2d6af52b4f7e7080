/**
 * RESP2, the Redis protocol. It is implemented here because the clients on npm reconnect, retry and
 * follow redirects, and the labs teach students to do that themselves.
 */
import { inspect } from 'node:util';
import { ServerError } from '../../common.ts';
import type { Reply } from './api.ts';

const isCommandArg = (arg: unknown) => typeof arg === 'string' || Number.isFinite(arg);

/** @throws {ServerError} unless there is at least one argument, and all are strings or numbers */
export function encode(args: readonly unknown[]): string {
  if (args.length === 0 || !args.every(isCommandArg)) {
    throw new ServerError(
      `a command is strings and numbers, as in command('SET', 'x', 1), and this is command(${args.map((arg) => inspect(arg)).join(', ')})`,
    );
  }
  const bulkStrings = args.map(String).map((text) => `$${Buffer.byteLength(text)}\r\n${text}\r\n`);
  return `*${args.length}\r\n${bulkStrings.join('')}`;
}

interface Decoded {
  readonly reply: Reply;
  /** The offset of the next reply. */
  readonly end: number;
}

/**
 * Decodes the reply at `start`, or returns undefined if it is incomplete.
 * @throws {Error} on another protocol
 */
export function decode(bytes: Buffer, start = 0): Decoded | undefined {
  const lineEnd = bytes.indexOf('\r\n', start);
  if (lineEnd < 0) return undefined;
  const type = bytes.toString('latin1', start, start + 1);
  const line = bytes.toString('utf8', start + 1, lineEnd);
  const [count, end] = [Number(line), lineEnd + 2];
  if (type === '+') return { reply: line, end };
  if (type === '-') return { reply: { error: line }, end };
  if (type === ':') return { reply: count, end };
  if (count < 0) return { reply: null, end };
  if (type === '*') return decodeArray(bytes, end, count);
  if (type !== '$') throw new Error(`a reply begins with "${type}", and only RESP2 is spoken here`);
  if (bytes.length < end + count + 2) return undefined;
  return { reply: bytes.toString('utf8', end, end + count), end: end + count + 2 };
}

function decodeArray(bytes: Buffer, start: number, count: number): Decoded | undefined {
  const reply: Reply[] = [];
  let end = start;
  while (reply.length < count) {
    const item = decode(bytes, end);
    if (item === undefined) return undefined;
    reply.push(item.reply);
    end = item.end;
  }
  return { reply, end };
}
