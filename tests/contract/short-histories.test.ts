/** Tests the enumeration of short histories, with which labs test their pure classes. */
import { expect, test } from 'vitest';
import { withDistinctDeliveries } from '../../labs/crdt/checks/deliveries.ts';
import { allHistories, type ShortHistory, shardForSeed } from '../../labs/kit/short-histories.ts';

/** `a:add b<0 a!0`: a adds, b merges the state after step 0, and a restarts with that state. */
const format = (history: ShortHistory<string>) =>
  history
    .map((step) => {
      const replica = 'abc'.charAt(step.replica);
      if (step.do === 'operate') return `${replica}:${step.operation}`;
      return `${replica}${step.do === 'merge' ? '<' : '!'}${step.stateOf ?? ''}`;
    })
    .join(' ');

test('two operations meet in one merge in three ways, up to symmetry', () => {
  const histories = allHistories({ replicas: 3, operations: 2, merges: 1 }, () => ['x']);
  expect(histories.map(format)).toEqual(['a:x a:x b<1', 'a:x b:x b<0', 'a:x b<0 b:x']);
});

test('the choice of operations depends on what the replica knows', () => {
  const histories = allHistories<string>(
    { replicas: 2, operations: 2, merges: 1 },
    (observedOperations) => (observedOperations.includes('add') ? ['remove'] : ['add']),
  );
  expect(histories.map(format)).toEqual([
    'a:add a:remove b<1',
    'a:add b:add b<0',
    'a:add b<0 b:remove',
  ]);
});

test('a replica restarts with an old state or with none, and meets what it has forgotten', () => {
  const scope = { replicas: 2, operations: 3, merges: 2, restarts: 1 };
  const histories = allHistories(scope, () => ['x']).map(format);
  expect(histories).toContain('a:x a:x a!0 a:x b<1 b<3');
  expect(histories).toContain('a:x a:x a! a:x b<1 b<3');
  expect(new Set(histories).size).toBe(histories.length);
});

test('any consecutive seeds share out all items, each once', () => {
  const items = [0, 1, 2, 3, 4, 5, 6];
  expect([5, 6, 7].flatMap((seed) => shardForSeed(items, seed, 3)).sort()).toEqual(items);
});

test('for a text, it does not matter which of two replicas merges first', () => {
  const histories = allHistories({ replicas: 2, operations: 3, merges: 1 }, () => ['x']);
  const kept = withDistinctDeliveries(histories).map(format);
  const dropped = histories.map(format).filter((history) => !kept.includes(history));
  expect(dropped).toEqual(['a:x b:x b:x a<2']);
  expect(kept).toContain('a:x b:x b:x b<0');
});
