/**
 * Admission control: the datastore lets only a few tasks start at a time, so that each is served
 * quickly. An unreleased slot expires at the time by which its task must have been killed.
 */
const SLOTS = 8;
const SLOT_TTL_MS = 30_000;

export class Admission {
  readonly #admittedAtMs = new Map<string, number>();

  mayStart(task: string): boolean {
    const nowMs = Date.now();
    for (const [holder, admittedAtMs] of this.#admittedAtMs) {
      if (nowMs - admittedAtMs > SLOT_TTL_MS) this.#admittedAtMs.delete(holder);
    }
    if (this.#admittedAtMs.size >= SLOTS && !this.#admittedAtMs.has(task)) return false;
    this.#admittedAtMs.set(task, nowMs);
    return true;
  }

  started(task: string): void {
    this.#admittedAtMs.delete(task);
  }
}
