/** The values of a definition that reads one variable, by the id of the value of that variable. */
import { isFunction, isSet, SetValue, type Value } from '../values/value.ts';
import type { Interner } from './interner.ts';
import { withRoom } from './numbers.ts';

export class Remembered {
  readonly #interner: Interner;
  /** Of flat values, their id plus 1. These take no room as objects, and all threads know them. */
  #ids: Int32Array;
  /** Others may have no id: they can hold a set such as `Nat`. */
  readonly #others: Value[] = [];

  constructor(interner: Interner) {
    this.#interner = interner;
    this.#ids = new Int32Array(interner.table(4));
  }

  get(id: number): Value | undefined {
    const known = id < this.#ids.length ? (this.#ids[id] as number) : 0;
    if (known > 0) return this.#interner.part(known - 1);
    return id < this.#others.length ? this.#others[id] : undefined;
  }

  set(id: number, value: Value): void {
    if (value instanceof SetValue ? value.items.every(isAtom) : isAtom(value)) {
      this.#ids = withRoom(this.#ids, id);
      this.#ids[id] = this.#interner.id(value) + 1;
    } else this.#others[id] = value;
  }
}

const isAtom = (value: Value) => !isSet(value) && !isFunction(value);
