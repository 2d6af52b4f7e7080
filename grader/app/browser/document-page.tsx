/** A page of the manual beside the list of all pages, or a source file that a page links to. */
import { CONTENT_PATHS, type Page } from '../course.ts';
import { hrefOf, type Route } from '../routes.ts';
import { useApp } from './context.ts';
import { AsyncBoundary, fetchContent, useAsync } from './loading.tsx';
import { Prose } from './prose.tsx';
import { ScrollPane } from './scroll-pane.tsx';

type DocumentRoute = Extract<Route, { page: 'document' }>;

/** The headings of the folders of `docs/`, in the order in which they are listed. */
const CHAPTERS = {
  students: 'For students',
  tools: 'Tools',
  reference: 'Reference',
  instructors: 'For instructors',
  authors: 'For authors',
};

/** These pages lead their chapter. The others follow in the order of their names. */
const FIRST_PAGES = [
  'getting-started',
  'browser',
  'syllabus',
  'concepts',
  'debugging',
  'first-lab',
];

function rankOf({ path }: { readonly path: string }): number {
  const rank = FIRST_PAGES.findIndex((name) => path.endsWith(`/${name}.md`));
  return rank < 0 ? FIRST_PAGES.length : rank;
}

export function DocumentPage({ route }: { readonly route: DocumentRoute }) {
  const { manual } = useApp().course;
  const chapters = Object.entries(CHAPTERS)
    .map(([folder, heading]) => ({
      heading,
      pages: manual
        .filter(({ path }) => path.startsWith(`docs/${folder}/`))
        .sort((a, b) => rankOf(a) - rankOf(b)),
    }))
    .filter(({ pages }) => pages.length > 0);
  return (
    <div class="page manual">
      <Document key={route.path} route={route} />
      <nav class="contents" aria-label="Manual">
        {chapters.map(({ heading, pages }) => (
          <div key={heading}>
            <h2 class="eyebrow">{heading}</h2>
            {pages.map(({ path, title }) => (
              <a
                key={path}
                href={hrefOf({ page: 'document', path })}
                aria-current={path === route.path ? 'page' : undefined}
              >
                {title}
              </a>
            ))}
          </div>
        ))}
      </nav>
    </div>
  );
}

function Document({ route }: { readonly route: DocumentRoute }) {
  const page = useAsync(() => fetchContent<Page>(CONTENT_PATHS.document(route.path)), []);
  return (
    <ScrollPane label="Page" class="reading">
      <AsyncBoundary state={page}>
        {({ html }) => <Prose html={html} scrollTarget={route} />}
      </AsyncBoundary>
    </ScrollPane>
  );
}
