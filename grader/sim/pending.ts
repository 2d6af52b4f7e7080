/**
 * What waits under a number: timers, calls, operations of a disk. Numbers are given out in order, and most are done
 * with soon. A `Map` would rebuild its table every few events; here the latest few lie in a ring, and only those that
 * are overtaken go into a map.
 */

const RING = 8;

export class Pending<T extends object> {
  size = 0;
  readonly #ids = [-1, -1, -1, -1, -1, -1, -1, -1];
  readonly #values = new Array<T | undefined>(RING).fill(undefined);
  #overtaken: Map<number, T> | undefined;

  /** `id` is not waiting yet. */
  add(id: number, value: T): void {
    const at = id & (RING - 1);
    const older = this.#values[at];
    if (older !== undefined) {
      this.#overtaken ??= new Map();
      this.#overtaken.set(this.#ids[at] as number, older);
    }
    this.#ids[at] = id;
    this.#values[at] = value;
    this.size++;
  }

  /** Removes it. Undefined when nothing waits under this number. */
  take(id: number): T | undefined {
    const at = id & (RING - 1);
    let value: T | undefined;
    if (this.#ids[at] === id) {
      value = this.#values[at];
      this.#values[at] = undefined;
    } else {
      value = this.#overtaken?.get(id);
      this.#overtaken?.delete(id);
    }
    if (value !== undefined) this.size--;
    return value;
  }
}
