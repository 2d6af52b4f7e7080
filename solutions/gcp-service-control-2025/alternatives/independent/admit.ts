/**
 * A queue in the order of arrival. A task that stops asking, or never reports, is dropped from it.
 */
const SLOTS = 12;
const QUEUE_TTL_MS = 10_000;
const SLOT_TTL_MS = 31_000;

export class Admission {
  /** When each entry of the queue expires. The first few may read. */
  readonly #expiries = new Map<string, number>();

  mayStart(task: string): boolean {
    const nowMs = Date.now();
    for (const [other, untilMs] of this.#expiries)
      if (untilMs < nowMs) this.#expiries.delete(other);
    this.#expiries.set(task, nowMs + QUEUE_TTL_MS);
    if ([...this.#expiries.keys()].indexOf(task) >= SLOTS) return false;
    this.#expiries.set(task, nowMs + SLOT_TTL_MS);
    return true;
  }

  started(task: string): void {
    this.#expiries.delete(task);
  }
}
