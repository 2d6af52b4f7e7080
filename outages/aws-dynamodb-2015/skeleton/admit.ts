/**
 * Which requests the metadata service answers, and in which order: as it was on 20 September 2015.
 * You repair it in part F. Part R always runs on this version.
 */
import type { MetadataRequest } from './contract.ts';

const QUEUE_MAX = 1000;

export class Admission<Q extends MetadataRequest> {
  readonly #queue: Q[] = [];

  /** A request has arrived. A request that is not kept here is never answered. */
  offer(request: Q): void {
    if (this.#queue.length < QUEUE_MAX) this.#queue.push(request);
  }

  /** A CPU is free: the request to answer now, or undefined when there is none. */
  next(): Q | undefined {
    return this.#queue.shift();
  }
}
