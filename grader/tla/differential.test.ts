/**
 * Tests that need no expected values of ours: generated specifications against a naive checker, and
 * each sample model against rewritings of itself and with the caches off.
 * `scripts/verify/tla-generated.ts` runs many more seeds, also against TLC.
 */
import { expect, it } from 'vitest';
import { compareWithNaive, verdictFor } from './testing/differential.ts';
import { sampleModel } from './testing/models.ts';
import { rewriteRandomly } from './testing/rewrite.ts';

function expectAgreement(firstSeed: number, endSeed: number): void {
  const verdicts = new Set<string>();
  for (let seed = firstSeed; seed < endSeed; seed++) {
    const { expected, difference } = compareWithNaive(seed);
    expect(difference).toBeUndefined();
    verdicts.add(expected.replace(/ \d+/, ''));
  }
  expect([...verdicts].sort()).toEqual(['holds', 'not live', 'unsafe']);
}

it('agrees with a naive checker on generated specifications', () => expectAgreement(0, 40));

it('agrees with it on more of them', { tags: ['long', 'deep'] }, () => expectAgreement(40, 1000));

const SAMPLES = [
  ...'Buffer Commit EdgeCases Instances Jugs Lease Paxos Peterson Ring'
    .split(' ')
    .map((name) => [name, '']),
  ...'Busy True3 True4 True5 False2 False3 False5'.split(' ').map((name) => ['Peterson', name]),
];

it.each(SAMPLES)(
  '%s %s keeps its answer when it is rewritten',
  { tags: ['long'] },
  (name, property) => {
    const model = sampleModel(name, (config) => config.replace('Progress', property || 'Progress'));
    const expected = verdictFor(model, { caches: false });
    expect(expected).toMatch(/^(holds \d+|not live \d+|unsafe)$/);
    expect(verdictFor(model)).toBe(expected);
    for (let seed = 0; seed < 10; seed++) {
      const rewrittenModel = rewriteRandomly(model, seed);
      expect(verdictFor(rewrittenModel), rewrittenModel.specification.text).toBe(expected);
    }
  },
);
