/**
 * Fuzzes a submission: runs the lab's hunts (random scenarios without points) with consecutive
 * seeds on all cores, until one fails or time runs out. A failure is an ordinary run, which can be
 * shrunk, saved and replayed.
 */

import { availableParallelism } from 'node:os';
import type { SimulatedLab } from '../lab/lab.ts';
import { hasManyRunsPerSeed, type Scenario } from '../lab/scenario.ts';
import type { BuildProblem, ScenarioResult } from '../results/report.ts';
import { loadSubmission } from '../submission/load.ts';
import { openRunner } from './grade.ts';
import type { GradeOptions } from './options.ts';
import { gradeScenario, type ScenarioOptions } from './scenario.ts';

export interface HuntOptions
  extends Pick<GradeOptions, 'submission' | 'uses' | 'edits' | 'jobs' | 'shrinkBudget'> {
  readonly lab: SimulatedLab;
  readonly hunts: readonly Scenario[];
  readonly firstSeed: number;
  /** Polled after each batch of seeds. A batch takes seconds, and is always finished. */
  readonly isPastDeadline: () => boolean;
  /** Ends the hunt at once. */
  readonly signal: AbortSignal;
  readonly onProgress?: (progress: HuntProgress) => void;
}

export interface HuntProgress {
  readonly seeds: number;
  /** The number of simulation events processed. */
  readonly events: number;
  readonly virtualMs: number;
  /** The number of undecided runs. */
  readonly undecided: number;
  readonly activity: string;
}

export type HuntOutcome =
  | { readonly type: 'found'; readonly result: ScenarioResult; readonly progress: HuntProgress }
  | {
      readonly type: 'no-failure';
      readonly progress: HuntProgress;
      /** The ids of the hunts in which no run reached a verdict. */
      readonly undecidedHunts: readonly string[];
      /** The failure that was being shrunk when the hunt was aborted. */
      readonly unshrunkFailure?: { readonly scenario: string; readonly seed: number };
    }
  | { readonly type: 'build-failed'; readonly problems: readonly BuildProblem[] };

/**
 * Seeds per worker in a batch. It is 1 for a hunt with variations, whose seeds take hundreds of
 * runs each, and for each hunt's first batch, so that even a short session reaches every hunt.
 */
const SEEDS_PER_BATCH = 10;

/** The minimum cost of a seed. A hunt with zero cost would starve the others. */
const SEED_COST_MIN = 1;

export interface SeedBatch {
  readonly scenario: Scenario;
  readonly seeds: readonly number[];
}

/**
 * Yields batches forever, with enough seeds for all workers. Each is for the hunt with the lowest
 * total cost so far. Pass the last batch's cost, such as its duration, to `next`.
 */
export function* seedBatchesOf(
  hunts: readonly Scenario[],
  firstSeed: number,
  workers = 1,
): Generator<SeedBatch, never, number> {
  const huntStates = hunts.map((scenario) => ({ scenario, seed: firstSeed, cost: 0 }));
  for (;;) {
    const cheapestHunt = huntStates.reduce((a, b) => (b.cost < a.cost ? b : a));
    const isSmallBatch =
      cheapestHunt.seed === firstSeed || hasManyRunsPerSeed(cheapestHunt.scenario);
    const count = workers * (isSmallBatch ? 1 : SEEDS_PER_BATCH);
    const seeds = Array.from({ length: count }, (_, i) => cheapestHunt.seed + i);
    cheapestHunt.seed += count;
    cheapestHunt.cost += Math.max(
      count * SEED_COST_MIN,
      yield { scenario: cheapestHunt.scenario, seeds },
    );
  }
}

export async function hunt(options: HuntOptions): Promise<HuntOutcome> {
  const { lab, hunts, firstSeed, isPastDeadline, signal, shrinkBudget, onProgress } = options;
  const { jobs = availableParallelism() } = options;
  const submission = await loadSubmission(lab, options.submission, options);
  if ('problems' in submission) return { type: 'build-failed', problems: submission.problems };
  const runner = await openRunner(lab, submission.loaded, { ...options, jobs });
  let progress: HuntProgress = { seeds: 0, events: 0, virtualMs: 0, undecided: 0, activity: '' };
  const updateProgress = (change: Partial<HuntProgress>) => {
    progress = { ...progress, ...change };
    onProgress?.(progress);
  };
  const abortPromise = new Promise<undefined>((resolve) => {
    if (signal.aborted) resolve(undefined);
    else signal.addEventListener('abort', () => resolve(undefined), { once: true });
  });
  const undecidedHunts = new Set(hunts.map(({ id }) => id));
  try {
    const batches = seedBatchesOf(hunts, firstSeed, jobs);
    // Hunts are balanced by time, not by events: a scenario that calls a pure class has no events.
    let batchMs = 0;
    do {
      const { scenario, seeds } = batches.next(batchMs).value;
      const startedMs = performance.now();
      const onSeeds = (count: number) =>
        updateProgress({ seeds: progress.seeds + count, activity: scenario.id });
      let shrinkingSeed: number | undefined;
      const scenarioOptions: ScenarioOptions = {
        seeds: { list: seeds },
        ...(shrinkBudget === undefined ? {} : { shrinkBudget }),
        onProgress(event) {
          if (event.type !== 'shrinking') return;
          shrinkingSeed = event.seed;
          updateProgress({ activity: `shrinking a failure of ${scenario.id}` });
        },
      };
      const result = await Promise.race([
        gradeScenario(scenario, seeds, runner, scenarioOptions, onSeeds),
        abortPromise,
      ]);
      if (result === undefined) {
        const unshrunkFailure =
          shrinkingSeed === undefined
            ? {}
            : { unshrunkFailure: { scenario: scenario.id, seed: shrinkingSeed } };
        return {
          type: 'no-failure',
          progress,
          undecidedHunts: [...undecidedHunts],
          ...unshrunkFailure,
        };
      }
      batchMs = performance.now() - startedMs;
      if (result.seedsPassed > 0) undecidedHunts.delete(scenario.id);
      updateProgress({
        events: progress.events + result.events,
        virtualMs: progress.virtualMs + result.virtualMs,
        undecided:
          progress.undecided +
          (result.verdict === 'undecided' ? result.seedsRun - result.seedsPassed : 0),
      });
      if (result.verdict === 'failed') return { type: 'found', result, progress };
    } while (!isPastDeadline());
    return { type: 'no-failure', progress, undecidedHunts: [...undecidedHunts] };
  } finally {
    await runner.close();
  }
}
