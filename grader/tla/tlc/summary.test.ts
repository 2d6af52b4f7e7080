/**
 * `testdata/*.txt` is TLC's output for Door.tla with each configuration, minus some progress lines.
 */
import { expect, it } from 'vitest';
import { type CheckSummary, check } from '../check.ts';
import { formatResult, resultJson } from '../report.ts';
import { sourceAt } from '../testing/models.ts';
import { parseMessages } from './messages.ts';
import { summaryOf } from './summary.ts';

const readFixture = (name: string) => sourceAt(`tlc/testdata/${name}`);
const model = (name: string) => ({
  specification: readFixture('Door.tla'),
  config: readFixture(`${name}.cfg`),
  read: () => undefined,
});
const readSummary = (name: string, editOutput = (text: string) => text) =>
  summaryOf(
    parseMessages(editOutput(readFixture(`${name}.txt`).text)),
    model(name),
  ) as CheckSummary;

/** The result without counts and columns, in which the two checkers may differ. */
const comparable = (summary: CheckSummary) =>
  JSON.stringify(
    resultJson(summary),
    'verdict kind name at line trace action arguments state inside sign loopsTo'.split(' '),
    1,
  );

it.each(['holds', 'invariant', 'initial', 'step', 'loop', 'deadlock', 'error', 'assumption'])(
  'TLC and this checker give the same result: %s',
  (name) => expect(comparable(readSummary(name))).toBe(comparable(check(model(name)))),
);

it('reads the counts, and separates the output of Print', () => {
  expect(readSummary('holds')).toMatchObject({
    distinct: 3,
    generated: 4,
    depth: 3,
    claims: ['Open', 'no deadlock'],
  });
  expect(parseMessages(readFixture('holds.txt').text)).toContainEqual({
    kind: 'printed',
    text: '"open"',
  });
});

it('a behaviour that stutters stays in its last state', () => {
  const stuttering = readSummary('loop', (text) =>
    text.replaceAll('MSG 2122', 'MSG 2218').replace(/\d+: Back to.*/, '4: Stuttering'),
  );
  expect(formatResult(stuttering)).toContain('  … and it stays there forever');
});

it("passes on an error with TLC's own message", () => {
  expect(formatResult(readSummary('unknown'))[0]).toMatch(/^TLC says: The invariant Nope/);
});

it('truncated output has no verdict', () => {
  expect(
    readSummary('holds', (text) => text.slice(0, text.indexOf('Model checking completed'))),
  ).toBeUndefined();
});
