/**
 * Converts recorded operations into transactions such as Jepsen's `[[:append 3 1] [:r 4 nil]]`. A
 * single read or write of a key becomes a transaction of one micro-operation.
 */
import type { MicroOperation, Transaction, TransactionHistory } from '../transactions/columns.ts';
import { canonicalJson, formatTruncated, isPrimitive, ValueInterner } from '../value.ts';
import { HistoryError } from './parser.ts';
import { operationOf, requireAcknowledged, requireField } from './reader.ts';
import type { RawOperation } from './recording.ts';

/** Maps the names that histories use for micro-operations to ours. */
const MICRO_OP_NAMES: Readonly<Record<string, string>> = {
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
  for (const operation of raw) if (isMislabelledTransaction(operation)) operation.f = 'txn';
  requireOneObject(raw);
  const reader = new TransactionReader(values, isListAppend(raw));
  return raw.map((operation) => {
    const input = reader.readTransaction(operation, operation.argument);
    const output = operation.outcome === 'ok' ? reader.readOutput(operation, input) : undefined;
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
    const { f, argument, result } = operation;
    if (f !== 'txn' || !Array.isArray(argument) || !Array.isArray(result)) return;
    const matchesInvocation = (microOp: unknown, i: number) =>
      Array.isArray(microOp) &&
      Array.isArray(argument[i]) &&
      microOp[0] === argument[i][0] &&
      microOp[1] === argument[i][1] &&
      (MICRO_OP_NAMES[microOp[0]] === 'r' || microOp[2] === argument[i][2]);
    if (argument.length !== result.length || !result.every(matchesInvocation)) return;
    operation.argument = result;
    for (let i = 0; i < result.length; i++) {
      const microOp: unknown[] = result[i];
      const list = microOp[2];
      if (microOp[0] !== 'r' || microOp.length !== 3 || !Array.isArray(list)) continue;
      const last = lastReads.get(microOp[1]);
      const previousList = last?.[2];
      const isSame =
        Array.isArray(previousList) &&
        previousList.length === list.length &&
        list.every((element, at) => element === previousList[at]);
      if (isSame) result[i] = last;
      else lastReads.set(microOp[1], microOp);
    }
  };
}

/** Transactions on different objects would be checked as if they shared their data. */
function requireOneObject(raw: readonly RawOperation[]): void {
  const first = raw.find(({ f }) => f === 'txn');
  if (first === undefined) return;
  const firstKey = canonicalJson(first.key);
  const other = raw.find(({ f, key }) => f === 'txn' && canonicalJson(key) !== firstKey);
  if (other === undefined) return;
  const describeKey = ({ key }: RawOperation) =>
    key === undefined ? 'no key' : `the key ${formatTruncated(key)}`;
  throw new HistoryError(
    other.line,
    `the transaction has ${describeKey(other)}, but that of line ${first.line} has ${describeKey(first)}; expected all transactions on one object`,
    'give each object a file of its own, or leave "key" out if the transactions share their data',
  );
}

/** Some workloads, such as long-fork, label a transaction `:read` or `:write` instead of `:txn`. */
function isMislabelledTransaction({ f, key, argument }: RawOperation): boolean {
  if (!Object.hasOwn(MICRO_OP_NAMES, f) || key !== undefined || !Array.isArray(argument))
    return false;
  const isMicroOp = (value: unknown) =>
    Array.isArray(value) && value.length === 3 && Object.hasOwn(MICRO_OP_NAMES, String(value[0]));
  return argument.length > 0 && argument.every(isMicroOp);
}

/** Whether reads return lists of appended elements. Otherwise a list is an ordinary value. */
function isListAppend(raw: readonly RawOperation[]): boolean {
  for (const { f, argument } of raw) {
    const names =
      f === 'txn' && Array.isArray(argument) ? argument.map((microOp) => microOp?.[0]) : [f];
    for (const name of names) {
      if (MICRO_OP_NAMES[name] === 'append') return true;
      if (MICRO_OP_NAMES[name] === 'w') return false;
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

  readTransaction({ f, key, line }: RawOperation, value: unknown): Transaction {
    if (f !== 'txn') return [this.#toMicroOp(nameOf(f, line), key ?? 'register', value)];
    if (!Array.isArray(value)) {
      const formatted = value === undefined ? 'missing' : canonicalJson(value);
      throw new HistoryError(
        line,
        `a transaction is ${formatted}; expected [[:r x nil] [:w x 1] …]`,
      );
    }
    if (value.every(this.#isNormalized)) return value;
    return value.map((microOp) => {
      const isMicroOp = Array.isArray(microOp) && microOp.length >= 2 && microOp.length <= 3;
      if (isMicroOp)
        return this.#toMicroOp(nameOf(String(microOp[0]), line), microOp[1], microOp[2]);
      throw new HistoryError(
        line,
        `a micro-operation is ${canonicalJson(microOp)}; expected [:r x nil] or [:w x 1]`,
      );
    });
  }

  /** The output of a transaction. A single write needs no value in its completion. */
  readOutput(operation: RawOperation, input: Transaction): Transaction {
    const { f, argument, result } = operation;
    if (f === 'txn') return result === argument ? input : this.readTransaction(operation, result);
    if (input[0]?.[0] === 'r')
      return this.readTransaction(operation, requireField(operation, 'result'));
    requireAcknowledged(operation);
    return input;
  }

  /** Whether a micro-operation needs no conversion, and so no copy. */
  readonly #isNormalized = (microOp: unknown): microOp is MicroOperation => {
    if (!Array.isArray(microOp) || microOp.length !== 3 || !isPrimitive(microOp[1])) return false;
    const value: unknown = microOp[2];
    if (microOp[0] === 'append' || microOp[0] === 'w') return isPrimitive(value);
    if (microOp[0] !== 'r') return false;
    if (value === null || isPrimitive(value)) return true;
    return this.#isListAppend && Array.isArray(value) && value.every(isPrimitive);
  };

  #toMicroOp(f: string, key: unknown, value: unknown): MicroOperation {
    const scalar = (item: unknown) => this.#values.intern(item);
    const name = scalar(key);
    if (!this.#isListAppend) return [f, name, this.#values.internNullable(value)];
    if (f === 'append') return [f, name, scalar(value)];
    const isComparable = !Array.isArray(value) || value.every(isPrimitive);
    return [f, name, isComparable ? (value ?? null) : value.map(scalar)];
  }
}

function nameOf(f: string, line: number): string {
  const name = Object.hasOwn(MICRO_OP_NAMES, f) ? MICRO_OP_NAMES[f] : undefined;
  if (name !== undefined) return name;
  const supportedNames = Object.keys(MICRO_OP_NAMES).join(', ');
  throw new HistoryError(line, `the operation is "${f}"; expected txn, ${supportedNames}`);
}
