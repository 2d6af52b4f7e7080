/**
 * Converts plain data between JavaScript and Python, through CPython's interface for C. That is
 * faster than JSON, and refuses what JSON would change silently.
 */
import { NodeProcessError } from '../../realm/node-process-error.ts';
import type { PythonInstance } from './pyodide.ts';

const TYPE_FLAG = { int: 1 << 24, listOrTuple: 3 << 25, str: 1 << 28, dict: 1 << 29 };
const DEPTH_MAX = 64;
const CACHED_KEYS_MAX = 200;
/** Bounds what one event can make the grader allocate. A value counts 16, and a character 1. */
const EVENT_BYTES_MAX = 64 * 1024 * 1024;
/** What an event may add after that, so that it can report the error. */
const RESERVE_BYTES = 100_000;

const ADVICE: Readonly<Record<string, string>> = {
  bytes: 'decode it to a str',
  set: 'make a sorted list of it',
  coroutine: 'await it',
};

/** A value cannot leave Python. */
export class NotPlainError extends Error {
  override readonly name = 'NotPlainError';
  /** The keys and indexes that lead to the value. */
  readonly path: (string | number)[] = [];

  /** The first key is that of an effect, such as `body`. */
  describe(): string {
    const [field, ...keys] = this.path;
    const subscripts = keys.slice(0, 8).map((key) => `[${JSON.stringify(key)}]`);
    const subject = `${field === 'body' ? 'message' : field}${subscripts.join('')} `;
    return (field === undefined ? '' : subject) + this.message;
  }
}

/** It holds addresses, so each life of an instance needs its own. */
export class Converter {
  readonly #python: PythonInstance;
  readonly #c: PythonInstance['c'];
  readonly #none: number;
  readonly #true: number;
  readonly #false: number;
  /** Three words for what functions return through pointers. */
  readonly #out: number;
  /** The same few keys occur in every message. Both maps hold references to theirs. */
  readonly #keyObjects = new Map<string, number>();
  readonly #keyTexts = new Map<number, string>();
  #bytesLeft = EVENT_BYTES_MAX;
  #isOnReserve = false;

  constructor(python: PythonInstance) {
    this.#python = python;
    this.#c = python.c;
    this.#none = python.c._Py_NoneStruct.value;
    this.#true = python.c._Py_TrueStruct.value;
    this.#false = python.c._Py_FalseStruct.value;
    this.#out = python.c.malloc(12);
  }

  beginEvent(): void {
    this.#bytesLeft = EVENT_BYTES_MAX;
    this.#isOnReserve = false;
  }

  /** Returns a new reference. */
  toPython(value: unknown): number {
    const c = this.#c;
    if (value === null || value === undefined) return this.#none;
    if (typeof value === 'boolean') return value ? this.#true : this.#false;
    if (typeof value === 'string') return this.#newString(value);
    if (typeof value === 'number') {
      if (value === (value | 0)) return c.PyLong_FromLong(value);
      return Number.isSafeInteger(value) ? c.PyLong_FromDouble(value) : c.PyFloat_FromDouble(value);
    }
    if (Array.isArray(value)) {
      const list = allocated(c.PyList_New(value.length));
      for (let i = 0; i < value.length; i++) c.PyList_SetItem(list, i, this.toPython(value[i]));
      return list;
    }
    const dict = allocated(c.PyDict_New());
    for (const key of Object.keys(value)) {
      const member = (value as Record<string, unknown>)[key];
      if (member === undefined) continue;
      const keyObject = this.#newKey(key);
      const memberObject = this.toPython(member);
      c.PyDict_SetItem(dict, keyObject, memberObject);
      c.Py_DecRef(keyObject);
      c.Py_DecRef(memberObject);
    }
    return dict;
  }

  /** @throws {NotPlainError} */
  fromPython(object: number, depth = 0): unknown {
    const c = this.#c;
    this.#spend(16);
    if (object === this.#none) return null;
    if (object === this.#true || object === this.#false) return object === this.#true;
    if (depth > DEPTH_MAX) throw new NotPlainError('is nested too deeply, or contains itself');
    const type = this.#python.typeOf(object);
    const flags = c.PyType_GetFlags(type);
    if (flags & TYPE_FLAG.str) return this.#readString(object);
    if (flags & TYPE_FLAG.dict) return this.#readDict(object, depth);
    if (flags & TYPE_FLAG.listOrTuple) return this.#readList(object, depth);
    if (flags & TYPE_FLAG.int) {
      const value = c.PyLong_AsDouble(object);
      // An int that is too large for a float gives -1, and an exception.
      if (Number.isSafeInteger(value) && !(value === -1 && c.PyErr_GetRaisedException()))
        return value;
      throw new NotPlainError('is an int beyond 2**53: make a str of it');
    }
    if (c.PyType_IsSubtype(type, c.PyFloat_Type.value)) {
      const value = c.PyFloat_AsDouble(object);
      if (Number.isFinite(value)) return value;
      throw new NotPlainError('is nan or infinite: use None for that');
    }
    const name = this.#typeNameOf(object);
    const advice = Object.hasOwn(ADVICE, name) ? ADVICE[name] : 'use dicts, lists, str and numbers';
    throw new NotPlainError(`is of the type ${name}, which is not plain data: ${advice}`);
  }

  #readList(list: number, depth: number): unknown[] {
    const items: unknown[] = [];
    for (let i = 0, size = this.#c.PySequence_Size(list); i < size; i++) {
      const item = this.#c.PySequence_GetItem(list, i);
      items.push(this.#readMember(i, item, depth));
      this.#c.Py_DecRef(item);
    }
    return items;
  }

  #readDict(dict: number, depth: number): Record<string, unknown> {
    const python = this.#python;
    const out = this.#out;
    const members: Record<string, unknown> = {};
    for (let position = 0; ;) {
      python.bytes.writeUInt32LE(position, out);
      if (!this.#c.PyDict_Next(dict, out, out + 4, out + 8)) return members;
      const { bytes } = python;
      position = bytes.readUInt32LE(out);
      const member = bytes.readUInt32LE(out + 8);
      const key = this.#readKey(bytes.readUInt32LE(out + 4));
      members[key] = this.#readMember(key, member, depth);
    }
  }

  #readMember(key: string | number, member: number, depth: number): unknown {
    try {
      return this.fromPython(member, depth + 1);
    } catch (error) {
      if (error instanceof NotPlainError) error.path.unshift(key);
      throw error;
    }
  }

  #readKey(object: number): string {
    const cached = this.#keyTexts.get(object);
    if (cached !== undefined) return cached;
    if (!(this.#c.PyType_GetFlags(this.#python.typeOf(object)) & TYPE_FLAG.str))
      throw new NotPlainError(
        `has a key of the type ${this.#typeNameOf(object)}: keys must be str`,
      );
    const key = this.#readString(object);
    if (key === '__proto__') throw new NotPlainError('has the key __proto__, which is reserved');
    if (this.#keyTexts.size < CACHED_KEYS_MAX) {
      this.#c.Py_IncRef(object);
      this.#keyTexts.set(object, key);
    }
    return key;
  }

  #newKey(key: string): number {
    let object = this.#keyObjects.get(key);
    if (object === undefined) {
      object = this.#newString(key);
      if (this.#keyObjects.size === CACHED_KEYS_MAX) return object;
      this.#keyObjects.set(key, object);
    }
    this.#c.Py_IncRef(object);
    return object;
  }

  #readString(object: number): string {
    const start = this.#c.PyUnicode_AsUTF8AndSize(object, this.#out);
    if (start === 0) throw new NotPlainError('is a str that UTF-8 cannot encode');
    const { bytes } = this.#python;
    const sizeBytes = bytes.readUInt32LE(this.#out);
    this.#spend(sizeBytes);
    return bytes.toString('utf8', start, start + sizeBytes);
  }

  #newString(text: string): number {
    const start = allocated(this.#c.malloc(Buffer.byteLength(text)));
    const object = this.#c.PyUnicode_FromStringAndSize(
      start,
      this.#python.bytes.write(text, start),
    );
    this.#c.free(start);
    return allocated(object);
  }

  #typeNameOf(object: number): string {
    return this.#readString(this.#c.PyType_GetName(this.#python.typeOf(object)));
  }

  #spend(sizeBytes: number): void {
    this.#bytesLeft -= sizeBytes;
    if (this.#bytesLeft >= 0) return;
    const limit = `${EVENT_BYTES_MAX / 2 ** 20} MB`;
    // Python may catch the first error and go on, but it cannot catch this one.
    if (this.#isOnReserve) throw new NodeProcessError('memory', `more than ${limit} of output`);
    [this.#bytesLeft, this.#isOnReserve] = [RESERVE_BYTES, true];
    throw new NotPlainError(`takes this event's output over ${limit}`);
  }
}

function allocated(address: number): number {
  if (address === 0) throw new RangeError('Python is out of memory');
  return address;
}
