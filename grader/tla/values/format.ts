/**
 * Formats values in TLA+ syntax. Objects format themselves, so this module does not depend on the
 * value classes, and they can use it in their error messages.
 */

type Formattable = boolean | number | { format(): string };

/** Error messages truncate longer values. */
const LENGTH_MAX = 400;

/** Formats a value for a message, truncated to a readable length. */
export function format(value: Formattable | undefined): string {
  const text = formatUntruncated(value);
  return text.length <= LENGTH_MAX ? text : `${text.slice(0, LENGTH_MAX)}…`;
}

/** Formats a value without truncating it. */
export function formatUntruncated(value: Formattable | undefined): string {
  if (value === undefined) return 'nothing';
  if (typeof value === 'number') return `${value}`;
  if (typeof value === 'boolean') return value ? 'TRUE' : 'FALSE';
  // Generated code represents operators as JavaScript functions.
  return typeof value?.format === 'function' ? value.format() : 'an operator';
}
