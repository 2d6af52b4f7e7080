/** The server's side of RESP2: requests, which are arrays of byte strings, and replies. */
import type { Socket } from 'node:net';
import { type CommandReply, runCommand } from './commands.ts';
import { type Gateway, LIMITS } from './gateway.ts';

/** Holds the longest command, a cas. */
const REQUEST_BYTES_MAX = 4 * LIMITS.valueBytes;
const WORDS_MAX = 1024;
/** A marker, up to ten digits, CR and LF. */
const HEADER_BYTES_MAX = 13;

export type ParsedRequest =
  | { readonly type: 'request'; readonly words: readonly string[] }
  | { readonly type: 'incomplete' }
  | { readonly type: 'refused'; readonly reason: string };

const INCOMPLETE = { type: 'incomplete' } as const;

/** Reads the requests of one connection. It reads each byte once, however small the chunks are. */
export class RequestReader {
  /** What has arrived and is unread, with a character for each byte. */
  #text = '';
  /** The bytes of the current request that have been read. */
  #readBytes = 0;
  #words: string[] = [];
  /** What the headers have announced: the words of the request, and the bytes of the next word. */
  #wordCount: number | undefined;
  #wordBytes: number | undefined;

  push(chunk: Buffer): void {
    this.#text += chunk.toString('latin1');
  }

  /** The next request. A limit applies as soon as a length is known. */
  next(): ParsedRequest {
    while (this.#words.length !== this.#wordCount) {
      const stop =
        this.#wordBytes === undefined ? this.#readHeader() : this.#readWord(this.#wordBytes);
      if (stop !== undefined) return stop;
    }
    const words = this.#words;
    this.#words = [];
    this.#wordCount = undefined;
    this.#readBytes = 0;
    return { type: 'request', words };
  }

  /** Reads a line such as `*3` or `$12`. */
  #readHeader(): ParsedRequest | undefined {
    const marker = this.#wordCount === undefined ? '*' : '$';
    // `redis-cli --pipe` sends an empty line before its last request.
    if (marker === '*') this.#text = this.#text.replace(/^[\r\n]+/, '');
    const text = this.#text.slice(0, HEADER_BYTES_MAX);
    const [line, first, digits] = /^(.)(\d{1,10})\r\n/s.exec(text) ?? [];
    if (line === undefined || first !== marker) {
      const isBeginning = text === '' || (text[0] === marker && /^.(\d{1,10}\r?)?$/.test(text));
      return isBeginning ? INCOMPLETE : this.#refuse(`expected "${marker}" and a length`);
    }
    const count = Number(digits);
    if (marker === '*') {
      if (count === 0 || count > WORDS_MAX)
        return this.#refuse(`a request has 1 to ${WORDS_MAX} words, and this one has ${count}`);
      this.#wordCount = count;
    } else {
      const end = this.#readBytes + line.length + count + 2;
      if (end > REQUEST_BYTES_MAX) {
        const limits = `a value may have ${LIMITS.valueBytes} bytes, and a request ${REQUEST_BYTES_MAX}`;
        return this.#refuse(`this request has at least ${end} bytes: ${limits}`);
      }
      this.#wordBytes = count;
    }
    this.#take(line.length);
    return undefined;
  }

  #readWord(wordBytes: number): ParsedRequest | undefined {
    if (this.#text.length < wordBytes + 2) return INCOMPLETE;
    // A slice of a string would keep its whole chunk alive, for as long as a history has the word.
    const word = Buffer.from(this.#take(wordBytes), 'latin1').toString('latin1');
    if (!this.#text.startsWith('\r\n'))
      return this.#refuse('a word is longer than its length says');
    this.#take(2);
    this.#words.push(word);
    this.#wordBytes = undefined;
    return undefined;
  }

  #take(byteCount: number): string {
    const taken = this.#text.slice(0, byteCount);
    this.#text = this.#text.slice(byteCount);
    this.#readBytes += byteCount;
    return taken;
  }

  #refuse(problem: string): ParsedRequest {
    return {
      type: 'refused',
      reason: `${problem} (at byte ${this.#readBytes + 1} of the request)`,
    };
  }
}

/** The reply as a byte string. */
export function encodeReply(reply: CommandReply): string {
  if (reply === null) return '$-1\r\n';
  if (typeof reply === 'number') return `:${reply}\r\n`;
  if (typeof reply === 'string') return `$${reply.length}\r\n${reply}\r\n`;
  if ('status' in reply) return `+${reply.status}\r\n`;
  // An error may quote what the client or the store said, and must stay one line.
  if ('error' in reply) return `-${reply.error.replace(/[^ -~]/g, '?')}\r\n`;
  return `*${reply.length}\r\n${reply.map(encodeReply).join('')}`;
}

/** Answers the requests of one connection in order, and reads no faster than it answers. */
export async function serveRedis(gateway: Gateway, socket: Socket): Promise<void> {
  const send = (reply: CommandReply) =>
    new Promise((resolve) => socket.write(encodeReply(reply), 'latin1', resolve));
  const reader = new RequestReader();
  let isOver = false;
  for await (const chunk of socket.iterator({ destroyOnReturn: false })) {
    // The rest is read and dropped. Otherwise the connection is reset, and the reply may be lost.
    if (isOver) continue;
    reader.push(chunk);
    while (!isOver && !socket.destroyed) {
      const parsed = reader.next();
      if (parsed.type === 'incomplete') break;
      isOver = parsed.type === 'refused' || parsed.words[0]?.toLowerCase() === 'quit';
      if (parsed.type === 'refused') await send({ error: `ERR Protocol error: ${parsed.reason}` });
      else await send(isOver ? { status: 'OK' } : await runCommand(gateway, parsed.words));
    }
    if (isOver) socket.end();
  }
  socket.end();
}
