/** The questions of `lab explain` for the application. Correct answers never leave the server. */
import type { AnswerAttempt, BuildResult, Quiz } from '../../grader/app/backend.ts';
import { quizOf } from '../../grader/app/quiz.ts';
import type { Lab } from '../../grader/lab/lab.ts';
import { validateAnswerFormat } from '../../grader/questions/question.ts';
import { hasQuestions, type QuestionSheet } from '../../grader/questions/sheet.ts';
import { readAnswers, recordScore, saveAttempt } from '../explain/answers.ts';
import { UsageError } from '../terminal/errors.ts';
import { presentCode } from '../workspace/progress.ts';
import { readState } from '../workspace/state.ts';
import { requireWorkFolder } from '../workspace/workspace.ts';
import { replayInWorker } from './replays.ts';

/** The questions about the sources with the hash `code`. */
type SheetOfCode = QuestionSheet & { readonly code: string };

export class QuizService {
  readonly #root: string;
  /**
   * Caches each lab's last sheet. Generating one takes many runs, too slow to repeat per answer.
   */
  readonly #sheets = new Map<string, SheetOfCode>();

  constructor(root: string) {
    this.#root = root;
  }

  async generate(lab: Lab, signal: AbortSignal): Promise<BuildResult<Quiz>> {
    const { slug } = lab;
    if (!hasQuestions(lab)) throw new UsageError(`${slug} asks no questions`);
    const code = presentCode(this.#root, lab, readState(this.#root));
    const result = await replayInWorker({ type: 'questions', lab: slug }, signal);
    if (result.kind === 'problems') return result;
    const sheet = { ...result.value, code };
    this.#sheets.set(slug, sheet);
    return { kind: 'built', value: this.#gradeQuiz(lab, sheet) };
  }

  /** @throws {UsageError} for a malformed answer or an outdated question; no attempt is saved */
  submitAnswer(lab: Lab, { id, fingerprint, answer }: AnswerAttempt): BuildResult<Quiz> {
    const sheet = this.#sheets.get(lab.slug);
    const question = sheet?.questions.find((q) => q.id === id && q.fingerprint === fingerprint);
    if (sheet === undefined || question === undefined)
      throw new UsageError('This question has changed with your code. Reload the page.');
    const problem = validateAnswerFormat(question, answer);
    if (problem !== undefined)
      throw new UsageError(`${JSON.stringify(answer)} does not count as a try: ${problem}.`);
    saveAttempt(requireWorkFolder(this.#root, lab), lab.slug, question, answer);
    return { kind: 'built', value: this.#gradeQuiz(lab, sheet) };
  }

  /** Also records the score, which `lab status` shows. */
  #gradeQuiz(lab: Lab, sheet: SheetOfCode): Quiz {
    const quiz = quizOf(sheet, readAnswers(requireWorkFolder(this.#root, lab), lab.slug));
    recordScore(this.#root, lab, quiz, sheet.code);
    return quiz;
  }
}
