/**
 * Remembers the longest order that a backtracking search has built. Only the part that has changed
 * since the last record is copied, so the amortised cost per search step is constant.
 */
export class LongestOrder {
  readonly #longest: number[] = [];
  /** The length of the prefix that the search's order still shares with the longest. */
  #sharedPrefixLength = 0;

  /** Call this before `order` is cut back to `length`. */
  beforeBacktrack(order: readonly number[], length: number): void {
    this.update(order);
    this.#sharedPrefixLength = Math.min(this.#sharedPrefixLength, length);
  }

  /** The longest order so far, which may be the current one. */
  update(order: readonly number[]): readonly number[] {
    if (order.length > this.#longest.length) {
      for (let at = this.#sharedPrefixLength; at < order.length; at++)
        this.#longest[at] = order[at]!;
      this.#sharedPrefixLength = order.length;
    }
    return this.#longest;
  }
}
