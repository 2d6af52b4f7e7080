/** One scenario of a submission, with all its seeds: a verdict, and the first failure, shrunk. */

import { isSpecification, type Lab, seedCounts } from '../lab/lab.ts';
import { type AnyScenario, hasVariations } from '../lab/scenario.ts';
import { allPlain } from '../results/plain.ts';
import type { ScenarioResult, SeedResult, Shrunk } from '../results/report.ts';
import type { Runner } from '../runners/runner.ts';
import { isFleet } from '../sim/names.ts';
import type { GradeOptions, SeedChoice } from './options.ts';

/** The public seeds: 1, 2, 3 … in every scenario. */
export function seedsOf(lab: Lab, scenario: AnyScenario, choice: SeedChoice): readonly number[] {
  if (isSpecification(lab)) return [1];
  if ('list' in choice) return choice.list;
  const seeds = seedCounts(lab, scenario);
  if ('from' in choice) return choice.from.slice(0, seeds.grade);
  const count =
    'count' in choice ? countOf(scenario, choice.count, seeds.grade) : seeds[choice.mode];
  return Array.from({ length: count }, (_, i) => i + 1);
}

/** Where a seed is hundreds of runs, a large number of them would take hours: a twentieth will do. */
const countOf = (scenario: AnyScenario, wanted: number, grade: number): number =>
  hasVariations(scenario) && wanted > grade ? Math.max(grade, Math.ceil(wanted / 20)) : wanted;

/** Seeds are handed out in pieces, so that all cores have work until the end. */
const SEEDS_PER_JOB = 10;

/** What is different from one grading to another. */
type Choice = Pick<GradeOptions, 'seeds' | 'shrinkBudget' | 'onProgress'>;

/** `onSeeds` is called with the number of seeds that have just been done. */
export async function gradeScenario(
  scenario: AnyScenario,
  seeds: readonly number[],
  runner: Runner,
  options: Choice,
  onSeeds: (count: number) => void,
): Promise<ScenarioResult> {
  // Whoever grades for a course must be able to rely on "same seed, same run".
  const isForCourse = 'mode' in options.seeds && options.seeds.mode === 'grade';
  const runs = piecesOf(scenario, seeds).map(async (piece, i) => {
    const choice = { checkTwice: isForCourse && i === 0, onSeed: () => onSeeds(1) };
    const results = await runner.runSeeds(scenario.id, piece, choice);
    onSeeds(piece.length - results.length);
    return results;
  });
  const results = (await Promise.all(runs)).flat().map(allPlain);
  results.sort((a, b) => seeds.indexOf(a.seed) - seeds.indexOf(b.seed));
  const firstBad =
    results.find((r) => r.verdict === 'failed') ?? results.find((r) => r.verdict === 'undecided');
  const shrunk = firstBad && (await shrunkOf(scenario, firstBad, runner, options));
  const verdict = firstBad?.verdict ?? 'passed';
  const { id, title, points } = scenario;
  const notes = [...(results[0]?.notes ?? []), ...leftOut(seeds.length - results.length)];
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

function piecesOf(scenario: AnyScenario, seeds: readonly number[]): number[][] {
  // The next seed of one with variations is for whichever worker is idle.
  const size = hasVariations(scenario) ? 1 : SEEDS_PER_JOB;
  const pieces: number[][] = [];
  for (let i = 0; i < seeds.length; i += size) pieces.push(seeds.slice(i, i + size));
  return pieces;
}

/** Undefined for what did not fail, or cannot be run again. */
async function shrunkOf(
  scenario: AnyScenario,
  { verdict, seed, traceHash, finding }: SeedResult,
  runner: Runner,
  { shrinkBudget, onProgress }: Choice,
): Promise<Shrunk | undefined> {
  if (verdict !== 'failed' || traceHash === '') return undefined;
  if (runner.shrink === undefined || shrinkBudget === 0) return undefined;
  onProgress?.({ type: 'shrinking', scenario: scenario.id });
  // Neither a fleet nor what never ends is shrunk, but the story is told.
  const isLarge = 'nodes' in scenario && isFleet(scenario.nodes);
  const isEndless = finding?.ruleId === 'endless-loop';
  const budget = isLarge || isEndless ? 0 : shrinkBudget;
  const found = await runner.shrink(scenario.id, seed, budget);
  // The plan is data to run again, and none of the submission's.
  return found && { ...found, finding: allPlain(found.finding) };
}

/** A run that has to be cut off costs seconds: the seeds after it are not tried. */
const leftOut = (seeds: number) =>
  seeds === 0 ? [] : [`seeds not tried, because a run had to be cut off: ${seeds}`];
