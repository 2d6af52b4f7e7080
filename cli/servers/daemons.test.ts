/**
 * Tests that a daemon exits if no later command could find it. Skipped without a local PostgreSQL.
 */
import { fork } from 'node:child_process';
import { chmodSync, mkdirSync, mkdtempSync, readdirSync, writeFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { ROOT, solutionFolder } from '../../grader/os/paths.ts';
import { openBackend } from '../../grader/servers/backend.ts';
import { startTimeOf } from '../../grader/servers/harness/machines/process-tree.ts';
import { clusterFolders } from '../../grader/servers/harness/machines/registry.ts';
import { waitFor } from '../../grader/servers/wait.ts';
import { describeSource, findCluster, listClusters, startDaemon } from './daemons.ts';

const folder = mkdtempSync(join(tmpdir(), 'faultlab-daemons-'));
// The server user must be able to traverse this folder.
chmodSync(folder, 0o711);
const { FAULTLAB_STATE } = process.env;
// A private state folder, so that the test sees only its own clusters. It is set in a hook, because
// a file whose tests are all skipped runs none, and would leave the variable to later files.
beforeAll(() => {
  process.env.FAULTLAB_STATE = join(folder, 'state');
  mkdirSync(join(folder, 'state'), { mode: 0o711 });
});
afterAll(() => {
  if (FAULTLAB_STATE === undefined) delete process.env.FAULTLAB_STATE;
  else process.env.FAULTLAB_STATE = FAULTLAB_STATE;
  // The reaper of the last daemon may create the state folder again while it is being removed.
  return rm(folder, { recursive: true, maxRetries: 3 });
});

test.each([
  [join(folder, 'work', 'kv-raft'), 'your store'],
  [solutionFolder('kv-raft'), 'the reference solution'],
  [join(folder, 'ada'), `the store in ${join(folder, 'ada')}`],
])('a store is named after its code (%#)', (from, name) => {
  expect(describeSource(folder, { store: 'kv-raft', source: { folder: from, uses: {} } })).toBe(
    name,
  );
});

test('listing clusters keeps temporary files, and a mistyped lab gets a suggestion', () => {
  const stateFolder = join(folder, '.lab', 'up');
  mkdirSync(stateFolder, { recursive: true });
  const state = {
    lab: 'postgres-lag',
    nodes: [],
    pid: process.pid,
    startedAt: startTimeOf(process.pid),
  };
  writeFileSync(join(stateFolder, 'postgres-lag.json'), JSON.stringify(state));
  writeFileSync(join(stateFolder, 'damaged.json'), '{}');
  writeFileSync(join(stateFolder, '.1.part'), '{"lab":');
  expect(listClusters(folder)).toEqual([state]);
  expect(readdirSync(stateFolder).sort()).toEqual(['.1.part', 'postgres-lag.json']);
  expect(() => findCluster(folder, 'postgres-lga')).toThrow('did you mean postgres-lag?');
});

const skipReason = await openBackend('postgres', 'local').then(
  () => undefined,
  (error: Error) => error.message,
);
if (skipReason !== undefined) console.warn(`skipped, no local servers: ${skipReason}`);

test.skipIf(skipReason)(
  'a daemon exits if its state file cannot be written',
  { timeout: 120_000 },
  async () => {
    const root = join(folder, 'root');
    mkdirSync(root);
    writeFileSync(join(root, '.lab'), 'a file where a folder is needed');
    const options = {
      lab: 'postgres-isolation',
      scenario: 'A1',
      seed: 1,
      recordDir: join(root, 'record'),
    };
    let maxClusters = 0;
    const startup = startDaemon(root, options, () => {});
    const poller = setInterval(() => {
      maxClusters = Math.max(maxClusters, clusterFolders().length);
    }, 20);
    await expect(startup).rejects.toThrow('.lab');
    clearInterval(poller);
    expect(maxClusters).toBe(1);
    await waitFor('the cluster to end', () => clusterFolders().length === 0, { withinMs: 30_000 });
  },
);

test.skipIf(skipReason)(
  'a daemon exits if `lab up` is killed during startup',
  {
    timeout: 120_000,
  },
  async () => {
    const recordDir = join(folder, 'record');
    const options = { lab: 'postgres-isolation', scenario: 'A1', seed: 1, recordDir };
    const file = join(ROOT, 'dist', 'grader', 'runners', 'servers', 'daemon.js');
    const daemon = fork(file, {
      detached: true,
      stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
    });
    daemon.send({ type: 'options', options });
    const daemonExit = new Promise((resolve) => daemon.on('exit', resolve));
    await waitFor('the servers to start', () => clusterFolders().length === 1, {
      withinMs: 60_000,
    });
    daemon.disconnect();
    await daemonExit;
    expect(clusterFolders()).toEqual([]);
  },
);
