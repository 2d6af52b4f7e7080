/**
 * Recovers what can be known of the version order of each register. Written values are unique, so a
 * read identifies the write that it saw. A transaction that reads a version and then writes the key
 * replaces exactly that version. The versions of a key therefore form trees: one rooted at the
 * initial value, and one at each blind write (a write whose transaction had not read the key).
 * Without blind writes a key is a single chain, and its order is known exactly (mini-transactions:
 * Huang et al. 2025).
 */

import { locationOf, MalformedHistory } from '../history.ts';
import type { AnomalyLog } from './anomaly-log.ts';
import { type Columns, formatValue, isScalar } from './columns.ts';

/** The version that a key has before any write. It reads as `columns.initial`. */
export const INITIAL = -1;
/** Marks a read that identifies no version: it saw garbage, or its own transaction's write. */
export const NO_VERSION = -2;

export interface RegisterVersions {
  /** transaction → 1 if it took effect: it committed, or it is indeterminate and was observed */
  readonly tookEffect: Uint8Array;
  /** row of a read → row of the write that it saw, or INITIAL, or NO_VERSION */
  readonly source: Int32Array;
  /** row of a write → row of the write that it replaced, or INITIAL; NO_VERSION if it was blind */
  readonly replacedVersion: Int32Array;
  /** row of a write → 1 when its transaction wrote the same key again */
  readonly isIntermediate: Uint8Array;
}

/** @throws MalformedHistory naming the line */
export function registerVersions(columns: Columns, anomalyLog: AnomalyLog): RegisterVersions {
  const { history, count, key, keys, txnOf, isWriteRow, value, previousRow } = columns;
  const rows = value.length;
  const tookEffect = new Uint8Array(count);
  for (let t = 0; t < count; t++) tookEffect[t] = history[t]!.outcome === 'ok' ? 1 : 0;

  const writeRowsByValue: Map<unknown, number>[] = keys.map(() => new Map());
  const isIntermediate = new Uint8Array(rows);
  for (let row = 0; row < rows; row++) {
    const k = key[row]!;
    if (isWriteRow[row] === 0) continue;
    const existingRow = writeRowsByValue[k]!.get(value[row]);
    if (existingRow !== undefined) throw duplicateWriteError(columns, existingRow, row);
    writeRowsByValue[k]!.set(value[row], row);
    let previous = previousRow[row]!;
    while (previous >= 0 && isWriteRow[previous] === 0) previous = previousRow[previous]!;
    if (previous >= 0) isIntermediate[previous] = 1;
  }

  const source = new Int32Array(rows).fill(NO_VERSION);
  for (let row = 0; row < rows; row++) {
    if (isWriteRow[row] === 1) continue;
    requireValue(columns, row);
    const read = value[row] ?? null;
    const write = read === columns.initial ? INITIAL : writeRowsByValue[key[row]!]!.get(read);
    if (write === undefined) addGarbageRead(columns, row, anomalyLog);
    else if (write === INITIAL) source[row] = INITIAL;
    else if (txnOf[write] !== txnOf[row]) source[row] = write;
    else if (write > row) addFutureRead(columns, row, anomalyLog);
    if (write === undefined || write === INITIAL) continue;
    const writer = txnOf[write]!;
    if (history[writer]!.outcome === 'fail') addAbortedRead(columns, write, row, anomalyLog);
    else tookEffect[writer] = 1;
  }
  return {
    tookEffect,
    source,
    replacedVersion: findReplacedVersions(columns, source),
    isIntermediate,
  };
}

function findReplacedVersions(
  { isWriteRow, previousRow }: Columns,
  source: Int32Array,
): Int32Array {
  const replacedVersion = new Int32Array(source.length).fill(NO_VERSION);
  for (let row = 0; row < source.length; row++) {
    if (isWriteRow[row] === 0) continue;
    // A transaction's first read of the key decides, whatever it wrote in between.
    let first = row;
    while (previousRow[first]! >= 0) first = previousRow[first]!;
    if (isWriteRow[first] === 0) replacedVersion[row] = source[first]!;
  }
  return replacedVersion;
}

function requireValue({ history, txnOf, key, keys, value }: Columns, row: number): void {
  const read = value[row];
  if (read === null || read === undefined || isScalar(read)) return;
  throw new MalformedHistory(
    `${locationOf(history, txnOf[row]!)}: a read of ${formatValue(keys[key[row]!])} returned ${formatValue(read)}; ` +
      'expected what was written (a number or a string), or the value before any write',
  );
}

function duplicateWriteError(
  { history, txnOf, key, keys, value }: Columns,
  first: number,
  second: number,
) {
  return new MalformedHistory(
    `${formatValue(value[second])} is written to ${formatValue(keys[key[second]!])} twice, ` +
      `in ${locationOf(history, txnOf[first]!)} and in ${locationOf(history, txnOf[second]!)}; ` +
      'each value may be written to a key only once, or it is unknown which of the two a read saw',
  );
}

function addGarbageRead({ txnOf, key, keys, value }: Columns, row: number, anomalyLog: AnomalyLog) {
  const t = txnOf[row]!;
  anomalyLog.add({
    name: 'garbage-read',
    transactions: [t],
    argument: (name) => [
      `${name(t)} read ${formatValue(keys[key[row]!])} as ${formatValue(value[row])}, which was never written.`,
    ],
  });
}

function addFutureRead({ txnOf, key, keys, value }: Columns, row: number, anomalyLog: AnomalyLog) {
  const t = txnOf[row]!;
  anomalyLog.add({
    name: 'future-read',
    transactions: [t],
    argument: (name) => [
      `${name(t)} read ${formatValue(keys[key[row]!])} as ${formatValue(value[row] ?? null)} and wrote that only afterwards.`,
    ],
  });
}

function addAbortedRead(columns: Columns, write: number, row: number, anomalyLog: AnomalyLog) {
  const { txnOf, key, keys, value } = columns;
  const [from, to] = [txnOf[write]!, txnOf[row]!];
  anomalyLog.add({
    name: 'G1a',
    transactions: [from, to],
    argument: (name) => [
      `${name(to)} read ${formatValue(keys[key[row]!])} as ${formatValue(value[row])}, ` +
        `which ${name(from)} wrote; but ${name(from)} failed.`,
    ],
  });
}
