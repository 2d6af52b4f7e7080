import { expect, test } from 'vitest';
import { wrap } from './text.ts';

test('a hanging indent counts towards the width, also in a word that is split', () => {
  expect(wrap('  ab cd ef ghijkl', 8, { indent: 4 })).toEqual([
    '  ab cd',
    '    ef',
    '    ghij',
    '    kl',
  ]);
});

test('a width may be measured in other units than characters', () => {
  const measure = (text: string) => 10 * text.length;
  expect(wrap('ab cd ef', 50, { measure })).toEqual(['ab cd', 'ef']);
});
