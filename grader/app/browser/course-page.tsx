/** The course at a glance: what to do next, the tracks, and each lab with its points. */
import './course-page.css';
import { formatHours, plural } from '../../results/text.ts';
import type { LabSummary } from '../course.ts';
import { hrefOf } from '../routes.ts';
import { canRun, useApp } from './context.ts';
import { Clusters } from './lab/clusters.tsx';
import { ErrorNotice, useAction } from './loading.tsx';
import { ScrollPane } from './scroll-pane.tsx';
import { ProgressBar, StatusIcon } from './status-icons.tsx';
import { type CourseStep, nextStepOf, stepsOf } from './steps.ts';

const STATUS_ICONS = { new: 'untested', started: 'started', done: 'passed' } as const;

const place = { topPx: 0 };

export function CoursePage() {
  const app = useApp();
  const { course, progress } = app;
  const track = course.tracks.find(({ name }) => name === progress.value.track);
  const steps = stepsOf(course, progress.value, track?.name);
  const headingOf = ({ lab }: CourseStep) => (track ? `Track ${track.name}` : groupOf(lab));
  const next = nextStepOf(course, progress.value, { canRun: (lab) => canRun(app, lab) });
  return (
    <ScrollPane label="Course" class="page course" place={place}>
      <div class="course-column">
        <h1>Build distributed systems, and watch them break</h1>
        {next && <NextStep step={next} />}
        <Clusters />
        {course.tracks.length > 0 && <Tracks activeTrack={track?.name} />}
        {[...new Set(steps.map(headingOf))].map((heading) => (
          <section key={heading}>
            <h2 class="eyebrow">{heading}</h2>
            <ol class="lab-list">
              {steps
                .filter((step) => headingOf(step) === heading)
                .map((step) => (
                  <LabRow key={step.lab.slug} step={step} />
                ))}
            </ol>
          </section>
        ))}
      </div>
    </ScrollPane>
  );
}

function groupOf({ isOutage, kind }: LabSummary): string {
  if (isOutage) return 'Outages in miniature';
  return kind === 'servers' ? 'Labs on real servers' : 'Labs';
}

function NextStep({ step: { lab, status, earned, points } }: { readonly step: CourseStep }) {
  return (
    <section class="next-step">
      <div>
        <p class="eyebrow">
          {status === 'new' ? 'Next' : `Best so far: ${earned} of ${points} points`}
        </p>
        <h2>{lab.title}</h2>
        <p class="muted">{lab.summary}</p>
      </div>
      <a class="button primary" href={hrefOf({ page: 'lab', lab: lab.slug })}>
        {status === 'new' ? 'Open the lab' : 'Continue'}
      </a>
    </section>
  );
}

function Tracks({ activeTrack }: { readonly activeTrack: string | undefined }) {
  const { course, progress, backend, refreshProgress } = useApp();
  const [runAction, error] = useAction();
  const follow = (name: string | undefined) => {
    progress.value = { ...progress.value, track: name };
    runAction(() =>
      backend.followTrack(name).catch(async (reason) => {
        await refreshProgress();
        throw reason;
      }),
    );
  };
  const wholeCourse = {
    name: undefined,
    summary: 'every lab, in the order of the syllabus',
    hours: '',
  };
  return (
    <fieldset class="tracks">
      <legend class="eyebrow">Follow a track</legend>
      {[wholeCourse, ...course.tracks].map(({ name, summary, hours }) => {
        const steps = stepsOf(course, progress.value, name);
        const doneCount = steps.filter(({ status }) => status === 'done').length;
        const labs = plural(steps.length, 'lab');
        return (
          <label key={name} class="track">
            <input
              type="radio"
              name="track"
              checked={name === activeTrack}
              onChange={() => follow(name)}
            />
            <strong>{name ?? 'whole course'}</strong>
            <span>{summary}</span>
            <small>
              {doneCount > 0 ? `${doneCount} of ${labs} done` : labs}
              {hours && ` · ${formatHours(hours)}`}
            </small>
          </label>
        );
      })}
      <ErrorNotice message={error} />
    </fieldset>
  );
}

function LabRow({ step: { lab, parts, earned, points, status } }: { readonly step: CourseStep }) {
  const app = useApp();
  const hasAllParts = parts.length === lab.parts.length;
  const scopeLabel = hasAllParts
    ? formatHours(lab.hours)
    : `${parts.length > 1 ? 'parts' : 'part'} ${parts.join(', ')}`;
  return (
    <li>
      <a href={hrefOf({ page: 'lab', lab: lab.slug })}>
        <StatusIcon kind={STATUS_ICONS[status]} label={status === 'new' ? 'not started' : status} />
        <span>
          <strong>{lab.title}</strong> <code>{lab.slug}</code>
          <span class="lab-summary">{lab.summary}</span>
        </span>
        <span class="lab-stats">
          {scopeLabel}
          {!canRun(app, lab) && <span>needs a terminal</span>}
          {status !== 'new' && (
            <span>
              <ProgressBar value={earned} max={points} /> best {earned}/{points}
            </span>
          )}
        </span>
      </a>
    </li>
  );
}
