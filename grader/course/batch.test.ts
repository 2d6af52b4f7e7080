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
import { type GradingFailure, gradeBatch } from './batch.ts';
import { compareResults, hasLosses } from './compare.ts';
import { exportBatch } from './export.ts';
import { applyLatePenalty, type LatePolicy } from './late.ts';
import { markClass } from './marks.ts';
import { describeMissingPoints } from './missing-points.ts';
import { type ResultLine, ResultLog, readResults, resultsFile } from './results.ts';
import { readRoster, shardOf } from './roster.ts';
import { exportForTool } from './similarity.ts';

let base: string;
beforeEach(() => {
  base = mkdtempSync(join(tmpdir(), 'batch-'));
});
afterEach(() => rmSync(base, { recursive: true, force: true }));

async function rosterOf(csv: string) {
  writeFileSync(join(base, 'roster.csv'), csv);
  return readRoster(join(base, 'roster.csv'));
}

/** Writes the files of a batch with these results. */
async function exportClass(csv: string, results: readonly ResultLine[], late?: LatePolicy) {
  const { students, table } = await rosterOf(csv);
  const marked = markClass(students, results, late);
  return exportBatch({
    out: base,
    columns: table.header,
    marked,
    detail: 'full',
    command: 'lab',
    version: '0.1.0',
  });
}

test('shards are disjoint, and add up to all', () => {
  const all = Array.from({ length: 10 }, (_, i) => i);
  const shards = [1, 2, 3].map((index) => shardOf(all, { index, count: 3 }));
  expect(shards.flat().sort()).toEqual(all);
  expect(shards.map((shard) => shard.length)).toEqual([4, 3, 3]);
});

describe('lateness', () => {
  const policy = { due: '2026-12-01T12:00:00Z', graceHours: 2, percentPerDay: 10, percentMax: 35 };
  const at = (submittedAt: string, extensionDays = 0) =>
    applyLatePenalty(80, { submittedAt, extensionDays }, policy);
  test.each([
    ['in time', '2026-12-01T12:00:00Z', 0, 0, 80],
    ['within grace', '2026-12-01T14:00:00Z', 0, 0, 80],
    ['a second after it', '2026-12-01T14:00:01Z', 0, 1, 72],
    ['a day and a bit', '2026-12-02T13:00:00Z', 0, 2, 64],
    ['never more than the maximum', '2027-01-01T00:00:00Z', 0, 31, 52],
    ['with an extension', '2026-12-02T13:00:00Z', 1, 0, 80],
    ['in another time zone', '2026-12-01T13:00:00+01:00', 0, 0, 80],
  ])('%s', (_name, when, extension, daysLate, points) => {
    expect(at(when, extension)).toMatchObject({ daysLate, points });
  });
});

const report = (earned: number, b1: 'passed' | 'failed' = 'passed'): Report => ({
  version: 1,
  lab: 'raft',
  labTitle: 'Raft',
  submission: '0123456789abcdef',
  problems: [],
  parts: [
    {
      id: 'B',
      title: 'Replication',
      verdict: b1,
      points: 10,
      earned,
      scenarios: [
        {
          id: 'B1',
          title: 'an entry is committed',
          points: 10,
          earned,
          verdict: b1,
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
  verdict: b1,
});
const lineOf = (student: string, graded?: Report): ResultLine => ({
  version: 1,
  student,
  lab: graded ? 'raft' : '-',
  conditions: { files: 'f00', grader: '0.1.0', seeds: 'grade' },
  ...(graded ? { report: graded } : { trouble: 'nothing there\n  do: x' }),
});
function writeResults(...lines: readonly ResultLine[]): string {
  const log = new ResultLog(resultsFile(base));
  for (const line of lines) log.append(line);
  log.close();
  return resultsFile(base);
}

describe('results', () => {
  test('the last line of a student counts', () => {
    const file = writeResults(lineOf('ada', report(0, 'failed')), lineOf('ada', report(10)));
    expect([...readResults(file).values()].map((line) => line.report?.earned)).toEqual([10]);
  });
  test('a result and "nothing to grade" replace each other', () => {
    const labsAfter = (line: ResultLine) =>
      [...readResults(writeResults(line)).values()].map(({ lab }) => lab);
    expect([lineOf('ada'), lineOf('ada', report(10)), lineOf('ada')].map(labsAfter)).toEqual([
      ['-'],
      ['raft'],
      ['-'],
    ]);
  });
  test('a torn last line is dropped, and appending continues', () => {
    const file = writeResults(lineOf('ada', report(10)));
    appendFileSync(file, '{"version":1,"student":"b');
    expect(readResults(file).size).toBe(1);
    writeResults(lineOf('bob', report(10)));
    expect(readResults(file).size).toBe(2);
  });
  test('a corrupt line is reported by number', () => {
    const file = writeResults(lineOf('ada', report(10)));
    writeFileSync(file, `x\n${readFileSync(file, 'utf8')}`);
    expect(() => readResults(file)).toThrow('line 1 of');
  });
});

describe('a batch', () => {
  /**
   * Grades `ada`, whose submission does not build, and records whether a result was reused.
   */
  async function batchOf(
    isolation: 'home' | 'course' | 'official',
    getFailure?: () => GradingFailure,
  ) {
    mkdirSync(join(base, 'ada'), { recursive: true });
    writeFileSync(join(base, 'ada', 'server.ts'), 'export {');
    const lab = await loadLab('kv-server');
    const reused: boolean[] = [];
    const results = await gradeBatch({
      students: (await rosterOf('student\nada\n')).students,
      submissionsOf: async () =>
        getFailure?.() ?? [{ lab, folder: join(base, 'ada'), references: {} }],
      out: base,
      seeds: { mode: 'grade' },
      conditions: { grader: '1', seeds: 'grade' },
      redo: { failed: false, undecided: false, students: [] },
      isolation,
      jobs: 1,
      onResult: (_, isReused) => reused.push(isReused),
    });
    return { reused, results };
  }
  test('a result is reused at the level it was graded at, and lower ones', async () => {
    expect((await batchOf('home')).reused).toEqual([false]);
    expect((await batchOf('official')).reused).toEqual([false]);
    expect((await batchOf('official')).reused).toEqual([true]);
    expect((await batchOf('course')).reused).toEqual([true]);
  });
  test('a result of a version that did not note the level counts as the lowest', async () => {
    await batchOf('home');
    const file = resultsFile(base);
    writeFileSync(file, readFileSync(file, 'utf8').replace(',"isolation":"home"', ''));
    expect((await batchOf('home')).reused).toEqual([true]);
    expect((await batchOf('course')).reused).toEqual([false]);
  });
  test('a fault of the grader is not blamed on the submission', async () => {
    const unknown = { cause: 'submission', trouble: 'which lab?' } as const;
    const [unclear] = (await batchOf('home', () => unknown)).results;
    expect(unclear).toMatchObject({ student: 'ada', lab: '-', ...unknown });
    const fault = () => {
      throw new Error('the disk is full');
    };
    const [found] = (await batchOf('home', fault)).results;
    expect(found).toMatchObject({ cause: 'grader', trouble: 'the disk is full' });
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
  const failed = structuredClone(report(0, 'failed')) as ReturnType<typeof JSON.parse>;
  failed.parts[0].scenarios[0].firstBad = firstBad;
  const unbuilt = { ...report(0, 'failed'), problems: [{ where: 'a.ts:1:2', text: 'no "}"' }] };
  expect(
    [failed, unbuilt, undefined, report(10)].map((graded) =>
      describeMissingPoints(lineOf('ada', graded)),
    ),
  ).toEqual(['B1 failed: Leader completeness', 'a.ts:1:2: no "}"', 'nothing there; x', '']);
});

test('grades, scenarios, pages and an index, with the columns of the roster', async () => {
  const csv = 'student,section,submitted_at\nada,=1,2026-12-02T13:00:00Z\nbob,2,\n';
  const results = [lineOf('ada', report(10)), lineOf('bob')];
  const late = { due: '2026-12-01T12:00:00Z', graceHours: 0, percentPerDay: 10, percentMax: 50 };
  const { grades } = await exportClass(csv, results, late);
  expect(readFileSync(grades, 'utf8')).toMatchInlineSnapshot(`
    "student,section,submitted_at,lab,earned,points,verdict,days_late,percent_taken,final,files,trouble,notes
    ada,'=1,2026-12-02T13:00:00Z,raft,10,10,passed,2,20,8,f00,,2 days late: 20 % off the 10 points earned.
    bob,2,,,0,0,not graded,,,,f00,nothing there; x,
    "
  `);
  expect(readFileSync(join(base, 'scenarios.csv'), 'utf8')).toContain(
    'raft,B1,an entry is committed,10,1,1,100%',
  );
  expect(readFileSync(join(base, 'students/ada/raft.html'), 'utf8')).toContain(
    '<h1>ada: 8/10 points',
  );
  expect(readFileSync(join(base, 'index.html'), 'utf8')).toContain('href="students/ada/raft.html"');
});

test('a table has a byte-order mark for Excel only if it is not pure ASCII', async () => {
  const exportedCsv = async (name: string) => {
    const { grades } = await exportClass(`student,full\nada,${name}\n`, [lineOf('ada')]);
    return readFileSync(grades);
  };
  expect((await exportedCsv('Müller')).subarray(0, 3)).toEqual(Buffer.from([0xef, 0xbb, 0xbf]));
  expect((await exportedCsv('Miller')).subarray(0, 7).toString()).toBe('student');
  const [row] = parseCsv(await exportedCsv('Müller'), { bom: true, columns: true }) as unknown[];
  expect(row).toMatchObject({ student: 'ada', full: 'Müller' });
});

test('what changed between two gradings, and whether somebody lost', () => {
  const byStudent = (...lines: ResultLine[]) => new Map(lines.map((line) => [line.student, line]));
  const before = byStudent(lineOf('ada', report(10)), lineOf('bob', report(10)), lineOf('cat'));
  const after = byStudent(
    lineOf('ada', report(10)),
    lineOf('bob', report(0, 'failed')),
    lineOf('cat'),
  );
  const changes = compareResults(before, after);
  expect(changes).toEqual([
    { student: 'bob', lab: 'raft', before: 10, after: 0, scenarios: ['B1 passed → failed'] },
  ]);
  expect([hasLosses(changes), hasLosses(compareResults(after, before))]).toEqual([true, false]);
});

describe('for tools that look for similarity', () => {
  const skeleton = join(labFolder('kv-server'), 'skeleton');
  const exported = async (tool: 'dolos' | 'jplag') => {
    for (const name of ['ada', 'bob']) {
      cpSync(skeleton, join(base, 'class', name), { recursive: true });
      writeFileSync(join(base, 'class', name, 'lock.ts'), `// by ${name}\n`);
    }
    symlinkSync('/etc/passwd', join(base, 'class', 'bob', 'link.ts'));
    const lab = await loadLab('kv-server');
    const submissions = (await readRoster(join(base, 'class'))).students.map((student) => {
      return { student, lab, folder: join(base, 'class', student.name) };
    });
    const [written] = await exportForTool(tool, submissions, base);
    const files = readdirSync(join(base, 'kv-server'), { recursive: true, encoding: 'utf8' });
    return { written, files: files.filter((name) => /\./.test(name)).sort() };
  };
  test('dolos: one file per student, and the skeleton to be ignored', async () => {
    const { written, files } = await exported('dolos');
    expect(written?.leftOut).toEqual([
      { student: 'bob', why: 'link.ts: the submission holds a link' },
    ]);
    expect(files).toEqual(['files/ada.ts', 'info.csv', 'skeleton.ts']);
    const info = readFileSync(join(base, 'kv-server', 'info.csv'), 'utf8');
    expect(parseCsv(info, { columns: true })).toMatchObject([
      { filename: 'skeleton.ts', ignored: 'true' },
      { filename: 'files/ada.ts', full_name: 'ada', ignored: '' },
    ]);
    const text = readFileSync(join(base, 'kv-server', 'files', 'ada.ts'), 'utf8');
    expect(text).toContain('// by ada');
    expect(text).not.toContain('// contract.ts');
  });
  test('jplag: a folder per student, and one of base code', async () => {
    const { written, files } = await exported('jplag');
    expect(written?.command).toContain(`-bc ${join(base, 'kv-server', 'skeleton')}`);
    expect(files.filter((name) => name.startsWith('submissions'))).toEqual(
      ['client', 'lease', 'lock', 'server', 'storage'].map((name) => `submissions/ada/${name}.ts`),
    );
    expect(files).toContain('skeleton/lock.ts');
  });
});
