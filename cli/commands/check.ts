/** `lab check <lab>`: tells a lab's author which requirements the lab does not meet yet. */

import { join, relative } from 'node:path';
import {
  checkLab,
  checkVariantsBuild,
  findTemplatePlaceholders,
  measureTestCpuMs,
  type Requirement,
} from '../../grader/authoring/check.ts';
import {
  isKilled,
  killMatrix,
  MATRIX_LEGEND,
  type MatrixRow,
  matrixLines,
} from '../../grader/authoring/matrix.ts';
import { checkNoOps } from '../../grader/authoring/no-op-check.ts';
import { checkSoundness, describeFailure, REFERENCE } from '../../grader/authoring/soundness.ts';
import { SEEDS_MAX } from '../../grader/grading/options.ts';
import { type CatalogEntry, isMutantInstalled, isPackagedLab } from '../../grader/lab/catalog.ts';
import { ignoreCourse } from '../../grader/lab/course-file.ts';
import { isServerLab, isSimulated, type Lab, runnableScenariosOf } from '../../grader/lab/lab.ts';
import type { Mutant } from '../../grader/lab/mutant.ts';
import { courseRootOf, workspaceOf } from '../../grader/os/paths.ts';
import { plural, wrap } from '../../grader/results/text.ts';
import { SubmissionBuildError } from '../../grader/submission/load.ts';
import { checkFigures } from '../authoring/figures.ts';
import { checkGeneratedBlocks } from '../authoring/handout.ts';
import { defineCommand } from '../command.ts';
import { typeErrors } from '../grading/typecheck.ts';
import { UsageError } from '../terminal/errors.ts';
import { ProgressLine } from '../terminal/progress.ts';
import type { Ui } from '../terminal/ui.ts';
import { labFolder, requireInstructorCopy } from '../workspace/root.ts';
import { findLab } from '../workspace/select.ts';
import { listFiles } from '../workspace/workspace.ts';

/** A run on real servers takes seconds, and its seed only chooses among a few variants. */
const DEFAULT_SEED_COUNTS = { simulated: 200, onServers: 3 };

export const command = defineCommand({
  summary: 'check whether a lab is ready for students, and say what is missing',
  arguments: { lab: { type: 'required' } },
  options: {
    seeds: {
      type: 'count',
      value: 'count',
      min: 1,
      max: SEEDS_MAX,
      help: `seeds of each scenario for the solution, at least those of lab grade (default: ${DEFAULT_SEED_COUNTS.simulated}; on servers ${DEFAULT_SEED_COUNTS.onServers})`,
    },
    matrix: { type: 'flag', help: 'only show which scenario finds which planted bug' },
    update: { type: 'flag', help: 'rewrite the generated blocks of the handout' },
    soundness: {
      type: 'flag',
      help: 'only run the solution and each variant, with all seeds of all scenarios and hunts',
    },
    mutate: { type: 'flag', help: 'only show which mechanical mutants pass lab test' },
    program: {
      type: 'repeatable',
      value: 'names',
      help: 'mutate these: reference, an alternative, or steps (default: the first two)',
    },
    file: { type: 'repeatable', value: 'names', help: 'mutate only these files of the solution' },
    firstSeeds: {
      type: 'count',
      value: 'count',
      min: 1,
      help: 'run mutants with only so many seeds of each scenario, for a first look',
    },
    skipKilled: { type: 'flag', help: 'leave out the mutants that were killed last time' },
    recheck: { type: 'flag', help: 'also run the mutants that survivors.txt explains' },
  },
  async run(
    ui,
    { lab: slug, seeds: seedsOption, matrix, update, mutate, soundness, ...mutationOptions },
  ) {
    requireInstructorCopy('lab check');
    ignoreCourse();
    const entry = findLab(slug);
    const [mode, conflictingMode] = Object.entries({ soundness, mutate, matrix, update }).flatMap(
      ([name, isGiven]) => (isGiven ? name : []),
    );
    if (conflictingMode !== undefined && mode !== 'matrix') {
      const problem = `--${mode} does not go with --${conflictingMode}`;
      throw new UsageError({ problem, advice: 'run one after the other' });
    }
    if (mutate && isPackagedLab(slug)) {
      const problem = `--mutate needs the explained survivors of ${slug}, which are not installed`;
      throw new UsageError({ problem, advice: 'run this in a clone of the repository' });
    }
    if (mutate) {
      // Imported lazily, because the TypeScript parser is slow to load.
      const { checkMutation } = await import('./check-mutation.ts');
      return checkMutation(ui, await entry.load(), mutationOptions);
    }
    const { program, file, firstSeeds, skipKilled, recheck } = mutationOptions;
    if (program?.length || file?.length || firstSeeds || skipKilled || recheck) {
      const problem =
        '--program, --file, --first-seeds, --skip-killed and --recheck choose mutants';
      throw new UsageError({ problem, advice: 'add --mutate' });
    }
    if (matrix && update) ui.err('--matrix leaves the handout as it is: run --update by itself');
    if (matrix) return printMatrix(ui, await entry.load(), await loadInstalledMutants(ui, entry));
    if (soundness) return printSoundness(ui, entry, seedsOption ?? DEFAULT_SEED_COUNTS.simulated);
    const typeErrorLines = await findTypeErrors(slug);
    // Types are checked before the lab is loaded, because the compiler's errors are clearer than a
    // load error.
    if (typeErrorLines !== undefined)
      printRequirement(ui, { description: 'the types are right', problems: typeErrorLines });
    if (typeErrorLines !== undefined && typeErrorLines.length > 0) {
      ui.out('', 'Everything else is checked once this holds.');
      return 1;
    }
    const [lab, mutants, variants] = await Promise.all([
      entry.load(),
      entry.mutants(),
      entry.variants(),
    ]);
    const seeds =
      seedsOption ??
      (isServerLab(lab) ? DEFAULT_SEED_COUNTS.onServers : DEFAULT_SEED_COUNTS.simulated);
    const installedMutants = await loadInstalledMutants(ui, entry);
    const hasAllMutants = installedMutants.length === mutants.length;
    const bugCountText = `${installedMutants.length} planted bug${installedMutants.length === 1 ? '' : 's'}`;
    ui.err(`${lab.title}: ${bugCountText}`);
    const progress = new ProgressLine();
    const labRequirements = await checkLab({
      lab,
      mutants: installedMutants,
      hasAllMutants,
      variants,
      seeds,
      onProgress: (runs) => progress.update({ type: 'seeds', ...runs }),
      onRequirement(requirement) {
        progress.clear();
        printRequirement(ui, requirement);
      },
    }).catch((error: unknown) => {
      if (!(error instanceof SubmissionBuildError)) throw error;
      return undefined;
    });
    if (labRequirements === undefined) {
      ui.out('', 'Everything else is checked once the solution builds.');
      return 1;
    }
    if (!hasAllMutants)
      printNote(ui, 'not checked: whether each scenario and each clause catches a planted bug');
    const generatedBlocksResult = await checkGeneratedBlocks({
      lab,
      mutants,
      update: update ?? false,
    });
    printRequirement(ui, generatedBlocksResult);
    if (generatedBlocksResult.rewrittenBlocks.length > 0)
      printNote(
        ui,
        `written into the handout: ${generatedBlocksResult.rewrittenBlocks.join(', ')}`,
      );
    const figuresResult = await checkFigures(lab, { update: update ?? false });
    if (figuresResult !== undefined) printRequirement(ui, figuresResult);
    const requirements = [...labRequirements, generatedBlocksResult, figuresResult ?? []].flat();
    const workspace = workspaceOf(slug);
    // Custom labs only: built-in labs have a test for this, and lack `no-ops.ts` when installed.
    if (workspace !== undefined && isSimulated(lab)) {
      const noOpResult = await checkNoOps(lab, workspace);
      printRequirement(ui, noOpResult);
      requirements.push(noOpResult);
    }
    const cpuMs = await measureTestCpuMs(lab);
    if (cpuMs !== undefined)
      ui.out(`- one lab test takes ${(cpuMs / 1000).toFixed(1)} s of CPU here`);
    if (lab.clauses === undefined)
      ui.out('- the contract is only prose: declare clauses, so that each is proved to be checked');
    if (typeErrorLines === undefined) {
      ui.out('- types are not checked without TypeScript: npm install --save-dev typescript');
    }
    for (const placeholder of findTemplatePlaceholders(lab))
      printNote(ui, `still as in the example: ${placeholder}`);
    const failedCount = requirements.filter(({ problems }) => problems.length > 0).length;
    ui.out(
      '',
      failedCount === 0
        ? 'Ready for students.'
        : `${failedCount} of ${requirements.length} claims do not hold.`,
    );
    return failedCount === 0 ? 0 : 1;
  },
});

/** Prints a note if some mutants are not installed. */
async function loadInstalledMutants(ui: Ui, entry: CatalogEntry): Promise<readonly Mutant[]> {
  const mutants = await entry.mutants();
  const installed = mutants.filter((mutant) => isMutantInstalled(entry.slug, mutant));
  const missingCount = mutants.length - installed.length;
  if (missingCount > 0)
    printNote(
      ui,
      `left out: ${missingCount} of ${mutants.length} planted bugs, in alternative solutions that only a clone of the repository has`,
    );
  return installed;
}

function printNote(ui: Ui, text: string): void {
  ui.out(...wrap(text, 76).map((line, i) => `${i === 0 ? '-' : ' '} ${line}`));
}

/** Returns 1 if a scenario or a hunt fails a correct program. */
async function printSoundness(ui: Ui, entry: CatalogEntry, seeds: number): Promise<number> {
  const [lab, variants] = await Promise.all([entry.load(), entry.variants()]);
  if (!isSimulated(lab)) {
    const problem = `--soundness is for simulated labs, and ${lab.slug} is none`;
    throw new UsageError({ problem, advice: `lab check ${lab.slug} runs its variants` });
  }
  if (isPackagedLab(lab.slug))
    printNote(ui, 'left out: the variants, which only a clone of the repository has');
  const correctPrograms = [REFERENCE, ...variants];
  const description = `no correct program fails, of ${correctPrograms.length}, in ${plural(seeds, 'seed')}`;
  let problems = await checkVariantsBuild(lab, correctPrograms);
  if (problems.length === 0) {
    const progress = new ProgressLine();
    const { runs, falsePositives } = await checkSoundness({
      lab,
      scenarios: runnableScenariosOf(lab),
      programs: correctPrograms.map((program) => ({ program, seeds })),
      onProgress: (counts) => progress.update({ type: 'seeds', ...counts }),
    });
    progress.clear();
    ui.err(`${lab.title}: ${runs} runs`);
    problems = falsePositives.map(describeFailure);
  }
  printRequirement(ui, { description, problems });
  return problems.length === 0 ? 0 : 1;
}

function printRequirement(ui: Ui, { description, problems }: Requirement): void {
  const { colours } = ui.style;
  ui.out(`${problems.length === 0 ? colours.green('✓') : colours.red('✗')} ${description}`);
  for (const problem of problems) {
    const [first = '', ...rest] = wrap(problem, 74);
    ui.out(`    - ${first}`, ...rest.map((line) => `      ${line}`));
  }
}

/** The type errors in the lab and its solution; undefined if TypeScript is not installed. */
async function findTypeErrors(slug: string): Promise<readonly string[] | undefined> {
  const courseRoot = courseRootOf(slug);
  const folders = [labFolder(slug), join(courseRoot, 'solutions', slug)];
  const files = folders.flatMap((folder) =>
    listFiles(courseRoot, relative(courseRoot, folder)).filter((name) =>
      /(?<!\.test)\.ts$/.test(name),
    ),
  );
  // As in a grading, the skeleton and the solution find the given files beside them.
  const rootDirs = [...folders, join(labFolder(slug), 'skeleton')];
  const lines = await typeErrors(courseRoot, files, { rootDirs });
  // An import of another lab's submission, such as `../raft/raft.ts`, resolves only in grading.
  const relevantLines = lines?.filter(
    (line) => !/TS2307: Cannot find module '\.\.\/[a-z0-9-]+\//.test(line),
  );
  return relevantLines?.map((line) =>
    line.replace(/^(\S+)\((\d+),(\d+)\): error TS\d+/, '$1:$2:$3'),
  );
}

/** Runs every mutant against every scenario. Returns 1 if some mutant survives all of them. */
async function printMatrix(ui: Ui, lab: Lab, mutants: readonly Mutant[]): Promise<number> {
  const killableMutants = mutants.filter(({ equivalent }) => equivalent === undefined);
  if (killableMutants.length === 0) {
    const problem = `${lab.slug} has no planted bugs in this copy of the course`;
    throw new UsageError({ problem, advice: `write some into solutions/${lab.slug}/mutants.ts` });
  }
  const problems = await checkVariantsBuild(lab, killableMutants);
  if (problems.length > 0) {
    printRequirement(ui, { description: 'each planted bug builds', problems });
    return 1;
  }
  const scenarios = lab.parts.flatMap((part) => part.scenarios.map(({ id }) => id));
  ui.err(`${lab.title}: ${killableMutants.length} planted bugs × ${scenarios.length} scenarios`);
  let doneCount = 0;
  const onRow = ({ name }: MatrixRow) =>
    ui.err(`${`${++doneCount}/${killableMutants.length}`.padStart(9)}  ${name}`);
  const rows = await killMatrix({ lab, mutants, onRow });
  ui.out(...matrixLines(scenarios, rows), '', ...MATRIX_LEGEND);
  return rows.every(isKilled) ? 0 : 1;
}
