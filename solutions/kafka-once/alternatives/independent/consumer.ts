/**
 * Part C: Kafka keeps the offsets, and the ledger an idempotency key for each order. Each partition
 * has a loop of its own.
 */
import { type Assignment, type KafkaCluster, KafkaError, sleep } from 'faultlab/kafka';
import { GROUP, type Ledger, TOPIC } from './contract.ts';
import { Route, toLeader } from './routes.ts';

const HEARTBEAT_MS = 700;
const POLL_MS = 200;
const UNASSIGNED: Assignment = { epoch: 0, partitions: [] };
const EVICTION_CODES = ['UNKNOWN_MEMBER_ID', 'FENCED_MEMBER_EPOCH'];

export async function consume(
  cluster: KafkaCluster,
  member: string,
  ledger: Ledger,
): Promise<void> {
  const coordinator = new Route(cluster, (broker) => broker.coordinator(GROUP));
  const activePartitions = new Set<number>();
  let assignment = UNASSIGNED;

  async function consumePartition(partition: number): Promise<void> {
    const topicPartition = { topic: TOPIC, partition };
    const leader = toLeader(cluster, TOPIC, partition);
    let next = (await coordinator.send((node) => node.committed(GROUP, topicPartition))) ?? 0;
    while (assignment.partitions.includes(partition)) {
      const [record] = await leader.send((node) => node.fetch(topicPartition, next));
      if (record === undefined) {
        await sleep(POLL_MS);
        continue;
      }
      const idempotencyKey = `${partition}@${record.offset}`;
      await ledger.transact({
        onlyIf: { [idempotencyKey]: 0 },
        book: [record.value],
        set: { [idempotencyKey]: 1 },
      });
      next = record.offset + 1;
      // A commit that is refused only makes the next owner try a few orders again.
      const membership = { group: GROUP, member, epoch: assignment.epoch };
      await coordinator.send((node) =>
        node.commit(membership, topicPartition, next).catch(() => undefined),
      );
    }
  }

  for (;;) {
    const heartbeat = { group: GROUP, member, topic: TOPIC, ...assignment };
    try {
      assignment = await coordinator.send((node) => node.heartbeat(heartbeat), ...EVICTION_CODES);
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error;
      assignment = UNASSIGNED;
    }
    for (const partition of assignment.partitions) {
      if (activePartitions.has(partition)) continue;
      activePartitions.add(partition);
      void consumePartition(partition).then(() => activePartitions.delete(partition));
    }
    await sleep(HEARTBEAT_MS);
  }
}
