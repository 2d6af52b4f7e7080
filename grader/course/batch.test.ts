/** The parts of a batch that need no worker: sharding, late penalties, the result log, exports. */
import {
  appendFileSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parse as parseCsv } from 'csv-parse/sync';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { loadLab } from '../lab/load.ts';
import { labFolder } from '../os/paths.ts';
import type { Report } from '../results/report.ts';
import { marksOf } from '../testing/marks.ts';
import { type GradingFailure, gradeBatch } from './batch.ts';
import { compareResults, hasRegressions } from './compare.ts';
import { exportBatch } from './export.ts';
import type { LateRules } from './late.ts';
import { describeMissingPoints } from './missing-points.ts';
import { keyOf, type ResultLine, ResultLog, readResults, resultsFile } from './results.ts';
import { readRoster, shardOf } from './roster.ts';
import { exportForTool } from './similarity.ts';

let tempDir: string;
beforeEach(() => {
  tempDir = mkdtempSync(join(tmpdir(), 'batch-'));
});
afterEach(() => rmSync(tempDir, { recursive: true, force: true }));

async function rosterOf(csv: string) {
  writeFileSync(join(tempDir, 'roster.csv'), csv);
  return readRoster(join(tempDir, 'roster.csv'));
}

/** Writes the files of a batch with these results. */
async function exportClass(csv: string, results: readonly ResultLine[], latePolicy?: LateRules) {
  const { students, table } = await rosterOf(csv);
  const markedResults = marksOf(students, results, latePolicy);
  return exportBatch({
    out: tempDir,
    columns: table.header,
    markedResults,
    detail: 'full',
    command: 'lab',
    version: '0.1.0',
  });
}

test('shards are disjoint, and add up to all', () => {
  const items = Array.from({ length: 10 }, (_, i) => i);
  const shards = [1, 2, 3].map((index) => shardOf(items, { index, count: 3 }));
  expect(shards.flat().sort()).toEqual(items);
  expect(shards.map((shard) => shard.length)).toEqual([4, 3, 3]);
});

const makeReport = (earned: number, verdict: Report['verdict'] = 'passed'): Report => ({
  version: 1,
  lab: 'raft',
  labTitle: 'Raft',
  submission: '0123456789abcdef',
  problems: [],
  parts: [
    {
      id: 'B',
      title: 'Replication',
      verdict,
      points: 10,
      earned,
      scenarios: [
        {
          id: 'B1',
          title: 'an entry is committed',
          points: 10,
          earned,
          verdict,
          seedsRun: 1,
          seedsPassed: 1,
          virtualMs: 1,
          events: 1,
        },
      ],
    },
  ],
  points: 10,
  earned,
  verdict,
});
const resultLineOf = (student: string, labReport?: Report): ResultLine => ({
  version: 1,
  student,
  lab: labReport ? 'raft' : '-',
  conditions: { files: 'f00', grader: '0.1.0', seeds: 'grade' },
  ...(labReport ? { report: labReport } : { trouble: 'nothing there\n  do: x' }),
});
function writeResults(...lines: readonly ResultLine[]): string {
  const log = new ResultLog(resultsFile(tempDir));
  for (const line of lines) log.append(line);
  log.close();
  return resultsFile(tempDir);
}

describe('results', () => {
  test('the last line of a student counts', () => {
    const file = writeResults(
      resultLineOf('ada', makeReport(0, 'failed')),
      resultLineOf('ada', makeReport(10)),
    );
    expect([...readResults(file).values()].map((line) => line.report?.earned)).toEqual([10]);
  });
  test('a result and "nothing to grade" replace each other', () => {
    const labsAfter = (line: ResultLine) =>
      [...readResults(writeResults(line)).values()].map(({ lab }) => lab);
    expect(
      [resultLineOf('ada'), resultLineOf('ada', makeReport(10)), resultLineOf('ada')].map(
        labsAfter,
      ),
    ).toEqual([['-'], ['raft'], ['-']]);
  });
  test('points may be fractions', () => {
    const line = resultLineOf('ada', { ...makeReport(2.5), points: 10.5 });
    expect([...readResults(writeResults(line)).values()]).toEqual([line]);
  });
  test('a torn last line is dropped, and appending continues', () => {
    const file = writeResults(resultLineOf('ada', makeReport(10)));
    appendFileSync(file, '{"version":1,"student":"b');
    expect(readResults(file).size).toBe(1);
    writeResults(resultLineOf('bob', makeReport(10)));
    expect(readResults(file).size).toBe(2);
  });
  test('a corrupt line is reported by number', () => {
    const file = writeResults(resultLineOf('ada', makeReport(10)));
    writeFileSync(file, `x\n${readFileSync(file, 'utf8')}`);
    expect(() => readResults(file)).toThrow('line 1 of');
  });
});

describe('a batch', () => {
  /**
   * Grades `ada`, whose submission does not build, and records whether a result was reused.
   */
  async function runBatch(
    isolation: 'home' | 'course' | 'official',
    getFailure?: () => GradingFailure,
  ) {
    mkdirSync(join(tempDir, 'ada'), { recursive: true });
    writeFileSync(join(tempDir, 'ada', 'server.ts'), 'export {');
    const lab = await loadLab('kv-server');
    const reused: boolean[] = [];
    const { results } = await gradeBatch({
      students: (await rosterOf('student\nada\n')).students,
      submissionsOf: async () =>
        getFailure?.() ?? [{ lab, folder: join(tempDir, 'ada'), references: {} }],
      out: tempDir,
      seeds: { mode: 'grade' },
      conditions: { grader: '1', seeds: 'grade' },
      scenarioHashesOf: async () => ({}),
      regrade: { failed: false, students: [] },
      isolation,
      jobs: 1,
      onResult: (_, isReused) => reused.push(isReused),
    });
    return { reused, results };
  }
  test('a result is reused at the level it was graded at, and lower ones', async () => {
    expect((await runBatch('home')).reused).toEqual([false]);
    expect((await runBatch('course')).reused).toEqual([false]);
    expect((await runBatch('course')).reused).toEqual([true]);
    expect((await runBatch('home')).reused).toEqual([true]);
  });
  test('a result of a version that did not note the level counts as the lowest', async () => {
    await runBatch('home');
    const file = resultsFile(tempDir);
    writeFileSync(file, readFileSync(file, 'utf8').replace(',"isolation":"home"', ''));
    expect((await runBatch('home')).reused).toEqual([true]);
    expect((await runBatch('course')).reused).toEqual([false]);
  });
  test('an undecided result is not reused', async () => {
    const [result] = (await runBatch('home')).results;
    writeResults({ ...(result as ResultLine), report: makeReport(0, 'undecided') });
    expect((await runBatch('home')).reused).toEqual([false]);
  });
  test('a fault of the grader is not blamed on the submission', async () => {
    const unknownLabFailure = { cause: 'submission', trouble: 'which lab?' } as const;
    const [unknownLabResult] = (await runBatch('home', () => unknownLabFailure)).results;
    expect(unknownLabResult).toMatchObject({ student: 'ada', lab: '-', ...unknownLabFailure });
    const fault = () => {
      throw new Error('the disk is full');
    };
    const [faultResult] = (await runBatch('home', fault)).results;
    expect(faultResult).toMatchObject({ cause: 'grader', trouble: 'the disk is full' });
  });
});

test('a result without points always has a reason', () => {
  const rule = {
    kind: 'safety',
    ruleId: 'r',
    rule: 'Leader completeness',
    evidence: 'n1',
    atMs: 1,
  };
  const firstBad = { seed: 4711, verdict: 'failed', finding: rule, traceHash: '', virtualMs: 1 };
  const failedReport = structuredClone(makeReport(0, 'failed')) as ReturnType<typeof JSON.parse>;
  failedReport.parts[0].scenarios[0].firstBad = firstBad;
  const buildFailureReport = {
    ...makeReport(0, 'failed'),
    problems: [{ where: 'a.ts:1:2', text: 'no "}"' }],
  };
  expect(
    [failedReport, buildFailureReport, undefined, makeReport(10)].map((labReport) =>
      describeMissingPoints(resultLineOf('ada', labReport)),
    ),
  ).toEqual(['B1 failed: Leader completeness', 'a.ts:1:2: no "}"', 'nothing there; x', '']);
});

test('grades, scenarios, pages and an index, with the columns of the roster', async () => {
  const csv = 'student,section,submitted_at\nada,=1,2026-12-02T13:00:00Z\nbob,2,\n';
  const results = [resultLineOf('ada', makeReport(10)), resultLineOf('bob')];
  const latePolicy = {
    due: '2026-12-01T12:00:00Z',
    zone: 'UTC',
    graceHours: 0,
    percentPerDay: 10,
    percentMax: 50,
  };
  const { grades } = await exportClass(csv, results, latePolicy);
  expect(readFileSync(grades, 'utf8')).toMatchInlineSnapshot(`
    "student,section,submitted_at,lab,earned,points,verdict,days_late,percent_taken,final,files,trouble,notes,part_B
    ada,'=1,2026-12-02T13:00:00Z,raft,10,10,passed,2,20,8,f00,,"Deadline: Tue 1 Dec 2026, 12:00 UTC. Graded: the upload of Wed 2 Dec 2026, 13:00 UTC (2 days late). 2 days late: 20 % off the 10 points earned.",10
    bob,2,,,,0,not graded,,,,f00,nothing there; x,,
    "
  `);
  expect(readFileSync(join(tempDir, 'scenarios.csv'), 'utf8')).toContain(
    'raft,B1,an entry is committed,10,1,1,100%',
  );
  expect(readFileSync(join(tempDir, 'students/ada/raft.html'), 'utf8')).toContain(
    '<h1>ada: 8/10 points',
  );
  expect(readFileSync(join(tempDir, 'index.html'), 'utf8')).toContain(
    'href="students/ada/raft.html"',
  );
});

test('a table has a byte-order mark for Excel only if it is not pure ASCII', async () => {
  const exportedCsv = async (name: string) => {
    const { grades } = await exportClass(`student,full\nada,${name}\n`, [resultLineOf('ada')]);
    return readFileSync(grades);
  };
  expect((await exportedCsv('Müller')).subarray(0, 3)).toEqual(Buffer.from([0xef, 0xbb, 0xbf]));
  expect((await exportedCsv('Miller')).subarray(0, 7).toString()).toBe('student');
  const [row] = parseCsv(await exportedCsv('Müller'), { bom: true, columns: true }) as unknown[];
  expect(row).toMatchObject({ student: 'ada', full: 'Müller' });
});

test('what changed between two gradings, and whether somebody lost', () => {
  const byStudent = (...lines: ResultLine[]) => ({
    results: new Map(lines.map((line) => [keyOf(line), line])),
  });
  const before = byStudent(
    resultLineOf('ada', makeReport(10)),
    resultLineOf('bob', makeReport(10)),
    resultLineOf('cat'),
  );
  const after = byStudent(
    resultLineOf('ada', makeReport(10)),
    resultLineOf('bob', makeReport(0, 'failed')),
    resultLineOf('cat'),
  );
  const changes = compareResults(before, after);
  expect(changes).toEqual([
    { student: 'bob', lab: 'raft', before: 10, after: 0, scenarios: ['B1 passed → failed'] },
  ]);
  expect([hasRegressions(changes), hasRegressions(compareResults(after, before))]).toEqual([
    true,
    false,
  ]);
});

test('a waived scenario lists only the students whose points it changes', () => {
  const resultsOf = (report: Report) => ({
    results: new Map([resultLineOf('ada', report)].map((line) => [keyOf(line), line])),
  });
  const waived = resultsOf({ ...makeReport(10), parts: [] });
  expect(compareResults(resultsOf(makeReport(10)), waived)).toEqual([]);
  expect(compareResults(resultsOf(makeReport(0, 'failed')), waived)).toMatchObject([
    { before: 0, after: 10, scenarios: ['B1 failed → not run'] },
  ]);
});

test('an undecided result has no points in grades.csv', async () => {
  const results = [resultLineOf('ada', makeReport(0, 'undecided'))];
  const { grades } = await exportClass('student\nada\n', results);
  expect(readFileSync(grades, 'utf8')).toContain('ada,raft,,10,undecided,,,,');
});

test.each([
  resultLineOf('ada', makeReport(0, 'undecided')),
  { ...resultLineOf('ada'), cause: 'grader' as const },
])('a result without a verdict is no loss of points', (line) => {
  const resultsOf = (result: ResultLine) => ({ results: new Map([[keyOf(result), result]]) });
  const changes = compareResults(resultsOf(resultLineOf('ada', makeReport(10))), resultsOf(line));
  expect(changes).toMatchObject([{ before: 10, after: 'undecided' }]);
  expect(hasRegressions(changes)).toBe(false);
});

describe('for tools that look for similarity', () => {
  const skeleton = join(labFolder('kv-server'), 'skeleton');
  const exportFor = async (tool: 'dolos' | 'jplag') => {
    for (const name of ['ada', 'bob']) {
      cpSync(skeleton, join(tempDir, 'class', name), { recursive: true });
      writeFileSync(join(tempDir, 'class', name, 'lock.ts'), `// by ${name}\n`);
    }
    rmSync(join(tempDir, 'class', 'bob', 'lock.ts'));
    symlinkSync('../ada/lock.ts', join(tempDir, 'class', 'bob', 'lock.ts'));
    const lab = await loadLab('kv-server');
    const submissions = (await readRoster(join(tempDir, 'class'))).students.map((student) => {
      return { student, lab, folder: join(tempDir, 'class', student.name) };
    });
    const [labExport] = await exportForTool(tool, submissions, tempDir);
    const files = readdirSync(join(tempDir, 'kv-server'), { recursive: true, encoding: 'utf8' });
    return { written: labExport, files: files.filter((name) => /\./.test(name)).sort() };
  };
  test('dolos: one file per student, and the skeleton to be ignored', async () => {
    const { written: labExport, files } = await exportFor('dolos');
    expect(labExport?.skippedStudents).toEqual([
      { student: 'bob', reason: 'lock.ts: the submission holds a link' },
    ]);
    expect(files).toEqual(['files/_reference.ts', 'files/ada.ts', 'info.csv', 'skeleton.ts']);
    const info = readFileSync(join(tempDir, 'kv-server', 'info.csv'), 'utf8');
    expect(parseCsv(info, { columns: true })).toMatchObject([
      { filename: 'skeleton.ts', ignored: 'true' },
      { filename: 'files/ada.ts', full_name: 'ada', ignored: '' },
      { filename: 'files/_reference.ts' },
    ]);
    const text = readFileSync(join(tempDir, 'kv-server', 'files', 'ada.ts'), 'utf8');
    expect(text).toContain('// by ada');
    expect(text).not.toContain('// contract.ts');
  });
  test('jplag: a folder per student, and one of base code', async () => {
    const { written: labExport, files } = await exportFor('jplag');
    expect(labExport?.command).toContain(`-bc ${join(tempDir, 'kv-server', 'skeleton')}`);
    expect(files.filter((name) => name.startsWith('submissions/ada'))).toEqual(
      ['client', 'lease', 'lock', 'server', 'storage'].map((name) => `submissions/ada/${name}.ts`),
    );
    expect(files).toContain('skeleton/lock.ts');
  });
});
