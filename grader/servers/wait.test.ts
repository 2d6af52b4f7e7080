import { expect, test } from 'vitest';
import { DeadlineError } from './wait.ts';

test.for([
  [30_000, 'waited 30 s for n1 to lead; last seen: a follower'],
  [400, 'waited 0.4 s for n1 to lead; last seen: a follower'],
  [0, 'expected n1 to lead; last seen: a follower'],
] as const)('a deadline of %i ms says: %s', ([waitedMs, message]) => {
  expect(new DeadlineError('n1 to lead', waitedMs, 'a follower').message).toBe(message);
});
