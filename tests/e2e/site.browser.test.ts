/** Builds a site with `lab site`, serves it from a static host, and uses it as a student would. */
import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { unzipSync, zipSync } from 'fflate';
import type { Browser, BrowserContext, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { ROOT, solutionFolder } from '../../grader/os/paths.ts';
import type { AnswersFile } from '../../grader/questions/answers.ts';
import { accessibilityProblemsIn } from '../../grader/testing/accessibility.ts';
import { CHROMIUM, launch, NO_CHROMIUM } from '../../grader/testing/chromium.ts';
import { click, testInOtherBrowsers, waitFor } from '../../grader/testing/other-browsers.ts';
import {
  hostFiles,
  readFilesRecursively,
  type StaticHost,
} from '../../grader/testing/static-host.ts';
import { LONG, lab, temporaryFolder } from './shell.ts';

const WAIT_MS = 200_000;
const SECRET = 'a scenario that students must not see';

const skipSuffix = CHROMIUM === undefined ? ` (skipped: ${NO_CHROMIUM})` : '';
const instructorFolder = temporaryFolder();
const studentFolder = temporaryFolder();
const solutionOf = (slug: string, name: string) =>
  readFileSync(join(solutionFolder(slug), name), 'utf8');

function write(path: string, contents: string | Uint8Array): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, contents);
}

/** A workspace with a lab of the instructor's own, which has a hidden part and a solution. */
function writeCourse(root: string): void {
  const echo = join(root, 'labs', 'echo');
  write(join(root, 'package.json'), '{"name": "faultlab"}');
  cpSync(join(ROOT, 'grader', 'testdata', 'echo', 'skeleton'), join(echo, 'skeleton'), {
    recursive: true,
  });
  const definition = readFileSync(join(ROOT, 'grader', 'testdata', 'echo', 'lab.ts'), 'utf8');
  const definitionWithHiddenPart = definition.replace(/ {2}\],\n\}\);\n$/, '...hidden]});');
  write(join(echo, 'lab.ts'), `import hidden from './hidden.ts';\n${definitionWithHiddenPart}`);
  const scenario = `{ id: 'H1', title: '${SECRET}', points: 1, nodes: 1, hint: 'why?', run() {} }`;
  write(
    join(echo, 'hidden.ts'),
    `export default [{ id: 'H', title: '${SECRET}', scenarios: [${scenario}] }];`,
  );
  write(
    join(echo, 'README.md'),
    '# Echo\n\n[Parts](hidden.ts), [answer](../../solutions/echo/echo.ts)\n',
  );
  write(join(root, 'solutions', 'echo', 'echo.ts'), `export default '${SECRET}';`);
}

// Order matters: each test depends on the state that the previous one leaves.
describe('lab site', LONG, () => {
  let site: Map<string, Buffer>;

  beforeAll(async () => {
    const cwd = instructorFolder();
    writeCourse(cwd);
    write(join(cwd, 'site', '.faultlab-site'), '');
    write(join(cwd, 'site', 'CNAME'), 'course.example');
    write(join(cwd, 'site', 'content', 'labs', 'withdrawn.json'), '{}');
    const labs = 'echo,kv-server,payments,raft,kv-raft,postgres-lag,tla-lock,twilio-2013';
    await lab(`site site --labs ${labs}`, { cwd });
    site = readFilesRecursively(join(cwd, 'site'));
  }, LONG.timeout);

  test('replaces an earlier site, and keeps what is not part of it', () => {
    expect(site.has('CNAME')).toBe(true);
    expect(site.has('content/labs/withdrawn.json')).toBe(false);
  });

  test('has no hidden part and no solution', async () => {
    await lab('start echo', { cwd: instructorFolder() });
    expect(await lab('test echo H', { cwd: instructorFolder() })).toContain(SECRET);
    const filesWith = (text: string) =>
      [...site.keys()].filter((name) => site.get(name)?.includes(text));
    expect(filesWith('a text comes back while other nodes are cut off')).toContain(
      'grader/lab-echo.js',
    );
    expect(filesWith(SECRET)).toEqual([]);
    expect(filesWith('The key names the payment, not the attempt, so it')).toEqual([]);
    expect(filesWith(instructorFolder())).toEqual([]);
  });

  testInOtherBrowsers('the first lab is solved', async (openTab) => {
    const host = await hostFiles(site);
    onTestFinished(host.close);
    const tab = await openTab(host.url);
    await tab.goto(host.url);
    await click(tab, 'a', 'View the run');
    await waitFor(tab, '.row.fail.chosen');
    await click(tab, 'a', 'Back to the lab');
    await waitFor(tab, '.workbench:not([inert]) .cm-content');
    await tab.evaluate(`(() => {
      const editor = document.querySelector('.cm-content');
      const press = (key) => editor.dispatchEvent(new KeyboardEvent('keydown', { key, ctrlKey: true }));
      editor.focus();
      press('a');
      document.execCommand('insertText', false, ${JSON.stringify(solutionOf('payments', 'payments.ts'))});
      setTimeout(() => press('s'), 100);
    })()`);
    await waitFor(tab, '.score h2', '100 / 100 points');
  });

  describe.skipIf(skipSuffix)(`in a browser${skipSuffix}`, () => {
    let browser: Browser;
    let context: BrowserContext;
    let page: Page;
    let host: StaticHost;
    let downloadedZip: { name: string; mimeType: string; buffer: Buffer };
    const problems: string[] = [];

    beforeAll(async () => {
      host = await hostFiles(site);
      browser = await launch();
      context = await browser.newContext({ viewport: { width: 1400, height: 860 } });
      context.setDefaultTimeout(WAIT_MS);
      context.on('weberror', (error) => problems.push(error.error().message));
      context.on(
        'request',
        (request) => request.url().includes(new URL(host.url).host) || problems.push(request.url()),
      );
      page = await context.newPage();
    }, LONG.timeout);

    afterAll(async () => {
      await browser?.close();
      host?.close();
      expect(problems).toEqual([]);
    });

    const button = (name: string) => page.getByRole('button', { name, exact: true });
    const waitForText = (text: string | RegExp, targetPage = page) =>
      targetPage.getByText(text).filter({ visible: true }).first().waitFor();
    const openLab = (slug: string) => page.goto(`${host.url}#/labs/${slug}`);

    /** Replaces the text of a file in the editor, and asks for a test. */
    async function save(name: string, text: string): Promise<void> {
      await button(name).click();
      await page.getByRole('textbox', { name }).press('ControlOrMeta+a');
      await page.keyboard.insertText(text);
      await page.keyboard.press('ControlOrMeta+s');
    }

    /** Presses a button of the editor that asks for a name, or for a confirmation. */
    async function pressAndAnswer(name: string, answer?: string): Promise<void> {
      page.once('dialog', (dialog) => dialog.accept(answer));
      await button(name).click();
    }
    const waitForCursorAt = (file: string, line: number | string | undefined) =>
      page.waitForSelector(
        `.cm-focused:has([aria-label="${file}"]) .cm-activeLineGutter:text-is("${line}")`,
      );

    const payments = solutionOf('payments', 'payments.ts');
    const lineOf = (text: string) =>
      1 + payments.split('\n').findIndex((line) => line.includes(text));

    test('the front page is the first lab, which is tested without any compiler', async () => {
      await page.goto(host.url);
      await page.waitForSelector('[data-scenario="A1"] .broken-rule');
      await button('Hint').dblclick();
      await waitForText('Hint 1 of 3');
      expect(await page.locator('.hint').count()).toBe(1);
      const overhangOf = async (selector: string) => {
        const { y = 0, height = 0 } = (await page.locator(selector).last().boundingBox()) ?? {};
        return y + height - (page.viewportSize()?.height ?? 0);
      };
      await expect.poll(() => overhangOf('.hint'), { timeout: WAIT_MS }).toBeLessThanOrEqual(0);
      expect(await accessibilityProblemsIn(page)).toEqual([]);
      expect(host.servedPaths.filter((path) => /^site\/[^/]+$/.test(path))).toEqual([
        'site/outline.json',
      ]);
    });

    test('the last hint has leads, and the run has the path to the same line', async () => {
      await save(
        'payments.ts',
        payments.replace('if (!(error instanceof RpcError)) throw', 'throw'),
      );
      const details = page.locator('[data-scenario="A2"]');
      await details.locator('.broken-rule', { hasText: /./ }).waitFor();
      await page.locator('.score h2', { hasText: /^[1-9]/ }).waitFor();
      const hintButton = details.getByRole('button', { name: /hint/i });
      while ((await hintButton.textContent()) !== 'No more hints') await hintButton.press('Enter');
      const line = lineOf('instanceof RpcError');
      await details
        .locator('.hint pre', { hasText: `payments.ts:${line}  throw error;` })
        .waitFor();
      await details.getByRole('link', { name: 'View the run' }).click();
      await page.locator('.row', { hasText: 'times out' }).last().click();
      await page.locator('.source .ran', { hasText: 'throw error;' }).waitFor();
      await page.getByRole('link', { name: 'Back to the lab' }).click();
    });

    test('a syntax error is named by its line, and a type error is marked', async () => {
      await save('payments.ts', payments.replace('const key =', 'const key = = '));
      await waitForText(`payments.ts:${lineOf('const key =')}:`);
      await page.keyboard.insertText(' ');
      await waitForText('Before your last edit, the code did not build');
      await save('payments.ts', payments.replace("BANK, 'charge'", "BANK, 'chrage'"));
      await page.locator('.cm-lintRange-error', { hasText: 'chrage' }).waitFor();
    });

    test('the editor says what the error is, and has no trap or finding of axe', async () => {
      await waitForText(/^Line \d+: .*chrage/);
      await page.keyboard.press('Escape');
      await page.keyboard.press('Tab');
      expect(await page.locator(':focus').textContent()).toBe('Download');
      const heightOf = async () => (await page.locator('.code-pane').boundingBox())?.height ?? 0;
      const initialHeight = await heightOf();
      await page.getByRole('separator', { name: 'Height of the editor' }).press('ArrowDown');
      await expect.poll(heightOf, { timeout: WAIT_MS }).toBeGreaterThan(initialHeight);
      expect(await accessibilityProblemsIn(page)).toEqual([]);
    });

    test('an endless loop is named by its line, and the page goes on', async () => {
      await save('payments.ts', payments.replace('return await shop', 'void key; // '));
      const line = lineOf('while (true)');
      await waitForText(`did not return, and was at payments.ts:${line}:`);
      await button('ledger.ts').click();
      await page.getByRole('button', { name: new RegExp(`^payments\\.ts:${line}:`) }).click();
      await page.waitForSelector(`.cm-focused .cm-activeLineGutter:text-is("${line}")`);
    });

    test('a failure is shown as a run', async () => {
      await save(
        'payments.ts',
        payments.replace('...payment, key }', '...payment, key: crypto.randomUUID() }'),
      );
      await waitForText('40 / 100 points');
      await page.waitForSelector('[data-scenario="A3"] .broken-rule');
      await button('Test').waitFor();
      await page.getByRole('link', { name: 'View the run' }).click();
      await page.waitForSelector('.row.fail.chosen');
      await page.locator('.row.send', { hasText: 's1 → b1' }).first().click();
      const source = page.locator('.event').getByRole('button', { name: /^payments\.ts:/ });
      const [, line] = ((await source.textContent()) ?? '').split(':');
      await source.click();
      await page.waitForSelector(`.cm-focused .cm-activeLineGutter:text-is("${line}")`);
    });

    test('a lost reply is played by hand, and kept as a scenario that catches the bug', async () => {
      await page.getByRole('link', { name: 'Steer', exact: true }).click();
      for (const name of ['Begin pay', 'deliver s1 → b1 charge', 'drop b1 → s1 charge reply'])
        await button(name).click();
      await waitForText('3. drop b1 → s1 charge reply');
      await page.getByLabel('Keep as a scenario').pressSequentially('a lost reply\n');
      await waitForText('Saved as M1 in my.scenarios.ts');
      await openLab('payments');
      await button('my.scenarios.ts').waitFor();
      await button('Test').click();
      await page.locator('[data-scenario="M1"]').getByText('a lost reply').click();
      await page.waitForSelector('[data-scenario="M1"] .broken-rule');
    });

    test('the first lab is solved, and is there in another tab', async () => {
      await save('payments.ts', payments);
      await waitForText('All scenarios pass.');
      const secondTab = await context.newPage();
      await secondTab.goto(host.url);
      await waitForText('100 / 100 points', secondTab);
      await page.bringToFront();
      await page.getByRole('textbox', { name: 'payments.ts' }).press('ControlOrMeta+Home');
      await page.keyboard.insertText('// from the first tab\n');
      await waitForText('// from the first tab', secondTab);
      await waitForText('– / 100 points', secondTab);
      await waitForText('Edited since the last test', secondTab);
      await page.keyboard.press('ControlOrMeta+s');
      await waitForText('100 / 100 points', secondTab);
      await secondTab.close();
    });

    test('a mended bug becomes a note with both runs, which survives a reload', async () => {
      await button('Notes').click();
      await page.locator('li', { hasText: 'mended A3' }).getByRole('button').click();
      const editor = page.getByRole('textbox', { name: 'notes/payments-a3.md' });
      await editor.fill((await editor.inputValue()).replaceAll('[…]', '#4 happened before #5.'));
      await page.reload();
      await waitForText(/^Saved as .*: finished$/);
      await waitForText(/^✓ line \d+: #4 happened before #5/);
      await button('Play the run that passed').click();
      await waitForText('No rule was broken in this run.');
      await openLab('payments');
      await waitForText('All scenarios pass.');
    });

    test('a file is added, and its type error is named while another is open', async () => {
      await pressAndAnswer('Add a file', 'notes.ts');
      await save('notes.ts', 'export const count: number = "one";');
      await button('payments.ts').click();
      await waitForText(/^notes.ts, line 1: Type 'string'/);
      await waitForText('All scenarios pass.');
    });

    test('a file that is added to a fresh lab gets the focus, and its error is shown', async () => {
      await page.getByRole('link', { name: 'A key-value server and a lock', exact: true }).click();
      await button('lock.ts').waitFor();
      await pressAndAnswer('Add a file', 'wrnog.ts');
      await waitForCursorAt('wrnog.ts', 1);
      await page.keyboard.insertText('export const size: number = "large";');
      await waitForText(/^Line 1: Type 'string'/);
    });

    test('an added file is renamed with its text, but never over another, and is removed', async () => {
      await pressAndAnswer('Rename', 'Lock.ts');
      await waitForText('There is already a file lock.ts.');
      await pressAndAnswer('Rename', 'right.ts');
      await waitForCursorAt('right.ts', 1);
      await button('server.ts').click();
      await waitForText(/^right.ts, line 1: Type 'string'/);
      expect(await button('Remove').count()).toBe(0);
      await button('right.ts').click();
      await pressAndAnswer('Remove');
      await waitForCursorAt('server.ts', 1);
      expect(await page.locator('.editor-problem').textContent()).toBe('');
      expect(await page.evaluate('Object.keys(localStorage).join()')).not.toContain('kv-server/');
    });

    test('part A of kv-server is solved', async () => {
      await save('server.ts', solutionOf('kv-server', 'server.ts'));
      await waitForText(/client\.ts:\d+: Client\.\w+ is still the skeleton's/);
      for (const name of ['client.ts', 'storage.ts'])
        await save(name, solutionOf('kv-server', name));
      await page.locator('.part h3', { hasText: /A server\s*15\/15$/ }).waitFor();
    });

    test('a question is answered', async () => {
      await button('Questions').click();
      const question = page.locator('.quiz-question', { has: page.getByRole('radio') }).first();
      await question.getByRole('radio').first().check();
      await question.getByText('Check').click();
      await question.getByRole('status').filter({ hasText: /\w/ }).waitFor();
    });

    test('a download without a connection gets the same points from lab test, and has the answer', async () => {
      await context.setOffline(true);
      onTestFinished(() => context.setOffline(false));
      const [download] = await Promise.all([
        page.waitForEvent('download'),
        button('Download').click(),
      ]);
      downloadedZip = {
        name: 'work.zip',
        mimeType: '',
        buffer: readFileSync(await download.path()),
      };
      const cwd = studentFolder();
      write(join(cwd, 'package.json'), '{"name": "faultlab"}');
      for (const [name, contents] of Object.entries(unzipSync(downloadedZip.buffer)))
        write(join(cwd, name), contents);
      expect(await lab('test payments --verbose', { cwd })).toMatch(/a lost reply.*100\/100/s);
      expect(await lab('explain payments A3 --write', { cwd })).toContain('a3.md: finished');
      await lab('test kv-server A', { cwd });
      expect(existsSync(join(cwd, 'work', 'kv-server', 'explain.json'))).toBe(true);
    });

    test('starting over removes only what it names, and the download brings all back', async () => {
      const startOver = async (...also: string[]) => {
        await button('Start over').click();
        for (const text of also) await page.getByLabel(text).check();
        expect(await accessibilityProblemsIn(page)).toEqual([]);
        await button('Remove my code').click();
        await waitForText(/^0 \/ 100 points/);
      };
      await openLab('payments');
      await startOver();
      expect(await page.locator('.file-tabs').textContent()).toMatch(/^(?!.*notes).*my\.scenarios/);
      await waitForText('Hint 1 of 3');
      await startOver('my own scenarios', 'my points');
      await button('my.scenarios.ts').waitFor({ state: 'detached' });
      await button('Hint').waitFor();

      await button('Load').click();
      await page.getByLabel('A download').setInputFiles(downloadedZip);
      await waitForText(/^This has your work on .*payments/);
      await button('Load it').click();
      await waitForText('All scenarios pass.');
      await waitForText('// from the first tab');
      await page.locator('[data-scenario="M1"]').waitFor();
      await page.locator('[data-scenario="A1"] .list-row').click();
      await waitForText('Hint 1 of 3');
    });

    test('a download replaces no file with its old skeleton, and an edited one only if asked', async () => {
      const path = 'site/labs/kv-server.json';
      const original = site.get(path) as Buffer;
      onTestFinished(() => void site.set(path, original));
      const rebuilt = JSON.parse(String(original));
      rebuilt.skeleton['lock.ts'] += '// A later skeleton.\n';
      site.set(path, Buffer.from(JSON.stringify(rebuilt)));
      const otherComputer = await browser.newContext();
      onTestFinished(() => otherComputer.close());
      otherComputer.setDefaultTimeout(WAIT_MS);
      const tab = await otherComputer.newPage();
      const keyOf = (name: string) => `localStorage['faultlab /course/ work/kv-server/${name}']`;
      const storedTexts = () => tab.evaluate(`[${keyOf('lock.ts')}, ${keyOf('server.ts')}]`);
      const load = async (buffer: Buffer, ...replaced: string[]) => {
        await tab.getByRole('button', { name: 'Load', exact: true }).click();
        await tab.getByLabel('A download').setInputFiles({ ...downloadedZip, buffer });
        await waitForText('This has your work', tab);
        const offered = await tab.locator('dialog fieldset label').allTextContents();
        for (const name of replaced) await tab.getByLabel(name).check();
        await tab.getByRole('button', { name: 'Load it' }).click();
        await tab.locator('.work-dialog').waitFor({ state: 'detached' });
        return offered.map((text) => text.split('/').at(-1));
      };
      await tab.goto(`${host.url}#/labs/payments`);
      await tab.evaluate(`${keyOf('lock.ts')} = ${keyOf('server.ts')} = '// mine'`);
      expect(await load(downloadedZip.buffer, 'server.ts')).toEqual(['server.ts']);
      const expected = ['// mine', solutionOf('kv-server', 'server.ts')];
      expect(await storedTexts()).toEqual(expected);
      // A download of 1.0.0, like a workspace, does not say which files were untouched.
      const { 'faultlab-progress.json': _, ...work } = unzipSync(downloadedZip.buffer);
      expect(await load(Buffer.from(zipSync(work)))).toEqual(['lock.ts']);
      expect(await storedTexts()).toEqual(expected);
    });

    test('a lab is built on the student’s own earlier one', async () => {
      await openLab('kv-raft');
      await waitForText('kv-raft is built on your raft, which is still the skeleton');
      await page.getByRole('link', { name: '../raft/raft.ts' }).click();
      const raft = solutionOf('raft', 'raft.ts');
      await save('raft.ts', `\n\n= ${raft}`);
      await openLab('kv-raft');
      await page.getByRole('link', { name: /^\.\.\/raft\/raft\.ts:3/ }).click();
      await page.waitForSelector('.cm-focused .cm-activeLineGutter:text-is("3")');
      await save('raft.ts', raft);
      await openLab('kv-raft');
      await page.waitForSelector('.broken-rule');
    });

    test('an event that the earlier lab has caused leads to its line there', async () => {
      await page.goto(`${host.url}#/labs/kv-raft/run?scenario=A1&seed=1&at=0`);
      await page.getByText('disk', { exact: true }).click();
      await page.locator('.row.disk', { hasText: 'journal.next' }).first().click();
      const source = page.getByRole('button', { name: /^\.\.\/raft\/raft\.ts:/ }).first();
      const [, line] = ((await source.textContent()) ?? '').split(':');
      await source.click();
      await waitForCursorAt('raft.ts', line);
    });

    test('answers earn their points at once, without a test', async () => {
      await openLab('twilio-2013');
      await save('trigger.ts', solutionOf('twilio-2013', 'trigger.ts'));
      await page.locator('.part h3', { hasText: /Reproduce\s*30\/30$/ }).waitFor();
      await button('Stop').click();
      await button('Questions').click();
      await page.locator('.quiz-question').first().waitFor();
      const { answers } = JSON.parse(solutionOf('twilio-2013', 'explain.json')) as AnswersFile;
      for (const [i, { tries }] of Object.values(answers).entries()) {
        const question = page.locator('.quiz-question').nth(i);
        const answer = tries.at(-1) ?? '';
        if (await question.getByRole('textbox').count())
          await question.getByRole('textbox').fill(answer);
        else await question.getByLabel(new RegExp(`^${answer}\\) `)).check();
        await question.getByText('Check', { exact: true }).click();
        await question.getByText('Right, at the first try').waitFor();
      }
      await button('Scenarios').click();
      await page.locator('.part h3', { hasText: /Explain\s*20\/20$/ }).waitFor();
      expect(await button('Stop').count()).toBe(0);
    });

    test('an invariant of the student’s own gets its counterexample, whose places are links', async () => {
      await openLab('tla-lock');
      await waitForText('Press Check, then Test.');
      await button('Check').click();
      await waitForText('10 distinct states');
      const { skeleton } = JSON.parse(String(site.get('site/labs/tla-lock.json')));
      await save('Lock.tla', skeleton['Lock.tla'].replace(/^====/m, 'OneLease == granted < 2\n$&'));
      await save('Lock.cfg', `${skeleton['Lock.cfg']}\nOneLease\n`);
      await waitForText('OneLease is violated after 3 steps');
      expect(await accessibilityProblemsIn(page)).toEqual([]);
      await button('Lock.tla:31:1').click();
      await waitForCursorAt('Lock.tla', 31);
    });

    test('a specification in a file of its own is checked, and an endless check is stopped', async () => {
      const text =
        "---- MODULE Mine ----\nEXTENDS Naturals\nVARIABLE n\nInit == n = 0\nNext == n' = 1\n====";
      await pressAndAnswer('Add a file', 'Mine.tla');
      await save('Mine.tla', text);
      await button('Check').click();
      await waitForText('Add a file Mine.cfg');
      await pressAndAnswer('Add a file', 'Mine.cfg');
      await save('Mine.cfg', 'INIT Init NEXT Next');
      await waitForText('2 distinct states');
      await save(
        'Mine.tla',
        text.replace("n' = 1", "n' = n + 1 /\\ \\A a, b \\in 1..99 : a + b > 0 - n"),
      );
      await waitForText(/Checking Mine\.tla… [\d,]+ states/);
      await button('Stop the check').click();
      await page.waitForSelector('[data-scenario="A1"] .broken-rule');
    });

    test('a lab in TLA+ is solved', async () => {
      await save('Lock.tla', solutionOf('tla-lock', 'Lock.tla').replace('Init ==', 'Init == =='));
      await page.getByRole('button', { name: /^Lock\.tla:\d+/ }).waitFor();
      for (const name of ['Lock.cfg', 'Lock.tla']) await save(name, solutionOf('tla-lock', name));
      await waitForText('100 / 100 points');
    });

    test('the instructor’s own lab runs, and a lab on servers has its handout', async () => {
      await openLab('echo');
      await page.waitForSelector('[data-scenario="A1"] .broken-rule');
      await openLab('postgres-lag');
      await waitForText('This lab needs real servers');
      await page.getByRole('link', { name: 'Labs', exact: true }).click();
      await page.locator('.lab-list li', { hasText: /postgres-lag.*needs a terminal/ }).waitFor();
    });

    test('commands are labelled as needing a terminal, also in the manual', async () => {
      await page.goto(`${host.url}#/read/docs/students/concepts.md`);
      await page.locator('.manual .language-sh').first().waitFor();
      const style = `getComputedStyle(document.querySelector('.manual .language-sh'), '::before')`;
      expect(await page.evaluate(`${style}.content`)).toBe('"In a terminal"');
      await page.getByRole('link', { name: 'Labs', exact: true }).click();
    });

    test('the answer to a closing question outlasts a reload, also in a lab on servers', async () => {
      await openLab('postgres-lag');
      await page.getByRole('link', { name: 'Answer the closing question' }).click();
      const answer = page.getByRole('textbox', { name: 'Your answer' });
      await answer.fill('The standby is behind.');
      await button('Compare with a good answer').click();
      const firstPoint = page.getByRole('checkbox', { name: 'A standby shows only' });
      await firstPoint.check();
      await page.reload();
      expect(await answer.inputValue()).toBe('The standby is behind.');
      expect(await firstPoint.isChecked()).toBe(true);
      await page.getByRole('link', { name: 'Part B: end lag' }).click();
      await page.waitForSelector('[data-section="part-b-end-lag"]:focus');
      await page.getByRole('link', { name: 'Labs', exact: true }).click();
    });

    test('the list of labs keeps its place', async () => {
      await page.setViewportSize({ width: 400, height: 500 });
      const lastLab = page.locator('.lab-list a').last();
      await lastLab.scrollIntoViewIfNeeded();
      const place = await lastLab.boundingBox();
      await lastLab.click();
      await page.locator('.lab-list').first().waitFor({ state: 'detached' });
      await page.goBack();
      expect(await lastLab.boundingBox()).toEqual(place);
    });

    test('in a narrow window, a save moves the focus to the results', async () => {
      await openLab('payments');
      await button('Code').click();
      await page.getByRole('textbox', { name: 'payments.ts' }).press('ControlOrMeta+s');
      await page.waitForSelector('.results-pane:focus');
      await page.setViewportSize({ width: 1400, height: 860 });
    });

    test('with full storage, the student is warned and can still test', async () => {
      await openLab('payments');
      await waitForText('All scenarios pass.');
      await page.evaluate(`for (let size = 2 ** 23, i = 0; size >= 1; i++)
        try { localStorage.setItem(i, 'x'.repeat(size)); } catch { size /= 2; }`);
      await save(
        'payments.ts',
        payments.replace('const key =', `throw new Error('${'unsaved '.repeat(9)}');\nconst key =`),
      );
      await waitForText('payments.ts was not saved: the storage of this browser is full');
      await waitForText(/^Not saved/);
      await waitForText(/Error: unsaved unsaved/);
    });
  });
});
