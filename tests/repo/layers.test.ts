/**
 * Each file of `grader/` and `cli/` imports only from its own layer and lower ones. The linter
 * finds import cycles.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { describe, expect, test } from 'vitest';
import { ROOT } from '../../grader/os/root.ts';
import { CLI_LAYERS, GRADER_LAYERS } from '../../scripts/docs/layers.ts';

/** Static, dynamic and type imports, and re-exports. */
const IMPORT = /\b(?:from|import)\s*\(?'(\.[^']+)'/g;
const TEST_CODE = /\.test\.ts$|\/testdata\/|\/(checkers|tla)\/testing\//;

function importsBelow(folder: string): { from: string; to: string }[] {
  return readdirSync(join(ROOT, folder), { recursive: true, encoding: 'utf8' })
    .map((path) => posix.join(folder, path.replaceAll('\\', '/')))
    .filter((path) => /\.tsx?$/.test(path) && !TEST_CODE.test(path))
    .flatMap((from) =>
      [...readFileSync(join(ROOT, from), 'utf8').matchAll(IMPORT)].map(([, target = '']) => ({
        from,
        to: posix.join(posix.dirname(from), target),
      })),
    );
}

describe.each([
  ['grader', Object.keys(GRADER_LAYERS)],
  ['cli', Object.keys(CLI_LAYERS)],
])('%s/', (folder, layers) => {
  const imports = importsBelow(folder);
  const layerOf = (path: string) => new RegExp(`^${folder}/([^/]+)/`).exec(path)?.[1];

  test('every folder is a layer', () => {
    const folders = readdirSync(join(ROOT, folder), { withFileTypes: true })
      .filter((entry) => entry.isDirectory() && entry.name !== 'testdata')
      .map(({ name }) => name);
    expect(folders.sort()).toEqual(layers.toSorted());
  });

  test('no file imports from a higher layer', () => {
    const upwardImports = imports.filter(({ from, to }) => {
      const [importer, imported] = [layerOf(from), layerOf(to)];
      return importer && imported && layers.indexOf(imported) > layers.indexOf(importer);
    });
    expect(upwardImports).toEqual([]);
  });
});
