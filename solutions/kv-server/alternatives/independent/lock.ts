/**
 * A lock with a queue: the key names the holder and those who wait, so clients take turns. The
 * queue is only a courtesy. A waiter that does not take the free lock in time, perhaps because it
 * is cut off, is passed over and has to queue again.
 */
import { sleep } from 'faultlab/node';
import type { Kv, LockLike, Version } from '../../contract.ts';

const POLL_MS = 60;
/** How long a free lock is kept for the head of the queue. */
const RESERVATION_MS = 400;

interface State {
  readonly holder: string | null;
  readonly queue: readonly string[];
}

export default class Lock implements LockLike {
  readonly #kv: Kv;
  readonly #name: string;
  readonly #owner: string;

  constructor(kv: Kv, options: { readonly name: string; readonly owner: string }) {
    this.#kv = kv;
    this.#name = options.name;
    this.#owner = options.owner;
  }

  /** @see LockLike.acquire */
  async acquire(): Promise<void> {
    const me = this.#owner;
    let seen = { version: -1, at: 0 };
    for (;;) {
      const { holder, queue, version } = await this.#read();
      if (holder === me) return; // an earlier put has happened after all
      if (version !== seen.version) seen = { version, at: performance.now() };

      const position = queue.indexOf(me);
      const isNext = position === 0 || queue.length === 0;
      if (holder === null && (isNext || performance.now() - seen.at >= RESERVATION_MS)) {
        if (await this.#write({ holder: me, queue: queue.slice(position + 1) }, version)) return;
      } else if (position < 0) {
        await this.#write({ holder, queue: [...queue, me] }, version);
      }
      await sleep(POLL_MS * (1 + Math.random()));
    }
  }

  /** @see LockLike.release */
  async release(): Promise<void> {
    // Waiters write the key too, so a put may fail although this client is the holder.
    for (;;) {
      const { holder, queue, version } = await this.#read();
      if (holder !== this.#owner) return;
      if (await this.#write({ holder: null, queue }, version)) return;
    }
  }

  async #read(): Promise<State & { readonly version: Version }> {
    const result = await this.#kv.get(this.#name);
    if (!result.ok) return { holder: null, queue: [], version: 0 };
    return { ...(JSON.parse(result.value) as State), version: result.version };
  }

  /** True if the put is known to have happened. Otherwise the next read tells. */
  async #write(state: State, version: Version): Promise<boolean> {
    return (await this.#kv.put(this.#name, JSON.stringify(state), version)).ok;
  }
}
