/** A membership is a lease: the server stops serving when it expires, not when a request fails. */
import type { Reason, ServerHandle } from './contract.ts';

const TIMEOUT_MS = 6000;

export class Renewal {
  readonly #server: ServerHandle;
  readonly #maxAgeMs: number;

  constructor(server: ServerHandle) {
    this.#server = server;
    this.#maxAgeMs = server.maxAgeMs;
  }

  async confirm(reason: Reason): Promise<void> {
    const server = this.#server;
    if (reason === 'network-is-back' && server.inService) return;
    const expiry = setTimeout(() => server.leave(), this.#maxAgeMs - server.ageMs);
    let isAnswered = false;
    while (!isAnswered)
      isAnswered = await server.renew(TIMEOUT_MS).then(
        () => true,
        () => false,
      );
    clearTimeout(expiry);
  }
}
