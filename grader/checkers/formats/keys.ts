/**
 * Extracts the keys from a multi-key history. `jepsen.independent` and Maelstrom put the key into
 * the value: `:read [7 nil]`, `:write [7 1]`, `:cas [7 [1 2]]` or `:cas [7 1 2]`. A read invoked
 * with a pair identifies this format, because reads otherwise take no argument.
 */
import { canonicalJson, formatTruncated, ValueInterner } from '../value.ts';
import { HistoryError } from './parser.ts';
import { NULLARY_FUNCTIONS, type RawOperation } from './recording.ts';

const isPair = (value: unknown): value is [unknown, unknown] =>
  Array.isArray(value) && value.length === 2;

/** `[key, from, to]` as `[key, [from, to]]`. */
const nestCasArguments = (f: string, value: unknown) =>
  f === 'cas' && Array.isArray(value) && value.length === 3 ? [value[0], value.slice(1)] : value;

/** Moves keys from the values into `key`. @throws {HistoryError} if only some values have one */
export function extractKeys(operations: readonly RawOperation[]): void {
  if (operations.some(({ f, key }) => f === 'txn' || key !== undefined)) return;
  const first = operations.find(hasKey);
  if (first === undefined) return;
  const example = `${formatTruncated(first.argument)} of line ${first.line}`;
  for (const operation of operations) extractKey(operation, example);
}

function hasKey({ f, argument }: RawOperation): boolean {
  const pair = nestCasArguments(f, argument);
  if (!isPair(pair)) return false;
  const [key, value] = pair;
  return NULLARY_FUNCTIONS.includes(f)
    ? value === null
    : f === 'cas' && isPair(value) && !isPair(key);
}

function extractKey(operation: RawOperation, example: string): void {
  const { f, outcome, line } = operation;
  const [argument, result] = [
    nestCasArguments(f, operation.argument),
    nestCasArguments(f, operation.result),
  ];
  const missingKeyError = (value: unknown) =>
    new HistoryError(line, `${f} ${formatTruncated(value)} has no key, unlike ${example}`);
  if (!isPair(argument) || (f === 'cas' && !isPair(argument[1]))) throw missingKeyError(argument);
  [operation.key, operation.argument] = argument;
  const isResultWithoutKey = result === undefined || (f === 'cas' && typeof result === 'boolean');
  if (outcome !== 'ok' || isResultWithoutKey) return;
  if (!isPair(result)) throw missingKeyError(result);
  if (result[0] !== argument[0] && canonicalJson(result[0]) !== canonicalJson(argument[0])) {
    const problem = `${f} ${formatTruncated(argument)} was answered for another key, with ${formatTruncated(result)}`;
    throw new HistoryError(line, problem);
  }
  operation.result = result[1];
}

/** Gives distinct names to keys, which may be any values. */
export class KeyNames {
  readonly #names = new Map<unknown, string>();
  readonly #composites = new ValueInterner();
  readonly #usedNames = new Set<string>();

  nameOf(key: unknown): string {
    if (key === undefined) return '';
    const interned = this.#composites.intern(key);
    let name = this.#names.get(interned);
    if (name === undefined) {
      name = typeof key === 'string' ? key : canonicalJson(key);
      // The number 1 and the string "1", for example, need different names.
      while (this.#usedNames.has(name)) name = `${name}'`;
      this.#names.set(interned, name);
      this.#usedNames.add(name);
    }
    return name;
  }
}
