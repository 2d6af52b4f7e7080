import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { applyEdit } from './load.ts';
import { load } from './loader.ts';

const base = mkdtempSync(join(tmpdir(), 'bundler-'));
afterAll(() => rmSync(base, { recursive: true }));

let count = 0;
/** Bundles a submission whose entry imports a file with this source. */
function bundled(text: string, isApart = false) {
  const folder = join(base, String(count++));
  mkdirSync(folder);
  writeFileSync(join(folder, 'node.ts'), `import { x } from './other.ts';\nexport default x;`);
  writeFileSync(join(folder, 'other.ts'), text);
  return load({ folder, entry: 'node.ts', given: {}, isApart });
}
const good = 'export const x = 1;';

const many = (text: string, times: number) => text.repeat(times);
const doubled = Array.from({ length: 40 }, (_, i) => `b${i + 1} = b${i} + b${i}`).join(', ');

const HOSTILE: Readonly<Record<string, string>> = {
  'opens 500,000 brackets': many('[', 500_000),
  'nests brackets just too deeply for V8': `export const x = ${many('[', 9000)}${many(']', 9000)};`,
  'nests templates': `export const x = ${many('`${', 200_000)}1${many('}`', 200_000)};`,
  'has a long row of operators': `export const x = ${many('!', 1_000_000)}1;`,
  'joins 200,000 strings': `export const x = ${many('"a"+', 200_000)}"";`,
  'doubles a constant 40 times': `enum E { b0 = 'xxxxxxxxxxxxxxxx', ${doubled} }\nexport const x = E.b40;`,
};

test.each(Object.entries(HOSTILE))('a file that %s is to blame, and no other', async (_, text) => {
  const [hostile, next] = await Promise.all([bundled(text), bundled(good)]);
  expect(hostile).toEqual({
    problems: [
      {
        where: 'other.ts',
        text: expect.stringMatching(/^the compiler gives up: this file /),
        advice: expect.stringContaining('pile up'),
      },
    ],
  });
  expect(next).toHaveProperty('loaded');
});

test('the same in a process of its own, for several at once', async () => {
  const texts = [good, many('[', 500_000), good];
  const results = await Promise.all(texts.map((text) => bundled(text, true)));
  expect(results.map((one) => Object.keys(one))).toEqual([['loaded'], ['problems'], ['loaded']]);
});

test('a regular expression that only V8 refuses has its place', async () => {
  expect(await bundled('const a = 1;\nexport const x = [a, /(/];')).toEqual({
    problems: [
      {
        where: 'other.ts:2:22',
        text: 'Invalid regular expression: /(/: Unterminated group',
        line: expect.stringContaining('/(/'),
      },
    ],
  });
});

test('an edit that looks for nothing replaces the whole file', () => {
  expect(applyEdit(good, { file: 'other.ts', find: '', replace: 'other' })).toBe('other');
});
