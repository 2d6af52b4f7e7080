/**
 * Fuzzes the readers with fixed seeds. A damaged file is either rejected with a line number or read
 * without losing an event. No reader crashes or hangs.
 */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { HistoryError } from './parser.ts';
import { readHistory } from './read.ts';

const EVENTS = [
  [0, 'invoke', 'write', 12],
  [1, 'invoke', 'read', null],
  [0, 'ok', 'write', 12],
  [1, 'ok', 'read', 12],
  [0, 'invoke', 'cas', [12, 3]],
  [0, 'fail', 'cas', [12, 3]],
  [1, 'invoke', 'read', null],
  [1, 'ok', 'read', 3],
] as const;
const edn = (value: unknown) => JSON.stringify(value).replaceAll(',', ' ').replace('null', 'nil');
const nativeLine = (client: string, f: string, at: number) =>
  JSON.stringify({ client, f, asked: 1, answered: 1, outcome: 'ok', callAt: at, returnAt: at + 1 });

const lines = (line: (event: (typeof EVENTS)[number]) => string) => EVENTS.map(line).join('\n');
const FILES: Readonly<Record<string, string>> = {
  EDN: lines(([p, type, f, v]) => `{:process ${p}, :type :${type}, :f :${f}, :value ${edn(v)}}`),
  JSON: JSON.stringify(EVENTS.map(([process, type, f, value]) => ({ process, type, f, value }))),
  'a log': lines(([p, type, f, v]) => `${p}\t:${type}\t:${f}\t${edn(v)}`),
  'a log of a logger': lines(
    ([p, type, f, v]) =>
      `INFO [10:06:45,022] worker ${p} - jepsen.util ${p}\t:${type}\t:${f}\t${edn(v)}`,
  ),
  'JSON lines': [
    nativeLine('a', 'write', 1),
    nativeLine('b', 'read', 2),
    nativeLine('a', 'read', 3),
  ].join('\n'),
};

/** Counts the invocations and completions that were read. Rethrows any error but a HistoryError. */
function countEvents(bytes: Buffer): number | 'refused' {
  try {
    const operations = readHistory(bytes.toString());
    return operations.length + operations.filter(({ outcome }) => outcome !== 'unknown').length;
  } catch (error) {
    if (!(error instanceof HistoryError)) throw error;
    expect(error.line).toBeGreaterThan(0);
    expect(error.message).not.toBe('');
    return 'refused';
  }
}

const FUZZ_OPTIONS = { seed: 7, numRuns: 800 };
/** A fraction that is uniformly distributed, unlike fast-check's doubles. */
const fraction = fc.integer({ min: 0, max: 9999 }).map((part) => part / 10_000);

test.each(Object.entries(FILES))('%s with one character inserted or replaced', async (_, text) => {
  const totalEvents = countEvents(Buffer.from(text)) as number;
  expect(totalEvents).toBeGreaterThan(5);
  // There is no semicolon here, because a comment rightly hides the rest of its line.
  const character = fc.constantFrom(...'{}[]()":,\\ 09-.abkorz\t\n\u0001é');
  await fc.assert(
    fc.property(fraction, character, fc.nat(1), (position, inserted, deleted) => {
      const at = Math.floor(position * text.length);
      const damaged = text.slice(0, at) + inserted + text.slice(at + deleted);
      const parsedEvents = countEvents(Buffer.from(damaged));
      if (parsedEvents !== 'refused' && parsedEvents < totalEvents)
        throw new Error(`${parsedEvents} events of ${totalEvents} are left of\n${damaged}`);
    }),
    FUZZ_OPTIONS,
  );
});

test.each(Object.entries(FILES))('%s spliced with random bytes', async (_, text) => {
  const piece = fc.tuple(fraction, fraction).map(([a, b]) => {
    const [from, to] = [a, b].sort((x, y) => x - y) as [number, number];
    return Buffer.from(text.slice(from * text.length, to * text.length));
  });
  const junk = fc.uint8Array({ maxLength: 12 }).map((bytes) => Buffer.from(bytes));
  await fc.assert(
    fc.property(fc.array(fc.oneof(piece, junk), { maxLength: 6 }), (parts) => {
      countEvents(Buffer.concat(parts));
    }),
    FUZZ_OPTIONS,
  );
});

test('maps in the keys of maps are refused before their text doubles at each level', () => {
  const file = (depth: number) =>
    `\n{:process 0 :type :invoke :f :write :value ${'{'.repeat(depth)}"a"${' 1}'.repeat(depth)}}`;
  expect(readHistory(file(4))).toHaveLength(1);
  expect(() => readHistory(file(40))).toThrow(
    expect.objectContaining({ line: 2, message: 'maps are nested more than 4 deep in keys' }),
  );
});

test('a message quotes only the ends of a long name', () => {
  const file = `{:process ${'p'.repeat(9000)} :type :invoke :f :read}\n`.repeat(2);
  expect(() => readHistory(file)).toThrow(/^process p+…p+ .{1,300}$/);
});

test('sets in sets are refused before their text is written hundreds of times', () => {
  const file = (depth: number) =>
    `{:process 0 :type :invoke :f :write :value ${'#{1 '.repeat(depth)}${'}'.repeat(depth)}}`;
  expect(readHistory(file(16))).toHaveLength(1);
  expect(() => readHistory(file(400))).toThrow('sets are nested more than 16 deep');
});

test('a line separator of Unicode in a value does not end an event of a log', () => {
  expect(readHistory('0 :invoke :write "a\u2028b"')).toMatchObject([{ argument: 'a\u2028b' }]);
});
