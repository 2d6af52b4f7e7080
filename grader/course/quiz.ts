/**
 * Marks the answers to a quiz. The key and the answers are both the instructor's files: nothing that
 * a submission holds is read.
 */
import * as z from 'zod';
import { isCorrect, validateAnswerFormat } from '../questions/question.ts';
import { roundPoints } from '../results/points.ts';
import {
  type AnsweredQuestion,
  type PartResult,
  type Report,
  worstVerdict,
} from '../results/report.ts';
import { sanitizeLine } from '../results/sanitize.ts';
import { plural } from '../results/text.ts';
import { foldCase } from './keys.ts';
import { RosterError } from './roster-error.ts';
import type { Table } from './table.ts';

/** One student's questions, with their right answers. */
export const quizKeySchema = z.object({
  version: z.literal(1),
  questions: z
    .array(
      z.object({
        id: z.string(),
        scenario: z.string(),
        title: z.string(),
        seed: z.int(),
        kind: z.enum(['choice', 'number', 'event', 'line']),
        text: z.string(),
        options: z.array(z.object({ key: z.string(), text: z.string() })).readonly(),
        unit: z.string(),
        answerFormat: z.string(),
        answers: z.array(z.string()).readonly(),
        tolerance: z.number(),
        fact: z.string(),
        events: z.array(z.string()).readonly(),
        eventFile: z.string(),
      }),
    )
    .min(1)
    .readonly(),
});

export type QuizKey = z.infer<typeof quizKeySchema>;
type KeyQuestion = QuizKey['questions'][number];

/** `q1`, or what a form makes of it: `Q1: your answer`, `Question 1`. */
const QUESTION_HEADER = /^(?:q|question)\s*(\d+)\b/i;

/**
 * Each student's answers in the order of the questions, by name. A row without answers is left out.
 * @throws {RosterError} if answers could go to the wrong student or question, or to none
 */
export function answersIn(
  { header, rows }: Table,
  names: readonly string[],
): Map<string, string[]> {
  const numbers = header.map((name) => Number(QUESTION_HEADER.exec(name)?.[1] ?? 0));
  const count = Math.max(...numbers);
  const columnsOf = (number: number) => numbers.flatMap((n, i) => (n === number ? i : []));
  if (
    count === 0 ||
    count > header.length ||
    numbers.some((_, i) => i < count && columnsOf(i + 1).length !== 1)
  )
    throw new RosterError('it needs one column for each question', 'call them q1, q2 and so on');
  const namesByFolded = new Map(names.map((name) => [foldCase(name), name]));
  const answers = new Map<string, string[]>();
  for (const { line, cells } of rows) {
    const given = Array.from({ length: count }, (_, i) => cells[numbers.indexOf(i + 1)] ?? '');
    if (given.every((answer) => answer === '')) continue;
    const labels = header.flatMap((_, i) => (numbers[i] === 0 ? (cells[i] ?? '') : []));
    const studentCell = cells[header.findIndex((name) => foldCase(name) === 'student')];
    const candidates = studentCell === undefined ? labels : [studentCell];
    const [name, other] = new Set(
      candidates.flatMap((cell) => namesByFolded.get(foldCase(cell)) ?? []),
    );
    if (name === undefined || other !== undefined) {
      const problem = `line ${line} names ${name ? 'several students' : 'no student of the roster'}: ${sanitizeLine(candidates.join(', '), 100)}`;
      throw new RosterError(
        problem,
        'give it a column student, with the name that is on the sheet',
      );
    }
    if (answers.has(name))
      throw new RosterError(`line ${line} is a second row for ${name}`, 'keep the one that counts');
    answers.set(name, given);
  }
  return answers;
}

/** Reads `B)` as `b`, and `1,5 ms` as `1.5`. Undefined if it is no answer of the question's kind. */
export function readAnswer(question: KeyQuestion, cell: string): string | undefined {
  const { kind, unit } = question;
  const text = cell.trim();
  const number = (unit && text.endsWith(unit) ? text.slice(0, -unit.length) : text).trim();
  const answer = {
    choice: text.replace(/^\(|[.)]$/g, ''),
    // `1,500` may be either number.
    number: number.replace(/^(-?\d+),(\d{1,2})$/, '$1.$2'),
    event: text,
    line: text.replace(/\s*:\s*/, ':'),
  }[kind];
  return validateAnswerFormat(question, answer) === undefined ? answer : undefined;
}

function markAnswer(question: KeyQuestion, cell = ''): AnsweredQuestion {
  const { id, text } = question;
  if (cell === '') return { id, text, verdict: 'open', tries: 0 };
  const answer = readAnswer(question, cell);
  const verdict = answer !== undefined && isCorrect(question, answer) ? 'right' : 'wrong';
  return { id, text, verdict, answer: sanitizeLine(cell, 100), tries: 1 };
}

export interface QuizResult {
  readonly points: number;
  /** Undefined if no sheet was made for the student. */
  readonly key: QuizKey | undefined;
  readonly answers: readonly string[] | undefined;
}

/** Adds the quiz as a last part. Each question has an equal share of its points. */
export function withQuiz(report: Report, { points, key, answers }: QuizResult): Report {
  const questions = (key?.questions ?? []).map((question, i) => markAnswer(question, answers?.[i]));
  const rightCount = questions.filter(({ verdict }) => verdict === 'right').length;
  // No row of a report that does not build could show these points.
  const isRun = report.problems.length === 0;
  const earned = isRun
    ? Math.round((100 * points * rightCount) / (questions.length || 1)) / 100
    : 0;
  const verdict = earned >= points ? 'passed' : 'failed';
  const part: PartResult = {
    id: 'Q',
    title: 'Questions on your own runs',
    verdict,
    points,
    earned,
    scenarios: [],
    explain: { points, earned },
  };
  const outcome = !isRun
    ? 'the submission was not run'
    : key === undefined
      ? 'none were made for this student'
      : answers === undefined
        ? 'no answers were given'
        : `${rightCount} of ${plural(questions.length, 'answer')} right`;
  const { writeUp } = report.explain ?? {};
  return {
    ...report,
    ...(isRun && {
      parts: [...report.parts, part],
      explain: { runs: [], questions, isQuiz: true, ...(writeUp && { writeUp }) },
    }),
    marking: `Questions: ${outcome}, ${earned} of ${plural(points, 'point')}.`,
    points: roundPoints(report.points + points),
    earned: roundPoints(report.earned + earned),
    verdict: report.verdict === 'undecided' ? 'undecided' : worstVerdict([report.verdict, verdict]),
  };
}

/** The report on the code alone. */
export function withoutQuiz({ marking, explain, ...report }: Report): Report {
  const quiz = explain?.isQuiz ? report.parts.at(-1) : undefined;
  if (quiz === undefined) return report;
  const parts = report.parts.slice(0, -1);
  return {
    ...report,
    parts,
    points: roundPoints(report.points - quiz.points),
    earned: roundPoints(report.earned - quiz.earned),
    verdict: worstVerdict(parts.map(({ verdict }) => (verdict === 'blocked' ? 'failed' : verdict))),
  };
}
