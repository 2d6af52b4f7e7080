/** A leader's background jobs, by name, so that a job is not started again while it is running. */
export class Jobs {
  readonly #running = new Map<string, Promise<void>>();

  /** Starts a job unless it is running, and resolves when it ends. */
  startUnlessRunning(name: string, job: () => Promise<void>): Promise<void> {
    const running = this.#running.get(name);
    if (running !== undefined) return running;
    const promise = job().finally(() => this.#running.delete(name));
    this.#running.set(name, promise);
    return promise;
  }
}
