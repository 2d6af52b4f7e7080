/** Every supported format yields the same operations. Bad input is rejected with line and cause. */
import { describe, expect, test } from 'vitest';
import { canonicalJson } from '../value.ts';
import { readEdnForm } from './edn.ts';
import { JsonParser } from './json.ts';
import { HistoryReader, readHistory } from './read.ts';

const EDN = `{:process 0, :type :invoke, :f :write, :value 1}
{:process 1, :type :invoke, :f :read, :value nil}
{:process 0, :type :ok, :f :write, :value 1}
{:process 1, :type :ok, :f :read, :value 1}
`;
const EVENTS = [
  [0, 'invoke', 'write', 1],
  [1, 'invoke', 'read', null],
  [0, 'ok', 'write', 1],
  [1, 'ok', 'read', 1],
].map(([process, type, f, value]) => ({ process, type, f, value }));
const LOG = '0\t:invoke\t:write\t1\n1\t:invoke\t:read\tnil\n0\t:ok\t:write\t1\n1\t:ok\t:read\t1\n';

/** Reads a history without its line numbers, which differ by format. */
const read = (text: string) => readHistory(text).map(({ line: _, ...rest }) => rest);

test.each([
  ['a vector', `[${EDN}]`],
  ['a list with comments', `; a run\n(${EDN} #_{:type :nonsense})`],
  ['tagged maps', EDN.replaceAll('{', '#jepsen.history.Op{:index 3, ')],
  ['JSON lines', EVENTS.map((event) => JSON.stringify(event)).join('\n')],
  ['JSON in a list', JSON.stringify(EVENTS)],
  ['JSON on many lines', JSON.stringify(EVENTS, null, 2)],
  ['JSON maps on many lines', EVENTS.map((event) => JSON.stringify(event, null, 2)).join('\n')],
  ['history.txt', LOG],
  ['a log of 2014', LOG.replaceAll(/^/gm, 'INFO  jepsen.util - ').slice(0, -20)],
  [
    'a log with times and threads',
    `2023-03-04 10:06:44,000{GMT}\tINFO\t[main] jepsen.core: Running test\n${LOG.replaceAll(
      /^(?=.)/gm,
      '2023-03-04 10:06:45,022{GMT}\tINFO\t[jepsen worker 0] jepsen.util: ',
    )}`,
  ],
  ['EDN after long comments', `${'; a comment\n'.repeat(2000)}[; more\n${EDN}]`],
  [
    'a log after a long setup',
    `${'INFO starting\n'.repeat(2000)}${LOG.replaceAll(/^(?=.)/gm, 'INFO jepsen.util: ')}`,
  ],
  [
    'an error of two lines',
    LOG.replace(':ok\t:write\t1', ':ok\t:write\t1\tslow:\n  Hint: try again.'),
  ],
  [
    'times in slight disorder',
    EDN.split('\n', 4)
      .map((line, i) => line.replace('}', `, :time ${[101, 100, 103, 102][i]}}`))
      .join('\n'),
  ],
  ['the nemesis among clients', `${LOG}:nemesis\t:info\t:start\tnil\n`],
  ['an error after a value', LOG.replace(':read\t1', ':read\t1\t"no [" :x')],
])('%s yields the same operations as EDN maps', (_, text) => {
  expect(read(text)).toEqual(read(EDN));
});

/** EDN with every kind of token that a chunk boundary can split. */
const TRICKY_EDN = `; a comment {
#tag {:process 0 :type :invoke :f :write :value ["a \\"b\\" \\u00e9
c" #{2 1} #_[gone] 1.5 -7 90071992547409930 sym ##Inf #"a" \\]]}
${EDN.replaceAll(':process ', ':process 1')}`;

test.each([
  ['EDN', (n: number) => TRICKY_EDN.replaceAll(':process ', `:process ${n + 1}`)],
  ['JSON lines', () => EVENTS.map((event) => `${JSON.stringify(event)}\n`).join('')],
  ['JSON on many lines', () => `${JSON.stringify(EVENTS, null, 1)}\n`],
  ['a log', () => LOG],
])(
  '%s is read alike in pieces of any size, with any line ends',
  { tags: ['long'] },
  (_, textOf) => {
    const text = Array.from({ length: 40 }, (_, n) => textOf(n)).join('');
    for (const lineEnd of ['\n', '\r\n', '\r']) {
      const file = text.replaceAll('\n', lineEnd);
      const expectedOps = readHistory(file);
      expect(expectedOps.map(({ line }) => line)).toEqual(
        readHistory(text).map(({ line }) => line),
      );
      for (const size of [1, 7, 100]) {
        const reader = new HistoryReader();
        for (let at = 0; at < file.length; at += size) reader.push(file.slice(at, at + size));
        expect(reader.end().operations).toEqual(expectedOps);
      }
    }
  },
);

test('an operation past the limit is refused before the rest is read', { tags: ['long'] }, () => {
  const reader = new HistoryReader();
  const piece = 'x'.repeat(17e6);
  reader.push(`${EDN}{:value "`);
  reader.push(piece);
  expect(() => reader.push(piece)).toThrow('has more than 32000000 characters');
});

test('line numbers refer to the file', () => {
  const lines = (text: string) => readHistory(text).map(({ line }) => line);
  expect(lines(JSON.stringify(EVENTS, null, 2))).toEqual([2, 8]);
  expect(lines(`[\n\n${EDN}]`)).toEqual([3, 4]);
});

describe('keys inside of values', () => {
  const events = (...all: string[]) =>
    all
      .map((eventText, i) => `${i >> 1}\t:${i % 2 === 0 ? 'invoke' : 'ok'}\t${eventText}`)
      .join('\n');

  test('are extracted', () => {
    const text = events(':write\t[7 1]', ':write\t[7 1]', ':read\t[8 nil]', ':read\t[8 [2 3]]');
    expect(readHistory(text).map(({ key, argument, result }) => [key, argument, result])).toEqual([
      [7, 1, 1],
      [8, null, [2, 3]],
    ]);
  });

  test('are not confused with pair values or the arguments of a cas', () => {
    const pairs = events(':write\t[7 1]', ':write\t[7 1]', ':read\tnil', ':read\t[7 1]');
    const cas = events(':cas\t[7 1]', ':cas\t[7 1]');
    for (const text of [pairs, cas])
      expect(readHistory(text).every(({ key }) => key === undefined)).toBe(true);
  });

  test.each([
    ['missing in one', [':write\t5', ':write\t5']],
    ['missing in an answer', [':read\t[8 nil]', ':read\t3']],
    ['another in an answer', [':read\t[8 nil]', ':read\t[9 3]']],
    ['a cas of one value', [':cas\t[8 3]', ':cas\t[8 3]']],
  ])('%s: refused', (_, extraEvents) => {
    const text = events(':read\t[7 nil]', ':read\t[7 1]', ...extraEvents);
    expect(() => readHistory(text)).toThrowErrorMatchingSnapshot();
  });
});

test('without invocations, a call follows the last completion of its process', () => {
  const completionsOnly = '0 :ok :write 1\n1 :ok :write 2\n0 :ok :write 3';
  expect(readHistory(completionsOnly).map(({ callAt, returnAt }) => [callAt, returnAt])).toEqual([
    [-1, 0],
    [-1, 1],
    [0, 2],
  ]);
});

test('nanoseconds since 1970 keep their differences', () => {
  const line = (callAt: string, returnAt: string) =>
    `{"client":"a","f":"read","answered":1,"outcome":"ok","callAt":${callAt},"returnAt":${returnAt}}`;
  const text = `${line('1700000000000000001', '1700000000000000002')}\n${line('1700000000000000003', '1700000000000000009')}`;
  expect(readHistory(text).map(({ callAt, returnAt }) => [callAt, returnAt])).toEqual([
    [0, 1],
    [2, 8],
  ]);
});

test('integers are exact at any size, in EDN and in JSON', () => {
  const text = '[9007199254740993 -9007199254740993 "9007199254740993" 0.5 12]';
  const json = text.replaceAll(' ', ',');
  expect(canonicalJson(readEdnForm(text).value)).toBe(json);
  const values: unknown[] = [];
  new JsonParser((value) => values.push(value)).parse(`{"a":${json}}`, { isLast: true });
  expect(canonicalJson(values)).toBe(`[{"a":${json}}]`);
});

test('maps and sets have no order, and keys may have any name', () => {
  const first = readEdnForm('{:b #{1 2}, :__proto__ 3} {"__proto__" 3, :b #{2 1}}');
  const second = readEdnForm(first.rest);
  expect(canonicalJson(first.value)).toBe('{"__proto__":3,"b":[1,2]}');
  expect(canonicalJson(second.value)).toBe(canonicalJson(first.value));
});

test.each([
  ['a list of JSON that is cut off', JSON.stringify(EVENTS).slice(0, -1)],
  ['a map of JSON that is cut off', JSON.stringify(EVENTS).slice(0, -20)],
  ['a vector that is cut off', `[${EDN}`],
  ['an event of a log that is not understood', `${LOG}p4 :ok :read 1 2`],
  ['EDN that is nested too deeply', `{:type ${'['.repeat(1e5)}`],
  ['JSON that is nested too deeply', `{"type":${'['.repeat(1e5)}`],
  ['a completion of another function', EDN.replace(':ok, :f :write', ':ok, :f :read')],
  ['a value of a log that is not EDN', '0 :invoke :read ]'],
])('%s is refused', (_, text) => {
  expect(() => readHistory(text)).toThrowErrorMatchingSnapshot();
});

describe.each<[string, (time: number) => unknown]>([
  ['the time since the start', (time) => time],
  ['numbers in quotes', String],
  ['the uptime of a machine', (time) => 5e6 + time],
  ['seconds since 1970', (time) => 1.7e9 + time / 1000],
  ['milliseconds since 1970', (time) => 1.7e12 + time],
  ['dates', (time) => new Date(1.7e12 + time)],
])('with %s as :time', (_, timeOf) => {
  const withTimes = (...times: number[]) =>
    JSON.stringify(EVENTS.map((event, i) => ({ ...event, time: timeOf(times[i]!) })));

  test('a completion may be logged a little late', () => {
    expect(read(withTimes(0, 1000, 990, 1001))).toEqual(read(EDN));
  });

  test('a completion that is logged far too late is refused', () => {
    expect(() => read(withTimes(1, 1000, 2, 1001))).toThrow('is before that of line');
  });
});

test.each(['##Inf', '##-Inf', '##NaN', "#'jepsen.core/run!", '#"a}b"', '\\}', '\\"', '\\newline'])(
  '%s, as Clojure prints it, is one form',
  (form) => {
    expect(read(EDN.replaceAll('}', `, :extra ${form}}`))).toEqual(read(EDN));
    expect(readEdnForm(`[${form} 1]`).value).toEqual([expect.any(String), 1]);
  },
);

test('a string has all escapes that Clojure prints', () => {
  const text = '\b\f\n\r\t"\\';
  expect(readEdnForm(JSON.stringify(text)).value).toBe(text);
});

test.each([1e-3, 1, 1e6])(
  'a short log with epoch times, %d to the ms, may have a delay',
  (scale) => {
    const withTimes = (...times: number[]) =>
      JSON.stringify(EVENTS.map((event, i) => ({ ...event, time: (1.7e12 + times[i]!) * scale })));
    expect(read(withTimes(0, 4, 3, 8))).toEqual(read(EDN));
    expect(() => read(withTimes(0, 40, 3, 80))).toThrow('is before that of line');
  },
);
