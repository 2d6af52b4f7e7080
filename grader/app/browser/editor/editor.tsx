/** The in-browser editor. It pulls in CodeMirror, so import it only with `import()`. */
import './editor.css';
import type { EditorState } from '@codemirror/state';
import { EditorView } from '@codemirror/view';
import type { ComponentType } from 'preact';
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import type { WorkFile, WorkFileStore } from '../../backend.ts';
import type { EditorProps } from '../context.ts';
import { AsyncBoundary, ErrorNotice, messageOf, useAction, useAsync } from '../loading.tsx';
import { MODIFIER_KEY } from '../platform.ts';
import { createEditorState, showLine } from './code-view.ts';

export function createEditorComponent(store: WorkFileStore): ComponentType<EditorProps> {
  return function Editor(props) {
    const { slug } = props.lab;
    const [resetCount, setResetCount] = useState(0);
    const loadState = useAsync(
      async () => ({ files: await store.read(slug), resetCount }),
      [resetCount],
    );
    const reset = async () => {
      if (!confirm(`Replace your files of ${slug} with the skeleton? This cannot be undone.`))
        return;
      await store.reset(slug);
      setResetCount(resetCount + 1);
      props.onEdit();
      props.onSave();
    };
    return (
      <AsyncBoundary state={loadState}>
        {({ files, resetCount: key }) => (
          <TabbedEditor key={key} {...props} store={store} files={files} reset={reset} />
        )}
      </AsyncBoundary>
    );
  };
}

interface TabbedEditorProps extends EditorProps {
  readonly store: WorkFileStore;
  readonly files: readonly WorkFile[];
  readonly reset: () => Promise<void>;
}

function TabbedEditor({ lab, location, onEdit, onSave, store, files, reset }: TabbedEditorProps) {
  const rankOf = ({ name, isGiven }: WorkFile) => (name === lab.entry ? 0 : isGiven ? 2 : 1);
  const sortedFiles = files.toSorted((a, b) => rankOf(a) - rankOf(b));
  const [currentFile, setCurrentFile] = useState(sortedFiles[0]);
  const [writeError, setWriteError] = useState<string>();
  const [problem, setProblem] = useState('');
  const [runAction, actionError] = useAction();
  const parent = useRef<HTMLDivElement>(null);
  const view = useMemo(() => new EditorView(), []);
  const states = useMemo(() => new Map<string, EditorState>(), []);
  /** Writes are serialised, and reads wait for pending writes. */
  const pendingWrites = useRef(Promise.resolve());

  const write = (name: string, text: string) => {
    pendingWrites.current = pendingWrites.current
      .then(() => store.write(lab.slug, { name, text }))
      .then(
        () => setWriteError(undefined),
        (error) => setWriteError(`${name} was not saved: ${messageOf(error)}`),
      );
    onEdit();
  };
  const save = () => void pendingWrites.current.then(onSave);
  const afterWrites = (action: () => Promise<void>) => () =>
    runAction(() => pendingWrites.current.then(action));
  const stateOf = (file: WorkFile) =>
    createEditorState(file, {
      onChange: (text) => write(file.name, text),
      onSave: save,
      onProblem: setProblem,
      typeErrors: () => pendingWrites.current.then(() => store.typeErrors(lab.slug, file.name)),
    });

  useLayoutEffect(() => {
    parent.current?.append(view.dom);
    return () => view.destroy();
  }, []);
  useLayoutEffect(() => {
    if (currentFile === undefined) return;
    const cachedState = states.get(currentFile.name);
    view.setState(cachedState ?? stateOf(currentFile));
    view.dispatch({
      effects: EditorView.scrollIntoView(view.state.selection.main, { y: 'center' }),
    });
    return () => void states.set(currentFile.name, view.state);
  }, [currentFile]);
  const shownLocation = useRef(location);
  useLayoutEffect(() => {
    const file = files.find(({ name }) => name === location?.file);
    if (location === undefined || file === undefined || location === shownLocation.current) return;
    if (file !== currentFile) return setCurrentFile(file);
    shownLocation.current = location;
    showLine(view, location.line);
    view.focus();
  }, [location, currentFile]);

  return (
    <div class="editor">
      <div class="file-tabs">
        {sortedFiles.map((file) => (
          <button
            key={file.name}
            type="button"
            aria-pressed={file === currentFile}
            onClick={() => setCurrentFile(file)}
          >
            {file.name}
          </button>
        ))}
      </div>
      <ErrorNotice message={writeError ?? actionError} />
      <div ref={parent} class="editor-text" />
      <p class="editor-problem" role="status">
        {problem}
      </p>
      <div class="editor-footer">
        <p>
          {currentFile?.isGiven ? 'Given: it cannot be edited' : 'Saved as you type'}
          <span>
            {' · '}
            <kbd>{MODIFIER_KEY} S</kbd> tests · <kbd>Esc</kbd> <kbd>Tab</kbd> leaves
          </span>
        </p>
        <button type="button" class="button quiet" onClick={afterWrites(() => store.download())}>
          Download
        </button>
        <button type="button" class="button quiet" onClick={afterWrites(reset)}>
          Reset
        </button>
      </div>
    </div>
  );
}
