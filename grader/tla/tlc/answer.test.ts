/** `testdata/*.txt` is what TLC printed for Door.tla with each configuration, without some lines of progress. */
import { expect, it } from 'vitest';
import { type Answer, check } from '../check.ts';
import { resultJson, tellResult } from '../report.ts';
import { sourceAt } from '../testing/models.ts';
import { answerOf } from './answer.ts';
import { messagesOf } from './messages.ts';

const file = (name: string) => sourceAt(`tlc/testdata/${name}`);
const model = (name: string) => ({
  specification: file('Door.tla'),
  config: file(`${name}.cfg`),
  read: () => undefined,
});
const read = (name: string, change = (text: string) => text) =>
  answerOf(messagesOf(change(file(`${name}.txt`).text)), model(name)) as Answer;

/** Without counts and columns, in which the two may differ. */
const essence = (answer: Answer) =>
  JSON.stringify(
    resultJson(answer),
    'verdict kind name at line trace action arguments state inside sign loopsTo'.split(' '),
    1,
  );

it.each(['holds', 'invariant', 'initial', 'step', 'loop', 'deadlock', 'error', 'assumption'])(
  'TLC gives the answer that this checker gives: %s',
  (name) => expect(essence(read(name))).toBe(essence(check(model(name)))),
);

it('reads the counts, and keeps what the specification prints apart', () => {
  expect(read('holds')).toMatchObject({
    distinct: 3,
    generated: 4,
    depth: 3,
    claims: ['Open', 'no deadlock'],
  });
  expect(messagesOf(file('holds.txt').text)).toContainEqual({ kind: 'printed', text: '"open"' });
});

it('a behaviour that stutters stays in its last state', () => {
  const stays = read('loop', (text) =>
    text.replaceAll('MSG 2122', 'MSG 2218').replace(/\d+: Back to.*/, '4: Stuttering'),
  );
  expect(tellResult(stays)).toContain('  … and it stays there forever');
});

it('passes on a mistake in the words of TLC', () => {
  expect(tellResult(read('unknown'))[0]).toMatch(/^TLC says: The invariant Nope/);
});

it('output that breaks off has no verdict', () => {
  expect(
    read('holds', (text) => text.slice(0, text.indexOf('Model checking completed'))),
  ).toBeUndefined();
});
