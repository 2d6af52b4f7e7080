/** Grades a built program on chosen scenarios, and reports whether each ends as expected. */
import type { BundleResult } from '../../grader/bundler/loaded-bundle.ts';
import { openRunner } from '../../grader/grading/grade.ts';
import type { SeedChoice } from '../../grader/grading/options.ts';
import { gradeScenario, seedsOf } from '../../grader/grading/scenario.ts';
import { asSimulated, runnableScenariosOf } from '../../grader/lab/lab.ts';
import { loadLab } from '../../grader/lab/load.ts';
import type { ScenarioResult } from '../../grader/results/report.ts';
import { SubmissionBuildError } from '../../grader/submission/load.ts';

interface Expectation {
  readonly slug?: string;
  /** A pattern for the ids of scenarios and hunts. */
  readonly ids: string;
  readonly seeds?: SeedChoice | undefined;
  readonly isExpected?: (result: ScenarioResult) => boolean;
}

const passes = ({ verdict }: ScenarioResult) => verdict === 'passed';
export const breaksRule = ({ verdict, firstBad }: ScenarioResult) =>
  verdict === 'failed' && !['crash', 'runaway'].includes(firstBad?.finding?.kind ?? '');

export function report(isOk: boolean, text: string): void {
  console.log(`${isOk ? '✓' : '✗'} ${text}`);
  if (!isOk) process.exitCode = 1;
}

export async function gradeAndExpect(
  name: string,
  buildResult: BundleResult,
  expectation: Expectation,
): Promise<void> {
  const { slug = 'raft', ids, seeds = { mode: 'test' }, isExpected = passes } = expectation;
  if ('problems' in buildResult) throw new SubmissionBuildError(buildResult.problems);
  const lab = asSimulated(await loadLab(slug));
  const scenarios = runnableScenariosOf(lab).filter(({ id }) => new RegExp(`^(${ids})$`).test(id));
  if (scenarios.length === 0) throw new Error(`${slug} has no scenario ${ids}`);
  const runner = await openRunner(lab, buildResult.loaded, {});
  const gradingTasks = scenarios.map(async (scenario) => {
    const options = { seeds, shrinkBudget: 0 };
    const result = await gradeScenario(
      scenario,
      seedsOf(lab, scenario, seeds),
      runner,
      options,
      () => {},
    );
    const { seed, finding, undecided } = result.firstBad ?? {};
    const reason = finding ? `${finding.ruleId}: ${finding.evidence}` : undecided;
    const outcome = `${result.seedsPassed}/${result.seedsRun} seeds pass${reason ? `; seed ${seed}: ${reason}` : ''}`;
    report(isExpected(result), `${name} ${scenario.id}: ${outcome}`);
  });
  await Promise.all(gradingTasks).finally(() => runner.close());
}
