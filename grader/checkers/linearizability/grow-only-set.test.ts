import { expect, test } from 'vitest';
import { growOnlySet, type SetInput } from '../models.ts';
import { isLinearizableByBruteForce, type Sampler, sample } from '../testing/random.ts';
import { checkGrowOnlySet } from './grow-only-set.ts';

const ELEMENTS = ['a', 'b', 'c', 'd'];

const sampler: Sampler<readonly string[], SetInput, { readonly values: readonly string[] }> = {
  model: growOnlySet,
  input: (rng) => (rng.chance(0.5) ? { kind: 'read' } : { kind: 'add', value: rng.pick(ELEMENTS) }),
  correctOutput: (state) => ({ values: state }),
  randomOutput: (rng) => ({ values: ELEMENTS.filter(() => rng.chance(0.5)) }),
};

test('random histories get the verdict of trying every order', { timeout: 0 }, () => {
  const counts = { ok: 0, violated: 0 };
  for (let seed = 1; seed <= Number(process.env.HISTORIES ?? 3000); seed++) {
    const history = sample(sampler, seed, { size: 3 + (seed % 6), clients: 1 + (seed % 4) });
    const expected = isLinearizableByBruteForce(growOnlySet, history) ? 'ok' : 'violated';
    expect([seed, checkGrowOnlySet(growOnlySet, history).verdict]).toEqual([seed, expected]);
    counts[expected]++;
  }
  expect(Math.min(counts.ok, counts.violated)).toBeGreaterThan(100);
});

test('an add that is called as a read returns may precede it, if it is from another client', () => {
  const read = { client: 'c1', input: { kind: 'read' }, output: { values: ['a'] } } as const;
  const add = {
    input: { kind: 'add', value: 'a' },
    outcome: 'ok',
    callAt: 5,
    returnAt: 7,
  } as const;
  const sameClientAdd = { ...add, client: 'c1', output: { values: [] } };
  const first = { ...read, outcome: 'ok', callAt: 0, returnAt: 5 } as const;
  expect(checkGrowOnlySet(growOnlySet, [first, sameClientAdd]).verdict).toBe('violated');
  expect(
    checkGrowOnlySet(growOnlySet, [first, sameClientAdd, { ...sameClientAdd, client: 'c2' }])
      .verdict,
  ).toBe('ok');
});
