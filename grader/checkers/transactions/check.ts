/**
 * Checks transaction histories against the isolation levels of `levels.ts`. One pass determines
 * which levels are ruled out, which are proven to hold, and which are undecided.
 */

import {
  type Anomaly,
  type AnomalyInstance,
  AnomalyLog,
  type Dependencies,
  type NameOf,
} from './anomaly-log.ts';
import { addClientOrder } from './client-order.ts';
import { columnsOf, MalformedHistory, type TransactionHistory } from './columns.ts';
import { findCycles } from './cycles.ts';
import { Edges, graphOf, REALTIME, SESSION } from './graph.ts';
import {
  anomaliesForbiddenBy,
  type ClientOrder,
  LEVELS,
  type Level,
  levelsImpliedBy,
  ORDERS,
  strongest,
  suffixed,
  weakest,
  weakestForbidding,
} from './levels.ts';
import { type ListDependencies, listDependencies } from './list-append.ts';
import { registerDependencies } from './rw-register.ts';
import { hasSerialOrder, SERIAL_STEPS_MAX } from './serial.ts';
import {
  satisfiesSnapshotIsolation,
  withListsOrdered,
  withRegistersOrdered,
} from './version-order.ts';

export { LEVELS, type Level, MalformedHistory, type TransactionHistory };

export interface TransactionOptions {
  /** The level that the system claims. Default: strict-serializable. */
  readonly level?: Level;
  /** The edges to visit in search of short cycles. No verdict depends on it. Default: 5,000,000. */
  readonly stepsMax?: number;
  /** The step limit of the search for an order of blind writes. Default: 50,000. */
  readonly orderStepsMax?: number;
  /** The initial value of a register. No transaction may write it. Default: null. */
  readonly initial?: unknown;
}

/**
 * - `ok`: there is an order of the transactions that `level` allows.
 * - `violated`: there is none, as `anomalies` prove.
 * - `undecided`: no anomaly was found, but too little was observed for a proof. Never a pass.
 */
export type TransactionVerdict = 'ok' | 'violated' | 'undecided';

/** The verdict on one isolation level, and which others hold or are ruled out. */
export interface TransactionResult {
  readonly verdict: TransactionVerdict;
  readonly level: Level;
  /** The number of transactions that took effect. */
  readonly transactions: number;
  /** The weakest levels ruled out. */
  readonly ruledOut: readonly Level[];
  /** The strongest levels that hold for certain. */
  readonly holds: readonly Level[];
  /** The levels that are neither ruled out nor proven, weakest first, and the reason. */
  readonly undecided: { readonly levels: readonly Level[]; readonly why: string };
  /** The anomalies, beginning with those that rule out the weakest levels. */
  readonly anomalies: readonly Anomaly[];
  readonly history: TransactionHistory;
}

const STEPS_MAX = 5_000_000;

/**
 * Checks transactions of `['append', key, value]` and `['r', key, list]`, where no value is
 * appended to a key twice. Takes linear time, including real-time edges. The result is exact for
 * every level if each key has at most one unread append; otherwise snapshot isolation may be
 * undecided.
 *
 * @throws MalformedHistory naming the line
 */
export function checkListAppend(
  history: TransactionHistory,
  options: TransactionOptions = {},
): TransactionResult {
  const columns = columnsOf(history, 'append');
  const anomalyLog = new AnomalyLog();
  const edges = new Edges(columns.count);
  const lists = listDependencies(columns, edges, anomalyLog);
  addClientOrder(edges, history, lists.tookEffect);
  addCycleAnomalies({ history, edges, dependencies: lists, anomalyLog, options });
  const isProven = (level: Level) => holdsInSomeAppendOrder(level, lists, edges, anomalyLog);
  const why = `the order of appends that no read shows, such as those to ${[
    ...lists.unordered.keys(),
  ]
    .slice(0, 3)
    .map((k) => JSON.stringify(columns.keys[k]))
    .join(', ')}, is unknown; read every key once more at the end`;
  return resultOf({ history, dependencies: lists, anomalyLog, options, isProven, why });
}

interface CheckContext {
  readonly history: TransactionHistory;
  readonly dependencies: Dependencies;
  readonly anomalyLog: AnomalyLog;
  readonly options: TransactionOptions;
}

/**
 * Checks transactions of `['w', key, value]` and `['r', key, value]`, where no value is written to
 * a key twice. If every transaction reads a key before it writes it, this is exact for every level
 * and takes linear time, including real-time edges. Blind writes leave the version order unknown. A
 * bounded search then tries to find one, and what it cannot settle is undecided.
 *
 * @throws MalformedHistory naming the line
 */
export function checkRwRegister(
  history: TransactionHistory,
  options: TransactionOptions = {},
): TransactionResult {
  const columns = columnsOf(history, 'w', options.initial);
  const anomalyLog = new AnomalyLog();
  const edges = new Edges(columns.count);
  const registers = registerDependencies(columns, edges, anomalyLog);
  addClientOrder(edges, history, registers.tookEffect);
  addCycleAnomalies({ history, edges, dependencies: registers, anomalyLog, options });
  const serial = new Map<ClientOrder, boolean>();
  const stepsMax = options.orderStepsMax ?? SERIAL_STEPS_MAX;
  if (registers.trees.size > 0)
    for (const order of ORDERS) {
      if (isRuledOut(SERIALIZABLE_LEVEL[order], anomalyLog)) break;
      const explained = hasSerialOrder(columns, registers.tookEffect, order, stepsMax);
      if (explained === 'no') anomalyLog.add(noOrder(order, history.length));
      serial.set(order, explained === 'yes');
    }
  const isProven = (level: Level): boolean => {
    if (registers.trees.size === 0 || levelsImpliedBy('read-committed').includes(level))
      return true;
    if (
      ORDERS.some((op) => serial.get(op) && levelsImpliedBy(SERIALIZABLE_LEVEL[op]).includes(level))
    )
      return true;
    if (level === 'repeatable-read' || level === SERIALIZABLE_LEVEL[orderOf(level)]) return false;
    const order = orderOf(level);
    return satisfiesSnapshotIsolation(
      withRegistersOrdered(columns, registers, edges, order),
      order,
    );
  };
  const open = [...registers.trees.keys()].slice(0, 3).map((k) => JSON.stringify(columns.keys[k]));
  const why =
    `the order of blind writes, such as those to ${open.join(', ')}, is unknown; ` +
    'let each transaction read a key before it writes it';
  return resultOf({ history, dependencies: registers, anomalyLog, options, isProven, why });
}

function noOrder(order: ClientOrder, count: number): AnomalyInstance {
  const constraints = {
    none: '',
    session: ' that keep the order of each client',
    realtime: ' that keep the order of real time',
  } as const;
  return {
    name: suffixed('no-order', order),
    transactions: [],
    argument: () => [
      `All orders of the ${count} transactions${constraints[order]} were tried; none explains every read.`,
    ],
  };
}

function addCycleAnomalies({
  history,
  edges,
  dependencies,
  anomalyLog,
  options,
}: CheckContext & { edges: Edges }) {
  const explain = (from: number, to: number, kind: number, name: NameOf): string => {
    if (kind === SESSION) return `client ${history[from]!.client} ran ${name(to)} after it`;
    if (kind === REALTIME)
      return `it returned at ${history[from]!.returnAt}, before ${name(to)} was called at ${history[to]!.callAt}`;
    return dependencies.explain(from, to, kind, name);
  };
  findCycles({
    graph: graphOf(edges),
    transactions: history.length,
    dependencies,
    anomalyLog,
    stepsMax: options.stepsMax ?? STEPS_MAX,
    explain,
  });
}

/**
 * Whether `level`, which no anomaly rules out, holds for some order of the unread appends. In an
 * acyclic graph any topological order works. Read atomic and weaker levels forbid no cycles with rw
 * edges, so a topological order of the other edges works. For the rest, one order is tried.
 */
function holdsInSomeAppendOrder(
  level: Level,
  lists: ListDependencies,
  edges: Edges,
  anomalyLog: AnomalyLog,
) {
  if (lists.unordered.size === 0 || levelsImpliedBy('read-atomic').includes(level)) return true;
  const order = orderOf(level);
  if (!isRuledOut(SERIALIZABLE_LEVEL[order], anomalyLog)) return true;
  return (
    level !== 'repeatable-read' &&
    satisfiesSnapshotIsolation(withListsOrdered(lists, edges, order), order)
  );
}

const SERIALIZABLE_LEVEL = {
  none: 'serializable',
  session: 'strong-session-serializable',
  realtime: 'strict-serializable',
} as const;

function orderOf(level: Level): ClientOrder {
  if (anomaliesForbiddenBy(level).includes('G0-realtime')) return 'realtime';
  return anomaliesForbiddenBy(level).includes('G0-process') ? 'session' : 'none';
}

function isRuledOut(level: Level, anomalyLog: AnomalyLog): boolean {
  return anomaliesForbiddenBy(level).some((name) => anomalyLog.has(name));
}

function resultOf({
  history,
  dependencies,
  anomalyLog,
  options,
  isProven,
  why,
}: CheckContext & { isProven: (level: Level) => boolean; why: string }): TransactionResult {
  const level = options.level ?? 'strict-serializable';
  const excluded = LEVELS.filter((l) => isRuledOut(l, anomalyLog));
  const open = LEVELS.filter((l) => !excluded.includes(l));
  const proven = open.filter(isProven);
  const verdict = excluded.includes(level)
    ? 'violated'
    : proven.includes(level)
      ? 'ok'
      : 'undecided';
  const rank = ({ name }: Anomaly) =>
    Math.min(...weakestForbidding(name).map((l) => LEVELS.indexOf(l)));
  return {
    verdict,
    level,
    transactions: dependencies.tookEffect.reduce((sum, flag) => sum + flag, 0),
    ruledOut: weakest(excluded),
    holds: strongest(proven),
    undecided: { levels: open.filter((l) => !proven.includes(l)), why },
    anomalies: anomalyLog.all().toSorted((a, b) => rank(a) - rank(b)),
    history,
  };
}
