/** Loads the definitions of labs, in a page or in a worker. */
import { withCurrentNames } from '../../../lab/deprecated.ts';
import type { SimulatedLab } from '../../../lab/lab.ts';
import { labModuleOf } from '../../grader-files.ts';

export async function loadLab(slug: string): Promise<SimulatedLab> {
  const module = await import(new URL(`${labModuleOf(slug)}.js`, import.meta.url).href);
  return withCurrentNames(module.default);
}

/** The labs that a lab builds on, and last the lab itself. */
export async function withUsedLabs(lab: SimulatedLab): Promise<SimulatedLab[]> {
  return [...(await Promise.all((lab.uses ?? []).map(loadLab))), lab];
}
