/** Your registry of unique account names. Several leaders assign names independently. */
import type { NamesLike, OnNameLost } from './contract.ts';

/** What leaders send each other: plain data. Change it as you like. */
interface State {
  readonly owners: Readonly<Record<string, string>>;
}

export default class Names implements NamesLike<State> {
  readonly #owners = new Map<string, string>();
  readonly #onNameLost: OnNameLost;

  constructor(leader: string, onNameLost: OnNameLost) {
    void leader;
    this.#onNameLost = onNameLost;
  }

  /** @see NamesLike.claim */
  claim(name: string, account: string): 'given' | 'taken' {
    if (this.#owners.has(name)) return 'taken';
    this.#owners.set(name, account);
    return 'given';
  }

  /** @see NamesLike.value */
  value(): Readonly<Record<string, string>> {
    return Object.fromEntries(this.#owners);
  }

  /** @see Mergeable.state */
  state(): State {
    return { owners: this.value() };
  }

  /** @see Mergeable.merge */
  merge(state: State): void {
    // TODO(E): one name, two owners. Who keeps it, and who tells the other one?
    void [state, this.#onNameLost];
  }
}
