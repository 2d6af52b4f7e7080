/**
 * Converts between the two ways to record an operation. A program records an input such as `{ kind:
 * 'put', key, value }` and an output. A file of Jepsen has a function, a key and two values.
 */
import type { History, Operation } from '../history.ts';
import { badField } from '../validate.ts';
import { FieldTypoChecker } from './field-names.ts';
import { HistoryError } from './form.ts';
import { operationOf } from './reader.ts';
import type { RawOperation } from './recording.ts';

/** Converts a program's operations to raw ones, with their 1-based positions as line numbers. */
export function asVerbatim(history: History): RawOperation[] {
  return history.map(({ client, input, output, outcome, callAt, returnAt }, i) => {
    const span = { client, outcome, callAt, returnAt };
    return { ...span, line: i + 1, f: '', asked: input, answered: output, isVerbatim: true };
  });
}

/**
 * Converts an operation for a custom model. One from a file gets the input `{ kind, key, value }`.
 */
export function asOperation(raw: RawOperation): Operation {
  const { f: kind, key, asked: value, answered, isVerbatim } = raw;
  const input = isVerbatim ? value : { kind, key, value };
  return operationOf(raw, input, raw.outcome === 'ok' ? answered : undefined);
}

const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null;

/** The operations for a built-in model. @throws {HistoryError} */
export function unpacked(history: readonly RawOperation[]): readonly RawOperation[] {
  if (!history.some(({ isVerbatim }) => isVerbatim)) return history;
  const storesObjects = history.some(
    ({ asked }) => isObject(asked) && (isObject(asked.value) || isObject(asked.to)),
  );
  const fieldNames = new FieldTypoChecker(['key', 'value', 'amount']);
  return history.map((raw) => {
    if (!raw.isVerbatim) return raw;
    const { isVerbatim: _, asked: input, answered: output, ...rest } = raw;
    const common = { ...rest, isUnpacked: true } as const;
    if (Array.isArray(input)) return { ...common, f: 'txn', asked: input, answered: output };
    const { kind: f, key, value, by, from, to, amount } = Object(input);
    if (typeof f !== 'string')
      throw new HistoryError(raw.line, badField('input.kind', f, 'what was done, such as "get"'));
    fieldNames.check(Object(input), raw.line);
    let asked = by ?? (f === 'transfer' ? undefined : amount) ?? value;
    if (f === 'cas' && asked === undefined) asked = [from, to].filter((one) => one !== undefined);
    if (f === 'transfer') asked ??= { from, to, amount };
    return { ...common, f, key, asked, answered: storesObjects ? output : unwrapped(output) };
  });
}

/**
 * Unwraps outputs such as `{ value }`, so that a history recorded for a `Model` object also works
 * with the model's name.
 */
function unwrapped(output: unknown): unknown {
  const [name, ...others] = isObject(output) ? Object.keys(output) : [];
  const isWrapper = others.length === 0 && ['value', 'values', 'done'].includes(name ?? '');
  return isWrapper ? Object(output)[name!] : output;
}
