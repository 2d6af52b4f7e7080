/**
 * A lease whose key holds a grant: who has it, its token and its length. The holder remembers the
 * version, so it renews and releases with one put and no get. A waiter times the holder's silence
 * on its own monotonic clock, by the length that the holder has asked for.
 */
import { sleep } from 'faultlab/node';
import type { Kv, LeaseLike, Version } from '../../contract.ts';
import { uniqueName } from './messages.ts';

const POLL_MS = 80;
/** Added to a lease before it is taken away, for clocks that differ in speed. */
const GRACE_MS = 100;

interface Grant {
  /**
   * Names one call of `acquire`. A node's name would also match a grant of an earlier incarnation.
   */
  readonly acquireId: string;
  /** The version that the key got with this grant. */
  readonly token: number;
  readonly leaseMs: number;
}

interface VersionedGrant {
  readonly grant: Grant | null;
  readonly version: Version;
}

export default class Lease implements LeaseLike {
  readonly #kv: Kv;
  readonly #name: string;
  readonly #owner: string;
  readonly #leaseMs: number;
  /** This client's grant, and the last version at which the key is known to have held it. */
  #heldLease: { readonly grant: Grant; readonly version: Version } | undefined;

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
    const acquireId = uniqueName(this.#owner);
    let seen = { version: -1, at: 0 };
    for (;;) {
      const { grant, version } = await this.#read();
      if (grant?.acquireId === acquireId) return this.#hold(grant, version);
      if (version !== seen.version) seen = { version, at: performance.now() };

      if (grant === null || performance.now() - seen.at >= grant.leaseMs + GRACE_MS) {
        const newGrant = { acquireId, token: version + 1, leaseMs: this.#leaseMs };
        const result = await this.#kv.put(this.#name, JSON.stringify(newGrant), version);
        if (result.ok) return this.#hold(newGrant, result.version);
      }
      await sleep(POLL_MS * (1 + Math.random()));
    }
  }

  /** @see LeaseLike.renew */
  renew(): Promise<boolean> {
    return this.#overwrite(this.#heldLease?.grant ?? null);
  }

  /** @see LeaseLike.release */
  async release(): Promise<void> {
    await this.#overwrite(null);
    this.#heldLease = undefined;
  }

  #hold(grant: Grant, version: Version): number {
    this.#heldLease = { grant, version };
    return grant.token;
  }

  /** Replaces this client's grant with `next`. False if the key no longer holds the grant. */
  async #overwrite(next: Grant | null): Promise<boolean> {
    while (this.#heldLease !== undefined) {
      const { grant, version } = this.#heldLease;
      const result = await this.#kv.put(this.#name, JSON.stringify(next), version);
      if (result.ok) {
        this.#hold(grant, result.version);
        return true;
      }
      const stored = await this.#read();
      if (stored.grant?.acquireId === grant.acquireId) this.#hold(grant, stored.version);
      else this.#heldLease = undefined;
    }
    return false;
  }

  async #read(): Promise<VersionedGrant> {
    const result = await this.#kv.get(this.#name);
    if (!result.ok) return { grant: null, version: 0 };
    return { grant: JSON.parse(result.value) as Grant | null, version: result.version };
  }
}
