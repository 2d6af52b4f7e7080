/**
 * Counts the types of messages, or the names of outputs, that a run has seen. The swarm knows no
 * protocol, so it learns them as they appear.
 */
import { mix } from '../sim/prng.ts';

export class NameCounter {
  readonly #counts = new Map<string, number>();
  readonly #chosenNameBySeed = new Map<number, string>();
  #total = 0;

  add(name: string): void {
    const count = this.#counts.get(name) ?? 0;
    if (count === 0) this.#chosenNameBySeed.clear();
    this.#counts.set(name, count + 1);
    this.#total++;
  }

  isRare(name: string): boolean {
    return (this.#counts.get(name) ?? 0) <= Math.max(2, 0.02 * this.#total);
  }

  /**
   * Whether `name` is the one that a seed chooses: the one with the lowest hash (MinHash). Each
   * name is equally likely, however rare it is, and one that appears late can still take over.
   */
  isChosen(name: string, seed: number): boolean {
    let chosenName = this.#chosenNameBySeed.get(seed);
    if (chosenName === undefined) {
      const names = [...this.#counts.keys()];
      chosenName = names.reduce((a, b) => (hashOf(b, seed) < hashOf(a, seed) ? b : a), name);
      this.#chosenNameBySeed.set(seed, chosenName);
    }
    return chosenName === name;
  }
}

const hashOf = (name: string, seed: number) =>
  [...name].reduce((hash, letter) => mix(hash ^ letter.charCodeAt(0)), mix(seed));
