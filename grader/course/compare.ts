/** Compares two gradings of the same class, such as with a new grader version or new seeds. */
import type { Report } from '../results/report.ts';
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
    const [old, now] = [before.get(key), after.get(key)];
    const scenarios = changedScenarios(old?.report, now?.report);
    if (old?.report?.earned === now?.report?.earned && scenarios.length === 0) return [];
    const { student, lab } = (now ?? old) as ResultLine;
    return [{ student, lab, before: old?.report?.earned, after: now?.report?.earned, scenarios }];
  });
}

/** Whether any student has fewer points in the second grading. */
export const hasLosses = (changes: readonly PointsDifference[]) =>
  changes.some(({ before = 0, after = 0 }) => after < before);

function changedScenarios(before: Report | undefined, after: Report | undefined): string[] {
  const [old, now] = [verdictsOf(before), verdictsOf(after)];
  return [...new Set([...old.keys(), ...now.keys()])].flatMap((id) => {
    const [oldVerdict, newVerdict] = [old.get(id) ?? 'not run', now.get(id) ?? 'not run'];
    return oldVerdict === newVerdict ? [] : [`${id} ${oldVerdict} → ${newVerdict}`];
  });
}

function verdictsOf(report: Report | undefined): Map<string, string> {
  const scenarios = report?.parts.flatMap((part) => part.scenarios) ?? [];
  return new Map(scenarios.map(({ id, verdict }) => [id, verdict]));
}
