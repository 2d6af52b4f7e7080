/** The bar above every page: where the reader is, the manual, and the search. */
import { useLayoutEffect } from 'preact/hooks';
import type { Course, LabSummary } from '../course.ts';
import { hrefOf, type Route } from '../routes.ts';
import { useApp } from './context.ts';
import { Search } from './search.tsx';

const FIRST_PAGE = 'docs/students/getting-started.md';

interface Breadcrumb {
  readonly text: string;
  readonly href?: string;
}

interface TopBarProps {
  readonly route: Route | undefined;
  readonly lab: LabSummary | undefined;
}

export function TopBar({ route, lab }: TopBarProps) {
  const { course } = useApp();
  const crumbs = crumbsOf(course, route, lab);
  const title = [...crumbs.map(({ text }) => text).reverse(), 'Faultlab'].join(' · ');
  useLayoutEffect(() => {
    document.title = title;
  }, [title]);
  const manual = course.manual.find(({ path }) => path === FIRST_PAGE) ?? course.manual[0];
  return (
    <header class="top-bar">
      <nav class="crumbs" aria-label="You are here">
        <a class="brand" href={hrefOf({ page: 'course' })}>
          <svg viewBox="0 0 16 16" aria-hidden="true">
            <rect width="16" height="16" rx="4" />
            <path d="M9.5 2.5 4.5 9h3l-1 4.5L11.5 7h-3z" />
          </svg>
          <span>Faultlab</span>
        </a>
        {crumbs.map(({ text, href }) =>
          href ? <a href={href}>{text}</a> : <span aria-current="page">{text}</span>,
        )}
      </nav>
      <nav class="top-links" aria-label="Course">
        <a class="button quiet" href={hrefOf({ page: 'course' })}>
          Labs
        </a>
        {manual && (
          <a class="button quiet" href={hrefOf({ page: 'document', path: manual.path })}>
            Manual
          </a>
        )}
        <Search />
      </nav>
    </header>
  );
}

function crumbsOf({ manual }: Course, route: Route | undefined, lab?: LabSummary): Breadcrumb[] {
  if (route?.page === 'document')
    return [{ text: manual.find(({ path }) => path === route.path)?.title ?? route.path }];
  if (route === undefined || route.page === 'course' || lab === undefined) return [];
  if (route.page === 'lab') return [{ text: lab.title }];
  const text =
    route.page === 'run'
      ? `${route.run.scenario}, seed ${route.run.seed}`
      : { figure: 'Figure', note: 'Note', steer: 'Steer', answer: 'Question' }[route.page];
  return [{ text: lab.title, href: hrefOf({ page: 'lab', lab: lab.slug }) }, { text }];
}
