/** Stores a workload's writes as records of one partition. */
import { CLIENTS, type Links } from '../../harness/cluster/links.ts';
import type { WriteResult, WriteStore } from '../../harness/cluster/workload.ts';
import { waitFor } from '../../wait.ts';
import type { KafkaAdmin, KafkaError, KafkaRecord, TopicPartition } from './api.ts';
import { BrokerChannel } from './channel.ts';
import { clientOf } from './client.ts';

export const WRITES: TopicPartition = { topic: 'writes', partition: 0 };

/**
 * Errors that occur before the append. `NOT_LEADER_OR_FOLLOWER` is not one of them: a leader also
 * returns it when it is deposed while waiting for its followers.
 */
const DEFINITE_FAILURES = ['UNREACHABLE', 'NOT_ENOUGH_REPLICAS', 'UNKNOWN_TOPIC_OR_PARTITION'];

interface Brokers {
  readonly links: Links;
  readonly brokers: readonly { readonly name: string }[];
  node(name: string): { readonly client: KafkaAdmin };
  read(log: TopicPartition): Promise<KafkaRecord[]>;
}

export function createWriteStore(cluster: Brokers): WriteStore {
  return {
    async prepare(name) {
      const { client } = cluster.node(name);
      if ((await client.topics()).includes(WRITES.topic)) return;
      const replicas = [cluster.brokers.map((broker) => broker.name)];
      await client.createTopic(WRITES.topic, {
        replicas,
        settings: { 'min.insync.replicas': '2' },
      });
      const isServed = () => cluster.read(WRITES).catch(() => false);
      await waitFor('the topic of the clients to be served', isServed, {
        withinMs: 60_000,
        everyMs: 50,
      });
    },
    async connect(name) {
      const channel = new BrokerChannel(name, cluster.links.address(CLIENTS, name));
      const { produce } = clientOf(channel);
      let isClosed = false;
      return {
        async write({ id }, body): Promise<WriteResult> {
          try {
            await produce(WRITES, `${id} ${body}`, { acks: 'all' });
            return { outcome: 'ok', said: 'acknowledged' };
          } catch (error) {
            const { code, message } = error as KafkaError;
            return {
              outcome: DEFINITE_FAILURES.includes(code) ? 'fail' : 'unknown',
              said: message,
            };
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
    // Always read from the current leader. A stale leader lacks writes that are not lost.
    read: async () => (await cluster.read(WRITES)).map(({ value }) => Number.parseInt(value, 10)),
  };
}
