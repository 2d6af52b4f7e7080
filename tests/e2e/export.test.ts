/**
 * The copy of the course that students get works on its own, and has no solution that was not asked
 * for.
 */
import { readdirSync } from 'node:fs';
import { beforeAll, describe, expect, test } from 'vitest';
import { LONG, lab, run, temporaryFolder } from './shell.ts';

const copy = temporaryFolder();

describe('an exported course', LONG, () => {
  beforeAll(async () => {
    const args = 'export . --labs kv-server,raft,kv-raft --keep-reference raft';
    expect(await lab(args, { cwd: copy() })).toContain('3 labs');
    await run('npm', ['ci', '--no-audit', '--no-fund'], { cwd: copy() });
  }, LONG.timeout);

  // In this order: later commands need the work that earlier ones start.
  test.each([
    ['list', 0, 'kv-raft'],
    ['start kv-server', 0, 'work/kv-server'],
    ['start kv-raft', 0, 'with --with-reference raft'],
    ['test kv-server --part A', 1, 'Broken rule'],
    ['test kv-raft A1 --with-reference raft', 1, 'Broken rule'],
    ['hint kv-server A1', 0, 'On the rule that broke'],
    ['replay kv-server A1 --solution', 2, 'has no solution to kv-server'],
    ['grade . --seeds 1', 1, 'Part A'],
    ['status --markdown', 0, '| A key-value server and a lock |'],
    ['pack gradescope kv-server', 2, 'made for students'],
  ])('lab %s', async (args, exitCode, expected) => {
    expect(await lab(args, { root: copy(), cwd: copy(), exitCode })).toContain(expected);
  });

  test('has no mutants, no variants and no other solutions', () => {
    const files = readdirSync(copy(), { recursive: true, encoding: 'utf8' });
    const secret = /(^|\/)(mutants|variants)\.|alternatives|solutions\/(?!raft)/;
    expect(files.filter((file) => !file.startsWith('node_modules') && secret.test(file))).toEqual(
      [],
    );
  });
});
