/**
 * Runs the seeds of a scenario. One failure decides the verdict; further seeds only show how common
 * it is. With a livelock each seed takes seconds, so failed runs share a budget. It is charged in
 * events and in seed order, so that a report does not depend on the machine's speed or core count.
 */
import { type AnyScenario, hasManyRunsPerSeed } from '../lab/scenario.ts';
import type { SeedResult } from '../results/report.ts';
import { type Runner, WORKER_ENDED } from '../runners/runner.ts';

/** Seeds are handed out in chunks, so that all cores have work until the end. */
const SEEDS_PER_JOB = 10;
/** The event budget. Most failed runs use only a few thousand, so usually all seeds still run. */
export const FAILED_EVENTS_MAX = 100_000;
/** A scenario ends when this many seeds in a row have killed every worker that tried them. */
const LOST_SEEDS_MAX = 2;

export const isLostSeed = ({ undecided }: SeedResult) => undecided?.startsWith(WORKER_ENDED);

/** When the seeds of a scenario run, among those of others. The lowest rank goes first. */
export interface SeedOrder {
  readonly firstRank: number;
  readonly furtherRank: number;
  readonly onFirstSeed: (result: SeedResult) => void;
}

interface RunSeedsOptions {
  readonly order?: SeedOrder | undefined;
  /** No seed is tried after failed runs have taken this many events; with 0, after one has failed. */
  readonly failedEventsMax: number;
  /** Whether the same seed must give the same run, which a grading for a course verifies. */
  readonly shouldCheckDeterminism?: boolean;
  /** Called with the number of seeds that have just been run or skipped. */
  readonly onSeeds: (count: number) => void;
}

/** Returns the results in the order of `seeds`. */
export async function runSeeds(
  scenario: AnyScenario,
  seeds: readonly number[],
  runner: Runner,
  { failedEventsMax, shouldCheckDeterminism = false, onSeeds, order }: RunSeedsOptions,
): Promise<SeedResult[]> {
  const budget = new FailureBudget(seeds, failedEventsMax);
  const onSeed = (result: SeedResult) => {
    budget.record(result);
    onSeeds(1);
    if (result.seed === seeds[0]) order?.onFirstSeed(result);
  };
  const chunks =
    order?.firstRank === order?.furtherRank
      ? chunksOf(scenario, seeds)
      : [seeds.slice(0, 1), ...chunksOf(scenario, seeds.slice(1))];
  const runs = chunks.map(async (chunk, i) => {
    const options = {
      shouldCheckDeterminism: shouldCheckDeterminism && i === 0,
      rank: i === 0 ? order?.firstRank : order?.furtherRank,
      failedEventsMax,
      onSeed,
      signal: budget.signal,
    };
    const results = await runner.runSeeds(scenario.id, chunk, options);
    onSeeds(chunk.length - results.length);
    return results;
  });
  const results = (await Promise.all(runs)).flat();
  const positions = new Map(seeds.map((seed, i) => [seed, i]));
  results.sort((a, b) => (positions.get(a.seed) ?? 0) - (positions.get(b.seed) ?? 0));
  return budget.signal.aborted ? budget.chargedResults : results;
}

function chunksOf(scenario: AnyScenario, seeds: readonly number[]): number[][] {
  // A seed with variations is slow, so each goes separately to whichever worker is idle.
  const size = hasManyRunsPerSeed(scenario) ? 1 : SEEDS_PER_JOB;
  const chunks: number[][] = [];
  for (let i = 0; i < seeds.length; i += size) chunks.push(seeds.slice(i, i + size));
  return chunks;
}

/** Charges results in seed order, and aborts `signal` when the budget is exhausted or workers keep dying. */
class FailureBudget {
  readonly #controller = new AbortController();
  readonly signal = this.#controller.signal;
  readonly chargedResults: SeedResult[] = [];
  readonly #seeds: readonly number[];
  readonly #resultsBySeed = new Map<number, SeedResult>();
  #eventsLeft: number;
  #lostSeedCount = 0;

  constructor(seeds: readonly number[], eventsMax: number) {
    this.#seeds = seeds;
    this.#eventsLeft = eventsMax;
  }

  record(result: SeedResult): void {
    this.#resultsBySeed.set(result.seed, result);
    while (!this.signal.aborted) {
      const seed = this.#seeds[this.chargedResults.length];
      const next = seed === undefined ? undefined : this.#resultsBySeed.get(seed);
      if (next === undefined) return;
      this.chargedResults.push(next);
      this.#lostSeedCount = isLostSeed(next) ? this.#lostSeedCount + 1 : 0;
      if (this.#lostSeedCount === LOST_SEEDS_MAX) this.#controller.abort();
      if (next.verdict !== 'failed') continue;
      this.#eventsLeft -= next.events;
      if (this.#eventsLeft <= 0) this.#controller.abort();
    }
  }
}
