/** Times how long `lab test --watch` and `lab open` take from a save of `raft.ts` to its verdict. */
import { once } from 'node:events';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { execa } from 'execa';
import { launch } from '../../grader/testing/chromium.ts';
import { median } from './median.ts';

const SAVES = 5;
/** A learner thinks between two saves, and meanwhile all work on the last one ends. */
const PAUSE_MS = 1500;

/** Code to append to the reference, which ends each run of part A after two virtual seconds. */
const throwing = (mark: string) => `setTimeout(() => { throw new Error('${mark}'); }, 2000);`;

export function startLab(root: string, args: readonly string[], cwd = root) {
  const child = execa(process.execPath, [join(root, 'bin/lab.mjs'), ...args], {
    cwd,
    reject: false,
  });
  let output = '';
  child.stdout.on('data', (text) => {
    output += text;
  });
  return {
    /** Waits for a match in what has been printed since the last one. */
    async expect(pattern: RegExp): Promise<string> {
      while (!pattern.test(output)) await once(child.stdout, 'data');
      const [match = ''] = pattern.exec(output) ?? [];
      output = '';
      return match;
    },
    async [Symbol.asyncDispose]() {
      child.kill();
      await child;
    },
  };
}

function saver(root: string, suffixOf: (mark: string) => string) {
  const reference = readFileSync(join(root, 'solutions/raft/raft.ts'), 'utf8');
  // The runs of an earlier measurement would be remembered.
  rmSync(join(root, '.lab', 'cache'), { recursive: true, force: true });
  return (mark: string) =>
    writeFileSync(join(root, 'work/raft/raft.ts'), reference + suffixOf(mark));
}

export async function medianSeconds(
  saveAndWait: (mark: string) => Promise<unknown>,
): Promise<number> {
  const seconds: number[] = [];
  while (seconds.length < SAVES) {
    await setTimeout(PAUSE_MS);
    const startMs = performance.now();
    await saveAndWait(`save-${seconds.length}`);
    seconds.push((performance.now() - startMs) / 1000);
  }
  return median(seconds);
}

export async function timeWatch(root: string, verdict: 'passed' | 'failed'): Promise<number> {
  const save = saver(
    root,
    verdict === 'failed' ? throwing : (mark) => `export const saved = '${mark}';`,
  );
  save('first');
  await using lab = startLab(root, ['test', 'raft', 'A', '--watch']);
  await lab.expect(/Ctrl-C quits/);
  return await medianSeconds((mark) => {
    save(mark);
    return lab.expect(verdict === 'failed' ? new RegExp(mark) : /✓ Part A/);
  });
}

export async function timeOpen(root: string): Promise<number> {
  const save = saver(root, throwing);
  save('first');
  await using lab = startLab(root, ['open', 'raft']);
  await using browser = await launch();
  const page = await browser.newPage();
  const verdictOn = (mark: string) =>
    page.waitForFunction(
      `document.querySelector('.scenario-details')?.textContent.includes('${mark}')`,
    );
  await page.goto(await lab.expect(/http\S+(?=\s)/));
  await verdictOn('first');
  return await medianSeconds((mark) => {
    save(mark);
    return verdictOn(mark);
  });
}
