import { expect, test } from 'vitest';
import { asSimulated, huntsOf } from '../lab/lab.ts';
import { loadLab } from '../lab/load.ts';
import type { Variant } from '../lab/mutant.ts';
import { REFERENCE } from './soundness.ts';
import { huntInPrograms, type ProgramHunt } from './soundness-hunt.ts';

const lab = asSimulated(await loadLab('kv-server'));
const huntIds = huntsOf(lab).map(({ id }) => id);

async function huntIn(program: Variant, cpuMs: number): Promise<ProgramHunt | undefined> {
  const results: ProgramHunt[] = [];
  const onProgramDone = (result: ProgramHunt) => results.push(result);
  await huntInPrograms({ lab, programs: [program], cpuMs, firstSeed: 7, onProgramDone });
  return results[0];
}

test('each hunt gets a seed, even without a budget', { tags: ['long'] }, async () => {
  const expected = { program: 'reference', seeds: huntIds.length, falsePositives: [] };
  expect(await huntIn(REFERENCE, 0)).toEqual(expected);
});

test('a budget buys more seeds', { tags: ['long', 'deep'] }, async () => {
  const result = await huntIn(REFERENCE, 5000);
  expect(result?.seeds).toBeGreaterThan(huntIds.length);
  expect(result?.falsePositives).toEqual([]);
});

test('a wrong program fails each hunt that does not exempt it', { tags: ['long'] }, async () => {
  const [exemptId = '', ...otherIds] = huntIds;
  const edit = [{ file: 'server.ts', find: 'export default', replace: 'throw 1;\nexport default' }];
  const program = { name: 'throws', what: '', edit, mayFail: { [exemptId]: 'a reason' } };
  const result = await huntIn(program, 0);
  expect(otherIds).not.toEqual([]);
  expect(result?.falsePositives).toMatchObject(
    otherIds.map((scenario) => ({ program: 'throws', scenario, failedSeeds: [{ seed: 7 }] })),
  );
});
