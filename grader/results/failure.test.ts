import { expect, test } from 'vitest';
import { findingOf } from './failure.ts';

test('a report stores the hint as `lookAt`, and the diagram as `picture`', () => {
  const rule = { kind: 'safety', ruleId: 'id', rule: 'A rule', evidence: 'seen' } as const;
  expect(findingOf({ ...rule, hint: 'who?', diagram: ['a → b'] }, 5)).toEqual({
    ...rule,
    lookAt: 'who?',
    picture: ['a → b'],
    atMs: 5,
  });
});
