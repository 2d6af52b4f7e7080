/** Part B: the partition has no leader. You write this. */
import type { KafkaCluster } from 'faultlab/kafka';
import { ORDERS } from './contract.ts';

/** Afterwards three replicas are in sync, with every order that any disk still had. */
export async function repair(cluster: KafkaCluster): Promise<void> {
  for (const node of cluster.nodes) {
    const end = await node.logEnd(ORDERS).catch(String);
    cluster.log(node.name, end, await node.list().catch(String));
  }
  // TODO(B): which replica has the best log, and how do you make it the leader?
  // TODO(B): which setting allowed this to happen?
}
