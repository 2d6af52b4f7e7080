/** Loads the definitions of labs, in a page or in a worker. */
import type { SimulatedLab } from '../../../lab/lab.ts';
import type { SteeredScenario } from '../../../lab/own-scenario.ts';
import { withOwnPart } from '../../../runners/simulation/own-part.ts';
import { labModuleOf } from '../../grader-files.ts';

async function loadLab(slug: string): Promise<SimulatedLab> {
  const module = await import(new URL(`${labModuleOf(slug)}.js`, import.meta.url).href);
  return module.default;
}

/** The lab of a submission, with the student's own scenarios. */
export async function labOf({
  lab: slug,
  steeredScenarios = [],
}: {
  lab: string;
  steeredScenarios?: readonly SteeredScenario[];
}): Promise<SimulatedLab> {
  const lab = await loadLab(slug);
  return steeredScenarios.length === 0 ? lab : withOwnPart(lab, steeredScenarios);
}

/** A lab's dependencies, followed by the lab itself. */
export async function withUsedLabs(lab: SimulatedLab): Promise<SimulatedLab[]> {
  return [...(await Promise.all((lab.uses ?? []).map(loadLab))), lab];
}
