/** The term of docs/instructors/a-term.md, from an installed package. Each test goes on from the last. */
import { appendFileSync, cpSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'csv-parse/sync';
import { unzipSync } from 'fflate';
import { beforeAll, describe, expect, test } from 'vitest';
import { ROOT } from '../../grader/os/root.ts';
import { filesBelow, writeFile } from './parrot.ts';
import { DEEP, LONG, lab, run, temporaryFolder } from './shell.ts';

const SECRET = '0123456789abcdef-the-secret-of-the-course';
const HIDDEN_TITLE = 'five power failures';

const tempFolder = temporaryFolder();
const path = (name: string) => join(tempFolder(), name);
const read = (name: string) => readFileSync(path(name), 'utf8');
const edit = (name: string, find: string | RegExp, replacement: string) => {
  expect(read(name)).toMatch(find);
  writeFile(path(name), read(name).replace(find, replacement));
};

const PACKAGE = 'course/node_modules/faultlab';
const instructor = (args: string, exitCode = 0) =>
  lab(args, { cwd: path('course'), root: path(PACKAGE), exitCode });
const student = (args: string, exitCode = 0) =>
  lab(args, { cwd: path('students'), root: path('students'), exitCode });

async function install(): Promise<void> {
  const output = await run('npm', ['pack', '--silent', '--pack-destination', path('')], {
    cwd: ROOT,
  });
  writeFile(path('course/package.json'), '{}');
  const tarball = path(output.trim().split('\n').at(-1) ?? '');
  await run('npm', ['install', '--prefer-offline', '--no-audit', tarball], { cwd: path('course') });
}

async function gradeRaftA(): Promise<Record<string, number>> {
  await instructor('batch roster.csv --submissions download --assignment raft-a');
  const rows: Record<string, string>[] = parse(read('course/grades/raft-a/grades.csv'), {
    columns: true,
    bom: true,
  });
  return Object.fromEntries(rows.map((row) => [row.student, Number(row.final)]));
}

describe('a term', LONG, () => {
  beforeAll(async () => {
    await install();
    cpSync(path(`${PACKAGE}/docs/templates/course.yml`), path('course/course.yml'));
    cpSync(path(`${PACKAGE}/docs/templates/raft-hidden.ts`), path('course/course/raft-hidden.ts'));
    writeFile(path('course/secret'), SECRET);
    const seeds = await instructor('seed-set --secret-file secret --name term --count 2');
    writeFile(path('course/seeds.json'), /^\{.*/m.exec(seeds)?.[0] ?? '');
    appendFileSync(
      path('course/course.yml'),
      `seedSet: seeds.json
labs:
  raft:
    hidden: course/raft-hidden.ts
    paragraphs:
      Part C: Start early.
    waive: []\n`,
    );
  }, LONG.timeout);

  test('a part can be dropped only with the work that needs it', async () => {
    edit('course/course.yml', /^.*raft-reads.*\n/m, '');
    expect(await instructor('list', 2)).toMatch(/course.yml:\d+: shards-a needs part E of raft/);
    edit('course/course.yml', /^.*name: shards-.*\n/gm, '');
    expect(await instructor('list')).toMatch(/raft-d +raft D +0\/30 +Fri 19 Mar 2027, 23:59 EDT/);
  });

  test('the hidden scenario is graded with the helpers of raft', async () => {
    const output = await instructor(
      'grade node_modules/faultlab/solutions/raft --assignment raft-c --seeds 1',
    );
    expect(output).toMatch(
      /✓ C50 committed commands survive five power failures[\s\S]*Total +50\/50/,
    );
  });

  test('an open scenario must not give the hidden one away', async () => {
    writeFile(path('course/course/raft.ts'), "import './raft-hidden.ts';\nexport default [];");
    appendFileSync(path('course/course.yml'), '    scenarios: course/raft.ts\n');
    expect(await instructor('export ../students --labs raft', 2)).toMatch(
      /course.yml:\d+: students would get course\/raft-hidden.ts/,
    );
    writeFile(
      path('course/course/raft.ts'),
      `import { workloadOf } from 'faultlab/labs/raft/checks/workload.ts';
      const run = (cluster) => void workloadOf(cluster).awaitLeader();
      export default [{ id: 'A50', title: 'seven nodes elect a leader', points: 5, nodes: 7, run }];`,
    );
  });

  test('students get their deadlines and paragraphs, and nothing hidden', async () => {
    await instructor('export ../students --labs raft');
    const [seed] = JSON.parse(read('course/seeds.json')).seeds;
    const secrets = new RegExp(`${HIDDEN_TITLE}|${SECRET}|\\b${seed}\\b`);
    expect(
      filesBelow(path('students')).filter((name) => secrets.test(read(`students/${name}`))),
    ).toEqual([]);
    expect(read('students/course.yml')).not.toMatch(/seed|hidden:/);
    const handout = read('students/labs/raft/README.md');
    expect(handout).toContain(
      '| `raft-c` | C: Persistence | 50, of which 5 are hidden | Fri 12 Mar',
    );
    expect(handout).toContain('## Part C: Persistence\n\nStart early.');
    expect(handout).toMatch(/## Part E: .*\n\n\*\*This is not part of your course/);
  });

  test('a student tests one assignment', async () => {
    symlinkSync(join(ROOT, 'node_modules'), path('students/node_modules'));
    await student('start raft-a');
    cpSync(join(ROOT, 'solutions/raft/raft.ts'), path('students/work/raft/raft.ts'));
    expect(await student('test raft-a')).toContain('test raft-b');
    expect(await student('list')).toMatch(
      /✓ raft-a +raft A +40\/40 [\s\S]* raft-c +raft C +0\/45 \+5/,
    );
    expect(await student('test raft E', 2)).toContain('part E of raft is not part of your course');
  });

  test('late work loses points, until an extension is granted', async () => {
    cpSync(path('students/work'), path('course/download/ada/work'), { recursive: true });
    // Bob's own course.yml decides nothing. His leader sends too many heartbeats.
    cpSync(path('students/work'), path('course/download/bob/work'), { recursive: true });
    writeFile(path('course/download/bob/course.yml'), `${read('students/course.yml')}\nwaive: A14`);
    edit('course/download/bob/work/raft/raft.ts', /HEARTBEAT_MS = \d+/, 'HEARTBEAT_MS = 10');
    writeFile(
      path('course/roster.csv'),
      'student,submitted_at\nada,2027-03-03 12:00\nbob,2027-02-26 12:00\n',
    );
    expect(await instructor('batch roster.csv --assignment raft-a', 2)).toContain(
      'depend on mapreduce, kv-server',
    );
    for (const name of ['mapreduce', 'kv-server'])
      edit('course/course.yml', `name: ${name},`, '$& late: { days: 0 },');
    // Three of Ada's five days are free.
    expect(await gradeRaftA()).toEqual({ ada: 32, bob: 38.4 });
    writeFile(path('course/extensions.csv'), 'student,assignment,days\nada,raft-a,2\n');
    expect(await gradeRaftA()).toEqual({ ada: 40, bob: 38.4 });
  });

  test('a waiver regrades the class', async () => {
    edit('course/course.yml', 'waive: []', 'waive: [A14]');
    expect(await gradeRaftA()).toEqual({ ada: 40, bob: 40 });
  });

  test('an update keeps the course’s changes and the student’s work', async () => {
    edit(`${PACKAGE}/labs/raft/README.md`, '## When it passes', '## When all of it passes');
    await instructor('export ../students --update --labs kv-raft');
    expect(read('students/labs/raft/README.md')).toMatch(
      /Your course waives A14[\s\S]*Start early[\s\S]*When all of it passes/,
    );
    expect(await student('list')).toMatch(/✓ raft-a +raft A +40\/40 [\s\S]* kv-raft-a/);
  });

  test('an autograder has the hidden scenario and the seeds, but not their secret', async () => {
    await instructor('pack gradescope raft-c');
    const files = Object.entries(unzipSync(readFileSync(path('course/raft-c-gradescope.zip'))));
    const namesWith = (text: string) =>
      files.flatMap(([name, bytes]) => (Buffer.from(bytes).includes(text) ? name : []));
    expect(namesWith(HIDDEN_TITLE)).toEqual(['faultlab/course/raft-hidden.ts']);
    expect(namesWith('--assignment\nraft-c\n')).toEqual(['options']);
    expect(namesWith(read('course/seeds.json'))).toEqual(['seeds.json']);
    expect(namesWith(SECRET)).toEqual([]);
  });

  test('an exam gives points for the repair only', DEEP, async () => {
    for (const folder of ['uploads', 'repairs'])
      cpSync(join(ROOT, 'solutions/raft/raft.ts'), path(`course/${folder}/ada/work/raft/raft.ts`));
    writeFile(path('course/sitting.csv'), 'student\nada\n');
    await instructor(
      'exam sitting.csv --submissions uploads --lab raft --part A --secret-file secret',
    );
    const pointsFor = async (repairs: string) => {
      await instructor(`batch sitting.csv --submissions ${repairs} --exam exam`);
      return JSON.parse(read('course/exam/grades/students/ada/raft.json')).earned;
    };
    expect(await pointsFor('exam/copies')).toBe(0);
    expect(await pointsFor('repairs')).toBeGreaterThan(0);
  });
});
