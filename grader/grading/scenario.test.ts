import { join } from 'node:path';
import { expect, test } from 'vitest';
import { loadLab } from '../lab/load.ts';
import type { AnyScenario } from '../lab/scenario.ts';
import { labFolder } from '../os/paths.ts';
import { scenariosIn } from '../results/report.ts';
import { grade } from './grade.ts';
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

test('a failure keeps its diagnosis without a budget for shrinking', {
  timeout: 60_000,
}, async () => {
  const submission = join(labFolder('payments'), 'skeleton');
  const options = { seeds: { count: 1 }, shrinkBudget: 0, jobs: 1 };
  const report = await grade({ lab: 'payments', submission, only: ['A3'], ...options });
  const [{ shrunk } = {}] = scenariosIn(report);
  expect(JSON.stringify(shrunk?.finding.steps)).toContain('begins pay');
});
