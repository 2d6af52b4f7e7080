/** The parts of a lab with their steps and scenarios. The selected scenario is expanded. */
import { useEffect, useRef, useState } from 'preact/hooks';
import type { Task } from '../../../progress/progress.ts';
import {
  type PartStanding,
  type ScenarioStanding,
  standingOf,
} from '../../../progress/standing.ts';
import { type PartResult, type PartStep, worstVerdict } from '../../../results/report.ts';
import { anchorOf, headingOf, stepsOf } from '../../../results/steps.ts';
import type { LabContent, LabSummary } from '../../course.ts';
import { hrefOf } from '../../routes.ts';
import { useApp } from '../context.ts';
import { StatusIcon, type StatusIconKind } from '../status-icons.tsx';
import { ScenarioDetails } from './scenario-details.tsx';
import type { LabSession } from './session.ts';

/** Above this many scenarios, the lab's parts start collapsed, except the selected scenario's. */
const EXPANDED_SCENARIOS_MAX = 12;

interface ListProps {
  readonly lab: LabSummary;
  readonly task: Task;
  readonly content: LabContent;
  readonly session: LabSession;
}

export function ScenarioList(props: ListProps) {
  const { task, session } = props;
  const { parts } = task;
  const partResults = session.fullReport.value?.parts ?? [];
  const results = {
    saved: useApp().work.value.state.labs[task.lab.slug],
    code: session.code.value,
  };
  // The student's own scenarios appear in the report, but not in the lab's list of parts.
  const studentParts = session.lastParts.value
    .filter(({ id }) => !task.lab.parts.some((part) => part.id === id))
    .map((part) => standingOf(part, results));
  const isShort =
    parts.length === 1 || parts.flatMap((part) => part.scenarios).length <= EXPANDED_SCENARIOS_MAX;
  return (
    <>
      {[...parts, ...studentParts].map((part) => (
        <Part
          key={part.id}
          {...props}
          part={part}
          partResult={partResults.find(({ id }) => id === part.id)}
          startsExpanded={isShort}
        />
      ))}
    </>
  );
}

interface PartProps extends ListProps {
  readonly part: PartStanding;
  readonly partResult: PartResult | undefined;
  readonly startsExpanded: boolean;
}

function Part({ part, partResult, startsExpanded, ...props }: PartProps) {
  const { results, selected } = props.session;
  const hasSelected = part.scenarios.some(({ id }) => id === selected.value);
  const [isExpanded, setExpanded] = useState(startsExpanded || hasSelected);
  useEffect(() => {
    if (hasSelected) setExpanded(true);
  }, [hasSelected, selected.value]);
  const verdicts = part.scenarios.map(
    ({ id, verdict }) => verdict ?? results.value.get(id)?.verdict,
  );
  const worst = worstVerdict(verdicts.flatMap((verdict) => verdict ?? []));
  const isBlocked = partResult?.verdict === 'blocked' && !part.isTested;
  const openStatus: StatusIconKind = isBlocked ? 'blocked' : part.isTested ? 'started' : 'untested';
  const status = worst !== 'passed' || part.status === 'done' ? worst : openStatus;
  return (
    <section class="part">
      <h3>
        <button
          type="button"
          class="list-row"
          aria-expanded={isExpanded}
          onClick={() => setExpanded(!isExpanded)}
        >
          <StatusIcon kind={status} />
          <span class="row-id">{part.id}</span>
          <span>{part.title}</span>
          <Points
            earned={part.isTested || partResult ? part.earned : undefined}
            points={part.points}
          />
        </button>
      </h3>
      {isExpanded && isBlocked && (
        <p class="part-note">This part runs once part {partResult.blockedBy} has a point.</p>
      )}
      {isExpanded && part.scenarios.length === 0 && (
        <p class="part-note">The points of this part are for questions about your runs.</p>
      )}
      {isExpanded &&
        (part.steps
          ? stepsOf(part).map((step) => (
              <Step key={step.title} {...props} part={part} step={step} />
            ))
          : part.scenarios.map((scenario) => (
              <Scenario key={scenario.id} {...props} scenario={scenario} />
            )))}
    </section>
  );
}

/** A step's heading leads to its section of the handout. */
function Step({ part, step, ...props }: ListProps & { part: PartStanding; step: PartStep }) {
  const section = anchorOf(step);
  const scenarios = step.scenarios.flatMap((id) => part.scenarios.filter((s) => s.id === id));
  return (
    <>
      <h4 class="step-heading">
        <a href={hrefOf({ page: 'lab', lab: props.lab.slug, section })}>{headingOf(step)}</a>
      </h4>
      {scenarios.map((scenario) => (
        <Scenario key={scenario.id} {...props} scenario={scenario} />
      ))}
    </>
  );
}

function Scenario({ scenario, ...props }: ListProps & { readonly scenario: ScenarioStanding }) {
  const { session } = props;
  const { id, title, points, earned, verdict } = scenario;
  const result = session.lastResultOf(id);
  const isSelected = session.selected.value === id;
  const isOutdated =
    result !== undefined && verdict === undefined && !session.results.value.has(id);
  const element = useRef<HTMLDivElement>(null);
  useEffect(() => {
    if (isSelected) element.current?.scrollIntoView({ block: 'nearest' });
  }, [isSelected]);
  const toggle = () => {
    session.selected.value = isSelected ? undefined : id;
  };
  const status = verdict ?? result?.verdict ?? 'untested';
  return (
    <div ref={element} class="scenario" data-scenario={id} data-outdated={isOutdated || undefined}>
      <button type="button" class="list-row" aria-expanded={isSelected} onClick={toggle}>
        <StatusIcon kind={status} label={isOutdated ? `${status} before the last edit` : status} />
        <span class="row-id">{id}</span>
        <span>{title}</span>
        <Points earned={verdict && earned} points={points} />
      </button>
      {isSelected && <ScenarioDetails {...props} id={id} result={result} />}
    </div>
  );
}

function Points({ earned, points }: { readonly earned?: number; readonly points: number }) {
  return <span class="row-points">{points > 0 && `${earned ?? '–'}/${points}`}</span>;
}
