import { expect, test } from 'vitest';
import { describeRequest } from './format.ts';

test('a parameter may be a bigint, such as the result of lsnToBytes', () => {
  const { text } = describeRequest({ node: 'n1', op: 'sql', args: ['SELECT $1', [7n]] });
  expect(text).toBe('n1: SELECT $1  ["7"]');
});
