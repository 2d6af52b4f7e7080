/** The notes of a lab beside its handout, and the line that offers one. */
import { useState } from 'preact/hooks';
import type { TestOutcome } from '../../backend.ts';
import { hrefOf } from '../../routes.ts';
import { useApp } from '../context.ts';
import { AsyncBoundary, ErrorNotice, useAction, useAsync } from '../loading.tsx';

export function Notes({ lab, outcome }: { lab: string; outcome: TestOutcome | undefined }) {
  const { backend } = useApp();
  // The address changes when the learner comes back from a note.
  const state = useAsync(() => backend.notes.list(lab), [outcome, location.hash]);
  return (
    <AsyncBoundary state={state}>
      {({ notes, bugs }) => (
        <ul class="note-list">
          {notes.map(({ path, title, isDraft }) => (
            <li key={path}>
              <a href={hrefOf({ page: 'note', lab, path })}>{title}</a>
              {isDraft && <span class="muted">draft</span>}
            </li>
          ))}
          {bugs.map(([scenario, title]) => (
            <li key={scenario}>
              You have mended {scenario}: {title}
              <BeginButton lab={lab} scenario={scenario} />
            </li>
          ))}
          <li>
            <span class="muted">Anything else that you could not have explained before?</span>
            <BeginButton lab={lab} scenario={undefined} />
          </li>
        </ul>
      )}
    </AsyncBoundary>
  );
}

export function BeginButton({ lab, scenario }: { lab: string; scenario: string | undefined }) {
  const { backend } = useApp();
  const [runAction, error] = useAction();
  const [isBusy, setBusy] = useState(false);
  const begin = async () => {
    setBusy(true);
    const path = await backend.notes.begin(lab, scenario).finally(() => setBusy(false));
    location.hash = hrefOf({ page: 'note', lab, path });
  };
  return (
    <>
      <button type="button" class="button" disabled={isBusy} onClick={() => runAction(begin)}>
        {isBusy ? 'Replaying…' : 'Write it down'}
      </button>
      <ErrorNotice message={error} />
    </>
  );
}
