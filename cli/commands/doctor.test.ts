/** Tests which versions of Node the grader accepts. */
import { expect, test } from 'vitest';
import { isNodeSupported } from './doctor.ts';

test.each([
  ['18.20.0', false],
  ['20.18.3', false],
  ['20.19.0', true],
  ['21.7.3', false],
  ['22.7.0', false],
  ['22.8.0', true],
  ['23.0.0', true],
  ['26.10.0', true],
])('Node %s: %s', (version, isSupported) => {
  expect(isNodeSupported(version)).toBe(isSupported);
});
