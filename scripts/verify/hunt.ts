/**
 * Hunts in the reference and in each independent solution of a lab, and exits with 1 if a run fails
 * or is undecided.
 *
 *     npm run hunt [-- --lab SLUG --cpu-seconds 120 --first-seed 1 --variant NAME,NAME]
 *
 * `--variant` selects among all correct programs of the lab.
 */
import { alternativesOf } from '../../grader/authoring/alternatives.ts';
import { describeFailure, REFERENCE } from '../../grader/authoring/soundness.ts';
import { huntInPrograms } from '../../grader/authoring/soundness-hunt.ts';
import { course } from '../../grader/lab/catalog.ts';
import { isSimulated } from '../../grader/lab/lab.ts';
import type { Variant } from '../../grader/lab/mutant.ts';
import { plural } from '../../grader/results/text.ts';
import { parseOptions, parseWholeNumber, selectNames } from '../options.ts';

const options = parseOptions('hunt', {
  lab: { type: 'string' },
  'cpu-seconds': { type: 'string', default: '120' },
  'first-seed': { type: 'string', default: '1' },
  variant: { type: 'string' },
});
const cpuMs = 1000 * parseWholeNumber('cpu-seconds', options['cpu-seconds']);
const firstSeed = parseWholeNumber('first-seed', options['first-seed']);

function selectPrograms(slug: string, variants: readonly Variant[]): Variant[] {
  if (options.variant === undefined) return [REFERENCE, ...alternativesOf(slug, variants)];
  const programs = [REFERENCE, ...variants];
  const knownNames = programs.map(({ name }) => name);
  const names = selectNames('variant', knownNames, options.variant);
  return programs.filter(({ name }) => names.has(name));
}

const labs = (await Promise.all(course.map((entry) => entry.load())))
  .filter(isSimulated)
  .filter(({ hunts }) => hunts !== undefined);
const slugs = selectNames(
  'lab with hunts',
  labs.map(({ slug }) => slug),
  options.lab,
);
for (const { slug, variants } of course) {
  const lab = labs.find((candidate) => candidate.slug === slug);
  if (lab === undefined || !slugs.has(slug)) continue;
  const programs = selectPrograms(slug, await variants());
  console.log(`${slug}: hunting in ${plural(programs.length, 'program')}`);
  await huntInPrograms({
    lab,
    programs,
    cpuMs,
    firstSeed,
    onProgramDone({ program, seeds, falsePositives }) {
      if (falsePositives.length === 0) console.log(`✓ ${program} passes ${plural(seeds, 'run')}`);
      else process.exitCode = 1;
      for (const failure of falsePositives) {
        const [{ seed }] = failure.failedSeeds;
        const run = `--lab ${slug} --variant ${program} --scenario ${failure.scenario}`;
        console.log(`✗ ${describeFailure(failure)}`);
        console.log(`  npm run soundness -- ${run} --first-seed ${seed} --seeds 1 --reference 1`);
      }
    },
  });
}
