import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { type RecordedOperation, Recording } from './history.ts';
import { judgeHistory } from './judge.ts';

const put = (value: string, callAt: number, returnAt?: number): RecordedOperation => ({
  client: `c${callAt}`,
  input: { kind: 'put', key: 'k', value },
  callAt,
  ...(returnAt === undefined ? { outcome: 'unknown' } : { outcome: 'ok', output: {}, returnAt }),
});
const get = (values: string[], callAt: number, returnAt: number): RecordedOperation => ({
  client: `c${callAt}`,
  input: { kind: 'get', key: 'k' },
  outcome: 'ok',
  output: { values },
  callAt,
  returnAt,
});
const verdictOf = (...args: Parameters<typeof judgeHistory>) =>
  judgeHistory(...args).checkerResult.verdict;

test('a put in flight may come and go if the store is regular, but not if linearizable', () => {
  const history = [put('a', 0, 1), put('b', 2), get(['b'], 3, 4), get(['a'], 5, 6)];
  expect([verdictOf(history, 'regular'), verdictOf(history)]).toEqual(['ok', 'violated']);
});

test('concurrent puts may be siblings, and consecutive ones may not', () => {
  expect(verdictOf([put('a', 0, 2), put('b', 1, 3), get(['a', 'b'], 4, 5)], 'regular')).toBe('ok');
  const history = [put('a', 0, 1), put('b', 2, 3), get(['a', 'b'], 4, 5)];
  expect(judgeHistory(history, 'regular').checkerResult).toMatchObject({
    verdict: 'violated',
    evidence: { type: 'contradiction' },
  });
});

test('a refused put explains no value', () => {
  const history = [{ ...put('a', 0, 1), outcome: 'fail' as const }, get(['a'], 2, 3)];
  expect(verdictOf(history)).toBe('violated');
});

test('with one get, regular and linearizable agree', async () => {
  const times = fc.shuffledSubarray([...Array(10).keys()], { minLength: 10 });
  const values = fc.array(fc.constantFrom('', 'a', 'b', 'c'), { minLength: 5, maxLength: 5 });
  await fc.assert(
    fc.property(times, values, fc.nat(7), (allTimes, allValues, unknownIndex) => {
      const history = allValues.map((value, i) => {
        const [callAt = 0, returnAt = 0] = allTimes.slice(2 * i, 2 * i + 2).sort();
        if (i === 0) return get([value], callAt, returnAt);
        return put(value, callAt, i === unknownIndex ? undefined : returnAt);
      });
      expect(verdictOf(history, 'regular')).toBe(verdictOf(history));
    }),
    { numRuns: 500 },
  );
});

test('a reply after the end of the recording is not judged', () => {
  const recording = new Recording();
  recording.begin('c1', { kind: 'put', key: 'k', value: 'a' })('ok', {});
  const complete = recording.begin('c2', { kind: 'get', key: 'k' });
  recording.stop('it is full');
  recording.begin('c1', { kind: 'put', key: 'k', value: 'b' })('ok', {});
  complete('ok', { values: ['b'] });
  expect(verdictOf(recording.operations)).toBe('ok');
});

test('a loss that the history does not show is a violation', () => {
  const history = [put('a', 0, 2), put('b', 1, 3), get(['b'], 4, 5)];
  const loss = { key: 'k', values: ['b'], missedCount: 1 };
  expect([verdictOf(history, 'regular'), verdictOf(history, 'regular', loss)]).toEqual([
    'ok',
    'violated',
  ]);
});

test('a value that comes back after its removal is a violation', () => {
  const input = { kind: 'remove', key: 'k' } as const;
  const remove = { ...put('', 2, 3), input, output: { done: true } };
  expect(verdictOf([put('a', 0, 1), remove, get([], 4, 5)])).toBe('ok');
  expect(verdictOf([put('a', 0, 1), remove, get(['a'], 4, 5)])).toBe('violated');
});
