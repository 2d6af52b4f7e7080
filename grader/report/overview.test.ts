import { expect, test } from 'vitest';
import { buildPartResult, buildReport } from '../grading/assemble.ts';
import type { Lab, Part } from '../lab/lab.ts';
import type { ScenarioResult } from '../results/report.ts';
import { NO_COLOURS } from '../text/colours.ts';
import { overviewLines } from './overview.ts';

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

function overviewAfter(passedIds: string, parts = ['A', 'B', 'C', 'D'].map(partOf)): string[] {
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
  const style = { colours: NO_COLOURS, command: 'lab' };
  const lines = overviewLines(lab, buildReport(lab, '', [], results), style);
  return lines.map((line) => line.replaceAll(/(?<=\S) +/g, ' '));
}

test('a passed step is one line, and all after the current step is folded', () => {
  expect(overviewAfter('A1 A2 A3 B1 B3')).toEqual([
    '✗ Part A Title 3/4 only hardening is left: 1 step',
    '✗ Part B Title 2/4',
    '  ✓ Plain',
    '  ✗ Traps 1 of 2 pass',
    '    1 more step in this part; parts C and D follow',
  ]);
});

test('a hardening step says that it is one', () => {
  expect(overviewAfter('A1 A2 A3')).toContain('  ✗ Limits (hardening) 0 of 1 pass');
});

test('a part without steps lists its scenarios', () => {
  const lines = overviewAfter('A1', [{ ...partOf('A'), steps: undefined }]);
  expect(lines.map((line) => line.slice(0, 4))).toEqual(['✗ Pa', '✓ A1', '✗ A2', '✗ A3', '✗ A4']);
});
