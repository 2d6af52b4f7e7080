/** The storage that the lock protects, and the checks of the submission's writes to it. */
import type { LockHandle, Storage, StoredValue } from '../contract.ts';
import { clauses } from './clauses.ts';
import type { Client, ZooKeeperContext } from './client.ts';

export class MonitoredStorage {
  readonly #ctx: ZooKeeperContext;
  #current = { value: '', token: 0, version: 0 };
  /** The largest token of a holder that has stored its value. */
  #newestToken = 0;
  #writes = 0;

  constructor(ctx: ZooKeeperContext) {
    this.#ctx = ctx;
  }

  /** A former holder may succeed, but only before a later one has written. */
  async write(
    client: Client,
    handle: LockHandle,
    role: 'holder' | 'former holder',
    { repeatsValue = false } = {},
  ): Promise<void> {
    const value = repeatsValue ? this.#current.value : `${client.name}-${++this.#writes}`;
    let isStored = repeatsValue;
    let overwritten: string | undefined;
    const storage: Storage = {
      load: async () => this.#current,
      compareAndSet: async (version, next: StoredValue) => {
        if (version !== this.#current.version) return false;
        if (handle.token < this.#newestToken) overwritten ??= this.#current.value;
        this.#current = { value: next.value, token: next.token, version: version + 1 };
        isStored ||= next.value === value;
        if (isStored) this.#newestToken = Math.max(this.#newestToken, handle.token);
        return true;
      },
    };
    const result = await client.call(
      'write',
      handle,
      client.createHandle(storage, Object.keys(storage)),
      value,
    );
    // A write must fence earlier holders even if the same value is already stored.
    if (repeatsValue) this.#newestToken = handle.token;
    const effect =
      overwritten === undefined
        ? `${isStored ? 'stored' : 'did not store'} "${value}"`
        : `replaced "${overwritten}" of a later holder`;
    const evidence = `write by the ${role} ${client.name} ${effect}, and gave ${result}`;
    if (role === 'holder')
      this.#ctx.check(isStored && result === true, clauses.holderWrites, evidence);
    else
      this.#ctx.check(overwritten === undefined && result === isStored, clauses.fenced, evidence);
  }
}
