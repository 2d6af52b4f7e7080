/** `lab verify` and `lab logs` on a real cluster. Skipped without a local PostgreSQL. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';
import { ROOT } from '../../grader/os/paths.ts';
import { openBackend } from '../../grader/servers/backend.ts';

const backend = await openBackend('postgres', 'local').catch(({ message }: Error) =>
  console.warn(`skipped, no local PostgreSQL: ${message}`),
);
const testOnServers = test.skipIf(!backend);
const LONG_TEST = { tags: ['long'], timeout: 300_000 };

/** Returns a function that runs `lab` in a new workspace. Its clusters end with the test. */
function createWorkspace() {
  const cwd = mkdtempSync(join(tmpdir(), 'faultlab-verify-'));
  writeFileSync(join(cwd, 'package.json'), '{"name": "faultlab"}');
  const runLab = (...args: string[]) =>
    execa(process.execPath, [join(ROOT, 'bin', 'lab.mjs'), ...args], {
      cwd,
      env: { FAULTLAB_BACKEND: 'local' },
      reject: false,
    });
  onTestFinished(async () => {
    await runLab('down');
    rmSync(cwd, { recursive: true });
  });
  return runLab;
}

const expectedExit = (exitCode: number, stream: 'stdout' | 'stderr', text: string) => ({
  exitCode,
  [stream]: expect.stringContaining(text),
});

test.each(['verify', 'logs'])('lab %s without a cluster says how to start one', async (command) => {
  expect(await createWorkspace()(command)).toMatchObject(expectedExit(2, 'stderr', 'lab up <lab>'));
});

testOnServers('lab verify passes a repair by hand, and judges only once', LONG_TEST, async () => {
  const runLab = createWorkspace();
  expect(await runLab('up', 'postgres-lag', 'B1')).toMatchObject(
    expectedExit(0, 'stdout', 'verify'),
  );
  // With seed 1, n2 lags by accident, and n3 is delayed on purpose.
  await runLab('shell', 'postgres-lag', 'n2', 'sql', 'SELECT pg_wal_replay_resume()');
  await runLab('shell', 'postgres-lag', 'n2', 'set', 'recovery_min_apply_delay');

  const firstResult = await runLab('verify');
  expect(firstResult).toMatchObject(expectedExit(0, 'stdout', 'Repaired by hand'));
  expect(firstResult.stderr).not.toContain('judged once');
  expect(await runLab('verify')).toMatchObject(expectedExit(0, 'stderr', 'judged once'));
});

testOnServers('lab verify fails a repair that harms the other standby', LONG_TEST, async () => {
  const runLab = createWorkspace();
  await runLab('up', 'postgres-lag', 'B1');
  for (const node of ['n2', 'n3']) {
    await runLab('shell', 'postgres-lag', node, 'sql', 'SELECT pg_wal_replay_resume()');
    await runLab('shell', 'postgres-lag', node, 'set', 'recovery_min_apply_delay');
  }
  expect(await runLab('verify', 'postgres-lag')).toMatchObject(expectedExit(1, 'stdout', 'n3'));
});

testOnServers('lab verify refuses clusters that have nothing to repair', LONG_TEST, async () => {
  const runLab = createWorkspace();
  await runLab('up', 'postgres-isolation', 'A1');
  expect(await runLab('verify')).toMatchObject(expectedExit(2, 'stderr', 'judges code'));
  await runLab('up', 'postgres', '--healthy');
  expect(await runLab('verify', 'postgres')).toMatchObject(
    expectedExit(2, 'stderr', 'belongs to no lab'),
  );
});

testOnServers('lab logs prints the end of one log, or of all', LONG_TEST, async () => {
  const runLab = createWorkspace();
  await runLab('up', 'postgres', '--healthy');
  expect((await runLab('logs')).stdout).toMatch(/^n1\n.*ready to accept.*\nn2\n.*\nn3\n/s);

  await runLab('shell', 'postgres', 'n2', 'sql', 'SELECT no_such_column');
  // The log of a frozen server stays readable.
  await runLab('shell', 'postgres', 'n2', 'freeze');
  const { stdout } = await runLab('logs', 'postgres', 'n2', '--lines', '2');
  expect(stdout.split('\n')).toEqual([
    expect.stringContaining('column "no_such_column" does not exist'),
    expect.stringContaining('SELECT no_such_column'),
  ]);
  expect((await runLab('logs', 'postgres', 'n9')).stderr).toContain('there are n1, n2, n3');
});
