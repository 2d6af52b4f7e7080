/**
 * Drives a store in rounds of puts that are the same for every store, so that all compact alike.
 */
import type { Cluster, NodeId } from 'faultlab';
import { PUTS_PER_COMPACTION_MAX, repeatUntilCompacted } from './costs.ts';
import { expectBoundedDiskUsage } from './disk-usage.ts';
import { EDGE_CASE_STORE_PAIRS } from './keys.ts';
import { storeWorkload } from './store-workload.ts';

const PUTS_PER_ROUND = 3;
/**
 * Keys are used in rotation, so that puts in the rounds around a fault do not overwrite each other.
 */
const KEY_COUNT = 3 * PUTS_PER_ROUND;
const VALUE_BYTES = 400;
const ROUNDS_MAX = Math.ceil(PUTS_PER_COMPACTION_MAX / PUTS_PER_ROUND);
/** The bytes of the values of one round. */
export const ROUND_BYTES = PUTS_PER_ROUND * VALUE_BYTES;

export class StoreDriver {
  readonly #cluster: Cluster;
  readonly #store: NodeId;
  #putCount = 0;

  constructor(cluster: Cluster, store: NodeId) {
    this.#cluster = cluster;
    this.#store = store;
    // These keys are never rewritten, so they survive only if compaction preserves them.
    const workload = storeWorkload(cluster);
    for (const [key, value] of EDGE_CASE_STORE_PAIRS) workload.put(store, key, value);
    workload.awaitPendingCalls(store);
  }

  /** Makes overlapping puts, and waits for their answers or for a crash. */
  putRounds(count: number): void {
    const workload = storeWorkload(this.#cluster);
    for (let round = 0; round < count && this.#cluster.isUp(this.#store); round++) {
      for (let i = 0; i < PUTS_PER_ROUND; i++) {
        const key = `k${1 + (this.#putCount++ % KEY_COUNT)}`;
        workload.put(this.#store, key, workload.newValue(VALUE_BYTES));
      }
      workload.awaitPendingCalls(this.#store);
    }
  }

  /**
   * Returns the number of rounds, or undefined if the files stay within the limit without ever
   * shrinking.
   */
  putUntilCompacted(afterRound: () => void = () => {}): number | undefined {
    const [cluster, node] = [this.#cluster, this.#store];
    const round = () => {
      this.putRounds(1);
      afterRound();
    };
    const rounds = repeatUntilCompacted(cluster, { node, roundsMax: ROUNDS_MAX, round });
    if (rounds === undefined)
      expectBoundedDiskUsage(
        cluster,
        node,
        `after ${PUTS_PER_COMPACTION_MAX} puts without a compaction`,
      );
    return rounds;
  }
}
