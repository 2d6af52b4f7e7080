/**
 * Numbers values from 0, so that those with the same key of `structural-equality.ts` get the same
 * number. Most states, inputs and outputs are flat: plain objects of a few primitives. These are
 * hashed and compared directly, because building their keys would take half of a search's time.
 */
import { contentKey, structuralKey } from './structural-equality.ts';

type Flat = Readonly<Record<string, unknown>>;

/** V8 hashes longer strings faster than a loop can, so an object with one gets a key. */
const HASHED_CHARS_MAX = 64;

export class ValueIds {
  readonly #isOrdered: boolean;
  readonly #values: unknown[] = [];
  readonly #idByKey = new Map<string, number>();
  readonly #lastIdByHash = new Map<number, number>();
  /** id → the previous id with the same hash, or -1 */
  readonly #previousIds: number[] = [];

  /** @param order whether the order of properties and of a `Map` or `Set` counts */
  constructor(order: 'ordered' | 'unordered') {
    this.#isOrdered = order === 'ordered';
  }

  idOf(value: unknown): number {
    const hash = hashIfFlat(value, this.#isOrdered);
    if (hash === undefined) {
      const key = this.#isOrdered ? structuralKey(value) : contentKey(value);
      return this.#idByKey.getOrInsertComputed(key, () => this.#add(value, -1));
    }
    const lastId = this.#lastIdByHash.get(hash) ?? -1;
    for (let id = lastId; id !== -1; id = this.#previousIds[id]!)
      if (areEqual(this.#values[id] as Flat, value as Flat, this.#isOrdered)) return id;
    const id = this.#add(value, lastId);
    this.#lastIdByHash.set(hash, id);
    return id;
  }

  #add(value: unknown, previousId: number): number {
    this.#previousIds.push(previousId);
    return this.#values.push(value) - 1;
  }
}

function hashIfFlat(value: unknown, isOrdered: boolean): number | undefined {
  if (typeof value !== 'object' || value === null) return undefined;
  const prototype = Object.getPrototypeOf(value);
  if (prototype !== Object.prototype && prototype !== null) return undefined;
  let hash = 0;
  for (const name in value) {
    const item = (value as Flat)[name];
    let part = hashText(name, 0);
    if (typeof item === 'number')
      part = item === (item | 0) ? mix(part, item) : hashText(`${item}`, part);
    else if (typeof item === 'string' && item.length <= HASHED_CHARS_MAX)
      part = hashText(item, part);
    else if (item === true) part = mix(part, 1);
    else if (item !== false && item !== null && item !== undefined) return undefined;
    hash = isOrdered ? mix(hash, part) : (hash + part) | 0;
  }
  // V8 does not allocate an integer of 30 bits.
  return hash >> 2;
}

function hashText(text: string, seed: number): number {
  let hash = seed;
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193);
  return mix(hash, text.length);
}

function mix(hash: number, number: number): number {
  const product = Math.imul(hash ^ number, 0x9e3779b1);
  return product ^ (product >>> 15);
}

function areEqual(a: Flat, b: Flat, isOrdered: boolean): boolean {
  const [names, otherNames] = [Object.keys(a), Object.keys(b)];
  return (
    names.length === otherNames.length &&
    names.every(
      (name, i) =>
        (isOrdered ? name === otherNames[i] : Object.hasOwn(b, name)) &&
        (a[name] === b[name] || Object.is(a[name], b[name])),
    )
  );
}
