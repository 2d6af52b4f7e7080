/** Each fast path nearly always gives a verdict, and agrees with brute force when it does. */
import { describe, expect, test } from 'vitest';
import type { Operation } from '../history.ts';
import {
  type CounterInput,
  casRegister,
  counter,
  type QueueInput,
  queue,
  type RegisterInput,
  type RegisterOutput,
} from '../models.ts';
import { isLinearizableByBruteForce, type Sampler, sample } from '../testing/random.ts';
import { verifiedVerdict } from '../testing/verify.ts';
import { checkLinearizability } from './check.ts';
import type { FastPathChecker } from './fast-path.ts';
import { createCounterChecker } from './grow-only-counter.ts';
import { strategyFor } from './strategy.ts';
import { checkUniqueQueue } from './unique-queue.ts';
import { createUniqueWritesChecker } from './unique-writes.ts';

const HISTORIES = Number(process.env.HISTORIES ?? 1500);

/** Breaks ties between timestamps, because only the search handles all ties. */
const withDistinctTimes = <I, O>(history: readonly Operation<I, O>[]) =>
  history.map((operation, i) => ({
    ...operation,
    callAt: operation.callAt + i / 100,
    returnAt: operation.returnAt + i / 100 + 0.005,
  }));

/** Returns the share of the legal and of the illegal histories that the method decided. */
function compareWithBruteForce<S, I, O>(
  samplerOf: () => Sampler<S, I, O>,
  fastPath: FastPathChecker<I, O>,
  times: 'coarse' | 'distinct',
) {
  const counts = { ok: [0, 0], violated: [0, 0] } satisfies Record<string, [number, number]>;
  for (let seed = 1; seed <= HISTORIES; seed++) {
    const sampler = samplerOf();
    const sampled = sample(sampler, seed, { size: 3 + (seed % 7), clients: 1 + (seed % 4) });
    const history = times === 'coarse' ? sampled : withDistinctTimes(sampled);
    const expected = isLinearizableByBruteForce(sampler.model, history) ? 'ok' : 'violated';
    const { model, lookAheadAfterSteps } = strategyFor(sampler.model);
    for (const options of [{ fastPath }, { lookAheadAfterSteps }])
      if (verifiedVerdict(model, history, options) !== expected)
        throw new Error(`seed ${seed} is ${expected}`);
    counts[expected][0] += fastPath(history) === undefined ? 0 : 1;
    counts[expected][1]++;
  }
  expect(Math.min(counts.ok[1], counts.violated[1])).toBeGreaterThan(HISTORIES / 20);
  return { ok: counts.ok[0] / counts.ok[1], violated: counts.violated[0] / counts.violated[1] };
}

function queueSampler(): Sampler<readonly string[], QueueInput, { value: string | null }> {
  let lastValue = 0;
  return {
    model: queue,
    input: (rng) =>
      rng.chance(0.5) ? { kind: 'enqueue', value: `v${++lastValue}` } : { kind: 'dequeue' },
    correctOutput: ([value = null]) => ({ value }),
    randomOutput: (rng) => ({ value: rng.chance(0.3) ? null : `v${rng.int(1, lastValue + 1)}` }),
  };
}

function registerSampler(): Sampler<number, RegisterInput<number>, RegisterOutput<number>> {
  let lastValue = 0;
  return {
    model: casRegister(0),
    input: (rng) => (rng.chance(0.5) ? { kind: 'write', value: ++lastValue } : { kind: 'read' }),
    correctOutput: (value) => ({ value }),
    randomOutput: (rng) => ({ value: rng.int(0, lastValue + 1) }),
  };
}

const counterSampler = (): Sampler<number, CounterInput, { value: number }> => ({
  model: counter,
  input: (rng) => (rng.chance(0.5) ? { kind: 'add', by: rng.int(0, 3) } : { kind: 'read' }),
  correctOutput: (value) => ({ value }),
  randomOutput: (rng) => ({ value: rng.int(0, 6) }),
});

describe.each([
  ['distinct', 0.999],
  ['coarse', 0.7],
] as const)('with %s times', { timeout: 0 }, (times, minDecidedFraction) => {
  test('a queue of unique values', () => {
    const { ok, violated } = compareWithBruteForce(queueSampler, checkUniqueQueue, times);
    expect(Math.min(ok, violated)).toBeGreaterThanOrEqual(minDecidedFraction);
  });

  test('a register with unique writes', () => {
    const { ok } = compareWithBruteForce(
      registerSampler,
      createUniqueWritesChecker(casRegister(0)),
      times,
    );
    expect(ok).toBeGreaterThanOrEqual(minDecidedFraction);
  });

  test('a counter that only grows', () => {
    const { ok, violated } = compareWithBruteForce(
      counterSampler,
      createCounterChecker(counter),
      times,
    );
    expect(Math.min(ok, violated)).toBeGreaterThan(0.7);
  });
});

test('an indeterminate dequeue may have taken either of two values whose enqueues end together', () => {
  const history: Operation<QueueInput, { value: string | null }>[] = [
    {
      client: 'c1',
      input: { kind: 'enqueue', value: 'stays' },
      outcome: 'ok',
      callAt: 0,
      returnAt: 2,
    },
    {
      client: 'c2',
      input: { kind: 'enqueue', value: 'taken' },
      outcome: 'ok',
      callAt: 1,
      returnAt: 2,
    },
    {
      client: 'c2',
      input: { kind: 'enqueue', value: 'seen' },
      outcome: 'ok',
      callAt: 2,
      returnAt: 3,
    },
    { client: 'c3', input: { kind: 'dequeue' }, outcome: 'unknown', callAt: 4, returnAt: Infinity },
    {
      client: 'c1',
      input: { kind: 'dequeue' },
      outcome: 'ok',
      output: { value: 'seen' },
      callAt: 5,
      returnAt: 6,
    },
  ];
  expect(verifiedVerdict(queue, history, { fastPath: checkUniqueQueue })).toBe('ok');
});

test('a copy of a built-in model with another step gets the search', () => {
  const step: typeof queue.step = (state, input, output) =>
    input.kind === 'enqueue' && state.length === 1 ? undefined : queue.step(state, input, output);
  const history = ['a', 'b'].map((value, at): Operation<QueueInput, never> => {
    return {
      client: 'c',
      input: { kind: 'enqueue', value },
      outcome: 'ok',
      callAt: at,
      returnAt: at + 0.5,
    };
  });
  const { model, ...strategy } = strategyFor({ ...queue, step });
  expect(checkLinearizability(model, history, strategy).verdict).toBe('violated');
});
