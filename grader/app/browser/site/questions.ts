/** The questions of `lab explain` in a static site. Answers are stored in a file, as in the CLI. */
import { recallSheet } from '../../../grading/memory.ts';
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
import { loadGrader } from '../grader/load.ts';
import { fetchContent } from '../loading.tsx';
import { memoryOf } from './memory.ts';
import { type ProgramBuilder, runBuilt } from './programs.ts';
import type { SiteStorage } from './storage.ts';

type SheetOfCode = QuestionSheet & { readonly code: string };

export function createQuestions(
  storage: SiteStorage,
  programs: ProgramBuilder,
): AppBackend['questions'] {
  /** The sheet that each lab's page shows, against which answers are checked. */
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
      const built = await programs.buildCurrent(lab);
      if (built.kind === 'problems') return built;
      const made = await recallSheet(
        memoryOf(lab, built.value),
        await (await loadGrader()).labOf({ lab }),
        { answers: loadAnswers(lab) },
        ({ answers }) =>
          runBuilt(built.value, (worker) => worker.call('questions', answers), signal),
      );
      const sheet = { ...made, code };
      sheets.set(lab, sheet);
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
