/**
 * Explains why a history is not linearizable: one sentence that names the clients, values and
 * times; the change of timing that would make it legal; and a timeline of the core.
 */

import { byCall, type History, knownOutput, type Operation } from '../history.ts';
import { checkLinearizability, type Refutation } from '../linearizability/check.ts';
import type { Proof } from '../linearizability/fast-path.ts';
import { addTo } from '../lists.ts';
import type { Model } from '../models.ts';
import { formatJson } from '../value.ts';
import { appendAnomalyCore, hasAppends } from './appends.ts';
import {
  BudgetedChecker,
  coreBudget,
  longHistoryBudget,
  type SearchBudget,
  shortHistoryBudget,
} from './budgeted-checker.ts';
import { asUnconstrained, minimizeCore, type ViolatingCore } from './core.ts';
import { describeNoOrder, matchPattern, type PatternContext } from './patterns.ts';
import { isSourceOf, missingWritersOf, sourcesOf } from './sources.ts';
import { staleReadCore } from './stale-read.ts';
import { describeOperation, drawTimeline, type OperationFormat } from './timeline.ts';
import { modelStartingAfter, windowCore } from './window.ts';

export interface ViolationExplanation<Input = unknown, Output = unknown> {
  /** `stale-read`, `lost-append` …; `no-order` when no pattern fits. */
  readonly pattern: string;
  readonly sentence: string;
  /** The change of timing that would make the history legal, if a single change is enough. */
  readonly legalIf?: string;
  readonly core: ViolatingCore<Input, Output>;
  /** A timeline of the core with a legend, in 78 columns. */
  readonly picture: readonly string[];
}

export interface ExplainOptions {
  /** Formats a time. @default String */
  readonly showTime?: (time: number) => string;
  /** Whether a suggested timing must keep each client sequential. @default 'sequential' */
  readonly clients?: 'sequential' | 'interchangeable';
}

/** A history of at least this many operations is only partly searched for the core. */
const LONG_HISTORY = 200;
/**
 * The threshold is lower with appends: each check reads all values, which grow with the history.
 */
const LONG_HISTORY_WITH_APPENDS = 100;

/** Explains a violation that `checkLinearizability` found on one key. */
export function explainViolation<State, Input, Output>(
  model: Model<State, Input, Output>,
  refutation: Refutation<Input, Output>,
  { showTime = String, clients = 'sequential' }: ExplainOptions = {},
  /** The operations on the key that failed, which the search has left out. */
  failed: History<Input, Output> = [],
): ViolationExplanation<Input, Output> {
  if (refutation.proof) return explainProof({ model, formatTime: showTime }, refutation.proof);
  const history = refutation.operations;
  const isLong = history.length >= (hasAppends(history) ? LONG_HISTORY_WITH_APPENDS : LONG_HISTORY);
  const budget = isLong ? longHistoryBudget(refutation) : shortHistoryBudget();
  const checker = new BudgetedChecker(model, budget);
  const rejectedCore = rejectedWriteCore(model, history);
  if (rejectedCore !== undefined) {
    const context = { model, history, core: rejectedCore, formatTime: showTime, checker };
    const [write, read] = [
      rejectedCore.culprit,
      rejectedCore.operations.at(-1) ?? rejectedCore.culprit,
    ];
    return {
      pattern: 'denied-write',
      sentence: `${describeOperation(context, write)} took effect all the same: ${describeOperation(context, read)} saw it.`,
      core: rejectedCore,
      picture: drawTimeline(context, rejectedCore),
    };
  }
  const core = isLong
    ? longHistoryCore(model, refutation, budget)
    : minimizeCore(model, refutation, checker);
  const context = { model, history, core, formatTime: showTime, checker };
  const { witnesses, mentioned = [], ...match } = matchPattern(context);
  const coreContext = isLong ? restrictToCore(context) : context;
  const legalIf =
    isLong && hasAppends(history) ? undefined : describeLegalTiming(coreContext, clients);
  // A value with appends has as many sources as parts, and its pattern names those that matter.
  const hasSources =
    match.pattern !== 'never-written' && !(hasAppends(history) && witnesses !== undefined);
  const sources = hasSources ? sourcesOf(model, core) : [];
  const failedWriters =
    match.pattern === 'never-written'
      ? failed.filter((op) => isSourceOf(model, op, core.culprit))
      : [];
  const shown = new Set([
    ...(isLong && witnesses ? [core.culprit] : core.operations),
    ...(witnesses ?? []),
    ...mentioned,
    ...sources,
    ...failedWriters,
  ] as typeof history);
  // The core of a long history comes from a window, which may begin after such a write.
  if (isLong && !hasAppends(history))
    for (const writer of missingWritersOf(model, [...shown], history)) shown.add(writer);
  const displayedCore = { ...core, operations: [...shown].sort(byCall) };
  const { sentence } =
    match.pattern === 'no-order' ? describeNoOrder({ ...context, core: displayedCore }) : match;
  const isSourceUnnamed = match.pattern === 'no-order' || match.pattern === 'lost-write';
  const writers = isSourceUnnamed ? sources : failedWriters;
  return {
    pattern: match.pattern,
    sentence: sentence + describeSource(context, writers),
    legalIf,
    core: displayedCore,
    picture: drawTimeline(context, displayedCore),
  };
}

/** Says why the last of these operations that has the culprit's value does not explain it. */
function describeSource<S, I, O>(
  context: PatternContext<S, I, O>,
  operations: History<I, O>,
): string {
  const { model, core } = context;
  const writer = operations.findLast((op) => isSourceOf(model, op, core.culprit));
  if (writer === undefined) return '';
  const text = describeOperation(context, writer);
  if (writer.outcome === 'fail') return ` ${text} had that value, but is recorded as failed.`;
  const needed = model.needs?.(writer.input, knownOutput(writer));
  if (needed === undefined) return '';
  const state = model.describeState?.(needed) ?? formatJson(needed);
  return ` ${text} wrote that value, but can only have taken effect while the value was ${state}.`;
}

/** Formats the proof of a fast path. */
export function explainProof<Input, Output>(
  format: OperationFormat<Input, Output>,
  { pattern, culprit, witnesses, sentence }: Proof<Input, Output>,
): ViolationExplanation<Input, Output> {
  const operations = [...witnesses, culprit].sort(byCall);
  return {
    pattern,
    sentence: sentence((operation) => describeOperation(format, operation)),
    core: { operations, culprit, relaxed: [] },
    picture: drawTimeline(format, { operations, culprit }),
  };
}

/** Tries the cheapest method first. */
function longHistoryCore<S, I, O>(
  model: Model<S, I, O>,
  refutation: Refutation<I, O>,
  budget: SearchBudget,
): ViolatingCore<I, O> {
  const history = refutation.operations;
  return (
    (hasAppends(history) ? appendAnomalyCore(model, history) : staleReadCore(model, history)) ??
    windowCore(model, refutation, budget) ??
    minimizeCore(model, refutation, new BudgetedChecker(model, budget))
  );
}

/** A context whose checks see only the core, without the thousands of other operations. */
function restrictToCore<S, I, O>(context: PatternContext<S, I, O>): PatternContext<S, I, O> {
  const { model, core } = context;
  const { start } = core;
  const checker = new BudgetedChecker(
    start ? modelStartingAfter(model, start) : model,
    coreBudget(),
  );
  const operations = core.operations.filter((op) => op !== start);
  // Adding operations that may never take effect keeps a legal history legal, so they can be
  // omitted.
  return {
    ...context,
    checker,
    core: { ...core, operations, relaxed: start ? core.relaxed : [] },
  };
}

/**
 * Finds the first read that saw the value of a write that was refused, where no other operation
 * wrote that value. The pair proves a violation regardless of the rest of the history.
 */
function rejectedWriteCore<S, I, O>(
  model: Model<S, I, O>,
  history: readonly Operation<I, O>[],
): ViolatingCore<I, O> | undefined {
  if (hasAppends(history)) return undefined;
  const writers = new Map<string, Operation<I, O>[]>();
  for (const op of history) {
    const value = model.written?.(op.input);
    if (value !== undefined) addTo(writers, value, op);
  }
  const isRejected = (op: Operation<I, O>) =>
    op.outcome === 'ok' && model.isRead?.(op.input, op.output) === true;
  const pairs = history.flatMap((read) => {
    const value = read.outcome === 'ok' ? model.seen?.(read.input, read.output) : undefined;
    const valueWriters = value === undefined ? [] : (writers.get(value) ?? []);
    const [write] = valueWriters;
    const isOnlyWriter = write !== undefined && valueWriters.length === 1;
    const isProof = isOnlyWriter && isRejected(write) && write.callAt < read.returnAt;
    return isProof ? [{ write, read }] : [];
  });
  const isNotInitial = ({ read }: { read: Operation<I, O> }) =>
    checkLinearizability(model, [read]).verdict === 'violated';
  const first = pairs.sort((a, b) => a.read.returnAt - b.read.returnAt).find(isNotInitial);
  if (first === undefined) return undefined;
  const { write, read } = first;
  const relaxed = history.filter((op) => op !== write && op !== read);
  return { operations: [write, read], culprit: write, relaxed };
}

/** Describes a change to the culprit's call or return time that would make the history legal. */
function describeLegalTiming<S, I, O>(
  { core, history, formatTime, checker }: PatternContext<S, I, O>,
  clients: ExplainOptions['clients'],
): string | undefined {
  const { culprit } = core;
  const isSameClient = (op: Operation) =>
    clients === 'sequential' &&
    op.client === culprit.client &&
    op.outcome === 'ok' &&
    op !== culprit;
  const sameClientOps = history.filter(isSameClient);
  const others = core.operations.filter((op) => op !== culprit);
  const unconstrained = core.relaxed.map(asUnconstrained);
  const isLegal = (retimedOp: Operation<I, O>, client = '') =>
    !checker.isExhausted &&
    checker.verdict([...others, ...unconstrained, { ...retimedOp, client }]) === 'ok';
  /** A client begins an operation only when its last one has ended. */
  const keepsSessionOrder = (retimedOp: Operation<I, O>) =>
    sameClientOps.length === 0 ||
    (sameClientOps.every(
      (op) => op.returnAt <= retimedOp.callAt || op.callAt >= retimedOp.returnAt,
    ) &&
      isLegal(retimedOp, culprit.client));
  if (isLegal({ ...culprit, callAt: Number.NEGATIVE_INFINITY })) {
    const returnTimes = others
      .map((op) => op.returnAt)
      .filter((t) => Number.isFinite(t) && t < culprit.callAt);
    const latest = returnTimes
      .sort((a, b) => b - a)
      .find((t) => isLegal({ ...culprit, callAt: t }));
    if (latest !== undefined && keepsSessionOrder({ ...culprit, callAt: latest }))
      return `legal if it had begun by ${formatTime(latest)}`;
  }
  if (isLegal({ ...culprit, returnAt: Number.POSITIVE_INFINITY })) {
    const callTimes = others.map((op) => op.callAt).filter((t) => t > culprit.returnAt);
    const first = callTimes.sort((a, b) => a - b).find((t) => isLegal({ ...culprit, returnAt: t }));
    if (first !== undefined && keepsSessionOrder({ ...culprit, returnAt: first }))
      return `legal if it had ended at ${formatTime(first)} or later`;
  }
  const unbounded = { ...culprit, callAt: -Infinity, returnAt: Infinity };
  return sameClientOps.length === 0 && isLegal(unbounded)
    ? 'legal if real time did not matter'
    : undefined;
}
