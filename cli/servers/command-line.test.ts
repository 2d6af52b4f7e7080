import { expect, test } from 'vitest';
import { checkArgumentCount, splitArgs } from './command-line.ts';

test('quotes keep words together', () => {
  expect(splitArgs(`put  'a b' --x="it's" ""`)).toEqual(['put', 'a b', "--x=it's", '']);
});

test('arguments are counted by the usage of an operation', () => {
  const check = (line: string, usage: string) => () =>
    checkArgumentCount(splitArgs(line), { usage, help: '' }, 'lab shell etcd n1');
  expect(check('set a', '<flag> [value]')).not.toThrow();
  expect(check('cut n2 n3 clients', '[other…]')).not.toThrow();
  expect(check('set', '<flag> [value]')).toThrow('set takes <flag> [value], and got nothing');
  expect(check('kill n2', '')).toThrow(
    'kill takes nothing, and got "n2"\n  do: lab shell etcd n1 kill',
  );
});
