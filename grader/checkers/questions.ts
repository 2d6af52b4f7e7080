/** Asks whether weaker histories are legal, for as long as an explanation can afford it. */
import type { History, Operation } from './history.ts';
import { checkLinearizability, type Linearizability, type Refuted } from './linearizability.ts';
import type { Model } from './models.ts';
import { Search } from './search.ts';

/** What questions may still cost, in steps of a search. */
export interface Budget {
  left: number;
  /** As in `Limits`. */
  readonly lookAheadAfterSteps?: number;
}

/** Preparing a search costs this much for each operation. */
const WORK_PER_OPERATION = 2;
/** A step looks at every operation without an answer. Beyond this many, each adds to its cost. */
const OPEN_FREE = 400;
const WORK_PER_OPEN = 1 / 10;
/** One question alone may use up a part of what is left. */
const SHARE = 1 / 4;

/** Enough to cut a short history down to what matters, in less time than the command takes to start. */
export const budgetOfShort = (): Budget => ({ left: 45_000 });

/** Enough for a few dozen operations, in milliseconds. */
const WORK_OF_CORE = 8000;

export const budgetOfCore = (): Budget => ({ left: WORK_OF_CORE, lookAheadAfterSteps: 0 });

/** A part of what the verdict has cost: the steps of a question are dearer, as more is open in it. */
export const budgetOfLong = ({ operations, steps }: Refuted<unknown, unknown>): Budget => ({
  left: Math.max(WORK_OF_CORE, 0.5 * (steps + WORK_PER_OPERATION * operations.length)),
  lookAheadAfterSteps: 0,
});

export class Questions<State, Input, Output> {
  readonly #model: Model<State, Input, Output>;
  readonly #budget: Budget;

  constructor(model: Model<State, Input, Output>, budget: Budget) {
    this.#model = model;
    this.#budget = budget;
  }

  /** Nothing more will be answered. */
  get isOver(): boolean {
    return this.#budget.left <= 0;
  }

  /** Undefined when it is too much work to know. */
  verdict(operations: History<Input, Output>): 'ok' | 'violated' | undefined {
    const verdict = this.check(operations)?.verdict;
    return verdict === 'undecided' ? undefined : verdict;
  }

  check(
    operations: History<Input, Output>,
    share = SHARE,
  ): Linearizability<Input, Output> | undefined {
    const budget = this.#budget;
    const setUp = WORK_PER_OPERATION * operations.length;
    const open = operations.filter(({ outcome }) => outcome !== 'ok').length;
    const stepCost = 1 + Math.max(0, open - OPEN_FREE) * WORK_PER_OPEN;
    const stepsMax = Math.floor(((budget.left - setUp) * share) / stepCost);
    if (stepsMax <= 0) {
      budget.left = 0;
      return undefined;
    }
    const { lookAheadAfterSteps } = budget;
    const result = checkLinearizability(this.#model, operations, { stepsMax, lookAheadAfterSteps });
    budget.left -= result.steps * stepCost + setUp;
    return result;
  }

  /** The first return that no order gets past, if what is not over then is as it turned out later. */
  firstStuck(operations: History<Input, Output>): Operation<Input, Output> | undefined {
    const setUp = WORK_PER_OPERATION * operations.length;
    if (setUp > this.#budget.left) return undefined;
    const search = new Search(this.#model, operations);
    const stepsMax = Math.floor(this.#budget.left * SHARE);
    search.run({ stepsMax, lookAheadAfterSteps: Number.POSITIVE_INFINITY });
    this.#budget.left -= search.steps + setUp;
    return search.stuck;
  }
}
