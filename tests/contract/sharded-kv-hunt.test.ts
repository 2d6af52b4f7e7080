/** The swarm finds by itself a bug for which F10 has a script. */
import { expect, test } from 'vitest';
import { asSimulated, findScenario } from '../../grader/lab/lab.ts';
import { loadLab } from '../../grader/lab/load.ts';
import type { Mutant } from '../../grader/lab/mutant.ts';
import { solutionFolder } from '../../grader/os/paths.ts';
import { openSession } from '../../grader/runners/simulation/open.ts';
import mutants from '../../solutions/sharded-kv/mutants.ts';
import { DEEP } from './options.ts';

/** A range of seeds, unlike a single one, still finds the bug after a change alters the traces. */
const SEEDS = Array.from({ length: 200 }, (_, i) => i + 1);

async function firstFailure(edits: Mutant['edit'], seeds: readonly number[]) {
  const lab = asSimulated(await loadLab('sharded-kv'));
  const hunt = findScenario(lab, 'H5') ?? expect.fail('there is no H5');
  const session = await openSession(lab, solutionFolder(lab.slug), { edits });
  try {
    for (const seed of seeds) {
      const { result } = await session.run(hunt, seed);
      if (result.verdict !== 'passed') return result;
    }
    return undefined;
  } finally {
    session.close();
  }
}

test('H5 kills last-decision-counts, with a seed that the reference passes', DEEP, async () => {
  const { edit } =
    mutants.find(({ name }) => name === 'last-decision-counts') ?? expect.fail('no such mutant');
  const { seed, finding } = (await firstFailure(edit, SEEDS)) ?? expect.fail('nothing found');
  expect(finding?.kind).toBe('safety');
  expect(await firstFailure([], [seed])).toBeUndefined();
});
