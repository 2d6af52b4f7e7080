/**
 * Shows the result of the last steering step: its effects, a broken rule, or the reason why it was
 * refused.
 */

import { seconds } from '../../../results/text.ts';
import { describeStepIn } from '../../../steering/format.ts';
import type { SteeringOutcome, SteeringView } from '../../../steering/view.ts';
import { timelineRowsOf } from '../../../viewer/run/timeline-rows.ts';

interface ResultProps {
  readonly view: SteeringView;
  readonly refusal: string | undefined;
}

export function Result({ view, refusal }: ResultProps) {
  const { script, startedStepCount, effects, nowMs, outcome } = view;
  const step = script.steps[startedStepCount - 1];
  const summary = step
    ? effects.join(' · ') || 'No output, and no change of role.'
    : 'The nodes stand still. Choose what happens next.';
  return (
    <div class="steer-result" role="status">
      {refusal === undefined ? (
        <p class="notice" title={summary}>
          <strong>
            {step ? `${startedStepCount}. ${describeStepIn(view, step)}` : 'The beginning'}
          </strong>{' '}
          <span class="muted">at {seconds(nowMs)}</span>
          <br />
          {summary}
        </p>
      ) : (
        <p class="notice warning">{refusal}</p>
      )}
      <Verdict outcome={outcome} />
    </div>
  );
}

function Verdict({ outcome }: { readonly outcome: SteeringOutcome }) {
  if (outcome.kind === 'open') return null;
  if (outcome.kind === 'passed')
    return <div class="notice success">Passed: all faults are over, and no rule is broken.</div>;
  if (outcome.kind !== 'failed')
    return <div class="notice warning">Undecided: {outcome.reason}</div>;
  const { rule, evidence, lookAt, picture = [], steps } = outcome.finding;
  return (
    <div class="notice error">
      <dl>
        <dt>Broken rule</dt>
        <dd>
          <strong>{rule}</strong>
        </dd>
        <dt>Evidence</dt>
        <dd>{evidence}</dd>
        {lookAt && <dt>Look at</dt>}
        {lookAt && <dd>{lookAt}</dd>}
      </dl>
      {picture.length > 0 && (
        // biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll it
        <pre tabIndex={0}>{picture.join('\n')}</pre>
      )}
      {steps && (
        <>
          <h2>{steps.title}</h2>
          <dl>
            {timelineRowsOf(steps.entries).flatMap(({ time, text }) => [
              <dt>{time}</dt>,
              <dd>{text}</dd>,
            ])}
          </dl>
        </>
      )}
    </div>
  );
}
