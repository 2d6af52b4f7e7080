/** The behaviour that the page shows, and the selected state in it. */
import type { PageStep } from '../data.ts';

export interface Walk {
  readonly steps: readonly PageStep[];
  readonly loopsTo?: number;
  /** The index of the selected state. At -1 the user picks an initial state. */
  readonly selected: number;
}

export const isSameState = (a: PageStep, b: PageStep) =>
  JSON.stringify(a.values) === JSON.stringify(b.values);

/** The index of the state after the selected one, or the same index if there is none. */
export function nextIndex({ steps, loopsTo, selected }: Walk): number {
  return selected + 1 < steps.length ? selected + 1 : (loopsTo ?? selected);
}

/**
 * Whether the behaviour continues with this successor. The step that closes a loop has no action.
 */
export function isTaken({ steps, loopsTo = -1, selected }: Walk, successor: PageStep): boolean {
  const [next, first] = [steps[selected + 1], steps[loopsTo]];
  if (next === undefined) return first !== undefined && isSameState(first, successor);
  return isSameState(next, successor) && next.action?.text === successor.action?.text;
}

/** Moves to a successor. If it is not the next state, it replaces the rest of the behaviour. */
export function takeStep(walk: Walk, successor: PageStep): Walk {
  if (isTaken(walk, successor)) return { ...walk, selected: nextIndex(walk) };
  return {
    steps: [...walk.steps.slice(0, walk.selected + 1), successor],
    selected: walk.selected + 1,
  };
}
