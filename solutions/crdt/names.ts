/**
 * Unique account names. If two leaders give out the same name, the leader with the smaller id wins.
 * Any rule would do, as long as all leaders apply it to the same facts.
 */
import type { NamesLike, OnNameLost } from './contract.ts';

interface Owner {
  readonly account: string;
  /** The leader that gave out the name. */
  readonly leader: string;
}

type State = Readonly<Record<string, Owner>>;

export default class Names implements NamesLike<State> {
  readonly #leader: string;
  readonly #onNameLost: OnNameLost;
  readonly #owners = new Map<string, Owner>();

  constructor(leader: string, onNameLost: OnNameLost) {
    this.#leader = leader;
    this.#onNameLost = onNameLost;
  }

  claim(name: string, account: string): 'given' | 'taken' {
    if (this.#owners.has(name)) return 'taken';
    this.#owners.set(name, { account, leader: this.#leader });
    return 'given';
  }

  value(): Readonly<Record<string, string>> {
    return Object.fromEntries([...this.#owners].map(([name, { account }]) => [name, account]));
  }

  state(): State {
    return Object.fromEntries(this.#owners);
  }

  merge(state: State): void {
    for (const [name, theirs] of Object.entries(state)) {
      const mine = this.#owners.get(name);
      if (mine !== undefined && mine.leader <= theirs.leader) continue;
      this.#owners.set(name, theirs);
      if (mine?.leader === this.#leader) this.#onNameLost(name, mine.account);
    }
  }
}
