/**
 * The channel between a remote node and the simulation: messages over a pair of pipes. They are read
 * and written synchronously, so that one event is still one call. Waking the other process costs more
 * than an event, so messages wait until their sender needs an answer, and then go in one frame.
 *
 * A frame is a length followed by a list of messages in JSON. Values that JSON lacks (undefined, NaN,
 * bytes) are encoded as tagged objects. Incoming frames are only ever treated as data.
 */
import { readSync, writeSync } from 'node:fs';

/** Far more than the largest message between nodes. */
const FRAME_BYTES_MAX = 64 * 1024 * 1024;
const HEADER_BYTES = 4;
/** Waiting messages are sent as soon as they are this long. It is also what a pipe holds. */
const BATCH_LENGTH = 64 * 1024;

/**
 * The prefix of a tag. An object that has such a key of its own is encoded as a list of entries.
 */
const TAG_PREFIX = '\0';
/** JSON can write the prefix in no other way. */
const TAG_IN_JSON = '"\\u0000';
/** Stands for a value that is not plain data, which the simulation then rejects as usual. */
export const NOT_PLAIN = Symbol('not plain');

type Json = null | boolean | number | string | Json[] | { [name: string]: Json };

/** A name and its arguments. What arrives from a node may have any shape. */
export type Message = readonly unknown[];

/** Encodes plain data (see `copy.ts`) as JSON. */
export const encode = (value: unknown): string =>
  JSON.stringify(needsTags(value) ? pack(value) : value);

function needsTags(value: unknown): boolean {
  if (typeof value === 'string' || typeof value === 'boolean' || value === null) return false;
  if (typeof value === 'number') return !Number.isFinite(value) || Object.is(value, -0);
  if (Array.isArray(value)) {
    for (let i = 0; i < value.length; i++) if (needsTags(value[i])) return true;
    return false;
  }
  if (typeof value !== 'object' || ArrayBuffer.isView(value)) return true;
  for (const name in value)
    if (name[0] === TAG_PREFIX || needsTags((value as Record<string, unknown>)[name])) return true;
  return false;
}

function pack(value: unknown): Json {
  switch (typeof value) {
    case 'string':
    case 'boolean':
      return value;
    case 'number':
      if (Object.is(value, -0)) return { [`${TAG_PREFIX}number`]: '-0' };
      return Number.isFinite(value) ? value : { [`${TAG_PREFIX}number`]: String(value) };
    case 'undefined':
      return { [`${TAG_PREFIX}undefined`]: true };
    case 'object':
      return value === null ? null : packObject(value);
    default:
      return { [`${TAG_PREFIX}other`]: true };
  }
}

function packObject(value: object): Json {
  if (Array.isArray(value)) return Array.from(value, pack);
  if (ArrayBuffer.isView(value)) {
    const bytes = Buffer.from(value.buffer as ArrayBuffer, value.byteOffset, value.byteLength);
    return { [`${TAG_PREFIX}bytes`]: bytes.toString('base64') };
  }
  const entries = Object.entries(value);
  if (entries.some(([name]) => name.startsWith(TAG_PREFIX))) {
    return { [`${TAG_PREFIX}entries`]: entries.map(([name, member]) => [name, pack(member)]) };
  }
  return Object.fromEntries(entries.map(([name, member]) => [name, pack(member)]));
}

/**
 * Decodes a value into objects of this process. @throws {Error} for JSON that `pack` never produces
 */
function unpack(json: Json): unknown {
  if (typeof json !== 'object' || json === null) return json;
  if (Array.isArray(json)) return json.map(unpack);
  const names = Object.keys(json);
  const [first = ''] = names;
  if (names.length === 1 && first.startsWith(TAG_PREFIX))
    return unpackTagged(first.slice(1), json[first]);
  return objectOf(names.map((name) => [name, json[name] as Json]));
}

function unpackTagged(tag: string, body: Json | undefined): unknown {
  if (tag === 'undefined') return undefined;
  if (tag === 'other') return NOT_PLAIN;
  if (tag === 'number' && typeof body === 'string') return Number(body);
  if (tag === 'bytes' && typeof body === 'string')
    return new Uint8Array(Buffer.from(body, 'base64'));
  if (tag === 'entries' && Array.isArray(body)) return objectOf(body as [string, Json][]);
  throw new Error(`a frame with the mark ${JSON.stringify(tag)}`);
}

function objectOf(entries: readonly (readonly [string, Json])[]): Record<string, unknown> {
  const result: Record<string, unknown> = {};
  for (const [name, member] of entries) {
    // Assigning to it would set the prototype.
    if (name === '__proto__') throw new Error('a frame with a member called __proto__');
    result[name] = unpack(member);
  }
  return result;
}

/** The other side is gone, or has broken the protocol. */
export class DisconnectedError extends Error {
  override readonly name = 'Disconnected';
}

/** One end of the channel. */
export class FrameChannel {
  readonly #readFd: number;
  readonly #writeFd: number;
  /** The messages that wait to be sent, with commas between them. */
  #outgoing = '';
  readonly #writeBuffer = Buffer.allocUnsafe(4 * BATCH_LENGTH);
  /** The messages of the last frame, and how many of them have been received. */
  #incoming: readonly unknown[] = [];
  #receivedCount = 0;
  /** The bytes from `#start` to `#end` have been read from the pipe, but not yet decoded. */
  #readBuffer = Buffer.allocUnsafe(2 * BATCH_LENGTH);
  #start = 0;
  #end = 0;

  constructor(readFd: number, writeFd: number) {
    this.#readFd = readFd;
    this.#writeFd = writeFd;
  }

  /** Sends a message, at the latest when this side waits for one. @throws {DisconnectedError} */
  send(...message: unknown[]): void {
    // Many messages end in `undefined`, and frames without tags are faster.
    while (message.length > 0 && message[message.length - 1] === undefined) message.pop();
    this.#outgoing += (this.#outgoing === '' ? '' : ',') + encode(message);
    if (this.#outgoing.length >= BATCH_LENGTH) this.#writeFrame();
  }

  /** Waits for the next message. @throws {DisconnectedError} */
  receive(): Message {
    if (this.#receivedCount === this.#incoming.length) {
      if (this.#outgoing !== '') this.#writeFrame();
      this.#incoming = this.#readFrame();
      this.#receivedCount = 0;
    }
    const message = this.#incoming[this.#receivedCount++];
    if (Array.isArray(message)) return message;
    throw new DisconnectedError('a message that is not a list');
  }

  #writeFrame(): void {
    const text = `[${this.#outgoing}]`;
    this.#outgoing = '';
    const bytesMax = HEADER_BYTES + 3 * text.length;
    const frame =
      bytesMax > this.#writeBuffer.length ? Buffer.allocUnsafe(bytesMax) : this.#writeBuffer;
    const size = frame.write(text, HEADER_BYTES);
    const end = frame.writeUInt32LE(size, 0) + size;
    try {
      for (let at = 0; at < end;) at += writeSync(this.#writeFd, frame, at, end - at);
    } catch (error) {
      throw new DisconnectedError((error as Error).message);
    }
  }

  #readFrame(): readonly unknown[] {
    this.#awaitBytes(HEADER_BYTES);
    const size = this.#readBuffer.readUInt32LE(this.#start);
    if (size > FRAME_BYTES_MAX) throw new DisconnectedError(`a frame of ${size} bytes`);
    this.#awaitBytes(HEADER_BYTES + size);
    this.#start += HEADER_BYTES + size;
    const text = this.#readBuffer.toString('utf8', this.#start - size, this.#start);
    try {
      const json = JSON.parse(text);
      if (!Array.isArray(json)) throw new Error('no list');
      return text.includes(TAG_IN_JSON) ? json.map(unpack) : json;
    } catch (error) {
      // Our own program never sends such a frame, so the process has been compromised.
      throw new DisconnectedError(`a frame that is not data: ${(error as Error).message}`);
    }
  }

  #awaitBytes(count: number): void {
    if (this.#end - this.#start >= count) return;
    const old = this.#readBuffer;
    if (count > old.length) this.#readBuffer = Buffer.allocUnsafe(count);
    const buffer = this.#readBuffer;
    this.#end = this.#start === this.#end ? 0 : old.copy(buffer, 0, this.#start, this.#end);
    this.#start = 0;
    while (this.#end < count) {
      let readBytes: number;
      try {
        readBytes = readSync(this.#readFd, buffer, this.#end, buffer.length - this.#end, null);
      } catch (error) {
        throw new DisconnectedError((error as Error).message);
      }
      if (readBytes === 0) throw new DisconnectedError('the other side has closed its end');
      this.#end += readBytes;
    }
  }
}
