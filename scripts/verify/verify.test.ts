/** `npm run verify` as its user calls it. A check that selects nothing must never pass. */
import { describe, expect, test } from 'vitest';
import { course } from '../../grader/lab/catalog.ts';
import { ROOT } from '../../grader/os/root.ts';
import { DEEP, run } from '../../tests/e2e/shell.ts';

const verify = (args: string, exitCode = 0) =>
  run('npm', ['run', '--silent', 'verify', '--', ...args.split(' ')], { cwd: ROOT, exitCode });

describe('npm run verify', DEEP, () => {
  test('has checks for every lab', async () => {
    const groups = (await verify('--list')).match(/^[\w-]+(?=:)/gm);
    expect(groups).toEqual(expect.arrayContaining(course.map(({ slug }) => slug)));
  });

  test('repeats the runs that its options name', async () => {
    const options = '--program reference --scenario A1,A2 --first-seed 7 --seeds 3';
    expect(await verify(`payments:variants ${options}`)).toBe(
      'payments:variants --first-seed 7\n1 correct program, 6 runs, 0 false alarms',
    );
  });

  test.each([
    ['paiments', 'there is no lab or group "paiments"'],
    ['payments:variants --scenario Z9', 'there is no scenario "Z9"'],
    ['payments:variants --seeds 0', '--seeds is "0"'],
    ['payments:mutation --seeds 1', '--seeds means nothing here'],
    ['payments --seeds 1', '--seeds needs a single check'],
  ])('refuses %s', async (args, message) => {
    expect(await verify(args, 2)).toContain(message);
  });
});
