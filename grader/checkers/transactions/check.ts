/**
 * Checks transaction histories against the isolation levels of `levels.ts`. One pass determines
 * which levels are ruled out, which are proven to hold, and which are undecided.
 */

import { type Anomaly, AnomalyLog, type ExplainEdge } from './anomaly-log.ts';
import { addClientOrder } from './client-order.ts';
import { type Columns, columnsOf, formatValue, type TransactionHistory } from './columns.ts';
import { findCycles } from './cycles.ts';
import { Edges, graphOf, REALTIME, SESSION } from './graph.ts';
import {
  LEVELS,
  type Level,
  levelsImpliedBy,
  strongest,
  weakest,
  weakestForbidding,
} from './levels.ts';
import { listDependencies } from './list-append.ts';
import { registerDependencies } from './rw-register.ts';
import { checkSerialOrder } from './serial-order.ts';
import { searchUndecidedLevels } from './undecided-levels.ts';

export { LEVELS, type Level, type TransactionHistory };

export interface TransactionOptions {
  /** The level that the system claims. Default: strict-serializable. */
  readonly level?: Level;
  /** The edges to visit in search of short cycles. No verdict depends on it. Default: 5,000,000. */
  readonly stepsMax?: number;
  /**
   * The step limit of each search for an order of blind writes or unread appends. Default: 20 for
   * each transaction, and at least 200,000.
   */
  readonly orderStepsMax?: number;
  /** The initial value of a register. No transaction may write it. Default: null. */
  readonly initial?: unknown;
  /** Formats a time. Default: String. */
  readonly showTime?: (time: number) => string;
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
  readonly undecided: {
    readonly levels: readonly Level[];
    readonly why: string;
    /** The step limit, if a higher one could decide `level`. */
    readonly stepsMax?: number;
  };
  /** The anomalies, beginning with those that rule out the weakest levels. */
  readonly anomalies: readonly Anomaly[];
  readonly history: TransactionHistory;
}

const STEPS_MAX = 5_000_000;
const ORDER_STEPS_MIN = 200_000;
const ORDER_STEPS_PER_TRANSACTION = 20;

/**
 * Checks transactions of `['append', key, value]` and `['r', key, list]`, where no value is
 * appended to a key twice. Takes linear time, including real-time edges. If several appends to a
 * key were never read, snapshot isolation takes a bounded search for their order.
 *
 * @throws MalformedHistory naming the line
 */
export function checkListAppend(
  history: TransactionHistory,
  options: TransactionOptions = {},
): TransactionResult {
  return check(columnsOf(history, 'append'), 'append', options);
}

/**
 * Checks transactions of `['w', key, value]` and `['r', key, value]`, where no value is written to
 * a key twice. If every transaction reads a key before it writes it, this is exact for every level
 * and takes linear time, including real-time edges. Blind writes take a bounded search for their
 * order, and what it cannot settle is undecided.
 *
 * @throws MalformedHistory naming the line
 */
export function checkRwRegister(
  history: TransactionHistory,
  options: TransactionOptions = {},
): TransactionResult {
  return check(columnsOf(history, 'w', options.initial), 'w', options);
}

const WORKLOADS = {
  append: {
    dependenciesOf: listDependencies,
    /** The strongest level that holds in any version order, unless an anomaly rules it out. */
    orderIndependentLevel: 'read-atomic',
    unorderedWrites: 'appends that no read shows',
    advice: 'read every key once more at the end',
  },
  w: {
    dependenciesOf: registerDependencies,
    orderIndependentLevel: 'read-committed',
    unorderedWrites: 'blind writes',
    advice: 'let each transaction read a key before it writes it',
  },
} as const;

function check(
  columns: Columns,
  writeKind: 'append' | 'w',
  options: TransactionOptions,
): TransactionResult {
  const { history, count, keys } = columns;
  const { level = 'strict-serializable', showTime = String } = options;
  const { dependenciesOf, orderIndependentLevel, unorderedWrites, advice } = WORKLOADS[writeKind];
  const anomalyLog = new AnomalyLog();
  const edges = new Edges(count, 2 * columns.txnOf.length + 4 * count);
  const dependencies = dependenciesOf(columns, edges, anomalyLog);
  const { tookEffect, unorderedKeys } = dependencies;
  addClientOrder(edges, history, tookEffect);
  const explain: ExplainEdge = (from, to, kind, name) => {
    if (kind === SESSION) return `client ${history[from]!.client} ran ${name(to)} after it`;
    if (kind === REALTIME)
      return `it returned at ${showTime(history[from]!.returnAt)}, before ${name(to)} was called at ${showTime(history[to]!.callAt)}`;
    return dependencies.explain(from, to, kind, name);
  };
  findCycles({
    graph: graphOf(edges),
    transactions: count,
    dependencies,
    anomalyLog,
    stepsMax: options.stepsMax ?? STEPS_MAX,
    explain,
  });

  const stepsMax =
    options.orderStepsMax ?? Math.max(ORDER_STEPS_MIN, ORDER_STEPS_PER_TRANSACTION * count);
  const segments = () => dependencies.segments();
  const { proven, levelsAtStepLimit } =
    unorderedKeys.length === 0
      ? { proven: new Set(LEVELS), levelsAtStepLimit: new Set() }
      : searchUndecidedLevels({
          columns,
          writeKind,
          edges,
          segments,
          anomalyLog,
          explain,
          stepsMax,
        });
  if (levelsAtStepLimit.has('strict-serializable') && !anomalyLog.rulesOut('strict-serializable')) {
    const anomaly = checkSerialOrder(columns, tookEffect);
    if (anomaly !== undefined) anomalyLog.add(anomaly);
  }

  const ruledOut = LEVELS.filter((candidate) => anomalyLog.rulesOut(candidate));
  const possibleLevels = LEVELS.filter((candidate) => !ruledOut.includes(candidate));
  const satisfiedLevels = possibleLevels.filter(
    (candidate) =>
      proven.has(candidate) || levelsImpliedBy(orderIndependentLevel).includes(candidate),
  );
  // Any system could have produced a history without a success, so that must not pass.
  const hasSuccess = history.some(({ outcome }) => outcome === 'ok');
  const isSatisfied = hasSuccess && satisfiedLevels.includes(level);
  const verdict = ruledOut.includes(level) ? 'violated' : isSatisfied ? 'ok' : 'undecided';
  const examples = unorderedKeys.slice(0, 3).map((k) => formatValue(keys[k]));
  const subject = `the order of ${unorderedWrites}, such as those to ${examples.join(', ')},`;
  const reason = levelsAtStepLimit.has(level)
    ? { why: `${subject} was not found in ${stepsMax} steps`, stepsMax }
    : { why: hasSuccess ? `${subject} is unknown; ${advice}` : 'no transaction succeeded' };
  const rank = ({ name }: Anomaly) =>
    Math.min(...weakestForbidding(name).map((candidate) => LEVELS.indexOf(candidate)));
  return {
    verdict,
    level,
    transactions: tookEffect.reduce((sum, flag) => sum + flag, 0),
    ruledOut: weakest(ruledOut),
    holds: strongest(satisfiedLevels),
    undecided: {
      levels: possibleLevels.filter((candidate) => !satisfiedLevels.includes(candidate)),
      ...reason,
    },
    anomalies: anomalyLog.all().toSorted((a, b) => rank(a) - rank(b)),
    history,
  };
}
