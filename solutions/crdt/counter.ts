/**
 * A PN-Counter (Shapiro et al. 2011): each incarnation of a replica has two sums that only grow.
 */
import type { CounterLike } from './contract.ts';
import { newIncarnation } from './incarnation.ts';

/** For each incarnation: the sum of its increments, and that of its decrements. */
type State = Readonly<Record<string, readonly [inc: number, dec: number]>>;

export default class Counter implements CounterLike<State> {
  readonly #incarnation: string;
  #totals: State = {};

  constructor(replica: string) {
    this.#incarnation = newIncarnation(replica);
  }

  add(amount: number): void {
    const [inc, dec] = this.#totals[this.#incarnation] ?? [0, 0];
    const totals = [inc + Math.max(0, amount), dec + Math.max(0, -amount)] as const;
    this.#totals = { ...this.#totals, [this.#incarnation]: totals };
  }

  value(): number {
    return Object.values(this.#totals).reduce((sum, [inc, dec]) => sum + inc - dec, 0);
  }

  state(): State {
    return this.#totals;
  }

  merge(state: State): void {
    const merged = { ...this.#totals };
    for (const [site, [inc, dec]] of Object.entries(state)) {
      const [localInc, localDec] = merged[site] ?? [0, 0];
      merged[site] = [Math.max(inc, localInc), Math.max(dec, localDec)];
    }
    this.#totals = merged;
  }
}
