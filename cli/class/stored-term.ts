/** Reads what earlier gradings have left in `grades/`, as inputs of the term's marks. */
import { existsSync } from 'node:fs';
import { basename, join, relative } from 'node:path';
import { detectRosterKind } from '../../grader/course/platforms.ts';
import { mapReports, type ResultLine, resultsFile } from '../../grader/course/results.ts';
import type { ListedRoster } from '../../grader/course/roster.ts';
import { scaleReport } from '../../grader/course/scale-report.ts';
import { readStoredMarks } from '../../grader/course/stored-marks.ts';
import {
  STORED_ROSTER_FILE,
  type StoredRoster,
  storedRosterSchema,
} from '../../grader/course/stored-roster.ts';
import type { ListedStudent } from '../../grader/course/student.ts';
import { findTermFile } from '../../grader/course/term-files.ts';
import type { GradedWork } from '../../grader/course/term-inputs.ts';
import { isAbout, type TermLists } from '../../grader/course/term-lists.ts';
import { countedIn, rulesOf, type Work } from '../../grader/course/works.ts';
import type { CourseFile } from '../../grader/lab/course-schema.ts';
import { UsageError } from '../terminal/errors.ts';
import { displayPath } from '../workspace/workspace.ts';
import { readKeyFile } from './key-folder.ts';
import { markQuestions } from './quiz-folder.ts';
import { loadResults } from './results-folder.ts';

/** The results with the points of a quiz, or of an exam. The log keeps the grader's own. */
export async function withCoursePoints(
  lines: readonly ResultLine[],
  work: Work | undefined,
  students: readonly ListedStudent[],
  { logins }: TermLists,
): Promise<{ results: ResultLine[]; summary?: string; answersFile?: string | undefined }> {
  const { isExam, points } = work ?? {};
  if (!isExam || typeof points !== 'number')
    return markQuestions(lines, work?.name, students, logins);
  const results = lines.map((line) => mapReports(line, (report) => scaleReport(report, points)));
  return { results: await Promise.all(results) };
}

/** The files beside `course.yml` that go into the marks of an assignment. */
export function inputsOf(
  course: CourseFile,
  lists: TermLists,
  name: string,
  answersFile?: string,
): string[] {
  return [
    ...(lists.grants.some((row) => isAbout(row, name)) ? ['extensions.csv'] : []),
    ...(lists.adjustments.some((row) => isAbout(row, name)) ? ['adjustments.csv'] : []),
    ...(answersFile ? [relative(course.folder, answersFile).replaceAll('\\', '/')] : []),
  ];
}

export interface StoredWork extends GradedWork {
  readonly work: Work;
  readonly folder: string;
  /** Missing if the marks are settled. */
  readonly roster?: StoredRoster & ListedRoster;
  /** The files beside `course.yml` that its present marks were made with. */
  readonly earlierInputs?: readonly string[];
  /** Why it must be graded again, if it must. */
  readonly staleness?: string | undefined;
}

/** Undefined if the assignment has not been graded into this folder. @throws {UsageError} */
export async function readStoredWork(
  course: CourseFile,
  lists: TermLists,
  work: Work,
  root: string,
): Promise<StoredWork | undefined> {
  const { name } = work;
  const folder = join(root, name);
  if (!existsSync(resultsFile(folder))) return undefined;
  const advice = `remove it, and grade ${name} again`;
  const stored = readKeyFile(join(folder, STORED_ROSTER_FILE), storedRosterSchema, advice);
  if (stored === undefined) return readSettledWork(lists, work, folder);
  const { students, table, options } = stored;
  const lines = [...loadResults(folder).values()];
  const { results, answersFile } = await withCoursePoints(lines, work, students, lists);
  const inputs = inputsOf(course, lists, name, answersFile);
  // A copy for grading lacks the waivers of the labs that it lacks.
  const isKnown = !course.otherAssignments.some((other) => other.name === name);
  const isStale = isKnown && stored.counted !== countedIn(course, work);
  return {
    name,
    work,
    folder,
    students,
    results,
    rules: rulesOf(course, work, options),
    roster: { ...stored, inputs, kind: detectRosterKind(table) },
    earlierInputs: stored.inputs,
    staleness: isStale ? 'course.yml counts other scenarios or points now' : undefined,
  };
}

/** A folder without its roster, as Faultlab 1.0 wrote it, still has its marks and late days. */
function readSettledWork(lists: TermLists, work: Work, folder: string): StoredWork | undefined {
  const marks = readStoredMarks(folder);
  if (marks === undefined) return undefined;
  const isAdjusted = lists.adjustments.some(({ assignment }) => assignment === work.name);
  return {
    name: work.name,
    work,
    folder,
    students: [...new Map(marks.map(({ student }) => [student.name, student])).values()],
    results: [],
    settled: new Map(marks.map((mark) => [mark.student.name, mark])),
    staleness: isAdjusted ? 'it has adjustments, and its folder has no stored roster' : undefined,
  };
}

/** Without one of these files, marks that have gone out would be replaced by wrong ones. */
export function requireInputs(
  { folder }: CourseFile,
  { name, earlierInputs = [] }: StoredWork,
): void {
  const missing = earlierInputs.find((file) => {
    const kind = basename(file, '.csv');
    const isList = kind === 'extensions' || kind === 'adjustments';
    return isList ? !findTermFile(folder, kind) : !existsSync(join(folder, file));
  });
  if (missing === undefined) return;
  throw new UsageError({
    problem: `the marks of ${name} were made with ${displayPath(join(folder, missing))}, which is missing`,
    advice: 'put it back; to take back all that it said, leave only its first line',
  });
}
