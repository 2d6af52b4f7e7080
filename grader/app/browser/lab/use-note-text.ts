/** The text of a note, which is saved as it is typed. */
import { useEffect, useMemo, useState } from 'preact/hooks';
import { useApp } from '../context.ts';
import { messageOf } from '../loading.tsx';

export function useNoteText(path: string, stored: string) {
  const { notes } = useApp().backend;
  const [text, setText] = useState(stored);
  const [error, setError] = useState<string>();
  // Saves wait for each other, as each names the text that it replaces.
  const queue = useMemo(() => ({ last: Promise.resolve(), text: stored, newest: stored }), []);
  const edit = (edited: string) => {
    // A browser may report one insertion as an event for each of its lines, all with the same text.
    if (edited === queue.newest) return;
    setText(edited);
    queue.newest = edited;
    queue.last = queue.last
      .then(async () => {
        if (edited !== queue.newest) return;
        await notes.write(path, edited, queue.text);
        queue.text = edited;
        setError(undefined);
      })
      .catch((reason) => setError(messageOf(reason)));
  };
  useEffect(() => {
    const warn = (event: Event) => queue.text !== queue.newest && event.preventDefault();
    addEventListener('beforeunload', warn);
    return () => removeEventListener('beforeunload', warn);
  }, []);
  return { text, edit, error };
}
