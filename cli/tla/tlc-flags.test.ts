/** Tests the translation of TLC's flags to options of `lab tla`. */
import { expect, test } from 'vitest';
import { fromTlcFlags } from './tlc-flags.ts';

const translateFlags = (line: string) => fromTlcFlags(line.split(' ')).join(' ');

test.each([
  ['-config Small.cfg -deadlock -cleanup M', '--config Small.cfg --no-deadlock M'],
  ['-simulate num=7 -depth 5 M', '--simulate 7 --depth 5 M'],
  ['-simulate M', '--simulate 100000 M'],
  ['-dump dot,actionlabels states M', '--dump-dot states.dot M'],
  ['-coverage 1 -workers 3 M', '--coverage --workers 3 M'],
  ['auto --json --simulate 5', 'auto --json --simulate 5'],
])('%s', (line, expected) => expect(translateFlags(line)).toBe(expected));

test.each(['-workers auto', '--workers auto', '--workers=auto'])('%s is a number', (line) => {
  expect(translateFlags(line)).toMatch(/^--workers [1-9]\d*$/);
});

test('a form without a counterpart is refused', () => {
  expect(() => translateFlags('-dump states M')).toThrow(
    '-dump got "states", and only the format dot can be written\n  do: write -dump dot states.dot',
  );
  expect(() => translateFlags('-simulate file=out,num=3 M')).toThrow(
    '-simulate got "file=out,num=3", and only num= is supported\n  do: write -simulate num=1000',
  );
});
