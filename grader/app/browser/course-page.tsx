/** The course at a glance: what to do next, and its assignments or its tracks and labs. */
import './course-page.css';
import { useState } from 'preact/hooks';
import type { NextStep } from '../../progress/next-step.ts';
import { assignmentsOf, countDone, type Task } from '../../progress/progress.ts';
import {
  describeScope,
  formatScore,
  GRADING_POINTS_NOTE,
  nextStepSentence,
} from '../../progress/text.ts';
import { formatHours, plural } from '../../results/text.ts';
import { adviceIn, canRun, hrefOfTask, useApp } from './context.ts';
import { Clusters } from './lab/clusters.tsx';
import { ErrorNotice, useAction } from './loading.tsx';
import { ScrollPane } from './scroll-pane.tsx';
import { ProgressBar, TaskIcon } from './status-icons.tsx';

const place = { topPx: 0 };

export function CoursePage() {
  const app = useApp();
  const progress = app.progress.value;
  const { name, latePolicy, assignments, labs, tracks, track, current } = progress;
  const isClass = assignments.length > 0;
  const tasks = isClass
    ? [...assignments, ...labs.filter((lab) => assignmentsOf(progress, lab.name).length === 0)]
    : (track?.tasks ?? labs);
  const headingOf = (task: Task) => {
    if (isClass) return task.assignment ? 'Assignments' : 'Other labs';
    if (track) return `Track ${track.name}`;
    const lab = app.course.labs.find(({ slug }) => slug === task.name);
    if (lab?.isOutage) return 'Outages in miniature';
    return lab?.kind === 'servers' ? 'Labs on real servers' : 'Labs';
  };
  const hasGradingPoints = assignments.some(({ assignment }) => assignment?.gradingPoints);
  return (
    <ScrollPane label="Course" class="page course" place={place}>
      <div class="course-column">
        <h1>{name ?? 'Build distributed systems, and watch them break'}</h1>
        <NextStepCard next={adviceIn(app, current?.name).next} />
        <Clusters />
        {!isClass && tracks.length > 0 && <Tracks />}
        {[...Map.groupBy(tasks, headingOf)].map(([heading, group]) => (
          <section key={heading}>
            <h2 class="eyebrow">{heading}</h2>
            {group[0]?.assignment && (latePolicy || hasGradingPoints) && (
              <p class="course-rules">
                {latePolicy} {hasGradingPoints && GRADING_POINTS_NOTE}
              </p>
            )}
            <ol class="lab-list">
              {group.map((task) => (
                <TaskRow key={task.name} task={task} />
              ))}
            </ol>
          </section>
        ))}
      </div>
    </ScrollPane>
  );
}

function NextStepCard({ next }: { readonly next: NextStep }) {
  const sentence = nextStepSentence(next);
  if (next.kind === 'finished') return <p class="notice success">{sentence}</p>;
  if (next.kind === 'up') return <StoreNotice next={next} />;
  const { task } = next;
  const isNew = next.kind === 'start';
  const due = task.assignment?.dueText;
  return (
    <section class="next-step">
      <div>
        <p class="eyebrow">Next</p>
        <h2>
          {task.lab.title} <code>{task.name}</code>
        </h2>
        <p class="muted">
          {isNew ? task.lab.summary : `${sentence} Points: ${formatScore(task)}.`}
        </p>
        {due && <p>Due {due}</p>}
      </div>
      <a class="button primary" href={hrefOfTask(task)}>
        {isNew ? 'Open the lab' : 'Continue'}
      </a>
    </section>
  );
}

const StoreNotice = ({ next }: { readonly next: NextStep & { kind: 'up' } }) => (
  <p class="notice success">
    {nextStepSentence(next)} In a terminal: <code>npx lab up {next.task.name}</code>
  </p>
);

function Tracks() {
  const { progress, backend, refreshProgress } = useApp();
  const { labs, tracks, track } = progress.value;
  const [runAction, error] = useAction();
  // The choice is shown at once, while it is being stored.
  const [choice, setChoice] = useState<{ name: string | undefined }>();
  const follow = (name: string | undefined) => {
    setChoice({ name });
    runAction(() =>
      backend
        .followTrack(name)
        .then(refreshProgress)
        .finally(() => setChoice(undefined)),
    );
  };
  const wholeCourse = {
    name: undefined,
    summary: 'every lab, in the order of the syllabus',
    hours: '',
    tasks: labs,
  };
  return (
    <fieldset class="tracks">
      <legend class="eyebrow">Follow a track</legend>
      {[wholeCourse, ...tracks].map(({ name, summary, hours, tasks }) => (
        <label key={name} class="track">
          <input
            type="radio"
            name="track"
            checked={name === (choice ?? track)?.name}
            onChange={() => follow(name)}
          />
          <strong>{name ?? 'whole course'}</strong>
          <span>{summary}</span>
          <small>
            {countDone(tasks) > 0
              ? `${countDone(tasks)} of ${plural(tasks.length, 'lab')} done`
              : plural(tasks.length, 'lab')}
            {hours && ` · ${formatHours(hours)}`}
          </small>
        </label>
      ))}
      <ErrorNotice message={error} />
    </fieldset>
  );
}

function TaskRow({ task }: { readonly task: Task }) {
  const { lab, parts, assignment } = task;
  const scope = describeScope(task) || formatHours(lab.hours);
  return (
    <li>
      <a href={hrefOfTask(task)}>
        <TaskIcon task={task} />
        <span>
          <strong>{lab.title}</strong> <code>{task.name}</code>
          <span class="lab-summary">
            {assignment ? parts.map(({ id, title }) => `${id}: ${title}`).join(' · ') : lab.summary}
          </span>
        </span>
        <span class="lab-stats">
          {assignment ? assignment.dueText && `due ${assignment.dueText}` : scope}
          {!canRun(useApp(), lab) && <span>needs a terminal</span>}
          {(assignment || task.isStarted || task.best > 0) && (
            <span class="lab-score">
              <ProgressBar value={task.earned} max={task.points} /> {formatScore(task)}
            </span>
          )}
        </span>
      </a>
    </li>
  );
}
