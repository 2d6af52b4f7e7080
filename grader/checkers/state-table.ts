/** Interns the states of a model, so that a search can store and compare them as small integers. */
export class StateTable<State> {
  readonly #ids = new Map<string, number>();
  readonly #states: State[] = [];

  idOf(state: State): number {
    const key = typeof state === 'string' ? state : `\u0000${JSON.stringify(state)}`;
    let id = this.#ids.get(key);
    if (id === undefined) {
      id = this.#states.length;
      this.#ids.set(key, id);
      this.#states.push(state);
    }
    return id;
  }

  stateOf(id: number): State {
    return this.#states[id] as State;
  }
}
