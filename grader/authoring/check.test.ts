import { expect, test } from 'vitest';
import type { Lab, SimulatedLab } from '../lab/lab.ts';
import { emptyLab } from '../testing/run.ts';
import { checksOf } from './check.ts';

const scenario = { id: 'A1', title: 'a claim', points: 100, nodes: 1, run() {} };

function claimsOf(fields: Partial<SimulatedLab> | Partial<Lab>, seeds = 20): string {
  const parts = [
    { id: 'A', title: '', scenarios: [{ ...scenario, seeds: { test: 5, grade: 60 } }] },
  ];
  const lab = { ...emptyLab(), parts, ...fields } as Lab;
  return checksOf({ lab, mutants: [], variants: [], seeds })
    .map(({ description }) => description)
    .join('\n');
}

test.each([
  [20, 60],
  [90, 90],
])('with --seeds %i and 60 in lab grade, the solution gets %i', (asked, tried) => {
  expect(claimsOf({}, asked)).toContain(`the solution passes ${tried} seeds of each scenario`);
});

test('a lab without hunts hears nothing about hunts', () => {
  const envelope = { sizes: [1], faults: {}, longestFaultMs: 0, inputs: {} } as const;
  expect(claimsOf({ envelope })).not.toContain('hunt');
  expect(claimsOf({ hunts: [] })).not.toContain('hunt');
  expect(claimsOf({ hunts: [{ ...scenario, needs: [] }] })).toContain('no hunt fails');
});

test('nothing is claimed of bugs, variants, hints, clauses or a question that a lab does not have', () => {
  expect(claimsOf({})).not.toMatch(/each planted bug|variant|hints|clause|question/);
});

test('runs on real servers are not said to repeat', () => {
  expect(claimsOf({})).toContain('the same run');
  expect(claimsOf({ on: 'etcd' })).not.toContain('the same run');
});
