/** Checks a page with axe. */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import type { Page } from 'playwright-core';

const AXE_FILE = createRequire(import.meta.url).resolve('axe-core/axe.min.js');

const FIND_VIOLATIONS = `axe.run({ resultTypes: ['violations'] }).then(({ violations }) =>
  violations
    .filter(({ impact }) => impact === 'serious' || impact === 'critical')
    .flatMap(({ id, nodes }) => nodes.map(({ target }) => id + ': ' + target)))`;

/** Returns the serious and critical findings, each as its rule and its element. */
export async function accessibilityProblemsIn(page: Page): Promise<string[]> {
  if (await page.evaluate(`typeof axe === 'undefined'`))
    await page.evaluate(readFileSync(AXE_FILE, 'utf8'));
  return page.evaluate(FIND_VIOLATIONS);
}
