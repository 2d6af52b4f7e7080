import { expect, it } from 'vitest';
import { equal, sequenceDomain, tuple } from './value.ts';

it('the domain of a sequence takes linear memory', () => {
  const before = process.memoryUsage().heapUsed;
  expect(sequenceDomain(4000).keys.at(-1)).toBe(4000);
  expect(process.memoryUsage().heapUsed - before).toBeLessThan(10e6);
});

it('a growing sequence does not retain a domain for each length', { tags: ['long'] }, () => {
  const zeros = (length: number) => tuple(new Array(length).fill(0));
  const first = zeros(5000);
  for (let length = 5001; length < 5100; length++) zeros(length);
  expect(zeros(5000).domain === first.domain).toBe(false);
  expect(equal(zeros(5000), first)).toBe(true);
});
