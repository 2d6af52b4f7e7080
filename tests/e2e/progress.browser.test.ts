/**
 * `lab`, `lab list`, `lab status`, `lab open` and the static site show the same progress, for
 * generated courses and histories of work. The tests in a history are made up, so none has to run.
 */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { command as home } from '../../cli/commands/home.ts';
import { command as list } from '../../cli/commands/list.ts';
import { command as status } from '../../cli/commands/status.ts';
import { createApi } from '../../cli/open/api.ts';
import { type RunningServer, startServer } from '../../cli/open/server.ts';
import { createUi, type Ui } from '../../cli/terminal/ui.ts';
import { presentCode } from '../../cli/workspace/progress.ts';
import { readState, updateState } from '../../cli/workspace/state.ts';
import { bundleApp } from '../../grader/app/bundle.ts';
import { buildContentFiles } from '../../grader/app/content.ts';
import { hashCode, SITE_PATHS, type SiteLab } from '../../grader/app/site/data.ts';
import { loadLab } from '../../grader/lab/load.ts';
import { writeAtomically } from '../../grader/os/files.ts';
import { ROOT } from '../../grader/os/root.ts';
import { loadCourseOutline } from '../../grader/progress/load.ts';
import { outlineLab } from '../../grader/progress/outline.ts';
import { recordReport } from '../../grader/progress/state.ts';
import { CHROMIUM, launch } from '../../grader/testing/chromium.ts';
import { explanationWith, reportWith } from '../../grader/testing/reports.ts';
import { hostFiles, type StaticHost } from '../../grader/testing/static-host.ts';
import { temporaryFolder } from './shell.ts';

/** The labs of the track `weekend`, with their parts that have scenarios. */
const LABS = vi.hoisted(() => ({
  payments: 'A',
  'kv-server': 'ABCD',
  'tla-lock': 'A',
  'twilio-2013': 'RF',
  clocks: 'AB',
}));

// Loading all labs from their sources would take longer than the test.
vi.mock(import('../../grader/lab/catalog.ts'), async (importOriginal) => {
  const catalog = await importOriginal();
  return { ...catalog, course: catalog.course.filter(({ slug }) => slug in LABS) };
});

const slugs = fc.constantFrom(...Object.keys(LABS));
const points = fc.option(fc.integer({ min: 7, max: 150 }), { nil: undefined });

/** A lab is one assignment, or one for each part. Some deadlines have passed. */
const assignedLab = fc.record({
  lab: slugs,
  isSplit: fc.boolean(),
  year: fc.constantFrom(2001, 2002, 2101, 2102, undefined),
  points,
  laterPoints: points,
});

const event = fc.record({
  lab: slugs,
  does: fc.constantFrom('edit', 'test a part', 'test', 'test', 'test'),
  /** The scenarios from this position on fail. */
  passCount: fc.oneof(fc.nat(12), fc.constant(1000), fc.constant(1000)),
  tries: fc.array(fc.constantFrom(1, 2, 3, 0), { minLength: 1, maxLength: 2 }),
});

const cases = fc.record({
  course: fc.uniqueArray(assignedLab, { selector: ({ lab }) => lab, maxLength: 3 }),
  history: fc.array(event, { maxLength: 12, size: 'max' }),
  track: fc.constantFrom(undefined, 'weekend'),
});

type Case = typeof cases extends fc.Arbitrary<infer Value> ? Value : never;

const PATIENCE = { timeout: 30_000 };
const root = temporaryFolder();
const originalFolder = process.cwd();
const siteFiles = new Map<string, Buffer>();
let browser: Browser;
let page: Page;
let sitePage: Page;
let server: RunningServer;
let site: StaticHost;

beforeAll(async () => {
  if (CHROMIUM === undefined) return;
  writeAtomically(join(root(), 'package.json'), '{"name": "faultlab"}');
  const labs = await Promise.all(Object.keys(LABS).map((slug) => loadLab(slug)));
  const content = await buildContentFiles({ labs, files: new Map() });
  const filesOf = async (kind: string) => [
    ...content,
    ...(await bundleApp({ entry: join(ROOT, 'grader', 'app', 'browser', kind, 'main.tsx') })),
  ];
  for (const [path, contents] of await filesOf('site')) siteFiles.set(path, contents);
  site = await hostFiles(siteFiles);
  const files = new Map(await filesOf('local'));
  server = await startServer({ port: 0, api: createApi(createUi(), root()), files });
  browser = await launch();
  page = await browser.newPage();
  // A lab's page would test the made-up code.
  await page.route('**/test', () => {});
  process.chdir(root());
  await page.goto(server.url);
  sitePage = await browser.newPage();
  await sitePage.goto(`${site.url}#/course`);
});

afterAll(async () => {
  process.chdir(originalFolder);
  await browser?.close();
  await server?.close();
  site?.close();
});

function writeCourse(course: Case['course'], version: 'points' | 'laterPoints'): void {
  const assignments = course.flatMap(({ lab, isSplit, year, ...rest }) => {
    const parts = LABS[lab as keyof typeof LABS];
    return (isSplit ? [...parts] : [parts]).map((ids, i) => ({
      name: isSplit ? `${lab}-${i + 1}` : lab,
      lab,
      parts: [...ids],
      points: rest[version],
      due: year && `${year}-03-0${i + 1} 12:00`,
    }));
  });
  const file = join(root(), 'course.yml');
  if (assignments.length === 0) rmSync(file, { force: true });
  else writeAtomically(file, JSON.stringify({ name: 'A course', timezone: 'UTC', assignments }));
}

/** Returns the scenarios that the present code of each lab has passed. */
async function play({ course, history, track }: Case): Promise<Map<string, Set<string>>> {
  for (const name of ['work', '.lab']) rmSync(join(root(), name), { recursive: true, force: true });
  writeCourse(course, 'points');
  updateState(root(), (state) => Object.assign(state, { track }));
  const passed = new Map<string, Set<string>>();
  for (const [i, { lab: slug, does, passCount, tries }] of history.entries()) {
    const lab = await loadLab(slug);
    writeAtomically(join(root(), 'work', slug, lab.entry), `version ${i}`);
    const isWhole = does === 'test';
    const parts = lab.parts.slice(0, does === 'edit' ? 0 : isWhole ? undefined : 1);
    const ids = parts.flatMap(({ scenarios }) => scenarios.map(({ id }) => id));
    passed.set(slug, new Set(ids.slice(0, passCount)));
    if (does === 'edit') continue;
    const passes = (id: string) => (ids.includes(id) ? ids.indexOf(id) < passCount : undefined);
    const report = reportWith(
      outlineLab(lab),
      passes,
      isWhole ? explanationWith(tries) : undefined,
    );
    updateState(root(), (state) => {
      const code = presentCode(root(), lab, state);
      recordReport(state, report, { code, isWhole, countsAsScore: true });
    });
  }
  writeCourse(course, 'laterPoints');
  return passed;
}

/** Gives the site the same course and results, with the site's own hashes. */
async function copyToSite(started: readonly string[]): Promise<void> {
  const state = readState(root());
  siteFiles.set(SITE_PATHS.outline, Buffer.from(JSON.stringify(await loadCourseOutline())));
  let stored = JSON.stringify({ ...state, started });
  for (const slug of started) {
    const lab = { slug, uses: [], skeleton: {}, layout: { given: [] } } as unknown as SiteLab;
    siteFiles.set(SITE_PATHS.lab(slug), Buffer.from(JSON.stringify(lab)));
    const code = hashCode({ lab, files: {}, dependencies: [] });
    stored = stored.replaceAll(presentCode(root(), { slug }, state), code);
  }
  await sitePage.evaluate(
    `localStorage['faultlab /course/ progress-1'] = ${JSON.stringify(stored)}`,
  );
  await sitePage.reload();
}

async function print(run: (ui: Ui) => unknown): Promise<string> {
  const lines: string[] = [];
  await run({ ...createUi(), out: (...more) => lines.push(...more) });
  return lines.join('\n');
}

const SCORE = /(best )?[\d.]+\/[\d.]+(?: points)?(, best [\d.]+|, not retested)?/;
const rowOf = (name: string | undefined, isDone: boolean, text: string) => ({
  name,
  isDone,
  score: SCORE.exec(text)?.[0].replace(' points', ''),
  due: /\w+ \d+ Mar \d+/.exec(text)?.[0],
});

/** The rows of `lab list`, or of the table in `lab status`. */
const rowsIn = (output: string) =>
  [...output.matchAll(/^([✓> ]) ([a-z][\w-]+) (.*(?:\n {5}.*)*)/gm)].map(
    ([, mark, name, text = '']) => rowOf(name, mark === '✓', text.replace(/\s+/g, ' ')),
  );

/** What the last command that is suggested is about. */
const nextIn = (output: string) =>
  [...output.matchAll(/^(?:Next|Then): .*lab \w+ ?(\S*)/gm)].at(-1)?.[1];

async function readFrontPage(tab: Page) {
  await tab.waitForSelector('.lab-list');
  const { rows, next } = await tab.evaluate<{ rows: string[][]; next: string }>(`({
    rows: [...document.querySelectorAll('.lab-list li')].map((row) => [
      row.querySelector('code').textContent,
      row.querySelector('svg').ariaLabel,
      row.querySelector('.lab-stats').innerText,
    ]),
    next: document.querySelector('.next-step code')?.textContent ?? '',
  })`);
  return { next, rows: rows.map(([name, mark, text = '']) => rowOf(name, mark === 'done', text)) };
}

async function compare(generated: Case): Promise<void> {
  const passed = await play(generated);
  const isClass = generated.course.length > 0;
  const listed = rowsIn(await print((ui) => list.run(ui, { all: !isClass })));
  const homeOutput = await print((ui) => home.run(ui, {}));
  await copyToSite([...passed.keys()]);
  const onSite = await readFrontPage(sitePage);
  // The page stays open through all cases, as it does while a course is updated.
  await page.evaluate(`location.hash = '#/course'; dispatchEvent(new Event('focus'))`);
  expect(listed.length).toBeGreaterThan(0);
  await vi.waitFor(async () => {
    const { next, rows } = await readFrontPage(page);
    expect(next).toBe(nextIn(homeOutput));
    if (isClass) expect(rows.slice(0, listed.length)).toEqual(listed);
    else if (generated.track === undefined) expect(new Set(rows)).toEqual(new Set(listed));
    else {
      const doneCount = Number(/weekend .* (\d)\/5/.exec(homeOutput)?.[1] ?? 0);
      expect(rows.filter(({ isDone }) => isDone)).toHaveLength(doneCount);
    }
    expect({ next, rows }).toEqual(onSite);
  }, PATIENCE);

  const slug = /You are at ([\w-]+)/.exec(homeOutput)?.[1];
  if (slug === undefined) return;
  const output = await print((ui) => status.run(ui, { lab: slug }));
  expect(nextIn(output)).toBe(onSite.next);
  if (generated.course.some(({ lab }) => lab === slug))
    expect(rowsIn(output)).toEqual(listed.filter(({ name }) => name?.startsWith(slug)));
  else
    expect(rowOf(slug, false, /Total.*/.exec(output)?.[0] ?? '').score).toBe(
      rowOf(slug, false, homeOutput.replaceAll('\n', ' ')).score,
    );

  const rows = JSON.parse(await print((ui) => list.run(ui, { json: true })));
  const { earned, points: total } = rows.find((row: { slug: string }) => row.slug === slug);
  await page.goto(`${server.url}#/labs/${slug}`);
  await expect
    .poll(
      async () => (await page.textContent('.score h2'))?.replace('–', '0').split(',')[0],
      PATIENCE,
    )
    .toBe(`${earned} / ${total} points`);
  // The history itself says what the scenarios earn, at the points that they have now.
  const { parts } = outlineLab(await loadLab(slug));
  const scenarios = parts.flatMap((part) => part.scenarios);
  const hundredths = scenarios
    .filter(({ id }) => passed.get(slug)?.has(id))
    .reduce((sum, scenario) => sum + Math.round(100 * scenario.points), 0);
  if (!parts.some(({ explain }) => explain)) expect(earned).toBe(hundredths / 100);
}

test.skipIf(CHROMIUM === undefined)(
  'all interfaces show the same progress (needs Chromium)',
  { timeout: 600_000 },
  () => fc.assert(fc.asyncProperty(cases, compare), { seed: 98, numRuns: 16, endOnFailure: true }),
);
