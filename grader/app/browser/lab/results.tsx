/** The pane beside the handout: the points, the button that tests, and scenarios or questions. */
import type { ComponentChildren } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import type { Task } from '../../../progress/progress.ts';
import { nextStepSentence } from '../../../progress/text.ts';
import { worstVerdict } from '../../../results/report.ts';
import { plural } from '../../../results/text.ts';
import type { LabContent, LabSummary } from '../../course.ts';
import { hrefOf } from '../../routes.ts';
import { adviceIn, hrefOfTask, useApp } from '../context.ts';
import { ErrorNotice, messageOf } from '../loading.tsx';
import { ProgressBar, StatusIcon } from '../status-icons.tsx';
import { Assignments } from './assignments.tsx';
import { Clusters } from './clusters.tsx';
import { ModelCheck } from './model-check.tsx';
import { BeginButton, Notes } from './notes.tsx';
import { BuildProblems, SkippedImports, TypeErrors } from './problems.tsx';
import { Questions } from './questions.tsx';
import { ScenarioList } from './scenario-list.tsx';
import type { Activity, LabSession } from './session.ts';

type Tab = 'Scenarios' | 'Questions' | 'Check' | 'Notes';

interface ResultsProps {
  readonly lab: LabSummary;
  readonly task: Task;
  readonly content: LabContent;
  readonly session: LabSession;
  /** What the editor shows, and how often the student has saved in it. */
  readonly editor: { readonly file: string; readonly saveCount: number };
}

export function Results({ lab, task, content, session, editor }: ResultsProps) {
  const { backend, progressError } = useApp();
  const [tab, setTab] = useState<Tab>('Scenarios');
  const questions = task.lab.hasQuestions ? backend.questions : undefined;
  const checkModel = lab.kind === 'specification' ? backend.checkModel : undefined;
  const otherTab = questions ? 'Questions' : checkModel && 'Check';
  // Each click on Check, and each save, checks again.
  const [check, setCheck] = useState({ file: lab.entry, count: 0 });
  const chooseTab = (name: Tab) => {
    setTab(name);
    if (name === 'Check') setCheck({ file: editor.file, count: check.count + 1 });
  };
  const leaveCheck = () => tab === 'Check' && setTab('Scenarios');
  const activity = session.activity.value;
  const outcome = session.lastOutcome.value;
  const offer = session.outcome.value?.offer;
  const problems = session.buildProblems.value;
  const failure =
    session.sourcesError.value ?? (activity.kind === 'error' ? activity.error : undefined);
  const error = failure === undefined || progressError.value ? undefined : messageOf(failure);
  // Notices appear above the scenario list, which may be scrolled far down.
  const body = useRef<HTMLDivElement>(null);
  const hasNotice = problems.length > 0 || error !== undefined;
  const isFinished =
    task.parts.every(({ scenarios }) => scenarios.every(({ status }) => status === 'done')) &&
    // The student's own scenarios belong to no task.
    [...session.results.value.values()].every(({ verdict }) => verdict === 'passed');
  useEffect(() => {
    if (hasNotice || isFinished || tab !== 'Scenarios') body.current?.scrollTo(0, 0);
  }, [hasNotice, isFinished, tab]);
  return (
    <>
      <Toolbar lab={lab} task={task} session={session} onTest={leaveCheck}>
        <div class="segments">
          {(['Scenarios', otherTab ?? [], 'Notes'] as const).flat().map((name) => (
            <button
              key={name}
              type="button"
              aria-pressed={name === tab}
              onClick={() => chooseTab(name)}
            >
              {name}
            </button>
          ))}
        </div>
      </Toolbar>
      {checkModel && tab === 'Check' ? (
        <div class="results-body" key="check" aria-live="polite">
          <ModelCheck
            key={`${check.count} ${editor.saveCount}`}
            lab={lab.slug}
            file={check.file}
            check={checkModel}
            session={session}
            onStop={leaveCheck}
          />
        </div>
      ) : (
        <div ref={body} class="results-body">
          <ErrorNotice message={error} />
          <Assignments task={task} />
          <Clusters lab={lab} />
          {problems.length > 0 ? (
            <BuildProblems problems={problems} isOutdated={session.outcome.value === undefined} />
          ) : (
            <TypeErrors errors={outcome?.typeErrors ?? []} />
          )}
          <SkippedImports warnings={outcome?.skippedImports ?? []} />
          {isFinished && <CompletionNotice lab={lab} content={content} />}
          {offer && tab === 'Scenarios' && (
            <div class="notice">
              {offer.text} <BeginButton lab={lab.slug} scenario={offer.scenario} />
            </div>
          )}
          {tab === 'Notes' ? (
            <Notes lab={lab.slug} outcome={outcome} />
          ) : questions && tab === 'Questions' ? (
            <Questions lab={lab} service={questions} session={session} />
          ) : (
            <ScenarioList lab={lab} task={task} content={content} session={session} />
          )}
        </div>
      )}
    </>
  );
}

type SessionProps = Pick<ResultsProps, 'lab' | 'task' | 'session'>;

function Toolbar({
  lab,
  task,
  session,
  onTest,
  children,
}: SessionProps & { readonly onTest: () => void; readonly children: ComponentChildren }) {
  const { loadSteering, loadEditor } = useApp();
  const activity = session.activity.value;
  const isBusy = session.isBusy;
  const isWatching = loadEditor === undefined && session.code.value !== undefined;
  const test = () => {
    onTest();
    session.test();
  };
  return (
    <div class="results-toolbar">
      <div class="score">
        <h2>
          {task.isTested ? task.earned : '–'}
          <span class="muted">
            {' '}
            / {task.points} points{task.best > task.earned && !isBusy && `, best ${task.best}`}
          </span>
        </h2>
        <p
          class="muted"
          title={isWatching ? `each save in work/${lab.slug}/ is tested` : undefined}
        >
          <span role="status">{describeActivity(activity) ?? describeResults(session, task)}</span>
          {isWatching && !isBusy && ' · watching'}
        </p>
      </div>
      {children}
      {loadSteering && lab.isSteerable && (
        <a class="button" href={hrefOf({ page: 'steer', lab: lab.slug })}>
          Steer
        </a>
      )}
      <button
        type="button"
        class={isBusy ? 'button' : 'button primary'}
        onClick={() => (isBusy ? session.stop() : test())}
      >
        {isBusy ? 'Stop' : 'Test'}
      </button>
      {activity.kind === 'testing' && <ProgressBar value={activity.done} max={activity.total} />}
    </div>
  );
}

function describeResults(session: LabSession, task: Task): string {
  if (session.sourcesError.value !== undefined) return 'Saves are not tested';
  if (session.outcome.value?.report.problems.length) return 'The code does not build';
  const verdicts =
    session.results.value.size > 0
      ? [...session.results.value.values()].map(({ verdict }) => verdict)
      : task.parts.flatMap(({ scenarios }) => scenarios.flatMap(({ verdict }) => verdict ?? []));
  if (verdicts.length === 0)
    return session.lastOutcome.value || session.outdatedCount.value > 0 || task.best > 0
      ? 'Edited since the last test'
      : 'Not tested yet';
  const verdict = worstVerdict(verdicts);
  const count = verdicts.filter((other) => other === verdict).length;
  const outdatedCount = session.outdatedCount.value;
  const rest = outdatedCount > 0 ? `, ${outdatedCount} not tested since the edit` : '';
  return `${plural(count, 'scenario')} ${verdict}${rest}`;
}

function describeActivity(activity: Activity): string | undefined {
  if (activity.kind === 'testing')
    return `Testing ${activity.only?.join(', ') ?? 'all scenarios'}…`;
  if (activity.kind === 'shrinking') return `Shrinking the failure of ${activity.scenario}…`;
  return undefined;
}

function CompletionNotice({ lab, content }: Pick<ResultsProps, 'lab' | 'content'>) {
  const { next, finishedLab } = adviceIn(useApp(), lab.slug);
  return (
    <p class="notice success">
      <StatusIcon kind="passed" /> All scenarios pass.{' '}
      {finishedLab && content.question && (
        <>
          Answer <a href={hrefOf({ page: 'answer', lab: lab.slug })}>the closing question</a>.{' '}
        </>
      )}
      {finishedLab && content.debriefingHref && (
        <>
          Read <a href={content.debriefingHref}>the debriefing</a>.{' '}
        </>
      )}
      {next.kind === 'finished' ||
      next.kind === 'up' ||
      (next.kind === 'explain' && next.task.name === lab.slug) ? (
        nextStepSentence(next)
      ) : (
        <>
          Next:{' '}
          <a href={hrefOfTask(next.task)}>{next.task.assignment?.name ?? next.task.lab.title}</a>
        </>
      )}
    </p>
  );
}
