/**
 * A model is a sequential specification: how an object behaves when operations run one at a time.
 * As in Porcupine, `step` gets a state, an input and an output, and returns the next state or
 * rejects the output. `models.ts` has the built-in ones, and `define-model.ts` completes a user's.
 */
import type { Operation } from './history.ts';

/** The sequential specification of an object. */
export interface Model<State, Input, Output> {
  readonly name: string;
  readonly initial: State;
  /**
   * Returns the state after the operation, or undefined if `output` is illegal in `state`. For an
   * indeterminate operation `output` is undefined, and any output is allowed. Must be pure.
   */
  step(state: State, input: Input, output: Output | undefined): State | undefined;
  /** Whether two states behave alike. By default, states are compared by structure. */
  equals?(a: State, b: State): boolean;
  /** Speeds up `equals`: states that are equal must have the same hash. */
  hash?(state: State): string | number;
  /**
   * Partitions the history. Operations on different keys are independent, and checked separately.
   */
  key?(input: Input): string;
  /** Whether the operation never changes the state. Speeds up the search; when in doubt, false. */
  isRead?(input: Input, output: Output | undefined): boolean;
  /**
   * Whether the operation is a blind write: neither its output nor the next state depends on the
   * current state. Speeds up histories with indeterminate operations; when in doubt, false.
   */
  isBlind?(input: Input): boolean;
  /** The state that this output requires, if it is legal in exactly one. */
  needs?(input: Input, output: Output | undefined): State | undefined;
  /**
   * The state that a mutating operation produces, if that does not depend on the previous state.
   * With `needs`, this lets the search prune as soon as a required state has become unreachable.
   * Returning undefined for one operation turns that pruning off for the whole history. Either
   * method also lets the explanation of a long history start at a point where the state is known.
   */
  leaves?(input: Input, output: Output | undefined): State | undefined;
  /**
   * Builds a test of necessary conditions for the rest of a history. It is called once with the
   * operations in call order, and the test then runs in many states. Makes histories with many
   * concurrent appends tractable.
   */
  lookAhead?(operations: readonly Operation<Input, Output>[]): LookAhead<State> | undefined;
  /**
   * Builds a function that maps equivalent states to one representative. States are equivalent if
   * these operations cannot distinguish them, even after further steps.
   */
  representative?(
    operations: readonly Operation<Input, Output>[],
  ): Callback<[state: State], State> | undefined;
  /** Formats an operation for messages, such as `get x → 3`. */
  describe(input: Input, output: Output | undefined): string;
  /** Formats a state for the HTML view of a history. */
  describeState?(state: State): string;
  /** The value that the operation writes, if its input determines it. Used in explanations. */
  written?(input: Input): string | undefined;
  /** The value that a successful read returned. Used in explanations. */
  seen?(input: Input, output: Output | undefined): string | undefined;
  /** The model behaves exactly like `growOnlySet`, which is checked without a search. */
  readonly isGrowingSet?: true;
}

/**
 * Returns false if the remaining operations cannot be linearized from `state`. `isLinearized(i)`
 * says which ones already are. It may pass an impossible operation to `reportInfeasible`; the
 * explanation starts there.
 */
export type LookAhead<State> = Callback<
  [
    state: State,
    isLinearized: (operation: number) => boolean,
    reportInfeasible?: (operation: number) => void,
  ],
  boolean
>;

/** Typed as a method for bivariance, so that any model is assignable to `Model<unknown, …>`. */
type Callback<Parameters extends unknown[], Result> = {
  call(...parameters: Parameters): Result;
}['call'];
