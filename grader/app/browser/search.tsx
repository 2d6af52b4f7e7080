/** The search in handouts and the manual. Its index is fetched when it is first opened. */
import './search.css';
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { CONTENT_PATHS, type SearchEntry } from '../course.ts';
import { AsyncBoundary, fetchContent, useAsync } from './loading.tsx';
import { MODIFIER_KEY } from './platform.ts';
import { findMatches } from './text-search.ts';

export function Search() {
  const [isOpen, setOpen] = useState(false);
  useEffect(() => {
    const onKey = (event: KeyboardEvent) => {
      if (event.key !== 'k' || !(event.ctrlKey || event.metaKey) || event.defaultPrevented) return;
      event.preventDefault();
      setOpen(true);
    };
    addEventListener('keydown', onKey);
    return () => removeEventListener('keydown', onKey);
  }, []);
  return (
    <>
      <button type="button" class="button" onClick={() => setOpen(true)}>
        Search <kbd class="shortcut">{MODIFIER_KEY} K</kbd>
      </button>
      {isOpen && <SearchDialog onClose={() => setOpen(false)} />}
    </>
  );
}

function SearchDialog({ onClose }: { readonly onClose: () => void }) {
  const dialog = useRef<HTMLDialogElement>(null);
  const [query, setQuery] = useState('');
  const index = useAsync(() => fetchContent<SearchEntry[]>(CONTENT_PATHS.search), []);
  const matches = useMemo(
    () => (index.status === 'loaded' ? findMatches(index.value, query) : []),
    [index, query],
  );
  useLayoutEffect(() => dialog.current?.showModal(), []);

  const onKeyDown = (event: KeyboardEvent) => {
    const focusables = [...(dialog.current?.querySelectorAll<HTMLElement>('input, a') ?? [])];
    const focusedIndex = focusables.findIndex((element) => element.matches(':focus'));
    if (event.key === 'ArrowDown') focusables[focusedIndex + 1]?.focus();
    else if (event.key === 'ArrowUp') focusables[focusedIndex - 1]?.focus();
    else if (event.key === 'Enter' && focusedIndex === 0) focusables[1]?.click();
    else return;
    event.preventDefault();
  };
  // A click on the backdrop has the dialog itself as its target.
  const onClick = ({ target }: MouseEvent) => {
    if (target === dialog.current || (target instanceof Element && target.closest('a')))
      dialog.current?.close();
  };
  const summary =
    query.trim() === ''
      ? 'Try a concept, such as fencing, or a command.'
      : matches.length === 0 && `No section has all words of “${query.trim()}”.`;
  return (
    <dialog
      ref={dialog}
      class="search"
      aria-label="Search"
      onClose={onClose}
      onKeyDown={onKeyDown}
      onClick={onClick}
    >
      <input
        type="text"
        aria-label="Search the handouts and the manual"
        placeholder="Search the handouts and the manual"
        value={query}
        onInput={({ currentTarget }) => setQuery(currentTarget.value)}
      />
      <AsyncBoundary state={index}>{() => <p role="status">{summary}</p>}</AsyncBoundary>
      <ol>
        {matches.map(({ entry: { href, page, heading }, excerpt }) => (
          <li key={href}>
            <a href={href}>
              <strong>{heading || page}</strong> {heading && <span class="muted">{page}</span>}
              <small>{excerpt.map((part, i) => (i % 2 === 1 ? <mark>{part}</mark> : part))}</small>
            </a>
          </li>
        ))}
      </ol>
    </dialog>
  );
}
