/** Asserts what the handout of `kafka-once` promises, and then runs the reference. */
import type { KafkaCluster, KafkaNode } from 'faultlab/kafka';
import { type Ledger, ORDERS, TOPIC } from '../../../labs/kafka-once/contract.ts';
import { retrying } from '../../../solutions/kafka-once/brokers.ts';
import * as reference from '../../../solutions/kafka-once/shop.ts';
import { precondition } from '../precondition.ts';

function assertThreeBrokers(cluster: KafkaCluster): void {
  const names = cluster.nodes.map(({ name }) => name).join();
  precondition(names === 'n1,n2,n3', 'the brokers are n1 to n3, without the controller', names);
}

export async function createOrders(cluster: KafkaCluster): Promise<void> {
  assertThreeBrokers(cluster);
  await reference.createOrders(cluster);
}

let isPublishing = false;

export async function publish(cluster: KafkaCluster, order: string): Promise<void> {
  precondition(!isPublishing, 'publish is called for one order at a time', order);
  isPublishing = true;
  try {
    await reference.publish(withPartitionCount(cluster, 1), order);
  } finally {
    isPublishing = false;
  }
}

/** Checks the replies to `partitions`. A request of its own would use up an injected fault. */
function withPartitionCount(cluster: KafkaCluster, count: number): KafkaCluster {
  const nodes = cluster.nodes.map((node) => {
    async function partitions(topic: string) {
      const states = await node.partitions(topic);
      precondition(states.length === count, 'the topic has one partition, or four in C', states);
      return states;
    }
    return new Proxy(node, {
      get: (target, key) => (key === 'partitions' ? partitions : Reflect.get(target, key)),
    });
  });
  return { ...cluster, nodes };
}

async function assertLeaderless(node: KafkaNode): Promise<void> {
  // Only a leader answers this request.
  const offset = await node.highWatermark(ORDERS).catch(() => undefined);
  precondition(offset === undefined, 'no leader is left', node.name);
  const minInSync = (await retrying(() => node.settings(TOPIC)))['min.insync.replicas'];
  precondition(minInSync === '1', 'the topic was made with min.insync.replicas=1', minInSync);
}

export async function repair(cluster: KafkaCluster): Promise<void> {
  assertThreeBrokers(cluster);
  const down: string[] = [];
  for (const node of cluster.nodes) if (!(await node.isRunning())) down.push(node.name);
  precondition([1, 2].includes(down.length), 'the leader is down, and at most one follower', down);
  for (const node of cluster.nodes) {
    if (!down.includes(node.name)) await assertLeaderless(node);
  }
  await reference.repair(withPartitionCount(cluster, 1));
}

/** The reference only raises offsets, so a read is never below what this member has committed. */
function strictLedger(ledger: Ledger): Ledger {
  const committed: Record<string, number> = {};
  return {
    async get(key) {
      const committedValue = committed[key] ?? 0;
      const value = await ledger.get(key);
      precondition(value >= committedValue, 'the ledger keeps what was committed', {
        key,
        value,
        committedValue,
      });
      return value;
    },
    async transact(transaction) {
      const isCommitted = await ledger.transact(transaction);
      if (isCommitted) Object.assign(committed, transaction.set);
      return isCommitted;
    },
  };
}

let isConsuming = false;

export async function consume(
  cluster: KafkaCluster,
  member: string,
  ledger: Ledger,
): Promise<void> {
  precondition(!isConsuming, 'each member is a process of its own', member);
  isConsuming = true;
  await reference.consume(withPartitionCount(cluster, 4), member, strictLedger(ledger));
}
