/** The page of `lab steer` as a student uses it: the real command, a browser, and an editor. */
import { once } from 'node:events';
import { appendFileSync, cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { SteeringStep } from '../../grader/lab/steering-script.ts';
import { ROOT, solutionFolder } from '../../grader/os/paths.ts';
import { accessibilityProblemsIn } from '../../grader/testing/accessibility.ts';
import { CHROMIUM, launch, NO_CHROMIUM } from '../../grader/testing/chromium.ts';
import { cutTextsIn, overlapsIn } from '../../grader/testing/overlaps.ts';
import { FIGURE_8 } from '../../grader/testing/steering.ts';
import { DEEP, temporaryFolder } from './shell.ts';

const MARKUP = '<img src=x onerror=alert(1)>';
const GOAL_TEXTS: Readonly<Record<string, string>> = {
  elect: 'is elected by',
  replicate: 'replicates its log to',
  heartbeat: 'exchanges only a heartbeat with',
};

const root = temporaryFolder();
const skipSuffix = CHROMIUM === undefined ? ` (skipped: ${NO_CHROMIUM})` : '';
const workFile = (lab: string, name: string) => join(root(), 'work', lab, name);

function startServer() {
  writeFileSync(join(root(), 'package.json'), '{"name": "faultlab"}');
  cpSync(solutionFolder('payments'), join(root(), 'work', 'payments'), { recursive: true });
  // Raft is not started in this workspace, or the page would grade it all in the background.
  const args = 'steer raft --solution --part C --nodes 5 --no-open'.split(' ');
  const options = { cwd: root(), env: { NO_COLOR: '1' }, reject: false } as const;
  return execa(process.execPath, [join(ROOT, 'bin', 'lab.mjs'), ...args], options);
}

// Order matters: each test depends on the state that the previous one leaves.
describe.skipIf(CHROMIUM === undefined)(`the page of lab steer${skipSuffix}`, DEEP, () => {
  let server: ReturnType<typeof startServer>;
  let browser: Browser;
  let page: Page;
  let url = '';
  const errors: string[] = [];

  beforeAll(async () => {
    server = startServer();
    const exitOutput = server.then(({ stderr }) => [stderr]);
    const [output] = await Promise.race([once(server.stdout, 'data'), exitOutput]);
    url = /http:\S+/.exec(output)?.[0] ?? expect.fail(`no address in: ${output}`);
    browser = await launch();
    page = await browser.newPage({ viewport: { width: 1400, height: 860 } });
    page.setDefaultTimeout(60_000);
    page.on('pageerror', (error) => errors.push(error.message));
  }, DEEP.timeout);

  afterAll(async () => {
    server?.kill();
    await browser?.close();
    expect(errors).toEqual([]);
  });

  const steering = () => page.locator('.steer');
  const button = (name: string) => steering().getByRole('button', { name, exact: true });
  const waitForText = (text: string | RegExp) => steering().getByText(text).first().waitFor();
  const waitForStep = (number: number) =>
    page
      .locator('.steer[aria-busy=false] .steer-result', { hasText: new RegExp(`^${number}\\. `) })
      .waitFor();
  const focusedName = () =>
    page.evaluate<string>('document.activeElement.ariaLabel ?? document.activeElement.textContent');

  async function performStep(step: SteeringStep): Promise<void> {
    if (step.do === 'begin') return button(`${step.operation} on ${step.node}`).click();
    if (step.do === 'crash' || step.do === 'restart')
      return button(`${step.do} ${step.node}`).click();
    if (step.do !== 'reach') return expect.fail(step.do);
    await page.getByLabel('The node', { exact: true }).selectOption({ label: step.node });
    await page.getByLabel('Its goal').selectOption({ label: GOAL_TEXTS[step.goal] });
    for (const node of ['n1', 'n2', 'n3', 'n4', 'n5'].filter((each) => each !== step.node))
      await page
        .getByLabel('Its peers')
        .getByLabel(node)
        .setChecked(step.with?.includes(node) ?? false);
    await button('Do it').click();
  }

  /** Presses Tab until the control of this name has the focus, and then Enter. */
  async function activateByKeyboard(name: string): Promise<void> {
    for (let presses = 0; (await focusedName()) !== name; presses++) {
      expect(presses, `Tab leads to "${name}"`).toBeLessThan(60);
      await page.keyboard.press('Tab');
    }
    await page.keyboard.press('Enter');
  }

  async function expectAccessibleLayout(): Promise<void> {
    for (const [width, colorScheme] of [
      [400, 'dark'],
      [1280, 'light'],
    ] as const) {
      await page.setViewportSize({ width, height: 860 });
      await page.emulateMedia({ colorScheme });
      const findOverflowScript = `[...document.querySelectorAll('html, .page, .steer-main')]
        .filter((each) => each.scrollWidth > each.clientWidth).map((each) => each.className)`;
      expect.soft(await page.evaluate(findOverflowScript), `${width} px`).toEqual([]);
      expect.soft(await accessibilityProblemsIn(page), `${width} px`).toEqual([]);
    }
    expect.soft([...(await cutTextsIn(page)), ...(await overlapsIn(page))]).toEqual([]);
  }

  test('Figure 8 is played from an empty cluster', async () => {
    await page.goto(url);
    for (const [i, step] of FIGURE_8.entries()) {
      await performStep(step);
      await waitForStep(i + 1);
      if (i !== 11) continue;
      await expectAccessibleLayout();
      await steering()
        .locator('.steer-main')
        .evaluate((main) => main.scrollTo(0, 0));
      const goal = await button('Do it').boundingBox();
      expect((goal?.y ?? Infinity) + (goal?.height ?? 0), 'the goal is in sight').toBeLessThan(800);
    }
    await waitForText(/n5 apply \{"index":2,"term":2/);
  });

  test('the same steps break a rule on the planted bug', async () => {
    await page.goto(url.replace('solution=1', 'mutant=commits-old-term-entries'));
    await waitForText('A leader commits by counting only entries of its own term');
    await waitForStep(12);
    await waitForText(/raft\.ts:\d+/);
    await expectAccessibleLayout();
  });

  test('a reply is lost, taken back and saved, with the keyboard alone', async () => {
    await page.goto(url.replace(/#.*/, '#/labs/payments/steer'));
    await waitForText('The nodes stand still');
    const names = ['Begin pay', 'deliver s1 → b1 charge', 'drop b1 → s1 charge reply'];
    for (const [i, name] of names.entries()) {
      await activateByKeyboard(name);
      await waitForStep(i + 1);
    }
    expect(await focusedName()).toMatch(/^Waiting messages/);
    await button('Back').press('Enter');
    await waitForStep(2);
    await activateByKeyboard('duplicate b1 → s1 charge reply');
    await waitForStep(3);
    await page.getByLabel('Branch').press('ArrowUp');
    await waitForText('3. drop b1 → s1 charge reply');
    await page.getByLabel('Keep as a scenario').pressSequentially('a lost reply\n');
    await waitForText('Saved as M1 in work/payments/my.scenarios.ts');
    expect(readFileSync(workFile('payments', 'my.scenarios.ts'), 'utf8')).toContain(
      "{ do: 'drop', from: 'b1', to: 's1', message: 'charge.reply' }",
    );
    await expectAccessibleLayout();
  });

  test('"Saved" is said only of the steps that were saved', async () => {
    await page.getByLabel('Branch').press('ArrowDown');
    await waitForText('3. duplicate b1 → s1 charge reply');
    expect(await steering().getByText('Saved as M1').count()).toBe(0);
    await page.getByLabel('Branch').press('ArrowUp');
    await waitForText('Saved as M1');
  });

  test('a saved file is played again, and its text stays text', async () => {
    const file = workFile('payments', 'payments.ts');
    const source = readFileSync(file, 'utf8');
    writeFileSync(file, 'export const = ;');
    await waitForText('payments.ts');
    writeFileSync(file, source.replace(/function pay\(.*\{/, `$& throw new Error('${MARKUP}');`));
    await waitForText(MARKUP);
    expect(await steering().locator('img').count()).toBe(0);
    writeFileSync(file, source);
    await steering().getByText(MARKUP).first().waitFor({ state: 'detached' });
    await waitForStep(3);
  });

  test('a move is not lost when a file is saved during it', async () => {
    // The move's request gets no reply, so only the run after the save can reach step 2.
    await page.route('**/play', () => {}, { times: 1 });
    await Promise.all([page.waitForRequest('**/play'), button('Back').click()]);
    appendFileSync(workFile('payments', 'payments.ts'), '// saved\n');
    await waitForStep(2);
  });

  test('an endless loop is reported, and no test competes with it', async () => {
    const file = workFile('payments', 'payments.ts');
    const source = readFileSync(file, 'utf8');
    const requests: string[] = [];
    page.on('request', (request) => requests.push(request.url()));
    writeFileSync(file, source.replace(/function pay\(.*\{/, '$& while (payment);'));
    await waitForText('Your code is still running');
    // Detecting an endless loop takes a second of CPU time: much longer on a busy machine.
    await steering().getByText('Code must return').first().waitFor({ timeout: 200_000 });
    writeFileSync(file, source);
    await button('Begin pay').waitFor();
    expect(requests.filter((each) => each.endsWith('/test'))).toEqual([]);
    await page.getByRole('link', { name: 'Back to the lab' }).click();
    await page.getByText('100 / 100 points').waitFor({ timeout: 200_000 });
  });

  test('steering begins at an event of a run', async () => {
    await page.goto(url.replace(/#.*/, '#/labs/payments/run?scenario=A2&seed=1&at=0'));
    await page.getByRole('link', { name: 'Steer from this event' }).click();
    await waitForText('A2 with seed 1, from 0.000 s');
    await button('End all faults, and check the contract').click();
    await waitForText('Passed: ');
  });
});
