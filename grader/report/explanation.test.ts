import { expect, test } from 'vitest';
import { NO_COLOURS } from '../text/colours.ts';
import { explanationLines } from './explanation.ts';

test('a write-up whose facts all hold is told which required ones it lacks', () => {
  const claims = [3, 4].map((line) => ({ line, kind: 'before', text: '', wrong: '' }));
  const writeUp = {
    run: 'A1',
    claims,
    open: [],
    missing: ['one like "#12 set off #34"'],
    text: '',
  };
  const style = { colours: NO_COLOURS, command: 'lab' };
  expect(explanationLines('raft', { questions: [], runs: [], writeUp }, style).slice(1)).toEqual([
    '  Account of A1                    2 of 2 facts hold',
    '  ! missing: one like "#12 set off #34"',
  ]);
});
