/**
 * Shortens rows and contexts for a diagnosis. No digit of a number is dropped, because any number
 * may be part of a dot, and two dots that differ must not look the same.
 */
import { formatText, tagOf } from '../checks/texts.ts';

const DAY_MS = 86_400_000;

/**
 * Formats a row: fields sorted, records in lists without field names, and wall-clock times as
 * seconds since the start of the run.
 */
export function formatRow(value: unknown, epochMs: number): string {
  const format = (item: unknown) => formatRow(item, epochMs);
  if (typeof value === 'number') return formatNumber(value, epochMs);
  if (typeof value === 'string') return formatString(value);
  if (typeof value !== 'object' || value === null) return String(value);
  if (Array.isArray(value)) {
    const fieldsOf = (item: unknown) =>
      typeof item === 'object' && item ? Object.values(item) : [item];
    return `[${value.map((item) => fieldsOf(item).map(format).join(' ')).join(', ')}]`;
  }
  const fields = Object.entries(value).map(([field, item]) => `${field}: ${format(item)}`);
  return `{${fields.sort().join(', ')}}`;
}

/** Formats a context like a row if it is JSON, so that its dots can be compared with a row's. */
export function formatContext(context: string, epochMs: number): string {
  try {
    return formatRow(JSON.parse(context), epochMs);
  } catch {
    return context;
  }
}

function formatNumber(value: number, epochMs: number): string {
  const isTime = Number.isInteger(value) && Math.abs(value - epochMs) < DAY_MS;
  return isTime ? `${((value - Math.floor(epochMs)) / 1000).toFixed(3)}s` : String(value);
}

/**
 * Only keys and values with special characters or padding are shortened. Any other string may hold
 * a dot.
 */
const formatString = (text: string) =>
  text === '' || text.startsWith(`${tagOf(text)} `) ? formatText(text) : text;
