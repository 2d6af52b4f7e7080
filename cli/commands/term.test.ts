/** A term with `lab batch`: assignments of course.yml, repositories, late days, regrades, feedback. */
import { execFileSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { parse } from 'csv-parse/sync';
import { unzipSync } from 'fflate';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { labFolder, solutionFolder } from '../../grader/os/paths.ts';
import { LONG, lab } from '../../tests/e2e/shell.ts';

let root: string;
beforeEach(() => {
  root = realpathSync(mkdtempSync(join(tmpdir(), 'term-')));
});
afterEach(() => rmSync(root, { recursive: true, force: true }));

type Files = Readonly<Record<string, string>>;

function write(files: Files, folder = ''): void {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, folder, name)), { recursive: true });
    writeFileSync(join(root, folder, name), text);
  }
}
const read = (name: string) => readFileSync(join(root, name), 'utf8');
const table = (name: string): Record<string, string>[] =>
  parse(read(name), { columns: true, bom: true });
const column = (name: string, header: string) => table(name).map((row) => row[header]);
const run = (args: string, exitCode = 0) => lab(args, { cwd: root, exitCode });

const SOLVED = readFileSync(join(solutionFolder('payments'), 'payments.ts'), 'utf8');
const UNSOLVED = readFileSync(join(labFolder('payments'), 'skeleton', 'payments.ts'), 'utf8');
const BROKEN = 'export {';

const courseWith = (
  late: string,
  firstDue = '2020-03-01 23:59',
  secondDue = '2020-04-01 23:59',
) => ({
  'package.json': '{ "name": "faultlab" }',
  'course.yml': `timezone: America/New_York
late: { ${late} }
assignments:
  - { name: one, lab: payments, points: 40, due: ${firstDue} }
  - { name: two, lab: payments, points: 60, due: ${secondDue} }
`,
});

/** Commits versions of payments.ts at times in New York, and returns a function that runs git. */
function repository(login: string, versions: Files) {
  const folder = `download/ds-labs-${login}`;
  const git = (args: string[], date = '') =>
    execFileSync('git', ['-c', 'user.name=a', '-c', 'user.email=a@example.com', ...args], {
      cwd: join(root, folder),
      env: {
        PATH: process.env.PATH,
        TZ: 'America/New_York',
        GIT_COMMITTER_DATE: date,
        GIT_AUTHOR_DATE: date,
      },
    });
  write({ 'README.md': '' }, folder);
  git(['init', '--quiet', '--initial-branch=main']);
  for (const [date, code] of Object.entries(versions)) {
    write({ 'work/payments/payments.ts': code }, folder);
    git(['add', '.']);
    git(['commit', '--quiet', '--allow-empty', '--message=work'], `${date}:00`);
  }
  return git;
}

const classroomRoster = (...logins: string[]) => ({
  'roster.csv': [
    'username,first_name,last_name,email,section,github_id,role',
    ...logins.map((login, i) => `${login},A,${login},${login}@example.edu,,${i},student`),
    'prof,The,Teacher,,,100,teacher\n',
  ].join('\n'),
});

const gradeAssignment = (name: string, exitCode = 0) =>
  run(`batch roster.csv --assignment ${name} --seeds 1`, exitCode);

describe('a term in repositories', LONG, () => {
  test('the commit with the best mark counts: before the deadline, or late at its price', async () => {
    write({ ...courseWith('percentPerDay: 10'), ...classroomRoster('ada', 'bob', 'cy', 'di') });
    repository('ada', { '2020-03-01 23:58': SOLVED, '2020-03-02 09:00': BROKEN });
    repository('bob', { '2020-03-01 12:00': BROKEN, '2020-03-03 09:00': SOLVED });
    repository('cy', { '2020-03-09 12:00': SOLVED });
    repository('di', { '2020-03-01 12:00': SOLVED })([
      'tag',
      'submit/2020-03-05T10-00-00Z-a1b2c3d',
    ]);
    const output = await gradeAssignment('one');
    expect(column('grades/one/gradebook.csv', 'one')).toEqual(['40', '32', '20', '40']);
    expect(column('grades/one/grades.csv', 'part_A')).toEqual(['40', '40', '40', '40']);
    expect(output).toMatch(
      /1 pushed later than the date of the commit says:\s+- di: dated Sun 1 Mar 2020, 12:00 EST/,
    );
    expect(output).toMatch(/ada, bob, cy, di: 100 % of a reference solution/);
    expect(read('grades/one/feedback/ds-labs-bob.md')).toMatch(
      /32\/40 points.*> Graded: commit \w{7} of Tue 3 Mar 2020, 09:00 EST.*> 2 days late: 20 % off/s,
    );
    expect(read('download/ds-labs-ada/work/payments/payments.ts')).toBe(BROKEN);

    const log = read('grades/one/results.jsonl');
    expect((await gradeAssignment('one')).match(/as before/g)).toHaveLength(4);
    expect(read('grades/one/results.jsonl')).toBe(log);
  });

  test('an extension gives late days back to a later assignment, without grading that again', async () => {
    write({
      ...courseWith('days: 3', '2020-03-01 23:59', '2020-03-01 23:59'),
      ...classroomRoster('ada'),
    });
    repository('ada', { '2020-03-03 09:00': SOLVED });
    await gradeAssignment('one');
    expect(await gradeAssignment('two')).toContain('gradebook.csv again, for ada (40 → 36)');
    expect(table('grades/totals.csv')).toMatchObject([
      { one: '36', two: '60', late_days_left: '0' },
    ]);

    write({ 'Extensions.csv': 'Student;Assignment;Days;Until\nADA@example.edu;Two;;2020-03-03\n' });
    await gradeAssignment('two');
    expect(column('grades/one/gradebook.csv', 'one')).toEqual(['40']);
    expect(table('grades/totals.csv')).toMatchObject([{ total: '100', late_days_left: '1' }]);

    rmSync(join(root, 'Extensions.csv'));
    expect(await gradeAssignment('one', 2)).toContain(
      'two were made with extensions.csv, which is missing',
    );
  });

  test('the command stops for an earlier assignment that is missing or out of date', async () => {
    write({ ...courseWith('days: 1'), ...classroomRoster('ada') });
    repository('ada', { '2020-03-09 09:00': SOLVED });
    expect(await gradeAssignment('two', 2)).toContain(
      'depend on one, of which grades has no marks',
    );
    await gradeAssignment('one');
    write({ 'extensions.csv': 'student,assignment,days\nada,one,1\n' });
    expect(await gradeAssignment('two', 2)).toContain(
      'the deadline or the policy has changed for ada',
    );
  });

  test('a regrade with a part of the roster leaves the marks and late days of the rest', async () => {
    write({ ...courseWith('days: 2'), ...classroomRoster('ada', 'bob') });
    repository('ada', { '2020-03-03 09:00': SOLVED });
    repository('bob', { '2020-03-01 09:00': SOLVED });
    await gradeAssignment('one');
    write(classroomRoster('bob'));
    await gradeAssignment('one');
    expect(column('grades/one/gradebook.csv', 'username')).toEqual(['bob']);
    expect(table('grades/totals.csv')[0]).toMatchObject({ one: '40', late_days_used: '2' });
  });

  test('a student is told that work after the last day was not graded', async () => {
    write({ ...courseWith('', '2020-03-01, until: 2020-03-02'), ...classroomRoster('ada') });
    repository('ada', { '2020-02-01 09:00': BROKEN, '2020-03-03 09:00': SOLVED });
    expect(await gradeAssignment('one')).toMatch(/1 handed in after the last day:\s+- ada/);
    expect(read('grades/one/students/ada/payments.html')).toContain('Commits after the last day');
  });

  test('a quiz waits until it is known which commit counts', async () => {
    const course = courseWith('')['course.yml'].replace('points: 40', '$&, questions: 4');
    write({
      ...courseWith(''),
      'course.yml': course,
      ...classroomRoster('ada'),
      secret: 'more than sixteen bytes',
    });
    repository('ada', { '2020-03-01 09:00': SOLVED, '2020-03-02 09:00': BROKEN });
    expect(await run('quiz roster.csv --assignment one --secret-file secret', 2)).toContain(
      'batch roster.csv --assignment one',
    );
  });

  test('--seeds takes fewer of the hidden seeds, and shows no more of a failure', async () => {
    const seeds = '{"version":1,"name":"x","seeds":[71717,5,33]}';
    const course = `${courseWith('')['course.yml']}seedSet: seeds.json`;
    write({
      ...courseWith(''),
      'course.yml': course,
      'seeds.json': seeds,
      ...classroomRoster('ada'),
    });
    repository('ada', { '2020-03-01 09:00': UNSOLVED });
    await gradeAssignment('one');
    expect(read('grades/one/results.jsonl')).toContain('"seedsRun":1,');
    expect(read('grades/one/results.jsonl')).toContain('"seed":71717');
    expect(read('grades/one/students/ada/payments.json')).not.toContain('71717');
  });

  test('shards are merged by the assignment, with the commits that they have chosen', async () => {
    write({ ...courseWith('days: 1'), ...classroomRoster('ada') });
    repository('ada', { '2020-03-03 09:00': SOLVED });
    await run('batch roster.csv --assignment one --seeds 1 --shard 1/1 --out part');
    rmSync(join(root, 'download'), { recursive: true });
    await run('merge part --roster roster.csv --assignment one');
    expect(table('grades/one/grades.csv')).toMatchObject([{ late_days_used: '1', final: '36' }]);
  });

  test('a lab with several deadlines needs the name of the assignment', async () => {
    write({ ...courseWith(''), ...classroomRoster('ada') });
    expect(await run('batch roster.csv --lab payments', 2)).toContain('--assignment two');
  });
});

test(
  'a folder of Faultlab 1.0 keeps its marks and late days until it is graded again',
  LONG,
  async () => {
    const rosterWith = (ada: string, bob: string) => ({
      'roster.csv': `student,submitted_at\nada,${ada}\nbob,${bob}\n`,
    });
    write({
      ...courseWith('days: 3'),
      'download/ada/payments.ts': SOLVED,
      'download/bob/payments.ts': SOLVED,
    });
    cpSync(
      join(import.meta.dirname, '../testdata/version-1/grades-one'),
      join(root, 'grades/one'),
      { recursive: true },
    );
    write(rosterWith('2020-04-04 09:00', '2020-04-04 09:00'));
    await gradeAssignment('two');
    expect(table('grades/totals.csv')).toMatchObject([
      { one: '40', two: '48' },
      { one: '40', two: '54' },
    ]);

    // Bob handed in during the last minute, which used to cost a day.
    write(rosterWith('2020-03-03 09:00', '2020-03-01 23:59:30'));
    await gradeAssignment('one');
    expect(await run('compare grades/one/replaced/1 grades/one', 1)).toMatch(
      /^ada {2}payments {2}40 → 32 /,
    );
    expect(column('grades/totals.csv', 'total')).toEqual(['92', '100']);
  },
);

describe('a term on Moodle', LONG, () => {
  const worksheet = `Identifier,Full name,Email address,Grade,Maximum Grade,Last modified (submission),Last modified (grade),Feedback comments
Participant 7,Al One,a@x.example,,20.00,"Tuesday, 3 March 2020, 9:00 AM",-,
Participant 8,Bo Two,b@x.example,,20.00,"Sunday, 1 March 2020, 9:00 AM",-,Come and see me.
`;
  const uploads = (code: string) => ({
    'download/Al One_7_assignsubmission_file/payments.ts': code,
    'download/Bo Two_8_assignsubmission_file/payments.ts': BROKEN,
  });

  test('a student without a hand-in learns why they are excused, and the marks can be compared', async () => {
    const adjustments = 'student,assignment,mark,reason\nCy Three,one,excused,in hospital\n';
    const roster = `${worksheet}Participant 9,Cy Three,c@x.example,,20.00,-,-,\n`;
    write({
      ...courseWith(''),
      'roster.csv': roster,
      'adjustments.csv': adjustments,
      ...uploads(SOLVED),
    });
    await gradeAssignment('one');
    expect(column('grades/one/gradebook.csv', 'Feedback comments')[2]).toBe(
      '[Grader: Excused: in hospital.]',
    );
    expect(read('grades/one/students/c@x.example/payments.html')).toContain('in hospital');
    expect(await run('compare grades/one grades/one')).toContain('No difference');
  });

  test('a regrade has a new time only where it changes a mark, and keeps edits', async () => {
    write({ ...courseWith(''), 'roster.csv': worksheet, ...uploads(SOLVED) });
    await gradeAssignment('one');
    expect(table('grades/one/gradebook.csv')).toMatchObject([
      {
        Grade: '16',
        'Last modified (grade)': '-',
        'Feedback comments': expect.stringContaining('32/40. 2 days late'),
      },
      { Grade: '0', 'Feedback comments': 'Come and see me. [Grader: payments 0/40.]' },
    ]);
    const page = 'grades/one/students/a@x.example/payments.html';
    write({
      [page]: read(page).replace('</main>', '<p>Well done.</p>\n</main>'),
      'grades/one/gradebook.csv': read('grades/one/gradebook.csv').replace(
        'b@x.example,0',
        'b@x.example,5',
      ),
      'extensions.csv': 'student,assignment,days\nAl One,one,2\n',
    });
    const start = Date.now() - 1000;
    for (const _ of ['regrade', 'repeat']) await gradeAssignment('one');
    const [al, bo] = table('grades/one/gradebook.csv');
    expect([al?.Grade, bo?.Grade, bo?.['Last modified (grade)']]).toEqual(['20', '5', '-']);
    expect(Date.parse(al?.['Last modified (grade)'] ?? '')).toBeGreaterThan(start);
    expect(read(page)).toMatch(/40\/40 points.*Well done/s);
    expect(existsSync(join(root, 'grades/one/replaced/2'))).toBe(false);
    const files = unzipSync(readFileSync(join(root, 'grades/one/feedback.zip')));
    expect(
      Buffer.from(files['Participant_7_assignsubmission_file_/payments.html'] ?? []).toString(),
    ).toBe(read(page));
  });
});

describe('lab grade --only-due', LONG, () => {
  const gradePush = (exitCode: number) =>
    run('grade . --only-due --seeds 1 --report json', exitCode);

  test('a push is red only for work that is due', async () => {
    write(courseWith('', '2999-01-01', '2999-02-01'));
    await gradePush(0);
    write({ 'work/payments/payments.ts': UNSOLVED });
    expect(await gradePush(0)).toContain('Not yet due: one, two');
    write(courseWith('', '2020-01-01', '2999-02-01'));
    expect(await gradePush(1)).toContain('Due, and not passed: one');
    rmSync(join(root, 'work'), { recursive: true });
    expect(await gradePush(0)).toContain('Due, and not in this repository: one');
  });

  test('without deadlines, a push is green until a lab is begun', async () => {
    write({ 'package.json': '{ "name": "faultlab" }' });
    await gradePush(0);
    write({ 'work/payments/payments.ts': UNSOLVED });
    await gradePush(1);
  });
});

test('lab grade replaces its report, but not one that has been edited', LONG, async () => {
  write({ 'ada/payments.ts': BROKEN });
  for (const _ of ['first', 'again']) await run('grade ada --lab payments --report markdown', 1);
  const edited = `${read('report.md')}Come and see me.\n`;
  write({ 'report.md': edited });
  expect(await run('grade ada --lab payments --report markdown', 2)).toContain('has been edited');
  expect(read('report.md')).toBe(edited);
});
