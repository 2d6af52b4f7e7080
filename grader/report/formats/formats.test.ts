/** Checks every format against its platform's rules, with a submission that prints hostile text. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Ajv2020 } from 'ajv/dist/2020.js';
import { parse as parseCsv } from 'csv-parse/sync';
import { isValid as isCtrf } from 'ctrf';
import { XMLParser, XMLValidator } from 'fast-xml-parser';
import { describe, expect, test } from 'vitest';
import { decodeText } from '../../os/files.ts';
import { ROOT } from '../../os/paths.ts';
import type { Report, ScenarioResult } from '../../results/report.ts';
import { NO_COLOURS } from '../../text/colours.ts';
import { redactReport } from '../detail.ts';
import { reportSchema } from '../schema.ts';
import { failureLines } from '../terminal.ts';
import type { ReportMetadata } from './format.ts';
import { formatAnnotations, SUMMARY_BYTES_MAX, withCommandsStopped } from './github.ts';
import { formats } from './index.ts';
import { escapeInline } from './markdown.ts';

/** What a hostile submission would like to print. */
const HOSTILE_TEXT =
  '\u001b[2Jpass]]>\u0000<script>alert(1)</script>\n::error::x\r\n```\n=HYPERLINK("x")\ud800\u202e"|`';

const passedResult: ScenarioResult = {
  id: 'A1',
  title: 'a leader is elected',
  points: 40,
  earned: 40,
  verdict: 'passed',
  seedsRun: 20,
  seedsPassed: 20,
  virtualMs: 60_000.25,
  events: 9000,
};
const firstBad = {
  seed: 4711,
  verdict: 'failed',
  finding: {
    kind: 'safety',
    ruleId: 'election-safety',
    rule: `=Election safety (Raft §5.2) ${HOSTILE_TEXT}`,
    evidence: `n1 said ${HOSTILE_TEXT}`,
    lookAt: 'why?',
    atMs: 1204,
    story: [{ atMs: 1190, text: HOSTILE_TEXT }],
  },
  traceHash: '0123456789abcdef',
  virtualMs: 2871,
  events: 412,
} as const;
const failedResult: ScenarioResult = {
  ...passedResult,
  id: 'A2',
  title: '=no "two" leaders, ever',
  earned: 0,
  verdict: 'failed',
  seedsPassed: 19,
  firstBad,
};
const undecidedResult: ScenarioResult = {
  ...passedResult,
  id: 'A3',
  points: 10,
  earned: 0,
  verdict: 'undecided',
  firstBad: { ...firstBad, verdict: 'undecided', undecided: 'the search gave up' },
};
const report: Report = {
  version: 1,
  lab: 'raft',
  labTitle: 'Raft',
  submission: 'fedcba9876543210',
  problems: [],
  parts: [
    {
      id: 'A',
      title: 'Leader election',
      verdict: 'failed',
      points: 90,
      earned: 40,
      scenarios: [passedResult, failedResult, undecidedResult],
    },
    {
      id: 'B',
      title: 'Replication',
      verdict: 'blocked',
      blockedBy: 'A',
      points: 10,
      earned: 0,
      scenarios: [],
    },
  ],
  points: 100,
  earned: 40,
  verdict: 'failed',
};
const buildFailureReport: Report = {
  ...report,
  lab: 'kv-raft',
  parts: [],
  earned: 0,
  problems: [
    { where: 'server.ts:3:7', text: `cannot import "fs" ${HOSTILE_TEXT}`, advice: 'Do not.' },
  ],
};
const metadata: ReportMetadata = {
  version: '0.1.0',
  command: 'npx lab',
  student: '=cmd()|ada',
  folder: 'work/kv-raft',
  submittedAt: '2026-11-26T10:00:00.123Z',
  platform: {
    CLASSROOM: 'ds-2026',
    ASSIGNMENT: 'raft',
    ASSIGNMENT_TYPE: 'individual',
    OWNER: 'ada',
    SUBMISSION_TAG: 'submit/1',
    COMMIT_URL: 'c',
    RELEASE_URL: 'r',
    REVIEW_URL: 'v',
  },
};
const reports = [report, buildFailureReport];
const render = (name: string) =>
  formats.find((format) => format.name === name)?.write(reports, metadata) ?? '';
const renderAndParse = (name: string) => JSON.parse(render(name));

const decidedReport = {
  ...report,
  parts: report.parts.map((part) => ({ ...part, scenarios: part.scenarios.slice(0, 2) })),
};
const renderDecided = (name: string) =>
  formats
    .find((format) => format.name === name)
    ?.write([decidedReport, buildFailureReport], metadata) ?? '';

test.each([
  ['markdown', /40\/200/],
  ['html', /40\/200|40\/100|40\/90|>0\/10</],
  ['junit', /<testsuite name="raft".*\n.*\n.*\n.*"earned"/],
  ['csv', /blocked,0/],
])('%s: an undecided scenario beside a failed one leaves no total', (name, total) => {
  expect(renderDecided(name)).toMatch(total);
  expect(render(name)).not.toMatch(total);
});

describe('all formats', () => {
  for (const { name, write } of formats) {
    test(`${name}: has no control characters, and is deterministic`, () => {
      const text = name === 'json' ? '' : write(reports, metadata);
      expect(text).not.toMatch(/(?![\n\t])\p{Cc}|\p{Bidi_Control}|\p{Surrogate}/u);
      expect(write(reports, metadata)).toBe(write(structuredClone(reports), metadata));
    });
  }
});

test('json: by its published schema, which is the one in docs', () => {
  const schema = JSON.parse(readFileSync(join(ROOT, 'docs', 'report.schema.json'), 'utf8'));
  const validate = new Ajv2020({ strict: false }).compile(schema);
  for (const item of [report, buildFailureReport, redactReport(report, 'rule')]) {
    expect([validate(JSON.parse(JSON.stringify(item))), validate.errors]).toEqual([true, null]);
  }
  expect(validate({ ...report, score: 1 })).toBe(false);
  expect(reportSchema.safeParse(report).success).toBe(true);
});

test('junit: well-formed; failures, errors and skips are counted; nothing closes CDATA or a tag', () => {
  expect(XMLValidator.validate(render('junit'))).toBe(true);
  const { testsuites } = new XMLParser({ ignoreAttributes: false }).parse(render('junit'));
  const [raft, kv] = testsuites.testsuite;
  expect([testsuites['@_tests'], testsuites['@_failures']]).toEqual(['5', '2']);
  expect([raft['@_errors'], raft['@_skipped'], kv['@_failures']]).toEqual(['1', '1', '1']);
  expect(raft.testcase[1].failure['#text']).toContain('<script>');
});

test('gradescope: finite scores, none above its maximum, text only', () => {
  const result = JSON.parse(renderDecided('gradescope'));
  expect(result.score).toBe(40);
  for (const item of result.tests) {
    expect(item.score).toBeLessThanOrEqual(item.max_score);
    expect([item.output_format, item.name_format]).toEqual(['text', 'text']);
    expect(['passed', 'failed']).toContain(item.status);
  }
});

test('classroom50: whole scores, the time of handing in, and a clear refusal without names', () => {
  const result = JSON.parse(renderDecided('classroom50'));
  expect(result).toMatchObject({ score: 40, 'max-score': 200, datetime: '2026-11-26T10:00:00Z' });
  const format = formats.find(({ name }) => name === 'classroom50');
  expect(() => format?.write(reports, { ...metadata, platform: { OWNER: 'ada' } })).toThrow(
    'a Classroom 50 result needs CLASSROOM, ASSIGNMENT, SUBMISSION_TAG, COMMIT_URL, RELEASE_URL, REVIEW_URL in the environment',
  );
});

test('classroom50: its runner sets no SUBMITTED_AT; the tag of the submission has the time', () => {
  const format = formats.find(({ name }) => name === 'classroom50');
  const { submittedAt: _, ...rest } = metadata;
  const render = (SUBMISSION_TAG: string) => {
    const platform = { ...metadata.platform, SUBMISSION_TAG };
    return JSON.parse(format?.write(reports, { ...rest, platform }) ?? '');
  };
  const result = render('submit/2026-11-26T10-00-07Z-0a1b2c3');
  expect(result).toMatchObject({ datetime: '2026-11-26T10:00:07Z', owner: 'ada' });
  expect(render('submit/final')).not.toHaveProperty('datetime');
});

test('ctrf: by the schema of its own library', () => {
  expect(isCtrf(renderAndParse('ctrf'))).toBe(true);
  const { passed, failed, other, skipped } = renderAndParse('ctrf').results.summary;
  expect([passed, failed, other, skipped]).toEqual([1, 2, 1, 1]);
});

test('csv: formulas are text', () => {
  const rows = parseCsv(render('csv'), { columns: true }) as Record<string, string>[];
  expect(rows).toHaveLength(5);
  expect(rows.flatMap(Object.values).filter((cell) => /^[=+@-]./.test(cell))).toEqual([]);
  expect(rows[1]).toMatchObject({ scenario: 'A2', verdict: 'failed', earned: '0', points: '40' });
});

test('markdown and summary: no HTML, no end of a fence', () => {
  expect(escapeInline('<b>|`')).toBe('\\<b\\>\\|\\`');
  const outsideFences = render('markdown').replace(/^(`{3,})text\n[\s\S]*?\n\1$/gm, '');
  expect(outsideFences).not.toContain('script>alert');
  const longFailure = {
    ...firstBad,
    finding: { ...firstBad.finding, evidence: 'x'.repeat(20_000) },
  };
  const scenarios = Array.from({ length: 90 }, () => ({ ...failedResult, firstBad: longFailure }));
  const part = { ...report.parts[0], scenarios } as Report['parts'][number];
  const summary = formats.find(({ name }) => name === 'github');
  const text = summary?.write([{ ...report, parts: [part] }], metadata) ?? '';
  expect(Buffer.byteLength(text)).toBeLessThan(SUMMARY_BYTES_MAX);
  expect(text).toContain('too long to be shown');
});

test('github: annotations on one line each, the first failure of each lab first', () => {
  const lines = formatAnnotations(reports, metadata);
  expect(lines).toHaveLength(4);
  expect(lines[0]).toMatch(/^::error title=raft A2 =no "two" leaders%2C ever::=Election safety/);
  expect(lines[1]).toMatch(/^::error file=work\/kv-raft\/server.ts,line=3,col=7,title=kv-raft::/);
  expect(lines.filter((line) => line.includes('\n'))).toEqual([]);
  expect(withCommandsStopped(['::error::x'], 't')).toEqual([
    '::stop-commands::t',
    '::error::x',
    '::t::',
  ]);
});

test('html: escaped, and forbids scripts', () => {
  expect(render('html')).not.toMatch(/<script/i);
  expect(render('html')).toContain("default-src 'none'");
});

test.each(['markdown', 'html'])('%s: what was explained, and the write-up for people', (name) => {
  const question = {
    id: 'A1.leader',
    text: HOSTILE_TEXT,
    verdict: 'right',
    answer: 'n1',
    tries: 1,
  } as const;
  const run = { scenario: 'A1', title: 'a leader is elected', seed: 1, verdict: 'passed' } as const;
  const writeUpText = `n1 wins. ${HOSTILE_TEXT}`;
  const writeUp = { run: 'A1', claims: [], open: [], missing: [], text: writeUpText };
  const explain = { runs: [run], questions: [question], writeUp };
  const format = formats.find((item) => item.name === name);
  const text = format?.write([{ ...report, explain }], metadata) ?? '';
  expect(text).toContain('1 of 1 question right, 1 at the first try');
  expect(text).toContain('raft the write-up of A1');
  expect(text).toContain('n1 wins.');
  expect(text.replace(/^(`{3,})text\n[\s\S]*?\n\1$/gm, '')).not.toContain('<script');
});

describe('detail', () => {
  const redactedJson = (detail: 'full' | 'rule' | 'none') =>
    JSON.stringify(redactReport(report, detail));
  test('full shows everything', () => expect(redactedJson('full')).toContain('4711'));
  test('rule shows the rule, and neither evidence nor seed', () => {
    expect(redactedJson('rule')).toContain('Election safety');
    expect(redactedJson('rule')).not.toMatch(/4711|n1 said/);
  });
  test('no level shows more of a hidden scenario than the kind', () => {
    const [first] = report.parts;
    const scenarios = first?.scenarios.map((item) => ({ ...item, hidden: true as const })) ?? [];
    const hiddenReport = {
      ...report,
      parts: [{ ...(first as Report['parts'][number]), scenarios }],
    };
    const text = JSON.stringify(redactReport(hiddenReport, 'full'));
    expect(text).toContain('leaders, ever');
    expect(text).not.toMatch(/4711|Election/);
  });
  test('none shows only the kind', () => {
    expect(redactedJson('none')).not.toMatch(/4711|Election/);
    const style = { colours: NO_COLOURS, command: 'lab' };
    const [part] = redactReport(report, 'none').parts;
    expect(
      failureLines('raft', part?.scenarios[1] as ScenarioResult, style),
    ).toMatchInlineSnapshot(`
      [
        "✗ A2  =no "two" leaders, ever                                   0/40  20 seeds",
        "  Broken rule  kind: safety",
      ]
    `);
  });
});

test.each(formats)('$name knows its own files from those of people and other tools', (format) => {
  const variants = [
    reports,
    [report],
    [{ ...report, notes: ['a day late'] }],
    [buildFailureReport],
  ];
  for (const variant of variants)
    expect(decodeText(Buffer.from(format.write(variant, metadata)))).toMatch(format.signature);
  const foreignTexts = [
    '# My report: 3 points\n\nRaft elects a leader.\n',
    'student,grade\nada,100\n',
    '{ "version": 1, "score": 90, "tests": [] }',
    '<?xml version="1.0"?>\n<testsuites name="vitest tests"/>',
    '<!doctype html>\n<html lang="en"><head><meta charset="utf-8"><title>Notes</title>',
  ];
  for (const text of foreignTexts) expect(text).not.toMatch(format.signature);
});
