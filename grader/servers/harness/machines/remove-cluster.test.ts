/** Which processes end with a cluster. util-linux's `script` provides the terminals. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { isAlive, listProcesses, signal } from './process-tree.ts';
import { removeCluster, thisProcess } from './registry.ts';

const hasScript = process.platform === 'linux' && spawnSync('script', ['-V']).status === 0;

/** Starts a process that works in `directory` and leads a process group. Returns its pid. */
async function startIn(directory: string, { hasTerminal = false, env = {} } = {}): Promise<number> {
  // The shell waits by itself: during an exec, /proc would show an empty environment.
  const command = 'cd "$DIRECTORY" && echo $$ && read line';
  const options = { detached: true, env: { PATH: process.env.PATH, DIRECTORY: directory, ...env } };
  const child = hasTerminal
    ? spawn('script', ['-qc', command, '/dev/null'], options)
    : spawn('sh', ['-c', command], options);
  const pid = Number.parseInt(String(await once(child.stdout, 'data')), 10);
  onTestFinished(() => {
    if (child.exitCode === null && child.signalCode === null) signal(pid, 'SIGKILL');
  });
  return pid;
}

test.skipIf(!hasScript)(
  'servers and tools end with their cluster, but not a user’s shell or editor',
  { tags: ['long'] },
  async () => {
    const folder = mkdtempSync(join(tmpdir(), 'faultlab-cluster-'));
    onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
    const home = join(folder, 'n1');
    mkdirSync(home);
    const server = await startIn(home);
    const tool = await startIn(home, { hasTerminal: true });
    const shell = await startIn(home, { hasTerminal: true });
    const editor = await startIn(home, { env: { DISPLAY: ':0' } });
    writeFileSync(join(folder, 'owner.json'), JSON.stringify({ group: tool }));
    removeCluster(folder);
    await expect.poll(() => [server, tool].filter(isAlive), { timeout: 10_000 }).toEqual([]);
    expect([shell, editor].filter(isAlive)).toEqual([shell, editor]);
    expect(existsSync(folder)).toBe(false);
  },
);

test.skipIf(!hasScript)(
  'ps reports the same groups and terminals as /proc',
  { tags: ['long'] },
  async () => {
    const pids = [await startIn('/'), await startIn('/', { hasTerminal: true })];
    const { group } = listProcesses().find(({ pid }) => pid === process.pid) ?? {};
    const platform = vi.spyOn(process, 'platform', 'get');
    onTestFinished(() => platform.mockRestore());
    for (const name of ['linux', 'darwin'] as const) {
      platform.mockReturnValue(name);
      expect(thisProcess().group).toBe(group);
      expect(pids.map((pid) => listProcesses().find((found) => found.pid === pid))).toMatchObject([
        { group: pids[0], hasTerminal: false },
        { group: pids[1], hasTerminal: true },
      ]);
    }
  },
);
