/** The dialog that takes work to another computer, brings it back, or starts a lab over. */
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { LoadedWork, Removable, WorkFileStore } from '../../backend.ts';
import { ErrorNotice, useAction } from '../loading.tsx';

const REMOVABLES: readonly (readonly [Removable, string])[] = [
  ['answers', 'my answers to its questions'],
  ['scenarios', 'my own scenarios'],
  ['progress', 'my points, and which hints I have read'],
];

const acceptFolders = (input: HTMLInputElement | null) =>
  void input?.setAttribute('webkitdirectory', '');

interface DialogProps {
  readonly kind: 'load' | 'start over';
  readonly lab: string;
  readonly store: WorkFileStore;
  readonly onChanged: () => void;
  readonly onClose: () => void;
}

export function WorkDialog({ kind, lab, store, onChanged, onClose }: DialogProps) {
  const dialog = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => dialog.current?.showModal(), []);
  const close = () => dialog.current?.close();
  const [runAction, error] = useAction();
  const [loaded, setLoaded] = useState<LoadedWork>();
  const [removes, setRemoves] = useState<readonly Removable[]>([]);
  const [replaced, setReplaced] = useState<readonly string[]>([]);
  const title = kind === 'load' ? 'Load your work' : `Start ${lab} over`;
  const confirm = async () => {
    try {
      if (kind === 'load') loaded?.apply(replaced);
      else await store.startOver(lab, removes);
    } finally {
      onChanged();
    }
    close();
  };
  const choose = ({ currentTarget }: { currentTarget: HTMLInputElement }) => {
    const files = [...(currentTarget.files ?? [])].map((file) => ({
      path: file.webkitRelativePath || file.name,
      size: file.size,
      bytes: async () => new Uint8Array(await file.arrayBuffer()),
    }));
    setLoaded(undefined);
    setReplaced([]);
    if (files.length > 0) runAction(() => store.load(files).then(setLoaded));
  };
  return (
    <dialog ref={dialog} class="work-dialog" aria-label={title} onClose={onClose}>
      <h2>{title}</h2>
      {kind === 'load' ? (
        <>
          <label>
            A download of this site <input type="file" accept=".zip" onChange={choose} />
          </label>
          <label>
            Or the folder that lab init made{' '}
            <input type="file" ref={acceptFolders} onChange={choose} />
          </label>
          <div role="status">{loaded && <LoadSummary {...loaded} />}</div>
          {loaded !== undefined && loaded.conflicts.length > 0 && (
            <Checkboxes
              items={loaded.conflicts.map((path) => [path, `replace my ${path}`])}
              chosen={replaced}
              onChange={setReplaced}
            >
              You have written other versions of these files here. They stay as they are, unless you
              tick them:
            </Checkboxes>
          )}
        </>
      ) : (
        <Checkboxes items={REMOVABLES} chosen={removes} onChange={setRemoves}>
          Your code of this lab is replaced by the skeleton, and files that you added are removed.
          This cannot be undone. Also remove:
        </Checkboxes>
      )}
      <ErrorNotice message={error} />
      <div class="actions">
        <button type="button" class="button" onClick={close}>
          Cancel
        </button>
        <button
          type="button"
          class="button primary"
          disabled={kind === 'load' && !loaded?.labs.length}
          onClick={() => runAction(confirm)}
        >
          {kind === 'load' ? 'Load it' : 'Remove my code'}
        </button>
      </div>
    </dialog>
  );
}

interface CheckboxesProps<Item> {
  /** Each with its label. */
  readonly items: readonly (readonly [Item, string])[];
  readonly chosen: readonly Item[];
  readonly onChange: (chosen: readonly Item[]) => void;
  readonly children: string;
}

function Checkboxes<Item>({ items, chosen, onChange, children }: CheckboxesProps<Item>) {
  const toggle = (item: Item) =>
    onChange(chosen.includes(item) ? chosen.filter((other) => other !== item) : [...chosen, item]);
  return (
    <fieldset>
      <legend>{children}</legend>
      {items.map(([item, text]) => (
        <label key={text}>
          <input type="checkbox" checked={chosen.includes(item)} onChange={() => toggle(item)} />{' '}
          {text}
        </label>
      ))}
    </fieldset>
  );
}

function LoadSummary({ labs, skipped }: LoadedWork) {
  return (
    <>
      {labs.length > 0 && <p>This has your work on {labs.join(', ')}.</p>}
      {skipped.map((line) => (
        <p key={line} class="muted">
          Left out: {line}
        </p>
      ))}
    </>
  );
}
