/** The questions of `lab explain` about a student's own runs. */
import { useState } from 'preact/hooks';
import { tallyAnswers } from '../../../questions/answers.ts';
import type { AppBackend, BuildResult, Quiz, QuizQuestion } from '../../backend.ts';
import type { LabSummary } from '../../course.ts';
import { hrefOf } from '../../routes.ts';
import { useApp } from '../context.ts';
import { AsyncBoundary, ErrorNotice, useAction, useAsync } from '../loading.tsx';
import { StatusIcon } from '../status-icons.tsx';
import type { LabSession } from './session.ts';

const VERDICT_ICONS = {
  right: 'passed',
  wrong: 'failed',
  open: 'untested',
  outdated: 'untested',
} as const;

interface QuestionsProps {
  readonly lab: LabSummary;
  readonly service: NonNullable<AppBackend['questions']>;
  readonly session: LabSession;
}

export function Questions({ lab, service, session }: QuestionsProps) {
  const { refreshProgress } = useApp();
  // Questions are made again after each test, not on each keystroke. Answers also come from outside.
  const quizState = useAsync(
    (signal) => service.load(lab.slug, signal).finally(refreshProgress),
    [session.lastOutcome.value, session.answers.value],
  );
  const [quizUpdate, setQuizUpdate] = useState<{ baseQuiz: unknown; quiz: BuildResult<Quiz> }>();
  const submitAnswer = async ({ id, fingerprint }: QuizQuestion, text: string) => {
    const quiz = await service.answer(lab.slug, { id, fingerprint, answer: text });
    if (quizState.status === 'loaded') setQuizUpdate({ baseQuiz: quizState.value, quiz });
    await refreshProgress();
  };
  return (
    <AsyncBoundary state={quizState} loadingText="Running your code to make the questions…">
      {(loadedQuiz) => {
        const quiz = quizUpdate?.baseQuiz === loadedQuiz ? quizUpdate.quiz : loadedQuiz;
        // The pane of results shows the problems above.
        if (quiz.kind === 'problems')
          return (
            <p class="muted">
              Questions are about runs, so they come after a test of code that builds.
            </p>
          );
        const { runs, questions } = quiz.value;
        const unpassedScenarios = new Set(
          runs.flatMap((run) => (run.verdict === 'passed' ? [] : run.scenario)),
        );
        return (
          <>
            <p class="muted">
              {questions.length > 0 &&
                `${tallyAnswers(questions).right} of ${questions.length} right. `}
              {runs.some(({ part }) => part !== undefined) &&
                'A first try earns its full share of the points, a second one half. '}
              {unpassedScenarios.size > 0 &&
                `Questions are about runs that pass, and ${[...unpassedScenarios].join(', ')} must pass first.`}
            </p>
            {questions.map((question) => (
              <Question
                key={question.id + question.fingerprint}
                lab={lab.slug}
                question={question}
                onAnswer={(text) => submitAnswer(question, text)}
              />
            ))}
          </>
        );
      }}
    </AsyncBoundary>
  );
}

interface QuestionProps {
  readonly lab: string;
  readonly question: QuizQuestion;
  readonly onAnswer: (text: string) => Promise<void>;
}

function Question({ lab, question, onAnswer }: QuestionProps) {
  const { id, label, text, options, answerFormat, verdict, tries, scenario, seed, fromMs } =
    question;
  const isCorrect = verdict === 'right';
  // A draft gives way to any later try, which may come from a terminal or another tab.
  const [draft, setDraft] = useState<{ text: string; tries: number }>();
  const input = draft?.tries === tries && !isCorrect ? draft.text : (question.answer ?? '');
  const setInput = (text: string) => setDraft({ text, tries });
  const [isChecking, setChecking] = useState(false);
  const [runAction, error] = useAction();
  // Tries cost points, so a double click must not count as two.
  const isRepeated = verdict === 'wrong' && input.trim() === question.answer;
  const canSubmit = input.trim() !== '' && !isChecking && !isCorrect && !isRepeated;
  const submit = (event: Event) => {
    event.preventDefault();
    if (!canSubmit) return;
    setChecking(true);
    runAction(() => onAnswer(input).finally(() => setChecking(false)));
  };
  const run = { scenario, seed, isShrunk: false };
  const withEventLinks = (content: string) =>
    content
      .split(/(?<![\w"])#(\d+)\b/)
      .map((part, i) =>
        i % 2 === 0 ? (
          part
        ) : (
          <a href={hrefOf({ page: 'run', lab, run, eventNumber: Number(part) })}>#{part}</a>
        ),
      );
  return (
    <form class="quiz-question" onSubmit={submit}>
      <StatusIcon kind={VERDICT_ICONS[verdict]} label={verdict} />
      <fieldset>
        <legend>
          <strong>{label}</strong> {withEventLinks(text)}
        </legend>
        {options.map(({ key, text: option }) => (
          <label key={key}>
            <input
              type="radio"
              name={id}
              checked={input === key}
              disabled={isCorrect}
              onChange={() => setInput(key)}
            />
            {key}) {option}
          </label>
        ))}
        {options.length === 0 && (
          <label class="free-answer">
            <span class="muted">Answer with {answerFormat}</span>
            <input
              type="text"
              value={input}
              readOnly={isCorrect}
              onInput={({ currentTarget }) => setInput(currentTarget.value)}
            />
          </label>
        )}
        <div class="actions">
          <button type="submit" class="button" aria-disabled={!canSubmit}>
            Check
          </button>
          <a href={hrefOf({ page: 'run', lab, run, atMs: fromMs })}>View the run of {scenario}</a>
        </div>
        <p role="status">{withEventLinks(describeVerdict(question))}</p>
        <ErrorNotice message={error} />
      </fieldset>
    </form>
  );
}

function describeVerdict({ verdict, tries, answer, options, fact }: QuizQuestion): string {
  const givenAnswer = options.find(({ key }) => key === answer)?.text ?? answer;
  if (verdict === 'right')
    return `Right, ${tries === 1 ? 'at the first try' : `after ${tries} tries`}. ${fact}`;
  if (verdict === 'wrong') return `It is not “${givenAnswer}”.`;
  return verdict === 'outdated' ? 'Your code has changed since you answered this.' : '';
}
