/** The ordinary workloads of Jepsen and Elle are decided, with and without a wrong read. */
import { expect, test } from 'vitest';
import { requestOfFile } from './check-request.ts';
import { readHistory } from './formats/read.ts';
import type { CheckSpec } from './spec.ts';
import {
  counterStore,
  database,
  kvStore,
  type LoadSpec,
  queueStore,
  runStore,
  type SimulatedStore,
} from './testing/stores.ts';
import { runChecker } from './verify.ts';

const checkEdn = (text: string, spec: CheckSpec) =>
  runChecker(requestOfFile(readHistory(text), spec, { isEtcdLog: false }));
const generateEdn = (store: SimulatedStore, load: LoadSpec) => [...runStore(store, load)].join('');

/** Operations of one more client, as `f value → result`. */
const trailingEvents = (...operations: string[]) =>
  operations
    .map((operation) => {
      const [, f, value, result = value] = /^(\S+) (.*?)(?: → (.*))?$/.exec(operation) ?? [];
      const event = (type: string, eventValue?: string) =>
        `{:process -1 :type :${type} :f :${f} :value ${eventValue}}\n`;
      return event('invoke', value) + event('ok', result);
    })
    .join('');

const STALE_REGISTER = trailingEvents(
  'txn [[:w :z 1]]',
  'txn [[:w :z 2]]',
  'txn [[:r :z nil]] → [[:r :z 1]]',
);
const LOAD = { operations: 3000, clients: 10, timeoutChance: 0.02 };

test.each([
  ['w', 'serial', 0, 'strict-serializable'],
  ['w', 'serial', 30, 'serializable'],
  ['w', 'snapshot', 0, 'strong-snapshot-isolation'],
  ['w', 'snapshot', 30, 'snapshot-isolation'],
  ['append', 'snapshot', 0, 'strong-snapshot-isolation'],
  ['append', 'snapshot', 30, 'snapshot-isolation'],
] as const)(
  '%s, %s, with a lag of %i, is %s',
  { tags: ['long'] },
  (write, isolation, lag, consistency) => {
    const model = write === 'w' ? 'rw-register' : 'list-append';
    for (const seed of [1, 2, 3]) {
      const text = generateEdn(database({ write, isolation, lag, keys: 10 }), { ...LOAD, seed });
      const { summary, lines, evidence } = checkEdn(text, { model, consistency });
      expect([summary, ...lines].join('\n')).toMatch(/^ok/);
      expect(evidence).toMatchObject({ result: { holds: [consistency] } });
    }
  },
);

test('a stale read after blind writes is a cycle of two, however long the history', () => {
  const text = generateEdn(database({ write: 'w', isolation: 'serial', keys: 10 }), {
    ...LOAD,
    operations: 500,
  });
  const { summary, lines } = checkEdn(text + STALE_REGISTER, { model: 'rw-register' });
  expect([summary, ...lines].join('\n')).toMatchInlineSnapshot(`
    "violated: 2 of 499 transactions rule out strict serializability.
    The weakest level ruled out is strong session snapshot isolation, by
    G-single-process:
      a transaction saw one change and missed an earlier one (read skew).
      Let T1 = line 1005, client p-1: read z = 1
      Let T2 = line 1003, client p-1: write z = 2
      In "z", 1 (line 1001) is older than 2 (T2). The opposite would put T2 before
        line 1001, but line 1001 is before T2: client p-1 ran T2 after it.
      T1 is before T2: T1 read "z" as 1, and T2 wrote 2 later.
      T2 is before T1: client p-1 ran T1 after it.
      So T1 would have to come before itself: a contradiction.
    Still holds: serializability."
  `);
});

test('the limit of the search for a version order is named, and can be raised', () => {
  const text = generateEdn(database({ write: 'w', isolation: 'serial', keys: 3 }), {
    ...LOAD,
    operations: 100,
  });
  expect(checkEdn(text, { model: 'rw-register', stepsMax: 1 }).summary).toMatch(
    /^undecided: .* blind writes, .* in 1 steps/,
  );
  expect(checkEdn(text, { model: 'rw-register', stepsMax: 1000 }).verdict).toBe('ok');
});

test.each([
  ['kv', kvStore(1), 50, trailingEvents('put "old"', 'put "new"', 'get nil → "old"')],
  [
    'queue',
    queueStore,
    50,
    trailingEvents('enqueue "a"', 'enqueue "b"', 'dequeue nil → "b"', 'dequeue nil → "a"'),
  ],
  ['counter', counterStore, 30, trailingEvents('read nil → 100')],
] as const)('a %s under load', { tags: ['long'] }, (model, store, clients, illegalEvents) => {
  const text = generateEdn(store, { ...LOAD, operations: 10_000, clients });
  expect(checkEdn(text, { model }).summary).toMatch(/^linearizable/);
  expect(checkEdn(text + illegalEvents, { model }).verdict).toBe('violated');
});
