/**
 * Clients that read back every key that was written to a store, by anybody. After a fault, and for
 * `lab verify`, they read all keys as fast as they can. In between, one goes through them slowly.
 */
import { sleep } from '../../common.ts';
import type { Ledger, LedgerTally } from './ledger.ts';
import type { Session } from './session.ts';

const CLIENTS = 8;
const PAUSE_MS = 100;

export interface ReadBackProgress extends LedgerTally {
  /** How long a client has spent on reads that failed, on average, since the store came up. */
  readonly failingMs: number;
}

/** Takes the items of a collection that may change, and begins anew at its end. */
function cycleOf<T>(iterate: () => Iterator<T>): () => T | undefined {
  let iterator = iterate();
  return () => {
    const next = iterator.next();
    if (!next.done) return next.value;
    iterator = iterate();
    return iterator.next().value;
  };
}

export class ReadBack {
  readonly #ledger: Ledger;
  #failingMs = 0;
  #isStopped = false;

  constructor(ledger: Ledger, openSession: () => Session) {
    this.#ledger = ledger;
    const nextUnread = cycleOf(() => ledger.unreadKeys());
    for (let i = 0; i < CLIENTS; i++)
      void this.#run(openSession(), nextUnread, i === 0 ? cycleOf(() => ledger.keys()) : undefined);
  }

  progress(): ReadBackProgress {
    return { ...this.#ledger.tally(), failingMs: this.#failingMs };
  }

  stop(): void {
    this.#isStopped = true;
  }

  async #run(
    session: Session,
    nextUnread: () => string | undefined,
    nextInSpareTime: (() => string | undefined) | undefined,
  ): Promise<void> {
    while (!this.#isStopped) {
      const startMs = performance.now();
      const unread = nextUnread();
      const key = unread ?? nextInSpareTime?.();
      const hasFailed = key !== undefined && !(await session.readBack(key));
      if (hasFailed || unread === undefined) await sleep(PAUSE_MS);
      if (hasFailed) this.#failingMs += (performance.now() - startMs) / CLIENTS;
    }
  }
}
