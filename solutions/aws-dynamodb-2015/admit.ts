/**
 * Admission control for the metadata service. Answering a server that has timed out is wasted work,
 * so expired requests are dropped. That also bounds the queue to what can be answered in time,
 * whatever an answer costs.
 */
import type { MetadataRequest } from './contract.ts';

/** The time reserved for computing the answer, and for sending it back. */
const ANSWER_MS = 350;

export class Admission<Q extends MetadataRequest> {
  readonly #queue: Q[] = [];

  offer(request: Q): void {
    this.#queue.push(request);
  }

  next(): Q | undefined {
    for (;;) {
      const request = this.#queue.shift();
      if (request === undefined) return undefined;
      const waitedMs = Date.now() - request.arrivedAtMs;
      if (waitedMs + ANSWER_MS <= request.waitMs) return request;
    }
  }
}
