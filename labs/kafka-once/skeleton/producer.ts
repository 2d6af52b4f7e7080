/** Part A: a producer that writes each order exactly once and loses none. You write this. */
import type { KafkaCluster } from 'faultlab/kafka';
import { TOPIC } from './contract.ts';

/** Makes the topic, with one partition, on a cluster of three brokers. */
export async function createOrders(cluster: KafkaCluster): Promise<void> {
  // TODO(A): these are Kafka's defaults. What do they promise?
  await cluster.node('n1').createTopic(TOPIC, { replicationFactor: 1, settings: {} });
}

/** When this returns, the customer is told that the order is taken. */
export async function publish(cluster: KafkaCluster, order: string): Promise<void> {
  // TODO(A): find the leader of ORDERS, and produce. What do you know after an error?
  cluster.log('not published:', order);
}
