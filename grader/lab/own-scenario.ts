/** The scenarios that a student writes in `work/<lab>/my.scenarios.ts`. They earn no points. */
import type { AnyContract, Contract } from '../trace/contract.ts';
import type { Scenario } from './scenario.ts';
import type { SteeringScript } from './steering-script.ts';

export const OWN_SCENARIOS_FILE = 'my.scenarios.ts';
/** The rule that a student's scenario breaks if it throws, as it does when an assertion fails. */
export const OWN_RULE = { id: 'own-scenario', text: 'Your scenario runs to its end' };

/** A scenario that a student writes. */
export interface OwnScenario<C extends Contract = AnyContract>
  extends Pick<Scenario<C>, 'title' | 'run' | 'sweep'> {
  /**
   * A scenario of the lab, such as `F1`, that gives this one its nodes, load, faults and checks.
   * `run` is then called before the base scenario, and only schedules extra steps with
   * `cluster.after`.
   */
  readonly basedOn?: string;
  /** The part whose invariants check the run. @default the first part */
  readonly part?: string;
  /** @default the nodes of that part's first scenario */
  readonly nodes?: Scenario['nodes'];
  /** The number of runs, each with different latencies and timeouts. @default 5 */
  readonly seeds?: number;
}

/** A scenario that `lab steer` has saved. It ends with the final checks of the lab. */
export interface SteeredScenario extends SteeringScript {
  readonly title: string;
}

/** Declares a student's scenarios. It returns its argument unchanged, and gives it its type. */
export function defineScenarios<C extends Contract = AnyContract>(
  scenarios: readonly (OwnScenario<C> | SteeredScenario)[],
): readonly (OwnScenario<C> | SteeredScenario)[] {
  return scenarios;
}
