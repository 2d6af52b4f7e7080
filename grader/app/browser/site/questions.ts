/** The questions of `lab explain` in a static site. Answers are stored in a file, as in the CLI. */
import type { CourseOutline } from '../../../progress/outline.ts';
import { ensureLabState, recordAnswers } from '../../../progress/state.ts';
import {
  ANSWERS_FILE,
  type AnswersFile,
  answersIn,
  withAttempt,
} from '../../../questions/answers.ts';
import { validateAnswerFormat } from '../../../questions/question.ts';
import type { QuestionSheet } from '../../../questions/sheet.ts';
import type { AppBackend, BuildResult, Quiz } from '../../backend.ts';
import { quizOf } from '../../quiz.ts';
import { hashCode, SITE_PATHS } from '../../site/data.ts';
import { fetchContent } from '../loading.tsx';
import { type ProgramBuilder, runInWorker } from './programs.ts';
import type { SiteStorage } from './storage.ts';

type SheetOfCode = QuestionSheet & { readonly code: string; readonly revision: number };

export function createQuestions(
  storage: SiteStorage,
  programs: ProgramBuilder,
): AppBackend['questions'] {
  /**
   * Caches each lab's last sheet. Generating one takes many runs, too slow to repeat per answer.
   */
  const sheets = new Map<string, SheetOfCode>();

  function loadAnswers(lab: string): AnswersFile {
    return answersIn(storage.edits(lab)[ANSWERS_FILE], lab) ?? { version: 1, lab, answers: {} };
  }

  async function gradeQuiz(lab: string, sheet: SheetOfCode): Promise<BuildResult<Quiz>> {
    const { labs } = await fetchContent<CourseOutline>(SITE_PATHS.outline);
    const parts = labs.find(({ slug }) => slug === lab)?.parts ?? [];
    const quiz = quizOf(sheet, loadAnswers(lab));
    storage.updateProgress((state) =>
      recordAnswers(ensureLabState(state, lab), parts, quiz, sheet.code),
    );
    return { kind: 'built', value: quiz };
  }

  return {
    async load(lab, signal) {
      const code = hashCode(await programs.sourcesOf(lab));
      // Answers that were loaded from elsewhere may be about other runs.
      const revision = storage.revisionOf(lab);
      let sheet = sheets.get(lab);
      if (sheet?.code !== code || sheet.revision !== revision) {
        const made = await runInWorker(
          await programs.buildCurrent(lab),
          (worker) => worker.call('questions', loadAnswers(lab)),
          signal,
        );
        if (made.kind === 'problems') return made;
        sheet = { ...made.value, code, revision };
        sheets.set(lab, sheet);
      }
      return gradeQuiz(lab, sheet);
    },

    async answer(lab, { id, fingerprint, answer }) {
      const sheet = sheets.get(lab);
      const question = sheet?.questions.find((q) => q.id === id && q.fingerprint === fingerprint);
      if (sheet === undefined || question === undefined)
        throw new Error('This question has changed with your code. Reload the page.');
      const problem = validateAnswerFormat(question, answer);
      if (problem !== undefined)
        throw new Error(`${JSON.stringify(answer)} does not count as a try: ${problem}.`);
      const answers = withAttempt(loadAnswers(lab), question, answer);
      storage.setFile(lab, ANSWERS_FILE, `${JSON.stringify(answers, null, 2)}\n`);
      return gradeQuiz(lab, sheet);
    },
  };
}
