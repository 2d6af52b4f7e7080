/**
 * What waits under a number: timers, calls, operations of a disk. Numbers are given out in order, and most are done
 * with in about that order. A `Map` would rebuild its table every few events. Here they lie in a ring, which grows
 * when it is crowded; only those that are overtaken go into a map.
 */

/** A power of two, as all later sizes are. */
const FIRST_SIZE = 4;

/**
 * An array without methods. In a realm the prototypes are frozen, and V8 then stores into an ordinary array by its
 * slowest path.
 */
export const bareList = <T>(length: number): (T | undefined)[] =>
  Object.setPrototypeOf(new Array(length).fill(undefined), null);

export class Pending<T extends object> {
  size = 0;
  /** Number and value of each place, side by side. */
  #ring = bareList<number | T>(2 * FIRST_SIZE);
  #overtaken: Map<number, T> | undefined;

  /** `id` is not waiting yet. */
  add(id: number, value: T): void {
    if (4 * ++this.size > this.#ring.length) this.#grow();
    this.#put(id, value);
  }

  /** Removes it. Undefined when nothing waits under this number. */
  take(id: number): T | undefined {
    const at = this.#placeOf(id);
    let value: T | undefined;
    if (this.#ring[at] === id) {
      value = this.#ring[at + 1] as T;
      this.#ring[at] = this.#ring[at + 1] = undefined;
    } else {
      value = this.#overtaken?.get(id);
      this.#overtaken?.delete(id);
    }
    if (value !== undefined) this.size--;
    return value;
  }

  #placeOf(id: number): number {
    return (id << 1) & (this.#ring.length - 1);
  }

  #put(id: number, value: T): void {
    const ring = this.#ring;
    const at = this.#placeOf(id);
    if (ring[at] !== undefined) {
      this.#overtaken ??= new Map();
      this.#overtaken.set(ring[at] as number, ring[at + 1] as T);
    }
    ring[at] = id;
    ring[at + 1] = value;
  }

  #grow(): void {
    const old = this.#ring;
    this.#ring = bareList(2 * old.length);
    for (let at = 0; at < old.length; at += 2)
      if (old[at] !== undefined) this.#put(old[at] as number, old[at + 1] as T);
  }
}
