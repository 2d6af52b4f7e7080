/** The in-browser editor. It pulls in CodeMirror, so import it only with `import()`. */
import './editor.css';
import type { EditorState } from '@codemirror/state';
import { EditorView } from '@codemirror/view';
import type { ComponentType } from 'preact';
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import type { TypeDiagnostic, WorkFile, WorkFileStore } from '../../backend.ts';
import { type EditorProps, useApp } from '../context.ts';
import { AsyncBoundary, ErrorNotice, messageOf, useAction, useAsync } from '../loading.tsx';
import { MODIFIER_KEY } from '../platform.ts';
import { changeToStored, createEditorState, showLine } from './code-view.ts';
import { WorkDialog } from './work-dialog.tsx';

export function createEditorComponent(store: WorkFileStore): ComponentType<EditorProps> {
  return function Editor(props) {
    const { slug } = props.lab;
    return (
      <AsyncBoundary state={useAsync(() => store.read(slug), [store.revisionOf(slug)])}>
        {(files) => <TabbedEditor {...props} store={store} files={files} />}
      </AsyncBoundary>
    );
  };
}

interface TabbedEditorProps extends EditorProps {
  readonly store: WorkFileStore;
  /** Another array only if the files were changed from outside the editor. */
  readonly files: readonly WorkFile[];
}

function TabbedEditor(props: TabbedEditorProps) {
  const { lab, location, onOpen, onEdit, onSave, store, files } = props;
  const { refreshProgress } = useApp();
  const rankOf = ({ name, isGiven }: WorkFile) => (name === lab.entry ? 0 : isGiven ? 2 : 1);
  const sortedFiles = files.toSorted((a, b) => rankOf(a) - rankOf(b));
  const [chosenName, setChosenName] = useState<string>();
  const currentFile = files.find(({ name }) => name === chosenName) ?? sortedFiles[0];
  const hasFile = (name: string) => files.some((file) => file.name === name);
  const [writeError, setWriteError] = useState<string>();
  const [problem, setProblem] = useState('');
  const [typeErrors, setTypeErrors] = useState<readonly TypeDiagnostic[]>([]);
  const otherError = typeErrors.find(({ file }) => file !== currentFile?.name && hasFile(file));
  const [dialog, setDialog] = useState<'load' | 'start over'>();
  const [runAction, actionError] = useAction();
  const parent = useRef<HTMLDivElement>(null);
  const currentTab = useRef<HTMLButtonElement>(null);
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
      )
      .then(onEdit);
  };
  const save = () => void pendingWrites.current.then(onSave);
  const afterWrites = (action: () => Promise<void>) => () =>
    runAction(() => pendingWrites.current.then(action));
  const stateOf = (file: WorkFile) =>
    createEditorState(file, {
      onChange: (text) => write(file.name, text),
      onSave: save,
      onProblem: setProblem,
      async typeErrors() {
        const errors = await pendingWrites.current.then(() => store.typeErrors(lab.slug));
        setTypeErrors(errors);
        return errors.filter((error) => error.file === file.name);
      },
    });
  /** The file gets the focus once it is shown, which is after the files have been read again. */
  const nameToFocus = useRef<string>(undefined);
  const openWithFocus = (name: string) => {
    nameToFocus.current = name;
    setChosenName(name);
  };
  const addFile = async () => {
    const name = prompt('The name of the new file')?.trim();
    if (!name) return;
    await store.add(lab.slug, name);
    openWithFocus(name);
  };
  const renameFile = async ({ name }: WorkFile) => {
    const newName = prompt(`The new name of ${name}`, name)?.trim();
    if (!newName || newName === name) return;
    await store.rename(lab.slug, name, newName);
    openWithFocus(newName);
  };
  const removeFile = async ({ name }: WorkFile) => {
    if (!confirm(`Remove ${name}? This cannot be undone.`)) return;
    await store.remove(lab.slug, name);
    openWithFocus(lab.entry);
  };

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
    onOpen(currentFile.name);
    currentTab.current?.scrollIntoView({ block: 'nearest', inline: 'nearest' });
    return () => void states.set(currentFile.name, view.state);
  }, [currentFile?.name]);
  useLayoutEffect(() => {
    for (const [name, state] of states) {
      const text = files.find((file) => file.name === name)?.text;
      if (text === undefined) states.delete(name);
      else states.set(name, state.update(changeToStored(state, text)).state);
    }
    if (currentFile !== undefined) view.dispatch(changeToStored(view.state, currentFile.text));
  }, [files]);
  useLayoutEffect(() => {
    if (nameToFocus.current !== currentFile?.name) return;
    nameToFocus.current = undefined;
    view.focus();
  });
  const shownLocation = useRef<typeof location>(undefined);
  useLayoutEffect(() => {
    const file = files.find(({ name }) => name === location?.file);
    if (location === undefined || file === undefined || location === shownLocation.current) return;
    if (file !== currentFile) return setChosenName(file.name);
    shownLocation.current = location;
    showLine(view, location.line);
    view.focus();
  }, [location, currentFile]);
  const chooseFile = (name: string) => {
    shownLocation.current = location;
    setChosenName(name);
  };
  const missingFileError =
    location && location !== shownLocation.current && !hasFile(location.file)
      ? `${location.file} is not among your files of this lab, so the editor cannot show it.`
      : undefined;

  return (
    <div class="editor">
      <div class="file-tabs">
        {sortedFiles.map((file) => (
          <button
            key={file.name}
            type="button"
            ref={file === currentFile ? currentTab : undefined}
            aria-pressed={file === currentFile}
            onClick={() => chooseFile(file.name)}
          >
            {file.name}
          </button>
        ))}
        <button type="button" aria-label="Add a file" onClick={afterWrites(addFile)}>
          +
        </button>
      </div>
      <ErrorNotice message={writeError ?? actionError ?? missingFileError} />
      <div ref={parent} class="editor-text" />
      <p class="editor-problem" role="status">
        {problem ||
          (otherError && `${otherError.file}, line ${otherError.line}: ${otherError.message}`)}
      </p>
      <div class="editor-footer">
        <p>
          {currentFile?.isGiven
            ? 'Given: it cannot be edited'
            : writeError
              ? 'Not saved'
              : 'Saved as you type'}
          <span>
            {' · '}
            <kbd>{MODIFIER_KEY} S</kbd> tests · <kbd>Esc</kbd> <kbd>Tab</kbd> leaves
          </span>
        </p>
        {currentFile?.isAdded && (
          <>
            <button
              type="button"
              class="button quiet"
              onClick={afterWrites(() => renameFile(currentFile))}
            >
              Rename
            </button>
            <button
              type="button"
              class="button quiet"
              onClick={afterWrites(() => removeFile(currentFile))}
            >
              Remove
            </button>
          </>
        )}
        <button type="button" class="button quiet" onClick={afterWrites(() => store.download())}>
          Download
        </button>
        <button type="button" class="button quiet" onClick={() => setDialog('load')}>
          Load
        </button>
        <button type="button" class="button quiet" onClick={() => setDialog('start over')}>
          Start over
        </button>
      </div>
      {dialog && (
        <WorkDialog
          kind={dialog}
          lab={lab.slug}
          store={store}
          onChanged={() => void refreshProgress().then(onSave)}
          onClose={() => setDialog(undefined)}
        />
      )}
    </div>
  );
}
