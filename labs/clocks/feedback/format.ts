/** Formats outputs for stories. A submission may put any value in them. */

import type { OutputFormattersOf } from 'faultlab';
import { formatVector, timeOfDay } from '../checks/format.ts';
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
