/**
 * Runs other people's submissions in containers. Each run gets a pod of its own, whose supervisor is
 * `pod-worker.ts`. Import this file lazily, as it needs Testcontainers.
 */
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { ROOT } from '../../os/paths.ts';
import { graderFiles } from '../../os/program-files.ts';
import type { SeedResult } from '../../results/report.ts';
import { requireLimits } from '../../servers/harness/containers/docker.ts';
import { IMAGES } from '../../servers/harness/containers/images.ts';
import { LAUNCHER_FILE } from '../../servers/harness/containers/launcher-client.ts';
import { Pod } from '../../servers/harness/containers/pod.ts';
import { MEMBER_FILE } from '../../servers/harness/live/forked-member.ts';
import { ANSWERS } from '../../servers/harness/machines/limits.ts';
import { childFileOf } from '../../servers/harness/scenario/program.ts';
import type { SystemName } from '../../servers/systems.ts';
import { InfrastructureError, withDeadline } from '../../servers/wait.ts';
import { type IsolatedRuns, RUN_SECONDS_MAX, type RunJob, type Venue } from './isolated-runs.ts';
import type { PodJob, PodPreparation, PodResult } from './pod-worker.ts';
import { limitResult } from './run.ts';

const WORKER_FILE = join(ROOT, 'dist', 'grader', 'runners', 'servers', 'pod-worker.js');

function openPod(system: SystemName, job: PodJob): Pod {
  const { readable, hidden } = graderFiles({ hasNode: true });
  // The key of Cassandra's template includes a source file.
  const sources = join(ROOT, 'grader', 'servers');
  const definition = job.type === 'run' && job.definition ? [job.definition] : [];
  const images = Object.values(IMAGES).map(({ variable }) => [
    variable,
    process.env[variable] ?? '',
  ]);
  return new Pod({
    file: WORKER_FILE,
    env: { ...Object.fromEntries(images), FAULTLAB_BACKEND: 'containers' },
    readable: [...readable, sources, ...definition].filter((path) => existsSync(path)),
    // An installed course lies in a folder of packages, with all its sources.
    hidden: [...hidden, join(ROOT, 'solutions')].filter((path) => existsSync(path)),
    submissionFiles: [LAUNCHER_FILE, childFileOf(system), MEMBER_FILE, join(ROOT, 'package.json')],
    canWriteCache: job.type === 'prepare',
  });
}

const resultOf = (pod: Pod, job: PodJob) =>
  withDeadline("the grader's container", RUN_SECONDS_MAX * 1000, pod.work(job));

/** This engine cannot confine a submission, whatever is installed. */
export class UnsuitableEngineError extends Error {
  override readonly name = 'UnsuitableEngineError';
}

/**
 * Tries the probe in a pod, checks the system's image and builds its templates.
 * @throws {UnsuitableEngineError}, or another error that says what the system lacks
 */
export async function preparePods(system: SystemName): Promise<Venue> {
  const refuse = ({ message }: Error) => Promise.reject(new UnsuitableEngineError(message));
  await requireLimits().catch(refuse);
  const job = { type: 'prepare', system } as const;
  const pod = openPod(system, job);
  try {
    await pod.probe().catch(refuse);
    const { description, capabilities } = (await resultOf(pod, job)) as PodPreparation;
    const open = (): IsolatedRuns => new PodRuns(system);
    return { kind: 'containers', description, capabilities: new Set(capabilities), open };
  } finally {
    await pod.close();
  }
}

class PodRuns implements IsolatedRuns {
  readonly #system: SystemName;
  readonly #pods = new Set<Pod>();
  #isClosed = false;

  constructor(system: SystemName) {
    this.#system = system;
  }

  async run(job: RunJob): Promise<SeedResult> {
    if (this.#isClosed) throw new InfrastructureError('the grading was ended');
    const pod = openPod(this.#system, job);
    this.#pods.add(pod);
    try {
      return saveRecord((await resultOf(pod, job)) as PodResult, job.recordDir);
    } catch (error) {
      const limit = await pod.reachedLimit();
      if (limit) return limitResult(job.seed, { limit, who: ANSWERS });
      throw error;
    } finally {
      await pod.close();
      this.#pods.delete(pod);
    }
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.all([...this.#pods].map((pod) => pod.close()));
  }
}

function saveRecord({ result, record }: PodResult, folder: string | undefined): SeedResult {
  if (folder === undefined || result.onServers?.record === undefined) return result;
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  for (const [name, text] of Object.entries(record))
    writeFileSync(join(folder, basename(name)), text);
  return { ...result, onServers: { ...result.onServers, record: folder } };
}
