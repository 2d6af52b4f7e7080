/** The tutorial of docs/authors/first-lab.md, in a copy of the repository and beside it. */
import { cpSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { ROOT } from '../../grader/os/root.ts';
import { openRepository } from '../../scripts/repository.ts';
import { DEEP, LONG, lab, run, temporaryFolder, withEdit } from './shell.ts';

const repoCopy = temporaryFolder();
const workspace = temporaryFolder();
const tutorialFolder = temporaryFolder();
const runLabInCopy = (args: string) => lab(args, { root: repoCopy(), cwd: repoCopy() });

describe('a new lab in the course', DEEP, () => {
  beforeAll(async () => {
    for (const file of openRepository().files) cpSync(join(ROOT, file), join(repoCopy(), file));
    symlinkSync(join(ROOT, 'node_modules'), join(repoCopy(), 'node_modules'));
    await runLabInCopy('new two-phase');
  });

  test('is listed and ready at once', async () => {
    expect(await runLabInCopy('list')).toContain('two-phase');
    expect(await runLabInCopy('check two-phase --seeds 5')).toContain('Ready for students.');
  });

  test('passes the formatter, the linter, the compiler and the rules of the layout', async () => {
    await run('npx', ['biome', 'ci', 'labs/two-phase', 'solutions/two-phase', 'tests/contract'], {
      cwd: repoCopy(),
    });
    await run('node', ['node_modules/typescript/bin/tsc', '--noEmit'], { cwd: repoCopy() });
    await run('npx', ['vitest', 'run', 'tests/repo/layout', '-t', 'two-phase'], {
      cwd: repoCopy(),
    });
  });
});

describe('a lab of one’s own', LONG, () => {
  const check = (options: string, exitCode = 0) =>
    lab(`check two-phase ${options}`, { cwd: workspace(), exitCode });
  const fileOf = (name: string) => join(workspace(), name);
  const solution = () => fileOf('solutions/two-phase/two-phase.ts');
  const definition = () => fileOf('labs/two-phase/lab.ts');

  beforeAll(async () => {
    // Without this, the checkout that runs the test would be the workspace.
    writeFileSync(fileOf('package.json'), '{"name": "faultlab"}');
    await lab('new two-phase', { cwd: workspace() });
  });

  test('takes the commands of the tutorial as typed, and exports without its hidden part', async () => {
    const cwd = tutorialFolder();
    writeFileSync(join(cwd, 'package.json'), '{"name": "faultlab"}');
    const page = readFileSync(join(ROOT, 'docs/authors/first-lab.md'), 'utf8');
    const [tutorial = ''] = page.split('## A lab of the course');
    const outputs: string[] = [];
    for (const [, args = '', comment] of tutorial.matchAll(/^npx lab ([^#\n]+?) +# (.*)/gm))
      outputs.push(await lab(args, { cwd, exitCode: comment?.includes('fails') ? 1 : 0 }));
    expect(outputs.join()).toMatch(/Ready for students[\s\S]*100\/100/);
    const exported = readdirSync(join(cwd, 'students/labs/two-phase'));
    expect(exported).toContain('lab.ts');
    expect(exported).not.toContain('hidden.ts');
  });

  test(
    'gets the generated blocks of its handout, with the line ends that it has',
    DEEP,
    async () => {
      const handout = fileOf('labs/two-phase/README.md');
      const read = () => readFileSync(handout, 'utf8');
      const extraBlock = '\n<!-- generated: first failure -->\n<!-- end -->\n';
      writeFileSync(handout, (read() + extraBlock).replaceAll('\n', '\r\n'));
      expect(await check('--seeds 2')).toContain('written into the handout: parts, first failure');
      const mistakes = readFileSync(fileOf('labs/two-phase/mistakes.md'), 'utf8');
      expect(mistakes).toContain('- **A1** The oracle reads');
      expect(read()).toContain('$ npx lab test two-phase A1\r\n✗ A1');
      await withEdit(definition(), { find: "hours: '1'", replace: "hours: '7'" }, async () => {
        expect(await check('--seeds 2', 1)).toContain('out of date: "parts"');
        await check('--seeds 2 --update');
      });
      expect(read()).toContain('In all: 7 hours');
      expect(read()).not.toMatch(/[^\r]\n/);
    },
  );

  test('hears of each thing that is missing', DEEP, async () => {
    const [mutants, variants] = ['mutants', 'variants'].map(
      (name) => `solutions/two-phase/${name}.ts`,
    );
    const defects = [
      ['they sum to 99', 'labs/two-phase/lab.ts', 'points: 50', 'points: 49'],
      ['no section "### Ask the oracle"', 'labs/two-phase/README.md', '### Ask the', '### Ask an'],
      ['too-patient survives A2', mutants, 'timeoutMs: 60_000', 'timeoutMs: 900'],
      ['eager fails A2', variants, 'timeoutMs: 200', 'timeoutMs: 9000'],
    ];
    const withDefects = ([defect, ...rest]: typeof defects): Promise<string> => {
      if (defect === undefined) return check('--seeds 200', 1);
      const [, file = '', find = '', replace = ''] = defect;
      return withEdit(fileOf(file), { find, replace }, () => withDefects(rest));
    };
    writeFileSync(fileOf('labs/two-phase/hints.md'), '## A9\n\n### 1\n\nWhy?\n');
    const output = await withDefects(defects);
    rmSync(fileOf('labs/two-phase/hints.md'));
    expect(output).toContain('a section for A9');
    for (const [message] of defects) expect(output).toContain(message);
  });

  test('hears of a solution that fails, and of points for nothing', DEEP, async () => {
    const emptyRunEdit = { find: 'run: askAllWorkers', replace: 'run() {}' };
    const noFsyncEdit = { find: 'await disk.fsync(FILE);', replace: '' };
    const output = await withEdit(definition(), emptyRunEdit, () =>
      withEdit(solution(), noFsyncEdit, () => check('--seeds 2', 1)),
    );
    expect(output).toMatch(/B1 failed with seed \d/);
    expect(output).toContain('A1 passes: points for nothing');
    expect(output).toMatch(/✗ a program that does no work[\s\S]*never answers passes A1/);
  });

  test('that does not build stops the grading of no other lab', async () => {
    const cwd = workspace();
    cpSync(join(ROOT, 'solutions/payments/payments.ts'), fileOf('class/ada/payments.ts'));
    await withEdit(definition(), { find: 'hours:', replace: 'hours: (' }, async () => {
      expect(await lab('grade class/ada --seeds 1', { cwd })).toContain('100/100');
      await lab('batch class --lab payments --seeds 1', { cwd });
      expect(await lab('grade solutions/two-phase', { cwd, exitCode: 2 })).toContain('lab.ts');
    });
  });

  test.each([
    ['solutions/two-phase', '--seeds 1', '✗ the solution passes'],
    ['solutions/two-phase', '--matrix', 'does not build'],
    ['labs/two-phase/skeleton', '--seeds 1', '✗ the skeleton fails'],
  ])('hears that %s does not build, with %s', async (folder, options, message) => {
    const edit = { find: 'export ', replace: "import 'node:fs';\nexport " };
    const output = await withEdit(fileOf(`${folder}/two-phase.ts`), edit, () => check(options, 1));
    expect(output).toContain(message);
    expect(output).toContain('node:fs');
  });

  test('--soundness finds a demand that a correct program does not meet', DEEP, async () => {
    const edit = { find: 'runUntilIdle(2000)', replace: 'runUntilIdle(1)' };
    const checks = fileOf('labs/two-phase/checks/timestamps.ts');
    expect(await withEdit(checks, edit, () => check('--soundness --seeds 3', 1))).toContain(
      'eager fails A1 with 3/3 seeds (1 2 3), answers',
    );
  });

  test('needs a planted bug only for a scenario with faults', DEEP, async () => {
    const mutants = fileOf('solutions/two-phase/mutants.ts');
    const edit = { find: ']);', replace: '].slice(0, 0));' };
    const output = await withEdit(mutants, edit, () => check('--seeds 2', 1));
    expect(output.match(/\w+(?= \([^)]+\)\s+finds\s+no\s+planted)/g)).toEqual(['A2', 'B1']);
  });

  test(
    'shares a given file with its skeleton and solution, which need no copy of it',
    DEEP,
    async () => {
      writeFileSync(fileOf('labs/two-phase/contract.ts'), 'export const FIRST = 1;\n');
      const given = { find: 'hours:', replace: "given: ['contract.ts'], hours:" };
      const use = { find: '\nclass', replace: "\nexport { FIRST } from './contract.ts';\nclass" };
      const skeleton = fileOf('labs/two-phase/skeleton/two-phase.ts');
      const output = await withEdit(definition(), given, () =>
        withEdit(skeleton, use, () => withEdit(solution(), use, () => check('--seeds 2 --update'))),
      );
      expect(output).toContain('✓ the types are right');
    },
  );

  test('--mutate lists survivors until they are explained', DEEP, async () => {
    const survivors = fileOf('solutions/two-phase/survivors.txt');
    const mutate = (exitCode: number, options = '') =>
      check(`--mutate --first-seeds 1${options}`, exitCode);
    const find = 'this.#context = context;';
    const withCode = <T>(code: string, action: () => Promise<T>) =>
      withEdit(solution(), { find, replace: `${find}\n${code}` }, action);
    // One mutant loops forever, one runs out of memory, and one is in unreachable code.
    const code = `let isReady = false;
    while (!isReady) isReady = true;
    if (context.id === 'unheard of') Array.from({ length: 99 }, () => new Uint8Array(1e8).fill(2));
    if (context.id === 'nobody') context.log(context.id.slice(1));`;
    await withCode(code, async () => {
      const output = await mutate(1);
      expect(output).toContain('which no run reaches');
      expect(output).not.toMatch(/'unheard of' -> true|undecided/);
      const entries = output.split('\n').filter((line) => line.startsWith('  '));
      writeFileSync(survivors, ['The store works all the same.', ...entries].join('\n'));
      expect(await mutate(0, ' --skip-killed')).toMatch(/killed last time, \d+ explained/);
    });
    expect(await mutate(1)).toMatch(/survivors.txt:\d+: stale, there is no such mutant/);
    const failureOutput = await withCode('throw new Error();', () => mutate(1));
    expect(failureOutput).toContain('reference does not pass unmutated: A1 with seed 1');
    writeFileSync(survivors, 'A reason alone.');
    expect(await mutate(2)).toContain('survivors.txt:1: this reason has no indented survivor');
  });
});
