/**
 * Times `lab test` on the reference of each simulated lab, or of those in `LABS`, from the start
 * of the command to its exit. It is timed again at once, when all runs are remembered.
 */
import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { course } from '../grader/lab/catalog.ts';
import { isSimulated } from '../grader/lab/lab.ts';
import { ROOT, solutionFolder } from '../grader/os/paths.ts';

const selectedSlugs = process.env.LABS?.split(',');
const workspace = mkdtempSync(join(tmpdir(), 'faultlab-bench-'));

/** Throws unless the command succeeds. */
function timeLabCommand(...args: string[]): number {
  const startedMs = performance.now();
  execFileSync(process.execPath, [join(ROOT, 'bin', 'lab.mjs'), ...args], {
    cwd: workspace,
    encoding: 'utf8',
  });
  return (performance.now() - startedMs) / 1000;
}

try {
  // With this file the folder counts as a checkout, so the real one's `work/` is left alone.
  cpSync(join(ROOT, 'package.json'), join(workspace, 'package.json'));
  // The first command after a change of the sources builds the grader.
  timeLabCommand('--help');
  for (const { slug, load } of course.filter(({ slug }) => selectedSlugs?.includes(slug) ?? true)) {
    const lab = await load();
    if (!isSimulated(lab)) continue;
    for (const requiredSlug of [slug, ...(lab.uses ?? [])]) {
      cpSync(solutionFolder(requiredSlug), join(workspace, 'work', requiredSlug), {
        recursive: true,
      });
    }
    const seconds = timeLabCommand('test', slug);
    const again = `unchanged: ${timeLabCommand('test', slug).toFixed(2)} s`;
    console.log(`${slug.padEnd(26)}${seconds.toFixed(1).padStart(6)} s   ${again}`);
  }
} finally {
  rmSync(workspace, { recursive: true });
}
