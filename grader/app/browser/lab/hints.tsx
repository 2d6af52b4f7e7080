/**
 * The hints of a scenario, one more with each click, in the order of `lab hint`: first the one on
 * the rule that broke, then the stages of the scenario. Revealed hints stay visible.
 */
import type { ComponentChildren } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import type { LabContent } from '../../course.ts';
import { useApp } from '../context.ts';
import { ErrorNotice, useAction } from '../loading.tsx';
import { Prose } from '../prose.tsx';

interface HintsOptions {
  readonly lab: string;
  readonly content: LabContent;
  readonly scenario: string;
  readonly ruleId: string | undefined;
}

/** Returns the button separately from the texts, because it belongs in a row of other buttons. */
export function useHints(options: HintsOptions): Record<'button' | 'texts', ComponentChildren> {
  const { lab, content, scenario, ruleId } = options;
  const { backend, work, refreshProgress } = useApp();
  const [runAction, error] = useAction();
  const stagesOf = (key: string, labelOf: (stage: number, stages: number) => string) =>
    (content.hints[key] ?? []).map((html, i, { length }) => {
      const isRead = (work.value.state.labs[lab]?.hints[key] ?? 0) > i;
      return { key, stage: i + 1, html, isRead, label: labelOf(i + 1, length) };
    });
  const hints = [
    ...stagesOf(`rule ${ruleId}`, () => 'On the rule that broke'),
    ...stagesOf(scenario, (stage, stages) => `Hint ${stage} of ${stages}`),
  ];
  const revealedHints = hints.filter(({ isRead }) => isRead);
  const nextHint = hints.find(({ isRead }) => !isRead);
  // Only a hint that was just asked for is brought into sight, not one that was read earlier.
  const askedLabel = useRef<string>(undefined);
  const askedHint = useRef<HTMLDivElement>(null);
  useEffect(
    () => void askedHint.current?.scrollIntoView({ block: 'nearest' }),
    [revealedHints.length],
  );
  const revealNextHint = async () => {
    if (nextHint === undefined) return;
    askedLabel.current = nextHint.label;
    await backend.markHintRead(lab, { key: nextHint.key, stage: nextHint.stage });
    await refreshProgress();
  };
  // A disabled button would lose the focus after the last hint.
  const button = hints.length > 0 && (
    <button
      type="button"
      class="button"
      aria-disabled={nextHint === undefined}
      onClick={() => runAction(revealNextHint)}
    >
      {nextHint === undefined ? 'No more hints' : revealedHints.length === 0 ? 'Hint' : 'Next hint'}
    </button>
  );
  const texts = (
    <div class="hints" aria-live="polite">
      {revealedHints.map(({ label, html }) => (
        <div key={label} ref={label === askedLabel.current ? askedHint : undefined} class="hint">
          <h4>{label}</h4>
          <Prose html={html} />
        </div>
      ))}
      <ErrorNotice message={error} />
    </div>
  );
  return { button, texts };
}
