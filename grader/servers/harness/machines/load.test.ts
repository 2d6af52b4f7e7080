import { expect, test } from 'vitest';
import { tooBusyFor } from './load.ts';

test('a busy machine is to blame for a short wait, and not for one that is long for its load', () => {
  expect(tooBusyFor(15_000, [20], 2)).toContain('20 processes want its 2 cores');
  expect(tooBusyFor(20_000, [20], 2)).toBeUndefined();
  expect(tooBusyFor(60_000, [80], 2)).toBeDefined();
});

test('a machine that has time is never to blame', () => {
  expect(tooBusyFor(0, [16], 2)).toBeUndefined();
});
