/** `verifyHistory` gives the right verdict on what it understands, and refuses everything else. */
import { describe, expect, test } from 'vitest';
import { requestOf } from './check-request.ts';
import { defineModel } from './define-model.ts';
import { casRegister, growOnlySet, kv, queue } from './models.ts';
import type { CheckSpec } from './spec.ts';
import { checkListAppend } from './transactions/check.ts';
import { runChecker, verifyHistory } from './verify.ts';

/** Returns the verdict or the error for unchecked input, as a plain JavaScript caller passes it. */
function outcomeOf(history: unknown, spec: unknown): string {
  try {
    return runChecker(requestOf(history as never, spec as CheckSpec)).verdict;
  } catch (error) {
    return `${error}`;
  }
}

const operation = <Input, Output>(
  client: string,
  input: Input,
  output: Output,
  callAt: number,
  returnAt = callAt + 1,
) => ({ client, input, output, outcome: 'ok', callAt, returnAt }) as const;

class PrivateBalance {
  readonly #balance: number;
  constructor(balance: number) {
    this.#balance = balance;
  }
  readonly currency = 'EUR';
  get balance() {
    return this.#balance;
  }
}

/** Balances that JSON would all turn into null, at the indices 0, 3, 5 and 8. */
const NOT_JSON = [null, 1, 2, Number.NaN, 4, Infinity, 6, 7, undefined];

type Representation = [
  name: string,
  of: (balance: number) => unknown,
  // biome-ignore lint/suspicious/noExplicitAny: states of all types in one list
  balanceOf: (state: any) => number,
];

test.each<Representation>([
  ['a Map', (n) => new Map([['x', n]]), (state) => state.get('x')],
  ['a Set in an object', (n) => ({ all: new Set([n]) }), (state) => [...state.all][0]],
  ['a bigint', (n) => [BigInt(n)], (state) => Number(state[0])],
  ['a Date', (n) => new Date(n), (state) => state.getTime()],
  ['a typed array', (n) => Int32Array.of(n), (state) => state[0]],
  ['private fields', (n) => new PrivateBalance(n), (state) => state.balance],
  ['a closure', (n) => ({ get: () => n }), (state) => state.get()],
  ['a WeakMap', (n) => new WeakMap([[PrivateBalance, n]]), (state) => state.get(PrivateBalance)],
  [
    'null, undefined and NaN',
    (n) => [NOT_JSON[n]],
    ([item]) => NOT_JSON.findIndex((other) => Object.is(item, other)),
  ],
  [
    'a cycle',
    (n) => {
      const state: unknown[] = [n];
      state.push(state);
      return state;
    },
    (state) => state[0],
  ],
])('a state with %s tells a lost deposit from a right balance', (_, encode, balanceOf) => {
  const model = defineModel({
    initial: encode(0),
    step(state, deposit: number, readValue?: number | null) {
      if (deposit > 0) return encode(balanceOf(state) + deposit);
      return readValue === undefined || readValue === balanceOf(state) ? state : undefined;
    },
  });
  const verdictFor = (readValue: number) =>
    verifyHistory(
      [
        operation('a', 5, null, 1, 3),
        operation('b', 3, null, 2, 4),
        operation('a', 0, readValue, 5),
      ],
      { model },
    ).verdict;
  expect([0, 5, 8].map(verdictFor)).toEqual(['violated', 'violated', 'ok']);
});

test('the order of a Map counts, as a model can observe it', () => {
  const model = defineModel({
    initial: new Map<string, true>(),
    step: (state, key: string, oldest?: string | null) =>
      key ? new Map(state).set(key, true) : [...state.keys()][0] === oldest ? state : undefined,
  });
  const verdictFor = (oldest: string) =>
    verifyHistory(
      [
        operation('a', 'x', null, 1, 3),
        operation('b', 'y', null, 2, 4),
        operation('a', '', oldest, 5),
      ],
      { model },
    ).verdict;
  expect(['x', 'y', 'z'].map(verdictFor)).toEqual(['ok', 'ok', 'violated']);
});

test('a model’s own equality merges states', () => {
  const adds = Array.from({ length: 7 }, (_, i) => operation(`c${i}`, i + 1, null, 0, 9));
  const history = [...adds, operation('r', 0, 99, 10)];
  const step = (state: ReadonlySet<number>, add: number, size?: number | null) =>
    add ? new Set(state).add(add) : size === undefined || size === state.size ? state : undefined;
  const equals = (a: ReadonlySet<number>, b: ReadonlySet<number>) =>
    [...a].every((item) => b.has(item));
  const base = { initial: new Set<number>(), step };
  const verdicts = [base, { ...base, equals, hash: ({ size }: ReadonlySet<number>) => size }].map(
    (model) => verifyHistory(history, { model, stepsMax: 1000 }).verdict,
  );
  expect(verdicts).toEqual(['undecided', 'violated']);
});

test('a model with several next states', () => {
  // A put may be silently dropped; a get returns the current value.
  const model = defineModel({
    initial: 0,
    nextStates: (state, put: number, readValue?: number | null) =>
      put ? [state, put] : readValue === undefined || readValue === state ? [state] : [],
  });
  const verdictFor = (...reads: number[]) =>
    verifyHistory(
      [
        operation('a', 1, null, 0),
        ...reads.map((readValue, i) => operation('b', 0, readValue, 2 + 2 * i)),
      ],
      { model },
    ).verdict;
  expect([verdictFor(0, 0), verdictFor(1, 1), verdictFor(0, 1), verdictFor(2)]).toEqual([
    'ok',
    'ok',
    'violated',
    'violated',
  ]);
});

test('registers compare their values by content', () => {
  const verdictFor = (value: object) =>
    outcomeOf(
      [
        operation('a', { kind: 'write', value: { a: 1, b: [2] } }, {}, 1, 4),
        operation('b', { kind: 'read' }, { value }, 3, 5),
      ],
      { model: casRegister(null) },
    );
  expect([verdictFor({ b: [2], a: 1 }), verdictFor({ a: 1, b: [3] })]).toEqual(['ok', 'violated']);
});

const put = (value: string, at: number) => operation('a', { kind: 'put', key: 'k', value }, {}, at);
const get = (output: unknown) => operation('b', { kind: 'get', key: 'k' }, output, 5);
const staleReadHistory = [put('1', 1), put('2', 3), get({ value: '1' })];
const withOverrides = (change: (item: (typeof staleReadHistory)[number]) => object) =>
  staleReadHistory.map((item) => ({ ...item, ...change(item) }));
const withTimes = (encode: (time: number) => unknown) =>
  withOverrides(({ callAt, returnAt }) => ({ callAt: encode(callAt), returnAt: encode(returnAt) }));

test.each<[string, unknown, unknown, string]>([
  ['bigints as times', withTimes((time) => 2n ** 62n + BigInt(time)), kv, 'violated'],
  ['dates as times', withTimes((time) => new Date(time)), kv, 'violated'],
  [
    'ISO times that differ by nanoseconds',
    withTimes((time) => `2026-01-31T12:00:00.00000000${time}Z`),
    kv,
    'violated',
  ],
  ['numbers as clients', withOverrides(({ callAt }) => ({ client: callAt })), kv, 'violated'],
  ['nothing succeeded', withOverrides(() => ({ outcome: 'fail' })), kv, 'undecided'],
  ['no operations', [], kv, 'undecided'],
  [
    'an unknown outcome with a return',
    [put('1', 1), { ...put('2', 3), outcome: 'unknown' }, get({ value: '1' })],
    kv,
    'ok',
  ],
  ['a model by its name', staleReadHistory, 'kv', 'violated'],
  ['a right history, by name', [put('1', 1), get({ value: '1' })], 'kv', 'ok'],
  ['a plain result, by name', [put('1', 1), get('1')], 'kv', 'ok'],
  ['a lost write, by name', [put('1', 1), get(null)], 'kv', 'violated'],
  [
    'a set with a duplicate',
    [
      operation('a', { kind: 'add', value: 'x' }, {}, 1),
      operation('a', { kind: 'read' }, { values: ['x', 'x'] }, 3),
    ],
    growOnlySet,
    'violated',
  ],
  [
    'transactions that all failed',
    [{ ...operation('a', [['r', 1, null]], null, 1), outcome: 'fail' }],
    'list-append',
    'undecided',
  ],
])('%s', (_, history, model, verdict) => {
  expect(outcomeOf(history, { model })).toBe(verdict);
});

describe('is refused, with the operation and the field', () => {
  const customModel = {
    initial: '',
    step: (...args: Parameters<typeof kv.step>) => kv.step(...args),
  };
  const transaction = (client: string, at: number) =>
    operation(client, [['r', 1, null]], [['r', 1, []]], at, at + 5);
  const withStep = (step: unknown) => ({ model: { initial: new Map(), step } });

  test.each<[string, unknown, unknown]>([
    ['a get of undefined', [put('1', 1), get(undefined)], { model: kv }],
    ['a get of undefined, by name', [put('1', 1), get(undefined)], { model: 'kv' }],
    [
      'a get of undefined, for a model of one’s own',
      [put('1', 1), get(undefined)],
      { model: customModel },
    ],
    ['a result that is not wrapped', [put('1', 1), get('1')], { model: kv }],
    ['an operation of another model', staleReadHistory, { model: queue }],
    ['an abbreviated key', [operation('a', { kind: 'get', k: 'x' }, null, 0)], { model: 'kv' }],
    ['no outcome', withOverrides(() => ({ outcome: undefined })), { model: kv }],
    ['no times', withOverrides(() => ({ callAt: undefined })), { model: kv }],
    ['NaN as a time', withOverrides(() => ({ returnAt: Number.NaN })), { model: kv }],
    ['no input', staleReadHistory.map(({ input: _, ...rest }) => rest), { model: customModel }],
    ['no array', { history: staleReadHistory }, { model: kv }],
    [
      'one client for concurrent transactions',
      [transaction('a', 1), transaction('a', 2)],
      { model: 'list-append' },
    ],
    ['a level of transactions for a model', staleReadHistory, { model: kv, consistency: 'causal' }],
    ['a level that does not exist', [], { model: 'list-append', consistency: 'serialisable' }],
    ['a misnamed option', [], { model: 'list-append', level: 'serializable' }],
    ['a model that does not exist', staleReadHistory, { model: 'map' }],
    ['a model without a step', staleReadHistory, { model: { initial: 0 } }],
    [
      'a step that changes its state',
      staleReadHistory,
      withStep((state: Map<number, number>) => state.set(state.size, 1)),
    ],
    ['a step that returns a boolean', staleReadHistory, withStep(() => false)],
    ['an async step', staleReadHistory, withStep(async () => undefined)],
    ['a step that throws', staleReadHistory, withStep(() => JSON.parse(''))],
    [
      'a description that throws',
      staleReadHistory,
      { model: { ...customModel, describe: () => JSON.parse('') } },
    ],
    [
      'a key that is an object',
      staleReadHistory,
      { model: { ...customModel, key: (input: unknown) => input } },
    ],
  ])('%s', (_, history, spec) => {
    expect(outcomeOf(history, spec)).toMatchSnapshot();
  });

  test('or undecided, if no transaction succeeded', () => {
    const failed = { ...transaction('a', 1), outcome: 'fail' };
    expect(checkListAppend([failed] as never).verdict).toBe('undecided');
  });

  test('by the functions for one kind of history, too', () => {
    const { outcome: _, ...rest } = transaction('a', 1);
    expect(() => checkListAppend([rest] as never)).toThrow('operation 1: "outcome" is missing');
  });
});
