/**
 * The routes of the application. They are URL fragments, so they work on any static host and below
 * any path.
 */
import type { RunSelector } from './backend.ts';

export type Route =
  | { readonly page: 'course' }
  | { readonly page: 'document'; readonly path: string; readonly section?: string | undefined }
  | {
      readonly page: 'lab';
      readonly lab: string;
      /** Narrows the page to one assignment. The slug of the lab stands for all of them. */
      readonly assignment?: string | undefined;
      readonly section?: string | undefined;
      /** The line to show in the editor, such as `raft.ts:12`. */
      readonly source?: string | undefined;
    }
  | RunRoute
  | { readonly page: 'answer'; readonly lab: string }
  | { readonly page: 'figure'; readonly lab: string; readonly name: string }
  | { readonly page: 'note'; readonly lab: string; readonly path: string }
  /** With `run`, steering begins in that run, after `event` events of its trace. */
  | {
      readonly page: 'steer';
      readonly lab: string;
      readonly run?: RunSelector | undefined;
      readonly event?: number | undefined;
      readonly start?: SteeringOptions | undefined;
    };

/** The options of `lab steer`. */
export interface SteeringOptions {
  readonly part?: string | undefined;
  readonly nodes?: string | undefined;
  /** The seed of an empty cluster. */
  readonly seed?: number | undefined;
  readonly atMs?: number | undefined;
  readonly solution?: boolean | undefined;
  readonly mutant?: string | undefined;
}

export interface RunRoute {
  readonly page: 'run';
  readonly lab: string;
  readonly run: RunSelector;
  /** The number of the event to open at, as questions name it. */
  readonly eventNumber?: number | undefined;
  /** The virtual time to open at. @default where the rule broke */
  readonly atMs?: number | undefined;
}

export function hrefOf(route: Route): string {
  switch (route.page) {
    case 'course':
      return '#/course';
    case 'document':
      return withQuery(`#/read/${route.path}`, { section: route.section });
    case 'lab': {
      const { lab, assignment, section, source } = route;
      return withQuery(`#/labs/${lab}`, { assignment, section, source });
    }
    case 'answer':
      return `#/labs/${route.lab}/answer`;
    case 'figure':
      return withQuery(`#/labs/${route.lab}/figure`, { name: route.name });
    case 'note':
      return withQuery(`#/labs/${route.lab}/note`, { path: route.path });
    case 'run':
      return withQuery(`#/labs/${route.lab}/run`, {
        ...queryOf(route.run),
        at: route.atMs,
        number: route.eventNumber,
      });
    case 'steer':
      return withQuery(`#/labs/${route.lab}/steer`, {
        ...steeringQueryOf(route.start),
        ...queryOf(route.run),
        event: route.event,
      });
  }
}

/** Undefined if the fragment matches no route. */
export function parseRoute(fragment: string): Route | undefined {
  const [path = '', search] = fragment.replace(/^#\/?/, '').split('?');
  const query = new URLSearchParams(search);
  const [assignment, section, source] = ['assignment', 'section', 'source'].map(
    (name) => query.get(name) ?? undefined,
  );
  if (path === 'course') return { page: 'course' };
  const [, file] = /^read\/((?:[\w-]+\/)*\w[\w.-]*)$/.exec(path) ?? [];
  if (file !== undefined) return { page: 'document', path: file, section };
  const [, lab, page] = /^labs\/([\w-]+)(?:\/(run|steer|figure|note|answer))?$/.exec(path) ?? [];
  if (lab === undefined) return undefined;
  if (page === undefined) return { page: 'lab', lab, assignment, section, source };
  if (page === 'note') return { page, lab, path: query.get('path') ?? '' };
  if (page === 'answer') return { page, lab };
  const name = query.get('name') ?? '';
  if (page === 'figure') return /^[\w-]+$/.test(name) ? { page, lab, name } : undefined;
  const scenario = query.get('scenario');
  const seed = parseIntParam(query, 'seed') ?? 1;
  const run = scenario === null ? undefined : { scenario, seed, isShrunk: query.has('shrunk') };
  if (page === 'steer')
    return {
      page,
      lab,
      run,
      event: parseIntParam(query, 'event'),
      start: parseSteeringOptions(query),
    };
  return (
    run && {
      page: 'run',
      lab,
      run,
      atMs: parseIntParam(query, 'at'),
      eventNumber: parseIntParam(query, 'number'),
    }
  );
}

type Query = Readonly<Record<string, string | number | undefined>>;

const queryOf = (run: RunSelector | undefined): Query =>
  run ? { scenario: run.scenario, seed: run.seed, shrunk: run.isShrunk ? 1 : undefined } : {};

const steeringQueryOf = ({ atMs, solution, ...rest }: SteeringOptions = {}): Query => ({
  ...rest,
  at: atMs,
  solution: solution ? 1 : undefined,
});

/**
 * Undefined if the URL has no steering options. With a scenario, `seed` selects its run instead.
 */
function parseSteeringOptions(query: URLSearchParams): SteeringOptions | undefined {
  const [part, nodes, mutant] = ['part', 'nodes', 'mutant'].map(
    (name) => query.get(name) ?? undefined,
  );
  const seed = query.has('scenario') ? undefined : parseIntParam(query, 'seed');
  const solution = query.has('solution') || undefined;
  const options = { part, nodes, seed, atMs: parseIntParam(query, 'at'), solution, mutant };
  return Object.values(options).some((value) => value !== undefined) ? options : undefined;
}

function withQuery(path: string, query: Query): string {
  const pairs = Object.entries(query).flatMap(([name, value]) =>
    value === undefined ? [] : `${name}=${encodeURIComponent(value)}`,
  );
  return pairs.length === 0 ? path : `${path}?${pairs.join('&')}`;
}

function parseIntParam(query: URLSearchParams, name: string): number | undefined {
  const text = query.get(name) ?? '';
  return /^\d{1,15}$/.test(text) ? Number(text) : undefined;
}
