/** Turns a steered run that a student has saved into an unscored scenario. */
import type { SimulatedLab } from '../lab/lab.ts';
import type { SteeredScenario } from '../lab/own-scenario.ts';
import type { Scenario } from '../lab/scenario.ts';
import { SteeringRules } from './rules.ts';
import { steeredScenario } from './scenario.ts';

const SEEDS = 5;

/** The steps are followed by the final checks, because many labs judge a history only at its end. */
export function savedScenario(lab: SimulatedLab, id: string, saved: SteeredScenario): Scenario {
  const { title, ...script } = saved;
  const identity = { id, title, points: 0, hidden: false, seeds: { test: SEEDS, grade: SEEDS } };
  const rules = SteeringRules.of(lab, script);
  if (rules === undefined) {
    const missing = `${lab.slug} has a scenario ${script.basedOn} that can be steered`;
    return {
      ...identity,
      nodes: 1,
      lookAt: '',
      run: (cluster) => cluster.sometimes(missing, false),
    };
  }
  const steps = [...script.steps, { do: 'finish' } as const];
  return { ...steeredScenario({ rules, script: { ...script, steps } }), ...identity, script };
}
