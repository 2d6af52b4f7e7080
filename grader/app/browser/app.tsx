/** The shell of the application: the top bar, and the page for the current route. */
import './app.css';
import { computed, signal } from '@preact/signals';
import { render } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { progressOf } from '../../progress/progress.ts';
import { CONTENT_PATHS, type Course, type LabSummary } from '../course.ts';
import { hrefOf, parseRoute, type Route } from '../routes.ts';
import { type App, AppContext, type AppOptions, useApp } from './context.ts';
import { CoursePage } from './course-page.tsx';
import { DocumentPage } from './document-page.tsx';
import { LabPages } from './lab/lab-pages.tsx';
import {
  AsyncBoundary,
  ErrorNotice,
  fetchContent,
  messageOf,
  NotFound,
  useAsync,
} from './loading.tsx';
import { TopBar } from './top-bar.tsx';

const REFRESH_INTERVAL_MS = 2000;

export function startApp(element: HTMLElement, options: AppOptions): void {
  element.replaceChildren();
  element.addEventListener('click', ignoreSecondClick, { capture: true });
  render(<Root options={options} />, element);
}

/** A double click must not save twice, or hit the button that has moved under the pointer. */
function ignoreSecondClick(event: MouseEvent): void {
  if (event.detail !== 2 || !(event.target as Element).closest('button.button')) return;
  event.preventDefault();
  event.stopPropagation();
}

async function loadApp(options: AppOptions): Promise<App> {
  const { backend } = options;
  const [course, initialWork] = await Promise.all([
    fetchContent<Course>(CONTENT_PATHS.course),
    backend.work(),
  ]);
  const work = signal(initialWork);
  const progressError = signal<string | undefined>(undefined);
  let [requestCount, newestAnswer] = [0, 0];
  const refreshProgress = async () => {
    const request = ++requestCount;
    const [answer] = await Promise.allSettled([backend.work()]);
    if (request < newestAnswer) return;
    newestAnswer = request;
    if (answer.status === 'fulfilled') work.value = answer.value;
    progressError.value = answer.status === 'rejected' ? messageOf(answer.reason) : undefined;
  };
  const progress = computed(() => progressOf(work.value));
  return { ...options, course, work, progress, progressError, refreshProgress };
}

function Root({ options }: { readonly options: AppOptions }) {
  return (
    <AsyncBoundary state={useAsync(() => loadApp(options), [])}>
      {(app) => (
        <AppContext.Provider value={app}>
          <Shell />
        </AppContext.Provider>
      )}
    </AsyncBoundary>
  );
}

function Shell() {
  const { backend, course, progressError, refreshProgress } = useApp();
  const route = useRoute();
  const routeInLab = route && 'lab' in route ? route : undefined;
  const lab = course.labs.find(({ slug }) => slug === routeInLab?.lab);
  // The last lab stays open behind other pages, with its results, its editor and its scroll
  // position.
  const open = useRef<{ lab?: LabSummary; assignment?: string }>({});
  if (lab !== undefined && lab !== open.current.lab) open.current = { lab };
  if (lab !== undefined && route?.page === 'lab' && route.assignment)
    open.current.assignment = route.assignment;
  const { lab: shownLab, assignment } = open.current;
  // Links within a lab do not name the assignment, which must still survive a reload.
  useEffect(() => {
    if (lab !== undefined && route?.page === 'lab' && route.assignment !== assignment)
      history.replaceState(null, '', hrefOf({ ...route, assignment }));
  }, [route]);

  // Commands, editors and other tabs also change progress.
  useEffect(() => {
    refreshProgress();
    const timer = setInterval(() => document.hidden || refreshProgress(), REFRESH_INTERVAL_MS);
    addEventListener('focus', refreshProgress);
    return () => {
      clearInterval(timer);
      removeEventListener('focus', refreshProgress);
    };
  }, [route?.page]);

  return (
    <div class={backend.command === undefined ? 'app without-terminal' : 'app'}>
      <div>
        <TopBar route={route} lab={lab} />
        <ErrorNotice message={progressError.value} />
      </div>
      <main class="pages">
        {shownLab && (
          <LabPages
            key={`${shownLab.slug} ${assignment ?? shownLab.slug}`}
            lab={shownLab}
            assignment={assignment}
            route={lab && routeInLab}
          />
        )}
        {route?.page === 'course' && <CoursePage />}
        {route?.page === 'document' && <DocumentPage route={route} />}
        {(route === undefined || (routeInLab && !lab)) && <NotFound />}
      </main>
    </div>
  );
}

function useRoute(): Route | undefined {
  const { frontPage, course, progress } = useApp();
  const readRoute = (): Route | undefined => {
    if (!/^#?\/?$/.test(location.hash)) return parseRoute(location.hash);
    const [firstLab] = course.labs;
    return frontPage === 'first-lab' && firstLab && progress.peek().assignments.length === 0
      ? { page: 'lab', lab: firstLab.slug }
      : { page: 'course' };
  };
  const [route, setRoute] = useState(readRoute);
  useEffect(() => {
    const update = () => setRoute(readRoute());
    addEventListener('hashchange', update);
    // The address may have changed since the first render.
    if (JSON.stringify(readRoute()) !== JSON.stringify(route)) update();
    return () => removeEventListener('hashchange', update);
  }, []);
  return route;
}
