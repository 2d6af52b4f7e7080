/** Every supported format yields the same operations. Bad input is rejected with line and cause. */
import { gzipSync } from 'node:zlib';
import iconv from 'iconv-lite';
import { describe, expect, test } from 'vitest';
import { canonicalJson } from '../value.ts';
import { decodeHistory } from './decode.ts';
import { readEdn } from './edn.ts';
import { readJsonItems } from './json.ts';
import { readHistory } from './read.ts';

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
  ['the nemesis among clients', `${LOG}:nemesis\t:info\t:start\tnil\n`],
  ['an error after a value', LOG.replace(':read\t1', ':read\t1\t"no [" :x')],
])('%s yields the same operations as EDN maps', (_, text) => {
  expect(read(text)).toEqual(read(EDN));
});

test.each([
  ['with a byte-order mark', Buffer.from(`\ufeff${EDN}`)],
  ['in UTF-16', iconv.encode(EDN, 'utf-16le', { addBOM: true })],
  ['in big-endian UTF-16', iconv.encode(EDN, 'utf-16be', { addBOM: true })],
  ['in UTF-16 without a byte-order mark', iconv.encode(EDN, 'utf-16le', { addBOM: false })],
  ['compressed with gzip', gzipSync(EDN)],
  ['with CRLF line ends', Buffer.from(EDN.replaceAll('\n', '\r\n'))],
  ['with CR line ends', Buffer.from(EDN.replaceAll('\n', '\r'))],
])('a file %s is read', (_, bytes) => {
  expect(readHistory(decodeHistory(bytes))).toEqual(readHistory(EDN));
});

test('binary files are rejected', () => {
  expect(() => decodeHistory(Buffer.from('PK\u0003\u0004\0\0\0\u0001'))).toThrow('zip archive');
  expect(() => decodeHistory(Buffer.from([0x1f, 0x8b, 1]))).toThrow('cannot be unpacked');
  expect(() => decodeHistory(Buffer.from([1, 2, 3, 0, 9, 9, 9, 9]))).toThrow('not a text file');
});

test('line numbers refer to the file', () => {
  const lines = (text: string) => readHistory(text).map(({ line }) => line);
  expect(lines(JSON.stringify(EVENTS, null, 2))).toEqual([2, 8]);
  expect(lines(`[\n\n${EDN}]`)).toEqual([3, 4]);
});

describe('keys inside of values', () => {
  const events = (...all: string[]) =>
    all.map((first, i) => `${i >> 1}\t:${i % 2 === 0 ? 'invoke' : 'ok'}\t${first}`).join('\n');

  test('are extracted', () => {
    const text = events(':write\t[7 1]', ':write\t[7 1]', ':read\t[8 nil]', ':read\t[8 [2 3]]');
    expect(readHistory(text).map(({ key, asked, answered }) => [key, asked, answered])).toEqual([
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
  ])('%s: refused', (_, more) => {
    const text = events(':read\t[7 nil]', ':read\t[7 1]', ...more);
    expect(() => readHistory(text)).toThrowErrorMatchingSnapshot();
  });
});

test('without invocations, a call follows the last completion of its process', () => {
  const ends = '0 :ok :write 1\n1 :ok :write 2\n0 :ok :write 3';
  expect(readHistory(ends).map(({ callAt, returnAt }) => [callAt, returnAt])).toEqual([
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
  const [edn] = readEdn(text);
  expect(canonicalJson(edn?.value)).toBe(json);
  expect(canonicalJson(readJsonItems(`{"a":${json}}`)[0]?.value)).toBe(`{"a":${json}}`);
});

test('maps and sets have no order, and keys may have any name', () => {
  const [first, second] = readEdn('{:b #{1 2}, :__proto__ 3} {"__proto__" 3, :b #{2 1}}');
  expect(canonicalJson(first?.value)).toBe('{"__proto__":3,"b":[1,2]}');
  expect(canonicalJson(second?.value)).toBe(canonicalJson(first?.value));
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
