/**
 * The configurations that a search has visited: a hash set of integer rows, with open addressing.
 */
export class VisitedSet {
  readonly #width: number;
  #rows: Int32Array;
  #size = 0;
  #capacity = 256;

  constructor(width: number) {
    this.#width = width;
    this.#rows = this.#emptyRows();
  }

  #emptyRows(): Int32Array {
    return new Int32Array(this.#capacity * this.#width).fill(-1);
  }

  /** Returns false if the configuration was already in the set. */
  add(rank: number, state: number, mask: Int32Array): boolean {
    if (2 * this.#size >= this.#capacity) this.#grow();
    const offset = this.#find(rank, state, mask);
    if (this.#rows[offset] !== -1) return false;
    this.#rows[offset] = rank;
    this.#rows[offset + 1] = state;
    this.#rows.set(mask, offset + 2);
    this.#size++;
    return true;
  }

  #find(rank: number, state: number, mask: Int32Array): number {
    let hash = Math.imul(rank ^ 0x9e3779b9, 0x85ebca6b) ^ Math.imul(state + 1, 0xc2b2ae35);
    for (const word of mask) hash = Math.imul(hash ^ word ^ (hash >>> 15), 0x27d4eb2f);
    const indexMask = this.#capacity - 1;
    for (let row = (hash ^ (hash >>> 16)) & indexMask; ; row = (row + 1) & indexMask) {
      const offset = row * this.#width;
      if (this.#rows[offset] === -1) return offset;
      if (this.#rows[offset] !== rank || this.#rows[offset + 1] !== state) continue;
      let k = 0;
      while (k < mask.length && this.#rows[offset + 2 + k] === mask[k]) k++;
      if (k === mask.length) return offset;
    }
  }

  #grow(): void {
    const old = this.#rows;
    this.#capacity *= 4;
    this.#rows = this.#emptyRows();
    const width = this.#width;
    for (let offset = 0; offset < old.length; offset += width) {
      if (old[offset] === -1) continue;
      const mask = old.subarray(offset + 2, offset + width);
      const newOffset = this.#find(old[offset] as number, old[offset + 1] as number, mask);
      this.#rows.set(old.subarray(offset, offset + width), newOffset);
    }
  }
}
