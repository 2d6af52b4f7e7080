/**
 * The deep checks of programs in other languages, and the lint of their sources:
 * `npm run ts -- tests/languages/verify.ts <check>`. They need Go, Python and ruff.
 */
import { execa } from 'execa';
import type { BundleResult } from '../../grader/bundler/loaded-bundle.ts';
import { openRunner } from '../../grader/grading/grade.ts';
import type { SeedChoice } from '../../grader/grading/options.ts';
import { gradeScenario, seedsOf } from '../../grader/grading/scenario.ts';
import { asSimulated, runnableScenariosOf } from '../../grader/lab/lab.ts';
import { loadLab } from '../../grader/lab/load.ts';
import type { Mutant } from '../../grader/lab/mutant.ts';
import { type GoModule, runGo, writeModule } from '../../grader/languages/go/build.ts';
import { goSkeletonFolder } from '../../grader/languages/language.ts';
import { loadProgram } from '../../grader/languages/process/node.ts';
import type { ScenarioResult } from '../../grader/results/report.ts';
import { loadGoModule, readGoModule } from '../../grader/submission/go.ts';
import { SubmissionBuildError } from '../../grader/submission/load.ts';
import { withTempFolder } from '../../grader/submission/temp-folder.ts';
import goMutants from '../../solutions/raft/go/mutants.ts';
import {
  etcdRaft,
  etcdRaftWithMembership,
  goReference,
  MIT_MUTANTS,
  mitExample,
  UNSAFE_ETCD_SETTINGS,
} from './programs.ts';

interface Expectation {
  readonly slug?: string;
  /** A pattern for the ids of scenarios and hunts. */
  readonly ids: string;
  readonly seeds?: SeedChoice;
  readonly isExpected?: (result: ScenarioResult) => boolean;
}

const passes = ({ verdict }: ScenarioResult) => verdict === 'passed';
const breaksRule = ({ verdict, firstBad }: ScenarioResult) =>
  verdict === 'failed' && !['crash', 'runaway'].includes(firstBad?.finding?.kind ?? '');

function report(isOk: boolean, text: string): void {
  console.log(`${isOk ? '✓' : '✗'} ${text}`);
  if (!isOk) process.exitCode = 1;
}

async function gradeAndExpect(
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

async function expectKilled(
  moduleOf: (edits: Mutant['edit']) => GoModule,
  mutants: readonly Mutant[],
) {
  for (const { name, edit, killedBy } of mutants)
    await gradeAndExpect(name, await loadGoModule(moduleOf(edit)), {
      ids: killedBy,
      isExpected: breaksRule,
    });
}

const skeleton = () => readGoModule('raft', { folder: goSkeletonFolder('raft') });
const PYTHON_EXAMPLE = 'solutions/raft/line-protocol/election.py';

const CHECKS: Readonly<Record<string, () => Promise<void>>> = {
  async go() {
    await gradeAndExpect('reference', await loadGoModule(goReference()), { ids: '[A-E].*' });
  },
  async 'go-mutants'() {
    // Without a point in part A, the other parts are blocked.
    await gradeAndExpect('skeleton', await loadGoModule(skeleton()), {
      ids: 'A.*',
      seeds: { count: 1 },
      isExpected: breaksRule,
    });
    await expectKilled(goReference, goMutants);
  },
  async mit() {
    await gradeAndExpect('6.5840', await loadGoModule(mitExample()), {
      ids: '[A-D].*',
      seeds: { count: 4 },
    });
    await expectKilled(mitExample, MIT_MUTANTS);
  },
  async python() {
    await gradeAndExpect('Python', loadProgram(`python3 ${PYTHON_EXAMPLE}`), {
      ids: 'A.*',
      seeds: { count: 2 },
    });
  },
  async etcd() {
    await gradeAndExpect('etcd/raft', await loadGoModule(etcdRaft()), {
      ids: '.*',
      seeds: { count: 1 },
    });
    await expectKilled(etcdRaft, UNSAFE_ETCD_SETTINGS);
  },
  async 'etcd-membership'() {
    const buildResult = await loadGoModule(etcdRaftWithMembership());
    await gradeAndExpect('etcd/raft', buildResult, {
      slug: 'raft-membership',
      ids: '.*',
      seeds: { count: 4 },
    });
  },
  async vet() {
    for (const moduleOf of [skeleton, goReference, mitExample, etcdRaft]) {
      const { failed, stderr } = await withTempFolder((folder) => {
        writeModule(moduleOf(), folder);
        return runGo(['vet', './...'], folder);
      });
      report(!failed, `go vet ${moduleOf.name} ${stderr}`);
    }
  },
  async lint() {
    // The template for Classroom 50 runs on the Python of that platform.
    const ruffArguments = [
      "--target-version py315 $(git ls-files '*.py' ':!docs/templates')",
      "$(git ls-files 'docs/templates/*.py')",
    ].map((files) => `--quiet --no-cache --line-length 100 ${files}`);
    for (const command of [
      "gofmt -l $(git ls-files '*.go')",
      ...ruffArguments.flatMap((ruff) => [`ruff check ${ruff}`, `ruff format --diff ${ruff}`]),
    ]) {
      const { failed, all } = await execa(command, { shell: true, all: true, reject: false });
      report(!failed && all === '', `${command} ${all}`);
    }
  },
};

const check = CHECKS[process.argv[2] ?? ''];
if (check === undefined) report(false, `name one of: ${Object.keys(CHECKS).join(', ')}`);
else await check();
