/**
 * How a storage server gets its membership confirmed. Servers that were cut off together must not
 * retry together, so retries use exponential backoff with jitter, until their total rate fits the
 * capacity of the metadata service.
 */
import { sleep } from 'faultlab/node';
import type { Reason, ServerHandle } from './contract.ts';

const TIMEOUT_MS = 1000;
const BACKOFF_MIN_MS = 1000;
const BACKOFF_MAX_MS = 20_000;

export class Renewal {
  readonly #server: ServerHandle;

  constructor(server: ServerHandle) {
    this.#server = server;
  }

  async confirm(_reason: Reason): Promise<void> {
    for (let limitMs = BACKOFF_MIN_MS; ; limitMs = Math.min(2 * limitMs, BACKOFF_MAX_MS)) {
      try {
        await this.#server.renew(TIMEOUT_MS);
        return;
      } catch {
        this.#server.leave();
        await sleep(Math.random() * limitMs);
      }
    }
  }
}
