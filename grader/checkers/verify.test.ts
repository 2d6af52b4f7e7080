/**
 * All checkers return the same kind of result, and their work grows about linearly on ordinary
 * histories. Work is counted, not timed.
 */
import { expect, test } from 'vitest';
import type { Operation } from './history.ts';
import { kv } from './models.ts';
import { verifyHistory } from './verify.ts';

/** The operation at `index` of a history. It overlaps the next `overlaps` operations. */
function completedOperation<const Input, const Output>(
  index: number,
  input: Input,
  output: Output,
  overlaps = 0,
): Operation<Input, Output> {
  const [callAt, returnAt] = [2 * index, 2 * (index + overlaps) + 1];
  return { client: `c${index % 5}`, input, output, outcome: 'ok', callAt, returnAt };
}

/**
 * Puts of unique values, each followed by a get; the last get returns the first value if `isStale`.
 */
function putsAndGets(count: number, { isStale = false, overlaps = 3 } = {}) {
  return Array.from({ length: count }, (_, i) => {
    const value = `v${isStale && i === count - 1 ? 0 : i >> 1}.`;
    return i % 2 === 0
      ? completedOperation(i, { kind: 'put', key: 'x', value }, { value: '' }, overlaps)
      : completedOperation(i, { kind: 'get', key: 'x' }, { value }, overlaps);
  });
}

test.each([
  ['linearizable', 'violated', 'contradiction'],
  ['sequential', 'ok', 'order'],
] as const)('a stale read of an object, as %s, is %s', (consistency, verdict, type) => {
  const history = putsAndGets(4, { isStale: true, overlaps: 0 });
  expect(verifyHistory(history, { model: kv, consistency })).toMatchObject({
    verdict,
    evidence: { type },
  });
});

test.each([
  ['serializable', 'ok', 'isolation'],
  [undefined, 'violated', 'isolation'],
  ['monotonic-reads', 'ok', 'weak'],
  ['read-your-writes', 'violated', 'weak'],
] as const)('a client that misses its own write, as %s, is %s', (consistency, verdict, type) => {
  const history = [
    completedOperation(0, [['w', 'x', 1]], [['w', 'x', 1]]),
    completedOperation(5, [['r', 'x', null]], [['r', 'x', null]]),
  ];
  const result = verifyHistory(history, { model: 'rw-register', consistency, width: 72 });
  expect(result).toMatchObject({ verdict, evidence: { type } });
  expect(result.lines.filter((line) => line.length > 72)).toEqual([]);
});

test('a search that reaches its limit is undecided', () => {
  expect(verifyHistory(putsAndGets(100), { model: kv, stepsMax: 5 })).toMatchObject({
    verdict: 'undecided',
    summary:
      'undecided: the history of key "x" (100 operations, up to 4 at once) was not decided in 5 steps',
  });
});

/** Counts the model's steps and the look-ahead's queries for a verdict and its explanation. */
function countModelCalls(count: number, { isStale = false } = {}): number {
  let callCount = 0;
  const step: typeof kv.step = (...args) => {
    callCount++;
    return kv.step(...args);
  };
  const lookAhead: typeof kv.lookAhead = (operations) => {
    const isFeasible = kv.lookAhead?.(operations);
    return (
      isFeasible &&
      ((state, isLinearized) => isFeasible(state, (i) => ++callCount > 0 && isLinearized(i)))
    );
  };
  // The append rules out the direct proof of a stale read, so explaining has to search.
  const append = completedOperation(-9, { kind: 'append', key: 'x', value: 'a' }, { value: '' });
  const history = [append, ...putsAndGets(count, { isStale })];
  const { verdict } = verifyHistory(history, { model: { ...kv, step, lookAhead } });
  expect(verdict).toBe(isStale ? 'violated' : 'ok');
  return callCount;
}

test('four times the operations take less than six times the work', () => {
  expect(countModelCalls(4000)).toBeLessThan(6 * countModelCalls(1000));
});

test('explaining a long history takes far less than the square of its length', () => {
  expect(countModelCalls(6000, { isStale: true })).toBeLessThan(6000 ** 2 / 10);
});
