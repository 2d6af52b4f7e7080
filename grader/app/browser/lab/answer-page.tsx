/** The closing question of a lab. The points of a good answer appear once the learner has written. */
import { useState } from 'preact/hooks';
import {
  answerPathOf,
  blankAnswer,
  parseAnswer,
  withText,
  withTicked,
} from '../../../notes/answer.ts';
import { GAP } from '../../../notes/files.ts';
import { CONTENT_PATHS, type LabContent } from '../../course.ts';
import { hrefOf } from '../../routes.ts';
import { useApp } from '../context.ts';
import { AsyncBoundary, ErrorNotice, fetchContent, NotFound, useAsync } from '../loading.tsx';
import { Prose } from '../prose.tsx';
import { ScrollPane } from '../scroll-pane.tsx';
import { useNoteText } from './use-note-text.ts';

export function AnswerPage({ lab }: { readonly lab: string }) {
  const { notes } = useApp().backend;
  const load = () =>
    Promise.all([fetchContent<LabContent>(CONTENT_PATHS.lab(lab)), notes.read(answerPathOf(lab))]);
  return (
    <ScrollPane label="Closing question" class="page reading answer">
      <AsyncBoundary state={useAsync(load, [])}>
        {([{ question }, stored]) =>
          question ? <Answer lab={lab} question={question} stored={stored} /> : <NotFound />
        }
      </AsyncBoundary>
      <p>
        <a href={hrefOf({ page: 'lab', lab })}>← Back to the lab</a>
      </p>
    </ScrollPane>
  );
}

interface AnswerProps {
  readonly lab: string;
  readonly question: NonNullable<LabContent['question']>;
  readonly stored: string | undefined;
}

function Answer({ lab, question, stored }: AnswerProps) {
  const initial = stored ?? blankAnswer(lab, question);
  const { text: source, edit: save, error } = useNoteText(answerPathOf(lab), initial);
  const { text, isWritten, ticked = [] } = parseAnswer(source);
  // Until the learner asks for the points, a gap at the end keeps the note a draft.
  const [input, setInput] = useState(text.endsWith(GAP) ? text.slice(0, -GAP.length) : text);
  const edit = (value: string) => {
    setInput(value);
    save(withText(source, isWritten ? value : `${value.trim()} ${GAP}`));
  };
  const toggle = (number: number) =>
    save(withTicked(source, [...new Set(ticked).symmetricDifference(new Set([number]))]));
  return (
    <>
      <Prose html={question.html} />
      <textarea
        aria-label="Your answer"
        placeholder="Answer in your own words. Nobody marks this."
        rows={9}
        value={input}
        onInput={({ currentTarget }) => edit(currentTarget.value)}
      />
      <ErrorNotice message={error} />
      {isWritten ? (
        <fieldset>
          <legend>A good answer makes these points. Tick those that you made.</legend>
          {question.points.map(({ html, targetsHtml }, i) => (
            <div key={html}>
              <label>
                <input
                  type="checkbox"
                  checked={ticked.includes(i + 1)}
                  onChange={() => toggle(i + 1)}
                />
                <Prose html={html} />
              </label>
              {!ticked.includes(i + 1) && <Prose html={targetsHtml} />}
            </div>
          ))}
        </fieldset>
      ) : (
        <button
          type="button"
          class="button primary"
          disabled={!parseAnswer(withText(source, input)).isWritten}
          onClick={() => save(withTicked(withText(source, input), ticked))}
        >
          Compare with a good answer
        </button>
      )}
    </>
  );
}
