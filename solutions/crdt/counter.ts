/**
 * A PN-Counter (Shapiro et al. 2011): each incarnation of a replica has two sums that only grow.
 */
import type { CounterLike } from './contract.ts';
import { newIncarnation } from './incarnation.ts';

/** For each incarnation: the sum of its increments, and that of its decrements. */
type State = Readonly<Record<string, readonly [added: number, taken: number]>>;

export default class Counter implements CounterLike<State> {
  readonly #incarnation: string;
  #sums: State = {};

  constructor(replica: string) {
    this.#incarnation = newIncarnation(replica);
  }

  add(amount: number): void {
    const [added, taken] = this.#sums[this.#incarnation] ?? [0, 0];
    const sums = [added + Math.max(0, amount), taken + Math.max(0, -amount)] as const;
    this.#sums = { ...this.#sums, [this.#incarnation]: sums };
  }

  value(): number {
    return Object.values(this.#sums).reduce((sum, [added, taken]) => sum + added - taken, 0);
  }

  state(): State {
    return this.#sums;
  }

  merge(state: State): void {
    const merged = { ...this.#sums };
    for (const [life, [added, taken]] of Object.entries(state)) {
      const [addedHere, takenHere] = merged[life] ?? [0, 0];
      merged[life] = [Math.max(added, addedHere), Math.max(taken, takenHere)];
    }
    this.#sums = merged;
  }
}
