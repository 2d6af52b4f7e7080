/** `lab open` in a class, with the template of `course.yml` and real tests. */
import { once } from 'node:events';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { ROOT, solutionFolder } from '../../grader/os/paths.ts';
import { accessibilityProblemsIn } from '../../grader/testing/accessibility.ts';
import { CHROMIUM, launch, NO_CHROMIUM } from '../../grader/testing/chromium.ts';
import { DEEP, lab, temporaryFolder } from './shell.ts';

const root = temporaryFolder();
const run = (args: string, exitCode = 0) => lab(args, { cwd: root(), exitCode });
const skipSuffix = CHROMIUM === undefined ? ` (skipped: ${NO_CHROMIUM})` : '';

/** The deadlines must never pass. */
const COURSE = readFileSync(join(ROOT, 'docs', 'templates', 'course.yml'), 'utf8').replaceAll(
  'due: 2027',
  'due: 2127',
);

async function startServer(...args: string[]) {
  const command = [join(ROOT, 'bin', 'lab.mjs'), 'open', '--no-open', ...args];
  const options = { cwd: root(), env: { NO_COLOR: '1' }, reject: false };
  const server = execa(process.execPath, command, options);
  const [output] = await Promise.race([
    once(server.stdout, 'data'),
    server.then(({ stderr }) => [stderr]),
  ]);
  const url = /http:\S+/.exec(output)?.[0] ?? expect.fail(`no address in: ${output}`);
  return { url, stop: async () => void (server.kill() && (await server)) };
}

async function solve(slug: string): Promise<void> {
  await run(`start ${slug}`);
  const filter = (path: string) => !/mutants|variants|alternatives|explain\.json/.test(path);
  cpSync(solutionFolder(slug), join(root(), 'work', slug), { recursive: true, filter });
}

// Order matters: each test depends on the state that the previous one leaves.
describe.skipIf(CHROMIUM === undefined)(`lab open in a class${skipSuffix}`, DEEP, () => {
  let server: Awaited<ReturnType<typeof startServer>>;
  let browser: Browser;
  let page: Page;

  beforeAll(async () => {
    writeFileSync(join(root(), 'package.json'), '{"name": "faultlab"}');
    writeFileSync(join(root(), 'course.yml'), COURSE);
    [server, browser] = await Promise.all([startServer('raft-a'), launch()]);
    page = await browser.newPage({ viewport: { width: 1280, height: 800 } });
    page.setDefaultTimeout(200_000);
  }, DEEP.timeout);

  afterAll(() => Promise.all([server?.stop(), browser?.close()]));

  const open = (route: string) => page.goto(server.url.replace(/#.*/, route));
  const button = (name: string) => page.getByRole('button', { name, exact: true });
  const waitFor = (selector: string, hasText: string | RegExp) =>
    page.locator(selector, { hasText }).first().waitFor();

  test('an assignment opens by its name, and only its scenarios are tested', async () => {
    await page.goto(server.url);
    await waitFor('.assignments', /Assignment raft-a, due \w+ 26 Feb 2127, 23:59/);
    const [request] = await Promise.all([
      page.waitForRequest(/\/test$/),
      button('Start the lab').click(),
    ]);
    expect(request.postDataJSON().only.join(' ')).toMatch(/^(A\d+ ?)+$/);
    await waitFor('.score', '0 / 40 points');
    expect(await page.locator('.part').count()).toBe(1);
    await page.locator('.step-heading a').first().click();
    await page.waitForURL(/assignment=raft-a&section=/);
    expect(await accessibilityProblemsIn(page)).toEqual([]);
    expect(await run('hint raft-a A1')).toContain('Next hint: lab hint raft A1');
  });

  test('the front page has the course, and leads to the assignment that is due first', async () => {
    await open('#/course');
    await waitFor('h1', 'Distributed Systems, spring 2027');
    await waitFor('.next-step', /mapreduce.*Due \w+ 12 Feb 2127/);
    await waitFor('.course-rules', 'Late work loses 10% a day, at most 50%.');
    await waitFor('.lab-list li', /raft-c.*due \w+ 12 Mar 2127.* 0\/50/);
    expect(await page.locator('.lab-list').first().locator('li').count()).toBe(11);
    expect(await accessibilityProblemsIn(page)).toEqual([]);
  });

  test('points add up exactly, and follow a change of the course', async () => {
    await solve('kv-server');
    await open('#/labs/kv-server');
    await waitFor('.notice.success', 'Next: mapreduce');
    await button('Test').waitFor();
    expect(await page.textContent('.score h2')).toBe('100 / 100 points');
    expect(await page.textContent('.results-pane')).not.toMatch(/\.\d{3,}\//);
    writeFileSync(join(root(), 'course.yml'), COURSE.replace(/(name: kv-server.*)100/, '$1150'));
    await waitFor('.score h2', '150 / 150 points');
    await open('#/course');
    await page.locator('li:has([aria-label=done])', { hasText: /kv-server.* 150\/150$/ }).waitFor();
  });

  test('a question shows its label, and the answer that a terminal has given', async () => {
    await solve('twilio-2013');
    const key = await run('explain twilio-2013 --solution');
    const answers = [...key.matchAll(/^(q\d+) [\s\S]*?^ +right +(\S+)/gm)];
    const [, label, right = ''] =
      answers.find(([, , answer]) => /^[a-d]$/.test(answer ?? '')) ?? [];
    await open('#/labs/twilio-2013');
    await waitFor('.notice.success', 'The remaining points are for questions');
    await button('Questions').click();
    const question = page.locator('.quiz-question', { hasText: new RegExp(`^${label} `) });
    const option = (letter: string) => question.getByLabel(new RegExp(`^${letter}\\) `));
    await option(right === 'a' ? 'b' : 'a').check();
    await question.getByText('Check').click();
    await question.getByText('It is not').waitFor();
    const args = answers.map(([, name, answer]) => `${name}=${answer?.toUpperCase()}`);
    await run(`explain twilio-2013 --answer ${args.join(' ')}`);
    await question.getByText('Right, after 2 tries').waitFor();
    expect(await option(right).isChecked()).toBe(true);
  });

  test('an outage is done although a second try has cost points', async () => {
    await waitFor('.notice.success', 'Next: mapreduce');
    await waitFor('.score h2', /^9\d \/ 100 points/);
    await open('#/course');
    await page.locator('li:has([aria-label=done])', { hasText: 'twilio-2013' }).waitFor();
    expect(await run('status twilio-2013')).toMatch(/✓ Part E [\s\S]*Next: lab start mapreduce/);
  });

  test('a tab says that a restarted server has a new address', async () => {
    await server.stop();
    await waitFor('[role=alert]', /has ended.*new address/);
    server = await startServer('--port', new URL(server.url).port);
    await waitFor('[role=alert]', /new address, and this is not the present one/);
    expect(await page.getByRole('alert').count()).toBe(1);
  });
});
