/**
 * No scenario and no hunt may fail a correct submission. Runs the reference solutions and their
 * variants with many seeds, and exits with 1 if a run fails or is undecided, except where a variant
 * says that it may fail.
 *
 *     npm run soundness [-- --lab SLUG --seeds 50 --reference 1000 --first-seed 1 --scenario ID,ID]
 *
 * `--variant NAME,NAME` runs only these; `--alternatives` only the reference and the independent
 * solutions.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { ProgressLine } from '../../cli/terminal/progress.ts';
import { runTasks } from '../../grader/authoring/bulk-runs.ts';
import { course } from '../../grader/lab/catalog.ts';
import { isSimulated, runnableOf, type SimulatedLab } from '../../grader/lab/lab.ts';
import type { Variant } from '../../grader/lab/mutant.ts';
import { hasVariations } from '../../grader/lab/scenario.ts';
import { solutionFolder } from '../../grader/os/paths.ts';
import { parseOptions, parseWholeNumber, selectNames } from '../options.ts';

/**
 * A sweep makes hundreds of runs of each seed, so such a scenario gets this many times fewer seeds.
 */
const SWEEP_COST = 20;
const REFERENCE: Variant = { name: 'reference', what: '', edit: [] };

const options = parseOptions('soundness', {
  lab: { type: 'string' },
  seeds: { type: 'string', default: '50' },
  reference: { type: 'string', default: '1000' },
  'first-seed': { type: 'string', default: '1' },
  variant: { type: 'string' },
  alternatives: { type: 'boolean', default: false },
  scenario: { type: 'string' },
});
const firstSeed = parseWholeNumber('first-seed', options['first-seed']);
const variantSeeds = parseWholeNumber('seeds', options.seeds);
const referenceSeeds = parseWholeNumber('reference', options.reference);

function selectPrograms({ slug }: SimulatedLab, variants: readonly Variant[]): Variant[] {
  const isAlternative = ({ name }: Variant) =>
    existsSync(join(solutionFolder(slug), 'alternatives', name));
  const all = [REFERENCE, ...(options.alternatives ? variants.filter(isAlternative) : variants)];
  const names = selectNames(
    'variant',
    all.map(({ name }) => name),
    options.variant,
  );
  return all.filter(({ name }) => names.has(name));
}

function tasksOf(lab: SimulatedLab, program: Variant) {
  const seeds = program === REFERENCE ? referenceSeeds : variantSeeds;
  if (seeds === 0) return [];
  const runnable = runnableOf(lab);
  const ids = selectNames(
    'scenario',
    runnable.map(({ id }) => id),
    options.scenario,
  );
  const scenarios = runnable
    .filter(({ id }) => ids.has(id))
    .map((scenario) => ({
      id: scenario.id,
      seeds: hasVariations(scenario) ? Math.ceil(seeds / SWEEP_COST) : seeds,
      firstSeed,
    }));
  // With many more seeds than the others, one task for the reference would keep a core busy long
  // after the rest.
  const groups = seeds > variantSeeds ? scenarios.map((scenario) => [scenario]) : [scenarios];
  return groups.map((group) => ({
    lab: lab.slug,
    edit: program.edit,
    scenarios: group,
    stopAtFailure: false,
    program,
  }));
}

/** Prints each scenario that fails a program, and returns the number of false positives. */
async function countFalsePositives(
  lab: SimulatedLab,
  programs: readonly Variant[],
): Promise<number> {
  const tasks = programs.flatMap((program) => tasksOf(lab, program));
  const total = tasks
    .flatMap(({ scenarios }) => scenarios)
    .reduce((sum, { seeds }) => sum + seeds, 0);
  const progress = new ProgressLine();
  let runs = 0;
  let falsePositives = 0;
  await runTasks(tasks, ({ program: { name, mayFail = {} } }, cells) => {
    for (const { scenario, seeds, failures } of cells) {
      runs += seeds;
      progress.update({ type: 'seeds', done: runs, total });
      const [first] = failures;
      if (first === undefined) continue;
      const excuse = mayFail[scenario];
      const isWrong =
        excuse === undefined || failures.some(({ verdict }) => verdict === 'undecided');
      if (isWrong) falsePositives++;
      progress.clear();
      const examples = failures.slice(0, 4).map(({ seed }) => seed);
      const count = `${failures.length}/${seeds} seeds (${examples.join(' ')})`;
      console.log(`${isWrong ? '✗' : '·'} ${name}  ${scenario}  ${count}  ${first.ruleId}`);
      console.log(`    ${excuse ?? first.evidence.slice(0, 400)}`);
    }
  });
  progress.clear();
  console.log(
    `${lab.slug}: ${programs.length} correct programs, ${runs} runs, ${falsePositives} false positives`,
  );
  return falsePositives;
}

const labs = (await Promise.all(course.map((entry) => entry.load()))).filter(isSimulated);
const slugs = selectNames(
  'lab in the simulation',
  labs.map(({ slug }) => slug),
  options.lab,
);
for (const { slug, variants } of course) {
  const lab = labs.find((each) => each.slug === slug);
  if (lab === undefined || !slugs.has(slug)) continue;
  const programs = selectPrograms(lab, await variants());
  if ((await countFalsePositives(lab, programs)) > 0) process.exitCode = 1;
}
