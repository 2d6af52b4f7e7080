/** Your map CRDT. What do a set and a register have in common, and what does each key need? */
import type { MapLike } from './contract.ts';

/** What replicas send each other and save: plain data. Change it as you like. */
interface State {
  readonly values: Readonly<Record<string, string>>;
}

export default class ReplicatedMap implements MapLike<State> {
  readonly #values = new Map<string, string>();

  constructor(replica: string) {
    void replica;
  }

  /** @see MapLike.set */
  set(key: string, value: string): void {
    this.#values.set(key, value);
  }

  /** @see MapLike.delete */
  delete(key: string): void {
    this.#values.delete(key);
  }

  /** @see MapLike.value */
  value(): Readonly<Record<string, string>> {
    return Object.fromEntries(this.#values);
  }

  /** @see Mergeable.state */
  state(): State {
    return { values: this.value() };
  }

  /** @see Mergeable.merge */
  merge(state: State): void {
    // TODO(A)
    void state;
  }
}
