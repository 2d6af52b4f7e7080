/** The pages of one lab. They share one session, so results survive navigation. */
import './lab.css';
import { computed } from '@preact/signals';
import { useEffect, useMemo, useState } from 'preact/hooks';
import {
  assignmentsOf,
  progressOf,
  type Task,
  taskNamed,
  withLiveResults,
} from '../../../progress/progress.ts';
import type { LabSummary } from '../../course.ts';
import type { Route } from '../../routes.ts';
import {
  type App,
  AppContext,
  canRun,
  type SourceLocation,
  type SteeringProps,
  useApp,
} from '../context.ts';
import { AsyncBoundary, ErrorNotice, messageOf, NotFound, useAsync } from '../loading.tsx';
import { AnswerPage } from './answer-page.tsx';
import { FigurePage } from './figure-page.tsx';
import { RunPage } from './run-page.tsx';
import { LabSession } from './session.ts';
import { hrefOfSource, parseLocation } from './source-links.tsx';
import { TabGroup } from './tabs.ts';
import { Workbench } from './workbench.tsx';

const POLL_MS = 100;

interface LabPagesProps {
  readonly lab: LabSummary;
  readonly assignment: string | undefined;
  /** Undefined while a page outside the lab is shown. */
  readonly route: Extract<Route, { lab: string }> | undefined;
}

/** Inside these pages, the progress includes the results of the test that is running. */
export function LabPages({ lab, assignment, route }: LabPagesProps) {
  const { slug } = lab;
  const app = useApp();
  const { session, liveApp } = useMemo(() => {
    const scope = () => {
      const task = taskNamed(app.progress.peek(), assignment ?? slug);
      if (!task?.assignment || assignmentsOf(app.progress.peek(), slug).length < 2)
        return undefined;
      return task.parts.flatMap(({ scenarios }) => scenarios.map(({ id }) => id));
    };
    const { backend, refreshProgress: onTested } = app;
    const session = new LabSession({ lab: slug, backend, scope, onTested });
    const work = computed(() => {
      const results = [...session.results.value.values()];
      return withLiveResults(app.work.value, { slug, code: session.code.value, results });
    });
    return { session, liveApp: { ...app, work, progress: computed(() => progressOf(work.value)) } };
  }, []);
  const task = taskNamed(liveApp.progress.value, assignment ?? slug);
  return (
    <AppContext.Provider value={liveApp}>
      {task?.lab.slug === slug ? (
        <TaskPages lab={lab} task={task} session={session} route={route} />
      ) : (
        route && <NotFound />
      )}
    </AppContext.Provider>
  );
}

interface TaskPagesProps extends Pick<LabPagesProps, 'lab' | 'route'> {
  readonly task: Task;
  readonly session: LabSession;
}

function TaskPages({ lab, task, session, route }: TaskPagesProps) {
  const app = useApp();
  const isRunnable = canRun(app, lab);
  const { isStarted } = task;
  const startError = useAutomaticStart(app, lab, { isEnabled: isRunnable && !isStarted });
  const [sourceLocation, setSourceLocation] = useState<SourceLocation>();
  useEffect(() => {
    const source = route?.page === 'lab' ? route.source : undefined;
    setSourceLocation(source === undefined ? undefined : parseLocation(source));
  }, [route]);
  const leaveRunFor = (source: string) => {
    location.hash = hrefOfSource(lab.slug, source);
  };
  // Suspend tests while steering: they use all cores and would delay each step.
  const isSteering = route?.page === 'steer';
  useEffect(() => session.setSuspended(isSteering), [isSteering]);
  useTestsOnSave(app, { lab, task }, isRunnable && isStarted ? session : undefined);
  return (
    <>
      <Workbench
        lab={lab}
        task={task}
        session={session}
        isRunnable={isRunnable}
        startError={startError}
        location={route?.page === 'lab' ? sourceLocation : undefined}
        onGoToSource={setSourceLocation}
        route={route?.page === 'lab' ? route : undefined}
      />
      {route?.page === 'run' && (isStarted || !app.loadEditor) && (
        <RunPage
          key={JSON.stringify(route)}
          route={route}
          session={session}
          isSteerable={lab.isSteerable}
          onGoToSource={app.loadEditor && leaveRunFor}
        />
      )}
      {route?.page === 'note' && <LoadedNotePage key={route.path} {...route} />}
      {route?.page === 'answer' && <AnswerPage lab={lab.slug} />}
      {route?.page === 'figure' && <FigurePage key={route.name} lab={lab.slug} name={route.name} />}
      {route?.page === 'steer' && (isStarted || !app.loadEditor) && (
        <SteeringPage
          key={JSON.stringify(route)}
          {...route}
          lab={lab}
          revision={session.code.value}
        />
      )}
    </>
  );
}

/**
 * With the in-browser editor, starting a lab writes no files to disk, so it needs no confirmation.
 */
function useAutomaticStart(app: App, { slug }: LabSummary, { isEnabled }: { isEnabled: boolean }) {
  const [error, setError] = useState<string>();
  useEffect(() => {
    if (!isEnabled || app.loadEditor === undefined) return;
    app.backend
      .start(slug)
      .then(app.refreshProgress)
      .catch((reason) => setError(messageOf(reason)));
  }, [isEnabled]);
  return error;
}

/** Follows the sources, and tests at first sight and after each save in another program. */
function useTestsOnSave(
  { backend, loadEditor }: App,
  { lab, task }: Pick<TaskPagesProps, 'lab' | 'task'>,
  session: LabSession | undefined,
) {
  useEffect(() => {
    if (session === undefined) return;
    const tabs = new TabGroup(task.name, session);
    let isOpen = true;
    let isFirstTest = true;
    const follow = async () => {
      while (isOpen) {
        await session.refresh();
        const isTester = await tabs.isTester();
        // A tab that has taken over the results of another needs no first test.
        isFirstTest &&= session.lastOutcome.peek() === undefined;
        const isChanged = session.hasUntestedCode;
        // A test of earlier code must not overwrite the results of the tab that has taken over.
        if (!isTester && isChanged && session.isBusy) session.stop();
        // In the page's own editor, the student says when an edit is complete.
        const isSaved = isFirstTest || loadEditor === undefined;
        // Tests on real servers take minutes and much memory, so the first is started by hand.
        const mayRun = lab.kind !== 'servers' || session.lastOutcome.peek() !== undefined;
        if (isOpen && isChanged && isSaved && mayRun && isTester) {
          isFirstTest = false;
          session.retest();
        }
        const code = session.code.peek();
        const pause = () => new Promise((resolve) => setTimeout(resolve, POLL_MS));
        if (backend.waitForSave && code !== undefined && isTester)
          await backend.waitForSave(lab.slug, code).catch(pause);
        else await pause();
      }
    };
    follow();
    return () => {
      isOpen = false;
      tabs.close();
      session.stop();
    };
  }, [session]);
}

function LoadedNotePage({ lab, path }: Extract<Route, { page: 'note' }>) {
  const { notes } = useApp().backend;
  const state = useAsync(() => Promise.all([import('./note-page.tsx'), notes.read(path)]), []);
  return (
    <AsyncBoundary state={state}>
      {([{ NotePage }, text]) =>
        text === undefined ? <NotFound /> : <NotePage lab={lab} path={path} stored={text} />
      }
    </AsyncBoundary>
  );
}

function SteeringPage(props: SteeringProps) {
  const { loadSteering } = useApp();
  const steering = useAsync(async () => loadSteering?.(), []);
  return (
    <div class="page">
      <AsyncBoundary state={steering}>
        {(Steering) =>
          Steering && props.lab.kind === 'simulation' ? (
            <Steering {...props} />
          ) : (
            <div class="placeholder">
              <ErrorNotice message="This lab cannot be steered here." />
            </div>
          )
        }
      </AsyncBoundary>
    </div>
  );
}
