import { expect, test } from 'vitest';
import { buildPartResult, buildReport } from '../grading/assemble.ts';
import type { Lab, Part } from '../lab/lab.ts';
import type { ScenarioResult } from '../results/report.ts';
import { progressLines } from './overview.ts';

const partOf = (id: string) =>
  ({
    id,
    title: 'Title',
    scenarios: [1, 2, 3, 4].map((n) => ({ id: id + n, title: 'claim', points: 1 })),
    steps: [
      { title: 'Plain', scenarios: [`${id}1`] },
      { title: 'Traps', scenarios: [`${id}2`, `${id}3`] },
      { title: 'Limits', kind: 'hardening', scenarios: [`${id}4`] },
    ],
  }) as unknown as Part;

function progressAfter(
  passedIds: string,
  id: string,
  { isAboutItsStep = true, parts = ['A', 'B'].map(partOf) } = {},
): string[] {
  const lab = { slug: 'x', title: 'X', parts } as unknown as Lab;
  const resultOf = ({ id, title, points }: Part['scenarios'][number]): ScenarioResult => ({
    id,
    title,
    points,
    seedsRun: 1,
    seedsPassed: 0,
    virtualMs: 0,
    events: 0,
    earned: Number(passedIds.includes(id)),
    verdict: passedIds.includes(id) ? 'passed' : 'failed',
  });
  const results = parts.map((part) => buildPartResult(part, part.scenarios.map(resultOf)));
  return progressLines(lab, buildReport(lab, '', [], results), { id, isAboutItsStep });
}

test('progress is one line, which names no step that has passed', () => {
  expect(progressAfter('A1 A2 A3 B1 B3', 'B2')).toEqual([
    'Total 5/8 · Part B 2/4 · Step 2 of 3: Traps',
  ]);
});

test('a hardening step says that it is one', () => {
  expect(progressAfter('A1 A2 A3', 'A4')[0]).toContain('Limits (hardening)');
});

test('the heading of a step is left out if the rule of another step has broken', () => {
  expect(progressAfter('A1', 'A2', { isAboutItsStep: false })[0]).toMatch(/Step 2 of 3$/);
});

test('a part without steps lists its other failures', () => {
  const parts = [{ ...partOf('A'), steps: undefined }];
  expect(progressAfter('A1', 'A2', { parts })).toEqual(['Part A 1/4 · Also failed: A3, A4']);
});
