/**
 * Measures how fast the static site loads. It reports the bytes that each stage needs, and the time
 * from a cold load on localhost to the first verdict. Each visit uses Chromium with a new profile.
 * Run: npm run bench -- site
 */
import { readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import type { Browser } from 'playwright-core';
import { buildSite } from '../grader/app/site/build.ts';
import { course } from '../grader/lab/catalog.ts';
import { solutionFolder } from '../grader/os/paths.ts';
import { CHROMIUM, launch, NO_CHROMIUM } from '../grader/testing/chromium.ts';
import { hostFiles } from '../grader/testing/static-host.ts';
import { median } from './parts/median.ts';

const VISITS = 3;

type Site = ReadonlyMap<string, Buffer>;

/** The real time of a step, and the CPU time of all processes of the browser. */
async function timeStep(browser: Browser, step: () => Promise<unknown>) {
  const devtools = await browser.newBrowserCDPSession();
  const cpuMs = async () => {
    const { processInfo } = await devtools.send('SystemInfo.getProcessInfo');
    return new Map(processInfo.map(({ id, cpuTime }) => [id, 1000 * cpuTime]));
  };
  const [startCpuMs, startMs] = [await cpuMs(), performance.now()];
  await step();
  const realMs = performance.now() - startMs;
  const cpuDeltasMs = [...(await cpuMs())].map(([id, ms]) => ms - (startCpuMs.get(id) ?? 0));
  return { realMs, cpuMs: cpuDeltasMs.reduce((sum, ms) => sum + ms, 0) };
}

/** Opens the front page, waits for the verdicts on the skeleton, and then solves the lab. */
async function visit(browser: Browser, site: Site) {
  const host = await hostFiles(site);
  const page = await browser.newPage({ viewport: { width: 1400, height: 860 } });
  page.setDefaultTimeout(0);
  const skeleton = await timeStep(browser, async () => {
    await page.goto(host.url, { waitUntil: 'commit' });
    await page.waitForSelector('.broken-rule');
  });
  await page.getByRole('textbox', { name: 'payments.ts' }).press('ControlOrMeta+a');
  const pathsUntilVerdict = [...new Set(host.servedPaths)];
  const solution = readFileSync(join(solutionFolder('payments'), 'payments.ts'), 'utf8');
  const edit = await timeStep(browser, async () => {
    await page.keyboard.insertText(solution);
    await page.keyboard.press('ControlOrMeta+s');
    await page.waitForSelector('.notice.success');
  });
  await page.waitForEvent('requestfinished', { timeout: 2000 }).catch(() => {});
  await page.close();
  host.close();
  return { skeleton, edit, pathsUntilVerdict, allPaths: [...new Set(host.servedPaths)] };
}

function formatSize(site: Site, paths: readonly string[]): string {
  const files = paths.flatMap((path) => site.get(path) ?? []);
  const kilobytes = (buffers: readonly Buffer[]) =>
    (Buffer.concat(buffers).length / 1000).toFixed(0);
  return `${kilobytes(files)} kB, ${kilobytes(files.map((file) => gzipSync(file)))} kB with gzip`;
}

function formatTimes(times: readonly Awaited<ReturnType<typeof timeStep>>[]): string {
  const medianOf = (key: 'realMs' | 'cpuMs') => median(times.map((time) => time[key])).toFixed(0);
  return `${medianOf('realMs')} ms, ${medianOf('cpuMs')} ms of CPU`;
}

async function main(): Promise<void> {
  const site = await buildSite({ slugs: course.map(({ slug }) => slug), scratchFolder: tmpdir() });
  const browser = await launch();
  const visits = [];
  try {
    for (let i = 0; i < VISITS; i++) visits.push(await visit(browser, site));
  } finally {
    await browser.close();
  }
  const { pathsUntilVerdict = [], allPaths = [] } = visits[0] ?? {};
  const editorIndex = pathsUntilVerdict.findIndex((path) => path.startsWith('chunks/editor'));
  const rows = {
    'before the editor loads': formatSize(site, pathsUntilVerdict.slice(0, editorIndex)),
    'first verdict, without the editor': formatSize(
      site,
      pathsUntilVerdict.toSpliced(editorIndex, 1),
    ),
    'first verdict, with the editor': formatSize(site, pathsUntilVerdict),
    'with compiler and type checker': formatSize(site, allPaths),
    'cold load to the first verdict': formatTimes(visits.map(({ skeleton }) => skeleton)),
    'first edit to its verdict': formatTimes(visits.map(({ edit }) => edit)),
  };
  for (const [name, value] of Object.entries(rows)) console.log(`${name.padEnd(36)}${value}`);
}

if (CHROMIUM === undefined) console.log(NO_CHROMIUM);
else await main();
