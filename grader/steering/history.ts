/**
 * The undo tree of a steering session. A different step after going back starts a new branch, so
 * nothing that was played is lost. Each function returns a new history.
 */
import type { SteeringStep } from '../lab/steering-script.ts';

type Steps = readonly SteeringStep[];

export interface SteeringHistory {
  readonly branches: readonly Steps[];
  /** The index of the current branch. */
  readonly branch: number;
  /** How many steps of the current branch are done. */
  readonly position: number;
}

export const historyOf = (steps: Steps): SteeringHistory => ({
  branches: [steps],
  branch: 0,
  position: steps.length,
});

/** All steps of the current branch, including those that were undone. */
export const branchOf = ({ branches, branch }: SteeringHistory): Steps => branches[branch] ?? [];

export const appliedStepsOf = (history: SteeringHistory): Steps =>
  branchOf(history).slice(0, history.position);

export function moveToPosition(history: SteeringHistory, position: number): SteeringHistory {
  return { ...history, position: Math.max(0, Math.min(position, branchOf(history).length)) };
}

/** Switches to the end of a branch. */
export const switchToBranch = (history: SteeringHistory, branch: number): SteeringHistory =>
  moveToPosition({ ...history, branch }, Number.POSITIVE_INFINITY);

/** Adds a step. If a branch already continues with it, that branch becomes the current one. */
export function withStep(history: SteeringHistory, step: SteeringStep): SteeringHistory {
  const { branches, branch } = history;
  const steps = [...appliedStepsOf(history), step];
  const position = steps.length;
  const hasSamePrefix = (i: number) =>
    JSON.stringify(branches[i]?.slice(0, position)) === JSON.stringify(steps);
  const existingBranch = [branch, ...branches.keys()].find(hasSamePrefix);
  if (existingBranch !== undefined) return { branches, branch: existingBranch, position };
  if (history.position === branchOf(history).length)
    return { branches: branches.with(branch, steps), branch, position };
  return { branches: [...branches, steps], branch: branches.length, position };
}
