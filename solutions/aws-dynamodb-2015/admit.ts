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

  offer(question: Q): void {
    this.#queue.push(question);
  }

  next(): Q | undefined {
    for (;;) {
      const question = this.#queue.shift();
      if (question === undefined) return undefined;
      const waitedMs = Date.now() - question.arrivedAtMs;
      if (waitedMs + ANSWER_MS <= question.waitMs) return question;
    }
  }
}
