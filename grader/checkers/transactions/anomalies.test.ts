/** One small history for each anomaly: its name, and the weakest level that it rules out. */
import { describe, expect, test } from 'vitest';
import { parse } from '../testing/parse.ts';
import { checkListAppend, checkRwRegister } from './check.ts';
import { describeTransactionResult } from './describe.ts';

function checkLists(text: string) {
  const { anomalies, ruledOut } = checkListAppend(parse(text, true));
  return [anomalies.map(({ name }) => name), ruledOut[0]];
}

function checkRegisters(text: string) {
  const { anomalies, ruledOut } = checkRwRegister(parse(text, false));
  return [anomalies.map(({ name }) => name), ruledOut[0]];
}

describe('lists', () => {
  test.each([
    [
      'G0',
      ['G0'],
      'read-uncommitted',
      'a append x 1, append y 1\n| b append x 2, append y 2\nc r x 1.2, r y 2.1',
    ],
    ['G1a', ['G1a'], 'read-committed', 'a! append x 1\n| b r x 1'],
    [
      'G1b',
      ['G1b', 'fractured-read', 'G-single'],
      'read-committed',
      'a append x 1, append x 2\n| b r x 1\nc r x 1.2',
    ],
    ['G1c', ['G1c'], 'read-committed', 'a append x 1, r y 1\n| b append y 1, r x 1'],
    [
      'dirty-update',
      ['dirty-update', 'G1a'],
      'read-committed',
      'a! append x 1\n| b append x 2\nc r x 1.2',
    ],
    ['garbage-read', ['garbage-read'], 'read-committed', 'a append x 1\nb r x 1.7'],
    ['future-read', ['future-read'], 'read-committed', 'a r x 1, append x 1\nb r x 1'],
    [
      'future-read before another read',
      ['future-read', 'internal'],
      'read-committed',
      'a r x 1, r x, append x 1',
    ],
    [
      'incompatible-order',
      ['incompatible-order'],
      'read-committed',
      'a append x 1\n| b append x 2\nc r x 1.2\n| d r x 2',
    ],
    [
      'incompatible-order within a transaction',
      ['incompatible-order'],
      'read-committed',
      'a append x 1, append x 2, append x 3\nb r x 2.1.3',
    ],
    ['duplicate-elements', ['duplicate-elements'], 'read-uncommitted', 'a append x 1\nb r x 1.1'],
    ['internal', ['internal'], 'read-atomic', 'a append x 1\nb append x 2, r x 1\nc r x 1.2'],
    [
      'fractured-read',
      ['fractured-read', 'G-single'],
      'read-atomic',
      'a append x 1, append y 1\n| b r x 1, r y',
    ],
    [
      'fractured-read behind an own append',
      ['fractured-read', 'G-single'],
      'read-atomic',
      'a append x 1, append y 1\n| b append x 2, r x 1.2, r y',
    ],
    [
      'lost-update',
      ['lost-update', 'G-single'],
      'cursor-stability',
      'a r x, append x 1\n| b r x, append x 2\nc r x 1.2',
    ],
    [
      'G-single',
      ['G-single'],
      'snapshot-isolation',
      'a append x 1\n| b r x 1, append y 1\n| c r x, r y 1',
    ],
    [
      'G-nonadjacent',
      ['G-nonadjacent'],
      'snapshot-isolation',
      'a append x 1\n| b append y 1\n| c r x 1, r y\n| d r x, r y 1',
    ],
    ['G2-item', ['G2-item'], 'repeatable-read', 'a r x, append y 1\n| b r y, append x 1'],
    [
      'G-single-process',
      ['G-single-process'],
      'strong-session-snapshot-isolation',
      'a append x 1\na r x\nb r x 1',
    ],
    [
      'G-single-realtime',
      ['G-single-realtime'],
      'strong-snapshot-isolation',
      'a append x 1\nb r x\nc r x 1',
    ],
    [
      'G0-realtime',
      ['G0-realtime'],
      'strong-snapshot-isolation',
      'a append x 1\nb append x 2\nc r x 2.1',
    ],
    [
      'G1c-process',
      ['G1c-process'],
      'strong-session-snapshot-isolation',
      'a r x 1\na append y 1\n| b r y 1, append x 1',
    ],
    [
      'G2-item-realtime',
      ['G2-item-realtime'],
      'strict-serializable',
      'a~ append x 1, r y\n| b append y 1\nc r x\nd r x 1, r y 1',
    ],
  ])('%s', (_, names, weakest, text) => {
    expect(checkLists(text)).toEqual([names, weakest]);
  });
});

describe('registers', () => {
  test.each([
    ['G1a', ['G1a'], 'read-committed', 'a! w x 1\n| b r x 1'],
    ['G1b', ['G1b'], 'read-committed', 'a w x 1, w x 2\n| b r x 1'],
    ['G1c', ['G1c'], 'read-committed', 'a w x 1, r y 1\n| b w y 1, r x 1'],
    ['garbage-read', ['garbage-read'], 'read-committed', 'a w x 1\nb r x 7'],
    ['future-read', ['future-read'], 'read-committed', 'a r x 1, w x 1'],
    ['internal', ['internal'], 'read-atomic', 'a w x 1\nb w x 2, r x 1'],
    [
      'fractured-read',
      ['fractured-read', 'G-single'],
      'read-atomic',
      'a w x 1, w y 1\n| b r x 1, r y',
    ],
    ['lost-update', ['lost-update', 'G2-item'], 'cursor-stability', 'a r x, w x 1\n| b r x, w x 2'],
    ['G-single', ['G-single'], 'snapshot-isolation', 'a w x 1\n| b r x 1, w y 1\n| c r x, r y 1'],
    [
      'G-nonadjacent',
      ['G-nonadjacent'],
      'snapshot-isolation',
      'a w x 1\n| b w y 1\n| c r x 1, r y\n| d r x, r y 1',
    ],
    ['G2-item', ['G2-item'], 'repeatable-read', 'a r x, w y 1\n| b r y, w x 1'],
    [
      'G-single-process',
      ['G-single-process'],
      'strong-session-snapshot-isolation',
      'a w x 1\na r x',
    ],
    ['G-single-realtime', ['G-single-realtime'], 'strong-snapshot-isolation', 'a w x 1\nb r x'],
    [
      'G-single: two blind writes are read in both orders',
      ['G-single'],
      'snapshot-isolation',
      'a w x 1\n| b w x 2\n| c r x 1, w y 1\n| d r x 2, r y 1, w z 1\n| e r x 1, r z 1',
    ],
    [
      'G-single-process: a client sees a blind write come back',
      ['G-single-process'],
      'strong-session-snapshot-isolation',
      'a w x 1\n| b w x 2\n| c r x 1\nc r x 2\nc r x 1',
    ],
    [
      'G-single-realtime: a stale read of a blind write',
      ['G-single-realtime'],
      'strong-snapshot-isolation',
      'a w x 1\nb w x 2\nc r x 1',
    ],
    [
      'no-order: write skew of blind writes',
      ['no-order'],
      'repeatable-read',
      'a w x 1, w y 1\n| b r x 1, w y 2\n| c r y 1, w x 2',
    ],
  ])('%s', (_, names, weakest, text) => {
    expect(checkRegisters(text)).toEqual([names, weakest]);
  });
});

test('a lost update of an unwritten register names the initial value', () => {
  const history = parse('a r x 0, w x 1\n| b r x 0, w x 2', false);
  const result = checkRwRegister(history, { initial: 0 });
  expect(String(describeTransactionResult(result))).toContain('both read "x" as 0');
});

test('a ww edge is explained by appends, even if an rw edge runs beside it', () => {
  const text =
    'a r x, append y 1, append z 2\n| b append x 1, append y 2, append z 1\nc r y 1.2, r z 1.2';
  const cycle = checkListAppend(parse(text, true)).anomalies.find(({ name }) => name === 'G0');
  expect(cycle?.argument((t) => `T${t + 1}`).toSorted()).toEqual([
    `T1 appended 2 to "z" after T2's 1`,
    `T2 appended 2 to "y" after T1's 1`,
  ]);
});

test('without a search, blind writes are undecided unless there is only one order', () => {
  const verdictOf = (text: string) =>
    checkRwRegister(parse(text, false), { orderStepsMax: 0 }).verdict;
  expect(verdictOf('a w x 1\nb w x 2\nc r x 1')).toBe('violated');
  expect(verdictOf('a w x 1\n| b w x 2\nc r x 1')).toBe('undecided');
});

describe('malformed histories are refused, with the line and what was expected', () => {
  const singleTransaction = (output: unknown, input: unknown = output) =>
    [{ client: 'a', input, output, outcome: 'ok', callAt: 1, returnAt: 2, line: 12 }] as never;
  test.each([
    ['a transaction that is not a list', checkListAppend, singleTransaction(7)],
    ['a micro-operation of another kind', checkListAppend, singleTransaction([['w', 'x', 1]])],
    ['an append of null', checkListAppend, singleTransaction([['append', 'x', null]])],
    ['a read that returns no list', checkListAppend, singleTransaction([['r', 'x', 3]])],
    [
      'an output that does not match its input',
      checkListAppend,
      singleTransaction([['r', 'x', []]], [['r', 'y', null]]),
    ],
    ['a value appended twice', checkListAppend, parse('a append x 1\nb append x 1', true)],
    ['a value written twice', checkRwRegister, parse('a w x 1\nb w x 1', false)],
    ['a read of a list as a register', checkRwRegister, singleTransaction([['r', 'x', [1]]])],
  ])('%s', (_, check, history) => {
    expect(() => check(history)).toThrowErrorMatchingSnapshot();
  });
});
