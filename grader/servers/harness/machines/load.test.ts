import { expect, onTestFinished, test, vi } from 'vitest';
import { describeOverload, waitAllowingForLoad } from './load.ts';

test('load explains a short wait, but not one that is long for that load', () => {
  expect(describeOverload(15_000, [20], 2)).toContain('20 processes want its 2 cores');
  expect(describeOverload(20_000, [20], 2)).toBeUndefined();
  expect(describeOverload(60_000, [80], 2)).toBeDefined();
});

test('moderate load explains nothing', () => {
  expect(describeOverload(0, [16], 2)).toBeUndefined();
});

test.each([
  { isOverloaded: false, readyAtMs: 22_000, outcome: 'waited 10 s for a leader' },
  { isOverloaded: true, readyAtMs: 22_000, outcome: 'met' },
  { isOverloaded: true, readyAtMs: 90_000, outcome: 'waited 40 s for a leader' },
])('only load extends a deadline, and at most fourfold: $outcome', async (example) => {
  vi.useFakeTimers({ now: 0 });
  onTestFinished(() => void vi.useRealTimers());
  const outcome = waitAllowingForLoad(
    'a leader',
    async () => Date.now() >= example.readyAtMs,
    { withinMs: 10_000, everyMs: 1000 },
    () => example.isOverloaded,
  ).then(
    () => 'met',
    ({ message }: Error) => message,
  );
  await vi.runAllTimersAsync();
  expect(await outcome).toBe(example.outcome);
});
