/** `lab test` bundles a folder, and `lab grade` a copy of it. The copy leaves some files out. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { FILE_NAME_RULE } from '../bundler/file-names.ts';
import { load } from '../bundler/loader.ts';
import { collectFiles } from './collect.ts';
import { withTempFolder } from './temp-folder.ts';

describe.each([
  ['the lab', 'own', '.'],
  ['a used lab', 'used', '../used'],
])('an import from %s', { tags: ['long'] }, (_, slug, prefix) => {
  /** Bundles the folder and its copy. Returns the code of each, or its first problem's advice. */
  const loadBoth = (path: string, files: string[], givenName?: string) =>
    withTempFolder(async (tempDir) => {
      const [work, copy] = [join(tempDir, 'work'), join(tempDir, 'copy')];
      const write = (name: string, source: string) => {
        mkdirSync(dirname(join(work, name)), { recursive: true });
        writeFileSync(join(work, name), source);
      };
      write('own/node.ts', `export { x } from '${prefix}/${path}';`);
      for (const name of files) write(`${slug}/${name}`, `export const x = 'loaded ${name}';`);
      collectFiles(work, copy);
      const given = givenName ? { [givenName]: join(work, slug, givenName) } : {};
      const outputs = [];
      for (const root of [work, copy]) {
        const uses = { used: { folder: join(root, 'used'), given } };
        const result = await load({ folder: join(root, 'own'), entry: 'node.ts', given, uses });
        outputs.push('loaded' in result ? result.loaded.code : result.problems[0]?.advice);
      }
      return outputs;
    });

  async function expectFromBoth(path: string, files: string[], text: string, givenName?: string) {
    for (const output of await loadBoth(path, files, givenName)) expect(output).toContain(text);
  }

  test.each(['_util.ts', '_lib/a.ts', 'dist.ts'])('%s is accepted', (name) =>
    expectFromBoth(name, [name], `loaded ${name}`),
  );

  test.each([
    ['util.mjs', 'rename the file'],
    ['util.mts', 'rename the file'],
    ['util.tsx', 'rename the file'],
    ['my log.ts', FILE_NAME_RULE],
    ['.util.ts', FILE_NAME_RULE],
    ['dist/a.ts', 'leaves out "dist"'],
  ])('%s builds, and its copy gets advice', async (name, advice) => {
    const [fromFolder, fromCopy] = await loadBoth(name, [name]);
    expect(fromFolder).toContain(`loaded ${name}`);
    expect(fromCopy).toContain(advice);
  });

  test('util.js is refused', () => expectFromBoth('util.js', ['util.js'], 'rename the file'));

  test.each([
    ['raft.types', ['raft.types.ts']],
    ['log', ['log/index.ts']],
    ['log.v2', ['log.v2/index.ts']],
    ['log', ['log.ts', 'log/index.ts']],
    ['log', ['log.ts', 'log']],
    ['log.js', ['log.ts', 'log.js']],
    ['log/', ['log/index.ts', 'log.ts']],
    ['log/..', ['index.ts']],
    ['constructor', ['constructor/index.ts']],
  ])('%s is the first of %j', (path, files) => expectFromBoth(path, files, `loaded ${files[0]}`));

  test('a file in place of a folder gets advice', () =>
    expectFromBoth('log/wal', ['log'], 'Hand in all files'));

  test('a given file cannot be shadowed', () =>
    expectFromBoth('log', ['log.ts', 'log/index.ts'], 'loaded log/index.ts', 'log/index.ts'));

  test('a given file may have any name', () =>
    expectFromBoth('dist/a.mjs', ['dist/a.mjs'], 'loaded dist/a.mjs', 'dist/a.mjs'));
});
