/**
 * Which questions the metadata service answers, and in which order: as it was on 20 September 2015. You
 * repair it in part F. Part R always runs on this version.
 */
import type { MetadataRequest } from './contract.ts';

const QUEUE_MAX = 1000;

export class Admission<Q extends MetadataRequest> {
  readonly #queue: Q[] = [];

  /** A question has arrived. A question that is not kept here is never answered. */
  offer(question: Q): void {
    if (this.#queue.length < QUEUE_MAX) this.#queue.push(question);
  }

  /** A CPU is free: the question to answer now, or undefined when there is none. */
  next(): Q | undefined {
    return this.#queue.shift();
  }
}
