/** A published site, as a reader with a phone meets it. */
import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { ROOT } from '../../grader/os/root.ts';
import { accessibilityProblemsIn } from '../../grader/testing/accessibility.ts';
import { CHROMIUM, launch } from '../../grader/testing/chromium.ts';
import { hostFiles, readFilesRecursively } from '../../grader/testing/static-host.ts';
import { LONG, lab, temporaryFolder } from './shell.ts';

const root = temporaryFolder();

describe.skipIf(CHROMIUM === undefined)('a published site', LONG, () => {
  beforeAll(async () => {
    writeFileSync(join(root(), 'package.json'), '{"name": "faultlab"}');
    cpSync(join(ROOT, 'cli', 'testdata', 'notes'), root(), { recursive: true });
    cpSync(join(ROOT, 'solutions', 'payments'), join(root(), 'work', 'payments'), {
      recursive: true,
    });
    await lab('publish', { cwd: root() });
  }, LONG.timeout);

  test.each([
    ['a file', 'light'],
    ['a path of a host', 'dark'],
  ] as const)('fits a phone and plays a run, from %s, in the %s', async (place, colorScheme) => {
    const host = await hostFiles(readFilesRecursively(join(root(), 'published')));
    onTestFinished(host.close);
    const browser = await launch();
    onTestFinished(() => browser.close());
    const page = await browser.newPage({ colorScheme, viewport: { width: 390, height: 800 } });
    page.setDefaultTimeout(0);
    await page.goto(
      place === 'a file' ? pathToFileURL(join(root(), 'published', 'index.html')).href : host.url,
    );
    await page.click('summary');
    for (const link of ['A timeout does not mean no', 'Play this run']) {
      expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(390);
      expect(await accessibilityProblemsIn(page)).toEqual([]);
      await page.getByText(link).first().click();
      await page.waitForLoadState();
    }
    await page.waitForSelector('.event.at-violation');
    expect(await page.textContent('.where')).toBe('A payment that happens once');
    // Both are done in one step, as the run goes on playing.
    const rewind = `document.querySelector('#play').click(), document.querySelector('.event.at-violation')`;
    expect(await page.evaluate(rewind)).toBeNull();
  });
});
