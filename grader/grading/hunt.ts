/**
 * Runs the hunts of a lab with consecutive seeds on all cores, until one fails or time runs out. A
 * failure is an ordinary run, which can be shrunk, saved and replayed.
 */

import { availableParallelism } from 'node:os';
import type { SimulatedLab } from '../lab/lab.ts';
import { hasVariations, type Scenario } from '../lab/scenario.ts';
import type { BuildProblem, ScenarioResult } from '../results/report.ts';
import { loadSubmission } from '../submission/load.ts';
import { openRunner } from './grade.ts';
import type { GradeOptions } from './options.ts';
import { gradeScenario } from './scenario.ts';

export interface HuntOptions
  extends Pick<GradeOptions, 'submission' | 'uses' | 'edits' | 'jobs' | 'shrinkBudget'> {
  readonly lab: SimulatedLab;
  readonly hunts: readonly Scenario[];
  readonly firstSeed: number;
  /** Polled before each batch of seeds. A batch takes seconds, and is always finished. */
  readonly isOver: () => boolean;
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
      readonly type: 'nothing';
      readonly progress: HuntProgress;
      /** The failure that was being shrunk when the hunt was aborted. */
      readonly lost?: { readonly scenario: string; readonly seed: number };
    }
  | { readonly type: 'unusable'; readonly problems: readonly BuildProblem[] };

/**
 * Seeds per worker in one batch. A hunt with variations gets one, as its seeds take hundreds of
 * runs each.
 */
const SEEDS_PER_BATCH = 10;

export interface SeedBatch {
  readonly scenario: Scenario;
  readonly seeds: readonly number[];
}

/**
 * Yields batches forever, always for the hunt that has had the fewest events, with enough seeds for
 * all workers. Pass the event count of the last batch to `next`.
 */
export function* seedBatchesOf(
  hunts: readonly Scenario[],
  firstSeed: number,
  workers = 1,
): Generator<SeedBatch, never, number> {
  const huntStates = hunts.map((scenario) => ({ scenario, seed: firstSeed, events: 0 }));
  for (;;) {
    const next = huntStates.reduce((a, b) => (b.events < a.events ? b : a));
    const count = workers * (hasVariations(next.scenario) ? 1 : SEEDS_PER_BATCH);
    const seeds = Array.from({ length: count }, (_, i) => next.seed + i);
    next.seed += count;
    next.events += yield { scenario: next.scenario, seeds };
  }
}

export async function hunt(options: HuntOptions): Promise<HuntOutcome> {
  const { lab, hunts, firstSeed, isOver, signal, shrinkBudget, onProgress } = options;
  const { jobs = availableParallelism() } = options;
  const submission = await loadSubmission(lab, options.submission, options);
  if ('problems' in submission) return { type: 'unusable', problems: submission.problems };
  const runner = await openRunner(lab, submission.loaded, { ...options, jobs });
  let progress: HuntProgress = { seeds: 0, events: 0, virtualMs: 0, undecided: 0, activity: '' };
  const updateProgress = (change: Partial<HuntProgress>) => {
    progress = { ...progress, ...change };
    onProgress?.(progress);
  };
  const aborted = new Promise<undefined>((resolve) => {
    if (signal.aborted) resolve(undefined);
    else signal.addEventListener('abort', () => resolve(undefined), { once: true });
  });
  try {
    const batches = seedBatchesOf(hunts, firstSeed, jobs);
    for (let events = 0; !isOver(); ) {
      const { scenario, seeds } = batches.next(events).value;
      const onSeeds = (count: number) =>
        updateProgress({ seeds: progress.seeds + count, activity: scenario.id });
      let isShrinking = false;
      const scenarioOptions = {
        seeds: { list: seeds },
        ...(shrinkBudget === undefined ? {} : { shrinkBudget }),
        onProgress() {
          isShrinking = true;
          updateProgress({ activity: `shrinking a failure of ${scenario.id}` });
        },
      };
      const result = await Promise.race([
        gradeScenario(scenario, seeds, runner, scenarioOptions, onSeeds),
        aborted,
      ]);
      if (result === undefined) {
        const lost = isShrinking ? { lost: { scenario: scenario.id, seed: seeds[0] ?? 0 } } : {};
        return { type: 'nothing', progress, ...lost };
      }
      events = result.events;
      updateProgress({
        events: progress.events + result.events,
        virtualMs: progress.virtualMs + result.virtualMs,
        undecided:
          progress.undecided +
          (result.verdict === 'undecided' ? result.seedsRun - result.seedsPassed : 0),
      });
      if (result.verdict === 'failed') return { type: 'found', result, progress };
    }
    return { type: 'nothing', progress };
  } finally {
    await runner.close();
  }
}
