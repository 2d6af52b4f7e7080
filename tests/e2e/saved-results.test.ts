/** What the commands say of saved results, once the code or the lab has changed. */
import { appendFileSync, cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { writeAtomically } from '../../grader/os/files.ts';
import { labFolder, solutionFolder } from '../../grader/os/paths.ts';
import { LONG, lab, temporaryFolder } from './shell.ts';

const SOLUTION = readFileSync(join(solutionFolder('payments'), 'payments.ts'), 'utf8');
const WITHOUT_KEY_CHECK = SOLUTION.replace(/if \(ledger\.entries\.some.*/, '');

function workspace() {
  const folder = temporaryFolder();
  const path = (name: string) => join(folder(), name);
  beforeAll(() => {
    writeFileSync(path('package.json'), '{"name": "faultlab"}');
    cpSync(join(labFolder('payments'), 'skeleton'), path('work/payments'), { recursive: true });
  });
  return {
    path,
    write: (name: string, text: string) => writeAtomically(path(name), text),
    run: async (args: string, exitCode = 0) =>
      (await lab(args, { cwd: folder(), exitCode })).replace(/\s+/g, ' '),
  };
}

describe('points and failures', LONG, () => {
  const { path, write, run } = workspace();
  const READERS = ['status --markdown', 'status', 'list'];

  test('are those of the present code after its test', async () => {
    write('work/payments/payments.ts', SOLUTION);
    await run('test payments');
    expect(await run('status --markdown')).toMatch(/\| 100\/100 \| \w/);
  });

  test('are not retested after an edit, and earn no tick', async () => {
    write('work/payments/payments.ts', WITHOUT_KEY_CHECK);
    for (const args of READERS) {
      const output = await run(args);
      expect(output).toMatch(/best 100\/100( points)?, not retested/);
      expect(output).not.toContain('✓');
    }
    expect(await run('status')).toContain('Next: lab test payments');
  });

  test('fall with a test that fails', async () => {
    await run('test payments', 1);
    for (const args of READERS) expect(await run(args)).toMatch(/ 40\/100( points)?, best 100/);
    expect(await run('status')).toMatch(/Last failure: A3 .* Next: lab test payments/);
  });

  test('keep a drill from code that has changed and still fails', async () => {
    appendFileSync(path('work/payments/payments.ts'), '// a comment\n');
    expect(await run('drill payments', 1)).toContain('yours fails A3');
  });

  test('are not held against a repair', async () => {
    write('work/payments/payments.ts', SOLUTION);
    expect(await run('status')).toContain('Last failure, not retested: A3');
    expect(await run('hint')).toContain('your present code is not retested');
    expect(await run('drill payments')).toContain('a copy of your solution with one bug');
  });
});

describe('a saved failure that cannot be run', LONG, () => {
  const { write, run } = workspace();
  const save = (changes: object) => {
    const failure = {
      version: 2,
      lab: 'payments',
      scenario: 'A3',
      seed: 7,
      ruleId: 'at-most-once',
      rule: 'The old words of the rule',
      plan: [{ atMs: 800, do: 'crash', node: 'b1' }],
      ...changes,
    };
    const file = `.lab/failures/${failure.lab}-${failure.scenario}.json`;
    write(file, JSON.stringify(failure));
    return file;
  };

  test.each([
    ['its scenario is gone', { scenario: 'A99' }, 'A99 has been removed from payments'],
    ['a step is unknown', { plan: [{ atMs: 0, do: 'melt' }] }, 'there is no step "melt"'],
    ['a node is unknown', { plan: [{ atMs: 0, do: 'crash', node: 'x9' }] }, 'no node "x9"'],
  ])('shows what it holds, and who checks its rule, if %s', async (_, changes, reason) => {
    const file = save(changes);
    for (const command of ['replay', 'view']) {
      const output = await run(`${command} ${file}`, 3);
      expect(output).toContain(reason);
      expect(output).toMatch(/The old words of the rule \[at-most-once\] Seed 7 Plan 0\.\d+ s /);
      expect(output).toMatch(/Checked now in A3, .* lab test payments A3/);
    }
  });

  test('is found by the id of its scenario, too', async () => {
    save({ scenario: 'A99' });
    expect(await run('replay payments A99', 3)).toContain('0.800 s crash node="b1"');
    expect(await run('hint payments A99', 2)).toContain('Checked now in A3');
  });

  test('is no matter of the contract if a deleted scenario of the student threw', async () => {
    const output = await run(`replay ${save({ scenario: 'M1', ruleId: 'own-scenario' })}`, 3);
    expect(output).toContain('M1 is no longer in my.scenarios.ts');
    expect(output).not.toContain('contract');
  });

  test('opens if its whole lab is gone', async () => {
    expect(await run(`replay ${save({ lab: 'gone' })}`, 3)).toMatch(/no lab gone.* Seed 7/);
  });
});
