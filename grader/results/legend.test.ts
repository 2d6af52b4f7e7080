import { expect, test } from 'vitest';
import { explainNotation } from './legend.ts';

const legend = [
  { pattern: /\bt\d+\b/g, text: 't3 = term 3' },
  { pattern: /prev \d+/, text: 'prev 2 = after index 2' },
];

test('only the abbreviations that occur are explained, also if they were wrapped', () => {
  expect(explainNotation(legend, ['n1 leads'])).toBe('');
  expect(explainNotation(legend, ['n1 in t4'])).toBe('t3 = term 3');
  expect(explainNotation(legend, ['t4 prev', '     7'])).toBe(
    't3 = term 3; prev 2 = after index 2',
  );
});
