/**
 * The `console` of a node, which writes lines into the trace. Primitives and format specifiers read
 * as in Node. Objects are written in one line as JSON, like all values in a trace, but with what
 * JSON would lose: `NaN`, `undefined`, bigints, maps and sets. This file runs inside the realm.
 */

const LINE_CHARS_MAX = 2000;

export function createConsole(log: (...values: unknown[]) => void) {
  const group = (...labels: unknown[]) => {
    if (labels.length > 0) log(...labels);
  };
  const logFirst = (value: unknown) => log(value);
  return {
    log,
    info: log,
    debug: log,
    warn: log,
    error: log,
    trace: log,
    dirxml: log,
    dir: logFirst,
    table: logFirst,
    group,
    groupCollapsed: group,
    groupEnd() {},
    assert(condition: unknown, ...values: unknown[]) {
      if (condition) return;
      log(values.length === 0 ? 'Assertion failed' : `Assertion failed: ${formatLogLine(values)}`);
    },
  };
}

/** Formats the arguments of `console.log`. Never throws. */
export function formatLogLine(values: readonly unknown[]): string {
  const [first, ...rest] = values;
  if (values.length === 0) return '';
  let text =
    typeof first === 'string' && rest.length > 0
      ? substituteSpecifiers(first, rest)
      : formatArgument(first);
  for (const value of rest) {
    if (text.length > LINE_CHARS_MAX) break;
    text += ` ${formatArgument(value)}`;
  }
  return text.length > LINE_CHARS_MAX ? `${text.slice(0, LINE_CHARS_MAX)} …` : text;
}

const formatArgument = (value: unknown) => tryFormat(asText, value);

const asText = (value: unknown) => (typeof value === 'string' ? value : inspect(value));

/** A getter, a `toJSON` or a Proxy of the submission may throw. */
function tryFormat(format: (value: unknown) => string, value: unknown): string {
  try {
    return format(value);
  } catch {
    return '(unprintable)';
  }
}

const numberFormatter = (convert: (value: unknown) => number) => (value: unknown) =>
  typeof value === 'symbol' ? 'NaN' : inspect(convert(value));

const withBigintSupport = (format: (value: unknown) => string) => (value: unknown) =>
  typeof value === 'bigint' ? inspect(value) : format(value);

const SPECIFIERS: Readonly<Record<string, (value: unknown) => string>> = {
  '%s': asText,
  '%d': withBigintSupport(numberFormatter(Number)),
  // biome-ignore lint/correctness/useParseIntRadix: Node reads `0x10` as 16.
  '%i': withBigintSupport(numberFormatter((value) => Number.parseInt(String(value)))),
  '%f': numberFormatter((value) => Number.parseFloat(String(value))),
  '%j': (value) => `${JSON.stringify(value)}`,
  '%o': inspect,
  '%O': inspect,
  '%c': () => '',
};

/** Replaces the specifiers of a format string, and removes the values that they use. */
function substituteSpecifiers(format: string, values: unknown[]): string {
  return format.replace(/%./gs, (specifier) => {
    if (specifier === '%%') return '%';
    const formatValue = SPECIFIERS[specifier];
    if (formatValue === undefined || values.length === 0) return specifier;
    return tryFormat(formatValue, values.shift());
  });
}

function inspect(root: unknown): string {
  const ancestors = new Set<object>();
  // Each item takes a character or more, so further ones would be cut off anyway.
  let itemsLeft = LINE_CHARS_MAX;

  function join<T>(items: Iterable<T>, format: (item: T) => string): string {
    let text = '';
    for (const item of items) {
      if (itemsLeft-- <= 0) break;
      text += `,${format(item)}`;
    }
    return text.slice(1);
  }

  function formatValue(value: unknown): string {
    if (typeof value !== 'object' || value === null) return formatPrimitive(value);
    if (ancestors.has(value)) return '[Circular]';
    ancestors.add(value);
    const text = formatObject(value);
    ancestors.delete(value);
    return text;
  }

  function formatObject(value: object): string {
    if (Array.isArray(value)) return `[${join(value, formatValue)}]`;
    if (value instanceof Error || value instanceof RegExp) return String(value);
    if (value instanceof Map) return `Map [${join(value, formatValue)}]`;
    if (value instanceof Set) return `Set [${join(value, formatValue)}]`;
    if (isTypedArray(value)) return `${value[Symbol.toStringTag]} [${join(value, formatValue)}]`;
    if ('toJSON' in value && typeof value.toJSON === 'function') return formatValue(value.toJSON());
    const formatMember = (key: string) =>
      `${JSON.stringify(key)}:${formatValue(Reflect.get(value, key))}`;
    return `{${join(Object.keys(value), formatMember)}}`;
  }

  return formatValue(root);
}

const isTypedArray = (value: object): value is Uint8Array =>
  ArrayBuffer.isView(value) && !(value instanceof DataView);

function formatPrimitive(value: unknown): string {
  if (typeof value === 'string') return JSON.stringify(value.slice(0, LINE_CHARS_MAX));
  if (typeof value === 'bigint') return `${value}n`;
  if (typeof value === 'function')
    return value.name === '' ? '[Function (anonymous)]' : `[Function: ${value.name}]`;
  return Object.is(value, -0) ? '-0' : String(value);
}
