/**
 * The hints of a scenario, one more with each click, in the order of `lab hint`: first the one on
 * the rule that broke, then the stages of the scenario, then the leads. Revealed hints stay visible.
 */
import type { ComponentChildren } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import type { RunSelector } from '../../backend.ts';
import type { LabContent } from '../../course.ts';
import { useApp } from '../context.ts';
import { ErrorNotice, useAction } from '../loading.tsx';
import { Prose } from '../prose.tsx';
import { Leads } from './leads.tsx';

const scrollIntoSight = (element: Element | null) => element?.scrollIntoView({ block: 'nearest' });

interface HintsOptions {
  readonly lab: string;
  readonly content: LabContent;
  readonly scenario: string;
  readonly ruleId: string | undefined;
  /** The run that has failed. Leads are dropped when another test replaces `result`. */
  readonly failure: { readonly run: RunSelector; readonly result: object } | undefined;
}

/** Returns the button separately from the texts, because it belongs in a row of other buttons. */
export function useHints(options: HintsOptions): Record<'button' | 'texts', ComponentChildren> {
  const { lab, content, scenario, ruleId, failure } = options;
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
  const [resultWithLeads, setResultWithLeads] = useState<object>();
  const hasLeads = content.hasLeads && failure !== undefined;
  const showsLeads = hasLeads && resultWithLeads === failure.result;
  const isDone = nextHint === undefined && (showsLeads || !hasLeads);
  const revealNextHint = async () => {
    if (nextHint === undefined) return setResultWithLeads(failure?.result);
    askedLabel.current = nextHint.label;
    await backend.markHintRead(lab, { key: nextHint.key, stage: nextHint.stage });
    await refreshProgress();
  };
  // A disabled button would lose the focus after the last hint.
  const button = (hints.length > 0 || hasLeads) && (
    <button
      type="button"
      class="button"
      aria-disabled={isDone}
      onClick={() => runAction(revealNextHint)}
    >
      {isDone ? 'No more hints' : revealedHints.length === 0 ? 'Hint' : 'Next hint'}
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
      {showsLeads && (
        <div class="hint" ref={scrollIntoSight}>
          <h4>Leads</h4>
          <Leads lab={lab} run={failure.run} />
        </div>
      )}
      <ErrorNotice message={error} />
    </div>
  );
  return { button, texts };
}
