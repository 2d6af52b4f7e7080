/** Part C: shards move between groups while clients use them. */

import { type Cluster, definePlan, driverOf, type NodeId, type Scenario } from 'faultlab';
import { pickBySeed } from '../../kit/cases.ts';
import { crashAll, cutBetween, restartAll } from '../../kit/faults.ts';
import { without } from '../../kit/nodes.ts';
import { clauses } from '../checks/clauses.ts';
import { emptyKeyOfReturnedShard, expectDumped } from '../checks/dump.ts';
import { SETTLE_WITHIN_MS } from '../checks/limits.ts';
import {
  BETWEEN_GROUPS,
  isBetweenGroups,
  REPLIES_BETWEEN_GROUPS,
  REQUESTS_BETWEEN_GROUPS,
} from '../checks/messages.ts';
import { actions, healAllFaults, randomPlan } from '../checks/nemesis.ts';
import { groupOf, nodesOf, observedState, shardsOwnedBy } from '../checks/observed-state.ts';
import {
  COSTLY_RANDOM_SEEDS,
  LARGE_RACE_SEEDS,
  MANY_RANDOM_SEEDS,
  MEDIUM_RACE_SEEDS,
  STAGED_SEEDS,
} from '../checks/seeds.ts';
import type { ShardedKvContract } from '../checks/types.ts';
import { leaveWriteUnanswered } from '../checks/unanswered-writes.ts';
import { ALL_SHARDS, keyIn, shardWorkload } from '../checks/workload.ts';
import { type GroupId, type Shard, SNAPSHOT_EVERY } from '../contract.ts';
import { interruptedMoves } from './c-interrupted-moves.ts';

/** Joins `p` and `q`, and writes a key in every shard. */
function joinAndPopulate(cluster: Cluster<ShardedKvContract>): void {
  const workload = shardWorkload(cluster);
  workload.join('p', 'q');
  workload.appendToShards();
}

/**
 * Crashes the leader of `q` just after it has installed a shard. The next leader does not know that
 * yet and fetches the shard again, and the reply arrives after clients have written.
 */
function installTwice(cluster: Cluster<ShardedKvContract>, shard: Shard): void {
  const { c2 } = cluster.ids;
  const workload = shardWorkload(cluster);
  const isServing = () => observedState(cluster).isServing('q', shard);
  workload.expectConverged();
  if (isServing()) workload.move(shard, 'p');
  workload.expectConverged();
  for (const node of nodesOf(cluster, 'q')) cluster.disk(node, { fsyncMs: 40 });
  workload.move(shard, 'q');
  cluster.runUntil(isServing, 2000);
  const leader = workload.leader('q');
  cluster.crash(leader);
  cluster.note(`${leader} has the shard in its log, and crashes before the others know`);
  const delay = cluster.delay(REPLIES_BETWEEN_GROUPS, 200);
  for (let i = 0; i < 4; i++) workload.appendAndWait(c2, keyIn(cluster, shard));
  cluster.run(300);
  delay.end();
  for (const node of nodesOf(cluster, 'q')) cluster.disk(node, { fsyncMs: 1 });
  cluster.restart(leader);
}

export const migration: readonly Scenario<ShardedKvContract>[] = [
  {
    id: 'C1',
    title: 'a group that joins gets its shards with all that is in them',
    points: 1,
    nodes: { k: 3, p: 3, q: 3, c: 2 },
    hint: 'what does the new owner of a shard need, and whom must it ask for it?',
    run(cluster) {
      const { c1 } = cluster.ids;
      const workload = shardWorkload(cluster);
      workload.join('p');
      for (let round = 0; round < 3; round++) workload.appendToShards();
      workload.join('q');
      for (const shard of ALL_SHARDS) {
        const key = keyIn(cluster, shard);
        workload.callAndWait(c1, { kind: 'get', key });
        workload.appendAndWait(c1, key);
      }
      workload.runFinalChecks();
    },
  },
  {
    id: 'C2',
    title: 'a group that leaves gives away all keys, whatever their names, and can be switched off',
    points: 1,
    nodes: { k: 3, p: 3, q: 3, r: 3, c: 2 },
    seeds: STAGED_SEEDS,
    hint: 'what does a group that is no longer in any configuration still have to do?',
    run(cluster) {
      const { c2 } = cluster.ids;
      const workload = shardWorkload(cluster);
      workload.join('p', 'q', 'r');
      // This client is not the operator, so only the silence of a group tells it of a change.
      workload.appendToShards(ALL_SHARDS, c2);
      workload.writeEdgeCaseStrings(c2);
      for (const leavingGroup of ['q', 'p']) {
        const releasedShards = shardsOwnedBy(cluster, leavingGroup);
        workload.leave(leavingGroup);
        workload.expectConverged();
        crashAll(cluster, nodesOf(cluster, leavingGroup));
        workload.appendToShards([...releasedShards, ...ALL_SHARDS], c2);
      }
      cluster.run(500);
      restartAll(cluster);
      workload.join('q');
      workload.runFinalChecks();
    },
  },
  {
    id: 'C3',
    title: 'a write is never lost in a shard that is about to move',
    points: 2,
    nodes: { k: 3, p: 3, q: 3, c: 6 },
    seeds: MANY_RANDOM_SEEDS,
    hint: 'which is the last write that the old owner may execute?',
    run(cluster) {
      const { c1 } = cluster.ids;
      const workload = shardWorkload(cluster);
      joinAndPopulate(cluster);
      const { rng } = cluster;
      const others = without(cluster.clients, c1);
      const endMs = cluster.nowMs + 2500;
      driverOf(cluster).start(c1, function* (client) {
        for (let i = 0; cluster.nowMs < endMs; i++) {
          const group = i % 2 === 0 ? 'p' : 'q';
          yield* workload.perform(client, { kind: 'move', shard: rng.int(0, 1), group });
          yield* client.sleep(rng.int(1, 250));
        }
      });
      workload.runRandomClients(2500, { clients: others, shards: [0, 1], readRatio: 0.3 });
      workload.runFinalChecks();
    },
  },
  {
    id: 'C4',
    title:
      'a write whose reply was lost keeps its one outcome, though its shard has moved meanwhile',
    points: 2,
    nodes: { k: 3, p: 3, q: 3, c: 2 },
    seeds: STAGED_SEEDS,
    hint: 'does a shard travel with all that its next owner needs to decide as this one would?',
    run(cluster) {
      const { c1, c2 } = cluster.ids;
      const workload = shardWorkload(cluster);
      joinAndPopulate(cluster);
      for (let round = 0; round < 4; round++) {
        const shard = cluster.rng.int(0, 9);
        const [from, to] = shardsOwnedBy(cluster, 'p').includes(shard) ? ['p', 'q'] : ['q', 'p'];
        const key = keyIn(cluster, shard);
        const loss = leaveWriteUnanswered(cluster, key, round);
        // In every other round, c2 retries at the old owner before it learns of the new one.
        if (round % 2 === 0) cutBetween(cluster, [c2], nodesOf(cluster, 'k'));
        workload.move(shard, to);
        workload.expectConverged();
        if (round % 2 === 0) cluster.run(800);
        cluster.heal();
        cluster.note(`shard ${shard} is with ${to}; ${from} has done the write of ${c2}, unheard`);
        loss.end();
        workload.settle();
        workload.callAndWait(c1, { kind: 'get', key });
      }
      workload.runFinalChecks();
    },
  },
  {
    id: 'C5',
    title: 'a group that was away goes through all the configurations that it has missed',
    points: 2,
    nodes: { k: 3, p: 3, q: 3, r: 3, c: 2 },
    seeds: STAGED_SEEDS,
    hint: 'what happened to the shard in the configurations in between?',
    run(cluster) {
      const { c1, c2 } = cluster.ids;
      const workload = shardWorkload(cluster);
      workload.join('p', 'q', 'r');
      workload.appendToShards();
      const downGroup = cluster.rng.pick(['p', 'q']);
      const other = downGroup === 'p' ? 'q' : 'p';
      const [shard = 0] = shardsOwnedBy(cluster, downGroup);
      crashAll(cluster, nodesOf(cluster, downGroup));
      // The shard visits each group twice while one of them is down.
      const path = cluster.rng.shuffle([other, 'r', downGroup, other, 'r', downGroup]);
      for (const group of path) workload.callController(c1, { kind: 'move', shard, group });
      workload.append(c2, keyIn(cluster, shard));
      cluster.run(400);
      restartAll(cluster, nodesOf(cluster, downGroup));
      workload.runFinalChecks();
    },
  },
  {
    id: 'C6',
    title: 'a move is completed even when leaders crash in the middle of it',
    points: 2,
    nodes: { k: 3, p: 3, q: 3, c: 2 },
    seeds: LARGE_RACE_SEEDS,
    hint: 'how does a new leader know what the one before had begun?',
    run(cluster) {
      const { c2 } = cluster.ids;
      const workload = shardWorkload(cluster);
      joinAndPopulate(cluster);
      for (let round = 0; round < 4; round++) {
        const shard = cluster.rng.pick(shardsOwnedBy(cluster, 'p'));
        workload.move(shard, 'q');
        const victim = cluster.rng.pick(['p', 'q', 'q']);
        if (victim === 'q') workload.awaitConfig('q');
        cluster.run(cluster.rng.int(0, 40));
        const leader = workload.leader(victim);
        cluster.crash(leader);
        workload.appendAndWait(c2, keyIn(cluster, shard));
        cluster.restart(leader);
        workload.expectConverged();
        workload.move(shard, 'p');
        workload.expectConverged();
      }
      workload.runFinalChecks();
    },
  },
  {
    id: 'C7',
    title: 'no power failure in the middle of a move loses the shard',
    points: 2,
    nodes: { k: 3, p: 3, q: 3, c: 2 },
    seeds: MANY_RANDOM_SEEDS,
    hint: 'when may the old owner throw away what it has given, and who tells it so?',
    run(cluster) {
      const { c2 } = cluster.ids;
      const workload = shardWorkload(cluster);
      joinAndPopulate(cluster);
      const shard = cluster.rng.pick(shardsOwnedBy(cluster, 'p'));
      const value = 'v'.repeat(300);
      workload.callAndWait(c2, { kind: 'put', key: keyIn(cluster, shard), value });
      // Power fails in q soon after the shard arrives: before it is written, when it is on one
      // disk, or on all. Bytes are counted because the shard may arrive in several pieces.
      const delayMs = 3 + cluster.rng.int(0, 25);
      let remainingBytes = value.length;
      cluster.onSend((message) => {
        if (groupOf(message.from) === 'p' && isBetweenGroups(message))
          remainingBytes -= message.sizeBytes;
      });
      const isServing = () => observedState(cluster).isServing('q', shard);
      for (const node of nodesOf(cluster, 'q')) {
        cluster.setCrashMode(node, 'lose');
        cluster.disk(node, { fsyncMs: 10 });
      }
      workload.move(shard, 'q');
      cluster.runUntil(() => remainingBytes <= 0 || isServing(), SETTLE_WITHIN_MS);
      cluster.run(delayMs);
      cluster.note('the power of q fails, in the middle of the move');
      crashAll(cluster, nodesOf(cluster, 'q'));
      cluster.run(500);
      if (cluster.rng.chance(0.5)) {
        crashAll(cluster, nodesOf(cluster, 'p'));
        restartAll(cluster, nodesOf(cluster, 'p'));
      }
      restartAll(cluster, nodesOf(cluster, 'q'));

      workload.callAndWait(c2, { kind: 'get', key: keyIn(cluster, shard) });
      workload.runFinalChecks();
    },
  },
  {
    id: 'C8',
    title: 'a snapshot knows which shards are on their way, and which have left',
    points: 1,
    nodes: { k: 3, p: 3, q: 3, c: 2 },
    seeds: STAGED_SEEDS,
    hint: 'which shards are in the snapshot of a replica: only those that it serves?',
    run(cluster) {
      const { c1, c2 } = cluster.ids;
      const workload = shardWorkload(cluster);
      joinAndPopulate(cluster);
      const shard = cluster.rng.pick(shardsOwnedBy(cluster, 'p'));
      workload.expectConverged();
      const [p, q] = [nodesOf(cluster, 'p'), nodesOf(cluster, 'q')];
      const keptShard = shardsOwnedBy(cluster, 'p').find(
        (candidate) => candidate !== shard,
      ) as Shard;
      // This replica learns of the move from a snapshot, and keeps the shard in memory until then.
      const laggingNode = cluster.rng.pick(without(p, workload.leader('p')));
      cluster.isolate(laggingNode);
      cutBetween(cluster, p, q);
      workload.move(shard, 'q');
      workload.awaitConfig('p');
      for (let i = 0; i < SNAPSHOT_EVERY + 5; i++)
        workload.appendAndWait(c1, keyIn(cluster, keptShard));
      cluster.run(200);
      const others = [...without(p, laggingNode), ...q];
      crashAll(cluster, others);
      restartAll(cluster, others);
      cluster.heal();
      workload.appendAndWait(c2, keyIn(cluster, shard));
      workload.runFinalChecks();
    },
  },
  {
    id: 'C9',
    title: 'messages of moves that come late, or twice, change nothing',
    points: 2,
    nodes: { k: 3, p: 3, q: 3, c: 3 },
    seeds: MANY_RANDOM_SEEDS,
    hint: 'how does a group know which move a message belongs to, and that the move is over?',
    run(cluster) {
      const { c2, c3 } = cluster.ids;
      const workload = shardWorkload(cluster);
      joinAndPopulate(cluster);
      const { rng } = cluster;
      const shard = rng.pick(shardsOwnedBy(cluster, 'p'));
      for (let round = 0; round < 8; round++) {
        // One of the messages of this move arrives when the next ones are under way.
        cluster.endMessageFaults();
        const skip = rng.int(0, 5);
        cluster.delay(REQUESTS_BETWEEN_GROUPS, rng.int(60, 700), { skip, times: 1 });
        cluster.duplicate(BETWEEN_GROUPS, 3, { chance: 0.5 });
        workload.move(shard, round % 2 === 0 ? 'q' : 'p');
        for (const client of [c2, c3]) workload.appendAndWait(client, keyIn(cluster, shard));
      }
      cluster.endMessageFaults();
      cluster.run(800);
      cluster.runCase('a shard is fetched twice', () => installTwice(cluster, shard));
      workload.runFinalChecks();
    },
  },
  {
    id: 'C10',
    title:
      'two groups move no shard until they reach each other, and dump shows what a group holds',
    points: 1,
    nodes: { k: 3, p: 3, q: 3, c: 2 },
    hint: 'may a group serve a shard that it owns, but does not have yet?',
    run(cluster) {
      const { c2 } = cluster.ids;
      const workload = shardWorkload(cluster);
      joinAndPopulate(cluster);
      cutBetween(cluster, nodesOf(cluster, 'p'), nodesOf(cluster, 'q'));
      const shard = cluster.rng.pick(shardsOwnedBy(cluster, 'p'));
      const key = keyIn(cluster, shard);
      const { value = '' } = workload.callAndWait(cluster.ids.c1, { kind: 'get', key });
      workload.move(shard, 'q');
      workload.awaitConfig('q');
      // Until p has the configuration, it may answer a client that has an older one.
      workload.awaitConfig('p');
      workload.invoke(c2, { kind: 'get', key });
      cluster.run(1000);
      cluster.check(
        workload.isBusy(c2),
        clauses.servedWithout,
        `p and q are cut off from each other, shard ${shard} is on its way from p to q, and the get of ${c2} was answered; ${observedState(cluster).describe()}`,
        { about: { shards: [shard] } },
      );
      expectDumped(cluster, key, value, 'p');
      cluster.heal();
      if (pickBySeed(cluster, [false, true])) emptyKeyOfReturnedShard(cluster, key);
      workload.runFinalChecks();
    },
  },
  {
    id: 'C11',
    title: 'a leader that was cut off and comes back undoes no later move',
    points: 2,
    nodes: { k: 3, p: 3, q: 3, c: 3 },
    seeds: MEDIUM_RACE_SEEDS,
    hint: 'what does a leader that has missed two configurations still believe?',
    run(cluster) {
      const { c2, c3 } = cluster.ids;
      const workload = shardWorkload(cluster);
      joinAndPopulate(cluster);
      for (let round = 0; round < 3; round++) {
        const shard = cluster.rng.pick(shardsOwnedBy(cluster, 'p'));
        const key = keyIn(cluster, shard);
        const [from, to] = cluster.rng.pick([
          ['p', 'q'],
          ['q', 'p'],
        ]);
        // Isolate the leaders of one group and of the controllers, with c2 on their side.
        workload.callAndWait(c2, { kind: 'get', key });
        const oldLeaders = [workload.leader(from), workload.leader('k')];
        const otherNodes = without([...cluster.nodes, ...cluster.clients], ...oldLeaders, c2);
        cluster.partition([...oldLeaders, c2], otherNodes);
        let isReading = true;
        driverOf(cluster).start(c2, function* (client) {
          while (isReading) {
            yield* workload.perform(client, { kind: 'get', key });
            yield* client.sleep(10);
          }
        });
        workload.append(c3, key);
        workload.awaitLeaders(to);
        cluster.runUntil(
          () => ['k', from].every((g) => hasNewLeader(cluster, g, oldLeaders)),
          3000,
        );
        cluster.runUntil(() => !workload.isBusy(c3), 3000);
        workload.handOver(shard, 'q');
        workload.appendAndWait(c3, key);
        workload.handOver(shard, 'p');
        workload.appendAndWait(c3, key);
        cluster.heal();
        cluster.run(300);
        isReading = false;
        workload.settle();
        workload.appendAndWait(c2, key);
      }
      workload.runFinalChecks();
    },
  },
  {
    id: 'C12',
    title: 'through crashes, partitions, loss and many moves each key has one history',
    points: 2,
    nodes: { k: 3, p: 3, q: 3, r: 3, c: 5 },
    seeds: COSTLY_RANDOM_SEEDS,
    hint: 'who owned the shard in each configuration, and what did the log of each group decide?',
    ...definePlan(
      actions,
      randomPlan({
        durationMs: 4500,
        groups: ['k', 'p', 'q', 'r'],
        faults: ['crashLeader', 'isolateLeader', 'pauseLeader', 'partitionGroups', 'powerCycle'],
        movingGroups: ['p', 'q', 'r'],
      }),
    ),
    run(cluster) {
      healAllFaults(cluster);
      shardWorkload(cluster).runFinalChecks();
    },
  },
  ...interruptedMoves,
];

const hasNewLeader = (
  cluster: Cluster<ShardedKvContract>,
  group: GroupId,
  oldLeaders: readonly NodeId[],
) =>
  observedState(cluster).leaderOf(group, without(nodesOf(cluster, group), ...oldLeaders)) !==
  undefined;
