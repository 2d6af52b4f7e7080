import { expect, test } from 'vitest';
import { describeOverload } from './load.ts';

test('load explains a short wait, but not one that is long for that load', () => {
  expect(describeOverload(15_000, [20], 2)).toContain('20 processes want its 2 cores');
  expect(describeOverload(20_000, [20], 2)).toBeUndefined();
  expect(describeOverload(60_000, [80], 2)).toBeDefined();
});

test('moderate load explains nothing', () => {
  expect(describeOverload(0, [16], 2)).toBeUndefined();
});
