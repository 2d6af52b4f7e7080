/**
 * The handout of a lab beside the state of its scenarios, and the editor if there is one. A narrow
 * window shows one of them at a time.
 */
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { Task } from '../../../progress/progress.ts';
import { anchorOf } from '../../../results/steps.ts';
import { CONTENT_PATHS, type LabContent, type LabSummary } from '../../course.ts';
import { hrefOf, type Route } from '../../routes.ts';
import { canRun, type EditorProps, type SourceLocation, useApp } from '../context.ts';
import { AsyncBoundary, ErrorNotice, fetchContent, useAction, useAsync } from '../loading.tsx';
import { Prose } from '../prose.tsx';
import { ScrollPane } from '../scroll-pane.tsx';
import { Assignments } from './assignments.tsx';
import { Clusters } from './clusters.tsx';
import { Results } from './results.tsx';
import type { LabSession } from './session.ts';
import { GoToSourceContext } from './source-links.tsx';
import { Splitter } from './splitter.tsx';

type Pane = 'Handout' | 'Code' | 'Results';

interface WorkbenchProps {
  readonly lab: LabSummary;
  /** The lab, or the assignment to which the page is narrowed. */
  readonly task: Task;
  readonly session: LabSession;
  /** Undefined while another page covers this one. */
  readonly route: Extract<Route, { page: 'lab' }> | undefined;
  readonly isRunnable: boolean;
  readonly startError: string | undefined;
  /** The line to show in the editor. */
  readonly location: SourceLocation | undefined;
  readonly onGoToSource: (location: SourceLocation) => void;
}

export function Workbench(props: WorkbenchProps) {
  const { lab, task, session, route, isRunnable, location, onGoToSource } = props;
  const { isStarted } = task;
  const { loadEditor } = useApp();
  const content = useAsync(() => fetchContent<LabContent>(CONTENT_PATHS.lab(lab.slug)), []);
  const [pane, setPane] = useState<Pane>('Handout');
  const [file, setFile] = useState(lab.entry);
  const [saveCount, setSaveCount] = useState(0);
  const element = useRef<HTMLDivElement>(null);
  const hasEditor = loadEditor !== undefined && isRunnable;
  const panes: Pane[] = hasEditor ? ['Handout', 'Code', 'Results'] : ['Handout', 'Results'];
  useLayoutEffect(() => {
    if (location !== undefined) setPane('Code');
  }, [location]);
  const focusPane = (selector: string) =>
    // In a narrow window the pane must be visible first.
    requestAnimationFrame(() => element.current?.querySelector<HTMLElement>(selector)?.focus());
  const onSave = () => {
    session.retest();
    setSaveCount((count) => count + 1);
    setPane('Results');
    // In a narrow window the results take the place of the pane that has the focus.
    if (element.current?.querySelector('.pane-switch')?.checkVisibility())
      focusPane('.results-pane');
  };
  const skipHandout = () => {
    setPane(hasEditor ? 'Code' : 'Results');
    focusPane('.handout + section');
  };
  // In a narrow window, a link to a section must bring the handout to the front.
  useEffect(() => {
    if (route?.section !== undefined) setPane('Handout');
  }, [route]);
  // Handle Ctrl-S outside the editor too, or the browser would offer to save the page.
  useEffect(() => {
    if (!hasEditor || route === undefined) return;
    const onKey = (event: KeyboardEvent) => {
      if (event.key !== 's' || !(event.ctrlKey || event.metaKey) || event.defaultPrevented) return;
      event.preventDefault();
      onSave();
    };
    addEventListener('keydown', onKey);
    return () => removeEventListener('keydown', onKey);
  }, [route]);
  const scrollTarget = useRef<{ section?: string }>({ section: firstSectionOf(task) });
  if (route?.section !== undefined) scrollTarget.current = route;
  const [handoutPercent, setHandoutPercent] = useState(hasEditor ? 42 : 54);
  const [codePercent, setCodePercent] = useState(55);
  const layout = hasEditor ? 'editing' : isRunnable ? 'testing' : 'reading';
  return (
    <div
      ref={element}
      class="page workbench"
      style={{ '--handout-size': `${handoutPercent}%`, '--code-size': `${codePercent}%` }}
      data-layout={layout}
      data-pane={pane}
      inert={route === undefined}
    >
      {isRunnable && (
        <div class="pane-switch segments">
          {panes.map((name) => (
            <button
              key={name}
              type="button"
              aria-pressed={name === pane}
              onClick={() => setPane(name)}
            >
              {name}
            </button>
          ))}
        </div>
      )}
      <ScrollPane
        label="Handout"
        class="handout reading"
        isActive={route !== undefined && location === undefined}
      >
        {isRunnable && (
          <button type="button" class="button skip" onClick={skipHandout}>
            Skip to the {hasEditor ? 'code' : 'results'}
          </button>
        )}
        <NoTerminalNotice lab={lab} />
        <AsyncBoundary state={content}>
          {({ handout }) => <Prose html={handout.html} scrollTarget={scrollTarget.current} />}
        </AsyncBoundary>
      </ScrollPane>
      {hasEditor && (
        <section class="code-pane" aria-label="Code" tabIndex={-1}>
          {isStarted && (
            <Editor
              lab={lab}
              location={location}
              onOpen={setFile}
              onSave={onSave}
              onEdit={() => void session.refresh()}
            />
          )}
        </section>
      )}
      {isRunnable && (
        <section class="results-pane" aria-label="Results" tabIndex={-1}>
          {isStarted && content.status === 'loaded' && (
            <GoToSourceContext.Provider value={hasEditor ? onGoToSource : undefined}>
              <Results
                lab={lab}
                task={task}
                session={session}
                content={content.value}
                editor={{ file, saveCount }}
              />
            </GoToSourceContext.Provider>
          )}
          {!isStarted &&
            (hasEditor ? (
              <ErrorNotice message={props.startError} />
            ) : (
              <StartLabPanel lab={lab} task={task} />
            ))}
        </section>
      )}
      {isRunnable && (
        <Splitter
          label="Width of the handout"
          orientation="vertical"
          percent={handoutPercent}
          onMove={setHandoutPercent}
        />
      )}
      {hasEditor && (
        <Splitter
          label="Height of the editor"
          orientation="horizontal"
          percent={codePercent}
          onMove={setCodePercent}
        />
      )}
    </div>
  );
}

/** The handout opens where an assignment begins, unless that is the beginning of the lab. */
function firstSectionOf({ lab, parts: [part] }: Task): string | undefined {
  const [step] = part?.steps ?? [];
  return step && part?.id !== lab.parts[0]?.id ? anchorOf(step) : undefined;
}

function Editor(props: EditorProps) {
  const { loadEditor } = useApp();
  return (
    <AsyncBoundary
      state={useAsync(async () => loadEditor?.(), [])}
      loadingText="Loading the editor…"
    >
      {(Component) => Component && <Component {...props} />}
    </AsyncBoundary>
  );
}

function NoTerminalNotice({ lab }: { readonly lab: LabSummary }) {
  if (canRun(useApp(), lab)) return null;
  return (
    <p class="notice">
      This lab needs real servers. To do it,{' '}
      <a href={hrefOf({ page: 'document', path: 'docs/students/getting-started.md' })}>
        install the course
      </a>
      .
    </p>
  );
}

function StartLabPanel({ lab, task }: Pick<WorkbenchProps, 'lab' | 'task'>) {
  const { backend, course, refreshProgress } = useApp();
  const [runAction, error] = useAction();
  const prerequisites = course.labs.filter(({ slug }) => lab.buildsOn.includes(slug));
  return (
    <div class="results-body">
      <Assignments task={task} />
      <Clusters lab={lab} />
      <div class="placeholder">
        <h2>You have not started this lab</h2>
        <p class="muted">
          Starting copies its skeleton to <code>work/{lab.slug}/</code>. Edit the files in your own
          editor, and the results appear here.
        </p>
        <button
          type="button"
          class="button primary"
          onClick={() => runAction(() => backend.start(lab.slug).then(refreshProgress))}
        >
          Start the lab
        </button>
        {prerequisites.map(({ slug, title }) => (
          <p key={slug} class="muted">
            It builds on <a href={hrefOf({ page: 'lab', lab: slug })}>{title}</a>.
          </p>
        ))}
        <ErrorNotice message={error} />
      </div>
    </div>
  );
}
