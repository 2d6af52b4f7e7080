/** When `lab hint` gives leads, and when it does not. */
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { writeAtomically } from '../../grader/os/files.ts';
import { solutionFolder } from '../../grader/os/paths.ts';
import { LONG, lab, temporaryFolder } from './shell.ts';

const root = temporaryFolder();
const run = (args: string, exitCode = 0) => lab(args, { cwd: root(), exitCode });
const write = (name: string, text: string) => writeAtomically(join(root(), name), text);

describe('a payment that is not retried', LONG, () => {
  beforeAll(async () => {
    const solution = readFileSync(join(solutionFolder('payments'), 'payments.ts'), 'utf8');
    write('package.json', '{"name": "faultlab"}');
    await run('start payments');
    const source = solution.replace('if (!(error instanceof RpcError)) throw', 'throw');
    write('work/payments/payments.ts', source);
    expect(await run('test payments', 1)).not.toContain('Leads');
  }, LONG.timeout);

  test('has leads as its last hint, and they name the line', async () => {
    const hints = [await run('hint')];
    while (hints.at(-1)?.includes('Next hint')) hints.push(await run('hint'));
    expect(hints.findIndex((hint) => hint.includes('Leads'))).toBe(hints.length - 1);
    expect(hints.at(-1)).toMatch(/payments\.ts:\d+ +throw error;\n.*\n.*runs, and 0 of \d+ passed/);
    expect(await run('hint --leads')).toBe(hints.at(-1));
  });

  test.each([
    ['DRILL.md', 'Find the bug.', 'drills and exams have no leads'],
    [
      'course.yml',
      'leads: false\nassignments: [{ name: first, lab: payments }]',
      'your course has switched the leads off',
    ],
  ])('has none beside %s', async (name, text, reason) => {
    write(name, text);
    onTestFinished(() => rmSync(join(root(), name)));
    expect(await run('hint')).not.toMatch(/Leads|Next hint/);
    expect(await run('hint --leads', 2)).toContain(reason);
  });
});
