import { expect, test } from 'vitest';
import { matrixLines } from '../../grader/authoring/matrix.ts';
import { parseMatrix } from './matrix-file.ts';

const SCENARIO_IDS = ['A9', 'A10', 'B1', 'B2', 'B3'];
const LONG_PREFIX = 'long-'.repeat(20);
const firstKillingSeed = new Map(Object.entries({ A9: 1, A10: 0, B1: 4, B2: undefined }));
const rows = ['short', `${LONG_PREFIX}one`].map((name) => ({
  name,
  killedBy: 'A9',
  firstKillingSeed,
}));
const text = matrixLines(SCENARIO_IDS, rows).join('\n');

test('the cells that were run are read back, also under a shortened name', () => {
  const cells = new Map(Object.entries({ A9: 1, A10: 0, B1: 2, B2: undefined }));
  expect([...parseMatrix(text, ['short', 'new', `${LONG_PREFIX}one`])]).toEqual([
    ['short', cells],
    [`${LONG_PREFIX}one`, cells],
  ]);
});

test('a bug never gets the cells of another bug', () => {
  expect(parseMatrix(text, [`${LONG_PREFIX}one`, `${LONG_PREFIX}two`]).size).toBe(0);
});
