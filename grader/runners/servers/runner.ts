/** Runs scenarios on real servers, a few clusters at a time. */
import { setMaxListeners } from 'node:events';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import type { LoadedBundle } from '../../bundler/loaded-bundle.ts';
import { type ServerLab, scenariosOf } from '../../lab/lab.ts';
import type { AnyServerScenario } from '../../lab/scenario.ts';
import type { Isolation } from '../../os/isolation.ts';
import { Semaphore } from '../../os/semaphore.ts';
import type { SeedResult } from '../../results/report.ts';
import { provideBackend, requirementsOf } from '../../servers/backend.ts';
import type { MachineBackend, PooledBackend } from '../../servers/harness/machines/machine.ts';
import { loadSystem } from '../../servers/systems.ts';
import type { Runner } from '../runner.ts';
import type { IsolatedRuns } from './isolated-runs.ts';
import { confirmFailure, runOnServers, undecided } from './run.ts';
import { announceFetch, findVenue } from './venue.ts';

export interface ServersRunnerOptions {
  readonly lab: ServerLab;
  readonly loaded: LoadedBundle;
  /**
   * The number of concurrent clusters.
   * @default the lab's `clustersPerCore` for each core, at most 4
   */
  readonly jobs?: number | undefined;
  readonly isolation?: Isolation | undefined;
  /** Folder for the records of runs that did not pass. */
  readonly recordsDir?: string | undefined;
}

const CLUSTERS_MAX = 4;

/** How many clusters of a lab this machine carries at a time. */
export const concurrentClustersOf = ({ clustersPerCore = 1 }: ServerLab): number =>
  Math.min(availableParallelism() * clustersPerCore, CLUSTERS_MAX);

export class ServersRunner implements Runner {
  readonly #options: ServersRunnerOptions;
  readonly #closed = new AbortController();
  readonly #running = new Set<Promise<unknown>>();
  readonly #semaphore: Semaphore;
  #isolatedRuns: IsolatedRuns | undefined;
  #pooledBackend: PooledBackend | undefined;

  constructor(options: ServersRunnerOptions) {
    this.#options = options;
    setMaxListeners(0, this.#closed.signal);
    const { jobs, lab } = options;
    this.#semaphore = new Semaphore(Math.max(1, jobs ?? concurrentClustersOf(lab)));
  }

  async runSeeds(
    id: string,
    seeds: readonly number[],
    { onSeed }: { onSeed: (result: SeedResult) => void },
  ): Promise<SeedResult[]> {
    const scenario = this.#options.lab.parts.flatMap((p) => p.scenarios).find((s) => s.id === id);
    if (scenario === undefined) throw new Error(`${this.#options.lab.slug} has no scenario ${id}`);
    const hasPriority = scenario.mostlyWaits ?? false;
    return Promise.all(
      seeds.map(async (seed) => {
        const runOnce = () => this.#run(scenario, seed);
        const run = this.#semaphore.run(() => confirmFailure(runOnce), { hasPriority });
        this.#running.add(run);
        const result = await run.finally(() => this.#running.delete(run));
        onSeed(result);
        return result;
      }),
    );
  }

  async #run(scenario: AnyServerScenario, seed: number): Promise<SeedResult> {
    const { lab, loaded, recordsDir, isolation = 'home' } = this.#options;
    if (this.#closed.signal.aborted) return undecided(seed, 'the grading was ended');
    const recordDir = recordsDir && join(recordsDir, `${lab.slug}-${scenario.id}-${seed}`);
    const run = { loaded, seed, recordDir };
    try {
      if (isolation !== 'home') {
        const where = { lab: lab.slug, definition: lab.compiledFile };
        const venue = await findVenue(lab, announceFetch);
        if (this.#closed.signal.aborted) return undecided(seed, 'the grading was ended');
        this.#isolatedRuns ??= venue.open(recordsDir);
        return await this.#isolatedRuns.run({
          type: 'run',
          ...run,
          ...where,
          scenario: scenario.id,
        });
      }
      return await runOnServers({
        ...run,
        system: await loadSystem(lab.on),
        backend: await this.#backend(),
        scenario,
        signal: this.#closed.signal,
      });
    } catch (error) {
      return undecided(seed, (error as Error).message);
    }
  }

  /** A pool belongs to one grading, so no server is ever shared between submissions. */
  async #backend(): Promise<MachineBackend> {
    const { lab } = this.#options;
    const backend = await provideBackend(lab.on, requirementsOf(scenariosOf(lab)), announceFetch);
    this.#pooledBackend ??= backend.pooled?.();
    return this.#pooledBackend ?? backend;
  }

  async close(): Promise<void> {
    this.#closed.abort();
    await this.#isolatedRuns?.close();
    await Promise.allSettled(this.#running);
    await this.#pooledBackend?.close();
  }
}
