/** The packages for real servers are slow to load, so the compiled code imports them lazily. */
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { ROOT } from '../os/paths.ts';
import { labsIn } from '../os/workspace.ts';
import { SYSTEM_NAMES } from './systems.ts';

const DIST = join(ROOT, 'dist');
const STATIC_IMPORT = /\b(?:from|import)\s*"([^"\s]+)"/g;
const SLOW_PACKAGES = /execa|testcontainers/;

/** The slow packages that these compiled files import statically, directly or not. */
function slowImportsOf(...entries: string[]): string[] {
  const files = new Set(entries.map((entry) => join(DIST, entry)));
  const packages = new Set<string>();
  for (const file of files) {
    for (const [, path = ''] of readFileSync(file, 'utf8').matchAll(STATIC_IMPORT)) {
      if (/^\.\.?\/.*\.js$/.test(path)) files.add(join(dirname(file), path));
      else if (SLOW_PACKAGES.test(path)) packages.add(path);
    }
  }
  return [...packages];
}

test.each([
  'grader/index.js',
  'grader/vitest.js',
  'labs/kit/index.js',
  'cli/main.js',
  'grader/runners/simulation/worker.js',
  ...SYSTEM_NAMES.map((name) => `grader/servers/systems/${name}/child.js`),
])('%s loads neither execa nor Testcontainers', (entry) => {
  expect(slowImportsOf(entry)).toEqual([]);
});

test('no lab loads them', () => {
  const labs = labsIn(join(ROOT, 'labs')).map((slug) => `labs/${slug}/lab.js`);
  expect(slowImportsOf(...labs)).toEqual([]);
});

test('the reaper loads only execa', () => {
  expect(slowImportsOf('grader/servers/harness/machines/reaper.js')).toEqual(['execa']);
});
