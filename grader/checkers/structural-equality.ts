/**
 * Compares arbitrary JavaScript values by structure. A search merges states that have the same key,
 * so a key must never hide a difference that a model could observe: JSON would make every `Map`
 * equal. What cannot be inspected, such as a function or an object with private fields, is equal
 * only to itself. That can slow a search down, but cannot change its verdict.
 */
import { CompositeValue } from './value.ts';

/** Equal keys mean equal values, down to the order of properties and of a `Map` or `Set`. */
export const structuralKey = (value: unknown): string => keyOf(value, 'ordered', []);

/** Like `structuralKey`, but the order of properties and of a `Map` or `Set` does not count. */
export const contentKey = (value: unknown): string => keyOf(value, 'unordered', []);

/** Whether two values have the same content. */
export function isSameValue(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (typeof a !== 'object' || typeof b !== 'object') return Object.is(a, b);
  return contentKey(a) === contentKey(b);
}

type Order = 'ordered' | 'unordered';

function keyOf(value: unknown, order: Order, ancestors: object[]): string {
  switch (typeof value) {
    case 'string':
      return `${value.length}"${value}`;
    case 'bigint':
      return `${value}n`;
    case 'symbol':
    case 'function':
      return identityOf(value);
    case 'object': {
      if (value === null) return 'null';
      if (value instanceof CompositeValue) return `${value.text.length}'${value.text}`;
      const depth = ancestors.indexOf(value);
      if (depth !== -1) return `^${depth}`;
      ancestors.push(value);
      const key = objectKeyOf(value, order, ancestors);
      ancestors.pop();
      return key;
    }
    default:
      return `${value}`;
  }
}

function objectKeyOf(value: object, order: Order, ancestors: object[]): string {
  const prototype: object | null = Object.getPrototypeOf(value);
  if (prototype === Object.prototype || prototype === null) {
    return `{${propertiesKeyOf(value, Object.keys(value), order, ancestors)}}`;
  }
  const keyOfItem = (item: unknown) => keyOf(item, order, ancestors);
  if (Array.isArray(value)) return `[${value.map(keyOfItem).join()}]`;
  if (hasPrivateFields(prototype)) return identityOf(value);
  const join = (parts: string[]) => (order === 'ordered' ? parts : parts.sort()).join();
  const kind = identityOf(prototype);
  if (ArrayBuffer.isView(value))
    return `${kind}(${new Uint8Array(value.buffer, value.byteOffset, value.byteLength).join()})`;
  const properties = propertiesKeyOf(value, Reflect.ownKeys(value), order, ancestors);
  if (value instanceof Map || value instanceof Set)
    return `${kind}(${join(Array.from(value as Iterable<unknown>, keyOfItem))}){${properties}}`;
  if (value instanceof Date) return `${kind}(${value.getTime()})`;
  // Built-in objects such as a WeakMap or a RegExp keep their state in internal slots.
  const isOrdinary = Object.prototype.toString.call(value) === '[object Object]';
  return isOrdinary && properties !== '' ? `${kind}{${properties}}` : identityOf(value);
}

function propertiesKeyOf(
  value: object,
  names: readonly (string | symbol)[],
  order: Order,
  ancestors: object[],
): string {
  const parts = names.map(
    (name) =>
      `${keyOf(name, order, ancestors)}:${keyOf(Reflect.get(value, name), order, ancestors)}`,
  );
  return (order === 'ordered' ? parts : parts.sort()).join();
}

/** Private fields, as written or as TypeScript, esbuild and Babel compile them. */
const PRIVATE_FIELD = /\.#|__(?:classP|p)rivate|_classPrivate/;
const privateFieldsCache = new WeakMap<object, boolean>();

/** Whether instances of a class have private fields. Only its source can tell. */
function hasPrivateFields(prototype: object | null): boolean {
  if (prototype === null) return false;
  let result = privateFieldsCache.get(prototype);
  if (result === undefined) {
    result =
      PRIVATE_FIELD.test(String(prototype.constructor)) ||
      hasPrivateFields(Object.getPrototypeOf(prototype));
    privateFieldsCache.set(prototype, result);
  }
  return result;
}

const objectIds = new WeakMap<object, number>();
const symbolIds = new Map<symbol, number>();
let lastId = 0;

function identityOf(value: object | symbol): string {
  let id = typeof value === 'symbol' ? symbolIds.get(value) : objectIds.get(value);
  if (id === undefined) {
    id = ++lastId;
    if (typeof value === 'symbol') symbolIds.set(value, id);
    else objectIds.set(value, id);
  }
  return `@${id}`;
}
