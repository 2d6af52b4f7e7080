/**
 * Values in recorded histories may be any JSON or EDN, with integers of any size. The checkers
 * compare with `===`, so everything but numbers, strings and booleans is interned.
 */
import { truncate } from '../text/truncate.ts';

/** An interned list, map or big integer, or nil where nil is an ordinary value. */
export class CompositeValue {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }

  toString(): string {
    return this.text;
  }

  /** The NUL prefix keeps this distinct from the JSON of an equal string. */
  toJSON(): string {
    return `\u0000${this.text}`;
  }
}

/** Interns values. Those from the same interner can be compared with `===`. */
export class ValueInterner {
  readonly #interned = new Map<string, CompositeValue>();

  /** Null stays null. */
  internNullable(value: unknown): unknown {
    return value === null || value === undefined ? null : this.intern(value);
  }

  intern(value: unknown): string | number | boolean | CompositeValue {
    if (isPrimitive(value) || value instanceof CompositeValue) return value;
    const text = canonicalJson(value);
    let interned = this.#interned.get(text);
    if (interned === undefined) {
      interned = new CompositeValue(text);
      this.#interned.set(text, interned);
    }
    return interned;
  }
}

export function isPrimitive(value: unknown): value is string | number | boolean {
  return typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean';
}

/** JSON with sorted keys, so that equal values give equal strings. */
export function canonicalJson(value: unknown): string {
  if (typeof value === 'string') return JSON.stringify(value);
  if (value === null || value === undefined) return 'null';
  if (Array.isArray(value)) return `[${value.map(canonicalJson).join(',')}]`;
  if (typeof value !== 'object' || value instanceof CompositeValue) return String(value);
  if (value instanceof Set) return `[${Array.from(value, canonicalJson).sort().join(',')}]`;
  if (value instanceof Date) return JSON.stringify(value);
  const entries = entriesOf(value).map(
    ([key, entryValue]) => `${JSON.stringify(key)}:${canonicalJson(entryValue)}`,
  );
  return `{${entries.sort().join(',')}}`;
}

/** The entries of a `Map` or an object, with their keys as strings. */
export function entriesOf(value: object): [string, unknown][] {
  if (!(value instanceof Map)) return Object.entries(value);
  return Array.from(value, ([key, entryValue]) => [
    typeof key === 'string' ? key : canonicalJson(key),
    entryValue,
  ]);
}

const DEPTH_SHOWN_MAX = 8;

/** Formats any value for a message: as JSON, also if it has a bigint, a `Map` or a `Set`. */
export function formatJson(value: unknown, ancestors: readonly object[] = []): string {
  if (value === undefined) return 'nothing';
  if (typeof value === 'string' || value instanceof Date) return JSON.stringify(value);
  if (typeof value === 'function') return 'a function';
  if (value === null || typeof value !== 'object' || value instanceof CompositeValue)
    return String(value);
  if (ancestors.includes(value) || ancestors.length > DEPTH_SHOWN_MAX) return '…';
  const path = [...ancestors, value];
  if (Array.isArray(value) || value instanceof Set)
    return `[${Array.from(value, (item) => formatJson(item ?? null, path)).join(',')}]`;
  const entries = entriesOf(value)
    .filter(([, entryValue]) => entryValue !== undefined)
    .map(([key, entryValue]) => `${JSON.stringify(key)}:${formatJson(entryValue, path)}`);
  return `{${entries.join(',')}}`;
}

/** Formats a value of any size for an error message. */
export const formatTruncated = (value: unknown) => truncate(formatJson(value), 60);
