/**
 * An idempotent producer: it resends a record with the same sequence number until two replicas have
 * it.
 */
import type { KafkaCluster } from 'faultlab/kafka';
import { anyBroker, ignoring, leaderOf, retrying } from './brokers.ts';
import { ORDERS, TOPIC } from './contract.ts';

export async function createOrders(cluster: KafkaCluster): Promise<void> {
  // Two in-sync copies survive the loss of a broker. The third replica keeps the topic writable.
  const options = { replicationFactor: 3, settings: { 'min.insync.replicas': '2' } };
  await retrying(() =>
    anyBroker(cluster).createTopic(TOPIC, options).catch(ignoring('TOPIC_ALREADY_EXISTS')),
  );
}

let id: number | undefined;
let sequence = 0;

export async function publish(cluster: KafkaCluster, order: string): Promise<void> {
  await retrying(async () => {
    const leader = await leaderOf(cluster, ORDERS);
    id ??= await leader.newProducerId();
    await leader.produce(ORDERS, order, { acks: 'all', producer: { id, sequence } });
  });
  sequence++;
}
