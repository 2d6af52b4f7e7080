/** Compares two gradings of the same class, such as with a new grader version or new seeds. */
import { scoreOf } from '../grading/assemble.ts';
import { type Report, scenariosIn } from '../results/report.ts';
import { keyOf, NO_LAB, type ResultLine } from './results.ts';

/** `none`: there is no submission. `undecided`: there is one, but no verdict on it. */
type Points = number | 'none' | 'undecided';

export interface PointsDifference {
  readonly student: string;
  readonly lab: string;
  readonly before: Points;
  readonly after: Points;
  /** The scenarios whose verdict changed, as in `B4 passed → failed`. */
  readonly scenarios: readonly string[];
}

const NOT_RUN = 'not run';

type Results = ReadonlyMap<string, ResultLine>;

/** The results whose points or verdicts differ, in the order of `before` and then of `after`. */
export function compareResults(before: Results, after: Results): readonly PointsDifference[] {
  // A student who could not be graded at all has one line, which stands for every lab.
  const lineOf = (results: Results, key: string, student: string) =>
    results.get(key) ?? results.get(keyOf({ student, lab: NO_LAB }));
  const lines = new Map([...before, ...after].filter(([, { lab }]) => lab !== NO_LAB));
  return [...lines].flatMap(([key, { student, lab }]): PointsDifference[] => {
    const [previous, current] = [lineOf(before, key, student), lineOf(after, key, student)];
    const scenarios = changedScenarios(previous?.report, current?.report);
    const points = { before: pointsOf(previous), after: pointsOf(current) };
    // A scenario that was waived or added would otherwise list the whole class.
    const hasOtherVerdict = scenarios.some((change) => !change.includes(NOT_RUN));
    if (points.before === points.after && !hasOtherVerdict) return [];
    return [{ student, lab, ...points, scenarios }];
  });
}

/** Whether any student has fewer points in the second grading. */
export const hasRegressions = (changes: readonly PointsDifference[]) =>
  changes.some(
    ({ before, after }) =>
      typeof before === 'number' &&
      after !== 'undecided' &&
      (after === 'none' ? 0 : after) < before,
  );

function pointsOf(line: ResultLine | undefined): Points {
  if (line === undefined || line.cause === 'absent') return 'none';
  return (line.report && scoreOf(line.report)) ?? 'undecided';
}

function changedScenarios(before: Report | undefined, after: Report | undefined): string[] {
  const [previous, current] = [verdictsOf(before), verdictsOf(after)];
  return [...new Set([...previous.keys(), ...current.keys()])].flatMap((id) => {
    const [oldVerdict, newVerdict] = [previous.get(id) ?? NOT_RUN, current.get(id) ?? NOT_RUN];
    return oldVerdict === newVerdict ? [] : [`${id} ${oldVerdict} → ${newVerdict}`];
  });
}

function verdictsOf(report: Report | undefined): Map<string, string> {
  const scenarios = report ? scenariosIn(report) : [];
  return new Map(scenarios.map(({ id, verdict }) => [id, verdict]));
}
