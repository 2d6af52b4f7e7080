/**
 * Runs other people's submissions on real servers. Each cluster gets a worker (`worker.ts`) in a
 * sandbox with a network, processes and a state folder of its own. The proxies and clients of a run
 * are in there with its servers, so nothing but the result has to come out.
 */
import { chmodSync, mkdirSync } from 'node:fs';
import { delimiter, join, resolve } from 'node:path';
import { JobProcess, type JobProcessOptions } from '../../os/job-process.ts';
import { ROOT } from '../../os/paths.ts';
import { graderFiles } from '../../os/program-files.ts';
import type { SeedResult } from '../../results/report.ts';
import { stateFolder } from '../../servers/harness/machines/registry.ts';
import type { SystemName } from '../../servers/systems.ts';
import { InfrastructureError } from '../../servers/wait.ts';
import { type IsolatedRuns, RUN_SECONDS_MAX, type RunJob, type Venue } from './isolated-runs.ts';
import type { Preparation, ServerJob } from './worker.ts';

const WORKER_OPTIONS = {
  file: join(ROOT, 'dist', 'grader', 'runners', 'servers', 'worker.js'),
  execArgv: ['--no-warnings'],
  stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
  // Ctrl-C must reach only the command.
  detached: true,
  timeoutSeconds: RUN_SECONDS_MAX,
} satisfies JobProcessOptions;

/** The variables that say where servers are installed. No other reaches a sandbox. */
const LOCATION_VARIABLE =
  /^(PATH|FAULTLAB_(\w+_BIN|EMBEDDED)|(JAVA|KAFKA|CASSANDRA|ZOOKEEPER)_HOME)$/;

function locationEnv(): Record<string, string> {
  const absolute = (paths: string) => paths.split(delimiter).map((path) => resolve(path));
  return Object.fromEntries(
    Object.entries(process.env).flatMap(([name, value]) =>
      value && LOCATION_VARIABLE.test(name) ? [[name, absolute(value).join(delimiter)]] : [],
    ),
  );
}

async function resultOf<Result>(worker: JobProcess<ServerJob, Result>, job: ServerJob) {
  const outcome = await worker.run(job);
  if (outcome.type === 'result') return outcome.result;
  if (outcome.type === 'error') throw new Error(outcome.stack);
  throw new InfrastructureError(`the process of a cluster was ended by ${outcome.cause}`);
}

/**
 * Finds a system's programs and builds its templates, which sandboxes can only read. That happens in
 * a state folder apart, as a submission learns the password, which must not open the user's clusters.
 */
export async function prepareSandboxes(system: SystemName): Promise<Venue> {
  const base = join(stateFolder(), 'sandboxes');
  mkdirSync(base, { recursive: true });
  chmodSync(base, 0o711);
  const env = { ...process.env, ...locationEnv(), FAULTLAB_STATE: base };
  const worker = new JobProcess<ServerJob, Preparation | string>({ ...WORKER_OPTIONS, env });
  const result = await resultOf(worker, { type: 'prepare', system }).finally(() => worker.kill());
  if (typeof result === 'string') throw new InfrastructureError(result);
  const { description, capabilities } = result;
  const open = (recordsDir: string | undefined) => new SandboxedRuns(result, recordsDir);
  return { kind: 'sandbox', description, capabilities: new Set(capabilities), open };
}

/** The workers of one grading. Each runs one cluster at a time, and none serves another submission. */
class SandboxedRuns implements IsolatedRuns {
  readonly #preparation: Preparation;
  readonly #recordsDir: string | undefined;
  readonly #workers: JobProcess<ServerJob, SeedResult>[] = [];
  readonly #idle: JobProcess<ServerJob, SeedResult>[] = [];
  /** Once set, nothing more is run: a submission that stops its worker costs that wait only once. */
  #endError: Error | undefined;

  constructor(preparation: Preparation, recordsDir: string | undefined) {
    this.#preparation = preparation;
    this.#recordsDir = recordsDir;
  }

  async run(job: RunJob): Promise<SeedResult> {
    const preparation = this.#preparation;
    if (this.#endError) throw this.#endError;
    const worker = this.#idle.pop() ?? this.#createWorker(preparation, job);
    try {
      return await resultOf(worker, { ...job, state: preparation.state });
    } catch (error) {
      if (error instanceof InfrastructureError) this.#endError ??= error;
      throw error;
    } finally {
      this.#idle.push(worker);
    }
  }

  #createWorker({ files, env, state }: Preparation, { definition }: RunJob) {
    const { readable, hidden } = graderFiles();
    const writable = this.#recordsDir === undefined ? [] : [this.#recordsDir];
    for (const folder of writable) mkdirSync(folder, { recursive: true });
    const worker = new JobProcess<ServerJob, SeedResult>({
      ...WORKER_OPTIONS,
      env: { ...locationEnv(), ...env },
      sandbox: {
        isSupervisor: true,
        readable: [
          ...readable,
          ...files,
          // The key of Cassandra's template includes a source file.
          join(ROOT, 'grader', 'servers'),
          ...(definition === undefined ? [] : [definition]),
          ...['templates', 'pgpass'].map((name) => join(state, name)),
        ],
        writable,
        hidden,
        temporary: [state],
      },
    });
    this.#workers.push(worker);
    return worker;
  }

  /** The kernel removes all that was in a sandbox: processes, files and shared memory. */
  async close(): Promise<void> {
    this.#endError = new InfrastructureError('the grading was ended');
    for (const worker of this.#workers) worker.kill();
  }
}
