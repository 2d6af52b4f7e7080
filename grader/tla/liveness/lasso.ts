/** Builds the counterexample for a component that has an accepted cycle. */
import type { StepVisitor, Subgraph } from './product.ts';

/** Whether a step from `node` is one that the cycle needs. */
export type Obligation = (node: number, ...step: Parameters<StepVisitor>) => boolean;

export interface Lasso {
  /** States of the model, without stuttering steps. */
  readonly path: readonly number[];
  /** The position in `path` that follows its last state. */
  readonly loopsTo: number;
}

/** @param prefix the path from an initial node to the cycle's entry node */
export function lassoOf(
  component: Subgraph,
  prefix: readonly number[],
  obligations: readonly Obligation[],
): Lasso {
  const entry = prefix.at(-1) as number;
  const cycle: number[] = [];
  const unmetObligations = new Set(obligations);
  /** Extends the cycle by a shortest path that ends with a goal step. */
  const extendTo = (isGoal: Obligation) => {
    const from = cycle.at(-1) ?? entry;
    const parents = new Map([[from, from]]);
    for (const node of parents.keys()) {
      const reachedGoal = component.someStep(node, (to, edge, postponed) => {
        if (!isGoal(node, to, edge, postponed)) {
          if (!parents.has(to)) parents.set(to, node);
          return false;
        }
        for (const isMet of unmetObligations)
          if (isMet(node, to, edge, postponed)) unmetObligations.delete(isMet);
        const path = [to];
        for (let step = node; step !== from; step = parents.get(step) as number) path.push(step);
        for (const step of path.reverse()) cycle.push(step);
        return true;
      });
      if (reachedGoal) return;
    }
  };
  for (const obligation of unmetObligations) extendTo(obligation);
  if (cycle.at(-1) !== entry) extendTo((_, to) => to === entry);

  const path: number[] = [];
  const append = (node: number) => {
    const state = component.product.state(node);
    if (path.at(-1) !== state) path.push(state);
  };
  prefix.forEach(append);
  const loopsTo = path.length - 1;
  cycle.forEach(append);
  // Unless the cycle only stutters, its last state duplicates its first.
  if (path.length - 1 > loopsTo) path.pop();
  return { path, loopsTo };
}
