/** Steps that the scenarios of several parts share. */
import type { Cluster } from 'faultlab';

/** Waits for the messages that a random plan has delayed, and turns off further delays. */
export function drainDelayedMessages(cluster: Cluster): void {
  cluster.run(600);
  cluster.network({ tailChance: 0 });
}
