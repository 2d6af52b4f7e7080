/**
 * Converts recorded operations into transactions such as Jepsen's `[[:append 3 1] [:r 4 nil]]`. A
 * single read or write of a key becomes a transaction of one micro-operation.
 */
import type { MicroOperation, Transaction, TransactionHistory } from '../transactions/columns.ts';
import { canonicalJson, isPrimitive, ValueInterner } from '../value.ts';
import { HistoryError, type RawOperation } from './events.ts';

/** Maps the names that histories use for micro-operations to ours. */
const NAMES: Readonly<Record<string, string>> = {
  r: 'r',
  read: 'r',
  get: 'r',
  w: 'w',
  write: 'w',
  put: 'w',
  append: 'append',
};

/**
 * @param values interns keys and values; pass one to compare them with values from elsewhere
 * @throws {HistoryError}
 */
export function readTransactions(
  history: readonly RawOperation[],
  values = new ValueInterner(),
): TransactionHistory {
  const raw = history.map((op) => (isUnlabelledTransaction(op) ? { ...op, f: 'txn' } : op));
  const reader = new TransactionReader(values, isListAppend(raw));
  return raw.map((operation) => {
    const { client, outcome, callAt, returnAt, line } = operation;
    const input = reader.transaction(operation, operation.asked);
    const output = outcome === 'ok' ? reader.answer(operation, input) : undefined;
    const base = { client, input, outcome, callAt, returnAt, line };
    return output === undefined ? base : { ...base, output };
  });
}

/** Some workloads, such as long-fork, label a transaction `:read` or `:write` instead of `:txn`. */
function isUnlabelledTransaction({ f, key, asked }: RawOperation): boolean {
  if (!Object.hasOwn(NAMES, f) || key !== undefined || !Array.isArray(asked)) return false;
  const isMicro = (value: unknown) =>
    Array.isArray(value) && value.length === 3 && Object.hasOwn(NAMES, String(value[0]));
  return asked.length > 0 && asked.every(isMicro);
}

/** Whether reads return lists of appended elements. Otherwise a list is an ordinary value. */
function isListAppend(raw: readonly RawOperation[]): boolean {
  for (const { f, asked } of raw) {
    const names = f === 'txn' && Array.isArray(asked) ? asked.map((micro) => micro?.[0]) : [f];
    for (const name of names) {
      if (NAMES[name] === 'append') return true;
      if (NAMES[name] === 'w') return false;
    }
  }
  return true;
}

class TransactionReader {
  readonly #values: ValueInterner;
  readonly #isListAppend: boolean;

  constructor(values: ValueInterner, isListAppend: boolean) {
    this.#values = values;
    this.#isListAppend = isListAppend;
  }

  transaction({ f, key, line }: RawOperation, value: unknown): Transaction {
    if (f !== 'txn') return [this.#micro(nameOf(f, line), key ?? 'register', value)];
    if (!Array.isArray(value)) {
      const formatted = value === undefined ? 'missing' : canonicalJson(value);
      throw new HistoryError(
        line,
        `a transaction is ${formatted}; expected [[:r x nil] [:w x 1] …]`,
      );
    }
    return value.map((micro) => {
      const isMicro = Array.isArray(micro) && micro.length >= 2 && micro.length <= 3;
      if (isMicro) return this.#micro(nameOf(String(micro[0]), line), micro[1], micro[2]);
      throw new HistoryError(
        line,
        `a micro-operation is ${canonicalJson(micro)}; expected [:r x nil] or [:w x 1]`,
      );
    });
  }

  /** The output of a transaction. A single write needs no value in its completion. */
  answer(operation: RawOperation, input: Transaction): Transaction {
    const { f, answered, line } = operation;
    if (f === 'txn') return this.transaction(operation, answered);
    if (input[0]?.[0] !== 'r') return input;
    if (answered !== undefined) return this.transaction(operation, answered);
    throw new HistoryError(line, `the ${f} has no "answered"; expected a value, or null`);
  }

  #micro(f: string, key: unknown, value: unknown): MicroOperation {
    const scalar = (item: unknown) => this.#values.scalar(item);
    const name = scalar(key);
    if (!this.#isListAppend) return [f, name, this.#values.of(value)];
    if (f === 'append') return [f, name, scalar(value)];
    const isComparable = !Array.isArray(value) || value.every(isPrimitive);
    return [f, name, isComparable ? (value ?? null) : value.map(scalar)];
  }
}

function nameOf(f: string, line: number): string {
  const name = Object.hasOwn(NAMES, f) ? NAMES[f] : undefined;
  if (name !== undefined) return name;
  const known = Object.keys(NAMES).join(', ');
  throw new HistoryError(line, `the operation is "${f}"; expected txn, ${known}`);
}
