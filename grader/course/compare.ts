/** Compares two gradings of the same class, such as with a new grader version or new seeds. */
import { type Report, scenariosIn } from '../results/report.ts';
import type { ResultLine } from './results.ts';

export interface PointsDifference {
  readonly student: string;
  readonly lab: string;
  readonly before: number | undefined;
  readonly after: number | undefined;
  /** The scenarios whose verdict changed, as in `B4 passed → failed`. */
  readonly scenarios: readonly string[];
}

type Results = ReadonlyMap<string, ResultLine>;

/** The results whose points or verdicts differ, in the order of `before` and then of `after`. */
export function compareResults(before: Results, after: Results): readonly PointsDifference[] {
  const keys = new Set([...before.keys(), ...after.keys()]);
  return [...keys].flatMap((key): PointsDifference[] => {
    const [previous, current] = [before.get(key), after.get(key)];
    const scenarios = changedScenarios(previous?.report, current?.report);
    if (previous?.report?.earned === current?.report?.earned && scenarios.length === 0) return [];
    const { student, lab } = (current ?? previous) as ResultLine;
    return [
      { student, lab, before: previous?.report?.earned, after: current?.report?.earned, scenarios },
    ];
  });
}

/** Whether any student has fewer points in the second grading. */
export const hasRegressions = (changes: readonly PointsDifference[]) =>
  changes.some(({ before = 0, after = 0 }) => after < before);

function changedScenarios(before: Report | undefined, after: Report | undefined): string[] {
  const [previous, current] = [verdictsOf(before), verdictsOf(after)];
  return [...new Set([...previous.keys(), ...current.keys()])].flatMap((id) => {
    const [oldVerdict, newVerdict] = [previous.get(id) ?? 'not run', current.get(id) ?? 'not run'];
    return oldVerdict === newVerdict ? [] : [`${id} ${oldVerdict} → ${newVerdict}`];
  });
}

function verdictsOf(report: Report | undefined): Map<string, string> {
  const scenarios = report ? scenariosIn(report) : [];
  return new Map(scenarios.map(({ id, verdict }) => [id, verdict]));
}
