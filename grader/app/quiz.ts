/** Converts a question sheet to the student's view, without the correct answers. Pure. */
import { type AnswersFile, gradeAnswers, questionLabel } from '../questions/answers.ts';
import { normalizeAnswer } from '../questions/question.ts';
import type { QuestionSheet } from '../questions/sheet.ts';
import type { Quiz } from './backend.ts';

export function quizOf(sheet: QuestionSheet, answers: AnswersFile | undefined): Quiz {
  const results = gradeAnswers(sheet, answers);
  const questions = sheet.questions.flatMap((question, i) => {
    const { scenario, seed, options, answerFormat, fingerprint, fact, eventsArguments } = question;
    const result = results[i];
    if (result === undefined) return [];
    const fromMs = Number(/--from (\d+)/.exec(eventsArguments)?.[1] ?? 0);
    const explanation = result.verdict === 'right' ? { fact } : {};
    return {
      ...result,
      label: questionLabel(i),
      // A terminal also takes `B` for the option `b`.
      answer:
        options.find(({ key }) => key === normalizeAnswer(result.answer ?? ''))?.key ??
        result.answer,
      scenario,
      seed,
      options,
      answerFormat,
      fingerprint,
      fromMs,
      ...explanation,
    };
  });
  return { runs: sheet.runs, questions };
}
