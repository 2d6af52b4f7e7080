/** Tests parsing, checking and explaining end to end, on fixed and generated histories. */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { counterReader, queueReader } from './formats/collections.ts';
import { kvReader, mutexReader, registerReader } from './formats/objects.ts';
import { readHistory } from './formats/read.ts';
import { type ModelReader, readOperations } from './formats/reader.ts';
import { readTransactions } from './formats/transactions.ts';
import { partition } from './linearizability/check.ts';
import { appends, faultyHistory, WORKLOADS } from './testing/faulty.ts';
import { JEPSEN_FORMATS, jepsenEventsOf } from './testing/jepsen.ts';
import { multiRegisterReader } from './testing/multi-register.ts';
import { parse } from './testing/parse.ts';
import { generateTransactions } from './testing/transactions.ts';
import { verifiedVerdict } from './testing/verify.ts';
import { checkListAppend, checkRwRegister } from './transactions/check.ts';
import { describeTransactionResult } from './transactions/describe.ts';
import { verifyHistory } from './verify.ts';

// biome-ignore lint/suspicious/noExplicitAny: readers of all models in one list
type AnyReader = ModelReader<any, any, any>;

const verdictOf = (reader: AnyReader, text: string) =>
  verifiedVerdict(reader.model, readOperations(reader, readHistory(text)));
const register = (initial: unknown) => registerReader({ initial, isFailedCasObserved: true });
/** A history in the format of `history.txt`, from events that are separated by semicolons. */
const log = (events: string) => events.replaceAll('; ', '\n');

describe.each(Object.entries(JEPSEN_FORMATS))('a generated history in %s', (_, format) => {
  test.each<[string, AnyReader]>([
    ['register', register(0)],
    ['cas, five values', register(0)],
    ['appends and puts', kvReader],
    ['counter', counterReader()],
    ['queue', queueReader],
  ])('%s: the file has the verdict of the history', (name, reader) => {
    const workload = WORKLOADS[name]!;
    const verdicts = new Set<string>();
    for (const bug of [undefined, 'lost', 'stale', 'early'] as const) {
      for (const seed of [1, 2, 3]) {
        const history = faultyHistory(workload, { length: 120, bug, seed });
        const verdict = verdictOf(reader, format(jepsenEventsOf(history)));
        expect(verdict).toBe(bug ? verifiedVerdict(workload.model, history) : 'ok');
        verdicts.add(verdict);
      }
    }
    expect(verdicts).toEqual(new Set(['ok', 'violated']));
  });

  test('stays linearizable when every seventh operation times out', () => {
    // As in Jepsen, a process that timed out is never used again.
    const history = faultyHistory(WORKLOADS['cas, five values']!, { length: 100 }).map(
      (operation, i) =>
        i % 7 === 0
          ? { ...operation, client: `c${100 + i}`, outcome: 'unknown' as const }
          : operation,
    );
    expect(verdictOf(register(0), format(jepsenEventsOf(history)))).toBe('ok');
  });
});

test('200 clients append to ten keys: every key is decided', () => {
  const bugsByKey = { 2: 'lost', 5: 'doubled', 7: 'forked' } as const;
  const history = Array.from({ length: 10 }, (_, key) => {
    const bug = bugsByKey[key as keyof typeof bugsByKey];
    return faultyHistory(appends(), { length: 200, bug, seed: key + 1 }).map((operation) => ({
      ...operation,
      client: `c${100 * key + Number(operation.client.slice(1))}`,
      input: { ...operation.input, key: String(key) },
    }));
  }).flat();
  const text = JEPSEN_FORMATS['EDN maps'](jepsenEventsOf(history));
  const keys = partition(kvReader.model, readOperations(kvReader, readHistory(text)));
  expect(keys.size).toBe(10);
  for (const [key, operations] of keys) {
    expect(verifiedVerdict(kvReader.model, operations), `key ${key}`).toBe(
      key in bugsByKey ? 'violated' : 'ok',
    );
  }
});

test('a failed compare-and-set either observed another value or did not happen', () => {
  const text = log('0 :invoke :cas [0 1]; 0 :fail :cas [0 1]; 1 :invoke :read nil; 1 :ok :read 0');
  expect(verdictOf(registerReader({ initial: 0, isFailedCasObserved: true }), text)).toBe(
    'violated',
  );
  expect(verdictOf(registerReader({ initial: 0, isFailedCasObserved: false }), text)).toBe('ok');
});

test('a lock has two holders, unless a release that timed out took effect', () => {
  const acquire = (process: number) => `${process} :invoke :acquire; ${process} :ok :acquire`;
  const withRelease = (type: string) =>
    log(`${acquire(0)}; 0 :invoke :release; 0 :${type} :release; ${acquire(1)}`);
  expect(verdictOf(mutexReader, withRelease('fail'))).toBe('violated');
  expect(verdictOf(mutexReader, withRelease('info'))).toBe('ok');
});

test('a transaction on two registers is seen whole or not at all', () => {
  const historyWithRead = (x: number, y: number) =>
    log(
      '0 :invoke :txn [[:write :x 1] [:write :y 1]]; 1 :invoke :txn [[:read :x nil] [:read :y nil]]; ' +
        `1 :ok :txn [[:read :x ${x}] [:read :y ${y}]]; 0 :ok :txn [[:write :x 1] [:write :y 1]]`,
    );
  const reader = multiRegisterReader({ x: 0, y: 0 });
  const verdicts = [historyWithRead(0, 0), historyWithRead(1, 1), historyWithRead(1, 0)].map(
    (text) => verdictOf(reader, text),
  );
  expect(verdicts).toEqual(['ok', 'ok', 'violated']);
});

describe('a violation of linearizability is explained', () => {
  function explain(reader: AnyReader, text: string) {
    const { evidence, lines } = verifyHistory(readOperations(reader, readHistory(text)), {
      model: reader.model,
    });
    if (evidence.type !== 'contradiction')
      throw new Error(`expected a contradiction: ${evidence.type}`);
    expect(evidence.picture.length).toBeLessThanOrEqual(25);
    expect(evidence.picture.filter((line) => line.length > 80)).toEqual([]);
    return { pattern: evidence.pattern, text: lines.join('\n') };
  }
  const write = (value: number) => `0 :invoke :write ${value}; 0 :ok :write ${value}`;
  const read = (value: number) => `1 :invoke :read nil; 1 :ok :read ${value}`;

  test.each([
    ['never-written', [write(1), read(2)]],
    ['read-from-the-future', [read(1), write(1)]],
    ['stale-read', [write(1), write(2), read(1)]],
    ['resurrection', [write(1), '2 :invoke :write 2', read(2), read(1)]],
    ['lost-write', [write(1), '1 :invoke :cas [0 2]; 1 :ok :cas [0 2]']],
    ['denied-write', ['0 :invoke :cas [0 1]; 0 :fail :cas [0 1]', read(1)]],
    ['no-order', ['2 :invoke :write 1; 3 :invoke :write 2', read(1), read(2), read(1)]],
  ])('%s', (expected, events) => {
    const { pattern, text } = explain(register(0), log(events.join('; ')));
    expect(pattern).toBe(expected);
    expect(text).toMatchSnapshot();
  });

  test.each([
    ['resurrection', 'register', register(0), 1],
    ['lost-append', 'appends', kvReader, '0,'],
  ])('%s at the end of a long history', (expected, name, reader, oldValue) => {
    const history = faultyHistory(WORKLOADS[name]!, { length: 400 });
    const lastRead = { ...history.at(-1)!, output: { value: oldValue } };
    const events = jepsenEventsOf(history.with(-1, lastRead));
    const { pattern, text } = explain(reader, JEPSEN_FORMATS['EDN maps'](events));
    expect(pattern).toBe(expected);
    expect(text).toMatchSnapshot();
  });
});

describe('an anomaly of transactions is explained', () => {
  const writeSkew = readFileSync(new URL('testdata/write-skew.edn', import.meta.url), 'utf8');
  const threeSteps = 'a append x 1\n| b r x 1, append y 1\n| c r x, r y 1';

  test.each([
    ['G2-item', 'repeatable-read', checkListAppend(readTransactions(readHistory(writeSkew)))],
    ['G-single', 'snapshot-isolation', checkListAppend(parse(threeSteps, true))],
    ['garbage-read', 'read-committed', checkRwRegister(parse('a w x 1\nb r x 7', false))],
  ])('%s rules out %s', (anomaly, weakest, result) => {
    expect(result.anomalies.map(({ name }) => name)).toEqual([anomaly]);
    expect(result.ruledOut[0]).toBe(weakest);
    const lines = describeTransactionResult(result);
    expect(lines.length).toBeLessThanOrEqual(12);
    expect(lines.filter((line) => line.length > 80)).toEqual([]);
    expect(lines.join('\n')).toMatchSnapshot();
  });

  test('by a short cycle, in a strongly connected component of 10,000 transactions', () => {
    // The last read misses the first append, so real time closes a cycle through nearly everything.
    const earlier = generateTransactions(10_000, 'append', 0);
    const input = [['r', 0, []]] as const;
    const callAt = earlier.at(-1)!.returnAt + 1;
    const staleRead = {
      client: 'late',
      input,
      output: input,
      outcome: 'ok',
      callAt,
      returnAt: callAt + 1,
    } as const;
    const history = [...earlier, staleRead];
    const result = checkListAppend(history);
    expect(result.anomalies).toMatchObject([{ name: expect.stringMatching(/^G-.*-realtime$/) }]);
    expect(result.anomalies[0]?.transactions.length).toBeLessThanOrEqual(6);
    expect(result.ruledOut).toEqual(['strong-snapshot-isolation']);
    expect(result.holds).toEqual(['strong-session-serializable']);
    // The budget for finding a short cycle has no influence on the verdict.
    expect(checkListAppend(history, { stepsMax: 0 }).ruledOut).toEqual(result.ruledOut);
  });
});
