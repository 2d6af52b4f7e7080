import { expect, test } from 'vitest';
import { byCall, type Operation } from '../history.ts';
import { checkLinearizability } from '../linearizability/check.ts';
import { casRegister, type Model } from '../models.ts';
import { sample } from '../testing/random.ts';
import { samplers } from '../testing/samplers.ts';
import { checkSequential } from './check.ts';

/** Tries every interleaving of the clients' operations. */
function isSequentialByBruteForce<S, I, O>(
  model: Model<S, I, O>,
  history: readonly Operation<I, O>[],
): boolean {
  const search = (
    states: ReadonlyMap<string, S>,
    remaining: readonly Operation<I, O>[],
  ): boolean => {
    if (remaining.every(({ outcome }) => outcome !== 'ok')) return true;
    return remaining.some((op) => {
      const isLater = remaining.some(
        (other) =>
          other.client === op.client &&
          other.outcome === 'ok' &&
          op.outcome === 'ok' &&
          (byCall(other, op) || remaining.indexOf(other) - remaining.indexOf(op)) < 0,
      );
      if (isLater) return false;
      const key = model.key?.(op.input) ?? '';
      const state = states.get(key) ?? model.initial;
      const next = model.step(state, op.input, op.outcome === 'ok' ? op.output : undefined);
      if (next === undefined) return false;
      return search(
        new Map(states).set(key, next),
        remaining.filter((other) => other !== op),
      );
    });
  };
  return search(new Map(), history);
}

test.each(samplers.map((sampler) => [sampler.model.name, sampler] as const))(
  'random histories of a %s get the verdict of trying every interleaving',
  { timeout: 0 },
  (_, sampler) => {
    const counts = { ok: 0, violated: 0, weaker: 0 };
    for (let seed = 1; seed <= 1200; seed++) {
      const history = sample(sampler, seed, { size: 3 + (seed % 5), clients: 2 + (seed % 2) });
      const expected = isSequentialByBruteForce(sampler.model, history) ? 'ok' : 'violated';
      expect([seed, checkSequential(sampler.model, history).verdict]).toEqual([seed, expected]);
      counts[expected]++;
      const isLinearizable = checkLinearizability(sampler.model, history).verdict === 'ok';
      if (isLinearizable) expect(expected).toBe('ok');
      else if (expected === 'ok') counts.weaker++;
    }
    expect(Math.min(counts.ok, counts.violated, counts.weaker)).toBeGreaterThan(0);
  },
);

test('a search that reaches its step limit is undecided', () => {
  const [sampler] = samplers;
  if (sampler === undefined) throw new Error('there are no samplers');
  const history = sample(sampler, 2, { size: 30, clients: 6 });
  expect(checkSequential(sampler.model, history, { stepsMax: 3 }).verdict).toBe('undecided');
});

test('one client with many operations, and many keys', () => {
  const history = Array.from({ length: 20_000 }, (_, i) => {
    const input = { kind: 'write', key: `k${i % 500}`, value: i } as const;
    return { client: 'c', input, outcome: 'ok', callAt: i, returnAt: i + 0.5 } as const;
  });
  const model = { ...casRegister<number>(0), key: ({ key }: { key: string }) => key };
  expect(checkSequential(model as never, history).verdict).toBe('ok');
});

test('a linearizable history is accepted quickly, however many clients overlap', () => {
  const history = Array.from({ length: 10_000 }, (_, i) => {
    const value = i - (i % 2);
    const input = i % 2 === 0 ? ({ kind: 'write', value } as const) : ({ kind: 'read' } as const);
    const output = i % 2 === 0 ? undefined : { value };
    return { client: `c${i % 10}`, input, output, outcome: 'ok', callAt: i, returnAt: i + 7 };
  });
  const result = checkSequential(casRegister<number>(0), history as never);
  expect(result.verdict === 'ok' && result.order).toHaveLength(10_000);
});
