/**
 * Your lock that is held for a limited time, with fencing tokens: part D. Its holders may stop or
 * crash.
 */
import type { Kv, LeaseLike } from './contract.ts';

export default class Lease implements LeaseLike {
  readonly #kv: Kv;
  readonly #name: string;
  readonly #owner: string;
  readonly #leaseMs: number;

  constructor(
    kv: Kv,
    options: { readonly name: string; readonly owner: string; readonly leaseMs: number },
  ) {
    this.#kv = kv;
    this.#name = options.name;
    this.#owner = options.owner;
    this.#leaseMs = options.leaseMs;
  }

  /** @see LeaseLike.acquire */
  async acquire(): Promise<number> {
    // TODO(D): return a token higher than all before it. Wait for a silent holder, but not forever.
    void [this.#kv, this.#name, this.#owner, this.#leaseMs];
    return 0;
  }

  /** @see LeaseLike.renew */
  async renew(): Promise<boolean> {
    // TODO(D): return true only if the lock is still held.
    return false;
  }

  /** @see LeaseLike.release */
  async release(): Promise<void> {
    // TODO(D): free the lock, unless another client holds it by now.
  }
}
