/** `lab down` ends a cluster after any fault. A system whose servers are missing is skipped. */

import { once } from 'node:events';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, onTestFinished, test } from 'vitest';
import { ROOT } from '../../grader/os/paths.ts';
import { openBackend } from '../../grader/servers/backend.ts';
import { listProcesses } from '../../grader/servers/harness/machines/process-tree.ts';
import { SYSTEM_NAMES } from '../../grader/servers/systems.ts';
import { findCluster } from '../servers/daemons.ts';

/** The gate has time for two systems. */
const SYSTEMS_IN_THE_GATE = ['postgres', 'etcd'];

async function startCluster(...upArgs: string[]) {
  const cwd = mkdtempSync(join(tmpdir(), 'faultlab-down-'));
  writeFileSync(join(cwd, 'package.json'), '{"name": "faultlab"}');
  const env = { FAULTLAB_BACKEND: 'local' };
  const lab = (...args: string[]) =>
    execa(process.execPath, [join(ROOT, 'bin', 'lab.mjs'), ...args], { cwd, env });
  onTestFinished(async () => {
    await lab('down');
    rmSync(cwd, { recursive: true });
  });
  await lab('up', ...upArgs);
  const { pid, socket } = findCluster(cwd);
  const folder = dirname(socket);
  async function expectDownCleansUp() {
    expect((await lab('down')).stdout).toContain('nothing is left of it');
    expect(existsSync(folder)).toBe(false);
    const isLeftover = (processInfo: { cwd: string; command: string }) =>
      processInfo.cwd.startsWith(folder) || processInfo.command.includes(folder);
    expect(listProcesses().filter(isLeftover)).toEqual([]);
  }
  return { lab, pid, socket, expectDownCleansUp };
}

describe.for(SYSTEM_NAMES)('%s', async (system) => {
  const tags = SYSTEMS_IN_THE_GATE.includes(system) ? ['long'] : ['long', 'deep'];
  const options = { tags, timeout: 180_000 };
  const skipReason = await openBackend(system, 'local').then(
    () => undefined,
    (error: Error) => error.message,
  );
  if (skipReason !== undefined) console.warn(`skipped, no local ${system}: ${skipReason}`);

  test.skipIf(skipReason)('nodes that are frozen, cut, killed or wiped end', options, async () => {
    const { lab, expectDownCleansUp } = await startCluster(system, '--healthy');
    await lab('status', system);
    for (const fault of ['n1 cut', 'n1 freeze', 'n2 kill', 'n2 wipe', 'n3 freeze'])
      await lab('shell', system, ...fault.split(' '));
    await expectDownCleansUp();
  });

  // The daemon is the same for all systems.
  if (system !== 'etcd') return;
  test.skipIf(skipReason)('a cluster outlives half a request', options, async () => {
    const { lab, socket, expectDownCleansUp } = await startCluster(system, '--healthy');
    await once(connect(socket).end('{"type":').resume(), 'close');
    await lab('shell', system, 'n1', 'kill');
    await expectDownCleansUp();
  });

  test.skipIf(skipReason)('a daemon that hangs ends', options, async () => {
    const { pid, expectDownCleansUp } = await startCluster(system, '--healthy');
    process.kill(pid, 'SIGSTOP');
    await expectDownCleansUp();
  });
});
