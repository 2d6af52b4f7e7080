/**
 * Chooses how to check a model. A fast path is right only for the exact behaviour that it was
 * written for, so a built-in model is recognised by its `step`: a copy with another `step`, such as
 * a bounded queue, gets the search.
 */
import type { History } from '../history.ts';
import type { Model } from '../model.ts';
import { counter, growOnlySet, queue } from '../models.ts';
import type { FastPathChecker } from './fast-path.ts';
import { createCounterChecker, growOnlyCounterLookAhead } from './grow-only-counter.ts';
import { checkUniqueQueue } from './unique-queue.ts';
import { createUniqueWritesChecker } from './unique-writes.ts';

export interface Strategy<State, Input, Output> {
  readonly model: Model<State, Input, Output>;
  readonly fastPath?: FastPathChecker<Input, Output>;
  readonly lookAheadAfterSteps?: number;
}

export function strategyFor<State, Input, Output>(
  model: Model<State, Input, Output>,
  options?: { readonly triesUniqueWrites: boolean },
): Strategy<State, Input, Output>;
export function strategyFor(
  model: Model<unknown, unknown, unknown>,
  { triesUniqueWrites } = { triesUniqueWrites: true },
): object {
  const { step, initial } = model;
  if (step === queue.step && Array.isArray(initial) && initial.length === 0)
    return { model, fastPath: checkUniqueQueue };
  if (step === counter.step && typeof initial === 'number' && Number.isInteger(initial)) {
    const modelWithLookAhead = { ...model, lookAhead: growOnlyCounterLookAhead };
    return {
      model: modelWithLookAhead,
      fastPath: createCounterChecker({ ...counter, initial }),
      lookAheadAfterSteps: 0,
    };
  }
  return { model, fastPath: triesUniqueWrites ? createUniqueWritesChecker(model) : undefined };
}

/** Whether `grow-only-set.ts` applies, which treats a read as a set and so misses a duplicate. */
export function isGrowOnlySet(model: Model<unknown, unknown, unknown>, history: History): boolean {
  const { isGrowingSet, step, initial } = model;
  if (isGrowingSet) return true;
  if (step !== growOnlySet.step || !Array.isArray(initial) || initial.length > 0) return false;
  return history.every(({ output }) => {
    const { values = [] } = Object(output);
    return new Set(values).size === values.length;
  });
}
