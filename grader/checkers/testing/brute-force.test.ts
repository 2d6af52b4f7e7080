import { expect, test } from 'vitest';
import { withWrites } from './brute-force.ts';

test('a commit conflicts with a snapshot only on the keys that it writes', () => {
  const snapshot = new Map(Object.entries({ x: [1], y: [2] }));
  const store = withWrites(snapshot, new Map([['x', [3]]]));
  expect([snapshot.get('x'), store.get('x')]).toEqual([[1], [1, 3]]);
  expect(store.get('y')).toBe(snapshot.get('y'));
});
