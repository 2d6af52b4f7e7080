/** CPU starvation must never fail a correct program, as an endless loop or otherwise. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { bundleFiles, emptyLab, nodeSource, scenarioOf } from '../../testing/run.ts';
import { NODE_ENGINE } from './node-engine.ts';
import { openBundle } from './open.ts';
import { runScenario } from './run.ts';
import { type Interruption, type TimeLimitOptions, timeLimitsOf } from './time-limits.ts';

/**
 * Cuts off every attempt as `interrupt` says, and returns the verdict and the time that it took.
 */
function simulateAttempts(
  interrupt: (limitMs: number, attempt: number) => Interruption,
  options: Partial<TimeLimitOptions> = {},
) {
  const limits = timeLimitsOf({ timeoutMs: 10_000, ...options });
  let totalMs = 0;
  for (let limit = limits.first, attempt = 0; ; attempt++) {
    const interruption = interrupt(limit.limitMs, attempt);
    totalMs += limit.limitMs;
    if (limit.isSubmissionAtFault(interruption)) return { verdict: 'failed', totalMs };
    const next = limits.nextAfter(interruption);
    if (next === undefined) return { verdict: 'undecided', totalMs };
    limit = next;
  }
}

function interruptionAt(
  eventKey: string | undefined,
  limitMs: number,
  cpuMs: number,
): Interruption {
  return { eventKey, beforeEventMs: 0, eventMs: limitMs, eventCpuMs: cpuMs, runCpuMs: cpuMs };
}

test('stalls at different events are never blamed, even if they are charged as CPU time', async () => {
  const cpuTimes = fc.array(fc.nat(7000), { minLength: 6, maxLength: 6 });
  const property = fc.property(cpuTimes, (cpuMs) => {
    const stall = (limitMs: number, i: number) =>
      interruptionAt(`event ${i}`, limitMs, Math.min(limitMs, cpuMs[i] ?? 0));
    expect(simulateAttempts(stall).verdict).toBe('undecided');
  });
  await fc.assert(property, { seed: 1 });
});

test.each([
  [1, 3000],
  [0.25, 7000],
  [0.05, 52_000],
])('a loop that gets %d of a CPU is blamed within %i ms', (cpuShare, withinMs) => {
  const { verdict, totalMs } = simulateAttempts((limitMs) =>
    interruptionAt('event 7', limitMs, limitMs * cpuShare),
  );
  expect(verdict).toBe('failed');
  expect(totalMs).toBeLessThan(withinMs);
});

test('under a short timeout, a loop that gets 2 % of a CPU is still blamed', () => {
  const interruptLoop = (limitMs: number) => interruptionAt('event 7', limitMs, limitMs * 0.02);
  const options = { timeoutMs: 400, usesExtendedLimits: true };
  expect(simulateAttempts(interruptLoop, options).verdict).toBe('failed');
});

test('a retry gives an event the long limit', () => {
  const interruptLoop = (limitMs: number) => interruptionAt('event 7', limitMs, limitMs);
  expect(simulateAttempts(interruptLoop, { usesExtendedLimits: true })).toEqual({
    verdict: 'failed',
    totalMs: 10_000,
  });
});

test('a run that moves is blamed only once it has had its CPU time', () => {
  const outcomeAtCpuShare = (cpuShare: number) =>
    simulateAttempts((limitMs) => interruptionAt(undefined, limitMs, limitMs * cpuShare));
  expect([outcomeAtCpuShare(1).verdict, outcomeAtCpuShare(0.1).verdict]).toEqual([
    'failed',
    'undecided',
  ]);
});

const stall = (ms: number) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);

test('a starved run is ended between two events, and is undecided', { retry: 3 }, () => {
  const limitMs = 1000;
  let hasUnwound = false;
  const { result } = runScenario({
    lab: emptyLab(),
    scenario: scenarioOf({
      nodes: 0,
      run(cluster) {
        // An interruption by V8 skips `finally`.
        try {
          for (;;) {
            stall(1);
            cluster.run(1);
          }
        } finally {
          hasUnwound = true;
        }
      },
    }),
    seed: 1,
    realms: [],
    locate: () => undefined,
    timeLimit: { limitMs, isSubmissionAtFault: () => false },
    interrupter: NODE_ENGINE.interrupter,
  });
  expect(result).toMatchObject({
    verdict: 'undecided',
    undecided: expect.stringContaining('too busy'),
  });
  expect(hasUnwound).toBe(true);
});

test('a run whose events all return is called slow, and no loop is blamed', () => {
  const { result } = runScenario({
    lab: emptyLab(),
    scenario: scenarioOf({
      nodes: 0,
      run(cluster) {
        for (;;) {
          stall(1);
          cluster.run(1);
        }
      },
    }),
    seed: 1,
    realms: [],
    locate: () => undefined,
    timeLimit: { limitMs: 10, isSubmissionAtFault: () => true },
  });
  expect(result.finding).toMatchObject({
    rule: 'A run must end within its limit of processor time',
    lookAt: expect.not.stringContaining('loop'),
  });
});

test('a time limit amid rejected promises neither aborts Node nor leaves a rejection', async () => {
  const source = 'reject() { Promise.reject(1).catch(() => {}); }';
  const bundleResult = await bundleFiles(nodeSource(source));
  if ('problems' in bundleResult) throw new Error(JSON.stringify(bundleResult.problems));
  const session = await openBundle(emptyLab(), bundleResult.loaded, { runTimeoutMs: 30 });
  let attempts = 0;
  const scenario = scenarioOf({
    nodes: 1,
    run(cluster) {
      // `invoke` never calls `onProgress`, so it is the timeout of V8 that interrupts this loop.
      const endMs = ++attempts % 2 === 1 ? performance.now() + 100 : 0;
      while (performance.now() < endMs) cluster.invoke('n1', 'reject');
    },
  });
  for (let seed = 1; seed <= 30; seed++) {
    const { result } = await session.run(scenario, seed);
    expect(result.finding?.ruleId).not.toBe('node-threw');
  }
  session.close();
  expect(attempts).toBeGreaterThanOrEqual(30);
});

test('a run that is repeated to explain it gets longer than it had, as it records more', async () => {
  const built = await bundleFiles(nodeSource(''));
  if ('problems' in built) throw new Error('the node does not build');
  const limitsMs: number[] = [];
  const onRun = (limitMs: number) => void limitsMs.push(limitMs);
  const session = await openBundle(emptyLab(), built.loaded, { onRun });
  const scenario = scenarioOf({ run: (cluster) => cluster.run(1) });
  const run = await session.run(scenario, 1);
  const [plainMs = 0] = limitsMs.splice(0);
  await session.explain(scenario, run);
  session.close();
  expect(limitsMs[0]).toBeGreaterThan(3 * plainMs);
});
