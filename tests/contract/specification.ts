/**
 * The contract tests of a TLA+ lab: the reference and its variants pass, the skeleton earns
 * nothing, each mutant is killed by the scenario that it names, and invariants that say nothing, or
 * forbid everything, earn nothing where invariants are judged.
 */
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { asFailedRun, bundleWithReferences } from '../../grader/authoring/first-failure.ts';
import { isSpecification, pointsOfPart, scenariosOf } from '../../grader/lab/lab.ts';
import { loadLab, loadSolutionList } from '../../grader/lab/load.ts';
import type { Mutant, Variant } from '../../grader/lab/mutant.ts';
import { labFolder, solutionFolder } from '../../grader/os/paths.ts';
import {
  checkScenario,
  problemsOf,
  type SpecificationSubmission,
} from '../../grader/runners/specification/check.ts';
import { openSpecification } from '../../grader/runners/specification/open.ts';
import { createMessageChecker } from './messages.ts';
import { testMutants } from './mutants.ts';
import { DEEP, LONG, QUICK } from './options.ts';

/**
 * Declares the tests of a lab. For a costly one, `npm test` runs the reference and the skeleton.
 * The rest has the tag `long`.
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
  const solution = solutionFolder(slug);
  const scenarios = scenariosOf(lab);

  const openSubmission = async (folder: string, edits: Mutant['edit'] = []) =>
    openSpecification(lab, await bundleWithReferences(lab, edits, folder));
  const runScenarios = (specification: SpecificationSubmission, selectedScenarios = scenarios) =>
    selectedScenarios.map(
      (scenario) => [scenario.id, checkScenario(specification, scenario)] as const,
    );
  const expectAllPass = (specification: SpecificationSubmission) =>
    expect(
      runScenarios(specification).flatMap(([id, { finding }]) => (finding ? [[id, finding]] : [])),
    ).toEqual([]);

  describe(slug, () => {
    const checkMessage = createMessageChecker(lab);

    test('the solution passes every scenario', async () => {
      const reference = await openSubmission(solution);
      expect(problemsOf(reference)).toEqual([]);
      expectAllPass(reference);
    });

    test('the skeleton fails every scenario', QUICK, async () => {
      const skeleton = await openSubmission(join(labFolder(slug), 'skeleton'));
      expect(problemsOf(skeleton)).toEqual([]);
      for (const scenario of scenarios) {
        const result = checkScenario(skeleton, scenario);
        checkMessage('the skeleton', asFailedRun('the skeleton', scenario, result));
      }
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

    describe('the mutants', slowOptions, () => testMutants(lab, mutants, checkMessage));

    for (const { name, edit } of variants)
      test(`${name} is correct, too`, DEEP, async () =>
        expectAllPass(await openSubmission(solution, edit)),
      );
  });
}
