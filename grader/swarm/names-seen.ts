/**
 * Counts the types of messages, or the names of outputs, that a run has seen. The swarm knows no
 * protocol, so it learns them as they appear.
 */
import { mix } from '../sim/prng.ts';

export class NamesSeen {
  readonly #counts = new Map<string, number>();
  readonly #choices = new Map<number, string>();
  #total = 0;

  add(name: string): void {
    const count = this.#counts.get(name) ?? 0;
    if (count === 0) this.#choices.clear();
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
    let chosen = this.#choices.get(seed);
    if (chosen === undefined) {
      const names = [...this.#counts.keys()];
      chosen = names.reduce((a, b) => (hashOf(b, seed) < hashOf(a, seed) ? b : a), name);
      this.#choices.set(seed, chosen);
    }
    return chosen === name;
  }
}

const hashOf = (name: string, seed: number) =>
  [...name].reduce((hash, letter) => mix(hash ^ letter.charCodeAt(0)), mix(seed));
