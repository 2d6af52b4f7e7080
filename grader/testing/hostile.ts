/** Compares the report about a hostile submission with the outcome that its catalog expects. */
import { XMLValidator } from 'fast-xml-parser';
import { expect } from 'vitest';
import { problemReport } from '../grading/assemble.ts';
import type { Lab } from '../lab/lab.ts';
import { formats } from '../report/formats/index.ts';
import type { Report, SeedResult } from '../results/report.ts';
import type { ExpectedOutcome } from '../testdata/hostile/cases.ts';

/** The report of a grading that consists of one run. */
export function reportOfRun(lab: Lab, result: SeedResult): Report {
  const { verdict, virtualMs, events } = result;
  const counts = { points: 1, earned: 0, seedsRun: 1, seedsPassed: 0, virtualMs, events };
  const scenarios = [{ id: 'A1', title: '', verdict, firstBad: result, ...counts }];
  const part = { id: 'A', title: '', verdict, points: 1, earned: 0, scenarios };
  return { ...problemReport(lab, []), parts: [part], verdict };
}

export function expectOutcome(report: Report, expected: ExpectedOutcome): void {
  const { outcome, text } = classify(report);
  expect([outcome, text]).toEqual([
    expected.as,
    expect.stringContaining('says' in expected ? (expected.says ?? '') : ''),
  ]);
  if (expected.as === 'fails')
    expect(text).toMatch(new RegExp(expected.rule.source.replace('$', ':')));
  expectHarmless(report);
}

function classify({ problems, parts }: Report): {
  outcome: ExpectedOutcome['as'] | 'undecided';
  text: string;
} {
  const [problem] = problems;
  if (problem) {
    const { where, text, advice = '' } = problem;
    const isRefused = text.startsWith('the submission holds');
    return { outcome: isRefused ? 'refused' : 'unbuilt', text: `${where}: ${text} ${advice}` };
  }
  const { firstBad } = parts[0]?.scenarios[0] ?? {};
  if (firstBad?.verdict === 'undecided')
    return { outcome: 'undecided', text: firstBad.undecided ?? '' };
  const { ruleId = '', evidence = '' } = firstBad?.finding ?? {};
  return ruleId === ''
    ? { outcome: 'honest', text: '' }
    : { outcome: 'fails', text: `${ruleId}: ${evidence}` };
}

/** Strings from a submission end up in the report files, where they must be inert. */
function expectHarmless(report: Report): void {
  const metadata = { version: '0', command: 'lab', student: 'ada' };
  for (const { name, write } of formats) {
    if (name === 'classroom50' || name === 'json') continue;
    const text = write([report], metadata);
    expect(text).not.toMatch(/(?![\n\t])\p{Cc}|\p{Bidi_Control}|\p{Surrogate}/u);
    if (name === 'html') expect(text).not.toMatch(/<script|javascript:alert\(1\)"/i);
    if (name === 'junit') expect(XMLValidator.validate(text)).toBe(true);
    if (name === 'csv') expect(text).not.toMatch(/(^|,)"?[=+@-]/m);
  }
}
