import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { problemsOf } from '../testing/run.ts';
import { applyEdit } from './loaded-bundle.ts';
import { load } from './loader.ts';

const tempFolder = mkdtempSync(join(tmpdir(), 'bundler-'));
afterAll(() => rmSync(tempFolder, { recursive: true }));

let submissionCount = 0;
/** Bundles a submission whose entry imports a file with this source. */
function bundleSource(text: string, isUntrusted = false) {
  const folder = join(tempFolder, String(submissionCount++));
  mkdirSync(folder);
  writeFileSync(join(folder, 'node.ts'), `import { x } from './other.ts';\nexport default x;`);
  writeFileSync(join(folder, 'other.ts'), text);
  return load({ folder, entry: 'node.ts', given: {}, isUntrusted });
}
const VALID_SOURCE = 'export const x = 1;';

const repeat = (text: string, times: number) => text.repeat(times);
const doublingMembers = Array.from({ length: 40 }, (_, i) => `b${i + 1} = b${i} + b${i}`).join(
  ', ',
);

const HOSTILE_SOURCES: Readonly<Record<string, string>> = {
  'opens 500,000 brackets': repeat('[', 500_000),
  'nests brackets just too deeply for V8': `export const x = ${repeat('[', 9000)}${repeat(']', 9000)};`,
  'nests templates': `export const x = ${repeat('`${', 200_000)}1${repeat('}`', 200_000)};`,
  'has a long row of operators': `export const x = ${repeat('!', 1_000_000)}1;`,
  'joins 200,000 strings': `export const x = ${repeat('"a"+', 200_000)}"";`,
  'doubles a constant 40 times': `enum E { b0 = 'xxxxxxxxxxxxxxxx', ${doublingMembers} }\nexport const x = E.b40;`,
};

test.each(Object.entries(HOSTILE_SOURCES))(
  'a file that %s fails to build, and does not affect the next submission',
  { tags: ['long'] },
  async (_, text) => {
    const [hostileResult, nextResult] = await Promise.all([
      bundleSource(text),
      bundleSource(VALID_SOURCE),
    ]);
    expect(hostileResult).toEqual({
      problems: [
        {
          where: 'other.ts',
          text: expect.stringMatching(/^the compiler gives up: this file /),
          advice: expect.stringContaining('pile up'),
        },
      ],
    });
    expect(nextResult).toHaveProperty('loaded');
  },
);

test('a hostile file affects no other submission in the bundler process either', async () => {
  const texts = [VALID_SOURCE, repeat('[', 500_000), VALID_SOURCE];
  const results = await Promise.all(texts.map((text) => bundleSource(text, true)));
  expect(results.map((result) => Object.keys(result))).toEqual([
    ['loaded'],
    ['problems'],
    ['loaded'],
  ]);
});

test('a regular expression that only V8 refuses is reported with its location', async () => {
  expect(await bundleSource('const a = 1;\nexport const x = [a, /(/];')).toEqual({
    problems: [
      {
        where: 'other.ts:2:22',
        text: 'Invalid regular expression: /(/: Unterminated group',
        line: expect.stringContaining('/(/'),
      },
    ],
  });
});

test('an edit with an empty `find` replaces the whole file', () => {
  expect(applyEdit(VALID_SOURCE, { file: 'other.ts', find: '', replace: 'other' })).toBe('other');
});

test.each([
  ['exists', { 'library.js': VALID_SOURCE }, 'cannot import "./library.js": it is not a .ts file'],
  ['was left out of the copy that is graded', {}, 'there is no file "./library.js"'],
])('the import of a JavaScript file that %s says what to do', async (_name, files, text) => {
  const problems = await problemsOf({ ...files, 'node.ts': "export { x } from './library.js';" });
  expect(problems).toMatchObject([{ text, advice: expect.stringContaining('rename the file') }]);
});
