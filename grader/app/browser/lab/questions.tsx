/** The questions of `lab explain` about a student's own runs. */
import { useState } from 'preact/hooks';
import type { Backend, BuildResult, Quiz, QuizQuestion } from '../../backend.ts';
import type { LabSummary } from '../../course.ts';
import { hrefOf } from '../../routes.ts';
import { ErrorNotice, Loaded, useAction, useLoading } from '../loading.tsx';
import { Mark } from '../marks.tsx';
import { BuildProblems } from './problems.tsx';
import type { LabSession } from './session.ts';

const MARKS = { right: 'passed', wrong: 'failed', open: 'untested', outdated: 'untested' } as const;

interface QuestionsProps {
  readonly lab: LabSummary;
  readonly service: NonNullable<Backend['questions']>;
  readonly session: LabSession;
}

export function Questions({ lab, service, session }: QuestionsProps) {
  // Questions follow the code as it was last tested, not each keystroke.
  const asked = useLoading((signal) => service.ask(lab.slug, signal), [session.lastOutcome.value]);
  const [answered, setAnswered] = useState<{ after: unknown; quiz: BuildResult<Quiz> }>();
  const answer = async ({ id, fingerprint }: QuizQuestion, text: string) => {
    const quiz = await service.answer(lab.slug, { id, fingerprint, answer: text });
    if (asked.status === 'loaded') setAnswered({ after: asked.value, quiz });
  };
  return (
    <Loaded from={asked} waiting="Running your code to make the questions…">
      {(initial) => {
        const quiz = answered?.after === initial ? answered.quiz : initial;
        if (quiz.kind === 'problems') return <BuildProblems problems={quiz.problems} />;
        const { runs, questions } = quiz.value;
        const waiting = new Set(
          runs.flatMap((run) => (run.verdict === 'passed' ? [] : run.scenario)),
        );
        const rightCount = questions.filter(({ verdict }) => verdict === 'right').length;
        return (
          <>
            <p class="muted">
              {questions.length > 0 && `${rightCount} of ${questions.length} right. `}
              {runs.some(({ part }) => part !== undefined) &&
                'A first try earns its full share of the points, a second one half. They count at the next test. '}
              {waiting.size > 0 &&
                `Questions are about runs that pass, and ${[...waiting].join(', ')} must pass first.`}
            </p>
            {questions.map((question) => (
              <Question
                key={question.id + question.fingerprint}
                lab={lab.slug}
                question={question}
                onAnswer={(text) => answer(question, text)}
              />
            ))}
          </>
        );
      }}
    </Loaded>
  );
}

interface QuestionProps {
  readonly lab: string;
  readonly question: QuizQuestion;
  readonly onAnswer: (text: string) => Promise<void>;
}

function Question({ lab, question, onAnswer }: QuestionProps) {
  const { id, text, options, form, verdict, scenario, seed, fromMs } = question;
  const isRight = verdict === 'right';
  const [input, setInput] = useState(isRight ? (question.answer ?? '') : '');
  const [isChecking, setChecking] = useState(false);
  const [perform, error] = useAction();
  // Tries cost points, so a double click must not count as two.
  const isRepeated = verdict === 'wrong' && input.trim() === question.answer;
  const canSubmit = input.trim() !== '' && !isChecking && !isRight && !isRepeated;
  const submit = (event: Event) => {
    event.preventDefault();
    if (!canSubmit) return;
    setChecking(true);
    perform(() => onAnswer(input).finally(() => setChecking(false)));
  };
  const run = { scenario, seed, isShrunk: false };
  const withEventLinks = (words: string) =>
    words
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
      <Mark kind={MARKS[verdict]} label={verdict} />
      <fieldset>
        <legend>{withEventLinks(text)}</legend>
        {options.map(({ key, text: option }) => (
          <label key={key}>
            <input
              type="radio"
              name={id}
              checked={input === key}
              disabled={isRight}
              onChange={() => setInput(key)}
            />
            {option}
          </label>
        ))}
        {options.length === 0 && (
          <label class="free-answer">
            <span class="muted">Answer with {form}</span>
            <input
              type="text"
              value={input}
              readOnly={isRight}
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
  const given = options.find(({ key }) => key === answer)?.text ?? answer;
  if (verdict === 'right')
    return `Right, ${tries === 1 ? 'at the first try' : `after ${tries} tries`}. ${fact}`;
  if (verdict === 'wrong') return `It is not “${given}”.`;
  return verdict === 'outdated' ? 'Your code has changed since you answered this.' : '';
}
