import { expect, test } from 'vitest';
import { RetryPolicy, type SeedOutcome } from './retry-policy.ts';
import { ENDLESS_LOOP, OUT_OF_MEMORY } from './runaway-findings.ts';

const BASE_RESULT = { seed: 1, traceHash: '', virtualMs: 0, events: 0 };
const limitFailure = (limit: typeof ENDLESS_LOOP | typeof OUT_OF_MEMORY) =>
  ({ ...BASE_RESULT, verdict: 'failed', finding: { ...limit, evidence: '', atMs: 0 } }) as const;

const OUTCOMES = {
  pass: { result: { ...BASE_RESULT, verdict: 'passed' } },
  loop: { result: limitFailure(ENDLESS_LOOP), loopLocation: 'node.ts:1:1' },
  memory: { result: limitFailure(OUT_OF_MEMORY), isCrash: true },
  abort: { result: { ...BASE_RESULT, verdict: 'undecided', undecided: 'SIGABRT' }, isCrash: true },
} satisfies Record<string, SeedOutcome>;

/** The decision after each of these outcomes of one seed. */
function decisionsFor(names: readonly (keyof typeof OUTCOMES)[], policy = new RetryPolicy()) {
  const outcomes = names.map((name) => OUTCOMES[name]);
  return outcomes.map(
    (outcome, i) => policy.finalResultOf(outcome, outcomes.slice(0, i))?.verdict ?? 'again',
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
  expect(decisionsFor(names)).toEqual([...names.slice(1).map(() => 'again'), verdict]);
});

test('a loop that is proven is not proven again in another scenario', () => {
  const policy = new RetryPolicy();
  decisionsFor(['loop', 'loop'], policy);
  expect([decisionsFor(['loop'], policy), decisionsFor(['memory'], policy)]).toEqual([
    ['failed'],
    ['again'],
  ]);
});

test('after a loop that ended after all, every run gets the long limits', () => {
  const policy = new RetryPolicy();
  decisionsFor(['memory', 'pass'], policy);
  expect(policy.needsExtendedLimits).toBe(false);
  decisionsFor(['loop', 'pass'], policy);
  expect(policy.needsExtendedLimits).toBe(true);
});
