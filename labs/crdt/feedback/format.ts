/** Formats values, outputs and messages for traces, stories and evidence. */

import type { MessageFormattersOf, OutputFormattersOf } from 'faultlab';
import type { CrdtContract } from '../checks/types.ts';
import type { TypeName } from '../contract.ts';

/**
 * Formats a replica's value, such as `{mori, belu}`, `{mori: belu1}` or `7`. It accepts any value,
 * because a submission may return anything.
 */
export function formatValue(type: TypeName, shows: unknown): string {
  if (type === 'register') {
    const { value, all } = (shows ?? {}) as { value?: unknown; all?: unknown };
    return `${formatPlain(value)}, of ${formatList(all)}`;
  }
  return type === 'set' ? formatList(shows) : formatPlain(shows);
}

const formatPlain = (value: unknown): string => {
  if (typeof value === 'string') return value;
  return (JSON.stringify(value) ?? 'undefined').replaceAll('"', '').replaceAll(/([:,])/g, '$1 ');
};

const formatList = (list: unknown) =>
  Array.isArray(list) ? `{${list.map(String).join(', ')}}` : formatPlain(list);

interface Operation {
  readonly type: TypeName;
  readonly method: string;
  readonly args: readonly (string | number)[];
  readonly answer?: unknown;
}

/** A phrase that follows the name of a replica: `adds mori`. */
export function describeOperation({
  type,
  method,
  args: [first, second],
  answer,
}: Operation): string {
  if (type === 'names') return `is asked for ${first} by ${second}: ${formatPlain(answer)}`;
  if (method === 'set') return `sets ${first} to ${second}`;
  if (method === 'clear') return 'clears the set';
  return `${method === 'do' ? 'does' : `${method}s`} ${first}`;
}

export const outputFormatters: OutputFormattersOf<CrdtContract> = {
  did(value) {
    const report = value;
    return `${describeOperation(report)}; shows ${formatValue(report.type, report.shows)}`;
  },
  merged(value) {
    const { from, type, shows } = value;
    return `merges the ${type} of ${from}; shows ${formatValue(type, shows)}`;
  },
  lost(value) {
    const { name, account } = value;
    return `tells ${account} that it has lost ${name}`;
  },
  delivers: (value) => `delivers ${value}`,
  edits(value) {
    const { at, text, count, shows } = value;
    return `${text === undefined ? `deletes ${count}` : `types "${text}"`} at ${at}; shows "${shows}"`;
  },
  applies: (value) => `hears of an edit; shows "${value.shows}"`,
};

export const messageFormatters: MessageFormattersOf<CrdtContract> = {
  state: ({ kind, args }) => (kind === 'reply' ? '' : `the ${args.type}`),
  edits: ({ kind, args }) => (kind === 'reply' ? '' : `${args.edits.length} edits`),
};
