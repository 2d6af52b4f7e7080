/**
 * Reads and scores the answers in a submission's `explain.json`. The file is untrusted input, so
 * its shape is validated.
 */
import type { Lab, PartOverview } from '../lab/lab.ts';
import type { AnsweredQuestion, Explanation } from '../results/report.ts';
import { isCorrect, normalizeAnswer, type Question } from './question.ts';

/** The name of the file, in the folder of the submission. */
export const ANSWERS_FILE = 'explain.json';

export interface AnswersFile {
  readonly version: 1;
  readonly lab: string;
  /** All tries in order, by question id. */
  readonly answers: Readonly<Record<string, StoredAnswer>>;
}

export interface StoredAnswer {
  /** The fingerprint of the question as it was when it was answered. */
  readonly fingerprint: string;
  readonly tries: readonly string[];
}

/** What grading needs of a `QuestionSheet`. */
type Sheet = Pick<Explanation, 'runs' | 'writeUp'> & { readonly questions: readonly Question[] };

const ATTEMPTS_MAX = 1000;

/** Parses the file. `problem` is phrased to follow the file's name in a sentence. */
export function parseAnswers(
  text: string,
  lab: string,
): { answers: AnswersFile } | { problem: string } {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (error) {
    return { problem: `is not JSON: ${(error as Error).message}` };
  }
  const { version, lab: slug, answers } = (value ?? {}) as Partial<AnswersFile>;
  if (version !== 1)
    return { problem: `has version ${formatValue(version)}; this lab reads version 1` };
  if (slug !== lab) return { problem: `is for the lab ${formatValue(slug)}, not for ${lab}` };
  if (typeof answers !== 'object' || answers === null || Array.isArray(answers)) {
    return { problem: `has no "answers" by question, but ${formatValue(answers)}` };
  }
  for (const [id, storedAnswer] of Object.entries(answers)) {
    const { fingerprint, tries } = (storedAnswer ?? {}) as Partial<StoredAnswer>;
    const isValid =
      typeof fingerprint === 'string' &&
      Array.isArray(tries) &&
      tries.length <= ATTEMPTS_MAX &&
      tries.every((attempt) => typeof attempt === 'string');
    if (!isValid)
      return { problem: `has no "fingerprint" and "tries" (strings) for ${formatValue(id)}` };
  }
  return { answers: value as AnswersFile };
}

/** Undefined if the file is missing or damaged. */
export function answersIn(text: string | undefined, lab: string): AnswersFile | undefined {
  const parsed = parseAnswers(text ?? '', lab);
  return 'answers' in parsed ? parsed.answers : undefined;
}

const formatValue = (value: unknown) => JSON.stringify(value)?.slice(0, 60) ?? 'nothing';

/** Adds a try, unless it repeats the last. A changed question loses its earlier tries. */
export function withAttempt(answers: AnswersFile, question: Question, text: string): AnswersFile {
  const { id, fingerprint } = question;
  const previousAnswer = storedAnswerOf(answers, question);
  const tries = previousAnswer?.fingerprint === fingerprint ? previousAnswer.tries : [];
  if (tries.map(normalizeAnswer).at(-1) === normalizeAnswer(text)) return answers;
  const storedAnswer = { fingerprint, tries: [...tries, text.trim()] };
  return { ...answers, answers: { ...answers.answers, [id]: storedAnswer } };
}

/** Maps an answer to the legacy version of a question onto the current option keys. */
function storedAnswerOf(file: AnswersFile, question: Question): StoredAnswer | undefined {
  const { id, fingerprint, legacy, withRandomIds } = question;
  const earlier = withRandomIds && storedAnswerOf(file, withRandomIds);
  if (
    earlier &&
    earlier.fingerprint === withRandomIds.fingerprint &&
    earlier.fingerprint !== fingerprint
  ) {
    const tries = earlier.tries.map((text) =>
      isCorrect(withRandomIds, text) ? (question.answers[0] ?? text) : `${text} (earlier)`,
    );
    return { fingerprint, tries };
  }
  const stored = Object.hasOwn(file.answers, id) ? file.answers[id] : undefined;
  if (legacy === undefined || stored?.fingerprint !== legacy.fingerprint) return stored;
  const keys = new Map(Object.entries(legacy.keys));
  return {
    fingerprint,
    tries: stored.tries.map((text) => keys.get(normalizeAnswer(text)) ?? text),
  };
}

/** Grades each question of the sheet. */
export function gradeAnswers(
  sheet: Sheet,
  answers: AnswersFile | undefined,
): Explanation['questions'] {
  return sheet.questions.map((question): AnsweredQuestion => {
    const { id, text, fingerprint } = question;
    const storedAnswer = answers && storedAnswerOf(answers, question);
    if (storedAnswer === undefined || storedAnswer.tries.length === 0)
      return { id, text, verdict: 'open', tries: 0 };
    if (storedAnswer.fingerprint !== fingerprint)
      return { id, text, verdict: 'outdated', tries: 0 };
    const firstCorrectIndex = storedAnswer.tries.findIndex((attempt) =>
      isCorrect(question, attempt),
    );
    const answer = storedAnswer.tries.at(firstCorrectIndex) ?? '';
    const tries = firstCorrectIndex === -1 ? storedAnswer.tries.length : firstCorrectIndex + 1;
    return { id, text, verdict: firstCorrectIndex === -1 ? 'wrong' : 'right', answer, tries };
  });
}

/**
 * A correct answer earns its full share on the first try, half on the second, and nothing after
 * that. The sum is rounded down.
 */
export function scoreAnswers(questions: Explanation['questions'], points: number): number {
  if (questions.length === 0) return 0;
  const credits = questions.map(({ verdict, tries }) =>
    verdict !== 'right' ? 0 : tries === 1 ? 1 : tries === 2 ? 0.5 : 0,
  );
  return Math.floor(
    (points * credits.reduce<number>((a, b) => a + b, 0)) / questions.length + 1e-9,
  );
}

/** The questions that earn the points of a part. There are none until all its runs pass. */
export function questionsOfPart(part: string, explanation?: Explanation): AnsweredQuestion[] {
  const runs = explanation?.runs.filter((run) => run.part === part) ?? [];
  if (runs.some(({ verdict }) => verdict !== 'passed')) return [];
  return (explanation?.questions ?? []).filter(({ id }) =>
    runs.some(({ scenario }) => id.startsWith(`${scenario}.`)),
  );
}

export const pointsForAnswers = (
  { id, explain }: Pick<PartOverview, 'id' | 'explain'>,
  explanation: Explanation | undefined,
): number => scoreAnswers(questionsOfPart(id, explanation), explain?.points ?? 0);

/** How many questions were asked, answered correctly, and answered correctly at the first try. */
export type AnswerTally = Record<'asked' | 'right' | 'first', number>;

export function tallyAnswers(questions: Explanation['questions']): AnswerTally {
  const right = questions.filter(({ verdict }) => verdict === 'right');
  const first = right.filter(({ tries }) => tries === 1);
  return { asked: questions.length, right: right.length, first: first.length };
}

/** The label of a question, such as `q3`. Unlike its id, it may change when the code is edited. */
export const questionLabel = (index: number) => `q${index + 1}`;

/** Builds the `explain` section of a report. `text` is the content of the file, if it exists. */
export function explanationOf(lab: Lab, sheet: Sheet, text: string | undefined): Explanation {
  const parsed = text === undefined ? undefined : parseAnswers(text, lab.slug);
  const { runs } = sheet;
  return {
    runs,
    questions: gradeAnswers(sheet, answersIn(text, lab.slug)),
    ...(sheet.writeUp ? { writeUp: sheet.writeUp } : {}),
    ...(parsed && 'problem' in parsed ? { problem: `${ANSWERS_FILE} ${parsed.problem}` } : {}),
  };
}
