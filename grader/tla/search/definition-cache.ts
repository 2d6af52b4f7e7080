/** Caches a definition that reads one variable, keyed by the id of that variable's value. */
import { isFunction, isSet, SetValue, type Value } from '../values/value.ts';
import { ensureCapacity } from './int-list.ts';
import type { Interner } from './interner.ts';

export class DefinitionCache {
  readonly #interner: Interner;
  /** For flat results, their id plus 1. They need no object, and all threads share them. */
  #ids: Int32Array;
  /** Other results are kept as objects: they may contain a set such as `Nat`, which has no id. */
  readonly #objects: Value[] = [];

  constructor(interner: Interner) {
    this.#interner = interner;
    this.#ids = new Int32Array(interner.allocateTable(4));
  }

  get(id: number): Value | undefined {
    const entry = id < this.#ids.length ? (this.#ids[id] as number) : 0;
    if (entry > 0) return this.#interner.cachedValue(entry - 1);
    return id < this.#objects.length ? this.#objects[id] : undefined;
  }

  set(id: number, value: Value): void {
    if (value instanceof SetValue ? value.items.every(isAtom) : isAtom(value)) {
      this.#ids = ensureCapacity(this.#ids, id);
      this.#ids[id] = this.#interner.id(value) + 1;
    } else this.#objects[id] = value;
  }
}

const isAtom = (value: Value) => !isSet(value) && !isFunction(value);
