/** Jute, ZooKeeper's encoding: big-endian integers, and length-prefixed strings. */

/** A number has 32 bits, and a bigint 64. */
export type JuteValue = number | bigint | boolean | string | Buffer;

function encodeField(field: JuteValue): Buffer {
  if (typeof field === 'boolean') return Buffer.of(Number(field));
  if (typeof field === 'string') return encodeField(Buffer.from(field));
  if (Buffer.isBuffer(field)) return Buffer.concat([encodeField(field.length), field]);
  const bytes = Buffer.alloc(8);
  bytes.writeBigInt64BE(BigInt(field));
  return typeof field === 'bigint' ? bytes : bytes.subarray(4);
}

export const encodeFrame = (fields: readonly JuteValue[]): Buffer =>
  encodeField(Buffer.concat(fields.map(encodeField)));

export class JuteReader {
  #rest: Buffer;

  constructor(bytes: Buffer) {
    this.#rest = bytes;
  }

  take(length: number): Buffer {
    const taken = this.#rest.subarray(0, length);
    this.#rest = this.#rest.subarray(length);
    return taken;
  }

  int(): number {
    return this.take(4).readInt32BE();
  }

  long(): bigint {
    return this.take(8).readBigInt64BE();
  }

  /** Null has the length -1, and is read as empty. */
  buffer(): Buffer {
    return this.take(Math.max(0, this.int()));
  }

  string(): string {
    return this.buffer().toString();
  }
}

/** Returns a listener for the chunks of a stream, which calls `onFrame` with each whole frame. */
export function splitFrames(onFrame: (frame: JuteReader) => void): (chunk: Buffer) => void {
  let bytes = Buffer.alloc(0);
  return (chunk) => {
    bytes = Buffer.concat([bytes, chunk]);
    while (bytes.length >= 4 && bytes.length >= 4 + bytes.readUInt32BE()) {
      const end = 4 + bytes.readUInt32BE();
      onFrame(new JuteReader(bytes.subarray(4, end)));
      bytes = bytes.subarray(end);
    }
  };
}
