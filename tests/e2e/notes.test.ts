/** A bug in `payments` becomes a note, as a learner sees it in a terminal. */
import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { solutionFolder } from '../../grader/os/paths.ts';
import { LONG, lab, temporaryFolder } from './shell.ts';

const [root, clone] = [temporaryFolder(), temporaryFolder()];
const run = (args: string, exitCode = 0, cwd = root()) => lab(args, { cwd, exitCode });
const read = (path: string) => readFileSync(join(root(), path), 'utf8');
const write = (path: string, text: string) => writeFileSync(join(root(), path), text);

const SOLUTION = readFileSync(join(solutionFolder('payments'), 'payments.ts'), 'utf8');
const RETRY_CHECK = /if \(ledger.entries.*/;
const [PROGRAM, NOTE] = ['work/payments/payments.ts', 'notes/payments-a3.md'];

// Order matters: each test depends on the state that the previous one leaves.
describe('a note', LONG, () => {
  test('is offered once, above the next failure and on the same screen', async () => {
    write('package.json', '{"name": "faultlab"}');
    await run('start payments');
    write(PROGRAM, SOLUTION.replace(RETRY_CHECK, ''));
    for (let i = 0; i < 3; i++) await run('test payments A3', 1);
    expect(await run('explain A3 --write', 2)).toContain('A3 has not passed since it failed');
    const inMemory = 'if (seen.has(payment.key)) return;\n  seen.add(payment.key);';
    write(PROGRAM, `const seen = new Set();\n${SOLUTION.replace(RETRY_CHECK, inMemory)}`);
    const lines = (await run('test payments', 1)).split('\n').filter((line) => !/^lab:/.test(line));
    expect(lines[0]).toMatch(/^A3 passes after 3 failed tests\. Write it down: .* --write$/);
    expect(lines.length).toBeLessThanOrEqual(23);
    write(PROGRAM, SOLUTION);
    expect(await run('test payments')).not.toContain('Write it down');
  });

  test('begins with the rule, both runs and the change, whatever the code is now', async () => {
    write(PROGRAM, 'export class {');
    expect(await run('explain --write')).toMatch(/new +notes\/payments-a3\.md.*also +A4/s);
    expect(read(NOTE)).toMatch(/charged at most once.*failing\.svg.*mended\.svg.*\n\+ +if \(seen/s);
    const [failing, mended] = ['failing', 'mended'].map((name) => `notes/payments-a3/${name}`);
    expect(read(`${failing}.svg`).match(/takes the money/g)).toHaveLength(2);
    expect(read(`${mended}.svg`).match(/charges Ada/g)).toHaveLength(1);
    expect(read(`${failing}.json`) + read(`${mended}.json`)).not.toContain('ledger.append');
    expect(await run('explain --write')).toContain(`${NOTE}: a draft`);
  });

  test('is checked and played in a clone that has nothing else', async () => {
    const text = read(NOTE).replace('[…]', '#15 set off #19, and #19 happened before #10.');
    write(NOTE, text.replaceAll('[…]', 'Words.'));
    for (const name of ['notes', 'package.json'])
      cpSync(join(root(), name), join(clone(), name), { recursive: true });
    const output = await run('explain payments --write', 1, clone());
    expect(output).toMatch(/1 fact to correct.*no, #19 happened after #10.*✓ .*#15 set off #19/s);
    await run('view notes/payments-a3/failing.json --out run.html', 0, clone());
    expect(readFileSync(join(clone(), 'run.html'), 'utf8')).toContain('<title>A3 a lost reply');
  });

  test('has required forms and a rubric beside it only where a course asks for them', async () => {
    write(PROGRAM, SOLUTION);
    rmSync(join(root(), 'notes'), { recursive: true });
    write('course.yml', 'writeUps: true\nassignments: [{ name: one, lab: payments }]\n');
    expect(await run('explain payments --write', 1)).toContain('missing: 2 like "#12 happened');
    expect(read('work/payments/explain.md')).toContain('## For whoever reads this');
    expect(await run('test payments')).toContain('missing: 2 like');
    rmSync(join(root(), 'course.yml'));
    expect(await run('test payments')).toMatch(/^(?!.*missing).*Account of A1/s);
  });
});
