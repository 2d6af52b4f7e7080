/**
 * Infers the dependencies of a list-append history, as in Elle (Kingsbury and Alvaro 2020). The
 * last element of a read identifies the transaction that it read from (wr). Adjacent elements order
 * their writers (ww). A transaction that read a list without its next element precedes the one that
 * appended that element (rw).
 *
 * Appends that were never read still give edges: they follow all appends that were read, in an
 * unknown order among themselves.
 */

import type { AnomalyLog, NameOf, TransactionDependencies, VersionSegment } from './anomaly-log.ts';
import { type Columns, formatList, formatValue } from './columns.ts';
import { antiDependencyAdder, type Edges, RW, WR, WW } from './graph.ts';
import { type ListVersions, listOf, listVersions } from './list-versions.ts';

/** Adds the dependencies to `edges`, and the anomalies that need no cycle to `anomalyLog`. */
export function listDependencies(
  columns: Columns,
  edges: Edges,
  anomalyLog: AnomalyLog,
): TransactionDependencies {
  const versions = listVersions(columns, anomalyLog);
  const lists = new ListAnalysis(columns, versions);
  lists.addWriteEdges(edges);
  lists.addReadEdges(edges, anomalyLog);
  return lists;
}

class ListAnalysis implements TransactionDependencies {
  readonly #columns: Columns;
  readonly #versions: ListVersions;
  /** index in `order` + key number → the first writer at or after it that took effect, or -1 */
  readonly #nextWriter: Int32Array;
  /** index in `order` + key number → the last writer before it that took effect, or -1 */
  readonly #previousWriter: Int32Array;
  readonly #unobservedWriters = new Map<number, number[]>();
  readonly unorderedKeys: number[] = [];

  constructor(columns: Columns, versions: ListVersions) {
    this.#columns = columns;
    this.#versions = versions;
    const { order, start, tookEffect, position } = versions;
    const { txnOf, isWriteRow, key, keys } = columns;
    // Each key has one extra entry, for a read that saw all of its versions.
    this.#nextWriter = new Int32Array(order.length + keys.length).fill(-1);
    this.#previousWriter = new Int32Array(order.length + keys.length).fill(-1);
    for (let k = 0; k < keys.length; k++) {
      let nearest = -1;
      for (let i = start[k]!; i < start[k + 1]!; i++) {
        this.#previousWriter[i + k] = nearest;
        nearest = this.#writerOrDefault(order[i]!, nearest);
      }
      this.#previousWriter[start[k + 1]! + k] = nearest;
      nearest = -1;
      for (let i = start[k + 1]! - 1; i >= start[k]!; i--) {
        nearest = this.#writerOrDefault(order[i]!, nearest);
        this.#nextWriter[i + k] = nearest;
      }
    }
    for (let row = 0; row < txnOf.length; row++) {
      const t = txnOf[row]!;
      if (isWriteRow[row] === 0 || tookEffect[t] === 0 || position[row] !== -1) continue;
      const list = this.#unobservedWriters.get(key[row]!);
      if (list === undefined) this.#unobservedWriters.set(key[row]!, [t]);
      else if (list.at(-1) !== t) list.push(t);
    }
    for (const [k, list] of this.#unobservedWriters)
      if (list.length > 1) this.unorderedKeys.push(k);
  }

  get tookEffect(): Uint8Array {
    return this.#versions.tookEffect;
  }

  /** Each transaction with unread appends to a key is a segment. */
  segments(): VersionSegment[][] {
    return this.unorderedKeys.map((k) =>
      this.#unobservedWriters.get(k)!.map((t) => {
        const row = this.#unreadAppend(t, k);
        return { first: t, firstRow: row, last: t, lastRow: row, readers: [] };
      }),
    );
  }

  #writerOrDefault(row: number, fallback: number): number {
    if (row === -1) return fallback;
    const t = this.#columns.txnOf[row]!;
    return this.#versions.tookEffect[t] === 1 ? t : fallback;
  }

  addWriteEdges(edges: Edges): void {
    const { order, start } = this.#versions;
    for (let k = 0; k < this.#columns.keys.length; k++) {
      for (let i = start[k]! + 1; i < start[k + 1]!; i++) {
        const t = this.#writerOrDefault(order[i]!, -1);
        const previous = this.#previousWriter[i + k]!;
        if (t !== -1 && previous !== -1 && t !== previous) edges.add(previous, t, WW);
      }
      const last = this.#previousWriter[start[k + 1]! + k]!;
      if (last === -1) continue;
      for (const t of this.#unobservedWriters.get(k) ?? []) if (t !== last) edges.add(last, t, WW);
    }
  }

  /** Adds the wr and rw edges, and logs the anomalies within a single transaction. */
  addReadEdges(edges: Edges, anomalyLog: AnomalyLog): void {
    const { txnOf, isWriteRow, key, value, previousRow } = this.#columns;
    const { prefixEnd, start } = this.#versions;
    const rwEdgeAdders = new Map<number, (reader: number) => void>();
    for (let row = 0; row < txnOf.length; row++) {
      if (isWriteRow[row] === 1) continue;
      this.#checkInternal(row, anomalyLog);
      const k = key[row]!;
      const t = txnOf[row]!;
      const end = prefixEnd[row]!;
      if (end === -1) {
        this.#addIncompatibleRead(row, edges, anomalyLog);
        continue;
      }
      const earlierRow = previousRow[row]!;
      if (earlierRow >= 0 && prefixEnd[earlierRow] === end) continue;
      if (end > start[k]!) this.#checkIntermediate(row, this.#versions.order[end - 1]!, anomalyLog);
      const last = this.#previousWriter[end + k]!;
      // The read ends with its own append, so the ww edges already imply its dependencies.
      if (last === t && listOf(value[row]).length > 0) continue;
      if (last !== -1) edges.add(last, t, WR);
      const next = end < start[k + 1]! ? this.#nextWriter[end + k]! : -1;
      if (next !== -1) {
        if (next !== t) edges.add(t, next, RW);
        continue;
      }
      const unread = this.#unobservedWriters.get(k);
      if (unread === undefined) continue;
      let add = rwEdgeAdders.get(k);
      if (add === undefined) {
        add = antiDependencyAdder(edges, unread);
        rwEdgeAdders.set(k, add);
      }
      add(t);
    }
  }

  #addIncompatibleRead(row: number, edges: Edges, anomalyLog: AnomalyLog): void {
    const { key, value, txnOf } = this.#columns;
    const append = this.#versions.find(key[row]!, listOf(value[row]).at(-1));
    if (append === undefined) return;
    this.#checkIntermediate(row, append, anomalyLog);
    const writer = this.#writerOrDefault(append, -1);
    if (writer !== -1 && writer !== txnOf[row]) edges.add(writer, txnOf[row]!, WR);
  }

  #checkIntermediate(row: number, append: number, anomalyLog: AnomalyLog): void {
    if (append === -1 || this.#versions.isIntermediate[append] === 0) return;
    const { txnOf, key, keys, value } = this.#columns;
    const [from, to] = [txnOf[append]!, txnOf[row]!];
    if (from === to) return;
    anomalyLog.add({
      name: 'G1b',
      transactions: [from, to],
      argument: (name) => [
        `${name(to)} read ${formatValue(keys[key[row]!])} up to ${formatValue(value[append])}, ` +
          `in the middle of ${name(from)}, which then appended more to it.`,
      ],
    });
  }

  /**
   * A read must return what its transaction read before, followed by its own appends since then.
   */
  #checkInternal(row: number, anomalyLog: AnomalyLog): void {
    const { previousRow, isWriteRow, txnOf, key, keys, value } = this.#columns;
    let previous = previousRow[row]!;
    if (previous === -1) return;
    const list = listOf(value[row]);
    let remainingLength = list.length;
    let isConsistent = true;
    while (isConsistent && previous >= 0 && isWriteRow[previous] === 1) {
      isConsistent = remainingLength > 0 && list[--remainingLength] === value[previous];
      previous = previousRow[previous]!;
    }
    if (isConsistent && previous >= 0) {
      const read = listOf(value[previous]);
      isConsistent =
        read.length === remainingLength && read.every((element, i) => element === list[i]);
    }
    if (isConsistent) return;
    const t = txnOf[row]!;
    const expected: string[] = [];
    let at = previousRow[row]!;
    for (; at >= 0 && isWriteRow[at] === 1; at = previousRow[at]!)
      expected.unshift(formatValue(value[at]));
    const earlierReadText = at >= 0 ? `it had read ${formatValue(listOf(value[at]))}` : '';
    const ownAppendsText =
      expected.length > 0 ? `it had appended ${expected.join(', ')} itself` : '';
    anomalyLog.add({
      name: 'internal',
      transactions: [t],
      argument: (name) => [
        `${name(t)} read ${formatValue(keys[key[row]!])} as ${formatValue(list)}, ` +
          `although ${[earlierReadText, ownAppendsText].filter(Boolean).join(' and ')}.`,
      ],
    });
  }

  explain(from: number, to: number, kind: number, name: NameOf): string {
    const { start: rows, key, keys, value, isWriteRow, txnOf } = this.#columns;
    const { position, prefixEnd, start, order } = this.#versions;
    const reader = kind === WR ? to : from;
    for (let row = rows[reader]!; row < rows[reader + 1]!; row++) {
      const k = key[row]!;
      const list = formatValue(keys[k]);
      if (kind === WW && isWriteRow[row] === 1) {
        const at = position[row]!;
        if (at === -1) continue;
        let i = at + 1;
        while (i < start[k + 1]! && this.#writerOrDefault(order[i]!, -1) === -1) i++;
        if (i < start[k + 1]!) {
          if (txnOf[order[i]!] !== to) continue;
          return `${name(to)} appended ${formatValue(value[order[i]!])} to ${list} after ${name(from)}'s ${formatValue(value[row])}`;
        }
        const unread = this.#unreadAppend(to, k);
        if (unread === -1) continue;
        return `${name(to)} appended ${formatValue(value[unread])} to ${list}, where all reads still end with ${name(from)}'s ${formatValue(value[row])}`;
      }
      if (isWriteRow[row] === 1 || kind === WW) continue;
      const end = prefixEnd[row]!;
      if (kind === WR) {
        const last =
          end === -1
            ? this.#writerOrDefault(this.#versions.find(k, listOf(value[row]).at(-1)) ?? -1, -1)
            : this.#previousWriter[end + k]!;
        if (last !== from) continue;
        let i = end - 1;
        while (end !== -1 && this.#writerOrDefault(order[i]!, -1) === -1) i--;
        const element = end === -1 ? listOf(value[row]).at(-1) : value[order[i]!];
        return `${name(to)} read ${name(from)}'s append of ${formatValue(element)} to ${list}`;
      }
      if (end === -1) continue;
      const next = end < start[k + 1]! ? this.#nextWriter[end + k]! : -1;
      let append = -1;
      if (next === -1) append = this.#unreadAppend(to, k);
      else if (next === to) {
        let i = end;
        while (this.#writerOrDefault(order[i]!, -1) === -1) i++;
        append = order[i]!;
      }
      if (append === -1) continue;
      return `${name(from)} read ${list} as ${formatList(value[row])}, without ${name(to)}'s append of ${formatValue(value[append])}`;
    }
    return `${name(from)} comes before ${name(to)}`;
  }

  #unreadAppend(t: number, k: number): number {
    const { start, key, isWriteRow } = this.#columns;
    for (let row = start[t]!; row < start[t + 1]!; row++)
      if (key[row] === k && isWriteRow[row] === 1 && this.#versions.position[row] === -1)
        return row;
    return -1;
  }

  logLostUpdatesAndFracturedReads(t: number, anomalyLog: AnomalyLog): void {
    const { start, isWriteRow } = this.#columns;
    for (let row = start[t]!; row < start[t + 1]!; row++)
      if (isWriteRow[row] === 1) this.#checkLostUpdate(row, anomalyLog);
      else this.#checkFracturedRead(row, anomalyLog);
  }

  /** Logs a lost update: another append came between a transaction's read and its append. */
  #checkLostUpdate(append: number, anomalyLog: AnomalyLog): void {
    const { previousRow, isWriteRow, txnOf, key, keys, value } = this.#columns;
    const { prefixEnd, position, start } = this.#versions;
    const read = previousRow[append]!;
    // Only the first of several appends directly follows the read.
    if (read === -1 || isWriteRow[read] === 1 || prefixEnd[read] === -1) return;
    const k = key[append]!;
    const t = txnOf[append]!;
    let other = -1;
    if (prefixEnd[read]! < start[k + 1]!) {
      const next = this.#nextWriter[prefixEnd[read]! + k]!;
      if (next !== t) other = next;
    }
    if (other === -1 && position[append] === -1)
      other =
        (this.#unobservedWriters.get(k) ?? []).find(
          (u) => u !== t && this.#hasReadLatestVersion(u, k),
        ) ?? -1;
    if (other === -1) return;
    anomalyLog.add({
      name: 'lost-update',
      transactions: [t, other],
      argument: (name) => [
        `${name(t)} read ${formatValue(keys[k])} as ${formatList(value[read])} and appended ` +
          `${formatValue(value[append])} to it; ${name(other)} also appended to it, unseen, in between.`,
      ],
    });
  }

  /** Whether `t` read the longest observed version of key k before it appended to it. */
  #hasReadLatestVersion(t: number, k: number): boolean {
    const { start, key, isWriteRow } = this.#columns;
    for (let row = start[t]!; row < start[t + 1]!; row++)
      if (key[row] === k)
        return (
          isWriteRow[row] === 0 && this.#versions.prefixEnd[row] === this.#versions.start[k + 1]
        );
    return false;
  }

  /** Logs a fractured read: the reader saw one append of a transaction but missed another. */
  #checkFracturedRead(read: number, anomalyLog: AnomalyLog): void {
    const { start: rows, isWriteRow, txnOf, key, keys, value } = this.#columns;
    const { prefixEnd, position } = this.#versions;
    const t = txnOf[read]!;
    if (prefixEnd[read] === -1) return;
    let at = prefixEnd[read]! + key[read]!;
    while (this.#previousWriter[at] === t) at--;
    const writer = this.#previousWriter[at]!;
    if (writer === -1) return;
    for (let append = rows[writer]!; append < rows[writer + 1]!; append++) {
      if (isWriteRow[append] === 0) continue;
      for (let row = rows[t]!; row < rows[t + 1]!; row++) {
        if (key[row] !== key[append] || isWriteRow[row] === 1 || prefixEnd[row] === -1) continue;
        if (position[append] !== -1 && position[append]! < prefixEnd[row]!) continue;
        anomalyLog.add({
          name: 'fractured-read',
          transactions: [writer, t],
          argument: (name) => [
            `${name(t)} saw only part of ${name(writer)}: its append to ${formatValue(keys[key[read]!])}, ` +
              `but not that of ${formatValue(value[append])} to ${formatValue(keys[key[append]!])}.`,
          ],
        });
        return;
      }
    }
  }
}
