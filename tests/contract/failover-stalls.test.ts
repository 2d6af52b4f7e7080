/** A correct controller must not be failed when a grader stall makes its lease expire. */
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { ScenarioContext } from '../../grader/servers/harness/scenario/context.ts';
import { InfrastructureError } from '../../grader/servers/wait.ts';
import {
  expectPrimary,
  expectRejoined,
  type FailoverFixture,
} from '../../labs/postgres-failover/checks/failover.ts';
import { StallDetector } from '../../labs/postgres-failover/checks/stalls.ts';

/** Advances the clock by each of these gaps between two ticks. */
function detectorAfter(gapsMs: readonly number[], { sinceTickMs = 0 } = {}): StallDetector {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  onTestFinished(() => void vi.useRealTimers());
  const ctx = { nowMs: 0, atEnd() {}, assume: ScenarioContext.prototype.assume };
  const detector = new StallDetector(ctx, 750);
  for (const gapMs of gapsMs) {
    ctx.nowMs += gapMs;
    vi.advanceTimersToNextTimer();
  }
  ctx.nowMs += sinceTickMs;
  return detector;
}

test('short stalls do not add up to an excuse', async () => {
  await expect(detectorAfter([600, 600, 600]).assumeNoStall()).resolves.toBeUndefined();
});

test('one long stall leaves the run undecided, however long ago', async () => {
  const assumption = detectorAfter([100, 2100, 100]).assumeNoStall();
  await expect(assumption).rejects.toThrow(InfrastructureError);
  await expect(assumption).rejects.toThrow('a stall of 2.000 s');
});

test('a stall counts before the next tick has seen it', async () => {
  const detector = detectorAfter([100], { sinceTickMs: 2100 });
  await expect(detector.assumeNoStall()).rejects.toThrow('a stall of 2.000 s');
});

describe.each([
  ['a takeover', (fixture: FailoverFixture) => expectPrimary(fixture, ['n2'], 'after a crash')],
  ['a rejoin', expectRejoined],
])('%s that is late', (_, check) => {
  const missedDeadline = new Error('too late');
  const fixtureAfter = (gapMs: number) =>
    ({
      ctx: { eventually: () => Promise.reject(missedDeadline) },
      members: { leaseMs: 1500 },
      workload: { nowMs: 0 },
      stalls: detectorAfter([gapMs]),
    }) as unknown as FailoverFixture;

  test('fails on a steady machine', () =>
    expect(check(fixtureAfter(100))).rejects.toBe(missedDeadline));

  test('is undecided after a stall', () =>
    expect(check(fixtureAfter(2100))).rejects.toThrow(InfrastructureError));
});
