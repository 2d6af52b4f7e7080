/** The end of a batch, for a class in which everything has gone wrong. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import type { ResultLine } from '../../grader/course/results.ts';
import { readRoster } from '../../grader/course/roster.ts';
import { problemReport } from '../../grader/grading/assemble.ts';
import { loadLab } from '../../grader/lab/load.ts';
import { NO_COLOURS } from '../../grader/text/colours.ts';
import { reportBatch } from './batch-report.ts';
import { OpenTerm } from './term.ts';

test('a class of 3,000 ends with a summary that fits the screen', { tags: ['long'] }, async () => {
  const folder = mkdtempSync(join(tmpdir(), 'summary-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const names = Array.from({ length: 3000 }, (_, i) => `student-number-${i}@example.edu`);
  writeFileSync(join(folder, 'roster.csv'), ['student', ...names].join('\n'));
  const roster = await readRoster(join(folder, 'roster.csv'));
  const lab = await loadLab('payments');
  const results = names.map((student, i): ResultLine => {
    const line = {
      version: 1,
      student,
      lab: lab.slug,
      conditions: { files: '', grader: '', seeds: '' },
    } as const;
    const cause = (['absent', 'submission', 'grader'] as const)[i % 3];
    if (i % 50 > 0) return { ...line, cause, trouble: `reason ${i}` };
    const report = {
      ...problemReport(lab, [{ where: 'a.ts', text: `error ${i}` }]),
      notes: [`note ${i}`],
    };
    return {
      ...line,
      report,
      leftOut: [`${i}.pdf`],
      fingerprints: { files: { 'a.ts': `${i % 1000}` } },
    };
  });
  const lines: string[] = [];
  const print = (...texts: string[]) => void lines.push(...texts);
  const style = { colours: NO_COLOURS, command: 'lab' };
  const ui = { out: print, err: print, interactive: false, style, command: 'lab' };
  const out = join(folder, 'grades');
  expect(
    await reportBatch(ui, roster, {
      students: roster.students,
      results,
      options: { out },
      openTerm: await OpenTerm.open({}),
    }),
  ).toBe(3);
  expect(lines.reduce((rows, { length }) => rows + Math.ceil(length / 80), 0)).toBeLessThan(24);
  const review = readFileSync(join(out, 'review.txt'), 'utf8');
  expect(names.filter((name) => !review.includes(name))).toEqual([]);
});
