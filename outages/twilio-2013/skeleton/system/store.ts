/**
 * The store of balances. It serves from memory and, if persistence is configured, also keeps every
 * write in a file. The configuration also determines what it loads at startup, and whether it is
 * read-only.
 */
import type { StoreContext } from '../contract.ts';

interface StoreState {
  readonly balances: Map<string, number>;
  /** The ids of the `add` requests that have been applied. */
  readonly appliedIds: Set<string>;
}

const EMPTY: StoreState = { balances: new Map(), appliedIds: new Set() };

const copyOf = ({ balances, appliedIds }: StoreState): StoreState => {
  return { balances: new Map(balances), appliedIds: new Set(appliedIds) };
};

export class BalanceStore {
  readonly #node: StoreContext;
  #memory: StoreState = copyOf(EMPTY);
  #file: StoreState = copyOf(EMPTY);
  #dump: StoreState = copyOf(EMPTY);
  #isPersistent = true;
  #writable = true;

  constructor(node: StoreContext) {
    this.#node = node;
    node.serve('balance', ({ account }) => this.#memory.balances.get(account) ?? 0);
    node.serve('add', ({ account, amount, id }) => this.#add(account, amount, id));
  }

  /** Sets the opening balances. Called by the grader, as are the public methods below. */
  begin(balances: Readonly<Record<string, number>>): void {
    this.#memory = { balances: new Map(Object.entries(balances)), appliedIds: new Set() };
  }

  /** Takes a snapshot. */
  dump(): void {
    this.#dump = copyOf(this.#memory);
  }

  restart(source: 'file' | 'dump' | 'nothing', writable: boolean): void {
    if (this.#isPersistent) this.#file = copyOf(this.#memory);
    this.#isPersistent = source === 'file';
    this.#writable = writable;
    this.#memory = copyOf({ file: this.#file, dump: this.#dump, nothing: EMPTY }[source]);
  }

  balances(): Record<string, number> {
    return Object.fromEntries(this.#memory.balances);
  }

  #add(account: string, amount: number, id: string | null) {
    if (!this.#writable) {
      this.#node.emit('refused', { account, amount });
      return { refused: 'read-only' as const };
    }
    const { balances, appliedIds } = this.#memory;
    const oldBalance = balances.get(account) ?? 0;
    if (id !== null && appliedIds.has(id)) return { balance: oldBalance };
    if (id !== null) appliedIds.add(id);
    const balance = oldBalance + amount;
    balances.set(account, balance);
    this.#node.emit('added', { account, amount, balance });
    return { balance };
  }
}
