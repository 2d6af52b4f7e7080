/**
 * Tests that no labels overlap in the viewer, on real runs, at any scroll position and window
 * width.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { accessibilityProblemsIn } from '../../grader/testing/accessibility.ts';
import { CHROMIUM, launch, NO_CHROMIUM } from '../../grader/testing/chromium.ts';
import { overlapsIn } from '../../grader/testing/overlaps.ts';
import { DEEP, lab, temporaryFolder } from './shell.ts';

const folder = temporaryFolder();
const skipSuffix = CHROMIUM === undefined ? ` (skipped: ${NO_CHROMIUM})` : '';
const SCROLL_POSITIONS = 4;

describe.skipIf(CHROMIUM === undefined)(`labels${skipSuffix}`, DEEP, () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await launch();
  }, DEEP.timeout);
  afterAll(() => browser?.close());

  test('the check finds an overlap, but not one that is scrolled out of sight', async () => {
    const page = await browser.newPage();
    await page.setContent(`
      <svg><text y="20">first</text><text x="10" y="26">second</text><text y="60">third</text></svg>
      <div style="height: 20px; overflow: auto">shown<br>hidden</div>below`);
    expect(await overlapsIn(page)).toEqual(['first | second']);
    await page.close();
  });

  test.each([
    ['bands and logs', 'raft B4 --mutant commits-old-term-entries', 1, '.state-diagram table'],
    ['operations', 'replicated-kv C4 --mutant get-not-confirmed', 1, 'figure.core'],
    ['a ring', 'leaderless-kv B7 --solution', 0, '.ring-shape'],
    ['calls', 'kv-server C10 --mutant maybe-is-success', 1, '.bars-shape'],
    ['fsyncs', 'payments A5 --solution', 0, '.bars-shape'],
    ['a chart', 'twilio-2013 R1 --solution', 0, '.measured'],
  ])('with %s: lab view %s', async (_, run, exitCode, selector) => {
    writeFileSync(join(folder(), 'package.json'), '{"name": "faultlab"}');
    await lab(`view ${run} --whole --no-open --out page.html`, { cwd: folder(), exitCode });
    const page = await browser.newPage();
    await page.goto(pathToFileURL(join(folder(), 'page.html')).href);
    await page.waitForSelector(selector);
    for (const [width, colorScheme] of [
      [1400, 'light'],
      [400, 'dark'],
    ] as const) {
      await page.setViewportSize({ width, height: 860 });
      await page.emulateMedia({ colorScheme });
      await page.keyboard.press('v');
      expect(await overlapsIn(page), `at the end, ${width} px`).toEqual([]);
      for (let position = 0; position < SCROLL_POSITIONS; position++) {
        await page.evaluate(scrollAndSelectScript(position / SCROLL_POSITIONS));
        expect(await overlapsIn(page), `at stop ${position}, ${width} px`).toEqual([]);
      }
    }
    expect(await accessibilityProblemsIn(page)).toEqual([]);
    await page.close();
  });
});

/** Scrolls to a fraction of the run, and selects the middle rendered row. */
const scrollAndSelectScript = (fraction: number) => `(async () => {
  const diagram = document.querySelector('.diagram');
  diagram.scrollTop = diagram.scrollHeight * ${fraction};
  for (let frame = 0; frame < 3; frame++) await new Promise(requestAnimationFrame);
  const rows = diagram.querySelectorAll('.row');
  rows[rows.length >> 1].dispatchEvent(new MouseEvent('click', { bubbles: true }));
})()`;
