/** Chooses the lab and the scenarios of a drill or an exam. */

import { quickScenarios } from '../../grader/drill/trial.ts';
import { isSimulated, type Lab, type SimulatedLab, scenariosOf } from '../../grader/lab/lab.ts';
import { languageOf } from '../../grader/lab/language.ts';
import { onlyInTypeScript } from '../../grader/lab/language-offer.ts';
import type { Scenario } from '../../grader/lab/scenario.ts';
import { UsageError } from '../terminal/errors.ts';
import { selectScenarios } from '../workspace/select.ts';

export const PART_OPTION = {
  type: 'text',
  value: 'letters',
  help: 'only a bug that these parts show: A,B (default: all)',
} as const;

export const whyNoBugIsPlanted = (lab: Lab, folder: string) =>
  onlyInTypeScript('bugs are planted', languageOf(lab, folder));

/** The open scenarios of these parts. @throws {UsageError} if no bug can be planted for them */
export function selectDrill(
  lab: Lab,
  part: string | undefined,
): { lab: SimulatedLab; scenarios: Scenario[] } {
  if (!isSimulated(lab)) {
    const problem = `bugs are planted only in labs that run in the simulation, and ${lab.slug} is none`;
    throw new UsageError({ problem, advice: 'choose another lab: lab list' });
  }
  const ids = part === undefined ? undefined : selectScenarios(lab, { part });
  const scenarios = scenariosOf(lab).filter(
    ({ id, hidden }) => !hidden && (ids?.includes(id) ?? true),
  );
  if (quickScenarios(scenarios).length > 1) return { lab, scenarios };
  throw new UsageError({
    problem: 'these are too few scenarios: a bug must pass the first, and fail another',
    advice: part === undefined ? 'choose another lab: lab list' : 'give more parts with --part',
  });
}
