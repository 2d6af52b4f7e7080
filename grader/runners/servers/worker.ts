/** The worker process of `sandboxed-runs.ts`. It prepares a system outside a sandbox, or runs in one. */
import { serveProcessJobs } from '../../os/job-process.ts';
import type { SeedResult } from '../../results/report.ts';
import { findInstalledBackend } from '../../servers/backend.ts';
import type { InstalledPrograms } from '../../servers/harness/machines/machine.ts';
import { stateFolder, useStateOfSandbox } from '../../servers/harness/machines/registry.ts';
import { killStrays, superviseSandbox } from '../../servers/harness/machines/supervisor.ts';
import type { SystemName } from '../../servers/systems.ts';
import type { RunJob } from './isolated-runs.ts';
import { loadJob } from './job-scenario.ts';
import { runOnServers } from './run.ts';

export interface Preparation extends InstalledPrograms {
  /** The state folder, with the templates. */
  readonly state: string;
  readonly description: string;
  readonly capabilities: readonly string[];
}

export type ServerJob =
  { readonly type: 'prepare'; readonly system: SystemName } | (RunJob & { readonly state: string });

async function prepare(system: SystemName): Promise<Preparation> {
  const backend = await findInstalledBackend(system);
  // Templates are built on first use.
  await (await backend.createMachines({ names: [] })).destroy();
  const { files, env } = backend.programs?.() ?? { files: [] };
  // The supervisor of a sandbox can mount disks, whoever has started it.
  const capabilities = [...backend.capabilities, 'disk-limit'];
  const { description } = backend;
  return {
    files,
    env: { ...env, FAULTLAB_BACKEND: 'local' },
    state: stateFolder(),
    description,
    capabilities,
  };
}

async function run(job: RunJob & { readonly state: string }): Promise<SeedResult> {
  superviseSandbox();
  useStateOfSandbox(job.state);
  return runOnServers(await loadJob(job)).finally(killStrays);
}

serveProcessJobs<ServerJob, Preparation | SeedResult | string>((job) =>
  job.type === 'run' ? run(job) : prepare(job.system).catch(({ message }: Error) => message),
);
