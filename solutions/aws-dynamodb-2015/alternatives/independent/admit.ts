/**
 * Keeps one request for each server, and serves the server whose last answer is the oldest first.
 */
import type { MetadataRequest } from './contract.ts';

export class Admission<Q extends MetadataRequest> {
  readonly #latest = new Map<string, Q>();
  readonly #answeredAtMs = new Map<string, number>();

  offer(request: Q): void {
    this.#latest.set(request.from, request);
  }

  next(): Q | undefined {
    const lastServedMs = ({ from }: Q) => this.#answeredAtMs.get(from) ?? 0;
    const [stalest] = [...this.#latest.values()]
      .filter(({ arrivedAtMs, waitMs }) => Date.now() < arrivedAtMs + 0.8 * waitMs)
      .sort((a, b) => lastServedMs(a) - lastServedMs(b));
    if (stalest === undefined) return undefined;
    this.#latest.delete(stalest.from);
    this.#answeredAtMs.set(stalest.from, Date.now());
    return stalest;
  }
}
