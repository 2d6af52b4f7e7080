/** What must hold for each lab in Go or Python. Each check reports as `expectations.ts` does. */
import { grade, openRunner } from '../../grader/grading/grade.ts';
import type { SeedChoice } from '../../grader/grading/options.ts';
import { scenariosOf } from '../../grader/lab/lab.ts';
import { skeletonFolder } from '../../grader/lab/language.ts';
import { labIn } from '../../grader/lab/language-offer.ts';
import { loadLab } from '../../grader/lab/load.ts';
import { scenariosIn } from '../../grader/results/report.ts';
import { SubmissionBuildError } from '../../grader/submission/load.ts';
import { breaksRule, gradeAndExpect, report } from './expectations.ts';
import { loadReference, mutantsOf, type Port, referencesOf } from './ports.ts';

interface Choice {
  /** A pattern for the ids of scenarios. */
  readonly ids?: string | undefined;
  readonly seeds?: SeedChoice | undefined;
}

const nameOf = ({ slug, language }: Port) => `${slug} in ${language}`;
export const labOf = async ({ slug, language }: Port) => labIn(language, await loadLab(slug));

export async function expectReferencePasses(port: Port, { ids, seeds }: Choice = {}) {
  const allIds = scenariosOf(await labOf(port)).map(({ id }) => id);
  const expectation = { slug: port.slug, ids: ids ?? allIds.join('|'), seeds };
  await gradeAndExpect(nameOf(port), await loadReference(port), expectation);
}

/** Only the first part runs: without a point there, the others are blocked. */
export async function expectSkeletonScoresNothing(port: Port): Promise<void> {
  const result = await grade({
    lab: port.slug,
    submission: skeletonFolder(port.slug, port.language),
    uses: await referencesOf(port),
    seeds: { count: 1 },
    shrinkBudget: 0,
  });
  if (result.problems.length > 0) throw new SubmissionBuildError(result.problems);
  const ids = scenariosIn(result).flatMap((scenario) => (breaksRule(scenario) ? [] : scenario.id));
  const outcome = ids.length > 0 ? `; no rule breaks in ${ids.join(', ')}` : '';
  report(
    result.earned === 0 && ids.length === 0,
    `the skeleton of ${nameOf(port)} earns ${result.earned} points${outcome}`,
  );
}

export async function expectMutantsDie(port: Port, { ids, seeds }: Choice = {}, only?: string) {
  const mutants = (await mutantsOf(port)).filter(({ name }) => name === (only ?? name));
  if (mutants.length === 0) report(false, `${nameOf(port)} has no ${only ?? 'mutants'}`);
  for (const { name, edit, killedBy } of mutants)
    await gradeAndExpect(name, await loadReference(port, edit), {
      slug: port.slug,
      ids: ids ?? killedBy,
      seeds,
      isExpected: breaksRule,
    });
}

/** The last scenario of each part runs in two builds and two workers, in opposite orders. */
export async function expectOneTracePerSeed(port: Port): Promise<void> {
  const lab = await labOf(port);
  const ids = lab.parts.flatMap(({ scenarios }) => scenarios.at(-1)?.id ?? []);
  const first = await traceHashesOf(port, ids);
  const second = (await traceHashesOf(port, ids.toReversed())).toReversed();
  for (const [i, id] of ids.entries())
    report(
      Boolean(first[i]) && first[i] === second[i],
      `${nameOf(port)} ${id}: the traces are ${first[i]} and ${second[i]}`,
    );
}

async function traceHashesOf(port: Port, ids: readonly string[]) {
  const built = await loadReference(port);
  if ('problems' in built) throw new SubmissionBuildError(built.problems);
  const runner = await openRunner(await labOf(port), built.loaded, { jobs: 1 });
  const options = { shouldCheckDeterminism: false, onSeed() {} };
  const hashes: (string | undefined)[] = [];
  try {
    for (const id of ids) hashes.push((await runner.runSeeds(id, [1], options))[0]?.traceHash);
    return hashes;
  } finally {
    await runner.close();
  }
}
