/**
 * Rosters as platforms, spreadsheets and people write them: their students, columns and folders.
 */
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import iconv from 'iconv-lite';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { type RosterOptions, readRoster } from './roster.ts';

let base: string;
beforeEach(() => {
  base = mkdtempSync(join(tmpdir(), 'roster-'));
});
afterEach(() => rmSync(base, { recursive: true, force: true }));

function read(csv: string | Buffer, options: RosterOptions = {}) {
  writeFileSync(join(base, 'roster.csv'), csv);
  const roster = readRoster(join(base, 'roster.csv'), options);
  const summary = [...roster.summary, ...roster.folderSummary]
    .map((line) => line.join(': '))
    .join('\n');
  return { ...roster, summary };
}
const folders = (...names: readonly string[]) => {
  for (const name of names) mkdirSync(join(base, name), { recursive: true });
};
/** `ada → class/ada` for each student, relative to the roster. */
const foldersOf = (csv: string | Buffer, options?: RosterOptions) =>
  read(csv, options).students.map(
    ({ name, folder, unclear }) => `${name} → ${unclear ?? relative(base, folder)}`,
  );

describe('common CSV dialects', () => {
  const PLAIN = 'student,dir,extension_days,full\nada,a,1.5,"Müller, Ada"\nbob,b,,Bob\n';
  const rows = (text: string) => text.split('\n').slice(0, -1);
  const forms: readonly (readonly [string, string | Buffer])[] = [
    ['as it is', PLAIN],
    ['a byte-order mark', `\ufeff${PLAIN}`],
    ['UTF-16, little-endian', iconv.encode(PLAIN, 'utf-16le', { addBOM: true })],
    ['UTF-16, big-endian', iconv.encode(PLAIN, 'utf-16be', { addBOM: true })],
    ['UTF-16 without a mark', iconv.encode(PLAIN, 'utf-16le')],
    ['Windows-1252', iconv.encode(PLAIN, 'windows-1252')],
    ['Mac Roman', iconv.encode(PLAIN, 'macintosh')],
    ['Windows line ends', PLAIN.replaceAll('\n', '\r\n')],
    ['line ends of an old Mac', PLAIN.replaceAll('\n', '\r')],
    [
      'semicolons, and a comma in a number',
      'student;dir;extension_days;full\nada;a;1,5;Müller, Ada\nbob;b;;Bob\n',
    ],
    ['tabs', 'student\tdir\textension_days\tfull\nada\ta\t1.5\tMüller, Ada\nbob\tb\t\tBob\n'],
    ['bars', 'student|dir|extension_days|full\nada|a|1.5|Müller, Ada\nbob|b||Bob\n'],
    ["Excel's first line", `sep=;\n${PLAIN.replaceAll(/,(?! )/g, ';')}`],
    ['a title above', `"Spring, 2026",,,\n,,,\n${PLAIN}`],
    ['empty rows and columns', `${rows(PLAIN).join(',,\n,,,,,\n')},,\n,,,,,\n\n\n`],
    ['upper-case headers', PLAIN.replace(/^.*/, (head) => head.toUpperCase())],
    ['words as headers', PLAIN.replace('student,dir,extension_days', 'Student,Dir,Extension Days')],
  ];
  test.each(forms)('%s', (_name, csv) => {
    const { students } = read(csv);
    expect(students.map(({ name, folder }) => [name, relative(base, folder)])).toEqual([
      ['ada', 'a'],
      ['bob', 'b'],
    ]);
    expect(students.map(({ extensionDays }) => extensionDays)).toEqual([1.5, 0]);
    const full = Object.entries(students[0]?.columns ?? {}).find(([name]) => /full/i.test(name));
    expect(full?.[1]).toBe('Müller, Ada');
  });
  test('a guessed code page is reported with a sample word, and can be overridden', () => {
    const czech = iconv.encode('student;name\nada;Dvořák\n', 'windows-1250');
    expect(read(czech).summary).toContain('Windows-1252 – a guess: if "Dvoøák" is wrong');
    const { students, summary } = read(czech, { encoding: 'windows-1250' });
    expect(students[0]?.columns.name).toBe('Dvořák');
    expect(summary).not.toContain('guess');
  });
  test('line numbers account for line breaks inside cells', () => {
    const csv = 'student,note,extension_days\nada,"late\ntrain",\nbob,,x\n';
    expect(() => read(csv)).toThrow('line 4: extension_days is "x", not a number of days');
  });
  test('two columns of one name are both kept', () => {
    const [ada] = read('student,grade,grade\nada,1,2\n').students;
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
  ])('%j: %s', (csv, problem) => expect(() => read(csv)).toThrow(problem));
});

describe('identifying students', () => {
  test('Canvas: by the login; maximal points and the test student are left out', () => {
    folders('s1', 's2');
    const csv = `Student,ID,SIS User ID,SIS Login ID,Section,Raft (12)
    Points Possible,,,,,100
"Lovelace, Ada",101,u1,s1,A,
"Müller, Bob",102,u2,s2,A,
"Student, Test",103,,f00d,A,
`;
    expect(foldersOf(csv)).toEqual(['s1 → s1', 's2 → s2']);
    expect(read(csv).summary).toContain(
      'Left out: line 2: “Points Possible” is no student, line 5: the test student of Canvas',
    );
  });
  test('Canvas: folders of a download, by the number of the user', () => {
    folders('lovelaceada_101_9001_raft', 'mllerbob_LATE_102_9002_raft');
    const csv = `Student,ID,SIS Login ID,Section
"Lovelace, Ada",101,s1,A
"Müller, Bob",102,s2,A
`;
    expect(foldersOf(csv)).toEqual([
      's1 → lovelaceada_101_9001_raft',
      's2 → mllerbob_LATE_102_9002_raft',
    ]);
  });
  test('Moodle: by the ID number, or else the address; folders by name', () => {
    folders('download/Ada Lovelace_7001_assignsubmission_file_');
    folders('download/Bob Müller_7002_assignsubmission_file_');
    const csv = (ids: readonly string[]) => `"First name",Surname,"ID number","Email address"
Ada,Lovelace,${ids[0]},ada@uni.example
Bob,Müller,${ids[1]},bob@uni.example
`;
    expect(foldersOf(csv(['11', '12']))).toEqual([
      '11 → download/Ada Lovelace_7001_assignsubmission_file_',
      '12 → download/Bob Müller_7002_assignsubmission_file_',
    ]);
    expect(read(csv(['', ''])).students.map(({ name }) => name)).toEqual([
      'ada@uni.example',
      'bob@uni.example',
    ]);
  });
  test('Moodle: a grading worksheet knows the number in the folder, also of two with one name', () => {
    folders('Ada Lovelace_7001_assignsubmission_file_', 'Ada Lovelace_7002_assignsubmission_file_');
    const csv = `Identifier,Full name,Email address,Status,Last modified (submission)
Participant 7001,Ada Lovelace,a1@uni.example,Submitted,"Friday, 4 December 2026, 11:59 PM"
Participant 7002,Ada Lovelace,a2@uni.example,No submission,-
`;
    expect(foldersOf(csv)).toEqual([
      'a1@uni.example → Ada Lovelace_7001_assignsubmission_file_',
      'a2@uni.example → Ada Lovelace_7002_assignsubmission_file_',
    ]);
    const { students } = read(csv, { timezone: 'Europe/Berlin' });
    expect(students.map(({ submittedAt }) => submittedAt)).toEqual([
      '2026-12-04T22:59:00.000Z',
      undefined,
    ]);
  });
  test('Gradescope: by the SID; a download says whose each folder is, and when it came', () => {
    folders('export/submission_9', 'export/submission_101');
    writeFileSync(
      join(base, 'export', 'submission_metadata.yml'),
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
    expect(foldersOf(csv)).toEqual(['101 → export/submission_9', '102 → export/submission_101']);
    expect(read(csv).students[0]?.submittedAt).toBe('2026-12-02T08:15:04.000Z');
  });
  test('Gradescope: of the times of several assignments, those of the lab', () => {
    const csv = `Name,SID,Email,Raft - Submission Time,kv-server - Submission Time
Ada Lovelace,101,a@b.example,2026-12-01 10:00:00 -0800,2026-12-02 10:00:00 -0800
`;
    expect(read(csv, { lab: 'kv-server' }).students[0]?.submittedAt).toBe(
      '2026-12-02T18:00:00.000Z',
    );
    expect(() => read(csv, { due: '2026-12-01T00:00Z' })).toThrow(
      'several columns say when work was handed in: Raft - Submission Time, kv-server',
    );
  });
  test('integers with .0, n/a cells, and a final row of totals', () => {
    const csv = 'sid,email\n101.0,a@b.example\nn/a,c@d.example\nTotal,\n';
    const { students, summary } = read(csv);
    expect(students.map(({ name }) => name)).toEqual(['101', 'c@d.example']);
    expect(summary).toContain('line 4: “Total” is no student');
  });
  test('names in German columns, shared surnames', () => {
    const csv = 'Name;Vorname;Matrikelnummer\nMeier;Ada;11\nMeier;Bob;12\n';
    expect(read(csv).students.map(({ name }) => name)).toEqual(['11', '12']);
  });
  test('names with spaces and accents will do when there is nothing shorter', () => {
    folders('Ada Müller');
    expect(foldersOf('Name\nAda Müller\n')).toEqual(['Ada Müller → Ada Müller']);
  });
});

describe('never somebody else’s folder', () => {
  test('a folder that matches two students is assigned to neither', () => {
    folders('ada');
    const csv = 'student id,email\n1,ada@a.example\n2,ada@b.example\n';
    expect(foldersOf(csv)).toEqual([
      '1 → ada could also be that of 2',
      '2 → ada could also be that of 1',
    ]);
  });
  test('ids of different platforms do not match', () => {
    folders('submission_101', 'Bob_102_assignsubmission_file_', 'x');
    const { folderSummary: summary } = read('student,email\n101,x@a.example\n102,y@a.example\n');
    expect(summary).toContainEqual(['None for', '102']);
    expect(summary).toContainEqual(['Nobody’s', 'Bob_102_assignsubmission_file_, submission_101']);
  });
  test('a symlink does not count as a folder', () => {
    folders('bob');
    symlinkSync(join(base, 'bob'), join(base, 'ada'));
    expect(read('student\nada\nbob\n').folderSummary).toContainEqual(['None for', 'ada']);
  });
  test('two folders with submissions: neither is chosen', () => {
    folders('week1/ada', 'week2/ada');
    expect(read('student\nada\n').ambiguousBases?.map((item) => relative(base, item))).toEqual([
      'week1',
      'week2',
    ]);
    expect(foldersOf('student\nada\n', { submissions: join(base, 'week2') })).toEqual([
      'ada → week2/ada',
    ]);
  });
});

test('a file of Gradescope that is damaged is named', () => {
  folders('submission_1');
  writeFileSync(join(base, 'submission_metadata.yml'), 'submission_1: [');
  expect(() => read('student\nada\n')).toThrow(/submission_metadata\.yml is damaged: /);
});

test('a folder for --submissions that is not there', () => {
  const submissions = join(base, 'gone');
  expect(() => read('student\nada\n', { submissions })).toThrow(/--submissions .* is no folder/);
});

test('a deadline without times: nobody is late, and a column that may have them is named', () => {
  const csv = 'student,Zeitstempel,year\nada,2026-12-02 10:00,2026\nbob,,2025\n';
  const { summary } = read(csv, { due: '2026-12-01T23:59Z' });
  expect(summary).toContain('nobody counts as late');
  expect(summary).toContain('If "Zeitstempel" has them, call that column submitted_at');
});

test('a folder of folders, without archives’ leftovers and results', () => {
  folders('bob', 'Ada Müller', '.git', '__MACOSX', 'grades');
  writeFileSync(join(base, 'grades', 'results.jsonl'), '');
  expect(readRoster(base).students.map(({ name }) => name)).toEqual(['Ada Müller', 'bob']);
});

test('the latest of several submissions counts, and the summary says so', () => {
  const csv = `student,dir,submitted_at
ada,v1,2026-12-01T10:00:00Z
ada,v3,2026-12-01T13:00:00+01:00
ada,v2,2026-12-01T11:00:00Z
`;
  expect(foldersOf(csv)).toEqual(['ada → v3']);
  expect(read(csv).summary).toContain('ada on lines 2, 3, 4: the latest counts, line 3');
});
