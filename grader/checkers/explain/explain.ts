/**
 * Explains why a history is not linearizable: one sentence that names the clients, values and
 * times; the change of timing that would make it legal; and a timeline of the core.
 */

import { byCall, type Operation } from '../history.ts';
import { checkLinearizability, type Refutation } from '../linearizability/check.ts';
import { addTo } from '../lists.ts';
import type { Model } from '../models.ts';
import { appendAnomalyCore, hasAppends } from './appends.ts';
import {
  type Budget,
  BudgetedChecker,
  coreBudget,
  longHistoryBudget,
  shortHistoryBudget,
} from './budgeted-checker.ts';
import { asUnconstrained, minimizeCore, type ViolatingCore } from './core.ts';
import {
  describeOperation,
  matchPattern,
  OPERATIONS_DRAWN_MAX,
  type PatternContext,
  shortenOperation,
} from './patterns.ts';
import { staleReadCore } from './stale-read.ts';
import { modelStartingAfter, windowCore } from './window.ts';

export interface Contradiction<Input = unknown, Output = unknown> {
  /** `stale-read`, `lost-append` …; `no-order` when no pattern fits. */
  readonly pattern: string;
  readonly sentence: string;
  /** The change of timing that would make the history legal, if a single change is enough. */
  readonly legalIf?: string;
  readonly core: ViolatingCore<Input, Output>;
  /** A timeline of the core with a legend, in at most 25 lines of 78 columns. */
  readonly picture: readonly string[];
}

export interface ExplainOptions {
  /** Formats a time. @default String */
  readonly showTime?: (time: number) => string;
}

/** From this many operations on, only a part of the history is searched for the core. */
const LONG_HISTORY = 200;
/**
 * The threshold is lower with appends: each check reads all values, which grow with the history.
 */
const LONG_HISTORY_WITH_APPENDS = 100;

/** Explains a violation that `checkLinearizability` found on one key. */
export function explainViolation<State, Input, Output>(
  model: Model<State, Input, Output>,
  refutation: Refutation<Input, Output>,
  { showTime = String }: ExplainOptions = {},
): Contradiction<Input, Output> {
  const history = refutation.operations;
  const isLong = history.length >= (hasAppends(history) ? LONG_HISTORY_WITH_APPENDS : LONG_HISTORY);
  const budget = isLong ? longHistoryBudget(refutation) : shortHistoryBudget();
  const checker = new BudgetedChecker(model, budget);
  const denied = deniedWriteCore(model, history);
  if (denied !== undefined) {
    const context = { model, history, core: denied, formatTime: showTime, checker };
    const [write, read] = [denied.culprit, denied.operations.at(-1) ?? denied.culprit];
    return {
      pattern: 'denied-write',
      sentence: `${describeOperation(context, write)} took effect all the same: ${describeOperation(context, read)} saw it.`,
      core: denied,
      picture: drawTimeline(context),
    };
  }
  const core = isLong
    ? longHistoryCore(model, refutation, budget)
    : minimizeCore(model, refutation, checker);
  const context = { model, history, core, formatTime: showTime, checker };
  const { witnesses, ...match } = matchPattern(context);
  const coreContext = isLong ? restrictToCore(context) : context;
  const legalIf = isLong && hasAppends(history) ? undefined : describeLegalTiming(coreContext);
  const proof = isLong && witnesses && ([...witnesses, core.culprit] as typeof history);
  const drawn = proof ? { ...core, operations: proof.toSorted(byCall) } : core;
  return { ...match, legalIf, core: drawn, picture: drawTimeline({ ...context, core: drawn }) };
}

/** Tries the cheapest method first. */
function longHistoryCore<S, I, O>(
  model: Model<S, I, O>,
  refutation: Refutation<I, O>,
  budget: Budget,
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
function deniedWriteCore<S, I, O>(
  model: Model<S, I, O>,
  history: readonly Operation<I, O>[],
): ViolatingCore<I, O> | undefined {
  if (hasAppends(history)) return undefined;
  const writers = new Map<string, Operation<I, O>[]>();
  for (const op of history) {
    const value = model.written?.(op.input);
    if (value !== undefined) addTo(writers, value, op);
  }
  const isDenied = (op: Operation<I, O>) =>
    op.outcome === 'ok' && model.isRead?.(op.input, op.output) === true;
  const pairs = history.flatMap((read) => {
    const value = read.outcome === 'ok' ? model.seen?.(read.input, read.output) : undefined;
    const valueWriters = value === undefined ? [] : (writers.get(value) ?? []);
    const [write] = valueWriters;
    const isOnlyWriter = write !== undefined && valueWriters.length === 1;
    const isProof = isOnlyWriter && isDenied(write) && write.callAt < read.returnAt;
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
function describeLegalTiming<S, I, O>({
  core,
  formatTime,
  checker,
}: PatternContext<S, I, O>): string | undefined {
  const { culprit } = core;
  const others = core.operations.filter((op) => op !== culprit);
  const unconstrained = core.relaxed.map(asUnconstrained);
  // The changed operation gets its own client, so that session order does not constrain it.
  const isLegal = (changed: Operation<I, O>) =>
    !checker.isExhausted &&
    checker.verdict([...others, ...unconstrained, { ...changed, client: '' }]) === 'ok';
  if (isLegal({ ...culprit, callAt: Number.NEGATIVE_INFINITY })) {
    const ends = others
      .map((op) => op.returnAt)
      .filter((t) => Number.isFinite(t) && t < culprit.callAt);
    const latest = ends.sort((a, b) => b - a).find((t) => isLegal({ ...culprit, callAt: t }));
    if (latest !== undefined) return `legal if it had begun by ${formatTime(latest)}`;
  }
  if (isLegal({ ...culprit, returnAt: Number.POSITIVE_INFINITY })) {
    const starts = others.map((op) => op.callAt).filter((t) => t > culprit.returnAt);
    const first = starts.sort((a, b) => a - b).find((t) => isLegal({ ...culprit, returnAt: t }));
    if (first !== undefined) return `legal if it had ended at ${formatTime(first)} or later`;
  }
  const timeless = { ...culprit, callAt: -Infinity, returnAt: Infinity };
  return isLegal(timeless) ? 'legal if real time did not matter' : undefined;
}

const PICTURE_WIDTH = 78;

/** Draws one lane for each client, with time from left to right, and a numbered legend. */
function drawTimeline<S, I, O>(context: PatternContext<S, I, O>): string[] {
  const { core, formatTime, model } = context;
  const drawn = core.operations.slice(-OPERATIONS_DRAWN_MAX);
  const times = [...new Set(drawn.flatMap((op) => [op.callAt, op.returnAt]))]
    .filter(Number.isFinite)
    .sort((a, b) => a - b);
  const clients = [...new Set(drawn.map((op) => op.client))];
  const margin = Math.max(...clients.map((c) => c.length)) + 2;
  // The drawing is not to scale: consecutive events are equally far apart.
  const step = Math.max(3, Math.min(12, Math.floor((PICTURE_WIDTH - margin - 3) / times.length)));
  const column = (time: number) => margin + step * times.indexOf(time);
  const lanes = clients.map((client) => {
    const lane = client.padEnd(PICTURE_WIDTH + margin).split('');
    for (const [i, op] of drawn.entries()) {
      if (op.client !== client) continue;
      const from = column(op.callAt);
      const isOpen = !Number.isFinite(op.returnAt);
      const to = isOpen
        ? Math.min(PICTURE_WIDTH - 2, column(times.at(-1) as number) + 2)
        : column(op.returnAt);
      for (let x = from; x <= to; x++) lane[x] = '─';
      lane[from] = '├';
      lane[to] = isOpen ? '…' : '┤';
      const middle = Math.floor((from + to) / 2);
      lane[middle === from ? from + 1 : middle] = String(i + 1);
    }
    return lane.join('').trimEnd().slice(0, PICTURE_WIDTH);
  });
  const list = drawn.map((op, i) => {
    const description = model.describe(op.input, op.outcome === 'ok' ? op.output : undefined);
    const end = Number.isFinite(op.returnAt) ? formatTime(op.returnAt) : 'never answered';
    const mark = op === core.culprit ? '  <' : '';
    return `${i + 1}  ${op.client.padEnd(margin - 2)}  ${shortenOperation(description, 44)}  ${formatTime(op.callAt)} – ${end}${mark}`;
  });
  return [...lanes.slice(0, 12), '', ...list];
}
