import { expect, test } from 'vitest';
import { RetryPolicy, type SeedOutcome } from './retry-policy.ts';
import { ENDLESS_LOOP, OUT_OF_MEMORY } from './runaways.ts';

const RUN = { seed: 1, traceHash: '', virtualMs: 0, events: 0 };
const hit = (limit: typeof ENDLESS_LOOP | typeof OUT_OF_MEMORY) =>
  ({ ...RUN, verdict: 'failed', finding: { ...limit, evidence: '', atMs: 0 } }) as const;

const OUTCOMES = {
  pass: { result: { ...RUN, verdict: 'passed' } },
  loop: { result: hit(ENDLESS_LOOP), loopLocation: 'node.ts:1:1' },
  memory: { result: hit(OUT_OF_MEMORY), isCrash: true },
  abort: { result: { ...RUN, verdict: 'undecided', undecided: 'SIGABRT' }, isCrash: true },
} satisfies Record<string, SeedOutcome>;

/** The answer after each of these outcomes of one seed. */
function answersTo(names: readonly (keyof typeof OUTCOMES)[], policy = new RetryPolicy()) {
  const outcomes = names.map((name) => OUTCOMES[name]);
  return outcomes.map(
    (outcome, i) => policy.judge(outcome, outcomes.slice(0, i))?.verdict ?? 'again',
  );
}

test.each([
  [['pass'], 'passed'],
  [['loop', 'pass'], 'passed'],
  [['memory', 'pass'], 'passed'],
  [['abort', 'memory', 'pass'], 'passed'],
  [['loop', 'loop'], 'failed'],
  [['loop', 'memory'], 'failed'],
  [['memory', 'abort', 'memory'], 'failed'],
  [['abort', 'abort', 'abort'], 'undecided'],
  [['abort', 'abort', 'memory'], 'undecided'],
] as const)('a seed that ends as %j in new workers is %s', (names, verdict) => {
  expect(answersTo(names)).toEqual([...names.slice(1).map(() => 'again'), verdict]);
});

test('a loop that is proven is not proven again in another scenario', () => {
  const policy = new RetryPolicy();
  answersTo(['loop', 'loop'], policy);
  expect([answersTo(['loop'], policy), answersTo(['memory'], policy)]).toEqual([
    ['failed'],
    ['again'],
  ]);
});

test('after a loop that ended after all, every run gets the long limits', () => {
  const policy = new RetryPolicy();
  answersTo(['memory', 'pass'], policy);
  expect(policy.needsExtendedLimits).toBe(false);
  answersTo(['loop', 'pass'], policy);
  expect(policy.needsExtendedLimits).toBe(true);
});
