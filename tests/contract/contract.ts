/**
 * The contract tests that every simulated lab must pass: the reference passes, the skeleton fails
 * without a crash, no-op programs earn only what is listed, every mutant is killed by the scenario
 * that it names, and one seed gives one trace. `messages.txt` beside the solution is a snapshot of
 * what a student reads for each mutant and for the skeleton.
 *
 * For a costly lab, `npm test` runs the first scenario of each part. The other tests have the tag
 * `long`.
 */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import picocolors from 'picocolors';
import { describe, expect, test } from 'vitest';
import {
  clauseProblemsOf,
  envelopeProblemsOf,
  type Kill,
} from '../../grader/authoring/clause-coverage.ts';
import { runReference, scenariosPassedBy } from '../../grader/authoring/no-op-check.ts';
import { buildNoOpPrograms } from '../../grader/authoring/no-op-programs.ts';
import type { LoadedBundle } from '../../grader/bundler/loaded-bundle.ts';
import { course } from '../../grader/lab/catalog.ts';
import {
  isSimulated,
  type Lab,
  pointsOfPart,
  type SimulatedLab,
  scenariosOf,
} from '../../grader/lab/lab.ts';
import type { Mutant, NoOpPrograms } from '../../grader/lab/mutant.ts';
import type { Scenario } from '../../grader/lab/scenario.ts';
import { labFolder, ROOT } from '../../grader/os/paths.ts';
import { failureLines } from '../../grader/report/terminal.ts';
import type { ScenarioResult, SeedResult } from '../../grader/results/report.ts';
import { openBundle } from '../../grader/runners/simulation/open.ts';
import type { SimulationSession } from '../../grader/runners/simulation/session.ts';
import { loadSubmission } from '../../grader/submission/load.ts';
import { createMessageTests, LONG, lazy, QUICK } from './messages.ts';

const { createColors } = picocolors;
async function bundle(
  lab: SimulatedLab,
  folder: string,
  edits: Mutant['edit'] = [],
): Promise<LoadedBundle> {
  const dependencies = (lab.uses ?? []).map((slug) => [slug, join(ROOT, 'solutions', slug)]);
  const submission = await loadSubmission(lab, folder, {
    edits,
    uses: Object.fromEntries(dependencies),
  });
  if ('problems' in submission) throw new Error(JSON.stringify(submission.problems));
  return submission.loaded;
}

async function openProgram(...args: Parameters<typeof bundle>): Promise<SimulationSession> {
  const [lab] = args;
  return openBundle(lab, await bundle(...args));
}

/** `npm run soundness` tries more seeds. */
const FIRST_SEED = 1;

/** Loads what the lab declares about no-op programs; see `grader/lab/mutant.ts`. */
async function loadNoOpPrograms(solution: string): Promise<NoOpPrograms> {
  const file = join(solution, 'no-ops.ts');
  if (!existsSync(file)) return {};
  return ((await import(pathToFileURL(file).href)) as { default: NoOpPrograms }).default;
}

/** The first run of seeds 1 … count that does not pass, with its trace. */
async function firstFailure(session: SimulationSession, scenario: Scenario, count: number) {
  // A sweep is hundreds of runs, so only the failing one is run again with a trace.
  const keepTrace = scenario.sweep === undefined;
  for (let seed = 1; seed <= count; seed++) {
    const { result, plan } = await session.run(scenario, seed, { keepTrace });
    if (result.verdict === 'passed') continue;
    if (keepTrace) return result;
    return (await session.run(scenario, seed, { keepTrace: true, plan })).result;
  }
  return undefined;
}

/** Formats a failing run as a student sees it, before shrinking. */
function formatFailure(lab: Lab, scenario: Scenario, result: SeedResult): string {
  const lines = failureLines(lab.slug, scenarioResultOf(scenario, result), STYLE);
  const label = `${scenario.id} ${result.finding?.ruleId}`;
  expect(result.finding?.lookAt, `${label} asks no question`).toContain('?');
  expect(lines.slice(0, -1).filter((line) => line.length > 80)).toEqual([]);
  return lines.join('\n');
}

const STYLE = { colours: createColors(false), command: 'lab' };

function scenarioResultOf(scenario: Scenario, firstBad: SeedResult): ScenarioResult {
  const { id, title, points } = scenario;
  const { verdict, virtualMs, events, chart } = firstBad;
  const counts = { earned: 0, seedsRun: 1, seedsPassed: 0, virtualMs, events };
  return { id, title, points, verdict, firstBad, ...counts, ...(chart ? { chart } : {}) };
}

/**
 * Declares the tests of a lab. Each lab calls this from its own file, so that labs run in parallel.
 */
export async function contract(slug: string, { isCostly = false } = {}): Promise<void> {
  const entry = course.find((candidate) => candidate.slug === slug);
  if (entry === undefined) throw new Error(`the course has no ${slug}`);
  const lab = await entry.load();
  // `npm run servers` tests the contract of labs on real servers.
  if (!isSimulated(lab)) throw new Error(`${slug} is on real servers`);
  const labUnderTest = { lab, solution: join(ROOT, 'solutions', slug) };
  const mutants = await entry.mutants();
  const scenarios = lab.parts.flatMap((part) => part.scenarios);
  const quickScenarios = isCostly
    ? lab.parts.flatMap((part) => part.scenarios.slice(0, 1))
    : scenarios;
  const slowScenarios = scenarios.filter((scenario) => !quickScenarios.includes(scenario));

  describe(slug, async () => {
    test('points are whole, and sum to 100', () => {
      const points = scenarios.map((scenario) => scenario.points);
      expect(points.every(Number.isInteger)).toBe(true);
      expect(lab.parts.map(pointsOfPart).reduce((a, b) => a + b, 0)).toBe(100);
      expect(new Set(scenarios.map((s) => s.id)).size).toBe(scenarios.length);
    });

    const noOps = await buildNoOpPrograms(
      lab,
      await loadNoOpPrograms(labUnderTest.solution),
      (edits) => bundle(lab, labUnderTest.solution, edits),
    );
    testReferenceAndNoOps(labUnderTest, noOps, quickScenarios);
    if (slowScenarios.length > 0)
      describe('the other scenarios', LONG, () =>
        testReferenceAndNoOps(labUnderTest, noOps, slowScenarios),
      );

    test('the correct variants build; npm run soundness runs them', LONG, async () => {
      for (const { edit } of await entry.variants()) await bundle(lab, labUnderTest.solution, edit);
    });

    const { testFailure, afterAllFailures, testMessageSnapshot } = createMessageTests(
      labUnderTest.solution,
    );
    const kills: Kill[] = [];
    const skeleton = lazy(() => bundle(lab, join(labFolder(slug), 'skeleton')));
    for (const scenario of scenarios) {
      testFailure(
        `the skeleton fails ${scenario.id}, with a finding`,
        quickScenarios.includes(scenario),
        async () => {
          const result = await expectFailure(await openBundle(lab, await skeleton()), scenario, 1);
          expect(['liveness', 'safety', 'contract']).toContain(result.finding?.kind);
          return `the skeleton\n${formatFailure(lab, scenario, result)}`;
        },
      );
    }
    const firstMutantOf = ({ id }: Scenario) => mutants.find(({ killedBy }) => killedBy === id);
    const quickMutants = isCostly ? quickScenarios.map(firstMutantOf) : mutants;
    for (const mutant of mutants) {
      const { name, killedBy, edit, equivalent } = mutant;
      if (equivalent !== undefined) {
        test(`${name}, which is equivalent, builds`, async () =>
          void (await bundle(lab, labUnderTest.solution, edit)));
        continue;
      }
      testFailure(`${killedBy} kills ${name}`, quickMutants.includes(mutant), async () => {
        const scenario = scenarios.find(({ id }) => id === killedBy);
        if (scenario === undefined) throw new Error(`there is no scenario ${killedBy}`);
        const session = await openProgram(lab, labUnderTest.solution, edit);
        const result = await expectFailure(session, scenario, scenario.seeds?.test ?? 5);
        if (result.finding !== undefined) kills.push({ mutant: name, finding: result.finding });
        return `${name}\n${formatFailure(lab, scenario, result)}`;
      });
    }

    testMessageSnapshot();
    if (lab.clauses !== undefined)
      afterAllFailures('each clause catches a mutant, and each broken rule is in a clause', () =>
        expect([...clauseProblemsOf(lab, kills), ...envelopeProblemsOf(lab)]).toEqual([]),
      );
  });
}

/** Asserts that one of the seeds fails, and returns the first failing run. Closes the session. */
async function expectFailure(
  session: SimulationSession,
  scenario: Scenario,
  seeds: number,
): Promise<SeedResult> {
  const result = await firstFailure(session, scenario, seeds).finally(() => session.close());
  expect(result?.verdict).toBe('failed');
  return result as SeedResult;
}

/** Declares that the solution passes these scenarios, and that programs that do no work do not. */
function testReferenceAndNoOps(
  { lab, solution }: { lab: SimulatedLab; solution: string },
  noOps: Awaited<ReturnType<typeof buildNoOpPrograms>>,
  scenarios: readonly Scenario[],
): void {
  const referenceRuns = lazy(() => runReference(lab, scenarios));
  const otherScenarios = scenariosOf(lab).filter(
    (scenario) => !scenarios.some(({ id }) => id === scenario.id),
  );

  test('the solution passes, and one seed gives one run', QUICK, async () => {
    const secondSession = await openProgram(lab, solution);
    // The trace must be the same in a used realm, and with a recorded trace.
    for (const [scenario, { firstSeedResult: first }] of [...(await referenceRuns())].reverse()) {
      expect([scenario.id, first]).toMatchObject([scenario.id, { verdict: 'passed' }]);
      const { result: secondResult } = await secondSession.run(scenario, FIRST_SEED, {
        keepTrace: true,
      });
      expect([scenario.id, secondResult.traceHash]).toEqual([scenario.id, first.traceHash]);
    }
    secondSession.close();
  });

  for (const noOp of noOps) {
    const { behaviour, expectedPasses } = noOp;
    test(`a program that ${behaviour} earns only what is listed`, QUICK, async () => {
      const passedIds = await scenariosPassedBy(lab, noOp, await referenceRuns());
      const expectedIds = Object.keys(expectedPasses).filter(
        (id) => !otherScenarios.some((other) => other.id === id),
      );
      const label = `scenarios that it passes, and those that solutions/${lab.slug}/no-ops.ts lists; does a "never" lack its "but then it does"?`;
      expect(passedIds, label).toEqual(expectedIds);
    });
  }
}
