/**
 * Rosters as platforms, spreadsheets and people write them: their students, columns and folders.
 */
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative, sep } from 'node:path';
import { zipSync } from 'fflate';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { deadlineSummaryOf } from '../testing/marks.ts';
import { daysLate, termsOf } from './late.ts';
import { ResultLog, resultsFile } from './results.ts';
import { type RosterOptions, readRoster } from './roster.ts';
import type { Student } from './student.ts';

let tempDir: string;
beforeEach(() => {
  tempDir = mkdtempSync(join(tmpdir(), 'roster-'));
});
afterEach(() => rmSync(tempDir, { recursive: true, force: true }));

async function readCsv(csv: string | Buffer, options: RosterOptions = {}) {
  writeFileSync(join(tempDir, 'roster.csv'), csv);
  const roster = await readRoster(join(tempDir, 'roster.csv'), options);
  const summary = [...roster.summary, ...deadlineSummaryOf(roster), ...roster.uploadSummary]
    .map((line) => line.join(': '))
    .join('\n');
  return { ...roster, summary };
}
const makeFolders = (...names: readonly string[]) => {
  for (const name of names) mkdirSync(join(tempDir, name), { recursive: true });
};
/** Where a student's upload is, relative to the roster, or why that is not known. */
function describeUpload({ upload }: Student): string {
  const toRelativePath = (path: string) => relative(tempDir, path).replaceAll(sep, '/');
  if (upload.type === 'folder') return toRelativePath(upload.item.path);
  if (upload.type === 'explicit-path') return toRelativePath(upload.path);
  if (upload.type === 'files') return upload.files.map(({ name }) => name).join(' ');
  return upload.type === 'unclear' ? upload.reason : 'none';
}
/** `ada → class/ada` for each student. */
const foldersOf = async (csv: string | Buffer, options?: RosterOptions) =>
  (await readCsv(csv, options)).students.map(
    (student) => `${student.name} → ${describeUpload(student)}`,
  );

describe('common CSV dialects', () => {
  const PLAIN_CSV = 'student,dir,extension_days,full\nada,a,1.5,"Müller, Ada"\nbob,b,,Bob\n';
  const rows = (text: string) => text.split('\n').slice(0, -1);
  const dialects: readonly (readonly [string, string | Buffer])[] = [
    ['as it is', PLAIN_CSV],
    ['a byte-order mark', `\ufeff${PLAIN_CSV}`],
    ['Windows line ends', PLAIN_CSV.replaceAll('\n', '\r\n')],
    ['line ends of an old Mac', PLAIN_CSV.replaceAll('\n', '\r')],
    [
      'semicolons, and a comma in a number',
      'student;dir;extension_days;full\nada;a;1,5;Müller, Ada\nbob;b;;Bob\n',
    ],
    ['tabs', 'student\tdir\textension_days\tfull\nada\ta\t1.5\tMüller, Ada\nbob\tb\t\tBob\n'],
    ['bars', 'student|dir|extension_days|full\nada|a|1.5|Müller, Ada\nbob|b||Bob\n'],
    ["Excel's first line", `sep=;\n${PLAIN_CSV.replaceAll(/,(?! )/g, ';')}`],
    ['a title above', `"Spring, 2026",,,\n,,,\n${PLAIN_CSV}`],
    ['empty rows and columns', `${rows(PLAIN_CSV).join(',,\n,,,,,\n')},,\n,,,,,\n\n\n`],
    ['upper-case headers', PLAIN_CSV.replace(/^.*/, (head) => head.toUpperCase())],
    [
      'words as headers',
      PLAIN_CSV.replace('student,dir,extension_days', 'Student,Dir,Extension Days'),
    ],
  ];
  test.each(dialects)('%s', async (_name, csv) => {
    const { students } = await readCsv(csv);
    expect(students.map((student) => [student.name, describeUpload(student)])).toEqual([
      ['ada', 'a'],
      ['bob', 'b'],
    ]);
    expect(students.map(({ extensionDays }) => extensionDays)).toEqual([1.5, 0]);
    const fullNameColumn = Object.entries(students[0]?.columns ?? {}).find(([name]) =>
      /full/i.test(name),
    );
    expect(fullNameColumn?.[1]).toBe('Müller, Ada');
  });
  test('a code page is read only if it is named', async () => {
    const polishCsv = Buffer.from('student;name\nada;Wa\xb3\xeasa\n', 'latin1');
    await expect(readCsv(polishCsv)).rejects.toMatchObject({
      message: 'it is not text in UTF-8',
      advice: expect.stringMatching(/CSV UTF-8.*--encoding/),
    });
    const { students, summary } = await readCsv(polishCsv, { encoding: 'windows-1250' });
    expect(students[0]?.columns.name).toBe('Wałęsa');
    expect(summary).toContain('in windows-1250');
  });
  test('line numbers account for line breaks inside cells', async () => {
    const csv = 'student,note,extension_days\nada,"late\ntrain",\nbob,,x\n';
    await expect(readCsv(csv)).rejects.toThrow(
      'line 4: extension_days is "x", not a number of days',
    );
  });
  test('two columns of one name are both kept', async () => {
    const [ada] = (await readCsv('student,grade,grade\nada,1,2\n')).students;
    expect(ada?.columns).toEqual({ student: 'ada', grade: '1', 'grade (2)': '2' });
  });
});

describe('refused, with the reason', () => {
  test.each([
    ['student\n', 'it lists nobody'],
    ['', 'it is empty'],
    ['who\nada\n', 'no column says who a student is; the first row has "who"'],
    ['student,dir\n,x\n', 'line 2 has no name'],
    ['student\nada\nAda\n', 'the student "Ada" is listed twice, on lines 2 and 3'],
    ['student\n../ada\n', 'line 2: the name "../ada" cannot be used for a result folder'],
    [
      'student,submitted_at\nada,yesterday\n',
      'line 2: submitted_at is "yesterday": that is no date',
    ],
    ['student,extension_days\nada,-1\n', 'line 2: extension_days is "-1"'],
    ['student\nada,bob\n', 'line 2 has 2 cells, and the header only 1'],
    ['student id\n2.02312E+11\n', 'line 2: the spreadsheet has cut the number 2.02312E+11'],
    ['student\n"ada\n', 'line 2 has a quotation mark that is not closed'],
    ['student;note\nada;"a"\nbob;"b\ncem;c\n', 'line 3 has a quotation mark'],
    ['PK\u0003\u0004…', 'it is a workbook (.xlsx, .ods or .numbers), not a CSV file'],
    ['<html><table>', 'it is a web page or XML, not a CSV file'],
  ])('%j: %s', async (csv, problem) => await expect(readCsv(csv)).rejects.toThrow(problem));
});

describe('identifying students', () => {
  test('Canvas: by the login; maximal points and the test student are left out', async () => {
    makeFolders('s1', 's2');
    const csv = `Student,ID,SIS User ID,SIS Login ID,Section,Raft (12)
    Points Possible,,,,,100
"Lovelace, Ada",101,u1,s1,A,
"Müller, Bob",102,u2,s2,A,
"Student, Test",103,,f00d,A,
`;
    expect(await foldersOf(csv)).toEqual(['s1 → s1', 's2 → s2']);
    expect((await readCsv(csv)).summary).toContain(
      'Left out: line 2: “Points Possible” is no student, line 5: the test student of Canvas',
    );
  });
  test('Canvas: folders of a download, by the number of the user', async () => {
    makeFolders('lovelaceada_101_9001_raft', 'mllerbob_LATE_102_9002_raft');
    const csv = `Student,ID,SIS Login ID,Section
"Lovelace, Ada",101,s1,A
"Müller, Bob",102,s2,A
`;
    expect(await foldersOf(csv)).toEqual([
      's1 → lovelaceada_101_9001_raft',
      's2 → mllerbob_LATE_102_9002_raft',
    ]);
  });
  test('Moodle: by the ID number, or else the address; folders by name', async () => {
    makeFolders('download/Ada Lovelace_7001_assignsubmission_file_');
    makeFolders('download/Bob Müller_7002_assignsubmission_file_');
    const csv = (ids: readonly string[]) => `"First name",Surname,"ID number","Email address"
Ada,Lovelace,${ids[0]},ada@uni.example
Bob,Müller,${ids[1]},bob@uni.example
`;
    expect(await foldersOf(csv(['11', '12']))).toEqual([
      '11 → download/Ada Lovelace_7001_assignsubmission_file_',
      '12 → download/Bob Müller_7002_assignsubmission_file_',
    ]);
    expect((await readCsv(csv(['', '']))).students.map(({ name }) => name)).toEqual([
      'ada@uni.example',
      'bob@uni.example',
    ]);
  });
  test('Moodle: a grading worksheet knows the number in the folder, also of two with one name', async () => {
    makeFolders(
      'Ada Lovelace_7001_assignsubmission_file_',
      'Ada Lovelace_7002_assignsubmission_file_',
    );
    const csv = `Identifier,Full name,Email address,Status,Last modified (submission)
Participant 7001,Ada Lovelace,a1@uni.example,Submitted,"Friday, 4 December 2026, 11:59 PM"
Participant 7002,Ada Lovelace,a2@uni.example,No submission,-
`;
    expect(await foldersOf(csv)).toEqual([
      'a1@uni.example → Ada Lovelace_7001_assignsubmission_file_',
      'a2@uni.example → Ada Lovelace_7002_assignsubmission_file_',
    ]);
    const { students } = await readCsv(csv, { timezone: 'Europe/Berlin' });
    expect(students.map(({ submittedAt }) => submittedAt)).toEqual([
      '2026-12-04T22:59:00.000Z',
      undefined,
    ]);
  });
  test('Gradescope: by the SID; a download says whose each folder is, and when it came', async () => {
    makeFolders('export/submission_9', 'export/submission_101');
    writeFileSync(
      join(tempDir, 'export', 'submission_metadata.yml'),
      `---
submission_9:
  :submitters:
  - :name: Ada Lovelace
    :sid: '101'
    :email: ada@uni.example
  :created_at: 2026-12-02 00:15:04.000000000 -08:00
submission_101:
  :submitters:
  - :name: Bob Müller
    :sid: '102'
    :email: bob@uni.example
  :created_at: 2026-12-01 00:15:04.000000000 -08:00
`,
    );
    const csv =
      'Name,SID,Email\nAda Lovelace,101,ada@uni.example\nBob Müller,102,bob@uni.example\n';
    expect(await foldersOf(csv)).toEqual([
      '101 → export/submission_9',
      '102 → export/submission_101',
    ]);
    expect((await readCsv(csv)).students[0]?.submittedAt).toBe('2026-12-02T08:15:04.000Z');
  });
  test('Gradescope: of the times of several assignments, those of the lab', async () => {
    const csv = `Name,SID,Email,Raft - Submission Time,kv-server - Submission Time
Ada Lovelace,101,a@b.example,2026-12-01 10:00:00 -0800,2026-12-02 10:00:00 -0800
`;
    expect((await readCsv(csv, { lab: 'kv-server' })).students[0]?.submittedAt).toBe(
      '2026-12-02T18:00:00.000Z',
    );
    await expect(readCsv(csv, { due: '2026-12-01T00:00Z' })).rejects.toThrow(
      'several columns say when work was handed in: Raft - Submission Time, kv-server',
    );
  });
  test.each([
    ['raft', 'Lab 3: Raft Consensus', 'Lab 1: MapReduce'],
    ['raft', 'PA2 Raft', 'PA3 KV Raft'],
    ['raft', 'Lab 3A: Raft', 'Raft quiz'],
    ['raft', 'Raft 2026', 'Essay draft'],
    ['mapreduce', 'PA1 MapReduce', 'PA2 Raft'],
    ['lab-3', 'Lab 3: Raft', 'Lab 30'],
    ['raft-2', 'Raft 2', 'Raft 1'],
  ])('the time of %s is under %s, not %s', async (lab, title, other) => {
    const csv = `student,${other} - Submission Time,${title} - Submission Time\nada,2026-12-05 10:00Z,2026-12-01 10:00Z\n`;
    const { students } = await readCsv(csv, { lab, due: '2026-12-02T00:00Z' });
    expect(students[0]?.submittedAt).toBe('2026-12-01T10:00:00.000Z');
  });
  test.each(['Essay draft', 'KV Raft', 'Raft quiz'])(
    'the time of %s is not that of raft',
    async (other) => {
      const read = (title: string) =>
        readCsv(
          `student,${title} - Submission Time,${other} - Submission Time\nada,2026-12-01 10:00Z,2026-12-05 10:00Z\n`,
          { lab: 'raft', due: '2026-12-02T00:00Z' },
        );
      await expect(read('Lab 3')).rejects.toThrow('several columns say when');
      expect((await read('Lab 3: Raft')).students[0]?.submittedAt).toBe('2026-12-01T10:00:00.000Z');
    },
  );
  test.each(['Nan', 'Null', 'Sum'])('%s is a name', async (name) => {
    const folder = `${name} Li_7001_assignsubmission_file`;
    makeFolders(folder);
    expect(await foldersOf(`first name,last name,username\n${name},Li,s1\n`)).toEqual([
      `s1 → ${folder}`,
    ]);
  });
  test.each(['NAN', 'Null'])('%s is an empty time, extension or number', async (cell) => {
    const csv = `sid,email,extension days,submitted at\n${cell},a@b.example,${cell},${cell}\n`;
    const { students } = await readCsv(csv, { due: '2026-12-02T00:00Z' });
    expect(students).toMatchObject([{ name: 'a@b.example', extensionDays: 0 }]);
  });
  test.each([
    ['student\na\nnan\nSum\n', ['Sum', 'a', 'nan']],
    ['student\na\nn/a\nTotal\n', ['a']],
    ['student,points\na,1.5\nSum,1.5\n', ['a']],
    ['username,sid\na,1\nnan,2\nSum,\n', ['2', 'a']],
  ])('the students of %j are %j', async (csv, names) => {
    expect((await readCsv(csv)).students.map(({ name }) => name)).toEqual(names);
  });
  test('integers with .0, n/a cells, and a final row of totals', async () => {
    const csv = 'sid,email\n101.0,a@b.example\nn/a,c@d.example\nTotal,\n';
    const { students, summary } = await readCsv(csv);
    expect(students.map(({ name }) => name)).toEqual(['101', 'c@d.example']);
    expect(summary).toContain('line 4: “Total” is no student');
  });
  test('names in German columns, shared surnames', async () => {
    const csv = 'Name;Vorname;Matrikelnummer\nMeier;Ada;11\nMeier;Bob;12\n';
    expect((await readCsv(csv)).students.map(({ name }) => name)).toEqual(['11', '12']);
  });
  test('names with spaces and accents will do when there is nothing shorter', async () => {
    makeFolders('Ada Müller');
    expect(await foldersOf('Name\nAda Müller\n')).toEqual(['Ada Müller → Ada Müller']);
  });
});

describe('never somebody else’s folder', () => {
  test('a folder that matches two students is assigned to neither', async () => {
    makeFolders('ada');
    const csv = 'student id,email\n1,ada@a.example\n2,ada@b.example\n';
    expect(await foldersOf(csv)).toEqual([
      '1 → ada could also be that of 2',
      '2 → ada could also be that of 1',
    ]);
  });
  test('ids of different platforms do not match', async () => {
    makeFolders('submission_101', 'Bob_102_assignsubmission_file_', 'x');
    const { uploadSummary: summary } = await readCsv(
      'student,email\n101,x@a.example\n102,y@a.example\n',
    );
    expect(summary).toContainEqual(['None for', '102']);
    expect(summary).toContainEqual(['Nobody’s', 'Bob_102_assignsubmission_file_, submission_101']);
  });
  test('a symlink does not count as a folder', async () => {
    makeFolders('bob');
    symlinkSync(join(tempDir, 'bob'), join(tempDir, 'ada'));
    expect(await foldersOf('student\nada\nbob\n')).toEqual([
      'ada → ada is a link, which is not followed',
      'bob → bob',
    ]);
  });
  test('two folders with submissions: neither is chosen', async () => {
    makeFolders('week1/ada', 'week2/ada');
    const candidates = ['week1', 'week2'].map((name) => ({ path: join(tempDir, name) }));
    expect((await readCsv('student\nada\n')).location).toMatchObject({
      type: 'ambiguous',
      folders: candidates,
    });
    expect(await foldersOf('student\nada\n', { submissions: join(tempDir, 'week2') })).toEqual([
      'ada → week2/ada',
    ]);
  });
});

test('a file of Gradescope that is damaged is named', async () => {
  makeFolders('submission_1');
  writeFileSync(join(tempDir, 'submission_metadata.yml'), 'submission_1: [');
  await expect(readCsv('student\nada\n')).rejects.toThrow(/submission_metadata\.yml is damaged: /);
});

test('a folder for --submissions that is not there', async () => {
  const submissions = join(tempDir, 'gone');
  await expect(readCsv('student\nada\n', { submissions })).rejects.toThrow(
    /--submissions .* is no folder/,
  );
});

test('a deadline is refused if the times are in a column that is not known', async () => {
  const csv = 'student,Zeitstempel,year\nada,2026-12-02 10:00,2026\nbob,,2025\n';
  await expect(readCsv(csv, { due: '2026-12-01T23:59Z' })).rejects.toMatchObject({
    advice: expect.stringContaining('if "Zeitstempel" does, call it submitted_at'),
  });
});

describe('an extension', () => {
  const policy = { due: '2026-12-01T22:59:00Z', graceHours: 0, percentPerDay: 10, percentMax: 50 };
  /** The days that a student is late who hands in on the evening of 4 December. */
  async function daysLateWith(column: string, cell: string) {
    const csv = `Identifier,Full name,${column},Grade,Maximum Grade,Last modified (submission),Last modified (grade),Feedback comments
Participant 7,Al One,"${cell}",,20.00,"Friday, 4 December 2026, 9:00 PM","9 December 2026, 9:00 AM","until: 9 December 2026, 9:00 AM"`;
    const { students } = await readCsv(csv, { due: policy.due, timezone: 'Europe/Berlin' });
    const [student] = students as [Student];
    return daysLate(termsOf({ ...policy, zone: 'Europe/Berlin' }, student), student.submittedAt);
  }

  test.each([
    [
      'Status',
      'Submitted for grading - Extension granted until: Friday, 4 December 2026, 11:59 PM',
      0,
    ],
    [
      'Status',
      'Submitted - 1 day 21 hours late - Extension granted until: 3 December 2026, 9:00 PM',
      1,
    ],
    ['Status', 'Submitted\nExtension granted until: Friday, December 4, 2026, 9:00 PM\nGraded', 0],
    [
      'Status',
      'Zur Bewertung abgegeben - Verlängerung bis: Freitag, 4. Dezember 2026, 23:59 - ',
      0,
    ],
    ['Estado', 'Enviado - Plazo ampliado hasta: viernes, 4 de diciembre de 2026, 23:59', 0],
    ['Statut', 'Remis - Prolongation jusqu’au : vendredi 4 décembre 2026, 23:59 - Noté', 0],
    ['Status', 'Submitted - Extension granted until: 1 November 2026, 11:59 PM', 3],
    ['Status', 'Submitted for grading - 2 days 21 hours late', 3],
    ['Due date', 'Friday, 4 December 2026, 11:59 PM', 0],
    ['Cut-off date', 'Friday, 4 December 2026, 11:59 PM', 3],
    ['Department', 'Class of 2027', 3],
  ])('in the column %s, as %j, leaves %i days', async (column, cell, days) => {
    expect(await daysLateWith(column, cell)).toBe(days);
  });

  test.each([
    ['状態', '延長: 2026年 12月 4日(金曜日) 23:59', 'which may be an extension'],
    ['Status', 'Extension granted until Friday', 'which may be an extension'],
    ['Extension', 'yes', 'which may be an extension'],
    ['Status', 'Extension granted until: 04/12/2026 23:59', 'may be 4 December 2026'],
    ['Status', 'Extension granted until: 4 December 2026', 'without a time of day'],
  ])('in the column %s, as %j, stops the grading', async (column, cell, message) => {
    await expect(daysLateWith(column, cell)).rejects.toThrow(message);
  });

  test('that cannot be read is settled by a number of days', async () => {
    expect(await daysLateWith('Extension,extension_days', 'yes","2')).toBe(1);
  });
});

describe('Classroom 50', () => {
  const CSV =
    'username,first_name,last_name,email,section,github_id,role\nann,A,B,,,1,student\nmary-ann,M,C,,,2,\nprof,P,D,,,3,teacher\n';

  test('students have their repositories, and staff are no students', async () => {
    makeFolders('ds26-raft-mary-ann', 'ds26-raft-ann', 'ds26-raft-prof');
    expect(await foldersOf(CSV)).toEqual(['ann → ds26-raft-ann', 'mary-ann → ds26-raft-mary-ann']);
  });

  test('among folders that are bare logins, no name has a prefix', async () => {
    makeFolders('mary-ann', 'jo-ann');
    expect(await foldersOf(CSV)).toEqual(['ann → none', 'mary-ann → mary-ann']);
  });
});

test('a folder of folders, without archives’ leftovers and results', async () => {
  makeFolders('bob', 'Ada Müller', '.git', '__MACOSX', 'grades');
  writeFileSync(join(tempDir, 'grades', 'results.jsonl'), '');
  expect((await readRoster(tempDir)).students.map(({ name }) => name)).toEqual([
    'Ada Müller',
    'bob',
  ]);
});

test.each(['', '{"term":1}\n'])('a student may have a results.jsonl of %j', async (text) => {
  makeFolders('ada', 'grades/students');
  writeFileSync(join(tempDir, 'ada', 'raft.ts'), '');
  writeFileSync(join(tempDir, 'ada', 'results.jsonl'), text);
  const log = new ResultLog(resultsFile(join(tempDir, 'grades')));
  log.append({
    student: 'ada',
    version: 1,
    lab: '-',
    conditions: { files: '', grader: '', seeds: '' },
  });
  log.close();
  expect((await readRoster(tempDir)).students.map(({ name }) => name)).toEqual(['ada']);
});

test('the latest of several submissions counts, and the summary says so', async () => {
  const csv = `student,dir,submitted_at
ada,v1,2026-12-01T10:00:00Z
ada,v3,2026-12-01T13:00:00+01:00
ada,v2,2026-12-01T11:00:00Z
`;
  expect(await foldersOf(csv)).toEqual(['ada → v3']);
  expect((await readCsv(csv)).summary).toContain('ada on lines 2, 3, 4: the latest counts, line 3');
});

test('of several rows, the upload is that of the latest', async () => {
  makeFolders('submission_9', 'submission_5');
  const csv =
    'student,submission id,submitted_at\nada,9,2026-12-03 10:00Z\nada,5,2026-12-01 10:00Z\n';
  expect(await foldersOf(csv)).toEqual(['ada → submission_9']);
});

test('the folder that the latest row names counts, though an earlier row has a match', async () => {
  makeFolders('ada', 'v2');
  const csv = 'student,dir,submitted_at\nada,,2026-12-01 10:00Z\nada,v2,2026-12-03 10:00Z\n';
  expect(await foldersOf(csv)).toEqual(['ada → v2']);
});

test('a roster is refused by its size, before it is read', async () => {
  const file = join(tempDir, 'huge.csv');
  writeFileSync(file, 'student\nada\n');
  // Node reads no file of more than 2 GiB, so only a refusal by size gives this message.
  truncateSync(file, 3 * 2 ** 30);
  await expect(readRoster(file)).rejects.toThrow('it is larger than 16 MiB');
});

test('a folder that was typed on Windows', async () => {
  expect(await foldersOf('student,dir\nada,class\\ada\n')).toEqual(['ada → class/ada']);
});

describe('downloads', () => {
  const writeFiles = (...names: readonly string[]) => {
    for (const name of names) {
      mkdirSync(dirname(join(tempDir, name)), { recursive: true });
      writeFileSync(join(tempDir, name), '');
    }
  };
  const writeZip = (name: string, ...names: readonly string[]) =>
    writeFileSync(
      join(tempDir, name),
      zipSync(Object.fromEntries(names.map((entryName) => [entryName, new Uint8Array()]))),
    );
  const CANVAS = 'Student,ID,SIS Login ID,Section\n"Smith, John",101,s1,A\n"Two, Bo",102,s2,A\n';
  const CLASSROOM = 'identifier,github_username,github_id,name\n1,ann,1,\n2,Mary-Ann,2,\n3,bo,3,\n';

  test('Canvas: files by the number of the user, with the late mark of the latest upload', async () => {
    writeFiles(
      'smith_john_101_9001_a_b.ts',
      'twobo_102_9002_a.ts',
      'twobo_LATE_102_9003_a-1.ts',
      'twobo_102_text.html',
    );
    expect(await foldersOf(CANVAS)).toEqual(['s1 → a_b.ts', 's2 → a.ts a-1.ts']);
    expect((await readCsv(CANVAS)).students.map(({ isMarkedLate }) => isMarkedLate)).toEqual([
      undefined,
      true,
    ]);
  });
  test('Canvas: a namesake who has left the course is not the student', async () => {
    writeFiles('smithjohn_555_9001_a.ts', 'twobo_102_9002_a.ts');
    expect(await foldersOf(CANVAS)).toEqual(['s1 → none', 's2 → a.ts']);
    expect((await readCsv(CANVAS)).summary).toContain('Nobody’s: smithjohn_555');
  });
  test('a folder counts instead of the zip file that it was unpacked from', async () => {
    writeFiles(
      'smithjohn_101_9001_kv.zip',
      'smithjohn_101_9001_kv/a.ts',
      'twobo_102_9002_kv/a.ts',
      'twobo_102_9003_kv-1.zip',
    );
    expect(await foldersOf(CANVAS)).toEqual([
      's1 → smithjohn_101_9001_kv',
      's2 → could be twobo_102_9002_kv or twobo_102',
    ]);
  });
  test('an unpacked download counts, unless its zip file has more', async () => {
    writeFiles('submissions/twobo_102_9002_a.ts');
    writeZip('submissions.zip', 'twobo_102_9002_a.ts');
    expect((await readCsv(CANVAS)).summary).toContain('Not read: submissions.zip');
    writeZip('submissions.zip', 'twobo_102_9007_a-1.ts');
    expect((await readCsv(CANVAS)).location?.type).toBe('ambiguous');
  });
  test('a newer download with the same names is not taken for the unpacked one', async () => {
    const name = 'ada/server.ts';
    writeFiles(`class/${name}`, 'class/ada.zip');
    writeFileSync(join(tempDir, 'class', name), 'old');
    expect((await readCsv('student\nada\n')).summary).toContain('Not read: ada.zip');
    writeFileSync(join(tempDir, 'class.zip'), zipSync({ [name]: Buffer.from('new') }));
    expect((await readCsv('student\nada\n')).location?.type).toBe('ambiguous');
  });
  test('a single file beside the roster does not hide the download', async () => {
    writeFiles('smithjohn_101_9001_a.ts', 'submissions/twobo_102_9002_a.ts');
    expect((await readCsv(CANVAS)).location?.type).toBe('ambiguous');
  });
  test('folders that only look like those of Canvas keep their own names', async () => {
    makeFolders('team_1_a', 'team_1_b');
    expect(await foldersOf('student\nteam_1_a\nteam_1_b\n')).toEqual([
      'team_1_a → team_1_a',
      'team_1_b → team_1_b',
    ]);
  });
  test('Moodle: in German, with online text, and without folders', async () => {
    writeZip(
      'kurs.zip',
      'Ada Öz_7_assignsubmission_file_/a.ts',
      'Ada Öz_7_assignsubmission_onlinetext_/t.html',
      'Ada Öz_8_assignsubmission_file_b.ts',
    );
    const csv = `ID,Vollständiger Name,E-Mail-Adresse,Bewertung,Bestwertung,Zuletzt geändert (Bewertung)
Teilnehmer/in7,Ada Öz,a@x.example,,"100,00",-
Teilnehmer/in8,Ada Öz,b@x.example,,"100,00",-
`;
    expect(await foldersOf(csv)).toEqual([
      'a@x.example → kurs.zip/Ada Öz_7_assignsubmission_file_',
      'b@x.example → b.ts',
    ]);
  });
  test('Moodle: the number of a team is not that of a participant', async () => {
    makeFolders('Red_3_assignsubmission_file');
    const rows = ['1,a,Red', '2,b,Red', '3,c,Blue'].map((row) => `Participant ${row},,100,-\n`);
    const csv = `Identifier,Username,Group,Grade,Maximum grade,Last modified (grade)\n${rows.join('')}`;
    expect(await foldersOf(csv)).toEqual([
      'a → Red_3_assignsubmission_file',
      'b → Red_3_assignsubmission_file',
      'c → none',
    ]);
  });
  test('Gradescope: a team shares its submission, and the time is that of the export', async () => {
    makeFolders('submission_9');
    const metadata = `submission_9:
  :submitters:
  - :sid: '1'
  - :sid: '2'
  :history:
  - :created_at: 2026-11-01 00:00:00.000000000 Z
    :results: [
  :created_at: 2026-12-02 00:00:00.000000000 Z
`;
    writeFileSync(join(tempDir, 'submission_metadata.yml'), metadata.replaceAll('\n', '\r\n'));
    const csv =
      'SID,Email,Submission ID,Submission Time\n1,a@x.example,8,2026-11-01 00:00:00 +0000\n2,b@x.example,,\n';
    expect(await foldersOf(csv)).toEqual(['1 → submission_9', '2 → submission_9']);
    expect((await readCsv(csv)).students[0]?.submittedAt).toBe('2026-12-02T00:00:00.000Z');
  });
  test('GitHub Classroom: a login that ends in another one', async () => {
    makeFolders('clones/lab-1-submissions/lab-1-mary-ann', 'clones/lab-1-submissions/lab-1-bo');
    expect(await foldersOf(CLASSROOM)).toEqual([
      'Mary-Ann → clones/lab-1-submissions/lab-1-mary-ann',
      'ann → none',
      'bo → clones/lab-1-submissions/lab-1-bo',
    ]);
  });
  test('GitHub Classroom: the repository of somebody who is not in the roster', async () => {
    makeFolders('lab-1-jo-ann', 'lab-1-bo');
    expect(await foldersOf(CLASSROOM)).toContain('ann → none');
  });
  test('GitHub Classroom: of two assignments, none is chosen', async () => {
    makeFolders('lab-1-bo', 'lab-2-bo');
    expect(await foldersOf(CLASSROOM)).toContain('bo → could be lab-1-bo or lab-2-bo');
  });
  test('GitHub Classroom: the repository of a team', async () => {
    makeFolders('raft-the-quorum');
    const csv = 'identifier,github_username,group_name\n1,ann,The Quorum\n2,bo,The Quorum\n';
    expect(await foldersOf(csv)).toEqual(['ann → raft-the-quorum', 'bo → raft-the-quorum']);
  });
  test('a download is a roster by itself', async () => {
    writeZip(
      'all.zip',
      'all/twobo_102_9002_a.ts',
      'all/twobo_102_9003_b.ts',
      'all/ada.zip',
      'all/notes.txt',
    );
    const { students } = await readRoster(join(tempDir, 'all.zip'));
    expect(students.map((student) => `${student.name}: ${describeUpload(student)}`)).toEqual([
      'ada: ada.zip',
      'twobo_102: a.ts b.ts',
    ]);
  });
  test('a download that was cut off is named', async () => {
    writeFileSync(join(tempDir, 'all.zip'), 'PK\u0003\u0004');
    await expect(readCsv(CANVAS, { submissions: join(tempDir, 'all.zip') })).rejects.toThrow(
      'all.zip is damaged',
    );
  });
  test('a student without a time among others with one is named', async () => {
    makeFolders('ada', 'bob');
    const { summary } = await readCsv('student,submitted_at\nada,2026-12-01T00:00Z\nbob,\n', {
      due: '2026-12-01T23:59Z',
    });
    expect(summary).toContain('No time: bob: counted as on time');
  });
});

test.each([
  'GitHub Username',
  'GitHubUsername',
  'githubUsername',
  'GITHUB_USERNAME',
  'GitHub UserName',
  'SISLoginID',
  'userid',
])('the header %s names the login', async (header) => {
  makeFolders('lab-1-ada', 'lab-1-bob');
  const { students } = await readCsv(`Name,${header}\nAda Lovelace,ada\nBob Kahn,bob\n`);
  expect(students.map(({ name }) => name)).toEqual(['ada', 'bob']);
  if (/^git/i.test(header))
    expect(students.map(describeUpload)).toEqual(['lab-1-ada', 'lab-1-bob']);
});
