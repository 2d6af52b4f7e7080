/**
 * The group distributes the partitions. The ledger makes booking exactly-once, by storing each
 * offset in the same transaction as its effect.
 */
import { type Assignment, type KafkaCluster, type Membership, sleep } from 'faultlab/kafka';
import { anyBroker, ignoring, leaderOf, PAUSE_MS, retrying } from './brokers.ts';
import { GROUP, type Ledger, TOPIC } from './contract.ts';

const UNASSIGNED: Assignment = { epoch: 0, partitions: [] };

export async function consume(
  cluster: KafkaCluster,
  member: string,
  ledger: Ledger,
): Promise<void> {
  let assignment = UNASSIGNED;
  const membership = (): Membership => ({ group: GROUP, member, epoch: assignment.epoch });

  async function heartbeat(): Promise<void> {
    const coordinator = cluster.node(await anyBroker(cluster).coordinator(GROUP));
    const answer = await coordinator
      .heartbeat({ ...membership(), topic: TOPIC, partitions: assignment.partitions })
      .catch(ignoring('UNKNOWN_MEMBER_ID', 'FENCED_MEMBER_EPOCH'));
    assignment = answer ?? UNASSIGNED;
  }

  async function bookNextRecords(partition: number): Promise<void> {
    const topicPartition = { topic: TOPIC, partition };
    const key = `offset ${partition}`;
    const leader = await leaderOf(cluster, topicPartition);
    const from = await ledger.get(key);
    const records = await leader.fetch(topicPartition, from);
    const last = records.at(-1);
    if (last === undefined) return;
    const book = records.map(({ value }) => value);
    const next = last.offset + 1;
    // Refused when another member was quicker. The next round begins where that one has stopped.
    await ledger.transact({ onlyIf: { [key]: from }, book, set: { [key]: next } });
  }

  for (;;) {
    await retrying(async () => {
      await heartbeat();
      for (const partition of assignment.partitions) await bookNextRecords(partition);
    });
    await sleep(PAUSE_MS);
  }
}
