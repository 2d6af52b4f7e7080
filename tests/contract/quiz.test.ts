/** The sheets of `lab quiz` in the first lab. `npm run verify -- <lab>:quiz` checks the others. */
import { beforeAll, describe, expect, test } from 'vitest';
import { asSimulated } from '../../grader/lab/lab.ts';
import { loadLab } from '../../grader/lab/load.ts';
import {
  ADVANTAGE_MAX,
  bestBlindRule,
  QUESTIONS_PER_SHEET,
  SHARED_SHARE_MAX,
  type Sheet,
  sharedShareOf,
  sheetsOfClass,
} from './blind-rules.ts';

describe('the sheets of a class with one solution', { tags: ['long'] }, () => {
  let sheets: Sheet[] = [];
  beforeAll(async () => {
    sheets = await sheetsOfClass(asSimulated(await loadLab('payments')), 10, '1');
  }, 0);

  test('are full', () => {
    expect(sheets.map(({ length }) => length)).toEqual(sheets.map(() => QUESTIONS_PER_SHEET));
  });

  test('have different questions', () => {
    expect(sharedShareOf(sheets)).toBeLessThanOrEqual(SHARED_SHARE_MAX);
  });

  test('are not passed by a blind rule', () => {
    expect(bestBlindRule(sheets).advantage).toBeLessThanOrEqual(ADVANTAGE_MAX);
  });

  test('would be, if they were all the same', () => {
    const copies = sheets.map(() => [...(sheets[0] ?? [])]);
    expect(bestBlindRule(copies).advantage).toBeGreaterThan(ADVANTAGE_MAX);
  });
});
