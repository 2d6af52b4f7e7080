/** Steps that the scenarios of several parts share. */
import type { Cluster } from 'faultlab';

/** After a random plan: lets delayed messages arrive, and delays no more. */
export function drainDelayedMessages(cluster: Cluster): void {
  cluster.run(600);
  cluster.network({ tailChance: 0 });
}
