import { expect, test } from 'vitest';
import { shortenOperation } from './timeline.ts';

test('a shortened operation keeps its verb, its key and the end of its value', () => {
  const shortened = shortenOperation(`put tulu=${'ab'.repeat(40)}z → ok`, 24);
  expect(shortened).toBe('put tulu …ababababz → ok');
  expect(shortened).toHaveLength(24);
  expect(shortenOperation('get x → 1', 24)).toBe('get x → 1');
});
