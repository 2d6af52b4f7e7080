/** A cluster that nobody could find again does not stay up. Skipped where there are no servers. */
import { fork } from 'node:child_process';
import { chmodSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { ROOT } from '../../grader/os/paths.ts';
import { openBackend } from '../../grader/servers/backend.ts';
import { clusterFolders } from '../../grader/servers/harness/machines/registry.ts';
import { startOf } from '../../grader/servers/harness/machines/tree.ts';
import { waitFor } from '../../grader/servers/wait.ts';
import { allUp, findUp, raise } from './keepers.ts';

const folder = mkdtempSync(join(tmpdir(), 'faultlab-keepers-'));
// The servers' user passes through.
chmodSync(folder, 0o711);
const { FAULTLAB_STATE } = process.env;
// The clusters in there are those of this test.
process.env.FAULTLAB_STATE = join(folder, 'state');
mkdirSync(join(folder, 'state'), { mode: 0o711 });
afterAll(() => {
  if (FAULTLAB_STATE === undefined) delete process.env.FAULTLAB_STATE;
  else process.env.FAULTLAB_STATE = FAULTLAB_STATE;
  rmSync(folder, { recursive: true });
});

test('looking for clusters spares a file that is being written, and recognises a mistyped lab', () => {
  const up = join(folder, '.lab', 'up');
  mkdirSync(up, { recursive: true });
  const state = {
    lab: 'postgres-lag',
    nodes: [],
    pid: process.pid,
    startedAt: startOf(process.pid),
  };
  writeFileSync(join(up, 'postgres-lag.json'), JSON.stringify(state));
  writeFileSync(join(up, 'damaged.json'), '{}');
  writeFileSync(join(up, '.1.part'), '{"lab":');
  expect(allUp(folder)).toEqual([state]);
  expect(readdirSync(up).sort()).toEqual(['.1.part', 'postgres-lag.json']);
  expect(() => findUp(folder, 'postgres-lga')).toThrow('did you mean postgres-lag?');
});

const why = await openBackend('postgres', 'local').then(
  () => undefined,
  (error: Error) => error.message,
);
if (why !== undefined) console.warn(`skipped, no local servers: ${why}`);

test.skipIf(why)('when its state cannot be written, it ends', { timeout: 120_000 }, async () => {
  const root = join(folder, 'root');
  mkdirSync(root);
  writeFileSync(join(root, '.lab'), 'a file where a folder is needed');
  const options = {
    lab: 'postgres-isolation',
    scenario: 'A1',
    seed: 1,
    keepIn: join(root, 'kept'),
  };
  let seen = 0;
  const raised = raise(root, options, () => {});
  const look = setInterval(() => {
    seen = Math.max(seen, clusterFolders().length);
  }, 20);
  await expect(raised).rejects.toThrow('.lab');
  clearInterval(look);
  expect(seen).toBe(1);
  await waitFor('the cluster to end', () => clusterFolders().length === 0, { withinMs: 30_000 });
});

test.skipIf(why)(
  'when `lab up` is ended while servers start, they end',
  {
    timeout: 120_000,
  },
  async () => {
    const keepIn = join(folder, 'kept');
    const options = { lab: 'postgres-isolation', scenario: 'A1', seed: 1, keepIn };
    const file = join(ROOT, 'dist', 'grader', 'runners', 'servers', 'keeper.js');
    const keeper = fork(file, [JSON.stringify(options)], {
      detached: true,
      stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
    });
    const ended = new Promise((resolve) => keeper.on('exit', resolve));
    await waitFor('the servers to start', () => clusterFolders().length === 1, {
      withinMs: 60_000,
    });
    keeper.disconnect();
    await ended;
    expect(clusterFolders()).toEqual([]);
  },
);
