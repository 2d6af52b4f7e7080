/**
 * Caches (state, operation class) → next state. The table is sparse, so it uses open addressing.
 */
export class TransitionCache {
  /** Triples of state, operation class and next state. */
  #rows = new Int32Array(3 * 256).fill(-1);
  #size = 0;

  /** Returns undefined on a cache miss. */
  get(state: number, operationClass: number): number | undefined {
    const offset = this.#find(state, operationClass);
    return this.#rows[offset] === -1 ? undefined : this.#rows[offset + 2];
  }

  set(state: number, operationClass: number, nextState: number): void {
    if (6 * ++this.#size > this.#rows.length) this.#grow();
    this.#put(state, operationClass, nextState);
  }

  #put(state: number, operationClass: number, nextState: number): void {
    const offset = this.#find(state, operationClass);
    this.#rows[offset] = state;
    this.#rows[offset + 1] = operationClass;
    this.#rows[offset + 2] = nextState;
  }

  #find(state: number, operationClass: number): number {
    const rows = this.#rows;
    const indexMask = rows.length / 3 - 1;
    const hash = Math.imul(state + 1, 0x9e3779b1) ^ Math.imul(operationClass + 1, 0x85ebca6b);
    for (let row = (hash ^ (hash >>> 15)) & indexMask; ; row = (row + 1) & indexMask) {
      const offset = 3 * row;
      if (rows[offset] === -1 || (rows[offset] === state && rows[offset + 1] === operationClass))
        return offset;
    }
  }

  #grow(): void {
    const old = this.#rows;
    this.#rows = new Int32Array(old.length * 4).fill(-1);
    for (let offset = 0; offset < old.length; offset += 3)
      if (old[offset] !== -1) this.#put(old[offset]!, old[offset + 1]!, old[offset + 2]!);
  }
}
