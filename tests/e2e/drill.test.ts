/** A learner's drill and a class's exam, on the smallest lab that has enough code for a bug. */
import { appendFileSync, cpSync, globSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { writeAtomically } from '../../grader/os/files.ts';
import { labFolder, solutionFolder } from '../../grader/os/paths.ts';
import { LONG, lab, temporaryFolder } from './shell.ts';

const SOLUTION = readFileSync(join(solutionFolder('payments'), 'payments.ts'), 'utf8');
const SKELETON = join(labFolder('payments'), 'skeleton');

const filesIn = (folder: string) =>
  globSync(['**', '.lab/**'], { cwd: folder })
    .filter((name) => statSync(join(folder, name)).isFile())
    .toSorted();

function workspace() {
  const folder = temporaryFolder();
  const path = (name: string) => join(folder(), name);
  beforeAll(() => writeFileSync(path('package.json'), '{"name": "faultlab"}'));
  return {
    path,
    read: (name: string) => readFileSync(path(name), 'utf8'),
    write: (name: string, text: string) => writeAtomically(path(name), text),
    run: (args: string, exitCode = 0, cwd = '.') => lab(args, { cwd: path(cwd), exitCode }),
  };
}

describe('a drill', LONG, () => {
  const { path, read, write, run } = workspace();

  test('needs a solution that passes', async () => {
    cpSync(SKELETON, path('work/payments'), { recursive: true });
    expect(await run('drill payments', 1)).toContain(
      'needs a solution that passes, and yours fails A1',
    );
  });

  test('is a copy of the program alone, whose files have one time', async () => {
    write('work/payments/payments.ts', SOLUTION);
    write('work/payments/payments.old.ts', SOLUTION);
    expect(await run('drill payments')).toContain('cd drills/payments && lab test payments');
    const files = filesIn(path('drills/payments'));
    expect(files.filter((name) => name.includes('payments.'))).toEqual([
      'work/payments/payments.ts',
    ]);
    const times = files.map((name) => statSync(path(`drills/payments/${name}`)).mtimeMs);
    expect(new Set(times).size).toBe(1);
    expect(read('work/payments/payments.ts')).toBe(SOLUTION);
  });

  test('fails in its folder, and keeps that out of the learner’s progress', async () => {
    const output = await run('test', 1, 'drills/payments/work');
    expect(output).toContain('Broken rule');
    expect(output).not.toContain('type errors');
    expect(filesIn(path('.')).filter((name) => name.startsWith('.lab/failures'))).toEqual([]);
  });

  test('is not taken for a second submission', async () => {
    expect(await run('grade . --seeds 1')).toContain('100/100');
  });

  test('is revealed until it is repaired', async () => {
    expect(await run('drill --reveal', 0, 'drills/payments')).toMatch(
      /payments\.ts, from line \d+/,
    );
    write('drills/payments/work/payments/payments.ts', SOLUTION);
    expect(await run('drill payments --reveal')).toContain('the bug is repaired');
  });

  test('becomes a note in the learner’s own workspace', async () => {
    expect(await run('test', 0, 'drills/payments')).toContain('The drill is solved. Write it down');
    await run('explain --write', 0, 'drills/payments');
    const [note = ''] = filesIn(path('.')).filter((name) => /^notes\/.*\.md$/.test(name));
    expect(readFileSync(path(note), 'utf8')).toMatch(/kind: drill.*failing\.svg.*```diff/s);
  });
});

describe('an exam', LONG, () => {
  const { path, read, write, run } = workspace();
  const MAKE = 'exam roster.csv --lab payments --secret-file secret';
  const program = (folder: string, student: string) =>
    `${folder}/${student}/work/payments/payments.ts`;
  const marks = () => read('exam/grades/grades.csv');

  test('has a copy for each student whose code passes, and says why the others have none', async () => {
    write('secret', 'a secret of more than sixteen bytes');
    write('roster.csv', 'student\nada\nbob\ncy\n');
    for (const student of ['ada', 'bob']) write(program('download', student), SOLUTION);
    cpSync(SKELETON, path('download/cy'), { recursive: true });
    expect(await run(MAKE, 1)).toContain('2 of 3 students have a copy');
    expect(read('exam/key.csv')).toMatch(/^ada,,payments\.ts,\d+,.*,1,/m);
    expect(read('exam/key.csv')).toMatch(/^cy,.*no copy: passes only/m);
    expect(read(program('exam/copies', 'ada'))).not.toBe(SOLUTION);
  });

  test.each([
    'diff payments --solution --yes',
    'diff payments --step --yes',
    'reset payments --after A1 --yes',
    'view payments A1 --solution --code',
  ])('gives no solution to lab %s', async (args) => {
    expect(await run(args, 2, 'exam/copies/ada')).toContain('not available in a drill or an exam');
  });

  test('is not replaced with another secret', async () => {
    write('other', 'another secret of more than sixteen bytes');
    expect(await run(MAKE.replace(/secret$/, 'other'), 2)).toContain('may have been handed out');
  });

  test('gives no mark for the uploads from before it', async () => {
    await run('batch roster.csv --exam exam', 2);
    expect(marks()).toMatch(/^ada,.*upload from before the exam/m);
  });

  test('gives all points for a repair, and none for the copy as it was', async () => {
    cpSync(path('exam/copies'), path('repairs'), { recursive: true });
    write(program('repairs', 'ada'), SOLUTION);
    appendFileSync(path(program('repairs', 'bob')), '// I give up.\n');
    await run('batch roster.csv --submissions repairs --exam exam');
    expect(marks()).toMatch(/^ada,payments,100,100,.*same as the code before the exam/m);
    expect(marks()).toMatch(/^bob,payments,0,100,.*A run that the bug broke does not pass/m);
    expect(read('exam/grades/review.txt')).not.toContain('another program');
  });

  test('lists a repair that is another program', async () => {
    write(program('repairs', 'bob'), "export * from './brought.ts';\n");
    write('repairs/bob/work/payments/brought.ts', SOLUTION);
    const output = await run('batch roster.csv --submissions repairs --exam exam');
    expect(output).toContain('1 with a repair that may be another program');
    expect(read('exam/grades/review.txt')).toMatch(/another program:\n +- bob: It differs/);
  });
});
