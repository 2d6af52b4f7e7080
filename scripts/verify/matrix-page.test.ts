import { expect, test } from 'vitest';
import { matrixLines } from '../../grader/authoring/matrix.ts';
import { cellsOnPage, withMatrix } from './matrix-page.ts';

const IDS = ['A9', 'A10', 'B1', 'B2'];
const LONG = 'long-'.repeat(20);
const firstKillingSeed = new Map(Object.entries({ A9: 1, A10: 0, B1: 4, B2: undefined }));
const rows = ['short', `${LONG}one`].map((name) => ({ name, killedBy: 'A9', firstKillingSeed }));
const page = withMatrix('# Bugs\n', { slug: 'raft', title: 'Raft' }, matrixLines(IDS, rows));

test('decided cells are read back, also under a shortened name', () => {
  const decided = new Map(Object.entries({ A9: 1, A10: 0, B1: 2 }));
  expect([...cellsOnPage(page, 'raft', ['short', 'new', `${LONG}one`])]).toEqual([
    ['short', decided],
    [`${LONG}one`, decided],
  ]);
});

test('a bug never gets the cells of another bug, or of another lab', () => {
  expect(cellsOnPage(page, 'raft', [`${LONG}one`, `${LONG}two`]).size).toBe(0);
  expect(cellsOnPage(page, 'clocks', ['short']).size).toBe(0);
});
