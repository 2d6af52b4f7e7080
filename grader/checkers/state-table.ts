/** Interns the states of a model, so that a search can store and compare them as small integers. */
import { addTo } from './lists.ts';
import type { Model } from './model.ts';
import { ValueIds } from './value-ids.ts';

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
  readonly #objects = new ValueIds('ordered');
  /** an id of `#objects` → the id of that state */
  readonly #objectIds: number[] = [];
  readonly #idsByHash = new Map<unknown, number[]>();

  constructor(equality: Equality<State>) {
    this.#equality = equality;
  }

  idOf(state: State): number {
    if (this.#equality.equals !== undefined) return this.#idByEquality(state);
    if (typeof state !== 'object') return this.#idOfPrimitive(state);
    const objectId = this.#objects.idOf(state);
    this.#objectIds[objectId] ??= this.#states.push(state) - 1;
    return this.#objectIds[objectId];
  }

  stateOf(id: number): State {
    return this.#states[id] as State;
  }

  #idOfPrimitive(state: State): number {
    let id = this.#primitiveIds.get(state);
    if (id === undefined) {
      id = this.#states.push(state) - 1;
      this.#primitiveIds.set(state, id);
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
