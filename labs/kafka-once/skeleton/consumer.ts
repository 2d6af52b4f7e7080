/** Part C: one member of a consumer group. Each member is a process of its own. You write this. */
import type { KafkaCluster } from 'faultlab/kafka';
import { GROUP, type Ledger } from './contract.ts';

/** Books the orders of the partitions that the group gives to this member. It never returns. */
export async function consume(
  cluster: KafkaCluster,
  member: string,
  ledger: Ledger,
): Promise<void> {
  // TODO(C): heartbeat, fetch, and book. At which offset does a partition's next owner resume?
  cluster.log(member, 'has not joined', GROUP);
  void ledger;
}
