/** The tutorial of docs/authors/first-lab.md, in a copy of the repository. */
import { cpSync, existsSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { ROOT } from '../../grader/os/root.ts';
import { LONG, lab, run, temporaryFolder, withEdit } from './shell.ts';

const copy = temporaryFolder();
const labInCopy = (args: string, exitCode = 0) =>
  lab(args, { root: copy(), cwd: copy(), exitCode });

describe('a new lab in the course', LONG, () => {
  beforeAll(async () => {
    const listing = await run('git', ['ls-files', '-coz', '--exclude-standard'], { cwd: ROOT });
    const files = listing.split('\0').filter((file) => file && existsSync(join(ROOT, file)));
    for (const file of files) cpSync(join(ROOT, file), join(copy(), file));
    symlinkSync(join(ROOT, 'node_modules'), join(copy(), 'node_modules'));
    await labInCopy('new two-phase');
  });

  test('is listed and ready at once', async () => {
    expect(await labInCopy('list')).toContain('two-phase');
    expect(await labInCopy('check two-phase --seeds 20')).toContain('Ready for students.');
  });

  test('passes the formatter, the linter, the compiler and the rules of the layout', async () => {
    await run('npx', ['biome', 'ci', 'labs/two-phase', 'solutions/two-phase', 'tests/contract'], {
      cwd: copy(),
    });
    await run('node', ['node_modules/typescript/bin/tsc', '--noEmit'], { cwd: copy() });
    await run('npx', ['vitest', 'run', 'tests/repo/layout', '-t', 'two-phase'], { cwd: copy() });
  });

  test.each([
    ['they sum to 99', 'labs/two-phase/lab.ts', 'points: 100', 'points: 99'],
    ['A1 has 2 hints', 'labs/two-phase/hints.md', '### 3', ''],
    ['no section "## The contract"', 'labs/two-phase/README.md', '## The contract', '## Rules'],
    ['shouts survives A1', 'solutions/two-phase/mutants.ts', 'toUpperCase', 'toString'],
    [
      'A1 failed with seed 1',
      'solutions/two-phase/two-phase.ts',
      'return text;',
      'return text + Math.random() * 0;',
    ],
    ['points for nothing', 'labs/two-phase/skeleton/two-phase.ts', "return '';", 'return text;'],
  ])('lab check says: %s', async (message, file, find, replace) => {
    const check = () => labInCopy('check two-phase --seeds 2', 1);
    expect(await withEdit(join(copy(), file), { find, replace }, check)).toContain(message);
  });

  test('lab check --mutate lists survivors until they are explained', async () => {
    const solution = join(copy(), 'solutions/two-phase/two-phase.ts');
    const survivors = join(copy(), 'solutions/two-phase/survivors.txt');
    const check = (exitCode: number, options = '') =>
      labInCopy(`check two-phase --mutate${options}`, exitCode);
    const withBody = <T>(replace: string, action: () => Promise<T>) =>
      withEdit(solution, { find: 'return text;', replace }, action);
    // One mutant never leaves the loop, and one is in code that no run reaches.
    const body = `let isReady = false;
    while (!isReady) isReady = true;
    if (text === 'unheard of') return text.slice(1);
    return text;`;
    await withBody(body, async () => {
      const output = await check(1);
      expect(output).toContain('reference: 6 mutants, 2 killed, 4 unexplained');
      expect(output).toContain('# two-phase.ts:6, which no run reaches');
      const entries = output.split('\n').filter((line) => line.startsWith('  '));
      writeFileSync(survivors, ['The text comes back all the same.', ...entries].join('\n'));
      expect(await check(0, ' --skip-killed')).toContain('2 killed last time, 4 explained');
    });
    expect(await check(1)).toContain('survivors.txt:3: stale, there is no such mutant');
    const broken = await withBody('return text.slice(0, 1);', () => check(1));
    expect(broken).toContain('reference does not pass unmutated: A1 with seed 1');
    writeFileSync(survivors, 'A reason alone.');
    expect(await check(2)).toContain('survivors.txt:1: this reason has no indented survivor');
  });
});
