import { expect, test } from 'vitest';
import { withCurrentStepNames } from './renamed-steps.ts';

const RENAMED = {
  actions: { nap: 'pause' },
  arguments: { pause: { who: 'node' }, episode: { thenS: 'gapS' } },
};

test('an action and its arguments get their current names', () => {
  expect(withCurrentStepNames({ atMs: 5, do: 'nap', who: 'n1', forMs: 9 }, RENAMED)).toEqual({
    atMs: 5,
    do: 'pause',
    node: 'n1',
    forMs: 9,
  });
});

test('the inputs of a step are renamed, too', () => {
  const step = { atMs: 0, do: 'episode', input: { thenS: 3, fault: 'crash' } };
  expect(withCurrentStepNames(step, RENAMED).input).toEqual({ gapS: 3, fault: 'crash' });
});

test.each([
  { atMs: 1, do: 'pause', node: 'n1' },
  { atMs: 1, do: 'crash', who: 'n1', input: [1, 2] },
  { atMs: 1, do: 'constructor', input: 'text' },
])('a step without earlier names stays as it is: %j', (step) => {
  expect(withCurrentStepNames(step, RENAMED)).toEqual(step);
});
