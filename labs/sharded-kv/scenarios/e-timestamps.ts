/** Part E: versions with hybrid logical timestamps, and snapshot reads across shards. */

import { type Cluster, clientsOf, definePlan, type NodeId, type Scenario } from 'faultlab';
import { pickBySeed, seedsFor } from '../../kit/cases.ts';
import { crashAll, restartAll } from '../../kit/faults.ts';
import { clauses } from '../checks/clauses.ts';
import { correctClockDuringSnapshot } from '../checks/clock-jumps.ts';
import { FLOOD_WINDOW_MS } from '../checks/costs.ts';
import { expectWorksWithoutControllers } from '../checks/fault-isolation.ts';
import { ANSWER_WITHIN_MS } from '../checks/limits.ts';
import { answersTo } from '../checks/messages.ts';
import { actions, backgroundFaults, healAllFaults } from '../checks/nemesis.ts';
import { nodesOf, observedState, shardsOwnedBy } from '../checks/observed-state.ts';
import {
  COSTLY_RANDOM_SEEDS,
  FREQUENT_RACE_SEEDS,
  SCRIPTED_TIMESTAMP_SEEDS,
} from '../checks/seeds.ts';
import {
  joinAndSpreadKeys,
  offsetGroupClocks,
  runTimestampChecks,
  SAFE_OFFSET_RATIO,
  setGroupPClocksAhead,
  skewClocks,
} from '../checks/timestamp-steps.ts';
import { timestampWorkload } from '../checks/timestamp-workload.ts';
import type { ShardedKvContract } from '../checks/types.ts';
import { groupAnswersTo } from '../checks/unanswered-writes.ts';
import {
  EDGE_CASE_STRINGS,
  type KeyOperation,
  keyIn,
  keyOperation,
  keysInFourShards,
  shardWorkload,
} from '../checks/workload.ts';
import {
  HISTORY_MS,
  MAX_OFFSET_MS,
  type Shard,
  SNAPSHOT_EVERY,
  shardOf,
  type Timestamp,
} from '../contract.ts';
import { timestampLimits } from './e-limits.ts';

const DURATION_MS = 3500;
/** The highest latency of a message without an injected delay. */
const SLOWEST_MESSAGE_MS = 70;

/** The skewed node in E6, and its offset in multiples of the bound. 4 or more must be detected. */
const CLOCK_SKEW_CASES = [
  { target: 'p', skewFactor: 4 },
  { target: 'client', skewFactor: -4 },
  { target: 'q', skewFactor: -4 },
  { target: 'client', skewFactor: 4 },
  { target: 'q', skewFactor: 40 },
  { target: 'client', skewFactor: -40 },
] as const;

/** Returns keys in two of the shards that each group currently owns. */
function keysByGroup(cluster: Cluster<ShardedKvContract>): { keysP: string[]; keysQ: string[] } {
  const keys = (shards: readonly Shard[]) => shards.map((shard) => keyIn(cluster, shard));
  return {
    keysP: keys(shardsOwnedBy(cluster, 'p').slice(0, 2)),
    keysQ: keys(shardsOwnedBy(cluster, 'q').slice(-2)),
  };
}

/**
 * Appends to a key of p outside `excludedKeys`, until `shouldStop` accepts the number of entries
 * left before the next snapshot.
 */
function fillLog(
  cluster: Cluster<ShardedKvContract>,
  excludedKeys: readonly string[],
  shouldStop: (entriesLeft: number) => boolean,
): void {
  const { c1 } = cluster.ids;
  const workload = shardWorkload(cluster);
  const key = shardsOwnedBy(cluster, 'p')
    .map((shard) => keyIn(cluster, shard))
    .find((candidate) => !excludedKeys.includes(candidate)) as string;
  for (let i = 0; i < 2 * SNAPSHOT_EVERY; i++) {
    const { index = 0 } = observedState(cluster).groups.get('p') ?? {};
    if (shouldStop(SNAPSHOT_EVERY - (index % SNAPSHOT_EVERY))) return;
    workload.appendAndWait(c1, key);
  }
}

/**
 * Reads at an old timestamp, in a run longer than the retention period. Since that timestamp,
 * `hotKey` was overwritten twice, `coldKey` once, and the other keys not at all.
 */
function readOldVersions(
  cluster: Cluster<ShardedKvContract>,
  [hotKey = '', coldKey = '', ...unchangedKeys]: readonly string[],
): void {
  const { c1, c2 } = cluster.ids;
  const timestampOps = timestampWorkload(cluster);
  const keys = [hotKey, coldKey, ...unchangedKeys];
  cluster.run(0.6 * HISTORY_MS);
  timestampOps.snapshot(c2, keys);
  timestampOps.wait(c2);
  const at = timestampOps.reads.at(-1)?.at as Timestamp;
  cluster.run(0.15 * HISTORY_MS);
  for (const key of [hotKey, coldKey]) timestampOps.writeAndWait(c1, key);
  cluster.run(0.55 * HISTORY_MS);
  timestampOps.writeAndWait(c1, hotKey);
  cluster.note(`what was overwritten 5.5 s ago is read, as it was 7 s ago`);
  timestampOps.snapshotAt(c2, at, keys);
  timestampOps.wait(c2);
}

/**
 * A client's clock is far ahead for its first attempt and correct for its retry, so the requested
 * timestamp is still wrong. A server that accepts it writes in the future from then on.
 */
function readAtFutureTimestamp(cluster: Cluster<ShardedKvContract>, keys: readonly string[]): void {
  const { c1, c2 } = cluster.ids;
  const timestampOps = timestampWorkload(cluster);
  const offsetMs = cluster.rng.int(6, 40) * MAX_OFFSET_MS;
  cluster.jumpClock(c1, offsetMs);
  // The first attempt is lost, as a client may give up at the first refusal.
  cluster.isolate(c1);
  timestampOps.snapshot(c1, keys);
  cluster.run(cluster.rng.int(5, 60));
  cluster.jumpClock(c1, -offsetMs);
  cluster.heal();
  timestampOps.wait(c1);
  for (const key of keys) timestampOps.writeAndWait(c2, key);
}

/**
 * A snapshot is refused because its client's clock is ahead. Duplicates of its requests arrive once
 * server clocks have caught up, while that client retries an append, which must still apply exactly
 * once.
 */
function redeliverRefusedRead(cluster: Cluster<ShardedKvContract>, key: string): void {
  const { c1, c2 } = cluster.ids;
  const timestampOps = timestampWorkload(cluster);
  const workload = shardWorkload(cluster);
  const offsetMs = 4 * MAX_OFFSET_MS;
  const appendedKey = `${key}3`;
  cluster.jumpClock(c1, offsetMs);
  const copies = cluster.duplicate({ from: c1 }, offsetMs);
  timestampOps.snapshot(c1, [key]);
  timestampOps.wait(c1);
  cluster.jumpClock(c1, -offsetMs);
  copies.end();
  cluster.drop(answersTo(c1), { forMs: offsetMs + SLOWEST_MESSAGE_MS });
  workload.append(c1, appendedKey);
  cluster.run(offsetMs + SLOWEST_MESSAGE_MS);

  workload.settle();
  workload.callAndWait(c2, { kind: 'get', key: appendedKey });
  workload.expectLinearizable();
}

/**
 * A put or a cas that empties a key adds a version, so the one before can still be read.
 * The plain history lacks the `putAt` that the cas expects: do not check it for linearizability.
 */
function readEmptiedKeys(cluster: Cluster<ShardedKvContract>): void {
  const { c1, c2 } = cluster.ids;
  const timestampOps = timestampWorkload(cluster);
  for (const kind of ['put', 'cas'] as const) {
    const key = keyIn(cluster, 0, kind);
    const write = timestampOps.write(c1, key);
    timestampOps.wait(c1);
    shardWorkload(cluster).callAndWait(
      c1,
      keyOperation(kind, { key, from: write.value, value: '' }),
    );
    cluster.note(`a ${kind} has emptied ${key}, which is now read as it was before`);
    timestampOps.snapshotAt(c2, write.at ?? 0, [key]);
    timestampOps.wait(c2);
  }
}

/**
 * Plain operations may wait while their clients' clocks are behind, but neither reject nor flood.
 */
function waitOutSkew(cluster: Cluster<ShardedKvContract>, key: string): void {
  const { c1, c3 } = cluster.ids;
  const workload = shardWorkload(cluster);
  const offsetMs = 4 * MAX_OFFSET_MS;
  for (const client of [c1, c3]) cluster.jumpClock(client, -offsetMs);
  workload.invoke(c1, { kind: 'get', key });
  workload.append(c3, key);
  cluster.run(FLOOD_WINDOW_MS);
  for (const client of [c1, c3]) cluster.jumpClock(client, offsetMs);
  workload.settle();
}

/** A write is read before its retry is answered, which must tell the time of the first execution. */
function readUnansweredWrite(cluster: Cluster<ShardedKvContract>, key: string): void {
  const { c1, c2 } = cluster.ids;
  const timestampOps = timestampWorkload(cluster);
  const loss = cluster.drop(groupAnswersTo(cluster, c1));
  const write = timestampOps.write(c1, key);
  cluster.runUntil(() => loss.count > 0, ANSWER_WITHIN_MS);
  timestampOps.snapshot(c2, [key]);
  timestampOps.wait(c2);
  shardWorkload(cluster).callController(c2, { kind: 'move', shard: shardOf(key), group: 'q' });
  shardWorkload(cluster).expectConverged();
  loss.end();
  timestampOps.wait(c1);
  timestampOps.snapshotAt(c2, write.at ?? 0, [key]);
  timestampOps.wait(c2);
}

/** Runs the final checks once every clock has passed the last write. E3 tests reading sooner. */
function runChecksWithoutUncertainty(
  cluster: Cluster<ShardedKvContract>,
  keys: readonly string[],
): void {
  cluster.run(MAX_OFFSET_MS);
  runTimestampChecks(cluster, keys);
}

export const timestamps: readonly Scenario<ShardedKvContract>[] = [
  {
    id: 'E1',
    title: 'a snapshot shows what was written up to its time, for any key and without a controller',
    points: 2,
    nodes: { k: 3, p: 3, q: 3, c: 2 },
    seeds: SCRIPTED_TIMESTAMP_SEEDS,
    hint: 'which versions of a key does a shard keep, and which of them does a read at a time take?',
    run(cluster) {
      const { c1, c2 } = cluster.ids;
      const timestampOps = timestampWorkload(cluster);
      const keys = keysInFourShards(cluster);
      joinAndSpreadKeys(cluster);
      const writeTimes: Timestamp[] = [];
      for (let round = 0; round < 3; round++)
        for (const key of keys) writeTimes.push(timestampOps.writeAndWait(c1, key));
      for (const at of cluster.rng.shuffle(writeTimes)) {
        timestampOps.snapshotAt(c2, at, keys);
        timestampOps.wait(c2);
      }
      timestampOps.snapshot(c2, keys);
      timestampOps.wait(c2);
      timestampOps.writeAndWait(c2, keys[0]);
      for (const key of EDGE_CASE_STRINGS) timestampOps.writeAndWait(c1, key);
      timestampOps.snapshot(c2, EDGE_CASE_STRINGS);
      timestampOps.wait(c2);
      cluster.runCase('keys that were emptied are read', () => readEmptiedKeys(cluster));
      expectWorksWithoutControllers(cluster, {
        name: `a snapshot of ${c2}`,
        start: () => timestampOps.snapshot(c2, keys),
      });
      // This step is mostly idle time, and has no race for further seeds to find.
      if (pickBySeed(cluster, [true, false, false]))
        cluster.runCase('old versions are read', () => readOldVersions(cluster, keys));
      runTimestampChecks(cluster);
    },
  },
  {
    id: 'E2',
    title: 'a client that is told a time reads what was written at it, in every shard',
    points: 2,
    nodes: { k: 3, p: 3, q: 3, c: 2 },
    seeds: SCRIPTED_TIMESTAMP_SEEDS,
    hint: 'what does a server that is behind do with a time that somebody else has seen?',
    run(cluster) {
      const { c1, c2 } = cluster.ids;
      const timestampOps = timestampWorkload(cluster);
      shardWorkload(cluster).join('p', 'q');
      // What p writes is in the future of q, whose clock is behind, but within the bound.
      offsetGroupClocks(cluster, 'p', SAFE_OFFSET_RATIO);
      const { keysP, keysQ } = keysByGroup(cluster);
      const [keyP = '', keyQ = ''] = [keysP[0], keysQ[0]];
      for (let round = 0; round < 4; round++) {
        timestampOps.writeAndWait(c1, keyP);
        const at = timestampOps.writeAndWait(c1, keyQ);
        timestampOps.snapshotAt(c2, at, [...keysP, ...keysQ]);
        timestampOps.wait(c2);
        timestampOps.writeAndWait(c2, keyQ);
      }
      // These reads go to one shard of p, so only the client can tell q of their times.
      const sameShardKeys = [keyP, `${keyP}2`];
      for (const method of ['snapshot', 'snapshotAt']) {
        const at = timestampOps.writeAndWait(c1, keyP);
        if (method === 'snapshot') timestampOps.snapshot(c2, sameShardKeys);
        else timestampOps.snapshotAt(c2, at, sameShardKeys);
        timestampOps.wait(c2);
        timestampOps.writeAndWait(c2, keyQ);
      }
      const delay = cluster.delay({ from: c1 }, SLOWEST_MESSAGE_MS);
      for (const key of [keyP, keyQ]) timestampOps.writeAndWait(c1, key);
      delay.end();
      runTimestampChecks(cluster, [...keysP, ...keysQ]);
    },
  },
  {
    id: 'E3',
    title:
      'a snapshot shows what was acknowledged before it, however wrong clocks are within the bound',
    points: 2,
    nodes: { k: 3, p: 3, q: 3, c: 4 },
    seeds: FREQUENT_RACE_SEEDS,
    hint: 'how far may the clock of the writer be ahead of that of the reader?',
    run(cluster) {
      const timestampOps = timestampWorkload(cluster);
      const keys = keysInFourShards(cluster);
      joinAndSpreadKeys(cluster);
      skewClocks(cluster);
      for (let round = 0; round < 12; round++) {
        const [writer = '', reader = ''] = cluster.rng.shuffle(cluster.clients);
        timestampOps.writeAndWait(writer, cluster.rng.pick(keys));
        timestampOps.snapshot(reader, keys);
        timestampOps.wait(reader);
      }
      timestampOps.runRandomClients(500, keys);
      runTimestampChecks(cluster);
    },
  },
  {
    id: 'E4',
    title: 'what was read at a time stays the same, whoever leads afterwards',
    points: 2,
    nodes: { k: 3, p: 3, q: 3, c: 5 },
    seeds: SCRIPTED_TIMESTAMP_SEEDS,
    hint: 'who knows that somebody has read at this time, once another node leads?',
    run(cluster) {
      const { c1, c2, c3, c4, c5 } = cluster.ids;
      const timestampOps = timestampWorkload(cluster);
      const workload = shardWorkload(cluster);
      workload.join('p', 'q');
      const { keysP } = keysByGroup(cluster);
      // c2 reads in the future of all other nodes, and later writes must get later timestamps.
      cluster.jumpClock(c2, SAFE_OFFSET_RATIO * MAX_OFFSET_MS);
      for (const [round, writer] of [c3, c4, c5].entries()) {
        timestampOps.writeAndWait(c1, keysP[1] as string);
        timestampOps.snapshot(c2, keysP);
        timestampOps.wait(c2);
        const leader = workload.leader('p');
        cluster.crash(leader);
        workload.awaitLeaders('p');
        for (const key of keysP) timestampOps.writeAndWait(writer, key);
        timestampOps.repeatReads(c2, 2);
        cluster.restart(leader);
        if (round !== 1) continue;
        crashAll(cluster, nodesOf(cluster, 'p'));
        restartAll(cluster, nodesOf(cluster, 'p'));
      }
      // p compacts its log soon after the read and loses power, so only the Raft snapshot records
      // the read.
      for (const writer of [c3, c4, c5]) {
        fillLog(cluster, keysP, (entriesLeft) => entriesLeft === 4 || entriesLeft === 5);
        timestampOps.snapshot(c2, keysP);
        timestampOps.wait(c2);
        fillLog(cluster, keysP, (entriesLeft) => entriesLeft > 5);
        crashAll(cluster, nodesOf(cluster, 'p'));
        restartAll(cluster, nodesOf(cluster, 'p'));
        workload.awaitLeaders('p');
        for (const key of keysP) timestampOps.writeAndWait(writer, key);
        timestampOps.repeatReads(c2, 2);
      }
      runChecksWithoutUncertainty(cluster, keysP);
    },
  },
  {
    id: 'E5',
    title: 'a shard moves with its old versions, and its times keep increasing',
    points: 2,
    nodes: { k: 3, p: 3, q: 3, c: 5 },
    seeds: SCRIPTED_TIMESTAMP_SEEDS,
    hint: 'what does a shard bring along besides the last value of each key?',
    run(cluster) {
      const { c1, c2, c3, c4, c5 } = cluster.ids;
      const timestampOps = timestampWorkload(cluster);
      const workload = shardWorkload(cluster);
      workload.join('p', 'q');
      setGroupPClocksAhead(cluster);
      const { keysP, keysQ } = keysByGroup(cluster);
      for (const key of keysQ) timestampOps.writeAndWait(c1, key);
      for (const writer of [c3, c4, c5]) {
        for (const key of keysP) timestampOps.writeAndWait(c1, key);
        timestampOps.snapshot(c2, keysP);
        timestampOps.wait(c2);
        const [key = ''] = keysP;
        const shard = shardOf(key);
        workload.handOver(shard, 'q');
        timestampOps.writeAndWait(writer, key);
        timestampOps.repeatReads(c2, 3);
        workload.move(shard, 'p');
        workload.expectConverged();
      }
      cluster.runCase('a write is read before it is answered', () =>
        readUnansweredWrite(cluster, keysP[0] ?? ''),
      );
      runChecksWithoutUncertainty(cluster, [...keysP, ...keysQ]);
    },
  },
  {
    id: 'E6',
    title: 'a node whose clock is out of bounds is refused, and leaves no wrong time behind',
    points: 2,
    nodes: { k: 3, p: 3, q: 3, c: 3 },
    seeds: seedsFor(CLOCK_SKEW_CASES),
    hint: 'who could notice that a clock is wrong, before anything is written or read by it?',
    run(cluster) {
      const { c1, c2, c3 } = cluster.ids;
      const timestampOps = timestampWorkload(cluster);
      const workload = shardWorkload(cluster);
      const keys = keysInFourShards(cluster);
      joinAndSpreadKeys(cluster);
      for (const key of keys) timestampOps.writeAndWait(c1, key);
      timestampOps.snapshot(c2, keys);
      timestampOps.wait(c2);
      timestampOps.mayRefuse = true;
      const { target, skewFactor } = pickBySeed(cluster, CLOCK_SKEW_CASES);
      const skewedNode = target === 'client' ? c1 : workload.leader(target);
      const offsetMs = skewFactor * MAX_OFFSET_MS;
      cluster.jumpClock(skewedNode, offsetMs);
      for (let round = 0; round < 4; round++)
        for (const client of [c1, c2, c3]) {
          const refusedBefore = timestampOps.refusedCount;
          const isWrite = cluster.rng.chance(0.6);
          if (isWrite) timestampOps.write(client, cluster.rng.pick(keys));
          else timestampOps.snapshot(client, keys);
          timestampOps.wait(client);
          if (isWrite && client === skewedNode)
            cluster.check(
              timestampOps.refusedCount > refusedBefore,
              clauses.skewUnnoticed,
              `the clock of ${client} was wrong by ${offsetMs} ms, and its putAt was accepted`,
            );
        }
      cluster.check(
        timestampOps.refusedCount > 0,
        clauses.skewUnnoticed,
        `the clock of ${skewedNode} was wrong by ${offsetMs} ms, and none of 12 operations was refused`,
      );
      // A plain write has no way to reject, so it waits. It must not bring a wrong time into its
      // shard.
      const plainKeys = keysByGroup(cluster);
      const [keyP = '', keyQ = ''] = [plainKeys.keysP[0], plainKeys.keysQ[0]];
      const [key, value] = [target === 'q' ? keyQ : keyP, workload.newValue()];
      const writes: KeyOperation[] = [
        { kind: 'append', key: `${key}2`, value },
        { kind: 'put', key: `${key}3`, value },
        { kind: 'cas', key: `${key}4`, from: '', to: value },
      ];
      for (const [i, client] of [c1, c2, c3].entries())
        workload.invoke(client, pickBySeed({ seed: cluster.seed + i }, writes));
      cluster.run(500);
      cluster.jumpClock(skewedNode, -offsetMs);
      workload.settle();
      for (const timedKey of [keyP, keyQ]) timestampOps.writeAndWait(c2, timedKey);
      cluster.runCase('a client asks for a time in the future', () =>
        readAtFutureTimestamp(cluster, keys),
      );
      if (target === 'client' && skewFactor > 0)
        cluster.runCase('copies of a refused read arrive later', () =>
          redeliverRefusedRead(cluster, keyP),
        );
      if (target === 'client' && skewFactor < 0)
        cluster.runCase('the clients’ clocks are behind', () => waitOutSkew(cluster, `${keyP}5`));
      if (target === 'client')
        correctClockDuringSnapshot(cluster, `${keyP}6`, { fallsBehindAgain: skewFactor > 0 });
      cluster.run(500);
      timestampOps.mayRefuse = false;
      for (const client of cluster.clients)
        timestampOps.writeAndWait(client, cluster.rng.pick(keys));
      runTimestampChecks(cluster);
    },
  },
  {
    id: 'E7',
    title: 'with skew, crashes, loss and moves, every snapshot is consistent',
    points: 2,
    nodes: { k: 3, p: 3, q: 3, c: 5 },
    seeds: COSTLY_RANDOM_SEEDS,
    hint: 'which shard is the missing version in, and who owned and led it then?',
    ...definePlan(
      {
        ...actions,
        joinInitialGroups(cluster) {
          shardWorkload(cluster).join('p', 'q');
          skewClocks(cluster);
        },
        startClients: (cluster, { clients }: { clients: readonly NodeId[] }) =>
          timestampWorkload(cluster).startRandomClients(
            DURATION_MS - cluster.nowMs,
            keysInFourShards(cluster),
            clients,
          ),
      },
      (rng, ids) => {
        const [, ...clients] = clientsOf(ids);
        return backgroundFaults([rng, ids], DURATION_MS, {
          atMs: 250,
          do: 'startClients',
          clients,
        });
      },
    ),
    run(cluster) {
      cluster.run(Math.max(0, DURATION_MS - cluster.nowMs));
      healAllFaults(cluster);
      runTimestampChecks(cluster);
    },
  },
  ...timestampLimits,
];
