/** Reads and writes the memory of a Go program, in which an `int` and a pointer have 64 bits. */
export class GoMemory {
  readonly #memory: { readonly buffer: ArrayBuffer };
  #bytes: Buffer;

  constructor(memory: { readonly buffer: ArrayBuffer }) {
    this.#memory = memory;
    this.#bytes = Buffer.from(memory.buffer);
  }

  get bytes(): Buffer {
    // A memory that grows detaches its old buffer.
    if (this.#bytes.length === 0) this.#bytes = Buffer.from(this.#memory.buffer);
    return this.#bytes;
  }

  readInt(address: number): number {
    return this.bytes.readUInt32LE(address) + this.bytes.readInt32LE(address + 4) * 2 ** 32;
  }

  writeInt(address: number, value: number): void {
    this.bytes.writeUInt32LE(value >>> 0, address);
    this.bytes.writeInt32LE(Math.floor(value / 2 ** 32), address + 4);
  }

  /** A view of the `[]byte` whose header is at `address`. */
  slice(address: number): Buffer {
    const start = this.readInt(address);
    return this.bytes.subarray(start, start + this.readInt(address + 8));
  }

  readString(address: number, encoding: 'utf8' | 'latin1' = 'utf8'): string {
    const start = this.readInt(address);
    return this.bytes.toString(encoding, start, start + this.readInt(address + 8));
  }
}
