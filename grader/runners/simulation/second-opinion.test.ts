import { expect, test } from 'vitest';
import { ENDLESS_LOOP, OUT_OF_MEMORY } from './runaways.ts';
import { SecondOpinions, type SeedOutcome } from './second-opinion.ts';

const RUN = { seed: 1, traceHash: '', virtualMs: 0, events: 0 };
const hit = (limit: typeof ENDLESS_LOOP | typeof OUT_OF_MEMORY) =>
  ({ ...RUN, verdict: 'failed', finding: { ...limit, evidence: '', atMs: 0 } }) as const;

const OUTCOMES = {
  pass: { result: { ...RUN, verdict: 'passed' } },
  loop: { result: hit(ENDLESS_LOOP), loopLocation: 'node.ts:1:1' },
  memory: { result: hit(OUT_OF_MEMORY), isDeath: true },
  abort: { result: { ...RUN, verdict: 'undecided', undecided: 'SIGABRT' }, isDeath: true },
} satisfies Record<string, SeedOutcome>;

/** The answer after each of these outcomes of one seed. */
function answersTo(names: readonly (keyof typeof OUTCOMES)[], opinions = new SecondOpinions()) {
  const outcomes = names.map((name) => OUTCOMES[name]);
  return outcomes.map(
    (outcome, i) => opinions.judge(outcome, outcomes.slice(0, i))?.verdict ?? 'again',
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
  const opinions = new SecondOpinions();
  answersTo(['loop', 'loop'], opinions);
  expect([answersTo(['loop'], opinions), answersTo(['memory'], opinions)]).toEqual([
    ['failed'],
    ['again'],
  ]);
});

test('after a loop that ended after all, every run gets the long limits', () => {
  const opinions = new SecondOpinions();
  answersTo(['memory', 'pass'], opinions);
  expect(opinions.needsPatience).toBe(false);
  answersTo(['loop', 'pass'], opinions);
  expect(opinions.needsPatience).toBe(true);
});
