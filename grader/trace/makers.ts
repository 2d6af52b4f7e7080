/** Builds the objects of frequent events from their parts, lazily, when a trace is read. */
import type { DiskRequest } from '../sim/disk-request.ts';
import type { WireMessage } from '../sim/network.ts';
import type { TraceEvent } from './event.ts';

/** The result of a node's `inspect()`. */
export type Fields = Readonly<Record<string, unknown>>;

export function sending(message: number, wire: WireMessage, cause: number | undefined): TraceEvent {
  return { kind: 'send', message, method: wire.method, wire, cause, stack: undefined };
}

export function delivering(message: number, wire: WireMessage, isCopy: boolean): TraceEvent {
  return { kind: 'deliver', message, method: wire.method, wire, isCopy };
}

export function usingDisk(
  request: DiskRequest,
  error: string,
  cause: number | undefined,
): TraceEvent {
  return { kind: 'disk', request, error, cause };
}

export function emitting(name: string, value: unknown, cause: number | undefined): TraceEvent {
  return { kind: 'emit', emitted: { name, value, inWords: false }, cause };
}

/** Builds the event of an output for which the lab has a formatter. */
export function emittingInWords(
  name: string,
  value: unknown,
  cause: number | undefined,
): TraceEvent {
  return { kind: 'emit', emitted: { name, value, inWords: true }, cause };
}

export function changing(before: Fields, now: Fields): TraceEvent {
  const changes: Record<string, unknown> = {};
  for (const field in now) if (!isSame(now[field], before[field])) changes[field] = now[field];
  return { kind: 'change', changes, before };
}

export function hasChanged(before: Fields, now: Fields): boolean {
  for (const field in now) if (!isSame(now[field], before[field])) return true;
  return false;
}

/** Compares plain data. Most fields of a state are primitives, which need no serialization. */
function isSame(one: unknown, other: unknown): boolean {
  if (Object.is(one, other)) return true;
  return typeof one === 'object' && JSON.stringify(one) === JSON.stringify(other);
}
