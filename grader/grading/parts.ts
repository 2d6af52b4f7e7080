/**
 * Schedules the parts of a lab: the order in which scenarios run and are reported, and which parts
 * are blocked.
 */
import type { Lab, Part } from '../lab/lab.ts';
import type { AnyScenario } from '../lab/scenario.ts';
import type { Explanation, PartResult } from '../results/report.ts';
import type { Runner } from '../runners/runner.ts';
import { addQuestionPoints, blockedPart, buildPartResult } from './assemble.ts';
import type { RunnerGradeOptions } from './options.ts';
import { gradeScenario, seedsOf } from './scenario.ts';

export async function gradeParts(
  lab: Lab,
  runner: Runner,
  options: RunnerGradeOptions,
  pendingExplanation: Promise<Explanation | undefined>,
): Promise<PartResult[]> {
  const seedsFor = (s: AnyScenario) => seedsOf(lab, s, options.seeds);
  const isSelected = (s: AnyScenario) => options.only === undefined || options.only.includes(s.id);
  const selectedScenarios = lab.parts.flatMap((p) => p.scenarios).filter(isSelected);
  const seedsTotal = selectedScenarios.reduce((sum, s) => sum + seedsFor(s).length, 0);
  const reportProgress = options.onProgress ?? (() => {});
  reportProgress({ type: 'planned', scenarios: selectedScenarios.length, seeds: seedsTotal });
  let seedsDone = 0;
  const onSeeds = (count: number) => {
    seedsDone += count;
    reportProgress({ type: 'seeds', done: Math.min(seedsDone, seedsTotal), total: seedsTotal });
  };

  // Results are reported in the order in which scenarios start, whichever finishes first.
  let lastReported: Promise<unknown> = Promise.resolve();
  const startScenario = (part: Part, scenario: AnyScenario) => {
    const pendingResult = gradeScenario(scenario, seedsFor(scenario), runner, options, onSeeds);
    const result = Promise.all([pendingResult, lastReported]).then(([outcome]) => {
      reportProgress({ type: 'scenario', part: part.id, result: outcome });
      return outcome;
    });
    lastReported = result;
    return result;
  };

  // A part starts as soon as each part that it needs has a point, so that no core sits idle.
  const results: Promise<PartResult>[] = [];
  const hasPointsByPart = new Map<string, Promise<boolean>>();
  const blockerOf = async ({ needs = [] }: Part) => {
    for (const [id, hasPoints] of options.shouldRunBlockedParts ? [] : hasPointsByPart)
      if (needs.includes(id) && !(await hasPoints)) return id;
    return undefined;
  };
  for (const part of lab.parts) {
    const scenarios = part.scenarios.filter(isSelected);
    const gradesQuestions = part.explain !== undefined && options.only === undefined;
    if (scenarios.length === 0 && !gradesQuestions) continue;
    const blockerId = await blockerOf(part);
    if (blockerId !== undefined) onSeeds(scenarios.reduce((sum, s) => sum + seedsFor(s).length, 0));
    const outcomes = blockerId === undefined ? scenarios.map((s) => startScenario(part, s)) : [];
    const result = Promise.all(outcomes).then(async (scenarioResults) => {
      if (blockerId !== undefined)
        return blockedPart(part, { scenarios, gradesQuestions, blockerId });
      return gradesQuestions
        ? addQuestionPoints(buildPartResult(part, scenarioResults), part, await pendingExplanation)
        : buildPartResult(part, scenarioResults);
    });
    results.push(result);
    hasPointsByPart.set(part.id, anyHasPoints([...outcomes, result]));
  }
  return Promise.all(results);
}

/**
 * Resolves to true as soon as any result has a point. Rejections are ignored here, because the
 * caller awaits the same promises.
 */
function anyHasPoints(results: readonly Promise<{ readonly earned: number }>[]): Promise<boolean> {
  const checks = results.map(async (result) => (await result).earned > 0 || Promise.reject());
  return Promise.any(checks).catch(() => false);
}
