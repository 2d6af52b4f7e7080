/**
 * A map from ids to pending items: timers, calls and disk operations. Ids are allocated in sequence
 * and mostly removed in about that order, which would make a `Map` rehash every few events. So
 * items live in a ring buffer that grows when it is half full, and only those whose slot is reused
 * overflow into a `Map`.
 */

/** The initial size of the ring. It must be a power of two. */
const INITIAL_SLOTS = 4;

/**
 * Creates an array without a prototype. In a realm the prototypes are frozen, which makes V8 use
 * its slowest path for stores into ordinary arrays.
 */
export const createNullPrototypeArray = <T>(length: number): (T | undefined)[] =>
  Object.setPrototypeOf(new Array(length).fill(undefined), null);

export class PendingMap<T extends object> {
  size = 0;
  /** The id and the value of each slot, alternating. */
  #ring = createNullPrototypeArray<number | T>(2 * INITIAL_SLOTS);
  #overflow: Map<number, T> | undefined;

  /** Adds an item. `id` must not be pending already. */
  add(id: number, value: T): void {
    if (4 * ++this.size > this.#ring.length) this.#grow();
    this.#put(id, value);
  }

  /** Removes and returns an item, or returns undefined if the id is not pending. */
  take(id: number): T | undefined {
    const at = this.#slotOf(id);
    let value: T | undefined;
    if (this.#ring[at] === id) {
      value = this.#ring[at + 1] as T;
      this.#ring[at] = this.#ring[at + 1] = undefined;
    } else {
      value = this.#overflow?.get(id);
      this.#overflow?.delete(id);
    }
    if (value !== undefined) this.size--;
    return value;
  }

  #slotOf(id: number): number {
    return (id << 1) & (this.#ring.length - 1);
  }

  #put(id: number, value: T): void {
    const ring = this.#ring;
    const at = this.#slotOf(id);
    if (ring[at] !== undefined) {
      this.#overflow ??= new Map();
      this.#overflow.set(ring[at] as number, ring[at + 1] as T);
    }
    ring[at] = id;
    ring[at + 1] = value;
  }

  #grow(): void {
    const old = this.#ring;
    this.#ring = createNullPrototypeArray(2 * old.length);
    for (let at = 0; at < old.length; at += 2)
      if (old[at] !== undefined) this.#put(old[at] as number, old[at + 1] as T);
  }
}
