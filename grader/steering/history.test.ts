import { expect, test } from 'vitest';
import type { SteeringStep } from '../lab/steering-script.ts';
import { appliedStepsOf, historyOf, moveToPosition, switchToBranch, withStep } from './history.ts';

const crash = (node: string): SteeringStep => ({ do: 'crash', node });
const [a, b, c] = [crash('n1'), crash('n2'), crash('n3')];
const afterUndo = moveToPosition(historyOf([a, b]), 1);

test('a step at the end extends the branch', () => {
  expect(withStep(historyOf([a]), b)).toEqual(historyOf([a, b]));
});

test('another step after going back starts a branch, and the old one stays', () => {
  const history = withStep(afterUndo, c);
  expect(history).toEqual({
    branches: [
      [a, b],
      [a, c],
    ],
    branch: 1,
    position: 2,
  });
  expect(appliedStepsOf(switchToBranch(history, 0))).toEqual([a, b]);
});

test('a step that a branch already has leads into that branch', () => {
  expect(withStep(afterUndo, b)).toEqual(historyOf([a, b]));
  const history = withStep(moveToPosition(withStep(afterUndo, c), 1), b);
  expect([history.branches.length, history.branch]).toEqual([2, 0]);
});

test('a move stops at either end of the branch', () => {
  expect([moveToPosition(afterUndo, -3).position, moveToPosition(afterUndo, 9).position]).toEqual([
    0, 2,
  ]);
});
