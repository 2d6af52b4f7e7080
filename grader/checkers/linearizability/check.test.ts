import { expect, test } from 'vitest';
import { isLinearizableByBruteForce, sample } from '../testing/random.ts';
import { samplers } from '../testing/samplers.ts';
import { verifiedVerdict } from '../testing/verify.ts';

const HISTORIES = Number(process.env.HISTORIES ?? 1500);

test.each(samplers.map((sampler) => [sampler.model.name, sampler] as const))(
  'random histories of a %s get the verdict of trying every order',
  { timeout: 0 },
  (_, sampler) => {
    const counts = { ok: 0, violated: 0 };
    for (let seed = 1; seed <= HISTORIES; seed++) {
      const history = sample(sampler, seed, { size: 3 + (seed % 6), clients: 1 + (seed % 4) });
      const expected = isLinearizableByBruteForce(sampler.model, history) ? 'ok' : 'violated';
      const verdict = verifiedVerdict(sampler.model, history, { lookAheadAfterSteps: 0 });
      expect([seed, verdict]).toEqual([seed, expected]);
      counts[expected]++;
    }
    // Both verdicts must really occur, or the comparison shows nothing.
    expect(Math.min(counts.ok, counts.violated)).toBeGreaterThan(HISTORIES / 50);
  },
);
