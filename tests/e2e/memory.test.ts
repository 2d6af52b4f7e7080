/** `lab test` repeats no run of unchanged code, and marks do not depend on what it remembers. */
import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { openMemory } from '../../cli/workspace/memory.ts';
import { scenariosOf } from '../../grader/lab/lab.ts';
import { loadLab } from '../../grader/lab/load.ts';
import { labFolder, solutionFolder } from '../../grader/os/paths.ts';
import { LONG, lab, temporaryFolder } from './shell.ts';

const SOLUTION = readFileSync(join(solutionFolder('payments'), 'payments.ts'), 'utf8');
const THROWING = SOLUTION.replace(/if \(ledger\.entries\.some.*/, "throw new Error('no');");
const NOTICE = 'Not run again';
/** With these permissions, a command fails if it starts a process or a thread. */
const ALONE = { NODE_OPTIONS: '--permission --allow-fs-read=* --allow-fs-write=* --no-warnings' };

describe('the memory of runs', LONG, () => {
  const folder = temporaryFolder();
  const work = () => join(folder(), 'work', 'payments');
  const save = (text: string) => writeFileSync(join(work(), 'payments.ts'), text);
  const run = (args: string, exitCode = 0, env = {}) => lab(args, { cwd: folder(), exitCode, env });
  beforeAll(() => {
    writeFileSync(join(folder(), 'package.json'), '{"name": "faultlab"}');
    cpSync(join(labFolder('payments'), 'skeleton'), work(), { recursive: true });
  });

  test.each([
    ['passing', SOLUTION, 0],
    ['failing', THROWING, 1],
  ])('gives the same report of %s work without a worker or a compiler', async (_, text, code) => {
    save(text);
    const reportOf = async (env = {}) =>
      JSON.parse((await run('test payments --json', code, env)).replaceAll(/^lab: .*/gm, ''));
    const report = await reportOf();
    expect(await reportOf(ALONE)).toEqual(report);
  });

  test('shows the line of a failure after a comment has moved it', async () => {
    const lineOf = async (text: string) => {
      save(text);
      return Number(/payments\.ts:(\d+)/.exec(await run('test payments', 1))?.[1]);
    };
    const line = await lineOf(THROWING);
    expect(await lineOf(`// One more line.\n${THROWING}`)).toBe(line + 1);
  });

  test('keeps the passes when a comment is edited, and says so', async () => {
    save(`// One more line.\n${SOLUTION}`);
    expect(await run('test payments')).toMatch(NOTICE);
  });

  test('has no run of an own scenario, which can read anything', async () => {
    save(SOLUTION);
    const file = join(work(), 'my.scenarios.ts');
    const data = join(folder(), 'data.txt');
    const check = `assert.equal(fs.readFileSync(${JSON.stringify(data)}, 'utf8'), 'right')`;
    const imports = "import assert from 'node:assert';\nimport fs from 'node:fs';";
    writeFileSync(file, `${imports}\nexport default [{ title: 'reads', run: () => ${check} }];`);
    for (const text of ['right', 'wrong', 'right']) {
      writeFileSync(data, text);
      expect(await run('test payments M1', text === 'right' ? 0 : 1)).not.toContain(NOTICE);
    }
    rmSync(file);
  });

  test('that is forged deceives only the student', async () => {
    save(`${THROWING}\nexport const isForged = true;\n`);
    const memory = await openMemory(folder(), 'payments', { submission: work() });
    const passed = { verdict: 'passed', traceHash: '', virtualMs: 0, events: 0 };
    for (const { id } of scenariosOf(await loadLab('payments')))
      for (let seed = 1; seed <= 1000; seed++)
        memory?.ofSources.set(`${id} ${seed}`, { ...passed, seed });
    expect(await run('test payments')).toContain('100/100');
    expect(await run('grade work/payments --lab payments --seeds 2', 1)).not.toContain('100/100');
    expect(await run('publish', 2)).toContain('passes no scenario');
  });
});
