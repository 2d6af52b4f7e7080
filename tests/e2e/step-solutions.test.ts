/** A learner who is stuck looks at the solution of one step, and goes on from it. */
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { LONG, lab, temporaryFolder } from './shell.ts';

const folder = temporaryFolder();
const run = (args: string, exitCode = 0) => lab(args, { cwd: folder(), exitCode });
const path = (name: string) => join(folder(), name);
const read = (name: string) => readFileSync(path(name), 'utf8');

describe('the solution of a step', LONG, () => {
  beforeAll(async () => {
    writeFileSync(path('package.json'), '{"name": "faultlab"}');
    for (const slug of ['paxos', 'raft']) await run(`start ${slug}`);
  }, LONG.timeout);

  test.each([
    ['diff raft --step', 'lab diff raft --step A1 --yes'],
    ['reset raft --after B13', 'all core steps'],
    ['reset raft --after Z9 --yes', 'names no step of raft'],
    ['diff paxos --step --yes', 'no solutions to the single steps of paxos'],
  ])('is refused to lab %s', async (args, reason) => {
    expect(await run(args, 2)).toContain(reason);
  });

  test('is not guessed from a number, and the choices fit the screen', async () => {
    const output = await run('reset raft --after 9 --yes', 2);
    expect(output).toMatch(/names no step of raft[\s\S]*A1[\s\S]*\d+ more/);
    expect(output.split('\n').length).toBeLessThan(24);
  });

  test('shows what that step adds, and nothing of the others', async () => {
    const output = await run('diff raft --solution --step B4 --yes');
    expect(output).toMatch(/^\+.*Figure 8/m);
    expect(output).not.toMatch(/^\+.*vote/im);
  });

  test('is said to be empty where there is nothing to write', async () => {
    expect(await run('diff raft --step A13')).toContain('needs no new code');
  });

  test('replaces the work after a backup, and leads to the next step', async () => {
    writeFileSync(path('work/raft/raft.ts'), '// mine');
    writeFileSync(path('work/raft/notes.md'), 'my notes');
    await run('reset raft --after --yes');
    const backups = globSync('.lab/backups/*/raft.ts', { cwd: folder() });
    expect(backups.map(read)).toEqual(['// mine']);
    expect(read('work/raft/notes.md')).toBe('my notes');
    await run('test raft A1,A2 --jobs 1');
    expect(await run('diff raft --step --yes')).toContain('"Replace a lost leader" adds');
  });
});
