/** Growable lists of 32-bit integers. */

/** Returns the array itself, or a larger copy in which `index` is valid. */
export function ensureCapacity(numbers: Int32Array, index: number): Int32Array {
  if (index < numbers.length) return numbers;
  const resized = new Int32Array(Math.max(numbers.length * 2, index + 1));
  resized.set(numbers);
  return resized;
}

/** The base-2 logarithm of the chunk size. */
const CHUNK_BITS = 12;
const CHUNK_MASK = (1 << CHUNK_BITS) - 1;

/** A chunked list, which grows without copying. */
export class IntList {
  length = 0;
  #chunks: Int32Array[] = [];

  push(value: number): void {
    const index = this.length++;
    if ((index & CHUNK_MASK) === 0) this.#chunks.push(new Int32Array(1 << CHUNK_BITS));
    (this.#chunks[index >> CHUNK_BITS] as Int32Array)[index & CHUNK_MASK] = value;
  }

  get(index: number): number {
    return (this.#chunks[index >> CHUNK_BITS] as Int32Array)[index & CHUNK_MASK] as number;
  }

  sliceFrom(index: number): Int32Array {
    return new Int32Array(this.length - index).map((_, i) => this.get(index + i));
  }
}
