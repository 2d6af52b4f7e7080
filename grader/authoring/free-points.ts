/** Finds the points of a simulated lab that a program earns without doing the work. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { compileModule, importCompiled } from '../lab/compile-module.ts';
import { type SimulatedLab, scenariosOf, seedCounts } from '../lab/lab.ts';
import type { Mutant, NoOpPrograms } from '../lab/mutant.ts';
import type { Scenario } from '../lab/scenario.ts';
import { customLabFile, solutionFolder } from '../os/paths.ts';
import type { SeedResult } from '../results/report.ts';
import { openLoaded } from '../runners/simulation/open.ts';
import { loadSubmission, SubmissionProblems } from '../submission/load.ts';
import { type LoadedNoOp, noOpPrograms, type Resource } from './no-op-programs.ts';

export type ReferenceRuns = ReadonlyMap<
  Scenario,
  { readonly first: SeedResult; readonly needs: ReadonlySet<Resource> }
>;

async function bundleReference(lab: SimulatedLab, edits: Mutant['edit'] = []) {
  const uses = Object.fromEntries((lab.uses ?? []).map((slug) => [slug, solutionFolder(slug)]));
  const submission = await loadSubmission(lab, solutionFolder(lab.slug), { edits, uses });
  if ('problems' in submission) throw new SubmissionProblems(submission.problems);
  return submission.loaded;
}

/** Runs the reference with seed 1, and notes whether it needed the network or its disk. */
export async function runReference(
  lab: SimulatedLab,
  scenarios: readonly Scenario[],
): Promise<ReferenceRuns> {
  const runs = new Map<Scenario, { first: SeedResult; needs: ReadonlySet<Resource> }>();
  let needs = new Set<Resource>();
  const instrumented: SimulatedLab = {
    ...lab,
    prepare(cluster, scenario) {
      cluster.onBoot((node) => {
        if (cluster.diskBytes(node) > 0) needs.add('disk');
      });
      lab.prepare?.(cluster, scenario);
    },
    invariants: (scenario) => [
      { name: 'uses the network', onSend: () => void needs.add('network') },
      ...lab.invariants(scenario),
    ],
  };
  const session = await openLoaded(instrumented, await bundleReference(lab));
  for (const scenario of scenarios) {
    needs = new Set();
    const { result: first } = await session.run(scenario, 1);
    runs.set(scenario, { first, needs });
  }
  session.close();
  return runs;
}

/** The ids of the scenarios that test what this program lacks, and that it passes all the same. */
export async function scenariosPassedBy(
  lab: SimulatedLab,
  { loaded, isTestedBy }: LoadedNoOp,
  referenceRuns: ReferenceRuns,
): Promise<string[]> {
  const session = await openLoaded(lab, loaded);
  const passes = async (scenario: Scenario) => {
    for (let seed = 1; seed <= seedCounts(lab, scenario).test; seed++)
      if ((await session.run(scenario, seed)).result.verdict !== 'passed') return false;
    return true;
  };
  const passed: string[] = [];
  for (const [scenario, { needs }] of referenceRuns)
    if (isTestedBy(scenario, needs) && (await passes(scenario))) passed.push(scenario.id);
  session.close();
  return passed;
}

/** For a lab of `workspace`: a sentence for each program that earns what `no-ops.ts` does not list. */
export async function describeFreePoints(lab: SimulatedLab, workspace: string): Promise<string[]> {
  const source = `solutions/${lab.slug}/no-ops.ts`;
  const declared = existsSync(join(workspace, source))
    ? await importCompiled(
        await compileModule(workspace, source),
        customLabFile(workspace, lab.slug, 'no-ops'),
      )
    : {};
  const bundle = (edits: Mutant['edit']) => bundleReference(lab, edits);
  const referenceRuns = await runReference(lab, scenariosOf(lab));
  let noOps: LoadedNoOp[];
  try {
    noOps = await noOpPrograms(lab, (declared ?? {}) as NoOpPrograms, bundle);
  } catch (error) {
    if (!(error instanceof SubmissionProblems)) throw error;
    return ['repairs that do no work were not tried: each shipped file must export a class'];
  }
  const sentences: string[] = [];
  for (const noOp of noOps) {
    const passed = await scenariosPassedBy(lab, noOp, referenceRuns);
    const unlisted = passed.filter((id) => noOp.earns[id] === undefined);
    if (unlisted.length > 0)
      sentences.push(
        `a program that ${noOp.behaviour} passes ${unlisted.join(', ')}: demand progress there, or give the reason in ${source}`,
      );
  }
  return sentences;
}
