/** Exit codes, output, environment and deadlines of the programs that the harness runs. */
import { tmpdir } from 'node:os';
import { expect, test } from 'vitest';
import { runCommand, runUtilitySync } from './exec.ts';

const shell = (script: string, withinMs = 60_000) =>
  runCommand({ file: 'sh', args: ['-c', script] }, { cwd: tmpdir(), withinMs, env: { A: 'a' } });

test('a failure is an exit code, and the output keeps its final newline', async () => {
  expect(await shell('echo no >&2; exit 3')).toEqual({ exitCode: 3, output: 'no\n' });
  expect(await shell('kill -TERM $$')).toEqual({ exitCode: 128, output: '\n(SIGTERM)' });
});

test("the grader's environment is not inherited", async () => {
  expect(process.env.VITEST).toBeDefined();
  expect((await shell('echo "$A,$LC_ALL,$VITEST"')).output).toBe('a,C,\n');
});

test('the deadline holds even if a child keeps the pipes open', async () => {
  const startMs = performance.now();
  expect(await shell('sleep 20 & wait', 200)).toEqual({
    exitCode: 124,
    output: '\n(stopped after 0.2 s)',
  });
  expect(performance.now() - startMs).toBeLessThan(15_000);
});

test('a program that does not exist is an error', async () => {
  const missing = { file: '/no/such/program', args: [] };
  await expect(runCommand(missing, { cwd: tmpdir(), withinMs: 1000 })).rejects.toThrow('ENOENT');
  expect(runUtilitySync(missing.file, []).error).toContain('ENOENT');
  expect(runUtilitySync('true', []).error).toBeUndefined();
});
