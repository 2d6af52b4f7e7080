/**
 * Extracts the keys from a multi-key history. `jepsen.independent` and Maelstrom put the key into
 * the value: `:read [7 nil]`, `:write [7 1]`, `:cas [7 [1 2]]` or `:cas [7 1 2]`. A read that is
 * invoked with a pair gives this away, because a read has no other argument.
 */
import { canonicalJson, quote, ValueInterner } from '../value.ts';
import { HistoryError } from './form.ts';
import { type RawOperation, WITHOUT_ARGUMENT } from './recording.ts';

const isPair = (value: unknown): value is [unknown, unknown] =>
  Array.isArray(value) && value.length === 2;

/** `[key, from, to]` as `[key, [from, to]]`. */
const nested = (f: string, value: unknown) =>
  f === 'cas' && Array.isArray(value) && value.length === 3 ? [value[0], value.slice(1)] : value;

/** Moves keys from the values into `key`. @throws {HistoryError} if only some values have one */
export function separateKeys(operations: readonly RawOperation[]): void {
  if (operations.some(({ f, key }) => f === 'txn' || key !== undefined)) return;
  const first = operations.find(hasKey);
  if (first === undefined) return;
  const example = `${quote(first.asked)} of line ${first.line}`;
  for (const operation of operations) separateKey(operation, example);
}

function hasKey({ f, asked }: RawOperation): boolean {
  const pair = nested(f, asked);
  if (!isPair(pair)) return false;
  const [key, value] = pair;
  return WITHOUT_ARGUMENT.includes(f)
    ? value === null
    : f === 'cas' && isPair(value) && !isPair(key);
}

function separateKey(operation: RawOperation, example: string): void {
  const { f, outcome, line } = operation;
  const [asked, answered] = [nested(f, operation.asked), nested(f, operation.answered)];
  const missingKeyError = (value: unknown) =>
    new HistoryError(line, `${f} ${quote(value)} has no key, unlike ${example}`);
  if (!isPair(asked) || (f === 'cas' && !isPair(asked[1]))) throw missingKeyError(asked);
  [operation.key, operation.asked] = asked;
  const isBareAnswer = answered === undefined || (f === 'cas' && typeof answered === 'boolean');
  if (outcome !== 'ok' || isBareAnswer) return;
  if (!isPair(answered)) throw missingKeyError(answered);
  if (answered[0] !== asked[0] && canonicalJson(answered[0]) !== canonicalJson(asked[0])) {
    const what = `${f} ${quote(asked)} was answered for another key, with ${quote(answered)}`;
    throw new HistoryError(line, what);
  }
  operation.answered = answered[1];
}

/** Gives distinct names to keys, which may be any values. */
export class KeyNames {
  readonly #names = new Map<unknown, string>();
  readonly #composites = new ValueInterner();
  readonly #taken = new Set<string>();

  of(key: unknown): string {
    if (key === undefined) return '';
    const interned = this.#composites.scalar(key);
    let name = this.#names.get(interned);
    if (name === undefined) {
      name = typeof key === 'string' ? key : canonicalJson(key);
      // The number 1 and the string "1", for example, need different names.
      while (this.#taken.has(name)) name = `${name}'`;
      this.#names.set(interned, name);
      this.#taken.add(name);
    }
    return name;
  }
}
