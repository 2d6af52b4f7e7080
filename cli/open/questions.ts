/** The questions of `lab explain` for the application. Correct answers never leave the server. */
import type { Attempt, Built, Quiz } from '../../grader/app/backend.ts';
import { quizOf } from '../../grader/app/quiz.ts';
import { explain } from '../../grader/grading/replay.ts';
import type { Lab } from '../../grader/lab/lab.ts';
import { answerProblemOf } from '../../grader/questions/question.ts';
import { hasQuestions, type QuestionSheet } from '../../grader/questions/sheet.ts';
import { readAnswers, saveTry } from '../explain/answers.ts';
import { UsageError } from '../terminal/errors.ts';
import { rememberedReferences } from '../workspace/select.ts';
import { changeState, labState } from '../workspace/state.ts';
import { startedFolder } from '../workspace/workspace.ts';
import { unlessUnbuilt } from './runs.ts';

export class Quizzes {
  readonly #root: string;
  /** The last sheet of each lab. Making one takes many runs, which an answer must not wait for. */
  readonly #sheets = new Map<string, QuestionSheet>();

  constructor(root: string) {
    this.#root = root;
  }

  ask(lab: Lab): Promise<Built<Quiz>> {
    return unlessUnbuilt(async () => this.#quizOf(lab, await this.#makeSheet(lab)));
  }

  /** @throws {UsageError} for a malformed answer, or a question that has changed; neither is a try */
  answer(lab: Lab, { id, fingerprint, answer }: Attempt): Promise<Built<Quiz>> {
    return unlessUnbuilt(async () => {
      const sheet = this.#sheets.get(lab.slug) ?? (await this.#makeSheet(lab));
      const question = sheet.questions.find((q) => q.id === id && q.fingerprint === fingerprint);
      if (question === undefined)
        throw new UsageError('This question has changed with your code. Reload the page.');
      const problem = answerProblemOf(question, answer);
      if (problem !== undefined)
        throw new UsageError(`${JSON.stringify(answer)} does not count as a try: ${problem}.`);
      saveTry(startedFolder(this.#root, lab), lab.slug, question, answer);
      return this.#quizOf(lab, sheet);
    });
  }

  async #makeSheet(lab: Lab): Promise<QuestionSheet> {
    const { slug } = lab;
    if (!hasQuestions(lab)) throw new UsageError(`${slug} asks no questions`);
    const submission = startedFolder(this.#root, lab);
    const sheet = await explain({
      lab: slug,
      submission,
      uses: rememberedReferences(this.#root, lab),
    });
    this.#sheets.set(slug, sheet);
    return sheet;
  }

  /** Also records the score, which `lab status` shows. */
  #quizOf(lab: Lab, sheet: QuestionSheet): Quiz {
    const quiz = quizOf(sheet, readAnswers(startedFolder(this.#root, lab), lab.slug));
    const right = quiz.questions.filter(({ verdict }) => verdict === 'right');
    const first = right.filter(({ tries }) => tries === 1).length;
    changeState(this.#root, (state) => {
      labState(state, lab.slug).explain = {
        asked: quiz.questions.length,
        right: right.length,
        first,
      };
    });
    return quiz;
  }
}
