import { expect, test } from 'vitest';
import { firstFailureOf } from '../../grader/authoring/first-failure.ts';
import { replay } from '../../grader/grading/replay.ts';
import { solutionFolder } from '../../grader/os/paths.ts';
import lab from '../../labs/kv-server/lab.ts';
import mutants from '../../solutions/kv-server/mutants.ts';
import variants from '../../solutions/kv-server/variants.ts';
import { contract } from './contract.ts';

await contract('kv-server', { isCostly: true });

test.each([
  ['version-not-kept-after-maybe', 'D8', 'nobody else has written to the key'],
  ['frees-the-next-holder', 'D5', 'another client has written to the key'],
])('a refused renewal of %s is put down to who wrote last', async (name, killedBy, premise) => {
  const [mutant] = mutants.filter((candidate) => candidate.name === name);
  const run = mutant && (await firstFailureOf(lab, { ...mutant, killedBy }));
  expect(run?.result.finding).toMatchObject({
    ruleId: 'renewed',
    lookAt: expect.stringContaining(premise),
  });
});

test('a waiter is not stuck behind a holder who renews, but hears no reply', async () => {
  const { edit: edits } = variants.find(({ name }) => name === 'independent')!;
  const submission = solutionFolder(lab.slug);
  const { result } = await replay({
    lab: lab.slug,
    submission,
    edits,
    scenario: 'H3',
    seed: 457_431_800,
  });
  expect(result.verdict).toBe('passed');
});
