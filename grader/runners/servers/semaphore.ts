/** A few places for work that must not all run at once. */
export class Places {
  readonly #waiting: (() => void)[] = [];
  #free: number;

  constructor(count: number) {
    this.#free = count;
  }

  /** Does the work when it has a place: in the order of asking, unless it goes first. */
  async use<T>(work: () => Promise<T>, { goesFirst = false } = {}): Promise<T> {
    const enter = goesFirst ? 'unshift' : 'push';
    if (this.#free > 0) this.#free--;
    else await new Promise<void>((resolve) => this.#waiting[enter](resolve));
    try {
      return await work();
    } finally {
      const next = this.#waiting.shift();
      if (next === undefined) this.#free++;
      else next();
    }
  }
}
