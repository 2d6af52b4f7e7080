/** A map with a multi-value register for each key. Deleting a key leaves no tombstone. */
import type { MapLike } from './contract.ts';
import { DotStore, type State } from './dots.ts';

type Entry = readonly [key: string, value: string];

export default class ReplicatedMap implements MapLike<State<Entry>> {
  readonly #dots: DotStore<Entry>;

  constructor(replica: string) {
    this.#dots = new DotStore(replica);
  }

  set(key: string, value: string): void {
    this.#dots.update(([other]) => other === key, [key, value]);
  }

  delete(key: string): void {
    this.#dots.update(([other]) => other === key);
  }

  value(): Readonly<Record<string, string>> {
    // `Object.fromEntries` keeps the last entry of a key, so the first sorted value wins.
    return Object.fromEntries([...this.#dots.sortedValues].reverse());
  }

  state(): State<Entry> {
    return this.#dots.state();
  }

  merge(state: State<Entry>): void {
    this.#dots.merge(state);
  }
}
