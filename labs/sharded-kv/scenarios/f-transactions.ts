/** Part F: transactions across shards, by two-phase commit between replicated logs. */

import {
  type Cluster,
  clientsOf,
  definePlan,
  driverOf,
  type NodeId,
  type Scenario,
  type WireMessage,
} from 'faultlab';
import { crashAll, restartAll } from '../../kit/faults.ts';
import { clauses } from '../checks/clauses.ts';
import { expectWorksWithoutControllers } from '../checks/fault-isolation.ts';
import { commitByInquiry } from '../checks/inquiry.ts';
import { prepareAfterOlderDecision } from '../checks/interrupted-transactions.ts';
import { isBetweenGroups, isClient, REQUESTS_BETWEEN_GROUPS } from '../checks/messages.ts';
import { actions, backgroundFaults, healAllFaults } from '../checks/nemesis.ts';
import { groupOf, nodesOf, observedState } from '../checks/observed-state.ts';
import { decideTwice } from '../checks/second-decision.ts';
import {
  COSTLY_RANDOM_SEEDS,
  FREQUENT_RACE_SEEDS,
  LARGE_RACE_SEEDS,
  LONG_RUN_SEEDS,
  SCRIPTED_TIMESTAMP_SEEDS,
  SMALL_TIMESTAMP_RACE_SEEDS,
  WIDE_RACE_SEEDS,
} from '../checks/seeds.ts';
import { joinAndSpreadKeys } from '../checks/timestamp-steps.ts';
import { timestampWorkload } from '../checks/timestamp-workload.ts';
import { runTransactionChecks } from '../checks/transaction-checks.ts';
import {
  assignTestShards,
  get,
  isolateClientDuringTransaction,
  moveDuringTransaction,
  overwriteAfterCommit,
  overwriteReadKey,
  readAfterGet,
  readUndecidedShard,
  writeAfterCommit,
  writeDuringCommit,
} from '../checks/transaction-steps.ts';
import { transactionWorkload } from '../checks/transaction-workload.ts';
import type { ShardedKvContract } from '../checks/types.ts';
import { EDGE_CASE_STRINGS, keysInFourShards, shardWorkload } from '../checks/workload.ts';
import { type GroupId, type Step, shardOf } from '../contract.ts';
import { interruptedTransactions } from './f-interrupted-transactions.ts';

const DURATION_MS = 2200;

/**
 * Whether a message can belong to a transaction: between groups, or between a client and a group.
 */
const isTransactionMessage = (message: WireMessage) =>
  (isBetweenGroups(message) || isClient(message.from) || isClient(message.to)) &&
  groupOf(message.from) !== 'k' &&
  groupOf(message.to) !== 'k';

/** The leader of one of the two participants. The grader cannot know which one has the record. */
const randomLeader = (cluster: Cluster<ShardedKvContract>): NodeId =>
  shardWorkload(cluster).leader(cluster.rng.pick(['p', 'q']));

export const transactions: readonly Scenario<ShardedKvContract>[] = [
  {
    id: 'F1',
    title: 'a transaction reads and writes any keys in several shards, without a controller',
    points: 1,
    nodes: { k: 3, p: 3, q: 3, c: 2 },
    seeds: SCRIPTED_TIMESTAMP_SEEDS,
    hint: 'what does a transaction read, and what does it ask the shards to write?',
    run(cluster) {
      const { c1 } = cluster.ids;
      const txns = transactionWorkload(cluster);
      const [keyP1, keyP2, keyQ1, keyQ2] = keysInFourShards(cluster);
      joinAndSpreadKeys(cluster);
      const expect = (steps: readonly Step[], expected: readonly (string | null)[]) => {
        const { client, values } = txns.transactAndWait(c1, steps);
        cluster.check(
          `${values}` === `${expected}`,
          clauses.oneClient,
          `${client}: ${steps.map(({ kind, key }) => `${kind} ${key}`).join(', ')} gave ${JSON.stringify(values)}, not ${JSON.stringify(expected)}`,
        );
      };
      expect([get(keyP1), get(keyQ1)], ['', '']);
      const [a, b, c] = [
        txns.newAppendStep(keyP1),
        txns.newAppendStep(keyQ1),
        txns.newAppendStep(keyP1),
      ];
      const concatenation = `${a.value}${c.value}`;
      expect(
        [a, b, get(keyP1), get(keyQ1), c, get(keyP1)],
        [null, null, a.value, b.value, null, concatenation],
      );
      expect([get(keyQ1), get(keyP1), get(keyP2)], [b.value, concatenation, '']);
      expect([get(keyQ1), txns.newAppendStep(keyQ2)], [b.value, null]);
      const appends = EDGE_CASE_STRINGS.map((key) => txns.newAppendStep(key));
      txns.transactAndWait(c1, appends);
      expect(
        EDGE_CASE_STRINGS.map(get),
        appends.map(({ value }) => value),
      );
      expectWorksWithoutControllers(cluster, {
        name: `a transaction of ${c1}`,
        start: () => txns.transact(c1, [txns.newAppendStep(keyP1), txns.newAppendStep(keyQ1)]),
      });
      runTransactionChecks(cluster);
    },
  },
  {
    id: 'F2',
    title: 'when each of two transactions reads what the other writes, one comes first',
    points: 1,
    nodes: { k: 3, p: 3, q: 3, c: 4 },
    seeds: SMALL_TIMESTAMP_RACE_SEEDS,
    hint: 'which of the things that a transaction has read may have changed before it commits?',
    run(cluster) {
      const { c1, c2, c3, c4 } = cluster.ids;
      const txns = transactionWorkload(cluster);
      const [keyP1, keyP2, keyQ1, keyQ2] = keysInFourShards(cluster);
      joinAndSpreadKeys(cluster);
      txns.transactAndWait(c1, [txns.newAppendStep(keyP1), txns.newAppendStep(keyQ1)]);
      for (const client of cluster.clients) txns.transactAndWait(client, [get(keyP1), get(keyQ1)]);
      for (let round = 0; round < 5; round++) {
        txns.transact(c1, [get(keyP1), get(keyQ1), txns.newAppendStep(keyP1)]);
        txns.transact(c2, [get(keyQ1), get(keyP1), txns.newAppendStep(keyQ1)]);
        // In the next pair, each transaction holds a read lock on a key that the other one writes.
        txns.settle();
        txns.transact(c1, [txns.newAppendStep(keyQ2), get(keyQ1), txns.newAppendStep(keyP1)]);
        txns.transact(c2, [txns.newAppendStep(keyP2), get(keyP1), txns.newAppendStep(keyQ1)]);
        if (round % 2 === 0) txns.transact(c3, [get(keyP1), txns.newAppendStep(keyQ2)]);
        if (round % 2 === 1) txns.transact(c4, [get(keyQ2), get(keyP1), txns.newAppendStep(keyQ1)]);
        txns.settle();
      }
      runTransactionChecks(cluster);
    },
  },
  {
    id: 'F3',
    title: 'many clients do transactions on few keys, and one order explains them all',
    points: 1,
    nodes: { k: 3, p: 3, q: 3, c: 5 },
    seeds: COSTLY_RANDOM_SEEDS,
    hint: 'which locks does a transaction hold, from when to when?',
    run(cluster) {
      const { c1, c2, c3, c4 } = cluster.ids;
      const txns = transactionWorkload(cluster);
      const keys = keysInFourShards(cluster);
      joinAndSpreadKeys(cluster);
      txns.runRandomClients(1000, keys, [c1, c2, c3, c4]);
      runTransactionChecks(cluster);
    },
  },
  {
    id: 'F4',
    title: 'a snapshot shows a transaction as a whole, or not at all',
    points: 1,
    nodes: { k: 3, p: 3, q: 3, c: 5 },
    seeds: FREQUENT_RACE_SEEDS,
    hint: 'what does a read at a time do with a key that an undecided transaction may write?',
    run(cluster) {
      const { c1, c2, c3, c4, c5 } = cluster.ids;
      const txns = transactionWorkload(cluster);
      const timestampOps = timestampWorkload(cluster);
      const keys = keysInFourShards(cluster);
      const [keyP1, keyP2, keyQ1, keyQ2] = keys;
      joinAndSpreadKeys(cluster);
      const endMs = cluster.nowMs + 600;
      // The decision reaches one shard later than the other.
      cluster.delay(REQUESTS_BETWEEN_GROUPS, 60, { chance: 0.3, forMs: 600 });
      for (const node of [c4, c5])
        driverOf(cluster).start(node, function* (client) {
          while (cluster.nowMs < endMs) {
            yield* timestampOps.performSnapshot(client, keys);
            yield* client.sleep(3);
          }
        });
      const pairs = [
        [keyP1, keyQ1],
        [keyQ1, keyP1],
        [keyP2, keyQ2],
        [keyP1, keyQ2],
      ];
      for (const node of [c1, c2, c3])
        driverOf(cluster).start(node, function* (client) {
          while (cluster.nowMs < endMs) {
            const steps = cluster.rng.pick(pairs).map((key) => txns.newAppendStep(key));
            yield* txns.perform(client, steps);
            yield* client.sleep(5);
          }
        });
      cluster.run(600);

      runTransactionChecks(cluster);
    },
  },
  {
    id: 'F5',
    title: 'no transaction holds a lock forever, whichever node crashes or is cut off',
    points: 1,
    nodes: { k: 3, p: 3, q: 3, c: 3 },
    seeds: LARGE_RACE_SEEDS,
    hint: 'how does a new leader know which transactions are not over?',
    run(cluster) {
      const { c1, c2 } = cluster.ids;
      const txns = transactionWorkload(cluster);
      const [keyP1, , keyQ1] = keysInFourShards(cluster);
      joinAndSpreadKeys(cluster);
      txns.transactAndWait(c1, [txns.newAppendStep(keyP1), txns.newAppendStep(keyQ1)]);
      for (let round = 0; round < 5; round++) {
        const order = cluster.rng.chance(0.5) ? [keyP1, keyQ1] : [keyQ1, keyP1];
        txns.transact(
          c1,
          order.map((key) => txns.newAppendStep(key)),
        );
        cluster.run(cluster.rng.int(5, 45));
        const leader = randomLeader(cluster);
        const isWholeGroup = cluster.rng.chance(0.3);
        const nodes = isWholeGroup ? nodesOf(cluster, groupOf(leader)) : [leader];
        crashAll(cluster, nodes);
        cluster.run(cluster.rng.int(0, isWholeGroup ? 900 : 300));
        // Another client needs the same keys, and must not wait forever for the crashed node.
        txns.transact(c2, [txns.newAppendStep(keyQ1), get(keyP1)]);
        cluster.run(20);
        restartAll(cluster, nodes);
        txns.settle();
      }
      for (let round = 0; round < 3; round++)
        isolateClientDuringTransaction(cluster, [keyP1, keyQ1]);
      runTransactionChecks(cluster);
    },
  },
  {
    id: 'F6',
    title: 'messages of transactions that are over change nothing, and lock nothing',
    points: 1,
    nodes: { k: 3, p: 3, q: 3, c: 3 },
    seeds: COSTLY_RANDOM_SEEDS,
    hint: 'a request to lock comes after its transaction is over: who notices, and when?',
    run(cluster) {
      const { c1, c2 } = cluster.ids;
      const txns = transactionWorkload(cluster);
      const [keyP1, , keyQ1] = keysInFourShards(cluster);
      joinAndSpreadKeys(cluster);
      txns.transactAndWait(c1, [txns.newAppendStep(keyP1), txns.newAppendStep(keyQ1)]);
      for (let round = 0; round < 6; round++) {
        const requests = {
          request: true,
          where: isTransactionMessage,
          label: 'requests to groups',
        } as const;
        const skip = cluster.rng.int(0, 6);
        cluster.delay(requests, cluster.rng.int(60, 600), { skip, times: 1 });
        cluster.duplicate(requests, 3, { chance: 0.5 });
        txns.transact(c1, [txns.newAppendStep(keyP1), txns.newAppendStep(keyQ1)]);
        cluster.run(cluster.rng.int(0, 30));
        txns.transact(c2, [txns.newAppendStep(keyQ1), get(keyP1)]);
        txns.settle();
        cluster.endMessageFaults();
      }
      cluster.run(700);
      runTransactionChecks(cluster, [keyP1, keyQ1, ...prepareAfterOlderDecision(cluster, 0)]);
    },
  },
  {
    id: 'F7',
    title: 'a shard moves with its locks and its records',
    points: 2,
    nodes: { k: 3, p: 3, q: 3, r: 3, c: 4 },
    seeds: WIDE_RACE_SEEDS,
    hint: 'who sees through a transaction whose record has moved, and who keeps its promises?',
    run(cluster) {
      const { c2, c3, c4 } = cluster.ids;
      const txns = transactionWorkload(cluster);
      const workload = shardWorkload(cluster);
      const keys = keysInFourShards(cluster);
      workload.join('p', 'q', 'r');
      const endMs = cluster.nowMs + 1200;
      txns.startRandomClients(1200, keys, [c2, c3, c4]);
      const { rng } = cluster;
      for (let round = 0; round < 5; round++) {
        cluster.run(rng.int(30, 180));
        const shard = shardOf(rng.pick(keys));
        const { shards } = observedState(cluster).latestConfig;
        const others: GroupId[] = ['p', 'q', 'r'].filter((id) => id !== shards[shard]);
        workload.move(shard, rng.pick(others));
      }
      cluster.run(Math.max(200, endMs - cluster.nowMs));
      txns.settle();
      workload.expectConverged();
      moveDuringTransaction(cluster, 'open');
      moveDuringTransaction(cluster, 'decided');
      moveDuringTransaction(cluster, 'twice');
      runTransactionChecks(cluster);
    },
  },
  {
    id: 'F8',
    title: 'a get or an append on its own respects the locks of a transaction, and its time',
    points: 1,
    nodes: { k: 3, p: 3, q: 3, r: 3, c: 3 },
    seeds: SCRIPTED_TIMESTAMP_SEEDS,
    hint: 'a get, a put or an append meets the lock of a transaction: what is it told?',
    run(cluster) {
      const txns = transactionWorkload(cluster);
      const [keyP1, , keyQ1] = keysInFourShards(cluster);
      shardWorkload(cluster).join('p', 'q');
      assignTestShards(cluster);
      for (let round = 0; round < 4; round++) {
        readUndecidedShard(cluster, [keyP1, keyQ1]);
        overwriteReadKey(cluster, round % 2 === 0 ? [keyP1, keyQ1] : [keyQ1, keyP1]);
      }
      for (const client of cluster.clients) txns.transactAndWait(client, [get(keyP1), get(keyQ1)]);
      readAfterGet(cluster, keyP1);
      writeAfterCommit(cluster);
      overwriteAfterCommit(cluster);
      writeDuringCommit(cluster);
      runTransactionChecks(cluster);
    },
  },
  {
    id: 'F9',
    title: 'with crashes, loss and moves one order still explains all transactions',
    points: 1,
    nodes: { k: 3, p: 3, q: 3, c: 5 },
    seeds: COSTLY_RANDOM_SEEDS,
    hint: 'which logs hold a promise, a decision, and what became of it, and in which order?',
    ...definePlan(
      {
        ...actions,
        transact: (cluster, { clients }: { clients: readonly NodeId[] }) =>
          transactionWorkload(cluster).startRandomClients(
            DURATION_MS - cluster.nowMs,
            keysInFourShards(cluster),
            clients,
          ),
      },
      (rng, ids) => {
        const [, ...clients] = clientsOf(ids);
        return backgroundFaults([rng, ids], DURATION_MS, { atMs: 250, do: 'transact', clients });
      },
    ),
    run(cluster) {
      cluster.run(Math.max(0, DURATION_MS - cluster.nowMs));
      healAllFaults(cluster);
      runTransactionChecks(cluster);
    },
  },
  {
    id: 'F10',
    title: 'a commit stands, and keeps its time, when a new leader decides it again or is asked',
    points: 1,
    nodes: { k: 3, p: 3, q: 3, c: 2 },
    seeds: LONG_RUN_SEEDS,
    hint: 'two decisions about one transaction are in the log: which of them counts?',
    run(cluster) {
      const txns = transactionWorkload(cluster);
      const [keyP1, , keyQ1] = keysInFourShards(cluster);
      joinAndSpreadKeys(cluster);
      for (const keys of [
        [keyP1, keyQ1],
        [keyQ1, keyP1],
      ]) {
        // An undisturbed transaction first, after which everybody knows the leaders.
        txns.transactAndWait(cluster.ids.c1, [
          txns.newAppendStep(keyP1),
          txns.newAppendStep(keyQ1),
        ]);
        cluster.run(500);
        decideTwice(cluster, keys);
      }
      assignTestShards(cluster);
      commitByInquiry(cluster, keyP1, keyQ1);
      runTransactionChecks(cluster);
    },
  },
  ...interruptedTransactions,
];
