import { expect, test } from 'vitest';
import { emptyLab, scenarioOf } from '../testing/run.ts';
import { seedCounts } from './lab.ts';
import type { Scenario } from './scenario.ts';

const plan = () => [];
const envelope = { sizes: [2], faults: {}, longestFaultMs: 1, inputs: {} } as const;

test.each<[string, Partial<Scenario>, number]>([
  ['a script', {}, 4],
  ['a plan', { plan }, 10],
  ['a swarm', { plan, envelope }, 48],
  ['a sweep, even with a plan', { plan, sweep: ['fsync'] }, 2],
  ['a script with many sizes', { sizes: [1, 2, 3, 4, 5, 6] }, 6],
  ['a scenario that names its own', { plan, seeds: { test: 3, grade: 9 } }, 3],
])('%s gets its number of seeds', (_, fields, count) => {
  const scenario = { ...scenarioOf({ run() {} }), ...fields };
  expect(seedCounts(emptyLab(), scenario).test).toBe(count);
});
