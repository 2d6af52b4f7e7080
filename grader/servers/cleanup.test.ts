/**
 * Nothing outlives the grader, however it exits. Tests are skipped where their servers are missing.
 */
import { spawn, spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, test } from 'vitest';
import { ROOT } from '../os/paths.ts';
import { whyNoSandbox } from '../os/sandbox.ts';
import { openBackend } from './backend.ts';
import type { BackendKind } from './harness/machines/machine.ts';
import { isAlive, listProcesses, processTreeOf } from './harness/machines/process-tree.ts';
import { CLUSTER_LABEL, clusterFolders } from './harness/machines/registry.ts';
import { listSegments, type SharedMemorySegment } from './harness/machines/shared-memory.ts';
import type { SystemName } from './systems.ts';
import { waitFor } from './wait.ts';

/** Why this backend is unavailable here, or undefined if it works. */
async function skipReason(
  kind: BackendKind,
  system: SystemName = 'postgres',
): Promise<string | undefined> {
  const reason = await openBackend(system, kind).then(
    () => undefined,
    (error: Error) => error.message,
  );
  if (reason !== undefined) console.warn(`skipped, no ${kind} servers: ${reason}`);
  return reason;
}

function spawnGrading(kind: BackendKind, lab: string, ...options: string[]) {
  const args = ['grade', join(ROOT, 'solutions', lab), '--lab', lab, '--jobs', '1', ...options];
  return spawn(process.execPath, [join(ROOT, 'bin', 'lab.mjs'), ...args], {
    stdio: 'ignore',
    env: { ...process.env, FAULTLAB_BACKEND: kind },
  });
}

/** Starts a grading without a sandbox, as `lab test` does, and waits until its servers are running. */
async function startGrading(
  kind: BackendKind,
  isUp: (folder: string) => boolean,
  lab = 'postgres-lag',
) {
  const child = spawnGrading(kind, lab, '--isolation', 'home');
  const folder = await waitFor(
    'servers of the grading',
    () =>
      clusterFolders().find(({ owner, folder }) => owner?.pid === child.pid && isUp(folder))
        ?.folder,
    { withinMs: 60_000 },
  );
  return { child, folder };
}

const processesUsing = (folder: string) =>
  listProcesses().filter(({ command, cwd }) => `${command} ${cwd}`.includes(`${folder}/`));

/** Ids of the containers of a cluster, running or not. */
const containersOf = (folder: string) => listOf(['ps', '-aq'], folder);

function listOf(command: readonly string[], folder: string): string[] {
  const filter = `label=${CLUSTER_LABEL}=${basename(folder)}`;
  const { stdout } = spawnSync('docker', [...command, '--filter', filter], { encoding: 'utf8' });
  return stdout.split('\n').filter(Boolean);
}

const SIGNALS = ['SIGINT', 'SIGKILL'] as const;

test.skipIf(await skipReason('local')).each(SIGNALS)(
  'after %s of the grader no process, shared memory or folder of its servers is left',
  { timeout: 90_000 },
  async (name) => {
    const { child, folder } = await startGrading('local', (folder) =>
      existsSync(join(folder, 'n2', 'data', 'postmaster.pid')),
    );
    const pids = processesUsing(folder).map(({ pid }) => pid);
    const isFromCluster = ({ creator }: SharedMemorySegment) => pids.includes(creator);
    expect(pids.length).toBeGreaterThan(0);
    expect(listSegments().filter(isFromCluster).length).toBeGreaterThan(0);
    child.kill(name);
    await waitFor('the reaper', () => !existsSync(folder), { withinMs: 20_000 });
    await waitFor('all processes to end', () => processesUsing(folder).length === 0, {
      withinMs: 20_000,
    });
    await expect.poll(() => listSegments().filter(isFromCluster), { timeout: 20_000 }).toEqual([]);
  },
);

test.skipIf(whyNoSandbox(true) ?? (await skipReason('local'))).each(SIGNALS)(
  'after %s of the grader no process of its sandbox is left',
  { timeout: 90_000 },
  async (name) => {
    const child = spawnGrading('local', 'postgres-lag');
    const pids = await waitFor(
      'a standby in the sandbox',
      () => {
        const all = listProcesses();
        const tree = processTreeOf(child.pid ?? Number.NaN, all);
        const isUp = all.some(
          ({ pid, command }) => tree.includes(pid) && /walreceiver/.test(command),
        );
        return isUp && tree;
      },
      { withinMs: 60_000 },
    );
    child.kill(name);
    await expect.poll(() => pids.filter(isAlive), { timeout: 20_000 }).toEqual([]);
  },
);

test.skipIf(await skipReason('containers')).each(SIGNALS)(
  'after %s of the grader no container or folder of its servers is left',
  { timeout: 180_000 },
  async (name) => {
    const { child, folder } = await startGrading(
      'containers',
      (folder) => containersOf(folder).length >= 2,
    );
    child.kill(name);
    await waitFor('the reaper', () => !existsSync(folder), { withinMs: 60_000 });
    await waitFor('all containers to end', () => containersOf(folder).length === 0, {
      withinMs: 60_000,
    });
    expect(processesUsing(folder)).toEqual([]);
  },
);

test.skipIf(!process.env.FAULTLAB_NODE_IMAGE || (await skipReason('containers')))(
  'after SIGKILL of the grader no container or volume of a pod is left',
  { tags: ['long'], timeout: 300_000 },
  async () => {
    const child = spawnGrading('containers', 'postgres-lag');
    const findPod = () =>
      clusterFolders().find(
        ({ owner, folder }) => owner?.pid === child.pid && containersOf(folder).length >= 4,
      );
    const { folder } = await waitFor('the servers of a pod', findPod, {
      withinMs: 180_000,
      everyMs: 200,
    });
    const volumes = () => listOf(['volume', 'ls', '-q'], folder);
    expect(volumes()).toHaveLength(2);
    child.kill('SIGKILL');
    await waitFor('the reaper', () => !existsSync(folder), { withinMs: 100_000 });
    expect([...containersOf(folder), ...volumes()]).toEqual([]);
  },
);

test.skipIf(await skipReason('local', 'etcd'))(
  'after Ctrl-C no member of etcd is left, nor its folder',
  { timeout: 90_000 },
  async () => {
    const { child, folder } = await startGrading(
      'local',
      (folder) => existsSync(join(folder, 'n2', 'data')),
      'etcd-quorum',
    );
    expect(processesUsing(folder).length).toBeGreaterThan(0);
    child.kill('SIGINT');
    await waitFor('the reaper', () => !existsSync(folder) && processesUsing(folder).length === 0, {
      withinMs: 20_000,
    });
  },
);
