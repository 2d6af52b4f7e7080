/** Turns a steered run that a student has saved into an unscored scenario. */
import type { SimulatedLab } from '../lab/lab.ts';
import type { SteeredScenario } from '../lab/own-scenario.ts';
import type { Scenario } from '../lab/scenario.ts';
import { SteeringRules } from './rules.ts';
import { steeredScenario } from './scenario.ts';

const SEED_COUNT = 5;

/**
 * The steps are followed by the final checks, because many labs judge a history only at its end.
 */
export function savedScenario(lab: SimulatedLab, id: string, savedRun: SteeredScenario): Scenario {
  const { title, ...script } = savedRun;
  const metadata = {
    id,
    title,
    points: 0,
    hidden: false,
    seeds: { test: SEED_COUNT, grade: SEED_COUNT },
  };
  const rules = SteeringRules.forScript(lab, script);
  if (rules === undefined) {
    const unmetCondition = `${lab.slug} has a scenario ${script.basedOn} that can be steered`;
    return {
      ...metadata,
      nodes: 1,
      hint: '',
      run: (cluster) => cluster.sometimes(unmetCondition, false),
    };
  }
  const steps = [...script.steps, { do: 'finish' } as const];
  return { ...steeredScenario({ rules, script: { ...script, steps } }), ...metadata, script };
}
