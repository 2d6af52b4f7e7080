/** Formats stamps and outputs for stories and evidence. A submission may put any value in them. */

import type { OutputFormattersOf } from 'faultlab';
import type { ClocksContract } from '../checks/types.ts';

const EVENT_PHRASES: Readonly<Record<string, string>> = {
  local: 'has an event',
  send: 'sends a message',
  receive: 'receives a message',
};

/** Formats a Lamport, vector or hybrid stamp: `time 4`, `{v1 2, v2 1}`, `00:00:01.204+3`. */
export function formatStamp(stamp: unknown): string {
  if (stamp === 'refused') return 'refused';
  if (typeof stamp !== 'object' || stamp === null) return String(stamp);
  const { time, wallMs, logical } = stamp as Record<string, number>;
  if (time !== undefined) return `time ${time}`;
  if (wallMs !== undefined) return `${timeOfDay(wallMs)}+${logical}`;
  return formatVector(stamp as Record<string, number>);
}

/** The number of vector entries that fit on a line. */
const ENTRIES_MAX = 5;

/** `{v1 2, v2 1}`. A long vector is cut down to `relevantNodes`, by default the first ones. */
export function formatVector(
  vector: Readonly<Record<string, number>>,
  relevantNodes: readonly string[] = Object.keys(vector),
): string {
  const nodes = Object.keys(vector);
  const isLong = nodes.length > ENTRIES_MAX;
  const visibleNodes = isLong ? [...new Set(relevantNodes)].slice(0, ENTRIES_MAX - 1) : nodes;
  const entries = visibleNodes.map((node) => `${node} ${vector[node] ?? 0}`);
  return `{${[...entries, ...(isLong ? ['…'] : [])].join(', ')}}`;
}

/** Formats milliseconds since 1970 as `00:00:01.204`. */
export function timeOfDay(ms: number): string {
  const date = new Date(ms);
  return Number.isNaN(date.getTime()) ? String(ms) : date.toISOString().slice(11, 23);
}

export const outputFormatters: OutputFormattersOf<ClocksContract> = {
  happened(value) {
    const { id, kind, stamp } = value ?? {};
    return `${EVENT_PHRASES[kind]}: ${id}, ${formatStamp(stamp)}`;
  },
  remembered: (value) => `still has ${formatStamp(value?.stamp)}`,
  sorted: () => 'has sorted all events',
  compared: () => 'has compared all events',
  ordered: () => 'has compared all events',
  burst: (value) => `had many events, the last ${formatStamp(value?.stamp)}`,
  notAscending: () => 'had an event with a stamp that is not above the one before',
  wants: () => 'asks for the mutex',
  enters: () => 'enters',
  leaves: () => 'leaves',
  broadcasts: (value) => `broadcasts "${value}"`,
  notDelivered: (value) => `has returned from the broadcast of "${value}"`,
  delivers(value) {
    const { text, from } = value ?? {};
    return `delivers "${text}" from ${from}`;
  },
  begins(value) {
    const { key, value: writtenValue } = value ?? {};
    return `begins to commit ${key}=${writtenValue}`;
  },
  commits: (value) => `has committed, at ${timeOfDay(Number(value?.at))}`,
  reads(value) {
    const { key, at } = value ?? {};
    return `reads ${key}${at === undefined ? '' : ` as of ${timeOfDay(at)}`}`;
  },
  sees(value) {
    const { version } = value ?? {};
    return `sees ${version?.value ?? 'nothing'}`;
  },
};
