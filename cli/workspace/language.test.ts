import { expect, test } from 'vitest';
import { loadLab } from '../../grader/lab/load.ts';
import { programOptions } from './language.ts';

test.each(['raft', 'raft-membership'])('%s takes a program in any language', async (slug) => {
  const program = 'python3 raft.py';
  expect(programOptions(await loadLab(slug), program)).toEqual({
    submission: process.cwd(),
    program,
  });
});

test.each(['paxos', 'postgres-lag'])('%s refuses one', async (slug) => {
  const lab = await loadLab(slug);
  expect(() => programOptions(lab, 'python3 main.py')).toThrow(`${slug} does not take --program`);
});
