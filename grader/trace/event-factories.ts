/** Builds the objects of frequent events from their parts, lazily, when a trace is read. */
import type { DiskRequest } from '../sim/disk-request.ts';
import type { WireMessage } from '../sim/network.ts';
import type { TraceEvent } from './event.ts';

/** The result of a node's `inspect()`. */
export type StateFields = Readonly<Record<string, unknown>>;

export function sendEvent(
  message: number,
  wire: WireMessage,
  cause: number | undefined,
): TraceEvent {
  return { kind: 'send', message, method: wire.method, wire, cause };
}

export function deliverEvent(message: number, wire: WireMessage, isCopy: boolean): TraceEvent {
  return { kind: 'deliver', message, method: wire.method, wire, isCopy };
}

export function diskEvent(
  request: DiskRequest,
  error: string,
  cause: number | undefined,
): TraceEvent {
  return { kind: 'disk', request, error, cause };
}

export function emitEvent(name: string, value: unknown, cause: number | undefined): TraceEvent {
  return { kind: 'emit', emitted: { name, value, inWords: false }, cause };
}

/** Builds the event of an output for which the lab has a formatter. */
export function formattedEmitEvent(
  name: string,
  value: unknown,
  cause: number | undefined,
): TraceEvent {
  return { kind: 'emit', emitted: { name, value, inWords: true }, cause };
}

export function changeEvent(before: StateFields, after: StateFields): TraceEvent {
  const changes: Record<string, unknown> = {};
  for (const field in after)
    if (!isSame(after[field], before[field])) changes[field] = after[field];
  // JSON would drop undefined.
  const removed = Object.keys(before).filter((field) => isRemoved(before[field], after[field]));
  for (const field of removed) changes[field] = null;
  return { kind: 'change', changes, before, ...(removed.length > 0 && { removed }) };
}

export function hasChanged(before: StateFields, after: StateFields): boolean {
  for (const field in after) if (!isSame(after[field], before[field])) return true;
  for (const field in before) if (isRemoved(before[field], after[field])) return true;
  return false;
}

const isRemoved = (before: unknown, after: unknown) =>
  after === undefined && before !== undefined && before !== null;

/** Compares plain data. Most fields of a state are primitives, which need no serialization. */
function isSame(a: unknown, b: unknown): boolean {
  if (Object.is(a, b)) return true;
  return typeof a === 'object' && JSON.stringify(a) === JSON.stringify(b);
}
