/**
 * Plans whose steps the compiler checks. A step is a fault of the cluster or an action of the lab, with exactly its
 * arguments. A scenario may also have a `plan` of plain {@link Step}s, which can hold anything.
 */

import type { FaultStep } from '../cluster/faults.ts';
import type { Cluster } from '../cluster/interface.ts';
import type { NodeIds } from '../sim/names.ts';
import type { Draw } from '../sim/prng.ts';
import type { Scenario } from './scenario.ts';

/**
 * What a lab can do in its plans besides faults, by name. The second parameter says which arguments a step has:
 * `crashLeader(cluster, { forMs }: { forMs: number }) { … }`. An action must tolerate any order of steps.
 * A function that makes actions returns one for `NoInfer<Given>`: the compiler would take `never` from here.
 */
export type Actions = Readonly<Record<string, (cluster: Cluster, given: never) => void>>;

/** A step of a plan with these actions: `StepOf<typeof actions>`. */
export type StepOf<A extends Actions = Readonly<Record<never, never>>> =
  | Exclude<FaultStep, { readonly do: keyof A }>
  | {
      readonly [N in keyof A & string]: { readonly atMs: number; readonly do: N } & GivenTo<A[N]>;
    }[keyof A & string];

type GivenTo<Action> = Action extends (cluster: Cluster, given: infer Given) => void
  ? Given
  : never;

/** The `plan` and `actions` of a random scenario: `{ id: 'B8', …, ...planned(actions, (draw) => […]), run }`. */
export function planned<A extends Actions>(
  actions: A,
  plan: (draw: Draw, cast: NodeIds) => readonly StepOf<NoInfer<A>>[],
): Required<Pick<Scenario, 'plan' | 'actions'>> {
  // Each action gets only steps of its own name, whose arguments the type of `plan` has checked.
  return { plan, actions: actions as unknown as Required<Scenario>['actions'] };
}
