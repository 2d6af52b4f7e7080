/** Questions that count, from the sheets to the marks. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { quizKeySchema } from '../../grader/course/quiz.ts';
import { writeAtomically } from '../../grader/os/files.ts';
import { solutionFolder } from '../../grader/os/paths.ts';
import { DEEP, LONG, lab, temporaryFolder } from './shell.ts';

const folder = temporaryFolder();
const read = (name: string) => readFileSync(join(folder(), name), 'utf8');
const write = (name: string, text: string) => writeAtomically(join(folder(), name), text);
const run = (args: string, exitCode = 0) => lab(args, { cwd: folder(), exitCode });

const questionsOf = (student: string) =>
  quizKeySchema.parse(JSON.parse(read(`quizzes/pay/key/${student}/questions.json`))).questions;
const BATCH = 'batch roster.csv --assignment pay --seeds 1';

describe('a quiz', LONG, () => {
  test('gives students with the same code other runs, and names no seed or answer to them', async () => {
    write('package.json', '{"name": "faultlab"}');
    write('course.yml', 'assignments: [{ name: pay, lab: payments, points: 40, questions: 10 }]');
    write('secret', 'a secret of more than sixteen bytes');
    write('roster.csv', 'student\nada\nbob\n');
    const solution = readFileSync(join(solutionFolder('payments'), 'payments.ts'), 'utf8');
    for (const name of ['ada', 'bob'])
      write(`download/${name}/work/payments/payments.ts`, solution);
    const source = 'roster.csv --assignment pay --submissions download';
    expect(await run(`quiz ${source} --secret-file secret --count 2`)).toContain(`batch ${source}`);
    expect(questionsOf('ada')[0]?.seed).not.toBe(questionsOf('bob')[0]?.seed);
    for (const { seed, fact, eventFile } of questionsOf('ada')) {
      const handedOut = ['sheet.html', eventFile].map((name) =>
        read(`quizzes/pay/sheets/ada/${name}`),
      );
      expect(handedOut.join()).not.toContain(String(seed));
      expect(handedOut.join()).not.toContain(fact);
      expect(read('quizzes/pay/key.html')).toContain(String(seed));
    }
  });

  test('is left out of the marks until it has answers, and the report says so', async () => {
    expect(await run(BATCH)).toContain('has no answers yet');
    expect(read('grades/pay/grades.csv')).toMatch(/^ada,.*,40,40,.*leaves out the 10 points/m);
  });

  test('counts once the answers are entered', async () => {
    const [first] = questionsOf('ada');
    write('quizzes/pay/answers.csv', `student;q1;q2\nada;${first?.answers[0]};no idea\n`);
    expect(await run(BATCH)).toContain('no answers: bob');
    expect(read('grades/pay/grades.csv')).toMatch(/^ada,.*,45,50,/m);
    expect(read('grades/pay/grades.csv')).toMatch(/^bob,.*,40,50,/m);
    const output = await run('grade download/ada --assignment pay --student ada --seeds 1', 1);
    expect(output).toContain('45/50');
  });
});

test('a sheet on the long runs of an outage fits the memory of a worker', DEEP, async () => {
  write('package.json', '{"name": "faultlab"}');
  write('course.yml', 'assignments: [{ name: outage, lab: facebook-2010, questions: 4 }]');
  write('secret', 'a secret of more than sixteen bytes');
  for (const name of ['config.ts', 'trigger.ts']) {
    const text = readFileSync(join(solutionFolder('facebook-2010'), name), 'utf8');
    write(`class/ada/work/facebook-2010/${name}`, text);
  }
  expect(await run('quiz class --assignment outage --secret-file secret')).toContain('4 questions');
});
