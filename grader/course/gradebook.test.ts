/** Tests the gradebook export for each platform, and the overview page of a class. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import type { Report, ScenarioResult, Verdict } from '../results/report.ts';
import { marksOf } from '../testing/marks.ts';
import { classPage } from './class-page.ts';
import { gradebookOf } from './gradebook.ts';
import { type ColumnChoice, findMarkColumn, parsePoints } from './mark-columns.ts';
import type { ResultLine } from './results.ts';
import { readRoster } from './roster.ts';

const tempDir = mkdtempSync(join(tmpdir(), 'gradebook-'));
afterAll(() => rmSync(tempDir, { recursive: true }));

/** A result of a lab with four scenarios of 25 points: `+` passed, `-` failed, `?` undecided. */
function resultOf(student: string, verdicts: string, lab = 'raft'): ResultLine {
  const scenarios = [...verdicts].map((sign, i): ScenarioResult => {
    const verdict: Verdict = sign === '+' ? 'passed' : sign === '-' ? 'failed' : 'undecided';
    const run = { virtualMs: 1, events: 1 };
    const finding = {
      kind: 'safety',
      ruleId: 'r',
      rule: 'One <leader>',
      evidence: 'n1',
      atMs: 1,
    } as const;
    const failureFields =
      sign === '+' ? {} : { firstBad: { seed: 7, verdict, finding, traceHash: '', ...run } };
    const counts = { points: 25, earned: sign === '+' ? 25 : 0, seedsRun: 1, seedsPassed: 0 };
    return {
      id: `A${i + 1}`,
      title: `scenario ${i + 1}`,
      verdict,
      ...counts,
      ...run,
      ...failureFields,
    };
  });
  const earned = scenarios.reduce((sum, scenario) => sum + scenario.earned, 0);
  const total = { points: 100, earned, verdict: earned === 100 ? 'passed' : 'failed' } as const;
  const parts = [{ id: 'A', title: '', ...total, scenarios }];
  const report: Report = {
    version: 1,
    lab,
    labTitle: lab,
    submission: '',
    problems: [],
    parts,
    ...total,
  };
  return { version: 1, student, lab, conditions: { files: '', grader: '', seeds: '' }, report };
}

function absentResult(student: string): ResultLine {
  const { report, ...line } = resultOf(student, '');
  return { ...line, lab: '-', cause: 'absent' };
}

async function loadClass(csv: string, results: readonly ResultLine[]) {
  writeFileSync(join(tempDir, 'roster.csv'), csv);
  const due = '2026-12-01T23:59:00Z';
  const roster = await readRoster(join(tempDir, 'roster.csv'), { due, timezone: 'UTC' });
  const latePolicy = { due, zone: 'UTC', graceHours: 0, percentPerDay: 10, percentMax: 50 };
  return { roster, markedResults: marksOf(roster.students, results, latePolicy) };
}

async function buildGradebook(
  csv: string,
  results: readonly ResultLine[],
  choices: ColumnChoice[] = [],
) {
  const { roster, markedResults } = await loadClass(csv, results);
  const gradebook = gradebookOf(roster, markedResults, choices);
  return { ...gradebook, csv: gradebook.bytes.toString() };
}

describe('Canvas', () => {
  const CANVAS = `Student,ID,SIS User ID,SIS Login ID,Section,Notes,Raft quiz (1),Lab 2: Raft (2),KV Raft (3),Current Score
,,,,,,,Manual Posting,,
    Points Possible,,,,,,5.00,20.00,100.00,(read only)
"Zed, Zoe",104,u4,s4,A,x,5,3.00,,50
"One, Al",101,u1,s1,A,x,5,EX,,50
"Two, Bo",102,u2,s2,A,x,5,12.00,,50
"Three, Cy",103,u3,s3,A,x,5,,,50
"Student, Test",199,,f00,A,,,,,
`;
  const results = [
    resultOf('s4', '+++-'),
    resultOf('s4', '++++', 'kv-raft'),
    resultOf('s1', '++++'),
    absentResult('s2'),
    resultOf('s3', '++-?'),
  ];

  test('one row for each student, scaled marks, and no other assignment', async () => {
    const { csv, remarks } = await buildGradebook(CANVAS, results);
    expect(csv).toBe(`Student,ID,SIS User ID,SIS Login ID,Section,Lab 2: Raft (2),KV Raft (3)
    Points Possible,,,,,20,100
"Zed, Zoe",104,u4,s4,A,15,100
"One, Al",101,u1,s1,A,EX,
"Two, Bo",102,u2,s2,A,12.00,
"Three, Cy",103,u3,s3,A,,
`);
    expect(remarks).toEqual([
      'raft: marks for 1 of 4 in the column "Lab 2: Raft (2)", scaled from 100 points to 20',
      'replaces other marks: s4 (3.00 → 15)',
      'keeps what Canvas has: s1 (EX), s2 (12.00)',
      'kv-raft: marks for 1 of 4 in the column "KV Raft (3)"',
    ]);
  });

  const canvasCsvWith = (headers: string, cells: string) =>
    `Student;ID;SIS Login ID;Section;${headers}\nOne, Al;101;s1;A;${cells}\n`;
  test.each([
    ['the only assignment, if it is empty', 'Lab 1 (7)', '', 'Lab 1 (7)'],
    ['not the only assignment, if it has marks', 'Essay (7)', '4', 'raft'],
    ['not one that only mentions the lab', 'Raft quiz (7);KV Raft (8)', ';', 'raft'],
  ])('the column is %s', async (_, headers, cells, header) => {
    const { csv } = await buildGradebook(canvasCsvWith(headers, cells), [resultOf('s1', '++++')]);
    expect(csv.split('\n')[0]).toBe(`Student,ID,SIS Login ID,Section,${header}`);
  });

  test('of two columns that fit, the user chooses', async () => {
    const csv = canvasCsvWith('Lab 2: Raft (7);Lab 3: Raft (8)', ';');
    const gradedResults = [resultOf('s1', '++++')];
    await expect(buildGradebook(csv, gradedResults)).rejects.toThrow(
      'several columns could be that of raft',
    );
    const { roster } = await loadClass(csv, gradedResults);
    const header = findMarkColumn(roster, 'lab 3 raft');
    expect((await buildGradebook(csv, gradedResults, [{ header }])).csv).toContain(
      'Section,Lab 3: Raft (8)\n',
    );
    expect(() => findMarkColumn(roster, 'ID')).toThrow('--column "ID" names no column for marks');
  });

  test('with its columns in another order', async () => {
    const csv =
      'raft (7),Section,SIS Login ID,ID,Student\n20,,,,Points\u00a0Possible\n,A,s1,101,Al One\n';
    expect((await buildGradebook(csv, [resultOf('s1', '++--')])).csv).toBe(
      'Student,ID,SIS Login ID,Section,raft (7)\n    Points Possible,,,,20\nAl One,101,s1,A,10\n',
    );
  });

  test('says so if it cannot know the points of the assignment', async () => {
    const { remarks } = await buildGradebook(canvasCsvWith('raft (7)', ''), [
      resultOf('s1', '++++'),
    ]);
    expect(remarks).toContain('The roster gives no maximum there, so the marks are out of 100.');
  });

  test('with the names in two columns', async () => {
    const csv = 'LastName,FirstName,ID,SIS Login ID,Section,raft (7)\nOne,=Al,101,s1,A,\n';
    expect((await buildGradebook(csv, [resultOf('s1', '++--')])).csv).toBe(
      "LastName,FirstName,ID,SIS Login ID,Section,raft (7)\n    Points Possible,,,,,\nOne,'=Al,101,s1,A,50\n",
    );
  });
});

describe('Moodle', () => {
  const worksheet = (
    grade: string,
    maximum = '10.00',
  ) => `Identifier,Full name,Email address,Grade,Maximum Grade,Last modified (submission),Last modified (grade),Feedback comments
Participant 7,Al One,a@x.example,${grade},${maximum},"Thursday, 3 December 2026, 9:00 AM",-,- see me
Participant 8,Bo Two,b@x.example,,${maximum},-,-,
`;
  const results = [resultOf('a@x.example', '+++-'), absentResult('b@x.example')];

  test('the worksheet as it came, with the mark after lateness', async () => {
    expect((await buildGradebook(worksheet(''), results)).csv).toBe(
      worksheet('6').replace(
        'see me',
        'see me [Grader: raft 60/100. 2 days late: 20 % off the 75 points earned.]',
      ),
    );
  });
  test('a worksheet with our comment from an earlier upload has one of them', async () => {
    const { csv } = await buildGradebook(
      worksheet('1').replace('see me', 'see me [Grader: raft 10/100.]'),
      results,
    );
    expect(csv).toMatch(/,- see me \[Grader: raft 60\/100[^[]*\n/);
  });
  test('in French', async () => {
    const csv = (note: string) =>
      `Identifiant,Adresse de courriel,Note,Note maximale,Dernière modification (note)\nParticipant7,a@x.example,${note},"20,00",-\n`;
    expect((await buildGradebook(csv(''), results)).csv).toBe(`\ufeff${csv('15')}`);
  });
  test('two labs are added up only on request', async () => {
    const twoLabResults = [...results, resultOf('a@x.example', '++++', 'paxos')];
    await expect(buildGradebook(worksheet(''), twoLabResults)).rejects.toThrow(
      '2 labs were graded: raft, paxos',
    );
    expect(
      (await buildGradebook(worksheet(''), twoLabResults, [{ header: 'Grade' }])).csv,
    ).toContain('a@x.example,7,10.00');
  });
  test('a scale of words takes no points', async () => {
    await expect(buildGradebook(worksheet('', 'Pass Fail'), results)).rejects.toThrow(
      'line 2: the maximum of "Grade" is "Pass Fail"',
    );
  });
});

test.each([
  ['Gradescope, one assignment', 'SID,Email,Total Score,Max Points\ns1,a@x.example,%,50.0\n', '25'],
  ['Gradescope, the course', 'SID,Email,Raft,Raft - Max Points\ns1,a@x.example,%,8.0\n', '4'],
  [
    'the grades of GitHub Classroom',
    'github_username,student_repository_name,points_awarded,points_available\ns1,r,%,0\n',
    '50',
  ],
  [
    'the gradebook of Moodle',
    'ID number,Email address,Assignment: Raft (Real)\ns1,a@x.example,%\n',
    '50',
  ],
])('%s', async (_, csv, mark) => {
  expect((await buildGradebook(csv.replace('%', '0'), [resultOf('s1', '++--')])).csv).toBe(
    csv.replace('%', mark),
  );
});

test('any other roster gets a column for each lab', async () => {
  const results = [
    resultOf('b', '++--'),
    resultOf('b', '+---', 'paxos'),
    absentResult('b'),
    absentResult('a'),
  ];
  expect((await buildGradebook('student,2\nb,x\na,y\n', results)).csv).toBe(
    'student,2,raft,paxos\nb,x,50,25\na,y,,\n',
  );
});

test('a maximum is read in every notation, or not at all', () => {
  const cells = ['100', '7,5', '10.00000', '1,000.00', '1.000,50', '2.0E+01', '1,000', 'ten'];
  expect(cells.map(parsePoints)).toEqual([100, 7.5, 10, 1000, 1000.5, 20, undefined, undefined]);
});

test('the page of a class: names, the marks that count, the spread and the common failures', async () => {
  const csv =
    'student,name,submitted_at\ns10,,2026-12-03T12:00Z\ns2,,\ns3,<b>Al,\ns4,Bo Two,\ns5,Cy,\n';
  const results = [
    resultOf('s10', '++++'),
    resultOf('s2', '+-+-'),
    resultOf('s3', '+++-'),
    absentResult('s4'),
    resultOf('s5', '++?+'),
  ];
  const { markedResults } = await loadClass(csv, results);
  const page = classPage({ out: 'my grades', markedResults, command: 'lab' });
  const text = page
    .slice(page.indexOf('<main>'))
    .replace(/<[^>]+>/g, ' ')
    .replace(/\s+/g, ' ');
  expect(text).toContain(
    'Bo Two: nothing was handed in Cy : A3 could not be decided, through no fault of the student',
  );
  expect(text).toContain('marks 3 mean 68.3 median 75 lowest 50 highest 80');
  expect(text).toMatch(/most students fail A4 scenario 4 2 of 4 .* A2 scenario 2 1 of 4/);
  expect(text).toContain('most students break One &lt;leader&gt; 2 of 4');
  expect(text).toContain(
    'lab replay raft A4 --seed 7 --submission &quot;my grades/graded-files/raft/s3/raft&quot;',
  );
  expect(text).toMatch(
    /&lt;b&gt;Al s3 75\/100 .* s2 50\/100 .* s10 80\/100 100 2 days late: 20 % off/,
  );
  expect(text).not.toContain('100/100');
});
