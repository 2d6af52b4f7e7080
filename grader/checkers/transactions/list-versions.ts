/**
 * Recovers the version order of each list from the reads. Appended values are unique, so a list
 * shows its whole past: every read must be a prefix of the longest one, which gives the order.
 */

import { locationOf, MalformedHistory } from '../history.ts';
import type { AnomalyLog } from './anomaly-log.ts';
import { type Columns, formatValue, isScalar, type Scalar } from './columns.ts';

export interface ListVersions {
  /** transaction → 1 if it took effect: it committed, or it is indeterminate and was observed */
  readonly tookEffect: Uint8Array;
  /** The versions of key k are order[start[k]] … order[start[k + 1] - 1]. */
  readonly start: Int32Array;
  /** version → the row of its append, or -1 for a garbage or duplicate element */
  readonly order: Int32Array;
  /** row of an append → its index in `order`, or -1 when no read shows it */
  readonly position: Int32Array;
  /** row of a read → index in `order` just after what it saw, or -1 when it is not a prefix */
  readonly prefixEnd: Int32Array;
  /** row of an append → 1 when its transaction appended to the same key again */
  readonly isIntermediate: Uint8Array;
  /** The row that appended `value` to key number `key`. */
  find(key: number, value: unknown): number | undefined;
}

export function listVersions(columns: Columns, anomalyLog: AnomalyLog): ListVersions {
  const { history, count, key, keys, txnOf, isWriteRow, value } = columns;
  const rows = value.length;
  const tookEffect = new Uint8Array(count);
  for (let t = 0; t < count; t++) tookEffect[t] = history[t]!.outcome === 'ok' ? 1 : 0;

  const appends: Map<unknown, number>[] = keys.map(() => new Map());
  const isIntermediate = new Uint8Array(rows);
  const longest = new Int32Array(keys.length).fill(-1);
  for (let row = 0; row < rows; row++) {
    const k = key[row]!;
    if (isWriteRow[row] === 1) {
      const existingRow = appends[k]!.get(value[row]);
      if (existingRow !== undefined) throw duplicateAppendError(columns, existingRow, row);
      appends[k]!.set(value[row], row);
      const previous = previousAppend(columns, row);
      if (previous >= 0) isIntermediate[previous] = 1;
    } else {
      requireList(columns, row);
      if (longest[k] === -1 || lengthOf(value[row]) > lengthOf(value[longest[k]!]))
        longest[k] = row;
    }
  }

  const start = new Int32Array(keys.length + 1);
  for (let k = 0; k < keys.length; k++)
    start[k + 1] = start[k]! + (longest[k] === -1 ? 0 : lengthOf(value[longest[k]!]));
  const order = new Int32Array(start[keys.length]!).fill(-1);
  const position = new Int32Array(rows).fill(-1);
  /** key → index in `order` of the first aborted append */
  const aborted = new Int32Array(keys.length).fill(-1);
  for (let k = 0; k < keys.length; k++) {
    if (longest[k] === -1) continue;
    const list = listOf(value[longest[k]!]);
    for (let i = 0; i < list.length; i++) {
      const row = appends[k]!.get(list[i]);
      if (row === undefined) continue;
      if (position[row] !== -1) continue;
      const at = start[k]! + i;
      order[at] = row;
      position[row] = at;
      const t = txnOf[row]!;
      if (history[t]!.outcome === 'fail') {
        if (aborted[k] === -1) aborted[k] = at;
      } else {
        tookEffect[t] = 1;
        if (aborted[k] !== -1) addDirtyUpdate(columns, order[aborted[k]!]!, row, anomalyLog);
        const previous = previousAppend(columns, row);
        if (previous >= 0 && position[previous] === -1)
          addMisorderedAppend(columns, row, longest[k]!, anomalyLog);
      }
    }
    addDuplicatesAndGarbage(columns, longest[k]!, appends[k]!, anomalyLog);
  }

  const prefixEnd = new Int32Array(rows).fill(-1);
  for (let row = 0; row < rows; row++) {
    if (isWriteRow[row] === 1) continue;
    const k = key[row]!;
    if (isPrefix(value[row], value[longest[k]!])) {
      const end = start[k]! + lengthOf(value[row]);
      prefixEnd[row] = end;
      if (aborted[k] !== -1 && aborted[k]! < end)
        addAbortedRead(columns, order[aborted[k]!]!, row, anomalyLog);
      continue;
    }
    addIncompatible(columns, row, longest[k]!, anomalyLog);
    addDuplicatesAndGarbage(columns, row, appends[k]!, anomalyLog);
    for (const element of listOf(value[row])) {
      const append = appends[k]!.get(element);
      if (append === undefined) continue;
      const t = txnOf[append]!;
      if (history[t]!.outcome === 'fail') addAbortedRead(columns, append, row, anomalyLog);
      else tookEffect[t] = 1;
    }
  }
  addFutureReads(columns, { position, prefixEnd }, anomalyLog);
  const find = (k: number, element: unknown) => appends[k]!.get(element);
  return { tookEffect, start, order, position, prefixEnd, isIntermediate, find };
}

/**
 * The list that a read returned. A key that was never written reads as null or as an empty list.
 */
export function listOf(value: unknown): readonly Scalar[] {
  return (value ?? []) as readonly Scalar[];
}

/** The row of the same transaction's previous append to the key, or -1. */
function previousAppend({ previousRow, isWriteRow }: Columns, row: number): number {
  let previous = previousRow[row]!;
  while (previous >= 0 && isWriteRow[previous] === 0) previous = previousRow[previous]!;
  return previous;
}

function lengthOf(value: unknown): number {
  return listOf(value).length;
}

function isPrefix(value: unknown, fullValue: unknown): boolean {
  if (value === fullValue) return true;
  const list = listOf(value);
  const longer = listOf(fullValue);
  for (let i = 0; i < list.length; i++) if (list[i] !== longer[i]) return false;
  return true;
}

function requireList({ history, txnOf, key, keys, value }: Columns, row: number): void {
  const list = value[row];
  if (list === null || list === undefined) return;
  if (Array.isArray(list) && list.every(isScalar)) return;
  throw new MalformedHistory(
    `${locationOf(history, txnOf[row]!)}: a read of ${formatValue(keys[key[row]!])} returned ${formatValue(list)}; ` +
      'expected the list of what was appended (numbers or strings), or null for none',
  );
}

function duplicateAppendError(
  { history, txnOf, key, keys, value }: Columns,
  first: number,
  second: number,
) {
  return new MalformedHistory(
    `${formatValue(value[second])} is appended to ${formatValue(keys[key[second]!])} twice, ` +
      `in ${locationOf(history, txnOf[first]!)} and in ${locationOf(history, txnOf[second]!)}; ` +
      'each value may be appended to a key only once, or it is unknown which of the two a read saw',
  );
}

function addDirtyUpdate(columns: Columns, aborted: number, row: number, anomalyLog: AnomalyLog) {
  const { txnOf, key, keys, value } = columns;
  const [from, to] = [txnOf[aborted]!, txnOf[row]!];
  anomalyLog.add({
    name: 'dirty-update',
    transactions: [from, to],
    argument: (name) => [
      `${name(from)} failed, yet its append of ${formatValue(value[aborted])} to ` +
        `${formatValue(keys[key[row]!])} stayed, and ${name(to)}'s append of ${formatValue(value[row])} follows it.`,
    ],
  });
}

function addAbortedRead(columns: Columns, aborted: number, row: number, anomalyLog: AnomalyLog) {
  const { txnOf, key, keys, value } = columns;
  const [from, to] = [txnOf[aborted]!, txnOf[row]!];
  anomalyLog.add({
    name: 'G1a',
    transactions: [from, to],
    argument: (name) => [
      `${name(to)} read ${formatValue(value[aborted])} in ${formatValue(keys[key[row]!])}, ` +
        `which ${name(from)} appended; but ${name(from)} failed.`,
    ],
  });
}

/** Logs the appends whose element their own transaction had already read. */
function addFutureReads(
  { txnOf, key, keys, value, isWriteRow, previousRow }: Columns,
  { position, prefixEnd }: Pick<ListVersions, 'position' | 'prefixEnd'>,
  anomalyLog: AnomalyLog,
) {
  /** key → the end of the longest prefix that the current transaction has read */
  const readEnd = new Int32Array(keys.length);
  for (let row = 0; row < txnOf.length; row++) {
    const k = key[row]!;
    if (previousRow[row] === -1) readEnd[k] = 0;
    if (isWriteRow[row] === 0) readEnd[k] = Math.max(readEnd[k]!, prefixEnd[row]!);
    else if (position[row] !== -1 && position[row]! < readEnd[k]!) {
      const t = txnOf[row]!;
      anomalyLog.add({
        name: 'future-read',
        transactions: [t],
        argument: (name) => [
          `${name(t)} read ${formatValue(value[row])} in ${formatValue(keys[k])} ` +
            'and appended it only afterwards.',
        ],
      });
    }
  }
}

function addMisorderedAppend(
  columns: Columns,
  append: number,
  read: number,
  anomalyLog: AnomalyLog,
) {
  const { txnOf, key, keys, value } = columns;
  const [writer, reader] = [txnOf[append]!, txnOf[read]!];
  const [first, second] = [value[previousAppend(columns, append)], value[append]].map(formatValue);
  anomalyLog.add({
    name: 'incompatible-order',
    transactions: writer === reader ? [writer] : [writer, reader],
    argument: (name) => [
      `${name(writer)} appended ${first} and then ${second} to ${formatValue(keys[key[read]!])}, ` +
        `but ${name(reader)} read ${second} without ${first} before it.`,
    ],
  });
}

function addIncompatible(columns: Columns, row: number, longest: number, anomalyLog: AnomalyLog) {
  const { txnOf, key, keys, value } = columns;
  const [first, second] = [txnOf[row]!, txnOf[longest]!];
  const list = listOf(value[row]);
  const other = listOf(value[longest]);
  const at = list.findIndex((element, i) => element !== other[i]);
  anomalyLog.add({
    name: 'incompatible-order',
    transactions: first === second ? [first] : [first, second],
    argument: (name) => [
      `${name(first)} read ${formatValue(keys[key[row]!])} as ${formatValue(list)}, ` +
        `${name(second)} as ${formatValue(other)}.`,
      `Element ${at + 1} differs: neither can have grown from the other by appends.`,
    ],
  });
}

/** Logs the elements of a read that occur twice or were never appended. */
function addDuplicatesAndGarbage(
  { txnOf, key, keys, value }: Columns,
  row: number,
  appends: ReadonlyMap<unknown, number>,
  anomalyLog: AnomalyLog,
) {
  const t = txnOf[row]!;
  const elementsSeen = new Set<unknown>();
  for (const element of listOf(value[row])) {
    const describeElement = () => `${formatValue(element)} in ${formatValue(keys[key[row]!])}`;
    if (elementsSeen.has(element))
      anomalyLog.add({
        name: 'duplicate-elements',
        transactions: [t],
        argument: (name) => [
          `${name(t)} read ${describeElement()} twice; it was appended only once.`,
        ],
      });
    elementsSeen.add(element);
    if (!appends.has(element))
      anomalyLog.add({
        name: 'garbage-read',
        transactions: [t],
        argument: (name) => [`${name(t)} read ${describeElement()}, which was never appended.`],
      });
  }
}
