/** `lab open` as a student uses it: the real command, a browser, and files saved in an editor. */
import { once } from 'node:events';
import { cpSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { ROOT, solutionFolder } from '../../grader/os/paths.ts';
import { openBackend } from '../../grader/servers/backend.ts';
import { accessibilityProblemsIn } from '../../grader/testing/accessibility.ts';
import { CHROMIUM, launch, NO_CHROMIUM } from '../../grader/testing/chromium.ts';
import { overlapsIn } from '../../grader/testing/overlaps.ts';
import { LONG, lab, temporaryFolder } from './shell.ts';

const MARKUP = '<img src=x onerror=alert(1)>';
const WAIT_MS = 100_000;

const root = temporaryFolder();
const skipSuffix = CHROMIUM === undefined ? ` (skipped: ${NO_CHROMIUM})` : '';
const hasEtcd = await openBackend('etcd', 'local').then(
  () => true,
  () => false,
);

function startServer() {
  writeFileSync(join(root(), 'package.json'), '{"name": "faultlab"}');
  const args = [join(ROOT, 'bin', 'lab.mjs'), 'open', '--no-open'];
  return execa(process.execPath, args, { cwd: root(), env: { NO_COLOR: '1' }, reject: false });
}

const readJson = (...path: string[]) => JSON.parse(readFileSync(join(root(), ...path), 'utf8'));
const readAnswer = () => readFileSync(join(root(), 'notes', 'payments-answer.md'), 'utf8');
const save = (text: string) => writeFileSync(join(root(), 'work', 'payments', 'payments.ts'), text);
const solution = readFileSync(join(solutionFolder('payments'), 'payments.ts'), 'utf8');

// Order matters: each test depends on the state that the previous one leaves.
describe.skipIf(CHROMIUM === undefined)(`lab open${skipSuffix}`, LONG, () => {
  let server: ReturnType<typeof startServer>;
  let browser: Browser;
  let page: Page;
  let url = '';
  const problems: string[] = [];

  beforeAll(async () => {
    server = startServer();
    const [output] = await Promise.race([
      once(server.stdout, 'data'),
      server.then(({ stderr }) => [stderr]),
    ]);
    url = /http:[^#]+/.exec(output)?.[0] ?? expect.fail(`no address in: ${output}`);
    browser = await launch();
    page = await browser.newPage({ viewport: { width: 1400, height: 860 } });
    page.setDefaultTimeout(WAIT_MS);
    page.on('pageerror', (error) => problems.push(error.message));
    page.on('request', (request) => request.url().startsWith(url) || problems.push(request.url()));
  }, LONG.timeout);

  afterAll(async () => {
    server?.kill();
    await browser?.close();
    expect(problems).toEqual([]);
  });

  const button = (name: string) => page.getByRole('button', { name, exact: true });
  const link = (name: string) => page.getByRole('link', { name, exact: true });
  const waitForText = (text: string | RegExp) =>
    page.getByText(text).filter({ visible: true }).first().waitFor();

  /** Checks a narrow dark viewport, with `pane` open, and then a wide light one. */
  async function expectAccessibleLayout(pane?: string) {
    for (const [width, colorScheme] of [
      [400, 'dark'],
      [1400, 'light'],
    ] as const) {
      await page.setViewportSize({ width, height: 860 });
      await page.emulateMedia({ colorScheme });
      if (pane !== undefined && width === 400) await button(pane).click();
      const findOverflowScript = `[...document.querySelectorAll('html, .page, .scroll-pane, .results-body')]
        .filter((each) => each.scrollWidth > each.clientWidth).map((each) => each.className)`;
      expect.soft(await page.evaluate(findOverflowScript), `${width} px`).toEqual([]);
      expect.soft(await overlapsIn(page), `${width} px`).toEqual([]);
      expect.soft(await accessibilityProblemsIn(page), `${width} px`).toEqual([]);
    }
  }

  /** Presses Tab until a control with this text has the focus, and then Enter. */
  async function activateByKeyboard(text: string) {
    for (let presses = 0; presses < 20; presses++) {
      await page.keyboard.press('Tab');
      if ((await page.evaluate('document.activeElement.textContent')) === text)
        return page.keyboard.press('Enter');
    }
    expect.fail(`Tab does not lead to "${text}"`);
  }

  test('a track is followed, also in the terminal', async () => {
    await page.goto(url);
    await Promise.all([page.waitForResponse(/api\/track/), page.getByLabel('weekend').check()]);
    await waitForText('Track weekend');
    expect(await page.locator('.lab-list li').count()).toBe(5);
    expect(readJson('.lab', 'state.json').track).toBe('weekend');
    await expectAccessibleLayout();
  });

  test('the keyboard alone starts a lab, reads a hint and opens the failing run', async () => {
    await page.reload();
    await page.waitForSelector('.course:focus');
    await activateByKeyboard('Open the lab');
    await page.waitForSelector('.handout:focus');
    await activateByKeyboard('Skip to the results');
    await page.waitForSelector('.results-pane:focus');
    await activateByKeyboard('Start the lab');
    await waitForText("pay is still the skeleton's");
    await activateByKeyboard('Hint');
    await waitForText('Hint 1 of 3');
    expect(await lab('hint', { cwd: root() })).toContain('Hint 2 of 3');
    await expectAccessibleLayout('Results');
    await link('View the run').press('Enter');
    await page.waitForSelector('.row.fail.chosen');
    await page.keyboard.press('ArrowUp');
    await waitForText(/^event #\d+$/);
    await expectAccessibleLayout();
    await activateByKeyboard('← Back to the lab');
    await waitForText('Hint 1 of 3');
  });

  test('a figure of the handout opens as a run, which plays to its end', async () => {
    await page.locator('.playable[href$="lost-reply"]').click();
    await waitForText('this run of a program with a bug');
    await button('play').click();
    await page.waitForSelector('.row.fail.chosen');
    await expectAccessibleLayout();
    await link('← Back to the lab').click();
  });

  test('code that does not build is shown with its line, as text', async () => {
    save(`export const pay = ${MARKUP};`);
    await waitForText('payments.ts:1:');
    await waitForText('– / 100 points');
    expect(await page.getByRole('alert').textContent()).toContain(MARKUP);
    expect(await page.locator('img[src=x]').count()).toBe(0);
  });

  test('what a submission throws stays text, in the results and in the run', async () => {
    save(solution.replace('const key =', `throw new Error('${MARKUP}');\nconst key =`));
    await page.locator('.scenario-details', { hasText: MARKUP }).waitFor();
    await link('View the run').click();
    await page.locator('.finding', { hasText: MARKUP }).waitFor();
    expect(await page.locator('img[src=x]').count()).toBe(0);
  });

  test('the server goes on while it replays an endless loop', async () => {
    save(solution.replace('const key =', 'while (true);\nconst key ='));
    await waitForText('Replaying on your new code…');
    expect((await fetch(`${url}api/progress`)).status).toBe(200);
  });

  test('a save replays the open run, and goes on to the next failure', async () => {
    save(solution.replace('{ ...payment, key }', '{ ...payment, key: crypto.randomUUID() }'));
    await waitForText('No rule was broken in this run.');
    await page.goBack();
    await page.waitForSelector('[data-scenario="A3"] .broken-rule');
    await waitForText('40 / 100 points');
    await button('Test').waitFor();
  });

  test('an imported file that grading leaves out is named', async () => {
    writeFileSync(join(root(), 'work', 'payments', 'my log.ts'), 'export const log = 1;');
    save(`export * from './my log.ts';\n${solution}`);
    await waitForText('Grading leaves out 1 imported file');
    await waitForText(/^my log.ts: /);
    await expectAccessibleLayout('Results');
  });

  test('a solved lab has its points, and leads on', async () => {
    save(solution);
    await page.getByText('1 imported file').waitFor({ state: 'detached' });
    await waitForText('All scenarios pass.');
    await button('Test').waitFor();
    expect(readJson('.lab', 'state.json').labs.payments.best.lab).toBe(100);
    await link('A key-value server and a lock').click();
    await waitForText('You have not started this lab');
  });

  test('a mended bug becomes a note, which is checked, played and saved over nothing', async () => {
    await page.goto(`${url}#/labs/payments`);
    await button('Notes').click();
    await page.locator('li', { hasText: 'mended A3' }).getByRole('button').click();
    const [editor, file] = [page.locator('textarea'), join(root(), 'notes', 'payments-a3.md')];
    const text = (await editor.inputValue()).replaceAll('[…]', `${MARKUP} #5 happened before #4.`);
    let saves = 0;
    page.on('request', (request) => request.url().endsWith('notes/write') && saves++);
    await editor.fill(text);
    await waitForText('no, #5 happened after #4');
    await expect.poll(() => readFileSync(file, 'utf8')).toBe(text);
    await expectAccessibleLayout();
    await button('Play the run that failed').click();
    await page.waitForSelector('.row.fail');
    await button('← Back to the note').click();
    expect(saves).toBe(1);
    writeFileSync(file, 'from an editor');
    await editor.pressSequentially('!');
    await waitForText('This note has been changed elsewhere');
    expect(readFileSync(file, 'utf8')).toBe('from an editor');
    await page.goto(`${url}#/labs/kv-server`);
  });

  test('questions are answered, and a malformed answer is no try', async () => {
    await lab('start kv-server', { cwd: root() });
    for (const file of ['server.ts', 'client.ts', 'lock.ts', 'lease.ts', 'storage.ts'])
      cpSync(join(solutionFolder('kv-server'), file), join(root(), 'work', 'kv-server', file));
    await page.reload();
    await button('Stop').click();
    await button('Test').waitFor();
    await button('Questions').click();
    const freeTextQuestion = page
      .locator('.quiz-question', { has: page.getByRole('textbox') })
      .first();
    await freeTextQuestion.getByRole('textbox').fill('no idea');
    await page.keyboard.press('Enter');
    await waitForText('"no idea" does not count as a try');
    const choice = page.locator('.quiz-question', { has: page.getByRole('radio') }).first();
    let tries = 0;
    for (const option of await choice.getByRole('radio').all()) {
      await option.check();
      await Promise.all([page.waitForResponse(/answers/), choice.getByText('Check').click()]);
      const optionText = (await option.locator('..').textContent())?.replace(/^\w\) /, '');
      const verdict = choice.getByRole('status');
      await verdict
        .filter({ hasText: 'Right, ' })
        .or(verdict.filter({ hasText: `“${optionText}”` }))
        .waitFor();
      tries++;
      if ((await verdict.textContent())?.startsWith('Right')) break;
    }
    await waitForText(/^1 of \d+ right/);
    const { answers } = readJson('work', 'kv-server', 'explain.json');
    expect(Object.values(answers)).toEqual([
      { fingerprint: expect.any(String), tries: ['a', 'b', 'c', 'd'].slice(0, tries) },
    ]);
    await expectAccessibleLayout('Results');
  });

  test('an event that a question names opens in its run', async () => {
    const event = page.locator('.quiz-question legend a').last();
    const number = await event.textContent();
    await event.click();
    await waitForText(`event ${number}`);
    await page.keyboard.press('/');
    await page.keyboard.type('#7');
    await waitForText(/^event #7$/);
  });

  test('the closing question shows its points only after the learner has written', async () => {
    await page.goto(`${url}#/labs/payments`);
    await link('the closing question').click();
    await page.getByRole('textbox', { name: 'Your answer' }).pressSequentially(MARKUP);
    await expect.poll(readAnswer, { timeout: WAIT_MS }).toContain(`${MARKUP} […]`);
    expect(await page.locator('.answer').getByRole('checkbox').count()).toBe(0);
    await button('Compare with a good answer').click();
    await page.getByRole('checkbox', { name: 'A timeout does not say' }).check();
    await expect.poll(readAnswer, { timeout: WAIT_MS }).toContain('ticked: 1\n');
    await expectAccessibleLayout();
  });

  test('a point that is missing leads to its run', async () => {
    expect(await page.locator('.answer a', { hasText: 'Partial failure' }).count()).toBe(0);
    await link('Watch A3').click();
    await page.waitForSelector('.run-frame .row');
  });

  test('an outage shows its chart', async () => {
    await page.goto(`${url}#/labs/twilio-2013`);
    await button('Start the lab').click();
    await page.locator('.scenario-details .measured').waitFor();
    await expectAccessibleLayout('Results');
  });

  test('the search leads to a section of the manual', async () => {
    await page.keyboard.press('Control+k');
    await page.getByRole('dialog').getByRole('textbox').fill('leases fencing');
    await page.locator('dialog li').first().waitFor();
    await expectAccessibleLayout();
    await page.keyboard.press('Enter');
    const heading = page.locator('.manual h2', { hasText: 'Leases and fencing' });
    expect((await heading.boundingBox())?.y).toBeLessThan(100);
    await expectAccessibleLayout();
  });

  test.skipIf(!hasEtcd)(
    'the table of a real cluster follows a fault (needs a local etcd)',
    async () => {
      const options = { cwd: root(), env: { FAULTLAB_BACKEND: 'local' } };
      onTestFinished(async () => void (await lab('down', options)));
      await link('Labs').click();
      await lab('up etcd --healthy', options);
      await page.getByRole('cell', { name: 'leader' }).waitFor();
      await lab('shell etcd n2 kill', options);
      await page.getByRole('row', { name: /^n2 down/ }).waitFor();
      await expectAccessibleLayout();
      await lab('down', options);
      await waitForText('The cluster of etcd has ended');
    },
  );

  test('a save while the page is not connected is tested once it is', async () => {
    await page.goto(`${url}#/labs/payments`);
    await waitForText('All scenarios pass.');
    await page.route('**/sources', (route) => route.abort());
    await waitForText('The server of this page has ended');
    await waitForText('– / 100 points');
    save(solution.replace('const key =', "throw new Error('saved offline');\nconst key ="));
    await page.unroute('**/sources');
    await waitForText('saved offline');
    save(solution);
  });

  test('seven tabs all learn of a save in a folder that was replaced', async () => {
    await waitForText('All scenarios pass.');
    const context = await browser.newContext();
    onTestFinished(() => context.close());
    context.setDefaultTimeout(WAIT_MS);
    const tabs = await Promise.all(Array.from({ length: 6 }, () => context.newPage()));
    const allShow = (text: string) =>
      Promise.all([page, ...tabs].map((tab) => tab.locator('.score', { hasText: text }).waitFor()));
    const folder = join(root(), 'work', 'payments');
    renameSync(folder, `${folder}.old`);
    cpSync(`${folder}.old`, folder, { recursive: true });
    save(`${solution} = =`);
    for (const tab of tabs) await tab.goto(`${url}#/labs/payments`);
    await allShow('The code does not build');
    let testCount = 0;
    context.on('request', (request) => void (request.url().endsWith('/test') && testCount++));
    save(solution);
    await allShow('100 / 100 points');
    await allShow('scenarios passed');
    // The tabs of one browser share a test.
    expect(testCount).toBe(1);
    await tabs[0]?.close();
    save(`${solution} = =`);
    await tabs[1]?.locator('.score', { hasText: 'The code does not build' }).waitFor();
    await context.close();
    save(solution);
  });

  test('Ctrl-C ends the server, and the page says so', async () => {
    await page.goto(`${url}#/labs/payments`);
    await waitForText('All scenarios pass.');
    server.kill('SIGINT');
    expect(await server).toMatchObject({ exitCode: 0, stderr: '' });
    await waitForText('The server of this page has ended');
  });
});
