/** The supervisor of a pod of `pod-runs.ts`. It prepares a system, or does one run. */
import { existsSync, lstatSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { removeQuietly } from '../../os/leftovers.ts';
import type { SeedResult } from '../../results/report.ts';
import { openBackend } from '../../servers/backend.ts';
import { CACHE_FOLDER } from '../../servers/harness/containers/pod-protocol.ts';
import { launcherOf, supervisePod } from '../../servers/harness/containers/pod-supervisor.ts';
import {
  clusterFolders,
  SHARED_FOLDER,
  useStateOfSandbox,
} from '../../servers/harness/machines/registry.ts';
import type { SystemName } from '../../servers/systems.ts';
import { RUN_SECONDS_MAX, type RunJob } from './isolated-runs.ts';
import { loadJob } from './job-scenario.ts';
import { runOnServers } from './run.ts';

export type PodJob = { readonly type: 'prepare'; readonly system: SystemName } | RunJob;

export interface PodPreparation {
  readonly description: string;
  readonly capabilities: readonly string[];
}

export interface PodResult {
  readonly result: SeedResult;
  /** The files of the run's record, by name. */
  readonly record: Readonly<Record<string, string>>;
}

const RECORD_FOLDER = '/tmp/record';

async function prepare(system: SystemName): Promise<PodPreparation> {
  useStateOfSandbox(CACHE_FOLDER);
  // No reaper sees the cache, and the pid of an owner says nothing in another pod.
  for (const { folder } of clusterFolders())
    if (Date.now() - lstatSync(folder).ctimeMs > 2 * RUN_SECONDS_MAX * 1000) removeQuietly(folder);
  const backend = await openBackend(system, 'containers');
  // Templates are built on first use.
  await (await backend.createMachines({ names: ['n1'] })).destroy();
  return { description: backend.description, capabilities: [...backend.capabilities] };
}

async function run(job: RunJob): Promise<PodResult> {
  useStateOfSandbox(CACHE_FOLDER, SHARED_FOLDER);
  const [loadedJob] = await Promise.all([loadJob(job), launcherOf('runbook').ready]);
  const recordDir = job.recordDir && RECORD_FOLDER;
  // The verdict is enough, as the cluster goes with the pod.
  const result = await new Promise<SeedResult>((resolve, reject) => {
    const onVerdict = (verdict: SeedResult) => new Promise<void>(() => resolve(verdict));
    runOnServers({ ...loadedJob, recordDir, onVerdict }).then(resolve, reject);
  });
  const names = existsSync(RECORD_FOLDER) ? readdirSync(RECORD_FOLDER) : [];
  const files = names.map((name) => [name, readFileSync(join(RECORD_FOLDER, name), 'utf8')]);
  return { result, record: Object.fromEntries(files) };
}

supervisePod((job: PodJob) => (job.type === 'run' ? run(job) : prepare(job.system)));
