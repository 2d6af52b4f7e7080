/** A violation of each weak model with its explanation; staleness; convergence; set anomalies. */
import { describe, expect, test } from 'vitest';
import { parse } from '../testing/parse.ts';
import { checkWeak } from './check.ts';
import { StrongConvergence, setAnomalies, whyNotConverged } from './convergence.ts';
import { WEAK_MODELS, type WeakModel } from './models.ts';
import { stalenessOf } from './staleness.ts';

const MODELS = Object.keys(WEAK_MODELS) as WeakModel[];

describe.each([
  ['w', 'a misses its own write', 'read-your-writes', 'a w x 1\na r x'],
  [
    'w',
    'a goes back to an older version',
    'monotonic-reads',
    'a r x, w x 1\na r x 1, w x 2\nb r x 2\nb r x 1',
  ],
  [
    'append',
    'the writes of a are reordered',
    'monotonic-writes',
    'a append x 1\na append x 2\nb r x 2.1',
  ],
  [
    'append',
    "b's write is seen without the write that b had read",
    'writes-follow-reads',
    'a append x 1\nb r x 1\nb append y 2\nc r y 2, r x',
  ],
  [
    'w',
    'a transaction reads backwards',
    'monotonic-read-committed',
    'a r x, r y, w x 1, w y 1\nb r x 1, r y 1, w x 2, w y 2\nc r x 2, r y 1',
  ],
  ['w', 'half of a transaction', 'session-read-atomic', 'a w x 1, w y 1\nb r y, r x 1'],
  ['w', 'a consequence without its cause', 'causal', 'a w x 1\nb r x 1\nb w y 1\nc r y 1\nc r x'],
  ['w', 'a version from the middle of a transaction', 'causal', 'a w x 1, w x 2\nb r x 1'],
  [
    'append',
    'a list from the middle of one',
    'causal',
    'a append x 1, append x 2\nb r x 1\nc r x 1.2',
  ],
  ['w', 'a write that its own transaction misses', 'read-your-writes', 'a w x 1, r x'],
  ['append', 'an append that its own transaction misses', 'read-your-writes', 'a append x 1, r x'],
  ['w', 'a transaction whose second read goes back', 'monotonic-reads', 'a w x 1, r x 1, r x'],
  ['w', "another's write after one's own", 'session-read-atomic', 'a w x 1\n| b w x 2, r x 1'],
] as const)('%s: %s', (write, _, model, text) => {
  const history = parse(text, write === 'append');

  test(`breaks ${model}`, () => {
    const { verdict, story } = checkWeak(history, { model, write });
    expect(verdict).toBe('violated');
    expect(story.join('\n')).toMatchSnapshot();
  });

  test('breaks exactly these models', () => {
    const violatedModels = MODELS.filter(
      (other) => checkWeak(history, { model: other, write }).verdict === 'violated',
    );
    expect(violatedModels).toMatchSnapshot();
  });
});

test('staleness counts what had certainly been overwritten, and since when', () => {
  const history = parse('a w x 1\na w x 2\na w x 3\nb r x 1\nb r x 3\nc r x', false);
  const { reads, stale, versionsMax, timeMax } = stalenessOf(history);
  expect(reads).toBe(3);
  expect(stale).toEqual([
    { reader: 3, key: 'x', versions: 2, time: 16 },
    { reader: 5, key: 'x', versions: 3, time: 46 },
  ]);
  expect([versionsMax, timeMax]).toEqual([3, 46]);
});

test('a concurrent write makes no read stale', () => {
  expect(stalenessOf(parse('a w x 1\n| b r x', false)).stale).toEqual([]);
});

test('converged: one state, however its keys are ordered', () => {
  expect(
    whyNotConverged(
      new Map([
        ['n1', { a: 1, b: 2 }],
        ['n2', { b: 2, a: 1 }],
      ]),
    ),
  ).toBeUndefined();
  expect(
    whyNotConverged(
      new Map([
        ['n1', [1]],
        ['n2', [2]],
      ]),
    ),
  ).toBe('everything is delivered, but n1 has [1] and n2 has [2]');
});

test('strong convergence: the same operations in another order, and twice', () => {
  const monitor = new StrongConvergence();
  expect(monitor.deliver('n1', 'a', 1)).toBeUndefined();
  expect(monitor.deliver('n1', 'b', 2)).toBeUndefined();
  expect(monitor.deliver('n2', 'b', 5)).toBeUndefined();
  expect(monitor.deliver('n2', 'a', 2)).toBeUndefined();
  expect(monitor.deliver('n2', 'a', 3)).toBe(
    'n2 and n1 have delivered the same 2 operations, but n2 has 3 and n1 has 2',
  );
  monitor.reset('n3', 'n1');
  expect(monitor.deliver('n3', 'b', 2)).toBeUndefined();
});

test('convergence compares the contents of a Map and a Set, in any order', () => {
  const compare = (a: unknown, b: unknown) =>
    whyNotConverged(
      new Map([
        ['n1', a],
        ['n2', b],
      ]),
    );
  expect(compare(new Set([1, 2]), new Set([2, 1]))).toBeUndefined();
  expect(
    compare(
      {
        a: 1n,
        b: new Map([
          ['x', 1],
          ['y', 2],
        ]),
      },
      {
        b: new Map([
          ['y', 2],
          ['x', 1],
        ]),
        a: 1n,
      },
    ),
  ).toBeUndefined();
  expect(compare([new Map([['x', 1]])], [new Map([['x', 2]])])).toBeDefined();
  expect(compare(new Set([1]), new Set([2]))).toBe(
    'everything is delivered, but n1 has {"Set":[1]} and n2 has {"Set":[2]}',
  );
});

test('strong convergence: sets of operations with similar ids do not collide', () => {
  const monitor = new StrongConvergence();
  for (const id of ['12', '23']) monitor.deliver('n1', id, id);
  expect(monitor.deliver('n2', '13', 'x')).toBeUndefined();
  expect(monitor.deliver('n2', '22', 'y')).toBeUndefined();
});

describe('a set', () => {
  const operation = (kind: 'add' | 'remove', callAt: number, returnAt: number, outcome = 'ok') =>
    ({ client: 'c', input: { kind, element: 7 }, outcome, callAt, returnAt }) as const;
  const indeterminateRemove = [
    operation('add', 1, 2),
    { ...operation('remove', 3, 4), outcome: 'unknown', returnAt: Number.POSITIVE_INFINITY },
  ] as never;
  test.each([
    ['loses what was added', [operation('add', 1, 2)], [], { lost: [7], resurrected: [] }],
    [
      'brings back what was removed',
      [operation('add', 1, 2), operation('remove', 3, 4)],
      [7],
      { lost: [], resurrected: [7] },
    ],
    [
      'may keep what was removed while it was added',
      [operation('add', 1, 5), operation('remove', 3, 4)],
      [7],
      { lost: [], resurrected: [] },
    ],
    [
      'may lose what somebody may have removed',
      indeterminateRemove,
      [],
      { lost: [], resurrected: [] },
    ],
    ['may keep it, too', indeterminateRemove, [7], { lost: [], resurrected: [] }],
  ] as const)('%s', (_, history, final, expected) => {
    expect(setAnomalies(history as never, new Set(final))).toEqual(expected);
  });
});
