/** Lists the steps of the current branch, with Back and Forward buttons and a form to save them. */
import { useEffect, useRef, useState } from 'preact/hooks';
import type { SteeringStep } from '../../../lab/steering-script.ts';
import { plural } from '../../../results/text.ts';
import { describeStepIn } from '../../../steering/format.ts';
import {
  appliedStepsOf,
  branchOf,
  moveToPosition,
  type SteeringHistory,
  switchToBranch,
} from '../../../steering/history.ts';
import { ErrorNotice, useAction } from '../loading.tsx';
import type { PageState } from './use-steering.ts';

type SaveScenario = (
  title: string,
  steps: readonly SteeringStep[],
) => Promise<{ id: string; file: string }>;

interface StepListProps {
  readonly state: PageState;
  readonly onMove: (history: SteeringHistory) => void;
  readonly onSave: SaveScenario;
}

export function StepList({ state: { history, frame }, onMove, onSave }: StepListProps) {
  const { position, branches, branch } = history;
  const texts = [
    'the beginning',
    ...branchOf(history).map((step) => describeStepIn(frame.view, step)),
  ];
  const list = useRef<HTMLOListElement>(null);
  useEffect(() => {
    const currentItem = list.current?.children[position];
    if (list.current && currentItem instanceof HTMLElement)
      list.current.scrollTop = currentItem.offsetTop - list.current.clientHeight / 2;
  }, [position, branch]);
  const moveButton = (label: string, targetPosition: number) => (
    <button
      type="button"
      class="button"
      aria-disabled={texts[targetPosition] === undefined}
      onClick={() =>
        texts[targetPosition] !== undefined && onMove(moveToPosition(history, targetPosition))
      }
    >
      {label}
    </button>
  );
  return (
    <section class="steer-steps" aria-labelledby="steer-steps" tabIndex={-1}>
      <div class="steer-heading">
        <h2 id="steer-steps">Steps</h2>
        {moveButton('Back', position - 1)}
        {moveButton('Forward', position + 1)}
      </div>
      {branches.length > 1 && (
        <select
          aria-label="Branch"
          value={branch}
          onChange={({ currentTarget }) =>
            onMove(switchToBranch(history, Number(currentTarget.value)))
          }
        >
          {branches.map((steps, i) => (
            <option key={i} value={i}>
              Branch {i + 1}: {plural(steps.length, 'step')}
            </option>
          ))}
        </select>
      )}
      <ol ref={list}>
        {texts.map((text, i) => (
          <li key={i} class={i > position ? 'muted' : undefined}>
            {/* Keyboard users have Back and Forward, so they need not tab through every step. */}
            <button
              type="button"
              tabIndex={i === position ? 0 : -1}
              aria-current={i === position && 'step'}
              onClick={() => onMove(moveToPosition(history, i))}
            >
              <span class="muted">{i || ''}</span> {text}
            </button>
          </li>
        ))}
      </ol>
      {position > 0 && <SaveForm steps={appliedStepsOf(history)} onSave={onSave} />}
    </section>
  );
}

function SaveForm({
  steps,
  onSave,
}: {
  readonly steps: readonly SteeringStep[];
  readonly onSave: SaveScenario;
}) {
  const [title, setTitle] = useState('');
  const [saved, setSaved] = useState<{ readonly steps: string; readonly notice: string }>();
  const savedNotice = saved?.steps === JSON.stringify(steps) ? saved.notice : undefined;
  const [isSaving, setSaving] = useState(false);
  const [runAction, error] = useAction();
  const hasMessageSteps = steps.some((step) => 'message' in step);
  const submit = (event: Event) => {
    event.preventDefault();
    if (isSaving) return;
    setSaving(true);
    setSaved(undefined);
    runAction(async () => {
      const { id, file } = await onSave(title.trim(), steps).finally(() => setSaving(false));
      setTitle('');
      const notice = `Saved as ${id} in ${file}. It is now tested with the lab.`;
      setSaved({ steps: JSON.stringify(steps), notice });
    });
  };
  return (
    <form class="steer-save" onSubmit={submit}>
      <label for="steer-title">Keep as a scenario of your own</label>
      <div>
        <input
          id="steer-title"
          placeholder="Its title"
          required
          pattern=".*\S.*"
          value={title}
          onInput={({ currentTarget }) => setTitle(currentTarget.value)}
        />
        <button type="submit" class="button">
          Save
        </button>
      </div>
      {hasMessageSteps && (
        <p class="muted">
          Steps that name a single message may not outlive a change of your protocol.
        </p>
      )}
      <div role="status">{savedNotice && <p class="notice success">{savedNotice}</p>}</div>
      <ErrorNotice message={error} />
    </form>
  );
}
