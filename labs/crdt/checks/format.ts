/** Formats values and operations for evidence and stories. */

import type { TypeName } from '../contract.ts';

/**
 * Formats a replica's value, such as `{mori, belu}`, `{mori: belu1}` or `7`. It accepts any value,
 * because a submission may return anything.
 */
export function formatValue(type: TypeName, replicaValue: unknown): string {
  if (type === 'register') {
    const { value, all } = (replicaValue ?? {}) as { value?: unknown; all?: unknown };
    return `${formatPlain(value)}, of ${formatList(all)}`;
  }
  return type === 'set' ? formatList(replicaValue) : formatPlain(replicaValue);
}

/** Without this, a letter with a combining accent looks the same as the accented letter. */
const escapeCombiningMarks = (text: string) =>
  text.replace(/[\u0300-\u036f]/g, (mark) => `\\u0${mark.charCodeAt(0).toString(16)}`);

/** Quotes a string, with escapes for line breaks, combining marks and halves of an emoji. */
export const quote = (text = '') => escapeCombiningMarks(JSON.stringify(text));

/** Quotes any string that is not a plain word, so that its boundaries are visible. */
export const quoteIfNeeded = (text: string) => (/^[a-z]\w*$/i.test(text) ? text : quote(text));

function formatPlain(value: unknown): string {
  if (typeof value === 'string') return quoteIfNeeded(value);
  if (typeof value !== 'object' || value === null) return String(value);
  if (Array.isArray(value)) return `[${value.map(formatPlain).join(', ')}]`;
  const members = Object.entries(value).map((entry) => entry.map(formatPlain).join(': '));
  return `{${members.join(', ')}}`;
}

const formatList = (list: unknown) =>
  Array.isArray(list) ? `{${list.map(formatPlain).join(', ')}}` : formatPlain(list);

interface Operation {
  readonly type: TypeName;
  readonly method: string;
  readonly args: readonly (string | number)[];
  readonly answer?: unknown;
}

/** A phrase that follows the name of a replica: `adds mori`. */
export function describeOperation({ type, method, args, answer }: Operation): string {
  const [first, second] = args.map(formatPlain);
  if (type === 'names') return `is asked for ${first} by ${second}: ${formatPlain(answer)}`;
  if (method === 'set') return `sets ${first} to ${second}`;
  if (method === 'clear') return 'clears the set';
  return `${method}s ${first}`;
}
