/**
 * Takes the manual's screenshots in Chromium, of the `lab view` pages of failing mutants.
 * Run `npm run pictures` after a change to the page. It needs `pngquant`.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CHROMIUM, launch, NO_CHROMIUM } from '../../grader/testing/chromium.ts';

const IMAGE_BYTES_MAX = 200_000;
const VIEWPORT = { width: 1280, height: 720 };

interface Screenshot {
  readonly name: string;
  /** Lab, scenario, mutant. */
  readonly run: readonly [string, string, string];
  readonly colorScheme: 'light' | 'dark';
}

const SCREENSHOTS: readonly Screenshot[] = [
  { name: 'stale-read', run: ['replicated-kv', 'C4', 'get-not-confirmed'], colorScheme: 'light' },
  { name: 'lost-reply', run: ['payments', 'A3', 'retries-without-a-key'], colorScheme: 'light' },
];

async function main(): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'faultlab-'));
  const browser = await launch();
  try {
    for (const { name, run, colorScheme } of SCREENSHOTS) {
      const [lab, scenario, mutant] = run;
      const page = join(folder, `${name}.html`);
      const args = ['bin/lab.mjs', 'view', lab, scenario, '--mutant', mutant, '--out', page];
      const { status, stderr } = spawnSync('node', [...args, '--no-open'], { encoding: 'utf8' });
      if (status !== 1) throw new Error(`${scenario} of ${lab} did not fail: ${stderr}`);
      const context = await browser.newContext({ viewport: VIEWPORT, colorScheme });
      const tab = await context.newPage();
      await tab.goto(`file://${page}`);
      await tab.waitForSelector('html[data-ready-ms]', { state: 'attached' });
      const file = `docs/images/${name}.png`;
      await tab.screenshot({ path: file });
      execFileSync('pngquant', ['--force', '--strip', '--ext', '.png', file]);
      await context.close();
      const { size } = statSync(file);
      console.log(`${file}  ${Math.round(size / 1000)} kB`);
      if (size > IMAGE_BYTES_MAX)
        throw new Error(`${file} is larger than ${IMAGE_BYTES_MAX} bytes`);
    }
  } finally {
    await browser.close();
    rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
  }
}

if (CHROMIUM === undefined) throw new Error(`no picture can be taken: ${NO_CHROMIUM}`);
await main();
