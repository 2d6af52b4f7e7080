/**
 * How a web server gets a configuration value. While no valid one is available, it keeps the last
 * valid one that it has seen. Only one server at a time queries the database, and an error is not
 * taken as evidence about the value.
 */
import { RpcError } from 'faultlab/node';
import { type CacheClient, isValid, type Store, type Value } from './contract.ts';

const QUERY_TIMEOUT_MS = 3000;
/** A server that has not repaired a key by then is presumed dead. */
const LEASE_MS = 5000;

export class Config {
  readonly #cache: CacheClient;
  readonly #store: Store;
  readonly #lastValid = new Map<string, Value>();

  constructor(cache: CacheClient, store: Store) {
    this.#cache = cache;
    this.#store = store;
  }

  async get(key: string): Promise<Value | undefined> {
    const cached = await this.#cache.get(key);
    if (cached !== undefined && isValid(cached)) this.#lastValid.set(key, cached);
    else if (await this.#cache.acquireLease(key, LEASE_MS)) await this.#repair(key);
    return this.#lastValid.get(key);
  }

  async #repair(key: string): Promise<void> {
    try {
      const value = await this.#store.query(key, QUERY_TIMEOUT_MS);
      if (!isValid(value)) return;
      this.#lastValid.set(key, value);
      await this.#cache.set(key, value);
    } catch (error) {
      if (!(error instanceof RpcError)) throw error;
    }
  }
}
