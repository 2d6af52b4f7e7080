/**
 * Which tasks the datastore lets start: a few at a time, so that each is served quickly. A slot
 * that is not released expires once its task must have been killed.
 */
const SLOTS = 8;
const SLOT_TTL_MS = 30_000;

export class Admission {
  readonly #sinceMs = new Map<string, number>();

  mayStart(task: string): boolean {
    const nowMs = Date.now();
    for (const [holder, sinceMs] of this.#sinceMs) {
      if (nowMs - sinceMs > SLOT_TTL_MS) this.#sinceMs.delete(holder);
    }
    if (this.#sinceMs.size >= SLOTS && !this.#sinceMs.has(task)) return false;
    this.#sinceMs.set(task, nowMs);
    return true;
  }

  started(task: string): void {
    this.#sinceMs.delete(task);
  }
}
