/** The files of a quiz, which `lab quiz` writes, and how they go into the marks of an assignment. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { readBounded } from '../../grader/course/bounded-file.ts';
import { namesAmong } from '../../grader/course/people.ts';
import { answersIn, quizKeySchema, readAnswer, withQuiz } from '../../grader/course/quiz.ts';
import { mapReports, type ResultLine } from '../../grader/course/results.ts';
import { RosterError } from '../../grader/course/roster-error.ts';
import { rosterTextOf } from '../../grader/course/roster-text.ts';
import type { ListedStudent } from '../../grader/course/student.ts';
import { readTable } from '../../grader/course/table.ts';
import type { Login } from '../../grader/course/term-lists.ts';
import { loadCourse } from '../../grader/lab/course-file.ts';
import { loadDefinition } from '../../grader/lab/load.ts';
import type { Report } from '../../grader/results/report.ts';
import { plural } from '../../grader/results/text.ts';
import { abbreviateList } from '../../grader/submission/abbreviate.ts';
import { entriesIn } from '../../grader/submission/read.ts';
import { UsageError } from '../terminal/errors.ts';
import { displayPath } from '../workspace/workspace.ts';
import { readKeyFile } from './key-folder.ts';

const ANSWERS_BYTES_MAX = 16 * 1024 * 1024;

export function quizPaths(courseFolder: string, assignment: string) {
  const folder = join(courseFolder, 'quizzes', assignment);
  return {
    settings: join(folder, 'quiz.json'),
    answers: join(folder, 'answers.csv'),
    allSheets: join(folder, 'sheets.html'),
    keyPage: join(folder, 'key.html'),
    keys: join(folder, 'key'),
    sheets: join(folder, 'sheets'),
    keyOf: (student: string) => join(folder, 'key', student, 'questions.json'),
  };
}

interface QuestionMarking {
  /** Adds the points for the questions to a student's report, or says that it has none for them. */
  apply(report: Report, student: string | undefined): Promise<Report>;
  /** What the instructor should know about the reports so far. */
  remarks(): string[];
  /** Set if it has answers. */
  readonly answersFile?: string;
}

/**
 * @param students those of the roster, if there is one
 * @throws {UsageError} if the table of answers cannot be read without doubt
 */
export async function openQuestionMarking(
  assignmentName: string | undefined,
  students: readonly ListedStudent[] = [],
  logins: readonly Login[] = [],
): Promise<QuestionMarking> {
  const names = students.map(({ name }) => name);
  const course = await loadCourse();
  const assignment = [...(course?.assignments ?? []), ...(course?.otherAssignments ?? [])].find(
    ({ name }) => name === assignmentName,
  );
  const points = assignment?.questions;
  if (course === undefined || assignment === undefined || points === undefined)
    return { apply: noteSelfStudy, remarks: () => [] };
  const paths = quizPaths(course.folder, assignment.name);
  const examined = (entriesIn(paths.keys) ?? []).map(({ name }) => name);
  const sheetNameOf = namesAmong(examined, students, logins);
  const answers = readAnswers(paths.answers, [...new Set([...names, ...examined])]);
  const leaveOut = (report: Report, reason: string) => ({
    ...report,
    marking: `This mark leaves out the ${plural(points, 'point')} for questions: ${reason}.`,
  });
  if (answers.size === 0) {
    const advice = existsSync(paths.settings)
      ? `${displayPath(paths.answers)} has no answers yet`
      : 'lab quiz has not made them yet';
    return {
      apply: async (report) => leaveOut(report, 'they are marked later'),
      remarks: () => [`left out of the marks: ${advice}`],
    };
  }
  // A student may have several versions, and is named once.
  const gaps = new Map<string, Set<string>>();
  const note = (gap: string, text: string) => gaps.getOrInsert(gap, new Set()).add(text);
  const marked = new Set<string>();
  return {
    answersFile: paths.answers,
    async apply(report, student) {
      if (student === undefined) return leaveOut(report, 'no student is named');
      const key = readKeyFile(paths.keyOf(sheetNameOf(student)), quizKeySchema);
      const given = answers.get(sheetNameOf(student)) ?? answers.get(student);
      if (key === undefined && !names.includes(student))
        return leaveOut(report, 'none were made for a student of this name');
      if (key === undefined) note('no sheet', student);
      else if (given === undefined) note('no answers', student);
      else marked.add(student);
      for (const [i, question] of key?.questions.entries() ?? [])
        if (given?.[i] && readAnswer(question, given[i]) === undefined)
          note('wrong, as not in the form asked for', `${student} q${i + 1}`);
      return withQuiz(report, { points, key, answers: given });
    },
    remarks: () => [
      `marked for ${plural(marked.size, 'student')}, out of ${plural(points, 'point')}`,
      ...[...gaps].map(([gap, texts]) => `${gap}: ${abbreviateList([...texts])}`),
    ],
  };
}

/** The results of a batch with their questions. The log keeps those of the code alone. */
export async function markQuestions(
  codeResults: readonly ResultLine[],
  assignmentName: string | undefined,
  students: readonly ListedStudent[],
  logins: readonly Login[],
): Promise<{ results: ResultLine[]; summary: string; answersFile: string | undefined }> {
  const marking = await openQuestionMarking(assignmentName, students, logins);
  const results: ResultLine[] = [];
  for (const line of codeResults)
    results.push(await mapReports(line, (report) => marking.apply(report, line.student)));
  return { results, summary: marking.remarks().join('; '), answersFile: marking.answersFile };
}

const questionPointsBySlug = new Map<string, Promise<boolean>>();

/** `lab merge` may get the results of a lab that this machine does not have. */
function hasQuestionPoints(slug: string): Promise<boolean> {
  const answer =
    questionPointsBySlug.get(slug) ??
    loadDefinition(slug).then(
      ({ parts }) => parts.some(({ explain }) => explain),
      () => false,
    );
  questionPointsBySlug.set(slug, answer);
  return answer;
}

async function noteSelfStudy(report: Report): Promise<Report> {
  if (report.marking !== undefined) return report;
  const hasQuestions = report.explain !== undefined || (await hasQuestionPoints(report.lab));
  const marking = 'The questions of lab explain are for self-study, and left out of this mark.';
  return hasQuestions ? { ...report, marking } : report;
}

function readAnswers(file: string, names: readonly string[]): Map<string, string[]> {
  if (!existsSync(file)) return new Map();
  try {
    const bytes = readBounded(file, ANSWERS_BYTES_MAX);
    if (bytes === undefined)
      throw new RosterError(`it is larger than ${ANSWERS_BYTES_MAX / 2 ** 20} MiB`);
    return answersIn(readTable(rosterTextOf(bytes)), names);
  } catch (error) {
    if (!(error instanceof RosterError)) throw error;
    const advice = error.advice ?? 'give a table with the columns student, q1, q2 and so on';
    throw new UsageError({ problem: `${displayPath(file)}: ${error.message}`, advice });
  }
}
