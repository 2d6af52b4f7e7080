/** Checks weakened histories for the explainer, within a budget that all those checks share. */
import type { History, Operation } from '../history.ts';
import {
  checkLinearizability,
  type LinearizabilityResult,
  type Refutation,
} from '../linearizability/check.ts';
import { LinearizationSearch } from '../linearizability/search.ts';
import type { Model } from '../models.ts';

/** The work that is left for an explanation, in search steps. */
export interface SearchBudget {
  remaining: number;
  /** See `SearchLimits`. */
  readonly lookAheadAfterSteps?: number;
}

/** Setting up a search costs this many steps for each operation. */
const SETUP_COST_PER_OPERATION = 2;
/** A step scans all indeterminate operations. Beyond this many, each one adds to its cost. */
const INDETERMINATE_COST_THRESHOLD = 400;
const COST_PER_INDETERMINATE = 1 / 10;
/** A single check may use this fraction of the remaining budget. */
const BUDGET_FRACTION = 1 / 4;

/** Enough to minimise a short history, in less time than the command takes to start. */
export const shortHistoryBudget = (): SearchBudget => ({ remaining: 45_000 });

/** Enough for a core of a few dozen operations. It takes milliseconds. */
const CORE_BUDGET = 8000;

export const coreBudget = (): SearchBudget => ({ remaining: CORE_BUDGET, lookAheadAfterSteps: 0 });

/**
 * The budget is half the cost of the original check, since steps are slower with many indeterminate
 * operations.
 */
export const longHistoryBudget = ({
  operations,
  steps,
}: Refutation<unknown, unknown>): SearchBudget => ({
  remaining: Math.max(CORE_BUDGET, 0.5 * (steps + SETUP_COST_PER_OPERATION * operations.length)),
  lookAheadAfterSteps: 0,
});

export class BudgetedChecker<State, Input, Output> {
  readonly #model: Model<State, Input, Output>;
  readonly #budget: SearchBudget;

  constructor(model: Model<State, Input, Output>, budget: SearchBudget) {
    this.#model = model;
    this.#budget = budget;
  }

  /** Whether the budget is used up, so that no further check will be decided. */
  get isExhausted(): boolean {
    return this.#budget.remaining <= 0;
  }

  /** Returns undefined if the budget does not suffice. */
  verdict(operations: History<Input, Output>): 'ok' | 'violated' | undefined {
    const verdict = this.check(operations)?.verdict;
    return verdict === 'undecided' ? undefined : verdict;
  }

  check(
    operations: History<Input, Output>,
    budgetFraction = BUDGET_FRACTION,
  ): LinearizabilityResult<Input, Output> | undefined {
    const budget = this.#budget;
    const setupCost = SETUP_COST_PER_OPERATION * operations.length;
    const indeterminate = operations.filter(({ outcome }) => outcome !== 'ok').length;
    const stepCost =
      1 + Math.max(0, indeterminate - INDETERMINATE_COST_THRESHOLD) * COST_PER_INDETERMINATE;
    const stepsMax = Math.floor(((budget.remaining - setupCost) * budgetFraction) / stepCost);
    if (stepsMax <= 0) {
      budget.remaining = 0;
      return undefined;
    }
    const { lookAheadAfterSteps } = budget;
    const result = checkLinearizability(this.#model, operations, { stepsMax, lookAheadAfterSteps });
    budget.remaining -= result.steps * stepCost + setupCost;
    return result;
  }

  /**
   * The first return that no linearization gets past, given the results of concurrent operations.
   */
  findFirstStuckOperation(
    operations: History<Input, Output>,
  ): Operation<Input, Output> | undefined {
    const setupCost = SETUP_COST_PER_OPERATION * operations.length;
    if (setupCost > this.#budget.remaining) return undefined;
    const search = new LinearizationSearch(this.#model, operations);
    const stepsMax = Math.floor(this.#budget.remaining * BUDGET_FRACTION);
    search.run({ stepsMax, lookAheadAfterSteps: Number.POSITIVE_INFINITY });
    this.#budget.remaining -= search.steps + setupCost;
    return search.stuckOperation;
  }
}
