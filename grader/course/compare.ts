/** Compares two gradings of the same class, such as with a new grader version or new seeds. */
import { scoreOf } from '../grading/assemble.ts';
import { type Report, scenariosIn } from '../results/report.ts';
import { keyOf, NO_LAB, type ResultLine } from './results.ts';
import { compareNames } from './statistics.ts';
import type { StoredMark } from './stored-marks.ts';

/** `none`: there is no submission. `undecided`: there is one, but no verdict on it. */
type Points = number | 'none' | 'undecided' | 'excused';

export interface PointsDifference {
  readonly student: string;
  readonly lab: string;
  readonly before: Points;
  readonly after: Points;
  /** The marks after lateness and adjustments, if these have changed in another way. */
  readonly marks?: readonly [before: Points, after: Points];
  /** The scenarios whose verdict changed, as in `B4 passed → failed`. */
  readonly scenarios: readonly string[];
}

const NOT_RUN = 'not run';

/** `marks` are missing if the folder has no table of them. */
export interface Grading {
  readonly results: ReadonlyMap<string, ResultLine>;
  readonly marks?: readonly StoredMark[] | undefined;
}

/** Returns a function that gives the version of a student's work that counts, and its mark. */
function lookUpIn({ results, marks = [] }: Grading) {
  const marksByKey = new Map(
    marks.map((mark) => [keyOf({ ...mark, student: mark.student.name }), mark]),
  );
  return (student: string, lab: string) => {
    // A student who could not be graded at all has one line, which stands for every lab.
    const keys = [lab, NO_LAB].map((lab) => keyOf({ student, lab }));
    const [line] = keys.flatMap((key) => results.get(key) ?? []);
    const [stored] = keys.flatMap((key) => marksByKey.get(key) ?? []);
    const version = line && (stored?.versionIn(line) ?? line);
    return {
      report: version?.report,
      points: pointsOf(version),
      mark: stored && (stored.points ?? 'undecided'),
    } as const;
  };
}

/** The results whose points, marks or verdicts differ, by student. */
export function compareResults(before: Grading, after: Grading): readonly PointsDifference[] {
  const [lookUpBefore, lookUpAfter] = [lookUpIn(before), lookUpIn(after)];
  const byKey = new Map([...before.results, ...after.results]);
  const allLines = [...byKey.values()].sort((a, b) => compareNames(keyOf(a), keyOf(b)));
  const graded = new Set(allLines.flatMap(({ student, lab }) => (lab === NO_LAB ? [] : student)));
  const lines = allLines.filter(({ student, lab }) => lab !== NO_LAB || !graded.has(student));
  return lines.flatMap(({ student, lab }): PointsDifference[] => {
    const [previous, current] = [lookUpBefore(student, lab), lookUpAfter(student, lab)];
    const scenarios = changedScenarios(previous.report, current.report);
    const [markBefore, markAfter] = [previous.mark, current.mark];
    // A scenario that was waived or added would otherwise list the whole class.
    const hasOtherVerdict = scenarios.some((change) => !change.includes(NOT_RUN));
    const hasOtherPoints = lab !== NO_LAB && previous.points !== current.points;
    const hasMarks = markBefore !== undefined && markAfter !== undefined;
    if (!hasOtherPoints && !hasOtherVerdict && !(hasMarks && markBefore !== markAfter)) return [];
    const isAsPoints = (mark: Points, points: Points) => mark === (points === 'none' ? 0 : points);
    const saysMore =
      hasMarks &&
      !(isAsPoints(markBefore, previous.points) && isAsPoints(markAfter, current.points));
    const marks = saysMore && { marks: [markBefore, markAfter] as const };
    return [{ student, lab, before: previous.points, after: current.points, ...marks, scenarios }];
  });
}

/** Whether any student has a lower mark in the second grading. */
export const hasRegressions = (changes: readonly PointsDifference[]) =>
  changes.some((change) => {
    const [before, after] = change.marks ?? [change.before, change.after];
    const points = after === 'none' ? 0 : after;
    return typeof before === 'number' && typeof points === 'number' && points < before;
  });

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
