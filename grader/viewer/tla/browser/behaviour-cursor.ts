/** The behaviour that the page shows, and the selected state in it. */
import type { PageStep } from '../data.ts';

export interface BehaviourCursor {
  readonly steps: readonly PageStep[];
  readonly loopsTo?: number;
  /** The index of the selected state. At -1 the user picks an initial state. */
  readonly selected: number;
}

export const isSameState = (a: PageStep, b: PageStep) =>
  JSON.stringify(a.values) === JSON.stringify(b.values);

/** The index of the state after the selected one, or the same index if there is none. */
export function nextIndex({ steps, loopsTo, selected }: BehaviourCursor): number {
  return selected + 1 < steps.length ? selected + 1 : (loopsTo ?? selected);
}

/**
 * Whether the behaviour continues with this successor. The step that closes a loop has no action.
 */
export function isNextStep(
  { steps, loopsTo = -1, selected }: BehaviourCursor,
  successor: PageStep,
): boolean {
  const [next, loopStart] = [steps[selected + 1], steps[loopsTo]];
  if (next === undefined) return loopStart !== undefined && isSameState(loopStart, successor);
  return isSameState(next, successor) && next.action?.text === successor.action?.text;
}

/** Moves to a successor. If it is not the next state, it replaces the rest of the behaviour. */
export function takeStep(cursor: BehaviourCursor, successor: PageStep): BehaviourCursor {
  if (isNextStep(cursor, successor)) return { ...cursor, selected: nextIndex(cursor) };
  return {
    steps: [...cursor.steps.slice(0, cursor.selected + 1), successor],
    selected: cursor.selected + 1,
  };
}
