/**
 * A condition variable: tasks wait for a predicate, and whoever changes its inputs notifies them.
 */
export class Condition {
  readonly #checks = new Set<() => void>();

  /** Resolves to true once the predicate has held, or to false when the timeout comes first. */
  until(predicate: () => boolean, timeoutMs?: number): Promise<boolean> {
    if (predicate()) return Promise.resolve(true);
    return new Promise((resolve) => {
      const end = (hasHeld: boolean) => {
        if (timer !== undefined) clearTimeout(timer);
        this.#checks.delete(check);
        resolve(hasHeld);
      };
      const check = () => {
        if (predicate()) end(true);
      };
      const timer = timeoutMs === undefined ? undefined : setTimeout(() => end(false), timeoutMs);
      this.#checks.add(check);
    });
  }

  notify(): void {
    for (const check of this.#checks) check();
  }
}
