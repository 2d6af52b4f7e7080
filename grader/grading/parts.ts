/**
 * Schedules the parts of a lab: the order in which scenarios run and are reported, and which parts
 * are blocked.
 */
import type { Lab, Part } from '../lab/lab.ts';
import type { AnyScenario } from '../lab/scenario.ts';
import type { Explanation, PartResult, ScenarioResult } from '../results/report.ts';
import { inHandoutOrder, partsWithin } from '../results/steps.ts';
import type { Runner } from '../runners/runner.ts';
import { addQuestionPoints, blockedPart, buildPartResult, buildReport } from './assemble.ts';
import { FirstFailureSearch } from './first-failure.ts';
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

  const search = startSearch(lab, selectedScenarios, runner, options);

  // Results are reported in the order in which scenarios start, whichever finishes first.
  let lastReported: Promise<unknown> = Promise.resolve();
  const startScenario = (part: Part, scenario: AnyScenario) => {
    const pendingResult =
      search?.grade(scenario, seedsFor(scenario), onSeeds) ??
      gradeScenario(scenario, seedsFor(scenario), runner, options, onSeeds);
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
    if (blockerId !== undefined) {
      onSeeds(scenarios.reduce((sum, s) => sum + seedsFor(s).length, 0));
      search?.block(scenarios);
    }
    const toRun = blockerId === undefined ? inHandoutOrder(part).filter(isSelected) : [];
    const outcomes = toRun.map((s) => startScenario(part, s));
    const result = Promise.all(outcomes).then(async (finished) => {
      const scenarioResults = resultsIn(part, finished);
      if (blockerId !== undefined)
        return blockedPart(part, { scenarios, gradesQuestions, blockerId });
      return gradesQuestions
        ? addQuestionPoints(buildPartResult(part, scenarioResults), part, await pendingExplanation)
        : buildPartResult(part, scenarioResults);
    });
    results.push(result);
    hasPointsByPart.set(part.id, anyHasPoints([...outcomes, result]));
  }
  const parts = await Promise.all(results);
  return search?.complete(parts) ?? parts;
}

/** The results that belong to a part, in the order of its definition. */
const resultsIn = ({ scenarios }: Part, results: readonly ScenarioResult[]) =>
  scenarios.flatMap(({ id }) => results.filter((result) => result.id === id));

function startSearch(
  lab: Lab,
  scenarios: readonly AnyScenario[],
  runner: Runner,
  options: RunnerGradeOptions,
): FirstFailureSearch | undefined {
  // Only a simulation can go back to a failure.
  if (options.firstFailureOnly === undefined || runner.shrink === undefined) return undefined;
  const parts = partsWithin<Part>(
    lab.parts,
    scenarios.map(({ id }) => id),
  );
  const announce = (results: readonly ScenarioResult[]) => {
    const begun = parts
      .map((part) => buildPartResult(part, resultsIn(part, results)))
      .filter((part) => part.scenarios.length > 0);
    options.onProgress?.({ type: 'failure', report: buildReport(lab, '', [], begun) });
  };
  return new FirstFailureSearch({ ...options.firstFailureOnly, parts, runner, options, announce });
}

/**
 * Resolves to true as soon as any result has a point. Rejections are ignored here, because the
 * caller awaits the same promises.
 */
function anyHasPoints(results: readonly Promise<{ readonly earned: number }>[]): Promise<boolean> {
  const checks = results.map(async (result) => (await result).earned > 0 || Promise.reject());
  return Promise.any(checks).catch(() => false);
}
