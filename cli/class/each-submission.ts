/** Makes something for each student of a class from their own code, as exams and quizzes do. */
import { existsSync, mkdtempSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { flattenUsageMessage } from '../../grader/course/missing-points.ts';
import { RepositoryError } from '../../grader/course/repository.ts';
import { resultsFile } from '../../grader/course/results.ts';
import type { Student } from '../../grader/course/student.ts';
import { uploadOf, type Version } from '../../grader/course/versions.ts';
import { worksOf } from '../../grader/course/works.ts';
import { loadCourse } from '../../grader/lab/course-file.ts';
import type { CourseFile } from '../../grader/lab/course-schema.ts';
import type { Lab } from '../../grader/lab/lab.ts';
import { describeProblem } from '../../grader/report/formats/format.ts';
import type { BuildProblem } from '../../grader/results/report.ts';
import { sanitizeLine } from '../../grader/results/sanitize.ts';
import { plural } from '../../grader/results/text.ts';
import { type SubmissionCopy, withSubmissionCopy } from '../../grader/submission/copy.ts';
import { withTempFolder } from '../../grader/submission/temp-folder.ts';
import { shellQuote } from '../../grader/text/shell-quote.ts';
import { truncate } from '../../grader/text/truncate.ts';
import type { ValuesOf } from '../command.ts';
import { UsageError } from '../terminal/errors.ts';
import type { Ui } from '../terminal/ui.ts';
import { type WithAssignment, withAssignment } from './assignment.ts';
import { markedVersionsOf } from './marked-versions.ts';
import { COURSE_OPTIONS } from './options.ts';
import { readClass } from './read-class.ts';
import { ROSTER_OPTIONS, requireSubmissions } from './roster.ts';
import { findStudentSubmissions } from './student-submissions.ts';

export const ROSTER_ARGUMENT = {
  type: 'required',
  help: 'a CSV file, or a folder or zip file of all submissions',
} as const;

export const EACH_SUBMISSION_OPTIONS = {
  secretFile: {
    type: 'text',
    value: 'file',
    isRequired: true,
    help: 'the file with the secret from which all choices are derived',
  },
  submissions: {
    type: 'text',
    value: 'path',
    help: 'the download, as a folder or zip file (default: beside the roster)',
  },
  grades: {
    type: 'text',
    value: 'folder',
    default: 'grades',
    help: 'the --out folder of lab batch, which says which commit was marked',
  },
  withReference: { type: 'text', value: 'labs', help: 'use the reference solution of these labs' },
  isolation: COURSE_OPTIONS.isolation,
  timezone: ROSTER_OPTIONS.timezone,
  dateOrder: ROSTER_OPTIONS.dateOrder,
  encoding: ROSTER_OPTIONS.encoding,
  jobs: {
    type: 'count',
    value: 'count',
    min: 1,
    help: 'how many submissions at the same time (default: one per core)',
  },
} as const;

type Options = ValuesOf<typeof EACH_SUBMISSION_OPTIONS>;

/**
 * Reads a roster, says what was found, and gives each student the version of their work that was
 * marked.
 *
 * @param assignment by default the latest of the lab that has been graded, or else that was due
 */
export async function loadStudents(
  ui: Ui,
  path: string,
  lab: Lab,
  { grades, ...givenOptions }: Options,
  assignment?: string,
): Promise<ReadonlyMap<Student, Version>> {
  const name = assignment ?? latestAssignment(await loadCourse(), lab, grades);
  const typed = { ...givenOptions, lab: lab.slug, out: grades };
  const options: WithAssignment<typeof typed> = name
    ? await withAssignment({ ...typed, assignment: name })
    : typed;
  const timezone = options.timezone ?? (await loadCourse())?.timezone;
  const { roster, termsOf } = await readClass(ui, path, {
    ...options,
    ...(timezone && { timezone }),
  });
  requireSubmissions(path, roster);
  const source =
    givenOptions.submissions === undefined ? [] : ['--submissions', givenOptions.submissions];
  const words = [path, ...source, ...(name ? ['--assignment', name] : ['--lab', lab.slug])];
  return markedVersionsOf(roster.students, {
    lab,
    folder: options.out,
    termsOf,
    command: `${ui.command} batch ${words.map(shellQuote).join(' ')}`,
  });
}

function latestAssignment(course: CourseFile | undefined, { slug }: Lab, grades: string) {
  const works = (course ? worksOf(course) : []).filter(
    ({ lab, isExam }) => lab === slug && !isExam,
  );
  const graded = works.findLast(({ name }) => existsSync(resultsFile(join(grades, name))));
  return (graded ?? works.findLast(({ due }) => due && Date.parse(due) < Date.now()) ?? works[0])
    ?.name;
}

/** Why nothing was made for a student. Repeating the command may help if the machine was at fault. */
export interface Gap {
  readonly reason: string;
  readonly isMachineFault?: true;
}

export const gapOfProblems = (problems: readonly BuildProblem[]): Gap => ({
  reason: describeProblem({ problems }) ?? '',
});

export interface Maker<T> {
  readonly lab: Lab;
  readonly references: Readonly<Record<string, string>>;
  readonly jobs?: number | undefined;
  /** What an earlier command has made. It may have been handed out, so it is never made again. */
  readonly stored: (student: Student) => T | undefined;
  readonly make: (student: Student, copy: SubmissionCopy) => Promise<T | Gap>;
  /** For the progress line. */
  readonly describe: (made: T) => string;
}

export type Outcome<T> = { readonly student: Student } & (
  | { readonly made: T; readonly gap?: undefined }
  | { readonly made?: undefined; readonly gap: Gap }
);

/** Prints a line for each student, and returns the outcomes in the order of the roster. */
export async function makeForEach<T extends object>(
  ui: Ui,
  students: ReadonlyMap<Student, Version>,
  maker: Maker<T>,
): Promise<Outcome<T>[]> {
  const outcomes: Outcome<T>[] = [];
  const queue = [...students].entries();
  let doneCount = 0;
  ui.err(`Working through ${plural(students.size, 'student')}. A line follows for each.`);
  const drainQueue = async () => {
    for (const [i, [student, version]] of queue) {
      const stored = maker.stored(student);
      const made = stored ?? (await makeFor(student, version, maker));
      outcomes[i] = 'reason' in made ? { student, gap: made } : { student, made };
      const line = [
        `${++doneCount}/${students.size}`.padStart(9),
        sanitizeLine(student.name),
        'reason' in made ? made.reason : maker.describe(made),
        ...(stored ? ['(as before)'] : []),
      ];
      ui.err(truncate(line.join('  '), 80));
    }
  };
  await Promise.all(Array.from({ length: maker.jobs ?? availableParallelism() }, drainQueue));
  return outcomes;
}

function makeFor<T>(
  student: Student,
  version: Version,
  { lab, references, make }: Maker<T>,
): Promise<T | Gap> {
  return withTempFolder(async (scratch): Promise<T | Gap> => {
    const upload = await uploadOf(version, scratch);
    const options = { lab: lab.slug, scratch: mkdtempSync(join(scratch, 'files-')) };
    const found = await findStudentSubmissions({ upload }, options);
    if ('trouble' in found) return { reason: flattenUsageMessage(found.trouble) };
    const [submission] = found;
    if (submission === undefined) return { reason: 'nothing was handed in' };
    if ('problem' in submission) return gapOfProblems([submission.problem]);
    return withSubmissionCopy(lab, submission.folder, references, async (copy) =>
      copy.problems.length > 0 ? gapOfProblems(copy.problems) : make(student, copy),
    );
  }).catch((error: Error) => {
    if (error instanceof UsageError) throw error;
    if (error instanceof RepositoryError) return { reason: `the repository ${error.message}` };
    return { reason: flattenUsageMessage(error.message), isMachineFault: true };
  });
}

/** 3 if the machine was at fault, 1 if somebody has nothing, and otherwise 0. */
export function exitCodeOfGaps(outcomes: readonly Outcome<unknown>[]): number {
  if (outcomes.some(({ gap }) => gap?.isMachineFault)) return 3;
  return outcomes.some(({ gap }) => gap) ? 1 : 0;
}
