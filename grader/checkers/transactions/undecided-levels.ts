/**
 * Decides the isolation levels that are still open because the reads do not determine the version
 * order. Each is searched for separately (`version-order.ts`), and a conflict becomes an anomaly
 * with its proof.
 */

import { locationOf } from '../history.ts';
import type {
  AnomalyInstance,
  AnomalyLog,
  ExplainEdge,
  NameOf,
  VersionSegment,
} from './anomaly-log.ts';
import { type Columns, formatValue } from './columns.ts';
import { classify, edgeNameOf } from './cycles.ts';
import { type Edges, RW } from './graph.ts';
import { type AnomalyName, type Level, levelsImpliedBy, withOrderSuffix } from './levels.ts';
import {
  type Dependency,
  type Ordering,
  searchVersionOrder,
  type VersionOrderQuery,
} from './version-order.ts';

type UndecidedLevel = Pick<VersionOrderQuery, 'isolation' | 'order'> & { readonly level: Level };

/** Strongest first, because once a level holds, the levels that it implies need no search. */
const SEARCH_LEVELS: readonly UndecidedLevel[] = [
  { level: 'strict-serializable', isolation: 'serial', order: 'realtime' },
  { level: 'strong-snapshot-isolation', isolation: 'snapshot', order: 'realtime' },
  { level: 'strong-session-serializable', isolation: 'serial', order: 'session' },
  { level: 'strong-session-snapshot-isolation', isolation: 'snapshot', order: 'session' },
  { level: 'serializable', isolation: 'serial', order: 'none' },
  { level: 'snapshot-isolation', isolation: 'snapshot', order: 'none' },
];

export interface LevelSearchInput {
  readonly columns: Columns;
  readonly writeKind: 'append' | 'w';
  readonly edges: Edges;
  readonly segments: () => VersionOrderQuery['segments'];
  readonly anomalyLog: AnomalyLog;
  readonly explain: ExplainEdge;
  /** The limit of each search. */
  readonly stepsMax: number;
}

export interface LevelSearchResult {
  readonly proven: ReadonlySet<Level>;
  /** The levels that a search could have proven, had it not reached its limit. */
  readonly levelsAtStepLimit: ReadonlySet<Level>;
}

/** Logs an anomaly for each level that is refuted. */
export function searchUndecidedLevels(input: LevelSearchInput): LevelSearchResult {
  const { columns, writeKind, edges, anomalyLog, stepsMax } = input;
  const { history } = columns;
  const [proven, levelsAtStepLimit] = [new Set<Level>(), new Set<Level>()];
  const conflicts: [UndecidedLevel, readonly Dependency[]][] = [];
  let segments: VersionOrderQuery['segments'] | undefined;
  const search = ({ isolation, order }: UndecidedLevel) => {
    // The unordered appends were never read, so they fit any serial order of the transactions.
    if (writeKind === 'append' && isolation === 'serial') return { type: 'found' } as const;
    if (stepsMax === 0) return { type: 'limit' } as const;
    segments ??= input.segments();
    return searchVersionOrder({ history, edges, segments, isolation, order, stepsMax });
  };
  for (const candidate of SEARCH_LEVELS) {
    const { level } = candidate;
    if (proven.has(level) || anomalyLog.rulesOut(level)) continue;
    const result = search(candidate);
    if (result.type === 'conflict') conflicts.push([candidate, result.cycle]);
    else
      for (const implied of levelsImpliedBy(level))
        (result.type === 'found' ? proven : levelsAtStepLimit).add(implied);
  }
  for (const [candidate, cycle] of conflicts.reverse())
    if (!anomalyLog.rulesOut(candidate.level)) anomalyLog.add(anomalyOf(input, candidate, cycle));
  return { proven, levelsAtStepLimit };
}

/**
 * The edges that follow from an ordering hold only at the level that was searched for. So the name
 * must not be one that a weaker level forbids, whatever the cycle looks like.
 */
function anomalyNameOf(
  { isolation, order }: UndecidedLevel,
  cycle: readonly Dependency[],
): AnomalyName {
  if (isolation === 'serial') return withOrderSuffix('no-order', order);
  const hasRw = cycle.some(({ kind }) => kind === RW);
  return withOrderSuffix(hasRw ? classify(cycle) : 'no-snapshot-order', order);
}

function anomalyOf(input: LevelSearchInput, level: UndecidedLevel, cycle: readonly Dependency[]) {
  const transactions = cycle.map(({ from }) => from);
  const orderings = new Set(cycle.flatMap(({ ordering }) => ordering ?? []));
  const withLocationFallback =
    (name: NameOf): NameOf =>
    (t) =>
      transactions.includes(t) ? name(t) : locationOf(input.columns.history, t);
  return {
    name: anomalyNameOf(level, cycle),
    transactions,
    edges: cycle.map(({ kind }) => edgeNameOf(kind)),
    argument: (name) => explainCycle(input, cycle, name),
    premises: (name) =>
      [...orderings].map((ordering) =>
        explainOrdering(input, ordering, withLocationFallback(name)),
      ),
  } satisfies AnomalyInstance;
}

const successorIn = (cycle: readonly Dependency[], i: number) =>
  cycle[(i + 1) % cycle.length]!.from;

function explainCycle(
  input: LevelSearchInput,
  cycle: readonly Dependency[],
  name: NameOf,
): string[] {
  return cycle.map(({ from, kind, ordering }, i) => {
    const to = successorIn(cycle, i);
    if (ordering === undefined) return input.explain(from, to, kind, name);
    const { key, older, newer } = valuesOf(input.columns, ordering);
    if (kind === RW)
      return `${name(from)} read ${key} as ${older}, and ${name(to)} wrote ${newer} later`;
    const verb = input.writeKind === 'append' ? 'appended' : 'wrote';
    return `${name(to)} ${verb} ${newer} to ${key} after ${name(from)}'s ${older}`;
  });
}

/** A premise lists at most this many edges of the cycle that rules out the reverse order. */
const PREMISE_STEPS_MAX = 4;

function explainOrdering(input: LevelSearchInput, ordering: Ordering, name: NameOf): string {
  const { key, older, newer } = valuesOf(input.columns, ordering);
  const claim = `In ${key}, ${older} (${name(ordering.earlier.last)}) is older than ${newer} (${name(ordering.later.first)})`;
  const { cycleIfReversed } = ordering;
  if (cycleIfReversed === undefined)
    return `${claim}: with the opposite, no order of the other writes is left.`;
  const reasons = explainCycle(input, cycleIfReversed, name);
  const assumption = `${name(cycleIfReversed[0]!.from)} before ${name(successorIn(cycleIfReversed, 0))}`;
  const steps = cycleIfReversed
    .map(
      ({ from }, i) =>
        `${name(from)} is before ${name(successorIn(cycleIfReversed, i))}: ${reasons[i]}`,
    )
    .slice(1);
  const suffix = steps.length > PREMISE_STEPS_MAX ? '; and so on' : '';
  return `${claim}. The opposite would put ${assumption}, but ${steps.slice(0, PREMISE_STEPS_MAX).join('; ')}${suffix}.`;
}

function valuesOf(
  { keys, key, value }: Columns,
  ordering: Record<'earlier' | 'later', VersionSegment>,
) {
  const { earlier, later } = ordering;
  return {
    key: formatValue(keys[key[later.firstRow]!]),
    older: formatValue(value[earlier.lastRow]),
    newer: formatValue(value[later.firstRow]),
  };
}
