/**
 * Deep-copies plain data, and measures and hashes it on the way. It runs inside a realm, so that
 * the copy belongs to that realm and nodes never share an object.
 */
import { charCodeAt } from './binary-string.ts';

/** The size and hash of the value that was last copied. The host reads them. */
export const copyStats = { sizeBytes: 0, hash: 0 };

const DEPTH_MAX = 64;
/**
 * The limit for all array elements of a value. No message has as many, but a Proxy can claim any
 * length.
 */
const ITEMS_MAX = 2 ** 21;
const ObjectPrototype = Object.prototype;
const { getOwnPropertyDescriptor, getPrototypeOf, hasOwn } = Object;
const { isArray } = Array;
const { apply } = Reflect;

/**
 * The built-in getters for the type and length of a typed array, which own properties cannot
 * shadow.
 */
const TypedArrayPrototype = getPrototypeOf(Uint8Array.prototype);
const tagOf = getOwnPropertyDescriptor(TypedArrayPrototype, Symbol.toStringTag)
  ?.get as () => string;
const lengthOf = getOwnPropertyDescriptor(TypedArrayPrototype, 'length')?.get as () => number;
const BYTE_ARRAY_TAGS = ['Uint8Array', 'Int8Array', 'Uint8ClampedArray'];

let size = 0;
let hash = 0;
let itemCount = 0;

/** Thrown for a value that is not plain data. `describeNonPlain` then explains why. */
const NOT_PLAIN = { notPlain: true };

/** Returns a copy, or `undefined` and a size of -1 when the value is not plain data. */
export function copy(value: unknown): unknown {
  // A getter or a Proxy can begin another copy in the middle of this one.
  const outerSize = size;
  const outerHash = hash;
  const outerItemCount = itemCount;
  size = 0;
  hash = 17;
  itemCount = 0;
  try {
    const result = copyValue(value, 0);
    copyStats.sizeBytes = size;
    copyStats.hash = hash;
    return result;
  } catch {
    copyStats.sizeBytes = -1;
    copyStats.hash = 0;
    return undefined;
  } finally {
    size = outerSize;
    hash = outerHash;
    itemCount = outerItemCount;
  }
}

function addString(text: string): void {
  const { length } = text;
  size += length + 2;
  let h = Math.imul(hash ^ length, 0x01000193);
  for (let i = 0; i < length && i < 64; i++)
    h = Math.imul(h ^ charCodeAt.call(text, i), 0x01000193);
  hash = h;
}

function copyValue(value: unknown, depth: number): unknown {
  switch (typeof value) {
    case 'string':
      addString(value);
      return value;
    case 'number':
      size += 8;
      hash = Math.imul(hash ^ (value | 0) ^ ((value * 1024) | 0), 0x85ebca6b);
      return value;
    case 'boolean':
      size += 1;
      hash = Math.imul(hash ^ (value ? 3 : 5), 0x85ebca6b);
      return value;
    case 'undefined':
      return value;
    case 'object':
      return value === null ? copyNull() : copyObject(value, depth + 1);
    default:
      throw NOT_PLAIN;
  }
}

function copyNull(): null {
  size += 4;
  hash = Math.imul(hash ^ 7, 0x85ebca6b);
  return null;
}

function copyObject(value: object, depth: number): unknown {
  if (depth > DEPTH_MAX) throw NOT_PLAIN;
  if (isArray(value)) {
    const { length } = value;
    itemCount += length;
    if (itemCount > ITEMS_MAX) throw NOT_PLAIN;
    size += 2;
    hash = Math.imul(hash ^ length, 0x01000193);
    const result: unknown[] = [];
    for (let i = 0; i < length; i++) result.push(copyValue(value[i], depth));
    return result;
  }
  if (!isPlain(value)) {
    if (!isBytes(value)) throw NOT_PLAIN;
    const length = apply(lengthOf, value, []);
    size += length;
    hash = Math.imul(hash ^ length, 0x01000193);
    return new Uint8Array(value);
  }
  size += 2;
  const result: Record<string, unknown> = {};
  for (const key in value) {
    if (key === '__proto__') throw NOT_PLAIN;
    const member = (value as Record<string, unknown>)[key];
    if (member === undefined) continue;
    size += key.length + 3;
    result[key] = copyValue(member, depth);
  }
  return result;
}

/** Whether the value is an object literal, of this realm or another. */
function isPlain(value: object): boolean {
  const prototype = getPrototypeOf(value);
  if (prototype === ObjectPrototype || prototype === null) return true;
  return getPrototypeOf(prototype) === null && hasOwn(prototype, 'isPrototypeOf');
}

function isBytes(value: object): value is Uint8Array {
  return ArrayBuffer.isView(value) && BYTE_ARRAY_TAGS.includes(apply(tagOf, value, []));
}

/**
 * Whether an object has the same members as at the last call, and all of them are primitives.
 * `lastEntries` holds their names and values, alternating, and is updated.
 */
export function isUnchanged(value: unknown, lastEntries: unknown[]): boolean {
  if (typeof value !== 'object' || value === null || isArray(value)) {
    lastEntries.length = 0;
    return false;
  }
  let index = 0;
  let isSame = true;
  for (const name in value) {
    const member = (value as Record<string, unknown>)[name];
    const isMutable = typeof member === 'object' && member !== null;
    if (isMutable || lastEntries[index] !== name || !Object.is(lastEntries[index + 1], member)) {
      isSame = false;
      lastEntries[index] = name;
      lastEntries[index + 1] = member;
    }
    index += 2;
  }
  if (lastEntries.length === index) return isSame && index > 0;
  lastEntries.length = index;
  return false;
}

/** Describes the first part of a value that is not plain data, with its path. Never throws. */
export function describeNonPlain(value: unknown, path: string, depth = 0): string | undefined {
  try {
    if (typeof value === 'function') return `${path} is a function`;
    if (typeof value === 'symbol' || typeof value === 'bigint')
      return `${path} is a ${typeof value}`;
    if (typeof value !== 'object' || value === null) return undefined;
    if (depth > DEPTH_MAX)
      return `${path.slice(0, 40)}… is nested more than ${DEPTH_MAX} deep, or refers to itself`;
    if (isArray(value)) {
      if (value.length > ITEMS_MAX) return `${path} has ${value.length} items`;
      for (let i = 0; i < value.length; i++) {
        const reason = describeNonPlain(value[i], `${path}[${i}]`, depth + 1);
        if (reason !== undefined) return reason;
      }
      return undefined;
    }
    if (isBytes(value)) return undefined;
    if (!isPlain(value)) {
      const name = (value as { constructor?: { name?: unknown } }).constructor?.name;
      return `${path} is a ${typeof name === 'string' && name !== '' ? name : 'class instance'}`;
    }
    for (const key of Object.keys(value)) {
      if (key === '__proto__') return `${path} has a member called __proto__`;
      const reason = describeNonPlain(
        (value as Record<string, unknown>)[key],
        `${path}.${key}`,
        depth + 1,
      );
      if (reason !== undefined) return reason;
    }
    return undefined;
  } catch {
    return `${path} cannot be read`;
  }
}
