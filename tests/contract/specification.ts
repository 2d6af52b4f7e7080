/**
 * The contract tests of a TLA+ lab: the reference and its variants pass, the skeleton earns
 * nothing, each mutant is killed by the scenario that it names, and invariants that say nothing, or
 * forbid everything, earn nothing where invariants are judged. `messages.txt` is a snapshot of what
 * a student reads.
 */
import { join } from 'node:path';
import picocolors from 'picocolors';
import { describe, expect, test } from 'vitest';
import { clauseProblemsOf, type Kill } from '../../grader/authoring/clause-coverage.ts';
import { isSpecification, pointsOfPart, scenariosOf } from '../../grader/lab/lab.ts';
import { loadLab, loadSolutionList } from '../../grader/lab/load.ts';
import type { Mutant, Variant } from '../../grader/lab/mutant.ts';
import type { SpecificationScenario } from '../../grader/lab/scenario.ts';
import { labFolder, solutionFolder } from '../../grader/os/paths.ts';
import { failureLines } from '../../grader/report/terminal.ts';
import type { SeedResult } from '../../grader/results/report.ts';
import {
  checkScenario,
  problemsOf,
  type SpecificationSubmission,
} from '../../grader/runners/specification/check.ts';
import { openSpecification } from '../../grader/runners/specification/open.ts';
import { loadSubmission } from '../../grader/submission/load.ts';
import { createMessageTests, LONG, QUICK } from './messages.ts';

const STYLE = { colours: picocolors.createColors(false), command: 'lab' };

/** The first mutant of each part. */
const sampleOf = (mutants: readonly Mutant[]) =>
  mutants.filter(({ killedBy }, i) => killedBy[0] !== mutants[i - 1]?.killedBy[0]);

/**
 * Declares the tests of a lab. For a costly one, `npm test` runs the reference, the skeleton and a
 * sample of the mutants. The rest has the tag `long`.
 */
export async function specificationContract(
  slug: string,
  { isCostly = false } = {},
): Promise<void> {
  const slowOptions = isCostly ? LONG : QUICK;
  const lab = await loadLab(slug);
  if (!isSpecification(lab)) throw new Error(`${slug} is not a lab about a specification`);
  const mutants = await loadSolutionList<Mutant>(slug, 'mutants');
  const variants = await loadSolutionList<Variant>(slug, 'variants');
  const quickMutants = isCostly ? sampleOf(mutants) : mutants;
  const solution = solutionFolder(slug);
  const scenarios = scenariosOf(lab);

  async function openSubmission(
    folder: string,
    edits: Mutant['edit'] = [],
  ): Promise<SpecificationSubmission> {
    const submission = await loadSubmission(lab, folder, { edits });
    if ('problems' in submission) throw new Error(JSON.stringify(submission.problems));
    return openSpecification(lab as SpecificationSubmission['lab'], submission.loaded);
  }
  const runScenarios = (specification: SpecificationSubmission, selectedScenarios = scenarios) =>
    selectedScenarios.map(
      (scenario) => [scenario.id, checkScenario(specification, scenario)] as const,
    );
  const expectAllPass = (specification: SpecificationSubmission) =>
    expect(
      runScenarios(specification).flatMap(([id, { finding }]) => (finding ? [[id, finding]] : [])),
    ).toEqual([]);

  /** Formats a failure as a student sees it. */
  function formatFailure(
    { id, title, points }: SpecificationScenario,
    firstBad: SeedResult,
  ): string {
    const { verdict, virtualMs, events, finding, states = 0 } = firstBad;
    const counts = { earned: 0, seedsRun: 1, seedsPassed: 0, virtualMs, events, states };
    const lines = failureLines(slug, { id, title, points, verdict, firstBad, ...counts }, STYLE);
    expect(finding?.lookAt, `${id} ${finding?.ruleId} asks no question`).toContain('?');
    expect(lines.filter((line) => line.length > 80)).toEqual([]);
    return lines.join('\n');
  }

  describe(slug, () => {
    const { testFailure, afterAllFailures, testMessageSnapshot } = createMessageTests(solution);
    const kills: Kill[] = [];

    test('the solution passes every scenario', async () => {
      const reference = await openSubmission(solution);
      expect(problemsOf(reference)).toEqual([]);
      expectAllPass(reference);
    });

    testFailure('the skeleton fails every scenario', true, async () => {
      const messages: string[] = [];
      const skeleton = await openSubmission(join(labFolder(slug), 'skeleton'));
      expect(problemsOf(skeleton)).toEqual([]);
      for (const [i, [id, result]] of runScenarios(skeleton).entries()) {
        expect([id, result.verdict]).toEqual([id, 'failed']);
        messages.push(
          `the skeleton\n${formatFailure(scenarios[i] as SpecificationScenario, result)}`,
        );
      }
      return messages.join('\n\n');
    });

    test('points are whole, and sum to 100', () => {
      expect(scenarios.every(({ points }) => Number.isInteger(points))).toBe(true);
      expect(lab.parts.map(pointsOfPart).reduce((a, b) => a + b, 0)).toBe(100);
    });

    test.each([
      ['says nothing', ''],
      ['forbids everything', 'INVARIANT ForbidsEverything'],
    ])(
      'an invariant that %s earns nothing where invariants are judged',
      slowOptions,
      async (_, statement) => {
        const { submittedFiles, ...reference } = await openSubmission(solution);
        const config = lab.entry.replace(/\.tla$/, '.cfg');
        const editedConfig = submittedFiles[config]?.replace(
          /^(INVARIANT|PROPERT)[\s\S]*/m,
          statement,
        );
        const module = submittedFiles[lab.entry]?.replace(
          /^={4,}/m,
          'ForbidsEverything == FALSE\n$&',
        );
        const vacuousSpec = {
          ...reference,
          submittedFiles: {
            ...submittedFiles,
            [config]: editedConfig ?? '',
            [lab.entry]: module ?? '',
          },
        };
        const invariantScenarios = scenarios.filter(({ checks }) =>
          checks.some(({ properties }) => !properties),
        );
        const nonFailures = runScenarios(vacuousSpec, invariantScenarios).filter(
          ([, { verdict }]) => verdict !== 'failed',
        );
        expect(nonFailures).toEqual([]);
      },
    );

    for (const mutant of mutants) {
      const { killedBy, name, edit } = mutant;
      testFailure(`${killedBy} kills ${name}`, quickMutants.includes(mutant), async () => {
        const scenario = scenarios.find(({ id }) => id === killedBy);
        if (scenario === undefined) throw new Error(`there is no scenario ${killedBy}`);
        const result = checkScenario(await openSubmission(solution, edit), scenario);
        expect(result.verdict).toBe('failed');
        if (result.finding !== undefined) kills.push({ mutant: name, finding: result.finding });
        return `${name}\n${formatFailure(scenario, result)}`;
      });
    }

    for (const { name, edit } of variants)
      test(`${name} is correct, too`, slowOptions, async () =>
        expectAllPass(await openSubmission(solution, edit)),
      );

    testMessageSnapshot();
    if (lab.clauses !== undefined)
      afterAllFailures('each clause catches a mutant, and each broken rule is in a clause', () =>
        expect(clauseProblemsOf(lab, kills)).toEqual([]),
      );
  });
}
