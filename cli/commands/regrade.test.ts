/** A regrade runs only the scenarios that have changed, and gives what a first grading would. */
import { cpSync, globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { readResults } from '../../grader/course/results.ts';
import { solutionFolder } from '../../grader/os/paths.ts';
import { LONG, lab, temporaryFolder } from '../../tests/e2e/shell.ts';

/** Each test goes on from the grades that the one before has left. */
function courseOf(assignment: string) {
  const root = temporaryFolder();
  const path = (name: string) => join(root(), name);
  const read = (name: string) => readFileSync(path(name), 'utf8');
  const write = (name: string, text: string) => {
    mkdirSync(dirname(path(name)), { recursive: true });
    writeFileSync(path(name), text);
  };
  const edit = (name: string, find: string | RegExp, replace: string) => {
    expect(read(name)).toMatch(find);
    write(name, read(name).replace(find, replace));
  };
  const run = (args: string) => lab(args, { cwd: root() });
  /** Returns the counts of the summary, which has none if nothing was kept. */
  const batch = async (options = '') => {
    const output = await run(`batch class --seeds 2 --isolation home ${options}`.trim());
    return /Scenarios +(\d+) run, (\d+) unchanged/.exec(output)?.slice(1).map(Number);
  };
  const outcomeIn = (out: string) => ({
    results: readResults(path(`${out}/${assignment}/results.jsonl`)),
    reports: globSync(`${out}/${assignment}/students/*/*.json`, { cwd: root() }).sort().map(read),
    tables: ['grades.csv', 'scenarios.csv'].map((name) => read(`${out}/${assignment}/${name}`)),
  });
  const regrade = async () => {
    const counts = await batch();
    rmSync(path('fresh'), { recursive: true, force: true });
    await batch('--out fresh');
    expect(outcomeIn('grades')).toEqual(outcomeIn('fresh'));
    return counts;
  };
  return { path, write, edit, run, batch, regrade };
}

describe('a regrade of a lab of one’s own', LONG, () => {
  const { path, write, edit, run, batch, regrade } = courseOf('one');

  test('keeps nothing at first, and everything the second time', async () => {
    write('package.json', '{ "name": "faultlab" }');
    await run('new mine');
    write('course.yml', 'assignments:\n  - { name: one, lab: mine, points: 50 }\n');
    cpSync(path('solutions/mine/mine.ts'), path('class/ada/mine.ts'));
    // The skeleton earns nothing in part A, so its part B is blocked.
    cpSync(path('labs/mine/skeleton/mine.ts'), path('class/bob/mine.ts'));
    expect(await batch()).toBeUndefined();
    expect(await batch()).toEqual([0, 5]);
  });

  test('runs nothing for other points', async () => {
    edit('course.yml', 'points: 50', 'points: 70');
    edit('labs/mine/hidden.ts', 'points: 20', 'points: 10');
    expect(await regrade()).toEqual([0, 5]);
  });

  test('runs a mended scenario, and the part that it no longer blocks', async () => {
    edit('labs/mine/lab.ts', 'run: askAllWorkers', 'run() {}');
    expect(await regrade()).toEqual([3, 3]);
  });

  test('runs nothing for a waiver, which blocks that part again', async () => {
    edit('course.yml', /$/, 'labs:\n  mine:\n    waive: [A1]\n');
    expect(await regrade()).toEqual([0, 3]);
  });

  test('runs a scenario that was undecided', async () => {
    edit('grades/one/results.jsonl', /("id":"B1",[^}]*"verdict":)"passed"/g, '$1"undecided"');
    expect(await regrade()).toEqual([1, 2]);
  });

  test('runs everything of a student whose files have changed, or whom --redo names', async () => {
    edit('class/ada/mine.ts', /$/, '// Handed in again.\n');
    expect(await batch()).toEqual([2, 1]);
    edit('course.yml', 'points: 70', 'points: 80');
    expect(await batch('--redo student=ada')).toEqual([2, 1]);
  });

  test('takes no results from a submission', async () => {
    cpSync(path('class/ada'), path('class/cy'), { recursive: true });
    edit('fresh/one/results.jsonl', '"student":"ada"', '"student":"cy"');
    for (const name of ['grades', '.lab'])
      cpSync(path('fresh'), path(`class/cy/${name}`), { recursive: true });
    expect(await batch()).toEqual([2, 3]);
    rmSync(path('class/cy'), { recursive: true });
  });

  test.for([
    ['a rule', 'labs/mine/checks/timestamps.ts', 'No two calls', 'No calls'],
    ['the skeleton', 'labs/mine/skeleton/mine.ts', 'return 1', 'return 2'],
  ] as const)('runs everything after an edit of %s', async ([, file, find, replace]) => {
    edit(file, find, replace);
    expect(await batch()).toBeUndefined();
  });

  test('runs the scenarios that a new order of steps puts under a rule', async () => {
    const lab = 'labs/mine/lab.ts';
    edit('labs/mine/checks/timestamps.ts', 'unique: {', "unique: { since: 'A1', monitor() {},");
    edit(
      lab,
      "scenarios: ['A1', 'A2'] }",
      "scenarios: ['A1'] }, { title: 'B', scenarios: ['A2'] }",
    );
    await batch();
    edit(lab, /\['A1'\](.*)\['A2'\]/s, "['A2']$1['A1']");
    expect(await batch()).toEqual([2, 1]);
  });

  test.for(['--seeds 3', '--seeds 3 --isolation course'])(
    'runs everything with %s',
    async (options) => expect(await batch(options)).toBeUndefined(),
  );
});

describe('a regrade of a shipped lab', LONG, () => {
  const { path, write, edit, batch, regrade } = courseOf('pay');

  test('runs only the first hidden scenario that the course adds', async () => {
    write('package.json', '{ "name": "faultlab" }');
    write('course.yml', 'assignments:\n  - { name: pay, lab: payments }\n');
    cpSync(join(solutionFolder('payments'), 'payments.ts'), path('class/ada/payments.ts'));
    await batch();
    write('course/helpers/wait.ts', 'export const WAIT_MS = 100;');
    write(
      'course/hidden.ts',
      `import lab from 'faultlab/labs/payments/lab.ts';
import { WAIT_MS } from './helpers/wait.ts';
export default [
  { ...lab.parts[0].scenarios[0], id: 'A50', points: 5, run: (cluster) => cluster.run(WAIT_MS) },
];`,
    );
    edit('course.yml', /$/, 'labs:\n  payments:\n    hidden: course/hidden.ts\n');
    expect((await regrade())?.[0]).toBe(1);
  });

  test('runs that scenario after an edit of its helper in another folder', async () => {
    edit('course/helpers/wait.ts', '100', '200');
    expect((await regrade())?.[0]).toBe(1);
  });

  test('names the error of a scenario that throws, and does not ask for another try', async () => {
    edit('course/hidden.ts', 'cluster.run(WAIT_MS)', 'cluster.nothing.here');
    const output = await lab('batch class --seeds 2', { cwd: path(''), exitCode: 3 });
    expect(output).toMatch(/ada: A50: the grader failed: TypeError/);
    expect(output).toContain('do: mend the scenario');
  });
});
