import { expect, test } from 'vitest';
import { loadLab } from '../lab/load.ts';
import type { AnyScenario } from '../lab/scenario.ts';
import { seedsOf } from './scenario.ts';

const HIDDEN_SEEDS = [300, 600, 900];

test.each([
  ['payments', HIDDEN_SEEDS],
  ['postgres-pitr', [1, 2, 3]],
])('with a seed set, %s runs the seeds %j', async (slug, expected) => {
  const lab = await loadLab(slug);
  const scenario = lab.parts[0]?.scenarios[0] as AnyScenario;
  expect(seedsOf(lab, scenario, { mode: 'grade', from: HIDDEN_SEEDS })).toEqual(expected);
});
