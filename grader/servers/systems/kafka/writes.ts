/** Stores a workload's writes as records of one partition. */
import { CLIENTS, type Links } from '../../harness/cluster/links.ts';
import { type WriteResult, type WriteStore, writeResult } from '../../harness/cluster/workload.ts';
import { waitFor } from '../../wait.ts';
import type { KafkaAdmin, KafkaError, KafkaRecord, TopicPartition } from './api.ts';
import { BrokerChannel } from './channel.ts';
import { createClient } from './client.ts';

export const WORKLOAD_PARTITION: TopicPartition = { topic: 'writes', partition: 0 };

/**
 * Errors that occur before the append. `NOT_LEADER_OR_FOLLOWER` is not one of them: a leader also
 * returns it when it is deposed while waiting for its followers.
 */
const DEFINITE_FAILURES = ['UNREACHABLE', 'NOT_ENOUGH_REPLICAS', 'UNKNOWN_TOPIC_OR_PARTITION'];

interface Brokers {
  readonly links: Links;
  readonly brokers: readonly { readonly name: string }[];
  node(name: string): { readonly client: KafkaAdmin };
  read(topicPartition: TopicPartition): Promise<KafkaRecord[]>;
}

export function createWriteStore(cluster: Brokers): WriteStore {
  return {
    async prepare(name) {
      const { client } = cluster.node(name);
      if ((await client.topics()).includes(WORKLOAD_PARTITION.topic)) return;
      const replicas = [cluster.brokers.map((broker) => broker.name)];
      await client.createTopic(WORKLOAD_PARTITION.topic, {
        replicas,
        settings: { 'min.insync.replicas': '2' },
      });
      const isServed = () => cluster.read(WORKLOAD_PARTITION).catch(() => false);
      await waitFor('the topic of the clients to be served', isServed, {
        withinMs: 60_000,
        everyMs: 50,
      });
    },
    async connect(name) {
      const channel = new BrokerChannel(name, cluster.links.address(CLIENTS, name));
      const { produce } = createClient(channel);
      let isClosed = false;
      return {
        async write({ id }, body): Promise<WriteResult> {
          try {
            await produce(WORKLOAD_PARTITION, `${id} ${body}`, { acks: 'all' });
            return writeResult('ok');
          } catch (error) {
            const { code, message } = error as KafkaError;
            return writeResult(DEFINITE_FAILURES.includes(code) ? 'fail' : 'unknown', message);
          } finally {
            if (isClosed) channel.close();
          }
        },
        isLost: () => false,
        async close() {
          isClosed = true;
          channel.close();
        },
      };
    },
    // Always read from the current leader. A stale one would make committed writes look lost.
    read: async () =>
      (await cluster.read(WORKLOAD_PARTITION)).map(({ value }) => Number.parseInt(value, 10)),
  };
}
