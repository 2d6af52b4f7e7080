import { expect, test } from 'vitest';
import { truncate } from './truncate.ts';

test.each([
  ['leader', 6, 'leader'],
  ['leader', 5, 'lead…'],
  ['leader', 0, '…'],
  ['a😀bc', 3, 'a…'],
  ['a😀bc', 4, 'a😀…'],
])('%s in %i code units is %s', (text, length, expected) => {
  expect(truncate(text, length)).toBe(expected);
});
