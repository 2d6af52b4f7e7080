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
 * its slowest path for stores into ordinary arrays. It is filled with `null`, because V8 would keep
 * `undefined` in an array of doubles, and convert that on the same slow path.
 */
export const createNullPrototypeArray = <T>(length: number): (T | null)[] =>
  Object.setPrototypeOf(new Array(length).fill(null), null);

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
    const slot = this.#slotOf(id);
    let value: T | undefined;
    if (this.#ring[slot] === id) {
      value = this.#ring[slot + 1] as T;
      this.#ring[slot] = this.#ring[slot + 1] = null;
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
    const slot = this.#slotOf(id);
    if (ring[slot] !== null) {
      this.#overflow ??= new Map();
      this.#overflow.set(ring[slot] as number, ring[slot + 1] as T);
    }
    ring[slot] = id;
    ring[slot + 1] = value;
  }

  #grow(): void {
    const oldRing = this.#ring;
    this.#ring = createNullPrototypeArray(2 * oldRing.length);
    for (let slot = 0; slot < oldRing.length; slot += 2)
      if (oldRing[slot] !== null) this.#put(oldRing[slot] as number, oldRing[slot + 1] as T);
  }
}
