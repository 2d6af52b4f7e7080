/**
 * A transaction history in columnar form: one row for each micro-operation, in typed arrays, with
 * keys as small integers. A million transactions can then be scanned in tenths of a second. The
 * shape of the history is validated here, once, with line numbers.
 */

import { truncate } from '../../text/truncate.ts';
import { type History, locationOf, MalformedHistory, type Operation } from '../history.ts';
import { validateHistory } from '../validate.ts';
import { CompositeValue, canonicalJson, formatJson, isPrimitive } from '../value.ts';

/** A key or a written value. Equal ones are `===`. */
export type Scalar = string | number | boolean | CompositeValue;
/** `['append', key, value]`, `['w', key, value]` or `['r', key, what was read]`. */
export type MicroOperation = readonly [f: string, key: Scalar, value?: unknown];
export type Transaction = readonly MicroOperation[];
/**
 * `input` holds the micro-operations as invoked, with null for the value of a read. `output` holds
 * the same micro-operations with the values read, and is meaningful for `ok` only.
 */
export type TransactionHistory = History<Transaction, Transaction>;

export interface Columns {
  readonly history: TransactionHistory;
  /** The number of transactions. A transaction is identified by its index in the history. */
  readonly count: number;
  /** Transaction t has rows start[t] … start[t + 1] - 1. Reads without a result have no row. */
  readonly start: Int32Array;
  /** row → its transaction */
  readonly txnOf: Int32Array;
  /** row → 1 for a write or append, 0 for a read */
  readonly isWriteRow: Uint8Array;
  /** row → key number */
  readonly key: Int32Array;
  /** row → the value written or read */
  readonly value: readonly unknown[];
  /** row → the previous row with the same transaction and key, or -1 */
  readonly previousRow: Int32Array;
  /** key number → key */
  readonly keys: readonly Scalar[];
  /** The initial value of a register. */
  readonly initial: unknown;
}

/** @param writeKind what a write is called in this kind of history */
export function columnsOf(
  recordedHistory: TransactionHistory,
  writeKind: 'append' | 'w',
  initial: unknown = null,
): Columns {
  const history = validateHistory(recordedHistory);
  let rowsMax = 0;
  for (let t = 0; t < history.length; t++)
    rowsMax += microOperationsOf(history, t, writeKind).length;

  const start = new Int32Array(history.length + 1);
  const txnOf = new Int32Array(rowsMax);
  const isWriteRow = new Uint8Array(rowsMax);
  const key = new Int32Array(rowsMax);
  const value: unknown[] = new Array(rowsMax);
  const previousRow = new Int32Array(rowsMax).fill(-1);
  const keyNumbers = new Map<Scalar, number>();
  const keys: Scalar[] = [];
  /** key number → the last row on it, of any transaction */
  const lastRowByKey: number[] = [];

  let row = 0;
  for (let t = 0; t < history.length; t++) {
    const operation = history[t]!;
    const isCommitted = operation.outcome === 'ok';
    const microOps = microOperationsOf(history, t, writeKind);
    if (isCommitted) requireMatchingOutput(history, t);
    start[t] = row;
    for (let i = 0; i < microOps.length; i++) {
      const microOp = microOps[i]!;
      const isWrite = isMicroOp(microOp) && microOp[0] === writeKind;
      if (!isWrite && !(isMicroOp(microOp) && microOp[0] === 'r'))
        throw badMicroOperationError(history, t, i, writeKind);
      if (isWrite && writeKind === 'w' && microOp[2] === initial)
        throw initialValueError(history, t, microOp);
      const isWritable = isScalar(microOp[2]) || (writeKind === 'w' && microOp[2] === null);
      if (isWrite && !isWritable) throw badMicroOperationError(history, t, i, writeKind);
      if (!isWrite && !isCommitted) continue;
      let k = keyNumbers.get(microOp[1]);
      if (k === undefined) {
        k = keys.push(microOp[1]) - 1;
        keyNumbers.set(microOp[1], k);
        lastRowByKey.push(-1);
      }
      const previous = lastRowByKey[k]!;
      if (previous >= 0 && txnOf[previous] === t) previousRow[row] = previous;
      lastRowByKey[k] = row;
      txnOf[row] = t;
      isWriteRow[row] = isWrite ? 1 : 0;
      key[row] = k;
      value[row] = microOp[2];
      row++;
    }
  }
  start[history.length] = row;
  // Reads without a result took no row, so the arrays are longer than needed.
  value.length = row;
  return {
    history,
    count: history.length,
    start,
    txnOf: txnOf.subarray(0, row),
    isWriteRow: isWriteRow.subarray(0, row),
    key: key.subarray(0, row),
    value,
    previousRow: previousRow.subarray(0, row),
    keys,
    initial,
  };
}

export function isScalar(value: unknown): value is Scalar {
  return isPrimitive(value) || value instanceof CompositeValue;
}

function isMicroOp(microOp: unknown): microOp is MicroOperation {
  return (
    Array.isArray(microOp) &&
    (microOp.length === 3 || (microOp.length === 2 && microOp[0] === 'r')) &&
    isScalar(microOp[1])
  );
}

function microOperationsOf(history: TransactionHistory, t: number, writeKind: string): Transaction {
  const { outcome, input, output } = history[t] as Operation<unknown, unknown>;
  const field = outcome === 'ok' ? 'output' : 'input';
  const microOps = outcome === 'ok' ? output : input;
  if (Array.isArray(microOps)) return microOps;
  throw new MalformedHistory(
    `${locationOf(history, t)}: the ${field} of a transaction is ${formatValue(microOps)}; ` +
      `expected a list of micro-operations such as [["r","x",null],["${writeKind}","x",1]]`,
  );
}

/** A completion may fill in the value of a read, or of a write that was invoked with null. */
function isCompletionOf(invoked?: MicroOperation, completed?: MicroOperation): boolean {
  if (invoked?.[0] !== completed?.[0] || invoked?.[1] !== completed?.[1]) return false;
  if (invoked?.[0] === 'r' || invoked?.[2] === completed?.[2]) return true;
  const invokedValue = canonicalJson(invoked?.[2]);
  return invokedValue === 'null' || invokedValue === canonicalJson(completed?.[2]);
}

/** The output must match the input, because the checkers take keys and values from the output. */
function requireMatchingOutput(history: TransactionHistory, t: number): void {
  const { input, output } = history[t] as Operation<unknown, Transaction>;
  if (input === output) return;
  const isMatch =
    Array.isArray(input) &&
    input.length === output!.length &&
    output!.every((microOp, i) => isCompletionOf(input[i], microOp));
  if (isMatch) return;
  throw new MalformedHistory(
    `${locationOf(history, t)}: the transaction ${formatValue(input)} came back as ${formatValue(output)}; ` +
      'expected the same micro-operations on the same keys, in the same order, with the same written values',
  );
}

function initialValueError(history: TransactionHistory, t: number, [, key, value]: MicroOperation) {
  return new MalformedHistory(
    `${locationOf(history, t)}: ${formatValue(value)} is written to ${formatValue(key)}, which a read cannot tell from ` +
      'the value before any write; let writes have values of their own, or name another initial value',
  );
}

function badMicroOperationError(
  history: TransactionHistory,
  t: number,
  i: number,
  writeKind: string,
) {
  const microOps = microOperationsOf(history, t, writeKind);
  return new MalformedHistory(
    `${locationOf(history, t)}: micro-operation ${i + 1} is ${formatValue(microOps[i])}; ` +
      `expected ["r", key, null] or ["${writeKind}", key, value], ` +
      'with a key and a written value that are numbers, strings or booleans',
  );
}

export function formatValue(value: unknown): string {
  const isExact = Array.isArray(value) || value instanceof CompositeValue;
  const text = isExact
    ? canonicalJson(value)
    : value === undefined
      ? 'undefined'
      : formatJson(value);
  return truncate(text, 160);
}

/** Formats what a read of a list returned. A long one is cut at the front: its end matters most. */
export function formatList(value: unknown): string {
  const list = Array.isArray(value) ? value : [];
  return list.length <= 8 ? formatValue(list) : `[…,${list.slice(-6).map(formatValue).join(',')}]`;
}
