/** Runs scenarios on real servers, a few clusters at a time. */
import { setMaxListeners } from 'node:events';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import type { Loaded } from '../../bundler/load.ts';
import type { ServerLab } from '../../lab/lab.ts';
import type { AnyServerScenario } from '../../lab/scenario.ts';
import type { Isolation } from '../../os/isolation.ts';
import type { SeedResult } from '../../results/report.ts';
import { findBackend } from '../../servers/backend.ts';
import { loadSystem } from '../../servers/systems.ts';
import type { Runner } from '../runner.ts';
import { runOnServers, undecided } from './run.ts';
import { Places } from './semaphore.ts';

export interface ServersRunnerOptions {
  readonly lab: ServerLab;
  readonly loaded: Loaded;
  /** Clusters at a time. @default what the lab says for each core, at most 4 */
  readonly jobs?: number | undefined;
  readonly isolation?: Isolation | undefined;
  /** Folder for the records of runs that did not pass. */
  readonly recordsIn?: string | undefined;
}

const CLUSTERS_MAX = 4;

export class ServersRunner implements Runner {
  readonly #options: ServersRunnerOptions;
  readonly #closed = new AbortController();
  readonly #running = new Set<Promise<unknown>>();
  readonly #places: Places;

  constructor(options: ServersRunnerOptions) {
    this.#options = options;
    setMaxListeners(0, this.#closed.signal);
    const { jobs, lab } = options;
    const fitting = availableParallelism() * (lab.clustersPerCore ?? 1);
    this.#places = new Places(Math.max(1, jobs ?? Math.min(fitting, CLUSTERS_MAX)));
  }

  async runSeeds(
    id: string,
    seeds: readonly number[],
    { onSeed }: { onSeed: (result: SeedResult) => void },
  ): Promise<SeedResult[]> {
    const scenario = this.#options.lab.parts.flatMap((p) => p.scenarios).find((s) => s.id === id);
    if (scenario === undefined) throw new Error(`${this.#options.lab.slug} has no scenario ${id}`);
    const goesFirst = scenario.mostlyWaits ?? false;
    return Promise.all(
      seeds.map(async (seed) => {
        const run = this.#places.use(() => this.#run(scenario, seed), { goesFirst });
        this.#running.add(run);
        const result = await run.finally(() => this.#running.delete(run));
        onSeed(result);
        return result;
      }),
    );
  }

  async #run(scenario: AnyServerScenario, seed: number): Promise<SeedResult> {
    const { lab, loaded, recordsIn, isolation } = this.#options;
    if (this.#closed.signal.aborted) return undecided(seed, 'the grading was ended');
    try {
      return await runOnServers({
        system: await loadSystem(lab.on),
        backend: await findBackend(lab.on),
        loaded,
        scenario,
        seed,
        signal: this.#closed.signal,
        ...(isolation ? { isolation } : {}),
        ...(recordsIn ? { keepIn: join(recordsIn, `${lab.slug}-${scenario.id}-${seed}`) } : {}),
      });
    } catch (error) {
      return undecided(seed, (error as Error).message);
    }
  }

  async close(): Promise<void> {
    this.#closed.abort();
    await Promise.allSettled(this.#running);
  }
}
