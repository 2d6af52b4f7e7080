/**
 * Histories of many objects. `jepsen.independent` and Maelstrom put the key into the value: `:read
 * [7 nil]`, `:write [7 1]`, `:cas [7 [1 2]]`. A read that is invoked with a pair gives this away,
 * because a read has no other argument.
 */
import { canonicalJson } from '../value.ts';
import { HistoryError, type RawOperation } from './events.ts';

/** The functions that take no argument. */
const WITHOUT_ARGUMENT = ['read', 'get', 'acquire', 'release', 'dequeue', 'drain'];

const isPair = (value: unknown): value is [unknown, unknown] =>
  Array.isArray(value) && value.length === 2;

/** Moves keys from the values into `key`. @throws {HistoryError} if only some values have one */
export function separateKeys(operations: readonly RawOperation[]): readonly RawOperation[] {
  if (operations.some(({ f, key }) => f === 'txn' || key !== undefined)) return operations;
  const firstKeyed = operations.find(hasKey);
  return firstKeyed === undefined
    ? operations
    : operations.map((operation) => separateKey(operation, firstKeyed));
}

function hasKey({ f, asked }: RawOperation): boolean {
  if (!isPair(asked)) return false;
  const [key, value] = asked;
  return WITHOUT_ARGUMENT.includes(f)
    ? value === null
    : f === 'cas' && isPair(value) && !isPair(key);
}

function formatValue(value: unknown): string {
  const text = canonicalJson(value);
  return text.length > 60 ? `${text.slice(0, 59)}…` : text;
}

function separateKey(operation: RawOperation, firstKeyed: RawOperation): RawOperation {
  const { f, asked, answered, outcome, line } = operation;
  const refuse = (value: unknown): never => {
    const pair = `${formatValue(firstKeyed.asked)} of line ${firstKeyed.line}`;
    throw new HistoryError(line, `${f} ${formatValue(value)} has no key, unlike ${pair}`);
  };
  if (!isPair(asked) || (f === 'cas' && !isPair(asked[1]))) return refuse(asked);
  const [key, value] = asked;
  if (outcome !== 'ok') return { ...operation, key, asked: value, answered: undefined };
  if (!isPair(answered)) return refuse(answered);
  if (canonicalJson(answered[0]) !== canonicalJson(key)) {
    const what = `${f} ${formatValue(asked)} was answered for another key, with ${formatValue(answered)}`;
    throw new HistoryError(line, what);
  }
  return { ...operation, key, asked: value, answered: answered[1] };
}

/** Gives distinct names to keys, which may be any values. */
export class KeyNames {
  readonly #names = new Map<string, string>();
  readonly #taken = new Set<string>();

  of(key: unknown): string {
    if (key === undefined) return '';
    const text = canonicalJson(key);
    let name = this.#names.get(text);
    if (name === undefined) {
      name = typeof key === 'string' ? key : text;
      // The number 1 and the string "1", for example, need different names.
      while (this.#taken.has(name)) name = `${name}'`;
      this.#names.set(text, name);
      this.#taken.add(name);
    }
    return name;
  }
}
