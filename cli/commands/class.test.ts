/** `lab batch` and `lab grade` as a course runs them: what they print, write and return. */
import {
  appendFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { labFolder, solutionFolder } from '../../grader/os/paths.ts';
import { formats } from '../../grader/report/formats/index.ts';
import { NO_COLOURS } from '../../grader/text/colours.ts';
import type { Ui } from '../terminal/ui.ts';
import { command as batch } from './batch.ts';
import { command as grade } from './grade.ts';
import { command as merge } from './merge.ts';

const LONG = { tags: ['long'] };

let tempFolder: string;
const outputLines: string[] = [];
const ui: Ui = {
  out: (...lines) => void outputLines.push(...lines),
  err: (...lines) => void outputLines.push(...lines),
  interactive: false,
  style: { colours: NO_COLOURS, command: 'lab' },
  command: 'lab',
};
beforeEach(() => {
  tempFolder = mkdtempSync(join(tmpdir(), 'class-'));
  outputLines.length = 0;
});
afterEach(() => {
  rmSync(tempFolder, { recursive: true, force: true });
  vi.unstubAllEnvs();
});

/** Writes a submission that does not build, so that grading it is instant. */
function writeBrokenSubmission(name: string): string {
  const folder = join(tempFolder, name);
  cpSync(join(labFolder('kv-server'), 'skeleton'), folder, { recursive: true });
  writeFileSync(join(folder, 'server.ts'), 'export {');
  return folder;
}

describe('lab batch', () => {
  const LATE_POLICY = { graceHours: 0, percentPerDay: 10, percentMax: 50 };

  async function runBatch(roster: string, options: Partial<Parameters<typeof batch.run>[1]> = {}) {
    writeFileSync(join(tempFolder, 'roster.csv'), roster);
    const out = join(tempFolder, 'grades');
    const code = await batch.run(ui, {
      roster: join(tempFolder, 'roster.csv'),
      out,
      ...LATE_POLICY,
      ...options,
    });
    return {
      code,
      text: outputLines.join('\n'),
      grades: readFileSync(join(out, 'grades.csv'), 'utf8'),
    };
  }

  test('summarizes the roster first, and exits with 0 if everybody is graded or absent', async () => {
    writeFileSync(join(writeBrokenSubmission('ada'), 'My notes – final.docx'), '');
    const roster = 'Student;Submitted At\nada;02.12.2026 00:30\nbob;\n';
    const latePolicy = { due: '2026-12-01 23:59', timezone: 'Europe/Berlin' };
    const { code, text, grades } = await runBatch(roster, { lab: 'kv-server', ...latePolicy });
    expect(outputLines.slice(0, 8)).toMatchInlineSnapshot(`
      [
        "Roster     roster.csv: separated by semicolons, in UTF-8",
        "Students   2, called by "Student"",
        "Columns    used: "Submitted At"",
        "Times      02.12.2026 00:30 is 2 December 2026, 00:30 (Europe/Berlin)",
        "Deadline   2026-12-01 23:59 is 1 December 2026, 23:59 (Europe/Berlin); 1 of 1",
        "           handed in late: ada",
        "Folders    1 of 2 found in the folder of the roster",
        "None for   bob",
      ]
    `);
    expect(text.indexOf('Roster')).toBeLessThan(text.indexOf('1/2'));
    expect(grades).toContain('ada,02.12.2026 00:30,kv-server,0,100,failed,1,10,0,');
    expect(grades).toContain('server.ts:1:');
    expect(text).toContain('- ada: My notes – final.docx');
    expect(grades).toContain('bob,,,0,0,not graded,0,0,0,,nothing was handed in');
    expect(code).toBe(0);
  });

  test('exits with 2 if the lab of a submission is ambiguous, and suggests --lab', async () => {
    mkdirSync(join(tempFolder, 'ada'));
    writeFileSync(join(tempFolder, 'ada', 'server.ts'), 'export {');
    const { code, text } = await runBatch('student\nada\n');
    expect(text).toMatch(/could belong to several labs:\s+kv-server, kv-raft/);
    expect(text).toContain('--lab');
    expect(code).toBe(2);
  });

  test.each([
    [
      'hides the seeds of a seed set',
      { seedSet: join(import.meta.dirname, '../testdata/version-1/seeds.json') },
      false,
    ],
    ['shows public seeds', {}, true],
  ])('lab merge %s, unless --detail is given', { tags: ['long'] }, async (_, seeds, isShown) => {
    cpSync(join(labFolder('kv-server'), 'skeleton'), join(tempFolder, 'ada'), { recursive: true });
    appendFileSync(join(tempFolder, 'ada', 'server.ts'), 'export const isEdited = true;');
    await runBatch('student\nada\n', { lab: 'kv-server', ...seeds });
    const showsSeed = async (detail?: string) => {
      const out = join(tempFolder, detail ?? 'default');
      const shards = {
        folders: [join(tempFolder, 'grades')],
        roster: join(tempFolder, 'roster.csv'),
      };
      await merge.run(ui, { ...shards, ...LATE_POLICY, out, detail });
      return readFileSync(join(out, 'students/ada/kv-server.json'), 'utf8').includes('"seed"');
    };
    expect(await showsSeed()).toBe(isShown);
    expect(await showsSeed(isShown ? 'rule' : 'full')).toBe(!isShown);
  });

  const inGrades = (name: string) => join(tempFolder, 'grades', name);
  const mergeInto = (out: string, ...folders: string[]) =>
    merge.run(ui, {
      folders,
      roster: join(tempFolder, 'roster.csv'),
      ...LATE_POLICY,
      out: join(tempFolder, out),
    });

  test('--detail lasts through a regrade and a merge, until another is given', LONG, async () => {
    cpSync(join(labFolder('kv-server'), 'skeleton'), join(tempFolder, 'ada'), { recursive: true });
    appendFileSync(join(tempFolder, 'ada', 'server.ts'), 'export const isEdited = true;');
    const showsSeed = (out: string) =>
      readFileSync(join(tempFolder, out, 'students/ada/kv-server.json'), 'utf8').includes('"seed"');
    const run = (detail?: string) => runBatch('student\nada\n', { lab: 'kv-server', detail });
    await run('none');
    await run();
    await mergeInto('all', inGrades(''));
    await mergeInto('from-log', inGrades('results.jsonl'));
    expect(['grades', 'all', 'from-log'].filter(showsSeed)).toEqual([]);
    await run('full');
    await run();
    expect(showsSeed('grades')).toBe(true);
  });

  test.each([
    [{ seeds: '1' }, /seeds grade: ada\n.*seeds 1: bob/],
    [{ grader: '0.0.1' }, /grader 0.0.1: bob/],
    [{ references: ['raft'] }, /kv-server with reference raft: bob/],
  ])('lab merge refuses shards that differ in %j', LONG, async (change, message) => {
    writeBrokenSubmission('ada');
    await runBatch('student\nada\nbob\n', { lab: 'kv-server', shard: '1/2' });
    const [first, second] = [inGrades('results.jsonl'), join(tempFolder, '2.jsonl')];
    const line = JSON.parse(readFileSync(first, 'utf8'));
    const conditions = { ...line.conditions, ...change };
    writeFileSync(second, JSON.stringify({ ...line, student: 'bob', conditions }));
    await expect(mergeInto('all', first, second)).rejects.toThrow(message);
    expect(existsSync(join(tempFolder, 'all'))).toBe(false);
  });

  test('lab merge finishes what a full disk has left of it', LONG, async () => {
    writeBrokenSubmission('ada');
    const { grades } = await runBatch('student\nada\n', { lab: 'kv-server' });
    mkdirSync(join(tempFolder, 'all'));
    writeFileSync(join(tempFolder, 'all/results.jsonl'), '{"version":1,"student":"ad');
    expect(await mergeInto('all', inGrades(''))).toBe(0);
    expect(readFileSync(join(tempFolder, 'all/grades.csv'), 'utf8')).toBe(grades);
  });

  test.each([
    'grades.csv',
    'gradebook.csv',
    'scenarios.csv',
    'index.html',
    'results.jsonl',
    'students/ada/kv-server.html',
    'graded-files/kv-server/ada/notes.txt',
  ])('refuses a folder with somebody else’s %s', async (name) => {
    writeBrokenSubmission('ada');
    mkdirSync(dirname(inGrades(name)), { recursive: true });
    writeFileSync(inGrades(name), 'mine');
    await expect(runBatch('student\nada\n', { shard: '1/2' })).rejects.toThrow(/another folder/);
    expect(readFileSync(inGrades(name), 'utf8')).toBe('mine');
  });

  test('a regrade keeps the results that it replaces, and an edited mark', LONG, async () => {
    const folder = writeBrokenSubmission('ada');
    await runBatch('student\nada\n', { lab: 'kv-server' });
    const log = readFileSync(inGrades('results.jsonl'), 'utf8');
    writeFileSync(inGrades('gradebook.csv'), 'ada,55');
    writeFileSync(join(folder, 'server.ts'), '\nexport {');
    for (const _ of ['regrade', 'repeat']) await runBatch('student\nada\n', { lab: 'kv-server' });
    expect(readdirSync(inGrades('replaced'))).toEqual(['1']);
    expect(readFileSync(inGrades('gradebook.csv'), 'utf8')).toBe('ada,55');
    expect(readFileSync(inGrades('replaced/1/results.jsonl'), 'utf8')).toBe(log);
    expect(outputLines.join('\n')).toMatch(/^Regraded .*lab compare\s+\S+replaced.1\s+\S*grades$/m);
  });

  test('the gradebook is UTF-8, whatever the roster is', LONG, async () => {
    writeBrokenSubmission('ada');
    const roster = join(tempFolder, 'czech.csv');
    writeFileSync(roster, 'student,name\nada,Dvo\xf8\xe1k\n', 'latin1');
    await runBatch('', { roster, lab: 'kv-server', encoding: 'windows-1250' });
    expect(readFileSync(inGrades('gradebook.csv'), 'utf8')).toBe(
      '\ufeffstudent,name,kv-server\nada,Dvořák,0\n',
    );
  });

  test('many students with nothing to run share a few lines', LONG, async () => {
    writeBrokenSubmission('ada');
    const names = Array.from({ length: 300 }, (_, i) => `s${i}\n`).join('');
    const { text } = await runBatch(`student\nada\n${names}`, { lab: 'kv-server' });
    expect(text).toMatch(/and 290 more:\s+nothing\s+was/);
    expect(outputLines.length).toBeLessThan(50);
    expect(readFileSync(inGrades('index.html'), 'utf8')).toMatch(
      /<details><summary>.*300 students: nothing was/,
    );
  });

  test('questions earn nothing towards a mark', LONG, async () => {
    cpSync(solutionFolder('twilio-2013'), join(tempFolder, 'ada'), { recursive: true });
    cpSync(solutionFolder('twilio-2013'), join(tempFolder, 'bob'), { recursive: true });
    rmSync(join(tempFolder, 'bob/explain.json'));
    const { grades } = await runBatch('student\nada\nbob\n', { lab: 'twilio-2013', seeds: 1 });
    for (const name of ['ada', 'bob']) expect(grades).toContain(`${name},twilio-2013,80,80,passed`);
  });

  test('a folder that the roster names has to be there', async () => {
    writeBrokenSubmission('ada');
    const { code, text } = await runBatch('student,dir\nada,ada\nbob,gone\n', { lab: 'kv-server' });
    expect(text).toMatch(/the roster names the folder .*gone, which is\s+missing/);
    expect(code).toBe(2);
  });

  test('refuses a class without a single folder, before anything is written', async () => {
    await expect(runBatch('student\nada\n')).rejects.toThrow(/no student of .* has a folder/);
    expect(existsSync(join(tempFolder, 'grades'))).toBe(false);
  });

  test.each([
    [
      { redo: 'failed,student=adda' },
      '--redo names "adda", who is not in the roster\n  allowed: ada',
    ],
    [{ detail: 'rules' }, '--detail got "rules"'],
    [{ withReference: 'rafft' }, 'there is no lab "rafft"; did you mean raft?'],
    [{ column: ['Lab 2'] }, 'names no column for marks of the roster\n  do: give one of "Lab 1"'],
  ])('refuses %j before anything is graded', async (options, message) => {
    writeBrokenSubmission('ada');
    await expect(runBatch('student,Lab 1\nada,\n', options)).rejects.toThrow(message);
    expect(existsSync(join(tempFolder, 'grades'))).toBe(false);
  });

  test('does not write the marks over the roster', async () => {
    writeBrokenSubmission('ada');
    const roster = join(tempFolder, 'gradebook.csv');
    writeFileSync(roster, 'student\nada\n');
    await expect(runBatch('', { roster, out: tempFolder })).rejects.toThrow('would be replaced');
  });

  test('suggests the nearest name for an unknown time zone', async () => {
    const options = { timezone: 'Berlin' };
    await expect(runBatch('student\nada\n', options)).rejects.toThrow(/allowed: Europe\/Berlin/);
  });
});

describe('lab grade --report', () => {
  const runGrade = (options: Partial<Parameters<typeof grade.run>[1]>) =>
    grade.run(ui, {
      path: [writeBrokenSubmission('work/kv-server')],
      lab: 'kv-server',
      ...options,
    });
  const pathOf = (name: string) => join(tempFolder, name);

  test.for([
    ['export const mine = 1;', true],
    [readFileSync(join(solutionFolder('kv-server'), 'contract.ts'), 'utf8'), false],
  ] as const)('only a changed given file is noted: %s', async ([text, isNoted]) => {
    const folder = writeBrokenSubmission('ada');
    writeFileSync(join(folder, 'contract.ts'), text);
    await runGrade({ path: [folder] });
    expect(outputLines.join('\n').includes('Changes in contract.ts do not count')).toBe(isNoted);
  });

  test('a report that cannot be written does not prevent the others', async () => {
    writeFileSync(pathOf('file'), '');
    const report = [
      `json=${pathOf('r.json')}`,
      `csv=${pathOf('file/x.csv')}`,
      `junit=${pathOf('r.xml')}`,
    ];
    await expect(runGrade({ report })).rejects.toThrow(/--report csv: .*x\.csv cannot be written/);
    expect(JSON.parse(readFileSync(pathOf('r.json'), 'utf8'))).toMatchObject({ lab: 'kv-server' });
    expect(readFileSync(pathOf('r.xml'), 'utf8')).toContain('</testsuites>');
  });

  test('--with-reference applies to the labs that are built on it', {
    tags: ['long'],
  }, async () => {
    cpSync(join(labFolder('kv-raft'), 'skeleton'), pathOf('work/kv-raft'), { recursive: true });
    writeFileSync(pathOf('work/kv-raft/server.ts'), 'export {');
    const options = {
      path: [pathOf('work')],
      lab: undefined,
      report: [`json=${pathOf('r.json')}`],
    };
    expect(await runGrade({ ...options, withReference: 'raft' })).toBe(1);
    expect(JSON.parse(readFileSync(pathOf('r.json'), 'utf8'))).toHaveLength(2);
    await expect(runGrade({ ...options, withReference: 'rafft' })).rejects.toThrow(
      'kv-raft, kv-server are not built on "rafft"; did you mean raft?',
    );
  });

  test('the heading of each submission names its folder', async () => {
    await runGrade({ path: ['ada', 'bob'].map(writeBrokenSubmission) });
    expect(outputLines.filter((line) => line.startsWith('=='))).toEqual([
      expect.stringMatching(/\/ada\)$/),
      expect.stringMatching(/\/bob\)$/),
    ]);
  });

  test('a partial file from a killed grading is ignored', async () => {
    mkdirSync(pathOf('out'));
    writeFileSync(pathOf(`out/r.json.${process.pid}`), 'half of it');
    expect(await runGrade({ report: [`json=${pathOf('out/r.json')}`] })).toBe(1);
    expect(existsSync(pathOf('out/r.json'))).toBe(true);
  });

  function stubClassroom50(): void {
    const variables = {
      CLASSROOM: 'ds',
      ASSIGNMENT: 'kv',
      ASSIGNMENT_TYPE: 'individual',
      OWNER: 'ada',
      SUBMISSION_TAG: 'submit/2026-11-26T10-00-07Z-0a1b2c3',
      COMMIT_URL: 'c',
      RELEASE_URL: 'r',
      REVIEW_URL: 'v',
    };
    for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
    vi.stubEnv('SUBMITTED_AT', undefined);
  }

  /** Grades a folder, and returns its report in every format. */
  async function reportsOf(folder: string, options: { lab?: string } = {}) {
    stubClassroom50();
    const report = formats.map(({ name }) => `${name}=${pathOf(name)}`);
    expect(await grade.run(ui, { path: [folder], report, ...options })).toBe(0);
    return formats.map(({ name }) => readFileSync(pathOf(name), 'utf8'));
  }

  test('an empty submission has 0 points and the reason, in every format', async () => {
    mkdirSync(pathOf('empty'));
    for (const text of await reportsOf(pathOf('empty'), { lab: 'kv-server' })) {
      expect(text).toContain('the submission has no server.ts: it is empty');
    }
    expect(JSON.parse(readFileSync(pathOf('json'), 'utf8'))).toMatchObject({
      earned: 0,
      points: 100,
    });
  });

  test('the first push of a student says how to begin', async () => {
    for (const name of ['labs', 'grader']) mkdirSync(pathOf(name));
    expect(await grade.run(ui, { path: [tempFolder] })).toBe(2);
    expect(outputLines.slice(-3)).toEqual([
      '✗ there is nothing to grade',
      '  no lab is begun yet',
      '      Begin with "npx lab start payments", and commit the folder work/.',
    ]);
  });

  test('every format says which files came from the skeleton', async () => {
    rmSync(join(writeBrokenSubmission('ada'), 'lock.ts'));
    for (const text of await reportsOf(pathOf('ada'), { lab: 'kv-server' })) {
      expect(text).toContain('taken from the skeleton of kv-server: lock.ts');
    }
  });

  test('a given file with Windows line ends is unchanged', async () => {
    const file = join(writeBrokenSubmission('ada'), 'main.ts');
    writeFileSync(file, readFileSync(file, 'utf8').replaceAll('\n', '\r\n'));
    await grade.run(ui, { path: [pathOf('ada')], lab: 'kv-server' });
    expect(outputLines.join('\n')).not.toContain('Changes in main.ts');
  });

  test('a path that does not exist is the mistake of the caller', async () => {
    await expect(grade.run(ui, { path: [pathOf('gone')] })).rejects.toThrow('is missing');
  });

  test('Classroom 50: a result without SUBMITTED_AT, and exit code 0 for a failed submission', async () => {
    stubClassroom50();
    expect(await runGrade({ report: [`classroom50=${pathOf('result.json')}`] })).toBe(0);
    expect(JSON.parse(readFileSync(pathOf('result.json'), 'utf8'))).toMatchObject({
      schema: 'classroom50/result/v1',
      score: 0,
      'max-score': 100,
      datetime: '2026-11-26T10:00:07Z',
    });
  });
});
