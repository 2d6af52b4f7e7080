/**
 * Tests a student's first 15 minutes: the demo, `lab`, and the first lab, following its handout.
 */
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { labFolder, solutionFolder } from '../../grader/os/paths.ts';
import { embeddedDataOf } from '../../grader/viewer/shared/build-page.ts';
import { LONG, lab as runLab, temporaryFolder } from './shell.ts';

const folder = temporaryFolder();
const workPath = (name: string) => join(folder(), 'work', name);

function lab(args: string, exitCode = 0): Promise<string> {
  // The manifest makes the folder a workspace of its own.
  writeFileSync(join(folder(), 'package.json'), '{"name": "faultlab"}');
  const output = runLab(args, { cwd: folder(), exitCode, env: { NO_COLOR: '1' } });
  return output.then((text) => text.replaceAll(/^lab: \d+\/\d+ runs.*\n/gm, ''));
}

function edit(file: string, find: string | RegExp, replace: string): void {
  const text = readFileSync(workPath(file), 'utf8');
  expect(text).toMatch(find);
  writeFileSync(workPath(file), text.replace(find, replace));
}

function expectToFitScreen(output: string, rows: number): void {
  const lines = output.split('\n');
  expect(lines.length, output).toBeLessThanOrEqual(rows);
  // The handout of a lab outside the workspace has a long path.
  expect(lines.filter((line) => line.length > 80 && !line.includes('README'))).toEqual([]);
}

const handout = readFileSync(join(labFolder('payments'), 'README.md'), 'utf8');
const CALL = "await shop.call(BANK, 'charge', payment);";

// Order matters: each test depends on the state that the previous one leaves.
describe('a newcomer', LONG, () => {
  test('sees a double charge and its cure in the demo', async () => {
    const output = await lab('demo');
    expectToFitScreen(output, 48);
    const [buggyOutput = '', fixedOutput = ''] = output.split('with the reference solution');
    expect(buggyOutput.match(/b1 charges Ada/g)).toHaveLength(2);
    expect(fixedOutput.match(/b1 charges Ada/g)).toHaveLength(1);
    expect(fixedOutput).toContain('lab start payments');
  });

  test('is sent to the first lab, and can follow a track', async () => {
    const homeOutput = await lab('home');
    expectToFitScreen(homeOutput, 24);
    expect(homeOutput).toContain('lab start payments');
    expect(await lab('track weeknd', 2)).toContain('did you mean weekend?');
    expect(await lab('track verify')).toContain('lab start tla-lock');
    expect(await lab('track 6.5840')).toContain('lab start payments');
  });

  test('gets the first scenario green with the line from the handout', async () => {
    await lab('start payments');
    const [firstStep = ''] = handout.split('### Retry');
    expect(await lab('test A1', 1)).toContain("payments.ts:4: pay is still the skeleton's");
    expect(firstStep).toContain(CALL);
    edit('payments/payments.ts', /\/\/ TODO\(A1\).*\n.*/, CALL);
    const output = await lab('test', 1);
    expectToFitScreen(output, 24);
    expect(output).toMatch(/^✗ A2.*\n {2}Broken rule(.*\n)+Part A 20\/100 · Step 2 of \d.*\n?$/);
    expect(output.match(/Broken rule/g)).toHaveLength(1);
  });

  test('replays, views and asks about the last failure without naming it', async () => {
    expect(await lab('replay', 1)).toContain("charge Ada's $42 is lost");
    edit('payments/payments.ts', CALL, `for (;;) try { return ${CALL} } catch {}`);
    expect(await lab('test A3', 1)).toContain('in the ledger twice');
    await lab('view --no-open', 1);
    const viewed = (name: string) => readFileSync(join(folder(), '.lab', 'view', name), 'utf8');
    expect(JSON.stringify(embeddedDataOf(viewed('payments-A3-1.html')))).not.toContain('for (;;)');
    expect(viewed('payments-A3-1.code.js')).toContain('for (;;)');
    expect(await lab('hint')).toMatch(/charge is still the skeleton's[\s\S]*Hint 1 of 3/);
  });

  test('passes in one line, sees figures, and is sent along the track', async () => {
    cpSync(join(solutionFolder('payments'), 'payments.ts'), workPath('payments/payments.ts'));
    expect(await lab('test --seed 7')).toMatch(/points are not saved.*\n\nNext: .*test payments/);
    const output = await lab('test');
    expect(output).toMatch(/^✓ Part A .*100\/100\n\nFigures to beat/);
    expect(output).toMatch(/Messages for each payment +2 +2\n/);
    expect(output).toContain('lab start mapreduce');
    expect(await lab('replay', 2)).toContain('no scenario of payments failed');
  });

  test('writes a scenario, and is shown the line of a mistake in it', async () => {
    const file = 'payments/my.scenarios.ts';
    await lab('start payments --scenarios');
    expect(await lab('test M')).toContain('✓ M1');
    edit(file, 'charges.length, 1', 'charges.length, 2');
    expect(await lab('test M1', 1)).toMatch(/my\.scenarios\.ts:\d+:\d+: Expected values/);
    expect(await lab('replay', 1)).toContain('b1  pause');
    edit(file, 'run(cluster) {', 'async run(cluster) {');
    expect(await lab('test M1', 1)).toMatch(/run\s+must\s+not\s+be\s+async/);
    edit(file, 'nodes:', 'nods:');
    expect(await lab('test', 2)).toMatch(/scenario 1: .*"nods"/);
    edit(file, 'export default', 'export default {');
    expect(await lab('test', 2)).toMatch(/my\.scenarios\.ts:\d+:\d+: /);
    // A course never runs the file.
    expect(await lab('grade work/payments --seeds 1')).toContain('100/100');
  });

  test('adds a fault to a scenario of the lab, and hears of a mistake in a callback', async () => {
    const file = 'payments/my.scenarios.ts';
    const run = "run: (cluster) => cluster.after(500, () => cluster.crash('b1'))";
    writeFileSync(workPath(file), `export default [{ title: 'no bank', basedOn: 'A2', ${run} }];`);
    expect(await lab('test M1', 1)).toContain('Once the faults are over, pay resolves');
    edit(file, "'b1'", "'b7'");
    expect(await lab('test M1', 1)).toMatch(
      /Your scenario runs to its end\n.*my\.scenarios\.ts:1:/,
    );
    edit(file, "'A2'", "'A9'");
    expect(await lab('test M1', 2)).toMatch(/scenario 1, basedOn: .*"A5"/);
  });

  test('is sent to the stub that ran, not to the file that is done', async () => {
    await lab('start kv-server');
    cpSync(join(solutionFolder('kv-server'), 'server.ts'), workPath('kv-server/server.ts'));
    expect(await lab('test A1', 1)).toMatch(/Not written +client\.ts:\d+: Client\.put is still/);
  });
});
