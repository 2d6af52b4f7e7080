/** A class solves one lab in three languages, in an exported course, and one batch grades it. */
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { fileNameIn, referenceFolder } from '../../grader/lab/language.ts';
import { LANGUAGE_NAMES } from '../../grader/lab/language-names.ts';
import { ROOT } from '../../grader/os/root.ts';
import { describeWithGo } from '../../grader/testing/go.ts';
import { lab, temporaryFolder } from './shell.ts';

const folder = temporaryFolder();
const inCourse = (...names: string[]) => join(folder(), 'course', ...names);
const runLab = (args: string, exitCode = 0) =>
  lab(args, { cwd: inCourse(), root: inCourse(), exitCode });
const handIn = (student: string) =>
  cpSync(inCourse('work'), inCourse('class', student), { recursive: true });

describeWithGo('a class in three languages', () => {
  test('is graded by one batch, whatever tools have left in a folder', async () => {
    await lab('export course --for-grading --labs payments', { cwd: folder() });
    expect(JSON.parse(readFileSync(inCourse('package.json'), 'utf8')).dependencies).toHaveProperty(
      'pyodide',
    );
    symlinkSync(join(ROOT, 'node_modules'), inCourse('node_modules'), 'junction');
    await runLab('start payments --language python');
    expect(await runLab('step payments')).toMatch(/milliseconds\. For Python: .*read python/);
    handIn('idle');
    for (const language of LANGUAGE_NAMES) {
      await runLab(`reset payments --language ${language} --yes`);
      const entry = fileNameIn(language, 'payments.ts');
      cpSync(join(referenceFolder('payments', language), entry), inCourse('work/payments', entry));
      handIn(language);
    }
    mkdirSync(inCourse('class/python/payments/__pycache__'));
    writeFileSync(inCourse('class/python/payments/__pycache__/payments.pyc'), '\0');
    writeFileSync(inCourse('class/python/payments/ledger.py'), 'the grader uses its own copy');
    await runLab('batch class --seeds 2');
    const results = readFileSync(inCourse('grades/results.jsonl'), 'utf8').trim().split('\n');
    const marks = results.map((line) => JSON.parse(line)).map((r) => [r.student, r.report?.earned]);
    expect(Object.fromEntries(marks)).toEqual({ typescript: 100, go: 100, python: 100, idle: 0 });
  });

  test('is exported for comparison one language at a time, without the given files', async () => {
    expect(await runLab('batch class --export-for dolos')).toContain('payments-python: 2 sub');
    const code = readFileSync(inCourse('grades/dolos/payments-python/files/python.py'), 'utf8');
    expect(code.match(/^# \S+\.py$/gm)).toEqual(['# payments.py']);
  });

  test('is held to the languages that course.yml names', async () => {
    const course = 'languages: [go]\nassignments: [{ name: first, lab: payments }]\n';
    writeFileSync(inCourse('course.yml'), course);
    const refusal = 'your course takes payments in Go, not in Python';
    expect(await runLab('grade class/python', 1)).toContain(`✗ ${refusal}`);
    expect(await runLab('test payments', 2)).toContain(refusal);
  });
});
