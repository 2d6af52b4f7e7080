/**
 * Counts, for each state, the remaining operations that require it and those that produce it. A
 * state that is still required but can no longer be produced is unreachable, and the search can
 * abandon the branch at once. This uses `Model.needs` and `Model.leaves`.
 */
import { type History, knownOutput } from '../history.ts';
import { addTo } from '../lists.ts';
import type { Model } from '../models.ts';

const NONE = -1;

export class StateRefCounts<State, Input, Output> {
  /** operation → the state that it requires, or NONE */
  readonly #requires: Int32Array;
  /** operation → the state that it produces, or NONE */
  readonly #produces: Int32Array;
  /** state → how many remaining operations require it */
  readonly #consumerCount: number[] = [];
  /** state → how many remaining operations produce it */
  readonly #producerCount: number[] = [];
  /** state → all operations that require it, in return order */
  readonly consumers = new Map<number, number[]>();

  /**
   * The counts stay empty if `Model.leaves` is undefined for some mutating operation, or if equal
   * states can have different ids, as under a model's own `equals`.
   */
  constructor(
    model: Model<State, Input, Output>,
    operations: History<Input, Output>,
    {
      isRead,
      byReturn,
      idOf,
    }: {
      /** operation → 1 if it never changes the state */
      readonly isRead: Uint8Array;
      /** All operations, in return order. */
      readonly byReturn: readonly number[];
      readonly idOf: (state: State) => number;
    },
  ) {
    this.#requires = new Int32Array(operations.length).fill(NONE);
    this.#produces = new Int32Array(operations.length).fill(NONE);
    if (model.equals !== undefined) return;
    const results = operations.map((operation, i) =>
      isRead[i] === 1 ? undefined : model.leaves?.(operation.input, knownOutput(operation)),
    );
    if (results.some((state, i) => state === undefined && isRead[i] === 0)) return;

    for (const [i, operation] of operations.entries()) {
      const required = model.needs?.(operation.input, knownOutput(operation));
      const produced = results[i];
      if (required !== undefined) this.#requires[i] = idOf(required);
      if (produced !== undefined) this.#produces[i] = idOf(produced);
      this.adjustCounts(i, 1);
    }
    for (const i of byReturn) {
      if (this.#requires[i] !== NONE) addTo(this.consumers, this.#requires[i]!, i);
    }
  }

  /** Adds operation `i` to the remaining operations, or removes it from them. */
  adjustCounts(i: number, change: 1 | -1): void {
    const required = this.#requires[i]!;
    const produced = this.#produces[i]!;
    if (required !== NONE)
      this.#consumerCount[required] = (this.#consumerCount[required] ?? 0) + change;
    if (produced !== NONE)
      this.#producerCount[produced] = (this.#producerCount[produced] ?? 0) + change;
  }

  /** Whether a remaining operation requires this state, and none produces it. */
  isUnreachable(state: number): boolean {
    return (this.#consumerCount[state] ?? 0) > 0 && (this.#producerCount[state] ?? 0) === 0;
  }
}
