/** Interns the states of a model, so that a search can store and compare them as small integers. */
import { addTo } from './lists.ts';
import type { Model } from './model.ts';
import { structuralKey } from './structural-equality.ts';

/**
 * A model's `equals` is tried on this many of the latest states with the same hash. A state that is
 * missed gets a second id, which costs steps but cannot change a verdict.
 */
const CANDIDATES_MAX = 256;

type Equality<State> = Pick<Model<State, never, never>, 'equals' | 'hash'>;

export class StateTable<State> {
  readonly #equality: Equality<State>;
  readonly #states: State[] = [];
  readonly #primitiveIds = new Map<unknown, number>();
  readonly #objectIds = new Map<string, number>();
  readonly #idsByHash = new Map<unknown, number[]>();

  constructor(equality: Equality<State>) {
    this.#equality = equality;
  }

  idOf(state: State): number {
    if (this.#equality.equals !== undefined) return this.#idByEquality(state);
    return typeof state === 'object'
      ? this.#intern(this.#objectIds, structuralKey(state), state)
      : this.#intern(this.#primitiveIds, state, state);
  }

  stateOf(id: number): State {
    return this.#states[id] as State;
  }

  #intern<Key>(ids: Map<Key, number>, key: Key, state: State): number {
    let id = ids.get(key);
    if (id === undefined) {
      id = this.#states.push(state) - 1;
      ids.set(key, id);
    }
    return id;
  }

  #idByEquality(state: State): number {
    const hash = this.#equality.hash?.(state);
    const existingId = this.#idsByHash
      .get(hash)
      ?.slice(-CANDIDATES_MAX)
      .findLast((id) => this.#equality.equals?.(this.stateOf(id), state));
    if (existingId !== undefined) return existingId;
    const id = this.#states.push(state) - 1;
    addTo(this.#idsByHash, hash, id);
    return id;
  }
}
