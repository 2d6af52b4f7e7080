/**
 * Infers the dependencies of a history of read-write registers. A read follows the write that it
 * saw (wr), and precedes every write that replaced that version (rw). Writers are ordered by what
 * they read, so every ww edge would parallel a wr edge and is omitted.
 *
 * Blind writes leave the version order partly unknown. The inferred edges still hold, and
 * `version-order.ts` searches for the rest.
 */

import { addTo } from '../lists.ts';
import type { AnomalyLog, NameOf, TransactionDependencies, VersionSegment } from './anomaly-log.ts';
import { type Columns, formatValue } from './columns.ts';
import { antiDependencyAdder, type Edges, WR } from './graph.ts';
import {
  INITIAL,
  NO_VERSION,
  type RegisterVersions,
  registerVersions,
} from './register-versions.ts';

/** Adds the dependencies to `edges`, and the anomalies that need no cycle to `anomalyLog`. */
export function registerDependencies(
  columns: Columns,
  edges: Edges,
  anomalyLog: AnomalyLog,
): TransactionDependencies {
  const registers = new RegisterAnalysis(columns, registerVersions(columns, anomalyLog));
  registers.addReadEdges(edges, anomalyLog);
  return registers;
}

class RegisterAnalysis implements TransactionDependencies {
  readonly #columns: Columns;
  readonly #versions: RegisterVersions;
  /** row of a write → the transactions that replaced its version */
  readonly #overwriters = new Map<number, number[]>();
  /** key number → the transactions that wrote it without having read a written version */
  readonly #initialOverwriters: number[][];
  /** key number → the rows of the writes that replaced no known version */
  readonly #roots: number[][];
  readonly unorderedKeys: readonly number[];

  constructor(columns: Columns, versions: RegisterVersions) {
    this.#columns = columns;
    this.#versions = versions;
    const { txnOf, isWriteRow, key, keys } = columns;
    const { tookEffect, replacedVersion, isIntermediate } = versions;
    this.#initialOverwriters = keys.map(() => []);
    const roots: number[][] = keys.map(() => []);
    const hasFork = new Uint8Array(keys.length);
    const isFinalWrite = (row: number) =>
      isWriteRow[row] === 1 && tookEffect[txnOf[row]!] === 1 && isIntermediate[row] === 0;
    for (let row = 0; row < txnOf.length; row++) {
      if (!isFinalWrite(row)) continue;
      const k = key[row]!;
      const from = replacedVersion[row]!;
      if (from < 0 || !isFinalWrite(from)) {
        // A write that replaced an aborted or intermediate version is a root, like a blind write.
        this.#initialOverwriters[k]!.push(txnOf[row]!);
        roots[k]!.push(row);
        continue;
      }
      const list = this.#overwriters.get(from);
      if (list === undefined) this.#overwriters.set(from, [txnOf[row]!]);
      else {
        list.push(txnOf[row]!);
        hasFork[k] = 1;
      }
    }
    this.#roots = roots;
    this.unorderedKeys = [...keys.keys()].filter((k) => hasFork[k] === 1 || roots[k]!.length > 1);
  }

  get tookEffect(): Uint8Array {
    return this.#versions.tookEffect;
  }

  /** A segment begins at a root, and goes on through the transactions that read and replace it. */
  segments(): VersionSegment[][] {
    const { txnOf } = this.#columns;
    const { source } = this.#versions;
    const readers = new Map<number, number[]>();
    for (let row = 0; row < source.length; row++)
      if (source[row]! >= 0) addTo(readers, source[row]!, txnOf[row]!);
    const segmentFrom = (firstRow: number): VersionSegment => {
      let lastRow = firstRow;
      while (this.#overwriters.has(lastRow))
        lastRow = this.#lastWrite(this.#overwriters.get(lastRow)![0]!, lastRow);
      const [first, last] = [txnOf[firstRow]!, txnOf[lastRow]!];
      return { first, firstRow, last, lastRow, readers: readers.get(lastRow) ?? [] };
    };
    return this.unorderedKeys.map((k) => this.#roots[k]!.map(segmentFrom));
  }

  /** The last row in which transaction `t` wrote the key of `sameKeyRow`. */
  #lastWrite(t: number, sameKeyRow: number): number {
    const { start, key, isWriteRow } = this.#columns;
    for (let row = start[t + 1]! - 1; row >= start[t]!; row--)
      if (isWriteRow[row] === 1 && key[row] === key[sameKeyRow]) return row;
    throw new Error(`transaction ${t} does not write key number ${key[sameKeyRow]}`);
  }

  addReadEdges(edges: Edges, anomalyLog: AnomalyLog): void {
    const { txnOf, isWriteRow, key, previousRow } = this.#columns;
    const { source, tookEffect, isIntermediate } = this.#versions;
    /** version (or ~key for the initial one) → the function that adds rw edges for its readers */
    const rwEdgeAdders = new Map<number, (reader: number) => void>();
    for (let row = 0; row < txnOf.length; row++) {
      if (isWriteRow[row] === 1) continue;
      this.#checkInternal(row, anomalyLog);
      const from = source[row]!;
      const earlierRow = previousRow[row]!;
      if (from === NO_VERSION || (earlierRow >= 0 && source[earlierRow] === from)) continue;
      const t = txnOf[row]!;
      if (from !== INITIAL) {
        if (isIntermediate[from] === 1) this.#addIntermediate(from, row, anomalyLog);
        if (tookEffect[txnOf[from]!] === 1) edges.add(txnOf[from]!, t, WR);
      }
      const overwriters =
        from === INITIAL
          ? this.#initialOverwriters[key[row]!]!
          : (this.#overwriters.get(from) ?? []);
      if (overwriters.length === 0) continue;
      const version = from === INITIAL ? ~key[row]! : from;
      let add = rwEdgeAdders.get(version);
      if (add === undefined) {
        add = antiDependencyAdder(edges, overwriters);
        rwEdgeAdders.set(version, add);
      }
      add(t);
    }
  }

  #addIntermediate(write: number, read: number, anomalyLog: AnomalyLog): void {
    const { txnOf, key, keys, value } = this.#columns;
    const [from, to] = [txnOf[write]!, txnOf[read]!];
    anomalyLog.add({
      name: 'G1b',
      transactions: [from, to],
      argument: (name) => [
        `${name(to)} read ${formatValue(keys[key[read]!])} as ${formatValue(value[write])}, ` +
          `which ${name(from)} wrote and then overwrote itself.`,
      ],
    });
  }

  /** A read must return what its transaction wrote or read last. */
  #checkInternal(row: number, anomalyLog: AnomalyLog): void {
    const { previousRow, isWriteRow, txnOf, key, keys, value } = this.#columns;
    const t = txnOf[row]!;
    const previous = previousRow[row]!;
    const read = value[row] ?? null;
    const describeRead = () => `${formatValue(keys[key[row]!])} as ${formatValue(read)}`;
    if (previous >= 0 && (value[previous] ?? null) !== read) {
      const verbPhrase = isWriteRow[previous] === 1 ? 'had written' : 'had read';
      anomalyLog.add({
        name: 'internal',
        transactions: [t],
        argument: (name) => [
          `${name(t)} read ${describeRead()}, although it ${verbPhrase} ${formatValue(value[previous] ?? null)} before.`,
        ],
      });
    }
  }

  explain(from: number, to: number, kind: number, name: NameOf): string {
    const { start, key, keys, value, isWriteRow, txnOf } = this.#columns;
    const { source } = this.#versions;
    const reader = kind === WR ? to : from;
    for (let row = start[reader]!; row < start[reader + 1]!; row++) {
      if (isWriteRow[row] === 1 || source[row] === NO_VERSION) continue;
      const keyText = formatValue(keys[key[row]!]);
      const sourceRow = source[row]!;
      if (kind === WR) {
        if (sourceRow === INITIAL || txnOf[sourceRow] !== from) continue;
        return `${name(to)} read ${keyText} as ${name(from)}'s ${formatValue(value[sourceRow])}`;
      }
      const overwriters =
        sourceRow === INITIAL
          ? this.#initialOverwriters[key[row]!]!
          : (this.#overwriters.get(sourceRow) ?? []);
      if (!overwriters.includes(to)) continue;
      const write = this.#lastWrite(to, row);
      const versionText =
        sourceRow === INITIAL ? 'before any write to it' : `as ${formatValue(value[sourceRow])}`;
      return `${name(from)} read ${keyText} ${versionText}, and ${name(to)} wrote ${formatValue(value[write])} over that`;
    }
    return `${name(from)} comes before ${name(to)}`;
  }

  logLostUpdatesAndFracturedReads(t: number, anomalyLog: AnomalyLog): void {
    const { start, isWriteRow } = this.#columns;
    for (let row = start[t]!; row < start[t + 1]!; row++)
      if (isWriteRow[row] === 1) this.#checkLostUpdate(row, anomalyLog);
      else this.#checkFracturedRead(row, anomalyLog);
  }

  /** Logs a lost update: two transactions replaced the same version. */
  #checkLostUpdate(write: number, anomalyLog: AnomalyLog): void {
    const { txnOf, key, keys, value } = this.#columns;
    const { replacedVersion, isIntermediate } = this.#versions;
    const from = replacedVersion[write]!;
    if (from === NO_VERSION || isIntermediate[write] === 1) return;
    const t = txnOf[write]!;
    const k = key[write]!;
    const overwriters =
      from === INITIAL ? this.#initialOverwriters[k]! : (this.#overwriters.get(from) ?? []);
    const other = overwriters.find(
      (u) => u !== t && replacedVersion[this.#lastWrite(u, write)] === from,
    );
    if (other === undefined) return;
    const readValue = from === INITIAL ? this.#columns.initial : value[from];
    anomalyLog.add({
      name: 'lost-update',
      transactions: [t, other],
      argument: (name) => [
        `${name(t)} and ${name(other)} both read ${formatValue(keys[k])} as ${formatValue(readValue)} and overwrote it, ` +
          `with ${formatValue(value[write])} and ${formatValue(value[this.#lastWrite(other, write)])}: one of the two is lost.`,
      ],
    });
  }

  /** Logs a fractured read: the reader saw one write of a transaction but missed another. */
  #checkFracturedRead(read: number, anomalyLog: AnomalyLog): void {
    const { start, isWriteRow, txnOf, key, keys } = this.#columns;
    const { source } = this.#versions;
    const t = txnOf[read]!;
    const from = source[read]!;
    if (from < 0) return;
    const writer = txnOf[from]!;
    for (let write = start[writer]!; write < start[writer + 1]!; write++) {
      if (isWriteRow[write] === 0) continue;
      for (let row = start[t]!; row < start[t + 1]!; row++) {
        if (key[row] !== key[write] || isWriteRow[row] === 1 || source[row] === NO_VERSION)
          continue;
        if (!this.#isOlder(source[row]!, write)) continue;
        anomalyLog.add({
          name: 'fractured-read',
          transactions: [writer, t],
          argument: (name) => [
            `${name(t)} saw only part of ${name(writer)}: its write to ${formatValue(keys[key[read]!])}, ` +
              `but an older version of ${formatValue(keys[key[write]!])} than it wrote.`,
          ],
        });
        return;
      }
    }
  }

  /** Whether the version `first` is known to precede `second`. */
  #isOlder(first: number, second: number): boolean {
    const { txnOf } = this.#columns;
    if (first === INITIAL) return true;
    const visited = new Set<number>();
    let at = second;
    while (at >= 0 && !visited.has(at)) {
      visited.add(at);
      at = this.#versions.replacedVersion[at]!;
      if (at === first) return txnOf[first] !== txnOf[second];
    }
    return false;
  }
}
