/**
 * Converts recorded operations into transactions such as Jepsen's `[[:append 3 1] [:r 4 nil]]`. A
 * single read or write of a key becomes a transaction of one micro-operation.
 */
import type { MicroOperation, Transaction, TransactionHistory } from '../transactions/columns.ts';
import { canonicalJson, isPrimitive, ValueInterner } from '../value.ts';
import { HistoryError } from './form.ts';
import { operationOf, requireAcknowledged, required } from './reader.ts';
import type { RawOperation } from './recording.ts';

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
  raw: readonly RawOperation[],
  values = new ValueInterner(),
): TransactionHistory {
  for (const operation of raw) if (isUnlabelledTransaction(operation)) operation.f = 'txn';
  const reader = new TransactionReader(values, isListAppend(raw));
  return raw.map((operation) => {
    const input = reader.transaction(operation, operation.asked);
    const output = operation.outcome === 'ok' ? reader.answer(operation, input) : undefined;
    return operationOf(operation, input, output);
  });
}

/**
 * Returns a function that shrinks a committed transaction as soon as it is read, to a third of its
 * memory. Its completion stands in for its invocation, and equal reads of a list share one array.
 */
export function transactionCompactor(): (operation: RawOperation) => void {
  const lastReads = new Map<unknown, readonly unknown[]>();
  return (operation) => {
    const { f, asked, answered } = operation;
    if (f !== 'txn' || !Array.isArray(asked) || !Array.isArray(answered)) return;
    const isEcho = (micro: unknown, i: number) =>
      Array.isArray(micro) &&
      Array.isArray(asked[i]) &&
      micro[0] === asked[i][0] &&
      micro[1] === asked[i][1] &&
      (NAMES[micro[0]] === 'r' || micro[2] === asked[i][2]);
    if (asked.length !== answered.length || !answered.every(isEcho)) return;
    operation.asked = answered;
    for (let i = 0; i < answered.length; i++) {
      const micro: unknown[] = answered[i];
      const list = micro[2];
      if (micro[0] !== 'r' || micro.length !== 3 || !Array.isArray(list)) continue;
      const last = lastReads.get(micro[1]);
      const known = last?.[2];
      const isSame =
        Array.isArray(known) &&
        known.length === list.length &&
        list.every((element, at) => element === known[at]);
      if (isSame) answered[i] = last;
      else lastReads.set(micro[1], micro);
    }
  };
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
    if (value.every(this.#isNormal)) return value;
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
    const { f, asked, answered } = operation;
    if (f === 'txn') return answered === asked ? input : this.transaction(operation, answered);
    if (input[0]?.[0] === 'r') return this.transaction(operation, required(operation, 'answered'));
    requireAcknowledged(operation);
    return input;
  }

  /** Whether a micro-operation needs no conversion, and so no copy. */
  readonly #isNormal = (micro: unknown): micro is MicroOperation => {
    if (!Array.isArray(micro) || micro.length !== 3 || !isPrimitive(micro[1])) return false;
    const value: unknown = micro[2];
    if (micro[0] === 'append' || micro[0] === 'w') return isPrimitive(value);
    if (micro[0] !== 'r') return false;
    if (value === null || isPrimitive(value)) return true;
    return this.#isListAppend && Array.isArray(value) && value.every(isPrimitive);
  };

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
