/**
 * Caches (state, operation class) → next state. The table is sparse, so it uses open addressing.
 */
export class TransitionCache {
  /** Triples of state, operation class and next state. */
  #rows = new Int32Array(3 * 256).fill(-1);
  #size = 0;

  /** Returns undefined on a cache miss. */
  get(state: number, operationClass: number): number | undefined {
    const at = this.#find(state, operationClass);
    return this.#rows[at] === -1 ? undefined : this.#rows[at + 2];
  }

  set(state: number, operationClass: number, to: number): void {
    if (6 * ++this.#size > this.#rows.length) this.#grow();
    this.#put(state, operationClass, to);
  }

  #put(state: number, operationClass: number, to: number): void {
    const at = this.#find(state, operationClass);
    this.#rows[at] = state;
    this.#rows[at + 1] = operationClass;
    this.#rows[at + 2] = to;
  }

  #find(state: number, operationClass: number): number {
    const rows = this.#rows;
    const last = rows.length / 3 - 1;
    const hash = Math.imul(state + 1, 0x9e3779b1) ^ Math.imul(operationClass + 1, 0x85ebca6b);
    for (let row = (hash ^ (hash >>> 15)) & last; ; row = (row + 1) & last) {
      const at = 3 * row;
      if (rows[at] === -1 || (rows[at] === state && rows[at + 1] === operationClass)) return at;
    }
  }

  #grow(): void {
    const old = this.#rows;
    this.#rows = new Int32Array(old.length * 4).fill(-1);
    for (let at = 0; at < old.length; at += 3)
      if (old[at] !== -1) this.#put(old[at]!, old[at + 1]!, old[at + 2]!);
  }
}
