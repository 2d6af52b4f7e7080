import { expect, test } from 'vitest';
import { pathOf } from '../../grader/trace/path.ts';
import { pathLines } from './path-lines.ts';

const place = { file: 'raft.ts', functionName: 'onVote', column: 0 };
const path = pathOf(
  [
    [0, 0, 1],
    [1, 2, 1, '1', '2'],
    [2, 0, 1],
  ],
  [
    { ...place, id: 0, line: 2 },
    { ...place, id: 1, line: 2, condition: 'theirs > mine' },
    { id: 2, file: '../other/hidden.ts', functionName: 'secret', line: 1, column: 0 },
  ],
);

test('a path shows its lines and outcomes, and nothing of a file that may not be shown', () => {
  expect(
    pathLines(path, { 'raft.ts': 'onVote() {\r\n  if (theirs > mine) grant();\r\n}' }),
  ).toEqual([
    '    onVote in raft.ts',
    '        2  if (theirs > mine) grant();',
    '             theirs > mine ⇒ false (1, 2)',
  ]);
});
