/** Finds the scenarios of a simulated lab that a no-op program passes. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { compileModule, importCompiled } from '../lab/compile-module.ts';
import { type SimulatedLab, scenariosOf, seedCounts } from '../lab/lab.ts';
import type { Mutant, NoOpPrograms } from '../lab/mutant.ts';
import type { Scenario } from '../lab/scenario.ts';
import { customLabFile } from '../os/paths.ts';
import type { SeedResult } from '../results/report.ts';
import { openBundle } from '../runners/simulation/open.ts';
import { SubmissionBuildError } from '../submission/load.ts';
import type { Requirement } from './check.ts';
import { bundleWithReferences } from './first-failure.ts';
import { buildNoOpPrograms, type LoadedNoOp, type Resource } from './no-op-programs.ts';

export type ReferenceRuns = ReadonlyMap<
  Scenario,
  { readonly firstSeedResult: SeedResult; readonly usedResources: ReadonlySet<Resource> }
>;

/** Runs the reference with seed 1, and notes whether it needed the network or its disk. */
export async function runReference(
  lab: SimulatedLab,
  scenarios: readonly Scenario[],
): Promise<ReferenceRuns> {
  const runs = new Map<
    Scenario,
    { firstSeedResult: SeedResult; usedResources: ReadonlySet<Resource> }
  >();
  let usedResources = new Set<Resource>();
  const instrumentedLab: SimulatedLab = {
    ...lab,
    prepare(cluster, scenario) {
      cluster.onBoot((node) => {
        if (cluster.diskBytes(node) > 0) usedResources.add('disk');
      });
      lab.prepare?.(cluster, scenario);
    },
    invariants: (scenario) => [
      { name: 'uses the network', onSend: () => void usedResources.add('network') },
      ...lab.invariants(scenario),
    ],
  };
  const session = await openBundle(instrumentedLab, await bundleWithReferences(lab));
  for (const scenario of scenarios) {
    usedResources = new Set();
    const { result: firstSeedResult } = await session.run(scenario, 1);
    runs.set(scenario, { firstSeedResult, usedResources });
  }
  session.close();
  return runs;
}

/** The ids of the scenarios that should detect this no-op program but pass it. */
export async function scenariosPassedBy(
  lab: SimulatedLab,
  { bundle, isTestedBy }: LoadedNoOp,
  referenceRuns: ReferenceRuns,
): Promise<string[]> {
  const session = await openBundle(lab, bundle);
  const passesAllSeeds = async (scenario: Scenario) => {
    for (let seed = 1; seed <= seedCounts(lab, scenario).test; seed++)
      if ((await session.run(scenario, seed)).result.verdict !== 'passed') return false;
    return true;
  };
  const passedIds: string[] = [];
  for (const [scenario, { usedResources }] of referenceRuns)
    if (isTestedBy(scenario, usedResources) && (await passesAllSeeds(scenario)))
      passedIds.push(scenario.id);
  session.close();
  return passedIds;
}

/** Reports each no-op program that passes a scenario which `no-ops.ts` does not list for it. */
export async function checkNoOps(lab: SimulatedLab, workspace: string): Promise<Requirement> {
  const description = 'a program that does no work earns nothing';
  const source = `solutions/${lab.slug}/no-ops.ts`;
  const declaredNoOps = existsSync(join(workspace, source))
    ? await importCompiled(
        await compileModule(workspace, source),
        customLabFile(workspace, lab.slug, 'no-ops'),
      )
    : {};
  const bundle = (edits: Mutant['edit']) => bundleWithReferences(lab, edits);
  const referenceRuns = await runReference(lab, scenariosOf(lab));
  let noOps: LoadedNoOp[];
  try {
    noOps = await buildNoOpPrograms(lab, (declaredNoOps ?? {}) as NoOpPrograms, bundle);
  } catch (error) {
    if (!(error instanceof SubmissionBuildError)) throw error;
    return {
      description,
      problems: ['no such repair can be built: each shipped file must export a class'],
    };
  }
  const problems: string[] = [];
  for (const noOp of noOps) {
    const passedIds = await scenariosPassedBy(lab, noOp, referenceRuns);
    const unexpectedIds = passedIds.filter((id) => noOp.expectedPasses[id] === undefined);
    if (unexpectedIds.length > 0)
      problems.push(
        `a program that ${noOp.behaviour} passes ${unexpectedIds.join(', ')}: demand progress there, or give the reason in ${source}`,
      );
  }
  return { description, problems };
}
