/**
 * Repairs a partition without a leader: inspect every disk, elect the longest log, and only then
 * add brokers with empty disks.
 */
import type { KafkaCluster, KafkaNode } from 'faultlab/kafka';
import { anyBroker, ignoring, leaderOf, retrying } from './brokers.ts';
import { ORDERS, TOPIC } from './contract.ts';

export async function repair(cluster: KafkaCluster): Promise<void> {
  const survivors: KafkaNode[] = [];
  const empty: KafkaNode[] = [];
  for (const node of cluster.nodes) {
    const files = await node.list().catch(() => []);
    (files.length > 0 ? survivors : empty).push(node);
  }
  await Promise.all(survivors.map(ensureRunning));
  if (empty.length > 0) await elect(cluster, await withLongestLog(survivors));
  // Kafka waits for the last leader, and would take it back even with an empty disk.
  await retrying(() => leaderOf(cluster, ORDERS));
  for (const node of empty) await formatAndStart(node);
  await retrying(() => anyBroker(cluster).configure(TOPIC, { 'min.insync.replicas': '2' }));
}

async function ensureRunning(node: KafkaNode): Promise<void> {
  if (!(await node.isRunning())) await node.start();
}

async function formatAndStart(node: KafkaNode): Promise<void> {
  await node.format();
  await node.start();
}

async function withLongestLog(nodes: readonly KafkaNode[]): Promise<KafkaNode> {
  const ends = await Promise.all(nodes.map((node) => retrying(() => node.logEnd(ORDERS))));
  return nodes[ends.indexOf(Math.max(...ends))] as KafkaNode;
}

/** Puts `best` first, because an unclean election goes by replica order and ignores the logs. */
async function elect(cluster: KafkaCluster, best: KafkaNode): Promise<void> {
  const others = cluster.nodes.filter((node) => node !== best).map(({ name }) => name);
  await retrying(() => best.reassign(ORDERS, [best.name, ...others]));
  await retrying(() => best.electUnclean(ORDERS).catch(ignoring('ELECTION_NOT_NEEDED')));
}
