/** Serves from memory. A loop for each key polls the cache, and repairs it under a lease. */
import { sleep } from 'faultlab/node';
import { type CacheClient, isValid, type Store, type Value } from './contract.ts';

const POLL_MS = 10_000;
/** The leases of four crashed holders, a query and a poll fit into 30 s. */
const LEASE_MS = 4000;

export class Config {
  readonly #backends: { cache: CacheClient; store: Store };
  readonly #values = new Map<string, Value>();
  readonly #firstReads = new Map<string, Promise<void>>();

  constructor(cache: CacheClient, store: Store) {
    this.#backends = { cache, store };
  }

  async get(key: string): Promise<Value | undefined> {
    if (!this.#firstReads.has(key)) {
      this.#firstReads.set(key, this.#refresh(key));
      void this.#startPolling(key);
    }
    await this.#firstReads.get(key);
    return this.#values.get(key);
  }

  async #startPolling(key: string): Promise<void> {
    await sleep(POLL_MS * Math.random());
    setInterval(() => this.#refresh(key), POLL_MS);
  }

  async #refresh(key: string): Promise<void> {
    const { cache, store } = this.#backends;
    if (this.#accept(key, await cache.get(key))) return;
    if (!(await cache.acquireLease(`who reads ${key}`, LEASE_MS))) return;
    const value = await store.query(key, LEASE_MS).catch(() => undefined);
    if (this.#accept(key, value)) await cache.set(key, value);
  }

  #accept(key: string, value: Value | undefined): value is Value {
    if (value === undefined || !isValid(value)) return false;
    if (value.version < (this.#values.get(key)?.version ?? 0)) return false;
    this.#values.set(key, value);
    return true;
  }
}
