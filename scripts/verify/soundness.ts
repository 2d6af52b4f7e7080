/**
 * Checks that no scenario or hunt fails a correct submission. Runs the reference solutions and
 * their variants with many seeds, and exits with 1 if a run fails or is undecided, except where a
 * variant says that it may fail.
 *
 *     npm run soundness [-- --lab SLUG --seeds 50 --reference 1000 --first-seed 1 --scenario ID,ID]
 *
 * `--variant NAME,NAME` runs only these; `--alternatives` only the reference and the independent
 * solutions.
 */
import { ProgressLine } from '../../cli/terminal/progress.ts';
import { alternativesOf } from '../../grader/authoring/alternatives.ts';
import { checkSoundness, describeFailure, REFERENCE } from '../../grader/authoring/soundness.ts';
import { course } from '../../grader/lab/catalog.ts';
import { isSimulated, runnableScenariosOf, type SimulatedLab } from '../../grader/lab/lab.ts';
import type { Variant } from '../../grader/lab/mutant.ts';
import { parseOptions, parseWholeNumber, selectNames } from '../options.ts';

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
  const programs = [
    REFERENCE,
    ...(options.alternatives ? alternativesOf(slug, variants) : variants),
  ];
  const names = selectNames(
    'variant',
    programs.map(({ name }) => name),
    options.variant,
  );
  return programs.filter(({ name }) => names.has(name));
}

/** Prints each scenario that fails a program, and returns the number of false positives. */
async function countFalsePositives(
  lab: SimulatedLab,
  programs: readonly Variant[],
): Promise<number> {
  const runnableScenarios = runnableScenariosOf(lab);
  const ids = selectNames(
    'scenario',
    runnableScenarios.map(({ id }) => id),
    options.scenario,
  );
  const progress = new ProgressLine();
  const { runs, falsePositives } = await checkSoundness({
    lab,
    scenarios: runnableScenarios.filter(({ id }) => ids.has(id)),
    programs: programs.map((program) => ({
      program,
      seeds: program === REFERENCE ? referenceSeeds : variantSeeds,
    })),
    firstSeed,
    onProgress: (counts) => progress.update({ type: 'seeds', ...counts }),
    onFailure(failure) {
      progress.clear();
      console.log(`${failure.exemption === undefined ? '✗' : '·'} ${describeFailure(failure)}`);
    },
  });
  progress.clear();
  console.log(
    `${lab.slug}: ${programs.length} correct programs, ${runs} runs, ${falsePositives.length} false positives`,
  );
  return falsePositives.length;
}

const labs = (await Promise.all(course.map((entry) => entry.load()))).filter(isSimulated);
const slugs = selectNames(
  'lab in the simulation',
  labs.map(({ slug }) => slug),
  options.lab,
);
for (const { slug, variants } of course) {
  const lab = labs.find((candidate) => candidate.slug === slug);
  if (lab === undefined || !slugs.has(slug)) continue;
  const programs = selectPrograms(lab, await variants());
  if ((await countFalsePositives(lab, programs)) > 0) process.exitCode = 1;
}
