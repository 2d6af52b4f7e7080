import { expect, test } from 'vitest';
import type { RunRecord } from '../lab/question.ts';
import { buildQuestion, question } from './question.ts';

test('the right letter differs between submissions with the same scenario and seed', () => {
  const run = { scenario: { id: 'B4' }, seed: 1 } as RunRecord;
  const generator = question('who', () => undefined);
  const answer = { choice: 'n1', wrong: ['n2', 'n3', 'n4'] };
  const letters = Array.from({ length: 40 }, (_, i) => {
    const draft = { text: `Who sent #${i}?`, fact: '', about: [], answer };
    return buildQuestion(run, generator, draft)?.answers[0];
  });
  expect(new Set(letters)).toEqual(new Set('abcd'));
});
