/** Part A: each order has a producer id of its own, so there is no sequence to keep. */
import type { KafkaCluster } from 'faultlab/kafka';
import { ORDERS, TOPIC } from './contract.ts';
import { type Route, toAnyBroker, toLeader } from './routes.ts';

export async function createOrders(cluster: KafkaCluster): Promise<void> {
  const broker = toAnyBroker(cluster);
  const replicas = [cluster.nodes.map(({ name }) => name).reverse()];
  await broker.send(async (node) => {
    if (!(await node.topics()).includes(TOPIC)) await node.createTopic(TOPIC, { replicas });
  });
  await broker.send((node) => node.configure(TOPIC, { 'min.insync.replicas': '2' }));
}

let leader: Route | undefined;

export async function publish(cluster: KafkaCluster, order: string): Promise<void> {
  leader ??= toLeader(cluster, TOPIC, ORDERS.partition);
  const producer = { id: await leader.send((node) => node.newProducerId()), sequence: 0 };
  await leader.send((node) => node.produce(ORDERS, order, { acks: 'all', producer }));
}
