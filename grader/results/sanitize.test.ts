/** Text from a submission must be sanitized on every path by which it reaches a reader. */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { lookUpSubmissions } from '../../cli/class/submissions.ts';
import { buildPartResult, buildReport, problemReport } from '../grading/assemble.ts';
import { replay } from '../grading/replay.ts';
import { gradeScenario } from '../grading/scenario.ts';
import { asSimulated } from '../lab/lab.ts';
import { loadLab } from '../lab/load.ts';
import { formats } from '../report/formats/index.ts';
import { problemLines } from '../report/terminal.ts';
import type { Runner } from '../runners/runner.ts';
import { collectFiles } from '../submission/collect.ts';
import { loadSubmission, SubmissionBuildError } from '../submission/load.ts';
import { reportLines } from '../testing/report-lines.ts';
import { NO_COLOURS } from '../text/colours.ts';
import type { Finding, SeedResult } from './report.ts';
import { sanitize, sanitizeProblem } from './sanitize.ts';
import { wrap } from './text.ts';

const MARKER = '\u001b[31m\u009b1m\u202egpj\ud800 ##[error]x ##vso[task.x]y\n ::error file=a::z';
const UNSAFE_PATTERN = /(?![\n\t])\p{Cc}|\p{Bidi_Control}|\p{Surrogate}|##\w*\[|(^|\n)\s*::[a-z]/iu;
const MARKER_TEXT_PATTERN = /gpj|error/;

/** Asserts that the marker is still readable, and that none of its control sequences survive. */
function expectHarmless(value: unknown): void {
  const texts: string[] = [];
  JSON.stringify(value, (_, member) => {
    if (typeof member === 'string') texts.push(member);
    return member;
  });
  expect(texts.join('\n')).toMatch(MARKER_TEXT_PATTERN);
  for (const text of texts) expect(text).not.toMatch(UNSAFE_PATTERN);
}

const lab = asSimulated(await loadLab('kv-server'));
const style = { colours: NO_COLOURS, command: 'lab' };
const tempDir = mkdtempSync(join(tmpdir(), 'plain-'));
beforeAll(() => expect(MARKER).toMatch(UNSAFE_PATTERN));
afterAll(() => rmSync(tempDir, { recursive: true }));

let folderCount = 0;
function folderWith(files: Readonly<Record<string, string>>): string {
  const folder = join(tempDir, String(folderCount++));
  mkdirSync(folder);
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  return folder;
}

/** A submission of the lab with the same text in each file. */
const submissionOf = (text: string) =>
  folderWith(
    Object.fromEntries(
      ['server', 'client', 'lock', 'lease', 'storage'].map((name) => [`${name}.ts`, text]),
    ),
  );

test('ordinary text stays as it is', () => {
  const line = "const größe\t= a ? b : 'x::1'; // #1 ## 👩‍👩‍👧 c::d [e] 日本";
  expect(sanitize(line)).toBe(line);
  expect(sanitizeProblem({ where: 'a.ts:1:2', text: 'no', line: `\t${line}` }).line).toBe(line);
});

test('long strings are truncated, and truncating again changes nothing', () => {
  const truncated = sanitize('👩'.repeat(20_000));
  expect(truncated.length).toBeLessThan(16_010);
  expect(sanitize(truncated)).toBe(truncated);
  expect(sanitizeProblem({ where: 'a.ts', text: 'x', line: 'y'.repeat(9999) }).line).toHaveLength(
    162,
  );
});

test('no line that was broken for its length begins with a command', () => {
  for (let prefixLength = 60; prefixLength < 70; prefixLength++) {
    const lines = wrap(`${'x'.repeat(prefixLength)}::error::y`, 65);
    expect(lines.join('')).toBe(`${'x'.repeat(prefixLength)}::error::y`);
    for (const line of lines) expect(line).not.toMatch(UNSAFE_PATTERN);
  }
});

test.each([
  ['a source line', `export { ; /* ${MARKER.replace('\n', '')} */`],
  ['an import', `import ${JSON.stringify(`./${MARKER}`)};`],
  ['a regular expression', `export default /(${MARKER.replace('\n', '')}/;`],
])('%s that does not build', async (_, text) => {
  const buildResult = await loadSubmission(lab, submissionOf(text));
  if (!('problems' in buildResult)) throw new Error('it builds');
  const report = problemReport(lab, buildResult.problems);
  expectHarmless([report, problemLines(report.problems, style)]);
  const { message, problems } = new SubmissionBuildError(buildResult.problems);
  expectHarmless([message, problems]);
});

test('names of files, and of folders', async () => {
  const name = MARKER.replaceAll('/', '').replace('\ud800', '');
  const folder = folderWith({ [`${name}.docx`]: '', 'a.ts': '' });
  mkdirSync(join(folder, `${name}.ts`));
  expectHarmless(collectFiles(folder, folderWith({})).skippedFiles);
  const lookup = await lookUpSubmissions(folder, { scratch: folderWith({}) });
  expect(lookup.type).toBe('problem');
  expectHarmless(lookup.type === 'problem' && lookup.problem);
});

const finding: Finding = {
  kind: 'crash',
  ruleId: 'node-threw',
  atMs: 1,
  rule: MARKER,
  evidence: MARKER,
  lookAt: MARKER,
  picture: [MARKER],
  story: [{ atMs: 1, text: MARKER }],
  core: [{ client: 'c1', callAtMs: 1, text: MARKER }],
};
const result: SeedResult = {
  seed: 1,
  verdict: 'failed',
  traceHash: 'a',
  virtualMs: 1,
  events: 1,
  finding,
  undecided: MARKER,
  notes: [MARKER],
  chart: { everyMs: 1, rows: [], marks: [{ atMs: 1, text: MARKER }] },
};
const runner: Runner = {
  runSeeds: async () => [result],
  shrink: async () => ({
    plan: [],
    stepsBefore: 2,
    stepsAfter: 1,
    eventsBefore: 2,
    eventsAfter: 1,
    runs: 1,
    finding,
    traceHash: 'a',
  }),
  close: () => {},
};

test('what a run found, in a report and in every format', async () => {
  const [part] = lab.parts;
  const [scenario] = part?.scenarios ?? [];
  if (!part || !scenario) throw new Error('the lab is empty');
  const options = { lab: lab.slug, submission: '', seeds: { list: [1] } };
  const scenarioResult = await gradeScenario(scenario, [1], runner, options, () => {});
  const parts = [buildPartResult(part, [scenarioResult])];
  const question = { id: 'q1', text: MARKER, verdict: 'wrong', answer: MARKER, tries: 1 } as const;
  const explain = { runs: [], questions: [question], problem: MARKER };
  const report = buildReport(lab, '', [], parts, explain);
  expectHarmless(scenarioResult);
  expectHarmless(report.explain);
  expectHarmless(reportLines(report, style));
  const metadata = { version: '0', command: 'lab', student: MARKER, platform: {} };
  for (const { name, write } of formats) {
    if (name !== 'classroom50') expect(write([report], metadata), name).not.toMatch(UNSAFE_PATTERN);
  }
});

test('what a replay prints', async () => {
  const body = `console.log(${JSON.stringify(MARKER)}); throw new Error(${JSON.stringify(MARKER)});`;
  const text = `export default class { constructor() { ${body} } }`;
  const { trace, result } = await replay({
    lab: lab.slug,
    submission: submissionOf(text),
    scenario: 'A1',
    seed: 1,
  });
  expectHarmless(trace.map((line) => line.text));
  expectHarmless(result);
});
