/**
 * Hash-conses values: equal values get the same integer id. A state is then a row of ids, states
 * are compared exactly, and shared substructure is stored once.
 *
 * A value is stored as a row too: its kind, then the ids of its parts. That takes a fraction of the
 * memory of an object, and all threads can read it. Each thread keeps objects only for the values
 * that it has used recently.
 */

import { ModelValue, modelValue, StringValue, string } from '../values/atoms.ts';
import {
  domainOf,
  FunctionValue,
  type LazyFunction,
  type LazySet,
  SetValue,
  tuple,
  type Value,
} from '../values/value.ts';
import { ensureCapacity } from './int-list.ts';
import { acquire, newLock, release } from './lock.ts';
import { createRowTableMemory, RowTable, type RowTableMemory } from './row-table.ts';

/** The memory that the interners of several threads share, so that they agree on ids. */
export interface SharedValues {
  readonly rows: RowTableMemory;
  readonly lock: Int32Array;
  /** The tables that `Interner.allocateTable` has allocated. */
  readonly tables: SharedArrayBuffer[];
}

export const createSharedValues = (): SharedValues => ({
  rows: createRowTableMemory(true),
  lock: newLock(),
  tables: [],
});

// The tag with which a row begins.
const BOOLEAN = 0;
const NUMBER = 1;
const STRING = 2;
const MODEL_VALUE = 3;
const SET = 4;
const TUPLE = 5;
/** A function's tag is this plus the id of its domain. */
const FUNCTION = 6;

/** The ids of integers below this magnitude are cached in an array. */
const SMALL_INT_LIMIT = 2048;
/** The first values are never evicted from the object cache, because most others contain them. */
const PINNED_SLOTS = 1 << 14;
/** The slots of a direct-mapped cache for the parts of values. */
const PART_SLOTS = 1 << 16;
/**
 * Cache slots for the values of variables. These are rarely reused, so let them die in the young
 * generation.
 */
const VARIABLE_SLOTS = 1 << 9;
/** The capacity of a shared table. Untouched pages take no memory. */
const TABLE_CAPACITY = 1 << 24;

let internerCount = 0;

export class Interner {
  /** The encoded values, by id. FALSE is 0 and TRUE is 1. */
  readonly rows: RowTable;
  #lock: Int32Array | undefined;
  /** Strings and constants outlive a search, so a value records which interner its id is from. */
  readonly #internerId = ++internerCount;
  readonly #tables: SharedArrayBuffer[] | undefined;
  #tableCount = 0;
  readonly #smallIntIds = new Int32Array(SMALL_INT_LIMIT * 2);
  readonly #objects: Value[] = [false, true];
  #objectIds: Int32Array = new Int32Array(256);
  /** A scratch row for each nesting depth. */
  #scratch: Int32Array[] = [];

  constructor(shared?: SharedValues) {
    this.rows = new RowTable(shared?.rows);
    this.#lock = shared?.lock;
    this.#tables = shared?.tables;
    for (const bit of [0, 1]) this.idOfRow(Int32Array.of(BOOLEAN, bit), 2);
  }

  /** `id` and `value` are bound, because generated code calls them without a receiver. */
  readonly id = (value: Value): number => this.#intern(value, 0);
  readonly value = (id: number): Value =>
    this.#value(id, Math.min(id, PINNED_SLOTS + (id & (VARIABLE_SLOTS - 1))), 0);

  /** Like `value`, for a value that is likely to be needed again. */
  cachedValue(id: number, depth = 0): Value {
    return this.#value(
      id,
      Math.min(id, PINNED_SLOTS + VARIABLE_SLOTS + (id & (PART_SLOTS - 1))),
      depth,
    );
  }

  /**
   * Allocates a table indexed by value id. All threads get the same tables, because they allocate
   * in the same order. No lock is needed: an entry only changes from 0 to its one correct value. A
   * thread that outgrows a table continues with a private copy.
   */
  allocateTable(bytesPerValue: number): ArrayBufferLike {
    const tables = this.#tables;
    if (tables === undefined) return new ArrayBuffer(1024 * bytesPerValue);
    if (this.#tableCount === tables.length)
      tables.push(new SharedArrayBuffer(TABLE_CAPACITY * bytesPerValue));
    return tables[this.#tableCount++] as SharedArrayBuffer;
  }

  idOfRow(row: Int32Array, width: number): number {
    const existingId = this.rows.find(row, width);
    return existingId >= 0 ? existingId : this.#add(row, width);
  }

  /** Returns a function that interns a tuple. Each of `parts` returns the id of one element. */
  tupleOf(parts: readonly (() => number)[]): () => number {
    const row = new Int32Array(parts.length + 1).fill(TUPLE);
    return () => {
      for (let i = 0; i < parts.length; i++) row[i + 1] = (parts[i] as () => number)();
      return this.idOfRow(row, row.length);
    };
  }

  /** Takes the lock and keeps it, so that the other threads can be terminated at any point. */
  lockPermanently(): void {
    if (this.#lock !== undefined) acquire(this.#lock);
    this.#lock = undefined;
    this.rows.catchUp();
  }

  #add(row: Int32Array, width: number): number {
    const { rows } = this;
    const lock = this.#lock;
    if (lock === undefined) return rows.add(row, width);
    acquire(lock);
    try {
      const existingId = rows.catchUp() ? rows.find(row, width) : -1;
      return existingId >= 0 ? existingId : rows.add(row, width);
    } finally {
      release(lock);
    }
  }

  #scratchRow(depth: number, width: number): Int32Array {
    const row = this.#scratch[depth];
    if (row !== undefined && row.length >= width) return row;
    this.#scratch[depth] = new Int32Array(width * 2);
    return this.#scratch[depth];
  }

  // --- from values to ids

  #intern(value: Value, depth: number): number {
    if (typeof value === 'number') {
      const existingId =
        value > -SMALL_INT_LIMIT && value < SMALL_INT_LIMIT
          ? (this.#smallIntIds[value + SMALL_INT_LIMIT] as number)
          : 0;
      return existingId > 0 ? existingId : this.#internNumber(value, depth);
    }
    if (typeof value === 'boolean') return value ? 1 : 0;
    return value.internerId === this.#internerId ? value.id : this.#internObject(value, depth);
  }

  #internNumber(value: number, depth: number): number {
    const row = this.#scratchRow(depth, 3);
    row[0] = NUMBER;
    row[1] = value;
    row[2] = (value - (value | 0)) / 2 ** 32;
    const id = this.idOfRow(row, 3);
    if (value > -SMALL_INT_LIMIT && value < SMALL_INT_LIMIT)
      this.#smallIntIds[value + SMALL_INT_LIMIT] = id;
    return id;
  }

  #internObject(value: Extract<Value, object>, depth: number): number {
    let id: number;
    if (value.constructor === FunctionValue) {
      const { domain } = value;
      const kind = domain.isSequence ? TUPLE : FUNCTION + this.#intern(domain.set, depth);
      id = this.#internComposite(kind, value.values, depth);
    } else if (value instanceof SetValue) id = this.#internComposite(SET, value.items, depth);
    else if (value instanceof StringValue) id = this.#internText(STRING, value.text, depth);
    else if (value instanceof ModelValue) id = this.#internText(MODEL_VALUE, value.name, depth);
    else id = this.#intern(this.#enumerate(value as LazySet | LazyFunction), depth);
    value.id = id;
    value.internerId = this.#internerId;
    return id;
  }

  /** Enumerating runs generated code, which may re-enter the interner while rows are half built. */
  #enumerate(value: LazySet | LazyFunction): Value {
    const scratch = this.#scratch;
    this.#scratch = [];
    const enumerated = value.enumerate();
    this.#scratch = scratch;
    return enumerated;
  }

  #internComposite(kind: number, parts: readonly Value[], depth: number): number {
    const row = this.#scratchRow(depth, parts.length + 1);
    row[0] = kind;
    for (let i = 0; i < parts.length; i++) row[i + 1] = this.#intern(parts[i] as Value, depth + 1);
    return this.idOfRow(row, parts.length + 1);
  }

  #internText(kind: number, text: string, depth: number): number {
    const row = this.#scratchRow(depth, text.length + 1);
    row[0] = kind;
    for (let i = 0; i < text.length; i++) row[i + 1] = text.charCodeAt(i);
    return this.idOfRow(row, text.length + 1);
  }

  // --- from ids to values

  #value(id: number, slot: number, depth: number): Value {
    return slot < this.#objectIds.length && this.#objectIds[slot] === id
      ? (this.#objects[slot] as Value)
      : this.#materialize(id, slot, depth);
  }

  #materialize(id: number, slot: number, depth: number): Value {
    const { rows } = this;
    if (id >= rows.length) rows.catchUp();
    const row = this.#scratchRow(depth, rows.bytesOf(id));
    const value = this.#decode(row, rows.read(id, row), depth + 1);
    if (typeof value === 'object') {
      value.id = id;
      value.internerId = this.#internerId;
    }
    while (this.#objects.length <= slot) this.#objects.push(false);
    this.#objects[slot] = value;
    this.#objectIds = ensureCapacity(this.#objectIds, slot);
    this.#objectIds[slot] = id;
    return value;
  }

  #decode(row: Int32Array, width: number, depth: number): Value {
    const kind = row[0] as number;
    if (kind < SET) return decodeAtom(row, width);
    const parts = new Array<Value>(width - 1);
    for (let i = 1; i < width; i++) parts[i - 1] = this.cachedValue(row[i] as number, depth);
    if (kind === SET) return new SetValue(parts);
    if (kind === TUPLE) return tuple(parts);
    return new FunctionValue(domainOf(this.cachedValue(kind - FUNCTION, depth) as SetValue), parts);
  }
}

function decodeAtom(row: Int32Array, width: number): Value {
  const [kind, low = 0, high = 0] = row;
  if (kind === BOOLEAN) return low === 1;
  if (kind === NUMBER) return high === 0 ? low : high * 2 ** 32 + low;
  let text = '';
  for (let i = 1; i < width; i++) text += String.fromCharCode(row[i] as number);
  return kind === STRING ? string(text) : modelValue(text);
}
