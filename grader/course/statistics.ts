/** Class statistics for one lab: the distribution of marks, and the common failures. */
import { type ScenarioResult, scenariosIn } from '../results/report.ts';
import { groupBy } from './group-by.ts';
import type { MarkedResult } from './marks.ts';
import type { ListedStudent } from './student.ts';

export interface MarkDistribution {
  readonly count: number;
  readonly mean: number;
  readonly median: number;
  readonly min: number;
  readonly max: number;
  /** How many marks lie in each tenth of the points. Full points have a bin of their own. */
  readonly bins: readonly number[];
}

/** Undefined if nobody has a mark. */
export function distributionOf(results: readonly MarkedResult[]): MarkDistribution | undefined {
  const marks = results.flatMap(({ mark }) => mark ?? []);
  const sorted = marks.map(({ points }) => points).sort((a, b) => a - b);
  const count = sorted.length;
  if (count === 0) return undefined;
  const pointsAt = (index: number) => sorted[index] ?? 0;
  const binIndices = marks.map(({ points, maxPoints }) =>
    Math.floor((10 * points) / (maxPoints || 1)),
  );
  return {
    count,
    mean: sorted.reduce((sum, points) => sum + points, 0) / count,
    median: (pointsAt((count - 1) >> 1) + pointsAt(count >> 1)) / 2,
    min: pointsAt(0),
    max: pointsAt(count - 1),
    bins: Array.from(
      { length: 11 },
      (_, i) => binIndices.filter((binIndex) => binIndex === i).length,
    ),
  };
}

export interface StudentScenarioResult {
  readonly student: ListedStudent;
  readonly result: MarkedResult['result'];
  readonly scenario: ScenarioResult;
  /** The points of the whole submission. */
  readonly earned: number;
}

const scenarioResultsIn = (results: readonly MarkedResult[]): StudentScenarioResult[] =>
  results.flatMap(({ student, result }) => {
    const { report } = result;
    return report
      ? scenariosIn(report).map((scenario) => ({
          student,
          result,
          scenario,
          earned: report.earned,
        }))
      : [];
  });

const isFailed = ({ scenario }: StudentScenarioResult) => scenario.verdict === 'failed';

export const findingOf = ({ scenario }: StudentScenarioResult) =>
  scenario.shrunk?.finding ?? scenario.firstBad?.finding;

/** The same order on every machine, with `s2` before `s10`. */
export const compareNames = new Intl.Collator('en', { numeric: true }).compare;

/** Counts for each scenario, in the order of the lab. Blocked and undecided runs do not count. */
export function scenarioStatistics(results: readonly MarkedResult[]) {
  const decided = scenarioResultsIn(results).filter(
    ({ scenario }) => scenario.verdict !== 'undecided',
  );
  return [...groupBy(decided, ({ scenario }) => [scenario.id])]
    .sort(([a], [b]) => compareNames(a, b))
    .map(([id, runs]) => ({
      id,
      title: runs[0]?.scenario.title ?? '',
      points: runs[0]?.scenario.points ?? 0,
      runCount: runs.length,
      passCount: runs.filter(({ scenario }) => scenario.verdict === 'passed').length,
      failures: runs.filter(isFailed),
    }));
}

/** The failures by the rule that they break. A student may break a rule in several scenarios. */
export const failuresByRule = (results: readonly MarkedResult[]): StudentScenarioResult[][] => [
  ...groupBy(scenarioResultsIn(results).filter(isFailed), (failure) => {
    const finding = findingOf(failure);
    return finding ? [finding.ruleId] : [];
  }).values(),
];

export const studentsIn = (failures: readonly StudentScenarioResult[]) => [
  ...new Set(failures.map(({ student }) => student)),
];

/**
 * Picks a failure to show in a lecture. Prefers nearly correct code, which isolates one mistake,
 * and then short runs, which are easy to follow.
 */
export function pickExampleFailure(
  failures: readonly StudentScenarioResult[],
): StudentScenarioResult | undefined {
  const lengthOf = ({ scenario: { shrunk, firstBad } }: StudentScenarioResult) =>
    shrunk?.eventsAfter ?? firstBad?.events ?? 0;
  return failures.toSorted((a, b) => b.earned - a.earned || lengthOf(a) - lengthOf(b))[0];
}
