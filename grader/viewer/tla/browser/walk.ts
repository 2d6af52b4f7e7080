/** The behaviour that the page shows, and where in it the reader is. */
import type { PageStep } from '../data.ts';

export interface Walk {
  readonly steps: readonly PageStep[];
  readonly loopsTo?: number;
  /** -1 is before the first state, where an initial state is chosen. */
  readonly chosen: number;
}

export const isSameState = (a: PageStep, b: PageStep) =>
  JSON.stringify(a.values) === JSON.stringify(b.values);

/** The place of the state that follows the chosen one; its own when none does. */
export function following({ steps, loopsTo, chosen }: Walk): number {
  return chosen + 1 < steps.length ? chosen + 1 : (loopsTo ?? chosen);
}

/** Whether the behaviour goes on this way. The step that closes a loop has no action of its own. */
export function isTaken({ steps, loopsTo = -1, chosen }: Walk, way: PageStep): boolean {
  const [next, first] = [steps[chosen + 1], steps[loopsTo]];
  if (next === undefined) return first !== undefined && isSameState(first, way);
  return isSameState(next, way) && next.action?.text === way.action?.text;
}

/** Another way than the one that was taken replaces the rest of the behaviour. */
export function taking(walk: Walk, way: PageStep): Walk {
  if (isTaken(walk, way)) return { ...walk, chosen: following(walk) };
  return { steps: [...walk.steps.slice(0, walk.chosen + 1), way], chosen: walk.chosen + 1 };
}
