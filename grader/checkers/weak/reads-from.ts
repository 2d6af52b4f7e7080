/**
 * Reduces a history of registers or lists to its reads-from relation: which keys each transaction
 * wrote, and whose write each read returned.
 */

import { type Anomaly, AnomalyLog } from '../transactions/anomaly-log.ts';
import { type Columns, columnsOf, type TransactionHistory } from '../transactions/columns.ts';
import { type Edges, WW } from '../transactions/graph.ts';
import { listOf, listVersions } from '../transactions/list-versions.ts';
import { registerVersions } from '../transactions/register-versions.ts';
import {
  findInternalAnomalies,
  type InternalAnomaly,
  listReadCheck,
  registerReadCheck,
} from './internal.ts';

/** The version before any write. */
export const INITIAL = -1;

export interface Read {
  readonly reader: number;
  readonly key: number;
  /** The transaction that wrote the value, or INITIAL. */
  readonly from: number;
}

export interface ReadsFrom {
  readonly columns: Columns;
  /** transaction → 1 when it took effect */
  readonly tookEffect: Uint8Array;
  /** transaction → its reads of what others wrote, in its own order */
  readonly readsByTxn: readonly (readonly Read[])[];
  /** transaction → keys that it wrote */
  readonly writes: readonly ReadonlySet<number>[];
  /** Garbage reads, aborted reads and the like, which violate every model. */
  readonly invalidReads: readonly Anomaly[];
  /** Anomalies that violate some models in every order of the transactions. */
  readonly internal: readonly InternalAnomaly[];
  /** Adds the ww edges that reads reveal. Only lists reveal any. */
  addWwEdges(edges: Edges): void;
}

/** @throws MalformedHistory naming the line */
export function readsFromOf(
  history: TransactionHistory,
  write: 'append' | 'w',
  initial?: unknown,
): ReadsFrom {
  const columns = columnsOf(history, write, initial);
  return write === 'w' ? registerReadsFrom(columns) : listReadsFrom(columns);
}

function registerReadsFrom(columns: Columns): ReadsFrom {
  const anomalyLog = new AnomalyLog();
  const versions = registerVersions(columns, anomalyLog);
  const { tookEffect, source } = versions;
  const internal = findInternalAnomalies(columns, registerReadCheck(columns, versions));
  const { txnOf } = columns;
  const writerOf = (row: number, followsOwnWrite: boolean) => {
    // A transaction's own write hides what others wrote.
    if (followsOwnWrite) return undefined;
    const write = source[row]!;
    if (write === INITIAL) return INITIAL;
    return write >= 0 && tookEffect[txnOf[write]!] === 1 ? txnOf[write]! : undefined;
  };
  return {
    ...collectReadsAndWrites(columns, tookEffect, writerOf),
    invalidReads: anomalyLog.all(),
    internal,
    addWwEdges: () => {},
  };
}

function listReadsFrom(columns: Columns): ReadsFrom {
  const anomalyLog = new AnomalyLog();
  const versions = listVersions(columns, anomalyLog);
  const { tookEffect, order, start, position, find } = versions;
  const internal = findInternalAnomalies(columns, listReadCheck(columns, versions));
  const { txnOf, key, keys, value, isWriteRow } = columns;
  const writerOf = (row: number) => {
    const list = listOf(value[row]);
    for (let i = list.length - 1; i >= 0; i--) {
      const append = find(key[row]!, list[i]);
      if (append === undefined || tookEffect[txnOf[append]!] === 0) return undefined;
      if (txnOf[append] !== txnOf[row]) return txnOf[append]!;
    }
    return INITIAL;
  };
  const addWwEdges = (edges: Edges) => {
    const last = new Int32Array(keys.length).fill(-1);
    const addWwEdge = (k: number, t: number) => {
      if (last[k] !== -1 && last[k] !== t) edges.add(last[k]!, t, WW);
    };
    for (let k = 0; k < keys.length; k++)
      for (let i = start[k]!; i < start[k + 1]!; i++) {
        if (order[i] === -1 || tookEffect[txnOf[order[i]!]!] === 0) continue;
        addWwEdge(k, txnOf[order[i]!]!);
        last[k] = txnOf[order[i]!]!;
      }
    // Appends that no read shows come after all those that reads show.
    for (let row = 0; row < txnOf.length; row++)
      if (isWriteRow[row] === 1 && position[row] === -1 && tookEffect[txnOf[row]!] === 1)
        addWwEdge(key[row]!, txnOf[row]!);
  };
  return {
    ...collectReadsAndWrites(columns, tookEffect, writerOf),
    invalidReads: anomalyLog.all(),
    internal,
    addWwEdges,
  };
}

function collectReadsAndWrites(
  columns: Columns,
  tookEffect: Uint8Array,
  writerOf: (row: number, followsOwnWrite: boolean) => number | undefined,
): Omit<ReadsFrom, 'invalidReads' | 'internal' | 'addWwEdges'> {
  const { count, start, key, isWriteRow } = columns;
  const readsByTxn: Read[][] = [];
  const writeSets: Set<number>[] = [];
  for (let t = 0; t < count; t++) {
    const reads: Read[] = [];
    const keys = new Set<number>();
    for (let row = start[t]!; row < start[t + 1]!; row++) {
      const k = key[row]!;
      if (isWriteRow[row] === 1) {
        keys.add(k);
        continue;
      }
      const source = writerOf(row, keys.has(k));
      if (source !== undefined) reads.push({ reader: t, key: k, from: source });
    }
    readsByTxn.push(reads);
    writeSets.push(keys);
  }
  return { columns, tookEffect, readsByTxn, writes: writeSets };
}
