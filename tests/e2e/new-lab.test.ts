/** The tutorial of labs/AUTHORING.md, in a copy of the repository. */
import { cpSync, existsSync, symlinkSync } from 'node:fs';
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
    await run('npx', ['tsc', '--noEmit'], { cwd: copy() });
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
});
