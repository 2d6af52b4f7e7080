/** With `--json`, standard output holds only the report, and warnings still reach the student. */
import { appendFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { ROOT } from '../../grader/os/root.ts';
import { LONG, lab, temporaryFolder } from './shell.ts';

const workspace = temporaryFolder();

test('lab test --json warns of an import that grading leaves out', LONG, async () => {
  const cwd = workspace();
  // Without this, the checkout that runs the test would be the workspace.
  writeFileSync(join(cwd, 'package.json'), '{"name": "faultlab"}');
  await lab('start payments', { cwd });
  const folder = join(cwd, 'work', 'payments');
  writeFileSync(join(folder, 'util.mjs'), 'export const x = 1;');
  appendFileSync(join(folder, 'payments.ts'), "export * from './util.mjs';\n");
  const args = [join(ROOT, 'bin', 'lab.mjs'), 'test', 'payments', 'A1', '--json'];
  const { stdout, stderr } = await execa(process.execPath, args, { cwd, reject: false });
  expect(JSON.parse(stdout)).toMatchObject({ verdict: 'failed', problems: [] });
  expect(stderr).toContain('util.mjs: Rename it to end in .ts');
});
