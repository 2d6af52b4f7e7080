/**
 * Typed plans. A step is either a fault or an action of the lab, and the compiler checks its name
 * and its arguments. A scenario may also have an unchecked `plan` of plain `Step`s.
 */

import type { FaultStep } from '../cluster/faults.ts';
import type { Cluster } from '../cluster/interface.ts';
import type { NodeIds } from '../sim/names.ts';
import type { Rng } from '../sim/prng.ts';
import type { Scenario } from './scenario.ts';

/**
 * The lab's own steps for plans, by name. The second parameter declares the arguments of the step:
 * `crashLeader(cluster, { forMs }: { forMs: number }) { … }`. Shrinking removes and moves steps, so
 * an action must tolerate any order.
 *
 * A generic function that creates actions should type their arguments as `NoInfer<Args>`, or the
 * compiler infers `never` from this type.
 */
export type Actions = Readonly<Record<string, (cluster: Cluster, args: never) => void>>;

/** A step of a plan with these actions: `StepOf<typeof actions>`. */
export type StepOf<A extends Actions = Readonly<Record<never, never>>> =
  | Exclude<FaultStep, { readonly do: keyof A }>
  | {
      readonly [N in keyof A & string]: {
        readonly atMs: number;
        readonly do: N;
      } & ArgumentsOfAction<A[N]>;
    }[keyof A & string];

type ArgumentsOfAction<Action> = Action extends (cluster: Cluster, args: infer Args) => void
  ? Args
  : never;

/**
 * Builds the `plan` and `actions` of a random scenario, with each step type-checked:
 * `{ id: 'B8', …, ...definePlan(actions, (rng) => […]), run }`.
 */
export function definePlan<A extends Actions>(
  actions: A,
  plan: (rng: Rng, ids: NodeIds, seed: number) => readonly StepOf<NoInfer<A>>[],
): Required<Pick<Scenario, 'plan' | 'actions'>> {
  // Each action gets only the steps with its name, and the type of `plan` has checked those.
  return { plan, actions: actions as unknown as Required<Scenario>['actions'] };
}
