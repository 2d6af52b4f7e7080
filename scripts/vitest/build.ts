/** Brings `dist/` up to date before each run of Vitest, because tests start workers from it. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import type { TestProject } from 'vitest/node';

function buildIfStale(): void {
  const script = join(import.meta.dirname, '..', 'build.mjs');
  execFileSync(process.execPath, [script, '--if-stale'], { stdio: 'inherit' });
}

export function setup(project: TestProject): void {
  buildIfStale();
  project.onTestsRerun(buildIfStale);
}
