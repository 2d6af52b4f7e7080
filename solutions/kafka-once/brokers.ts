/** Finds the right broker, and retries requests. */
import {
  type KafkaCluster,
  KafkaError,
  type KafkaNode,
  sleep,
  type TopicPartition,
} from 'faultlab/kafka';

export const PAUSE_MS = 100;

/**
 * Retries a step until it succeeds. The step must be idempotent: after an error it may have taken
 * effect.
 */
export async function retrying<T>(step: () => Promise<T>): Promise<T> {
  for (;;) {
    try {
      return await step();
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error;
      await sleep(PAUSE_MS);
    }
  }
}

/** For `catch`: ignores errors with these codes. */
export const ignoring =
  (...codes: string[]) =>
  (error: KafkaError): undefined => {
    if (!codes.includes(error.code)) throw error;
  };

let nextBrokerIndex = 0;

/** Picks brokers round-robin, because any of them may be down or out of date. */
export const anyBroker = ({ nodes }: KafkaCluster) =>
  nodes[nextBrokerIndex++ % nodes.length] as KafkaNode;

export async function leaderOf(
  cluster: KafkaCluster,
  { topic, partition }: TopicPartition,
): Promise<KafkaNode> {
  const leader = (await anyBroker(cluster).partitions(topic))[partition]?.leader;
  if (leader) return cluster.node(leader);
  throw new KafkaError({ code: 'LEADER_NOT_AVAILABLE', message: `${topic} has no leader` });
}
