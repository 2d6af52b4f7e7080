import { expect, test } from 'vitest';
import { SeededRandom } from '../sim/prng.ts';
import { dealFairOptions } from './fair-options.ts';

const at = (second: number) => `at ${second}.000 s`;
const deal = (choice: string, wrong: string[], { seed = 1, usual = [] as string[] } = {}) =>
  dealFairOptions({ text: 'When?', choice, wrong, usual }, new SeededRandom(seed));

test('the right option is the latest about as often as any other, though few are later', () => {
  const wrong = [1, 2, 3, 4, 5, 7, 8, 9].map(at);
  const earlierCounts = Array.from({ length: 200 }, (_, seed) => {
    return deal(at(6), wrong, { seed })?.filter((option) => option < at(6)).length;
  });
  for (const count of [0, 1, 2, 3])
    expect(earlierCounts.filter((other) => other === count).length / 200).toBeCloseTo(0.25, 0.7);
});

test.each([
  ['the latest', at(9), [1, 2, 3, 4, 5].map(at)],
  ['the longest', 'it was not committed', ['yes', 'no', 'maybe', 'never']],
  ['in the middle', at(3), [1, 2, 4, 5].map(at)],
])('no options are dealt if the right one is always %s', (_, choice, wrong) => {
  expect(deal(choice, wrong)).toBeUndefined();
});

test('no options are dealt if the right one resembles that of other runs', () => {
  const wrong = ['n2 wins', 'n3 wins', 'n4 wins'];
  expect(deal('n1 wins', wrong)).toHaveLength(3);
  expect(deal('n1 wins', wrong, { usual: ['n1 leads'] })).toBeUndefined();
});

test('the role of the right node does not give it away', () => {
  const acceptors = ['a1', 'a2', 'a3', 'a4', 'a5'];
  const usual = ['p8', 'p9'];
  expect(deal('p1', acceptors)).toBeUndefined();
  const hand = deal('p1', [...acceptors, 'p2', 'p3', 'p4'], { usual });
  expect(hand?.toSorted()).toEqual(['p2', 'p3', 'p4']);
});
