/** One scenario in full: its failure or measurements, its action buttons and its hints. */
import '../../../viewer/run/browser/chart.css';
import type { ComponentChildren } from 'preact';
import { useMemo } from 'preact/hooks';
import { explainNotation } from '../../../results/legend.ts';
import type { Chart, Finding, ScenarioResult } from '../../../results/report.ts';
import { plural } from '../../../results/text.ts';
import { pictureOf } from '../../../results/timeline.ts';
import { renderChart } from '../../../viewer/run/browser/chart.ts';
import type { PageEntry } from '../../../viewer/run/data.ts';
import { timelineRowsOf } from '../../../viewer/run/timeline-rows.ts';
import type { LabContent, LabSummary } from '../../course.ts';
import { hrefOf } from '../../routes.ts';
import { useApp } from '../context.ts';
import { DomElement } from '../dom-element.tsx';
import { useHints } from './hints.tsx';
import type { LabSession } from './session.ts';
import { TextWithSourceLinks } from './source-links.tsx';

interface DetailsProps {
  readonly lab: LabSummary;
  readonly content: LabContent;
  readonly session: LabSession;
  readonly id: string;
  readonly result: ScenarioResult | undefined;
}

export function ScenarioDetails({ lab, content, session, id, result }: DetailsProps) {
  const { backend } = useApp();
  const { firstBad, shrunk, chart, notes = [], withheld } = result ?? {};
  const finding = shrunk?.finding ?? firstBad?.finding;
  const stubs = session.lastOutcome.value?.stubs;
  const run = { scenario: id, seed: firstBad?.seed ?? 1, isShrunk: shrunk !== undefined };
  const failure = result && finding && { run, result };
  const hints = useHints({
    lab: lab.slug,
    content,
    scenario: id,
    ruleId: finding?.ruleId,
    failure,
  });
  const [ruleName, ...ruleText] = (finding?.rule ?? withheld?.rule ?? '').split(': ');
  return (
    <div class="scenario-details">
      {ruleName && (
        <p class="broken-rule">
          <strong>{ruleName}</strong> {ruleText.join(': ')}
        </p>
      )}
      {finding && (
        <p class="keeps-lines">
          <TextWithSourceLinks text={finding.evidence} />
        </p>
      )}
      {stubs?.scenario === id && (
        <p class="notice warning keeps-lines">
          <TextWithSourceLinks text={stubs.text} />
        </p>
      )}
      {firstBad?.verdict === 'undecided' && (
        <p class="notice warning keeps-lines">
          Undecided: {firstBad.undecided}. That is no fault of your code, and is not scored as
          passed.
        </p>
      )}
      {finding?.lookAt && (
        <p class="look-at">
          <TextWithSourceLinks text={finding.lookAt} />
        </p>
      )}
      <div class="actions">
        {lab.kind === 'simulation' && (
          <a class="button" href={hrefOf({ page: 'run', lab: lab.slug, run })}>
            View the run
          </a>
        )}
        {hints.button}
        <button type="button" class="button" onClick={() => session.test(id)}>
          Test {id}
        </button>
        <span class="muted">{result && describeSeeds(result)}</span>
      </div>
      {hints.texts}
      {chart && <MetricsChart chart={chart} />}
      {finding && <Explanation finding={finding} legend={content.legend} />}
      {notes.length > 0 && (
        <pre class="text-drawing" style={{ whiteSpace: 'pre-wrap' }}>
          <TextWithSourceLinks text={notes.join('\n')} />
        </pre>
      )}
      {firstBad?.onServers && (
        <LabelledSection label={firstBad.onServers.byHand ? 'Repair it by hand' : 'Look around'}>
          <code>{`${backend.command} up ${lab.slug} ${id} --seed ${firstBad.seed}`}</code>
          {firstBad.onServers.record && (
            <p class="muted">The record of this run is in {firstBad.onServers.record}.</p>
          )}
        </LabelledSection>
      )}
    </div>
  );
}

function describeSeeds({ states, firstBad, seedsRun, seedsPassed }: ScenarioResult): string {
  if (states !== undefined) return plural(states, 'state');
  if (firstBad === undefined) return `${plural(seedsRun, 'seed')} passed`;
  return `seed ${firstBad.seed}; ${seedsPassed} of ${seedsRun} passed`;
}

/** The diagrams and the timeline of events that led to the failure. */
function Explanation({
  finding,
  legend,
}: { readonly finding: Finding } & Pick<LabContent, 'legend'>) {
  const { evidence, picture = [], steps, story = [] } = finding;
  const notation = explainNotation(
    legend.map(({ source, flags, text }) => ({ pattern: new RegExp(source, flags), text })),
    [evidence, ...pictureOf(finding), ...story.map(({ text }) => text)],
  );
  return (
    <>
      {picture.length > 0 && <TextDiagram text={picture.join('\n')} />}
      {steps && <Timeline {...steps} />}
      {story.length > 0 && <Timeline title="Story" entries={story} />}
      {notation && <p class="muted notation">{notation}</p>}
    </>
  );
}

interface TimelineProps {
  readonly title: string;
  readonly entries: readonly PageEntry[];
}

function Timeline({ title, entries }: TimelineProps) {
  return (
    <LabelledSection label={title}>
      <ol class="timeline">
        {timelineRowsOf(entries).map(({ time, text }) => (
          <li>
            <span class="muted">{time}</span>
            <div>
              <TextWithSourceLinks text={text} />
            </div>
          </li>
        ))}
      </ol>
    </LabelledSection>
  );
}

export function TextDiagram({ text }: { readonly text: string }) {
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must reach what scrolls
    <pre class="scrolls text-drawing" tabIndex={0}>
      <TextWithSourceLinks text={text} />
    </pre>
  );
}

function MetricsChart({ chart }: { readonly chart: Chart }) {
  return <DomElement element={useMemo(() => renderChart(chart), [chart])} />;
}

function LabelledSection({
  label,
  children,
}: {
  readonly label: string;
  readonly children: ComponentChildren;
}) {
  return (
    <div>
      <h4>{label}</h4>
      {children}
    </div>
  );
}
