/** One note: its Markdown, which is saved as it is typed, beside its figures and checked facts. */
import { useMemo, useState } from 'preact/hooks';
import { checkFacts, describeFact, describeState } from '../../../notes/facts.ts';
import { parseNote } from '../../../notes/note.ts';
import { parseStoredRun, type StoredRun } from '../../../notes/stored-run.ts';
import { hrefOf } from '../../routes.ts';
import { useApp } from '../context.ts';
import { AsyncBoundary, ErrorNotice, useAsync } from '../loading.tsx';
import { RunView } from '../viewer.tsx';
import { useNoteText } from './use-note-text.ts';

export function NotePage({ lab, path, stored }: { lab: string; path: string; stored: string }) {
  const { notes } = useApp().backend;
  const { text, edit, error } = useNoteText(path, stored);
  const [playing, setPlaying] = useState<StoredRun>();
  const note = useMemo(() => parseNote(path, text), [text]);
  const figures = useAsync(() => {
    const loading = note.figures.map(async ({ imagePath, runPath }) => {
      const [svg, json] = await Promise.all([imagePath, runPath].map(notes.read));
      return { svg, runPath, run: parseStoredRun(json) };
    });
    return Promise.all(loading);
  }, [note.figures.map(({ target }) => target).join()]);
  const facts = useAsync(async () => {
    if (figures.status !== 'loaded') return [];
    return checkFacts(note, (file) => figures.value.find(({ runPath }) => runPath === file)?.run);
  }, [note, figures]);
  const state = describeState(note, facts.status === 'loaded' ? facts.value : []);
  return (
    <div class="page run-page">
      {playing && (
        <div class="run-frame">
          <RunView data={playing} />
        </div>
      )}
      <div class="note-panes" hidden={playing !== undefined}>
        <textarea
          aria-label={path}
          value={text}
          onInput={(event) => edit(event.currentTarget.value)}
        />
        {/* biome-ignore lint/a11y/noNoninteractiveTabindex: it scrolls */}
        <section aria-label="Facts and figures" tabIndex={0}>
          <ErrorNotice message={error} />
          {facts.status === 'loaded' &&
            facts.value.map((fact, i) => (
              <p
                key={i}
                class={`notice ${{ holds: 'success', wrong: 'error', unchecked: '' }[fact.verdict]}`}
              >
                {fact.verdict === 'holds' && '✓ '}
                {describeFact(fact)}
              </p>
            ))}
          <AsyncBoundary state={figures}>
            {(loaded) =>
              loaded.map(({ svg, runPath, run }) => (
                <figure key={runPath}>
                  {run && (
                    <button type="button" class="button" onClick={() => setPlaying(run)}>
                      Play the run that {run.verdict}
                    </button>
                  )}
                  {svg && (
                    <img alt={runPath} src={`data:image/svg+xml,${encodeURIComponent(svg)}`} />
                  )}
                </figure>
              ))
            }
          </AsyncBoundary>
        </section>
      </div>
      <nav class="run-actions" aria-label="This note">
        {playing ? (
          <button type="button" class="button quiet" onClick={() => setPlaying(undefined)}>
            ← Back to the note
          </button>
        ) : (
          <a class="button quiet" href={hrefOf({ page: 'lab', lab })}>
            ← Back to the lab
          </a>
        )}
        <span class="muted" role="status">
          {error ? 'Not saved' : `Saved as ${path}`}: {state}
        </span>
      </nav>
    </div>
  );
}
