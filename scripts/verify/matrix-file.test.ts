import { expect, test } from 'vitest';
import { matrixLines } from '../../grader/authoring/matrix.ts';
import { parseMatrix } from './matrix-file.ts';

const IDS = ['A9', 'A10', 'B1', 'B2', 'B3'];
const LONG = 'long-'.repeat(20);
const firstKillingSeed = new Map(Object.entries({ A9: 1, A10: 0, B1: 4, B2: undefined }));
const rows = ['short', `${LONG}one`].map((name) => ({ name, killedBy: 'A9', firstKillingSeed }));
const text = matrixLines(IDS, rows).join('\n');

test('the cells that were run are read back, also under a shortened name', () => {
  const cells = new Map(Object.entries({ A9: 1, A10: 0, B1: 2, B2: undefined }));
  expect([...parseMatrix(text, ['short', 'new', `${LONG}one`])]).toEqual([
    ['short', cells],
    [`${LONG}one`, cells],
  ]);
});

test('a bug never gets the cells of another bug', () => {
  expect(parseMatrix(text, [`${LONG}one`, `${LONG}two`]).size).toBe(0);
});
