/** Part D: a move does not delay other shards, and moved shards are garbage-collected. */

import type { Cluster, NodeId, Scenario } from 'faultlab';
import { pickBySeed, seedsFor } from '../../kit/cases.ts';
import { crashAll, cutBetween, restartAll } from '../../kit/faults.ts';
import { without } from '../../kit/nodes.ts';
import { sentDuring } from '../../kit/sent-messages.ts';
import { clauses } from '../checks/clauses.ts';
import { expectLowIdleTraffic, FLOOD_WINDOW_MS } from '../checks/costs.ts';
import { MIGRATION_MIXES } from '../checks/envelope.ts';
import { expectDeleted, expectDeleteRetries } from '../checks/garbage.ts';
import { expectLatency, type LatencyProbe, measureLatency } from '../checks/latency.ts';
import { ANSWER_WITHIN_MS, DELETED_WITHIN_MS, SETTLE_WITHIN_MS } from '../checks/limits.ts';
import { invokeDuringTotalOutage } from '../checks/long-outages.ts';
import { isBetweenGroups, messagesOf } from '../checks/messages.ts';
import { groupOf, nodesOf, observedState, shardsOwnedBy } from '../checks/observed-state.ts';
import {
  LONG_RUN_SEEDS,
  MEASUREMENT_SEEDS,
  SCRIPTED_MOVE_SEEDS,
  STAGED_SEEDS,
  SWARM_SEEDS,
} from '../checks/seeds.ts';
import { shardSwarm } from '../checks/swarm.ts';
import type { ShardedKvContract } from '../checks/types.ts';
import { ALL_SHARDS, keyIn, shardWorkload } from '../checks/workload.ts';
import { type GroupId, type Shard, SNAPSHOT_EVERY } from '../contract.ts';

/** Within the 70 ms of the contract, and slow enough for a commit to outlast a retry timer. */
const SLOW_REPLICATION_MS = 55;

/** Enough for 50 entries, a snapshot of ten small keys and Raft's own state, with a margin. */
const DISK_BYTES_MAX = 60_000;

/**
 * In D1, `p` is down as the source of a move, as its destination, or before it deletes its copy.
 */
const STALLED_MOVES = [
  { from: 'p', to: 'q', hasArrived: false },
  { from: 'q', to: 'p', hasArrived: false },
  { from: 'p', to: 'q', hasArrived: true },
];

/** In D2, one of two source groups is down, or one of two destination groups. */
const JOIN_CASES = [
  { members: ['p', 'q'], joining: ['r'], crashedGroup: 'p' },
  { members: ['p', 'q'], joining: ['r'], crashedGroup: 'q' },
  { members: ['p'], joining: ['q', 'r'], crashedGroup: 'q' },
  { members: ['p'], joining: ['q', 'r'], crashedGroup: 'r' },
];

/** Checks that shards unaffected by a fault or a move are served about as fast as before. */
function expectServed(
  cluster: Cluster<ShardedKvContract>,
  shards: readonly Shard[],
  baselineMs: number,
  faultDescription: string,
) {
  expectLatency(cluster, probeOf(cluster, shards), {
    rule: clauses.othersWait,
    faultDescription,
    baselineMs,
  });
}

const probeOf = (cluster: Cluster<ShardedKvContract>, shards: readonly Shard[]): LatencyProbe => {
  return { clients: cluster.clients.slice(1), shards };
};

/** Moves a shard. Once `to` serves it, that group's messages to other groups are lost. */
function moveUntilServed(
  cluster: Cluster<ShardedKvContract>,
  { from, to }: { readonly from: GroupId; readonly to: GroupId },
): Shard {
  const shard = cluster.rng.pick(shardsOwnedBy(cluster, from));
  const isServing = () => observedState(cluster).isServing(to, shard);
  cluster.drop({
    from: nodesOf(cluster, to),
    where: (message) => isBetweenGroups(message) && isServing(),
    label: `messages from ${to} to other groups`,
  });
  shardWorkload(cluster).move(shard, to);
  cluster.runUntil(isServing, SETTLE_WITHIN_MS);
  return shard;
}

export const progress: readonly Scenario<ShardedKvContract>[] = [
  {
    id: 'D1',
    title: 'while one shard cannot arrive, all others are served',
    points: 1,
    nodes: { k: 3, p: 3, q: 3, r: 3, c: 4 },
    seeds: seedsFor(STALLED_MOVES),
    hint: 'what does a group wait for before it serves its other shards, or moves the next one?',
    run(cluster) {
      const workload = shardWorkload(cluster);
      const { from, to, hasArrived } = pickBySeed(cluster, STALLED_MOVES);
      workload.join('p', 'q', 'r');
      for (const client of cluster.clients) workload.appendToShards(undefined, client);
      const [shardOfQ = 0, ...unmovedShards] = shardsOwnedBy(cluster, 'q');
      const [shardOfP = 0] = shardsOwnedBy(cluster, 'p');
      const baselineMs = measureLatency(cluster, probeOf(cluster, unmovedShards));
      if (hasArrived) moveUntilServed(cluster, { from, to });
      crashAll(cluster, nodesOf(cluster, 'p'));
      cluster.endMessageFaults();
      if (!hasArrived) workload.move(from === 'p' ? shardOfP : shardOfQ, to);
      cluster.run(200);
      expectServed(cluster, unmovedShards, baselineMs, 'p is down');
      // Only a group that awaits a shard may put off the next configuration.
      if (hasArrived || from === 'q') {
        cluster.note('p is down, but neither q nor r awaits a shard of it');
        workload.move(cluster.rng.pick(unmovedShards), 'r');
        workload.expectConverged(['q', 'r']);
      }
      restartAll(cluster);
      workload.runFinalChecks();
    },
  },
  {
    id: 'D2',
    title: 'a shard that has arrived is served, and deleted where it was, though another has not',
    points: 2,
    nodes: { k: 3, p: 3, q: 3, r: 3, c: 4 },
    seeds: seedsFor(JOIN_CASES),
    hint: 'does a group wait for a shard, or for a configuration?',
    run(cluster) {
      const workload = shardWorkload(cluster);
      const { members, joining, crashedGroup } = pickBySeed(cluster, JOIN_CASES);
      workload.join(...members);
      workload.appendToShards();
      const oldConfig = observedState(cluster).latestConfig;
      const baselineMs = measureLatency(cluster, probeOf(cluster, ALL_SHARDS));
      crashAll(cluster, nodesOf(cluster, crashedGroup));
      workload.join(...joining);
      const receiver = crashedGroup === 'r' ? 'q' : 'r';
      const incomingShards = shardsOwnedBy(cluster, receiver).filter(
        (shard) => oldConfig.shards[shard] !== crashedGroup,
      );
      const isServing = (shard: Shard) => observedState(cluster).isServing(receiver, shard);
      cluster.runUntil(() => incomingShards.every(isServing), SETTLE_WITHIN_MS);
      expectServed(
        cluster,
        incomingShards,
        baselineMs,
        `${joining.join(' and ')} got shards of ${members.join(' and ')}; ${crashedGroup} is down`,
      );
      const inTransit = shardsOwnedBy(cluster, crashedGroup);
      expectDeleted(cluster, without(members, crashedGroup), { inTransit });
      restartAll(cluster);
      workload.runFinalChecks();
    },
  },
  {
    id: 'D3',
    title: "two groups that wait for each other's shards do not hold each other up",
    points: 1,
    nodes: { k: 3, p: 3, q: 3, c: 3 },
    seeds: STAGED_SEEDS,
    hint: 'can a group give a shard away while it waits for one itself?',
    run(cluster) {
      const workload = shardWorkload(cluster);
      workload.join('p', 'q');
      workload.appendToShards();
      const [shardOfP = 0] = shardsOwnedBy(cluster, 'p');
      const [shardOfQ = 0] = shardsOwnedBy(cluster, 'q');
      // The moves are made while neither group can fetch, so both then go through them together.
      cutBetween(cluster, nodesOf(cluster, 'p'), nodesOf(cluster, 'q'));
      for (let round = 0; round < 4; round++) {
        workload.move(shardOfP, round % 2 === 0 ? 'q' : 'p');
        workload.move(shardOfQ, round % 2 === 0 ? 'p' : 'q');
      }
      cluster.run(300);
      cluster.heal();
      workload.runFinalChecks();
    },
  },
  {
    id: 'D4',
    title: 'without controllers all shards are served, also after an election or a long outage',
    points: 1,
    nodes: { k: 3, p: 3, q: 3, c: 4 },
    seeds: STAGED_SEEDS,
    hint: 'what does an operation on a key need a controller for?',
    run(cluster) {
      const workload = shardWorkload(cluster);
      workload.join('p', 'q');
      for (const client of cluster.clients) workload.appendToShards(undefined, client);
      const baselineMs = measureLatency(cluster, probeOf(cluster, ALL_SHARDS));
      crashAll(cluster, nodesOf(cluster, 'k'));
      const leader = workload.leader('p');
      const faultDescription = 'the controllers are down';
      expectServed(cluster, ALL_SHARDS, baselineMs, faultDescription);
      // For a while p has no majority: long enough that every client has asked each of its
      // replicas.
      const follower = without(nodesOf(cluster, 'p'), leader)[0] as NodeId;
      cluster.crash(leader);
      cluster.pause(follower);
      const shardsOfP = shardsOwnedBy(cluster, 'p');
      workload.startRandomClients(800, { clients: cluster.clients.slice(1), shards: shardsOfP });
      cluster.run(800);
      cluster.resume(follower);
      workload.awaitLeaders('p');
      cluster.runUntil(() => cluster.clients.every((c) => !workload.isBusy(c)), ANSWER_WITHIN_MS);
      expectServed(
        cluster,
        shardsOfP,
        baselineMs,
        `${faultDescription}, and p has had to elect another leader`,
      );
      const operation = { kind: 'get', key: keyIn(cluster, cluster.rng.pick(shardsOfP)) } as const;
      invokeDuringTotalOutage(cluster, { groups: ['p'], client: cluster.ids.c2, operation });
      restartAll(cluster);
      workload.runFinalChecks();
    },
  },
  {
    id: 'D5',
    title: 'a group that has given a shard away deletes it, even if the receiver has crashed since',
    points: 2,
    nodes: { k: 3, p: 3, q: 3, c: 2 },
    seeds: SCRIPTED_MOVE_SEEDS,
    hint: 'who tells the old owner that it may delete, and who does when that node has crashed?',
    run(cluster) {
      const { c2 } = cluster.ids;
      const workload = shardWorkload(cluster);
      workload.join('p');
      workload.appendToShards();
      workload.join('q');
      workload.expectConverged();
      expectDeleted(cluster, ['p', 'q']);
      // Once the shard has arrived, the new owner cannot reach the old one, and changes its leader.
      for (const to of ['p', 'q'] as const) {
        const from = to === 'p' ? 'q' : 'p';
        const shard = moveUntilServed(cluster, { from, to });
        cluster.run(cluster.rng.int(0, 60));
        // In the second round a snapshot is taken meanwhile, so the log no longer has the move.
        const isCompacted = to === 'q';
        const append = { kind: 'append', key: keyIn(cluster, shard) } as const;
        for (let i = 0; isCompacted && i <= SNAPSHOT_EVERY; i++)
          workload.callAndWait(c2, { ...append, value: workload.newValue() });
        const crashedNodes = isCompacted ? nodesOf(cluster, to) : [workload.leader(to)];
        crashAll(cluster, crashedNodes);
        if (isCompacted) restartAll(cluster, crashedNodes);
        cluster.endMessageFaults();
        workload.awaitLeaders(to);
        workload.expectConverged();
        expectDeleted(cluster, ['p', 'q']);
        if (!isCompacted) restartAll(cluster, crashedNodes);
      }
      // This step is mostly idle time, and has no race for further seeds to find.
      if (pickBySeed(cluster, [true, false, false, false, false, false])) {
        moveUntilServed(cluster, { from: 'p', to: 'q' });
        expectDeleteRetries(cluster, 'p');
        cluster.run(DELETED_WITHIN_MS); // a call that was lost may still have to time out
        expectDeleted(cluster, ['p', 'q']);
      }
      workload.runFinalChecks();
    },
  },
  {
    id: 'D6',
    title: 'many moves leave nothing behind on any disk',
    points: 1,
    nodes: { k: 3, p: 3, q: 3, c: 2 },
    seeds: LONG_RUN_SEEDS,
    hint: 'what does a snapshot of a replica hold that nobody will ask for again?',
    run(cluster) {
      const { c1, c2 } = cluster.ids;
      const workload = shardWorkload(cluster);
      workload.join('p', 'q');
      for (const shard of [0, 1, 2, 3])
        workload.callAndWait(c1, {
          kind: 'put',
          // Written only once, because a correct store would keep old versions on disk.
          key: keyIn(cluster, shard, 'large'),
          value: 'v'.repeat(4500),
        });
      for (let i = 0; i < 30; i++) {
        const shard = i % 4;
        const owner = observedState(cluster).latestConfig.shards[shard];
        workload.move(shard, owner === 'p' ? 'q' : 'p');
        workload.appendAndWait(c2, keyIn(cluster, shard));
        if (shard === 3) workload.expectConverged();
      }
      workload.expectConverged();
      cluster.run(DELETED_WITHIN_MS);
      // Each group takes two more snapshots, so that its log no longer has the moves.
      for (const group of ['p', 'q']) {
        const key = keyIn(cluster, shardsOwnedBy(cluster, group)[0] ?? 0);
        for (let i = 0; i < 2 * SNAPSHOT_EVERY; i++)
          workload.callAndWait(c1, { kind: 'put', key, value: workload.newValue() });
      }
      cluster.run(1000);
      for (const node of cluster.nodes.filter((id) => groupOf(id) !== 'k')) {
        const sizeBytes = cluster.diskBytes(node);
        cluster.check(
          sizeBytes <= DISK_BYTES_MAX,
          clauses.diskGrows,
          `after 30 moves of four shards of 4.5 kB, the files of ${node} hold ${sizeBytes} bytes; at most ${DISK_BYTES_MAX} are needed`,
        );
      }
      workload.runFinalChecks();
    },
  },
  {
    id: 'D7',
    title: 'an idle cluster and a waiting client send little, and a shard crosses the network once',
    points: 1,
    nodes: { k: 3, p: 3, q: 3, c: 2 },
    seeds: MEASUREMENT_SEEDS,
    hint: 'which messages are sent although nothing has changed, and which are sent twice?',
    run(cluster) {
      const { c1, c2 } = cluster.ids;
      const workload = shardWorkload(cluster);
      workload.join('p', 'q');
      const [shard = 0] = shardsOwnedBy(cluster, 'p');
      const valueBytes = 60_000;
      workload.callAndWait(c1, {
        kind: 'put',
        key: keyIn(cluster, shard),
        value: 'v'.repeat(valueBytes),
      });
      cluster.run(1000);
      // High latency between the groups makes a short timeout fetch the shard twice.
      const setLatency = (profile: { minMs: number; typicalMs: number }) => {
        for (const p of nodesOf(cluster, 'p'))
          for (const q of nodesOf(cluster, 'q')) {
            cluster.network(profile, { from: p, to: q });
            cluster.network(profile, { from: q, to: p });
          }
      };
      const expectSentOnce = (group: GroupId) => {
        const sent = sentDuring(cluster, isBetweenGroups, () => {
          workload.move(shard, group);
          workload.expectConverged();
          cluster.run(800);
        });
        const sentBytes = sent.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
        // An encoding may hold a value twice: as the latest one, and among the versions.
        cluster.check(
          sentBytes <= 2.5 * valueBytes,
          clauses.sentAgain,
          `a shard of ${valueBytes} bytes moved, and ${sentBytes} bytes went between p and q`,
        );
      };
      expectLowIdleTraffic(cluster, 3);
      setLatency({ minMs: 50, typicalMs: 60 });
      expectSentOnce('q');
      setLatency({ minMs: 1, typicalMs: 3 });
      expectLowIdleTraffic(cluster, 3);
      const slowness = cluster.delay(messagesOf(cluster, 'p'), SLOW_REPLICATION_MS);
      expectSentOnce('p');
      slowness.end();
      cutBetween(cluster, nodesOf(cluster, 'p'), nodesOf(cluster, 'q'));
      workload.move(shard, 'q');
      cluster.run(300); // lets both groups hear of the move
      workload.invoke(c2, { kind: 'get', key: keyIn(cluster, shard) });
      cluster.run(FLOOD_WINDOW_MS);
      cluster.heal();
      workload.runFinalChecks();
    },
  },
  {
    id: 'D8',
    title: 'after any mix of faults and moves, nothing is left behind',
    points: 1,
    seeds: SWARM_SEEDS,
    hint: 'which step of which move is missing, and whose task is it when its leader is gone?',
    ...shardSwarm({ kinds: MIGRATION_MIXES, cleanup: ['garbage'] }),
  },
  {
    id: 'D9',
    title: 'after any mix of faults and moves, the cluster comes to rest',
    points: 1,
    seeds: { ...SWARM_SEEDS, grade: 55 },
    hint: 'which messages are sent although every move is over, and what should have ended them?',
    ...shardSwarm({ kinds: MIGRATION_MIXES, cleanup: ['not-quiet'] }),
  },
];
