/** Values as TLA+ writes them. */
import {
  FunctionValue,
  LazyFunction,
  LazySet,
  ModelValue,
  SetValue,
  StringValue,
  type Value,
} from './value.ts';

/** Longer texts are cut in errors, where the beginning says enough. */
const LENGTH_MAX = 400;

export function format(value: Value | undefined): string {
  const text = formatWhole(value);
  return text.length <= LENGTH_MAX ? text : `${text.slice(0, LENGTH_MAX)}…`;
}

export function formatWhole(value: Value | undefined): string {
  if (value === undefined) return 'nothing';
  if (typeof value === 'number') return `${value}`;
  if (typeof value === 'boolean') return value ? 'TRUE' : 'FALSE';
  if (value instanceof StringValue) return quoted(value.text);
  if (value instanceof ModelValue) return value.name;
  if (value instanceof SetValue) return `{${value.items.map(formatWhole).join(', ')}}`;
  if (value instanceof LazySet)
    return value.size <= 64 ? formatWhole(value.list()) : value.toString();
  if (value instanceof LazyFunction) {
    const { set } = value;
    if (set instanceof LazySet && set.size > 64) return `a function on ${format(set)}`;
    return formatWhole(value.list());
  }
  if (value instanceof FunctionValue) return formatFunction(value);
  return 'an operator';
}

function formatFunction({ domain, values }: FunctionValue): string {
  if (domain.isSequence) return `<<${values.map(formatWhole).join(', ')}>>`;
  if (domain.isRecord && domain.keys.every((key) => /^\w+$/.test((key as StringValue).text)))
    return `[${domain.keys
      .map((key, i) => `${(key as StringValue).text} |-> ${formatWhole(values[i])}`)
      .join(', ')}]`;
  return `(${domain.keys
    .map((key, i) => `${formatWhole(key)} :> ${formatWhole(values[i])}`)
    .join(' @@ ')})`;
}

function quoted(text: string): string {
  return `"${text.replace(/["\\]/g, '\\$&').replace(/\n/g, '\\n').replace(/\t/g, '\\t')}"`;
}
