/**
 * Your store, whose timestamps are in the order of real time: Corbett et al., "Spanner: Google's
 * Globally-Distributed Database" (2012), §3 and §4.1.2. Nodes do not talk to each other. All that
 * they share is that their interval clocks are correct.
 */
import { sleep } from 'faultlab/node';
import type { IntervalClock, StoreLike, Version } from './contract.ts';

export default class Store implements StoreLike {
  readonly #time: IntervalClock;
  // TODO(D): the versions of each key.

  constructor(time: IntervalClock) {
    this.#time = time;
  }

  /** @see StoreLike.commit */
  async commit(key: string, value: string): Promise<number> {
    // TODO(D): choose a commit timestamp, then do the commit wait.
    void [key, value];
    await sleep(1); // a worked example: let a millisecond pass
    return this.#time.now().earliestMs;
  }

  /** @see StoreLike.read */
  async read(key: string): Promise<Version | null> {
    // TODO(D): a commit must not be visible until its timestamp is in the past.
    void key;
    return null;
  }

  /** @see StoreLike.readAt */
  async readAt(key: string, at: number): Promise<Version | null> {
    // TODO(D): a snapshot read. The result must be final: it reflects every commit, past or future,
    // with a timestamp up to `at`.
    void [key, at];
    return null;
  }
}
