/**
 * Turns the times of a history into numbers. A double cannot hold nanoseconds since 1970, so
 * bigints and dates become offsets from the first timestamp.
 */

/** A time as a program records it. A string is a date in ISO 8601, in UTC unless it has a zone. */
export type Time = number | bigint | Date | string;

const ISO_TIME = /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d:\d\d)(?:[.,](\d+))?\s?(Z|[-+]\d\d:?\d\d)?$/i;
const NANOSECONDS_PER_MS = 1e6;

type Origin =
  | { readonly type: 'number' }
  | { readonly type: 'bigint'; readonly first: bigint }
  | { readonly type: 'date'; readonly firstMs: number };

export class TimestampParser {
  #origin: Origin | undefined;

  /** Describes what `read` currently accepts, for error messages. */
  get expectedFormat(): string {
    if (this.#origin === undefined) return 'a number, or a date such as "2026-01-31T12:00:00.5Z"';
    return this.#origin.type === 'date' ? 'a date, like the first time' : 'a number';
  }

  /** Returns undefined if the value is not a time, or not of the same kind as the first. */
  read(value: unknown): number | undefined {
    if (typeof value === 'number' || typeof value === 'bigint') return this.#readNumber(value);
    const date = dateOf(value);
    if (date === undefined) return undefined;
    this.#origin ??= { type: 'date', firstMs: date.ms };
    if (this.#origin.type !== 'date') return undefined;
    return (date.ms - this.#origin.firstMs) * NANOSECONDS_PER_MS + date.nanoseconds;
  }

  /** Formats a result of `read` as it was recorded. Dates show only the time of day, in UTC. */
  readonly format = (time: number): string => {
    const origin = this.#origin;
    if (origin?.type === 'bigint') return `${origin.first + BigInt(Math.round(time))}`;
    if (origin?.type !== 'date') return `${time}`;
    const ms = origin.firstMs + Math.floor(time / NANOSECONDS_PER_MS);
    return new Date(ms).toISOString().slice('2026-01-31T'.length, -1);
  };

  #readNumber(value: number | bigint): number | undefined {
    if (Number.isNaN(value)) return undefined;
    this.#origin ??=
      typeof value === 'bigint' ? { type: 'bigint', first: value } : { type: 'number' };
    const origin = this.#origin;
    if (origin.type !== 'bigint') return origin.type === 'number' ? Number(value) : undefined;
    const isInteger = typeof value === 'bigint' || Number.isInteger(value);
    return isInteger ? Number(BigInt(value) - origin.first) : undefined;
  }
}

function dateOf(value: unknown): { readonly ms: number; readonly nanoseconds: number } | undefined {
  const [, day, time, fraction = '', zone = 'Z'] =
    (typeof value === 'string' && ISO_TIME.exec(value)) || [];
  const ms = value instanceof Date ? value.getTime() : Date.parse(`${day}T${time}${zone}`);
  const nanoseconds = Number(fraction.slice(0, 9).padEnd(9, '0'));
  return Number.isNaN(ms) ? undefined : { ms, nanoseconds };
}
