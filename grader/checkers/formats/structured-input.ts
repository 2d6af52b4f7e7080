/**
 * Converts between the two ways to record an operation. A program records an input such as `{ kind:
 * 'put', key, value }` and an output. A file of Jepsen has a function, a key and two values.
 */
import type { History, Operation } from '../history.ts';
import { invalidFieldMessage } from '../validate.ts';
import { FieldTypoChecker } from './field-names.ts';
import { HistoryError } from './parser.ts';
import { operationOf } from './reader.ts';
import type { RawOperation } from './recording.ts';

/** Converts a program's operations to raw ones, with their 1-based positions as line numbers. */
export function toRawOperations(history: History): RawOperation[] {
  return history.map(({ client, input, output, outcome, callAt, returnAt }, i) => {
    const span = { client, outcome, callAt, returnAt };
    return {
      ...span,
      line: i + 1,
      f: '',
      argument: input,
      result: output,
      hasStructuredInput: true,
    };
  });
}

/**
 * Converts an operation for a custom model. One from a file gets the input `{ kind, key, value }`.
 */
export function asOperation(raw: RawOperation): Operation {
  const { f: kind, key, argument: value, result, hasStructuredInput } = raw;
  const input = hasStructuredInput ? value : { kind, key, value };
  return operationOf(raw, input, raw.outcome === 'ok' ? result : undefined);
}

const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null;

/** Flattens structured inputs into the fields that built-in models read. @throws {HistoryError} */
export function flattenInputs(history: readonly RawOperation[]): readonly RawOperation[] {
  if (!history.some(({ hasStructuredInput }) => hasStructuredInput)) return history;
  const storesObjects = history.some(
    ({ argument }) => isObject(argument) && (isObject(argument.value) || isObject(argument.to)),
  );
  const typoChecker = new FieldTypoChecker(['key', 'value', 'amount']);
  return history.map((raw) => {
    if (!raw.hasStructuredInput) return raw;
    const { hasStructuredInput: _, argument: input, result: output, ...rest } = raw;
    const common = { ...rest, isFlattened: true } as const;
    if (Array.isArray(input)) return { ...common, f: 'txn', argument: input, result: output };
    const { kind: f, key, value, by, from, to, amount } = Object(input);
    if (typeof f !== 'string')
      throw new HistoryError(
        raw.line,
        invalidFieldMessage('input.kind', f, 'what was done, such as "get"'),
      );
    typoChecker.check(Object(input), raw.line);
    let argument = by ?? (f === 'transfer' ? undefined : amount) ?? value;
    if (f === 'cas' && argument === undefined)
      argument = [from, to].filter((operand) => operand !== undefined);
    if (f === 'transfer') argument ??= { from, to, amount };
    return { ...common, f, key, argument, result: storesObjects ? output : unwrapOutput(output) };
  });
}

/**
 * Unwraps outputs such as `{ value }`, so that a history recorded for a `Model` object also works
 * with the model's name.
 */
function unwrapOutput(output: unknown): unknown {
  const [name, ...others] = isObject(output) ? Object.keys(output) : [];
  const isWrapper = others.length === 0 && ['value', 'values', 'done'].includes(name ?? '');
  return isWrapper ? Object(output)[name!] : output;
}
