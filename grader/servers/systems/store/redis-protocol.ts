/**
 * The server's side of RESP2 and RESP3. A request is an array of byte strings, or a line of words as
 * a person types them.
 */
import type { Socket } from 'node:net';
import { type CommandReply, OK } from './commands.ts';
import { type Gateway, LIMITS } from './gateway.ts';
import { RedisConnection } from './redis-connection.ts';

/** Holds the longest command, a cas. */
export const REQUEST_BYTES_MAX = 4 * LIMITS.valueBytes;
const WORDS_MAX = 1024;
/** A marker, up to ten digits, CR and LF. */
const HEADER_BYTES_MAX = 13;

export type ParsedRequest =
  | { readonly type: 'request'; readonly words: readonly string[] }
  | { readonly type: 'incomplete' }
  | { readonly type: 'refused'; readonly reason: string };

const INCOMPLETE = { type: 'incomplete' } as const;

/** A word of a line is bare, or in single quotes, or in double quotes with escapes. */
const INLINE_WORD =
  /[ \t\r]*(?:([^ \t\r"']+)|'((?:\\'|[^'])*)'|"((?:\\.|[^"\\])*)")(?![^ \t\r])/gsy;
const ESCAPES: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', b: '\b', a: '\x07' };

const unescapeWord = (text: string) =>
  text.replace(/\\(?:x([\da-fA-F]{2})|(.))/gs, (_, hex, character) =>
    hex ? String.fromCharCode(Number.parseInt(hex, 16)) : (ESCAPES[character] ?? character),
  );

/** Undefined if the quotes of the line do not enclose whole words. */
function splitLine(line: string): string[] | undefined {
  const matches = [...line.matchAll(INLINE_WORD)];
  const end = matches.reduce((sum, [text]) => sum + text.length, 0);
  if (/[^ \t\r]/.test(line.slice(end))) return undefined;
  return matches.map(
    ([, bare, single, double = '']) =>
      bare ?? single?.replaceAll("\\'", "'") ?? unescapeWord(double),
  );
}

/** A slice of a string would keep its whole chunk alive, for as long as a history has the word. */
const copyOf = (text: string) => Buffer.from(text, 'latin1').toString('latin1');

/** Reads the requests of one connection. It reads each byte once, however small the chunks are. */
export class RequestReader {
  /** What has arrived and is unread, with a character for each byte. */
  #text = '';
  /** The bytes of the current request that have been read. */
  #readBytes = 0;
  #words: string[] = [];
  /** The beginning of a request that is a line. */
  #line: string | undefined;
  /** What the headers have announced: the words of the request, and the bytes of the next word. */
  #wordCount: number | undefined;
  #wordBytes: number | undefined;

  push(chunk: Buffer): void {
    this.#text += chunk.toString('latin1');
  }

  /** The next request. A limit applies as soon as a length is known. */
  next(): ParsedRequest {
    while (this.#words.length !== this.#wordCount) {
      const stop = this.#readPart();
      if (stop !== undefined) return stop;
    }
    const words = this.#words;
    this.#words = [];
    this.#wordCount = undefined;
    this.#readBytes = 0;
    return { type: 'request', words };
  }

  #readPart(): ParsedRequest | undefined {
    if (this.#wordBytes !== undefined) return this.#readWord(this.#wordBytes);
    if (this.#wordCount === undefined && /^[^*]/.test(this.#text)) this.#line ??= '';
    return this.#line === undefined ? this.#readHeader() : this.#readLine(this.#line);
  }

  #readLine(beginning: string): ParsedRequest | undefined {
    const end = this.#text.indexOf('\n');
    const byteCount = end < 0 ? this.#text.length : end;
    if (beginning.length + byteCount > REQUEST_BYTES_MAX) {
      this.#readBytes = REQUEST_BYTES_MAX;
      return this.#refuse(`a request may have ${REQUEST_BYTES_MAX} bytes`);
    }
    this.#line = beginning + this.#take(byteCount);
    if (end < 0) return INCOMPLETE;
    const words = splitLine(copyOf(this.#line));
    if (words === undefined) return this.#refuse('the quotes of this line are unbalanced');
    this.#take(1);
    this.#line = undefined;
    this.#readBytes = 0;
    // An empty line is no request. `redis-cli --pipe` sends one before its last.
    if (words.length > 0) [this.#words, this.#wordCount] = [words, words.length];
    return undefined;
  }

  /** Reads a line such as `*3` or `$12`. */
  #readHeader(): ParsedRequest | undefined {
    const marker = this.#wordCount === undefined ? '*' : '$';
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
    const word = copyOf(this.#take(wordBytes));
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
export function encodeReply(reply: CommandReply, protocol: 2 | 3 = 2): string {
  const encodeAll = (items: readonly CommandReply[]) =>
    items.map((item) => encodeReply(item, protocol)).join('');
  if (reply === null) return protocol === 2 ? '$-1\r\n' : '_\r\n';
  if (typeof reply === 'string') return `$${reply.length}\r\n${reply}\r\n`;
  if ('integer' in reply) return `:${reply.integer}\r\n`;
  if ('status' in reply) return `+${reply.status}\r\n`;
  // An error may quote what the client or the store said, and must stay one line.
  if ('error' in reply) return `-${reply.error.replace(/[^ -~]/g, '?')}\r\n`;
  if ('length' in reply) return `*${reply.length}\r\n${encodeAll(reply)}`;
  const pairs = Object.entries(reply.fields);
  const header = protocol === 2 ? `*${2 * pairs.length}` : `%${pairs.length}`;
  return `${header}\r\n${encodeAll(pairs.flat())}`;
}

/** Answers the requests of one connection in order, and reads no faster than it answers. */
export async function serveRedis(gateway: Gateway, socket: Socket): Promise<void> {
  const connection = new RedisConnection(gateway);
  const send = (reply: CommandReply) =>
    new Promise((resolve) =>
      socket.write(encodeReply(reply, connection.protocol), 'latin1', resolve),
    );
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
      else await send(isOver ? OK : await connection.answer(parsed.words));
    }
    if (isOver) socket.end();
  }
  socket.end();
}
