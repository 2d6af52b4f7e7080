/** The questions of `lab explain` in a static site. Answers are stored in a file, as in the CLI. */
import {
  ANSWERS_FILE,
  type AnswersFile,
  answersIn,
  withAttempt,
} from '../../../questions/answers.ts';
import { validateAnswerFormat } from '../../../questions/question.ts';
import type { QuestionSheet } from '../../../questions/sheet.ts';
import type { AppBackend, BuildResult } from '../../backend.ts';
import { quizOf } from '../../quiz.ts';
import { type ProgramBuilder, runInWorker } from './programs.ts';
import type { SiteStorage } from './storage.ts';

export function createQuestions(
  storage: SiteStorage,
  programs: ProgramBuilder,
): AppBackend['questions'] {
  /**
   * Caches each lab's last sheet. Generating one takes many runs, too slow to repeat per answer.
   */
  const sheets = new Map<string, BuildResult<QuestionSheet>>();

  async function makeSheet(lab: string, signal?: AbortSignal): Promise<BuildResult<QuestionSheet>> {
    const buildResult = await programs.buildCurrent(lab);
    const sheet = await runInWorker(
      buildResult,
      (worker) => worker.call('questions', loadAnswers(lab)),
      signal,
    );
    sheets.set(lab, sheet);
    return sheet;
  }

  function loadAnswers(lab: string): AnswersFile {
    return answersIn(storage.edits(lab)[ANSWERS_FILE], lab) ?? { version: 1, lab, answers: {} };
  }

  return {
    async load(lab, signal) {
      const sheet = await makeSheet(lab, signal);
      if (sheet.kind === 'problems') return sheet;
      return { kind: 'built', value: quizOf(sheet.value, loadAnswers(lab)) };
    },

    async answer(lab, { id, fingerprint, answer }) {
      const sheet = sheets.get(lab) ?? (await makeSheet(lab));
      if (sheet.kind === 'problems') return sheet;
      const question = sheet.value.questions.find(
        (q) => q.id === id && q.fingerprint === fingerprint,
      );
      if (question === undefined)
        throw new Error('This question has changed with your code. Reload the page.');
      const problem = validateAnswerFormat(question, answer);
      if (problem !== undefined)
        throw new Error(`${JSON.stringify(answer)} does not count as a try: ${problem}.`);
      const answers = withAttempt(loadAnswers(lab), question, answer);
      storage.setFile(lab, ANSWERS_FILE, `${JSON.stringify(answers, null, 2)}\n`);
      return { kind: 'built', value: quizOf(sheet.value, answers) };
    },
  };
}
