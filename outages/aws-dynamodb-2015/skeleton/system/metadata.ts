/**
 * The metadata service knows which server holds which partitions. It computes an answer from its
 * store, which costs CPU time, more for a larger membership. `Admission` decides which requests it
 * answers, and in which order.
 */
import { Admission } from '../admit.ts';
import type { MetadataContext, MetadataRequest, Settings } from '../contract.ts';

interface PendingRequest extends MetadataRequest {
  /** An opaque key to the reply callback, so `Admission` cannot reply without the CPU cost. */
  readonly ticket: object;
}

export class Metadata {
  readonly #node: MetadataContext;
  readonly #admission: Admission<PendingRequest> = new Admission();
  readonly #replies = new WeakMap<object, () => void>();
  #settings: Settings = { renewEveryMs: 0, answerMs: 0, receiveMs: 0 };
  /** Workers that found nothing to do. */
  #idleWorkers: (() => void)[] = [];

  constructor(node: MetadataContext) {
    this.#node = node;
    node.serve('membership', ({ waitMs }, from) => this.#receive(from, waitMs));
  }

  /** Called by the grader when the run begins, and when its settings change. */
  configure(settings: Settings): void {
    this.#settings = settings;
  }

  /** Called by the grader: one more CPU, and a worker on it. */
  async work(): Promise<void> {
    for (;;) {
      const request = this.#admission.next();
      if (request === undefined)
        await new Promise<void>((resume) => this.#idleWorkers.push(resume));
      else {
        await this.#node.work(this.#settings.answerMs);
        this.#replies.get(request.ticket)?.();
      }
    }
  }

  /** A refused request is never answered. The server that asked will notice. */
  async #receive(from: string, waitMs: number): Promise<{ partitions: number }> {
    const arrivedAtMs = Date.now();
    await this.#node.work(this.#settings.receiveMs);
    await new Promise<void>((reply) => {
      const ticket = {};
      this.#replies.set(ticket, reply);
      this.#admission.offer({ from, arrivedAtMs, waitMs, ticket });
      this.#idleWorkers.pop()?.();
    });
    return { partitions: 40 };
  }
}
