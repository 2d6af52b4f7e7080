/** Grades one scenario with all its seeds, and shrinks the first failure. */

import { isSpecification, type Lab, seedCounts } from '../lab/lab.ts';
import { type AnyScenario, hasVariations } from '../lab/scenario.ts';
import type { ScenarioResult, SeedResult, ShrinkResult } from '../results/report.ts';
import { sanitizeDeep } from '../results/sanitize.ts';
import type { Runner } from '../runners/runner.ts';
import { isLargeCluster } from '../sim/names.ts';
import type { GradeOptions, SeedChoice } from './options.ts';

/** Returns the seeds to run. Unless `choice` lists others, these are the public 1, 2, 3 … */
export function seedsOf(lab: Lab, scenario: AnyScenario, choice: SeedChoice): readonly number[] {
  if (isSpecification(lab)) return [1];
  if ('list' in choice) return choice.list;
  if ('script' in scenario && scenario.script?.seed !== undefined) return [scenario.script.seed];
  const seeds = seedCounts(lab, scenario);
  if ('from' in choice) return choice.from.slice(0, seeds.grade);
  const count =
    'count' in choice ? cappedSeedCount(scenario, choice.count, seeds.grade) : seeds[choice.mode];
  return Array.from({ length: count }, (_, i) => i + 1);
}

/** A seed with variations takes hundreds of runs, so a large seed count is cut to a twentieth. */
const cappedSeedCount = (
  scenario: AnyScenario,
  requestedCount: number,
  gradingCount: number,
): number =>
  hasVariations(scenario) && requestedCount > gradingCount
    ? Math.max(gradingCount, Math.ceil(requestedCount / 20))
    : requestedCount;

/** Seeds are handed out in chunks, so that all cores have work until the end. */
const SEEDS_PER_JOB = 10;

/** The options of a grading that affect a single scenario. */
export type ScenarioOptions = Pick<GradeOptions, 'seeds' | 'shrinkBudget' | 'onProgress'>;

/** `onSeeds` is called with the number of seeds that have just been done. */
export async function gradeScenario(
  scenario: AnyScenario,
  seeds: readonly number[],
  runner: Runner,
  options: ScenarioOptions,
  onSeeds: (count: number) => void,
): Promise<ScenarioResult> {
  // Grading for a course verifies determinism: the same seed must give the same run.
  const isForCourse = 'mode' in options.seeds && options.seeds.mode === 'grade';
  const runs = chunksOf(scenario, seeds).map(async (chunk, i) => {
    const runOptions = { checkTwice: isForCourse && i === 0, onSeed: () => onSeeds(1) };
    const results = await runner.runSeeds(scenario.id, chunk, runOptions);
    onSeeds(chunk.length - results.length);
    return results;
  });
  const results = (await Promise.all(runs)).flat().map(sanitizeDeep);
  results.sort((a, b) => seeds.indexOf(a.seed) - seeds.indexOf(b.seed));
  const firstBad =
    results.find((r) => r.verdict === 'failed') ?? results.find((r) => r.verdict === 'undecided');
  const shrunk = firstBad && (await shrinkFailure(scenario, firstBad, runner, options));
  const verdict = firstBad?.verdict ?? 'passed';
  const { id, title, points } = scenario;
  const notes = [...(results[0]?.notes ?? []), ...skippedSeedsNote(seeds.length - results.length)];
  const { chart, states } = firstBad ?? results[0] ?? {};
  return {
    id,
    title,
    points,
    earned: verdict === 'passed' ? points : 0,
    verdict,
    seedsRun: results.length,
    seedsPassed: results.filter((r) => r.verdict === 'passed').length,
    ...(scenario.hidden ? { hidden: true as const } : {}),
    ...(firstBad ? { firstBad } : {}),
    ...(shrunk ? { shrunk } : {}),
    virtualMs: results.reduce((sum, r) => sum + r.virtualMs, 0),
    events: results.reduce((sum, r) => sum + r.events, 0),
    ...(notes.length > 0 ? { notes } : {}),
    ...(chart ? { chart } : {}),
    ...(states === undefined ? {} : { states }),
  };
}

function chunksOf(scenario: AnyScenario, seeds: readonly number[]): number[][] {
  // A seed with variations is slow, so each goes separately to whichever worker is idle.
  const size = hasVariations(scenario) ? 1 : SEEDS_PER_JOB;
  const chunks: number[][] = [];
  for (let i = 0; i < seeds.length; i += size) chunks.push(seeds.slice(i, i + size));
  return chunks;
}

/** Shrinks a failed run. Returns undefined if the run did not fail or cannot be replayed. */
async function shrinkFailure(
  scenario: AnyScenario,
  { verdict, seed, traceHash }: SeedResult,
  runner: Runner,
  { shrinkBudget, onProgress }: ScenarioOptions,
): Promise<ShrinkResult | undefined> {
  if (verdict !== 'failed' || traceHash === '') return undefined;
  if (runner.shrink === undefined) return undefined;
  onProgress?.({ type: 'shrinking', scenario: scenario.id, seed });
  // Large clusters are not shrunk. A budget of 0 still produces the story.
  const isLarge = 'nodes' in scenario && isLargeCluster(scenario.nodes);
  const budget = isLarge ? 0 : shrinkBudget;
  const shrunk = await runner.shrink(scenario.id, seed, budget);
  // Only the finding is sanitized. The plan must stay replayable, and holds nothing from the
  // submission.
  return shrunk && { ...shrunk, finding: sanitizeDeep(shrunk.finding) };
}

/** A run that times out costs seconds, so the seeds after it are skipped. */
const skippedSeedsNote = (seeds: number) =>
  seeds === 0 ? [] : [`seeds not tried, because a run had to be cut off: ${seeds}`];
