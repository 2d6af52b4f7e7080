/** Pages are made from memory. A loop for each key follows the cache, and repairs it under a claim. */
import { sleep } from 'faultlab/node';
import { type Cache, isValid, type Store, type Value } from './contract.ts';

const POLL_MS = 12_000;
const CLAIM_MS = 10_000;

export class Config {
  readonly #shared: { cache: Cache; store: Store };
  readonly #values = new Map<string, Value>();
  readonly #firstReads = new Map<string, Promise<void>>();

  constructor(cache: Cache, store: Store) {
    this.#shared = { cache, store };
  }

  async get(key: string): Promise<Value | undefined> {
    if (!this.#firstReads.has(key)) {
      this.#firstReads.set(key, this.#refresh(key));
      void this.#follow(key);
    }
    await this.#firstReads.get(key);
    return this.#values.get(key);
  }

  async #follow(key: string): Promise<void> {
    await sleep(POLL_MS * Math.random());
    setInterval(() => this.#refresh(key), POLL_MS);
  }

  async #refresh(key: string): Promise<void> {
    const { cache, store } = this.#shared;
    if (this.#accept(key, await cache.get(key))) return;
    if (!(await cache.claim(`who reads ${key}`, CLAIM_MS))) return;
    const value = await store.query(key, CLAIM_MS).catch(() => undefined);
    if (this.#accept(key, value)) await cache.set(key, value);
  }

  #accept(key: string, value: Value | undefined): value is Value {
    if (value === undefined || !isValid(value)) return false;
    if (value.version < (this.#values.get(key)?.version ?? 0)) return false;
    this.#values.set(key, value);
    return true;
  }
}
