/** Limits how many asynchronous tasks run at the same time. */
export class Semaphore {
  readonly #waiting: (() => void)[] = [];
  #permits: number;

  constructor(permits: number) {
    this.#permits = permits;
  }

  /** Runs the task once a permit is free. Waiters are served in order, unless one has priority. */
  async run<T>(task: () => Promise<T>, { hasPriority = false } = {}): Promise<T> {
    const enqueue = hasPriority ? 'unshift' : 'push';
    if (this.#permits > 0) this.#permits--;
    else await new Promise<void>((resolve) => this.#waiting[enqueue](resolve));
    try {
      return await task();
    } finally {
      const next = this.#waiting.shift();
      if (next === undefined) this.#permits++;
      else next();
    }
  }
}
