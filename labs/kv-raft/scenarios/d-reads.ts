/** Part D: linearizable reads that write nothing to the log (Raft §8; thesis §6.4). */

import {
  type Client,
  type Cluster,
  definePlan,
  driverOf,
  type NodeId,
  type Scenario,
  type Sequence,
} from 'faultlab';
import { healAll, powerFailure } from '../../kit/faults.ts';
import { without } from '../../kit/nodes.ts';
import { raftLeaders } from '../../kit/raft-leaders.ts';
import { clauses } from '../checks/clauses.ts';
import { expectMedianLatency, expectOneRequestPerOperation } from '../checks/costs.ts';
import { SLOWEST_CLOCK_RATE } from '../checks/envelope.ts';
import { runFinalChecks } from '../checks/final-checks.ts';
import { ANSWER_WITHIN_MS, EXTRA_ENTRIES_MAX } from '../checks/limits.ts';
import { actions, randomPlan } from '../checks/nemesis.ts';
import { PART_D_RANDOM_SEEDS, RACE_SEEDS, SWARM_SEEDS } from '../checks/seeds.ts';
import { failStall, stallsOf } from '../checks/stalls.ts';
import {
  reboot,
  resetClocks,
  stallFollowersAndOperate,
  startWithLeader,
  warmUpClients,
} from '../checks/steps.ts';
import { shortFaultSwarm } from '../checks/swarm.ts';
import type { KvRaftContract } from '../checks/types.ts';
import { kvWorkload } from '../checks/workload.ts';
import { SNAPSHOT_EVERY } from '../contract.ts';

const READER_CLOCK_RATE = 0.1;
/** Longer than a commit takes, and so short that no client times out behind three writes. */
const APPLY_DELAY_MS = 25;

/**
 * Partitions the old leader away with one client that keeps reading, while another client writes
 * through the other servers. Then heals the partition.
 */
function readFromDeposedLeader(cluster: Cluster<KvRaftContract>, oldLeader: NodeId): void {
  const workload = kvWorkload(cluster);
  const { c1, c2 } = cluster.ids;
  const [x] = workload.keys;
  const others = without(cluster.nodes, oldLeader);
  cluster.partition([oldLeader, c1], [...others, c2]);
  let isStopped = false;
  driverOf(cluster).start(c1, function* (client) {
    while (!isStopped) {
      yield* workload.perform(client, { kind: 'get', key: x });
      yield* client.sleep(5);
    }
  });
  workload.awaitLeader(others);
  for (let i = 0; i < 3; i++) workload.appendAndWait(c2, x);
  cluster.run(400);
  workload.expectLinearizable();
  cluster.heal();
  isStopped = true;
  workload.settle();
}

/**
 * Keeps the leader's state machine a few entries behind its log for as long as a get takes. A retry
 * never finds its read index already applied, so the get ends only if the server waits for that
 * index.
 */
function readBehindWrites(cluster: Cluster<KvRaftContract>): void {
  const workload = kvWorkload(cluster);
  const [reader = '', ...writers] = cluster.clients;
  const [x] = workload.keys;
  const leader = warmUpClients(cluster);
  let isStopped = false;
  function* write(client: Client): Sequence {
    while (!isStopped)
      yield* workload.perform(client, { kind: 'put', key: x, value: workload.newValue() });
  }
  const applyNext = () => {
    if (isStopped) return;
    stallsOf(cluster).applyNext(leader);
    cluster.after(APPLY_DELAY_MS, applyNext);
  };
  stallsOf(cluster).stall(leader);
  cluster.note(`${leader} takes ${APPLY_DELAY_MS} ms for each entry, while others keep writing`);
  applyNext();
  for (const writer of writers) driverOf(cluster).start(writer, write);
  cluster.run(5 * APPLY_DELAY_MS);
  workload.getAndWait(reader, x);
  isStopped = true;
  stallsOf(cluster).unstall(leader);
}

const READ_SWARM = shortFaultSwarm({
  kinds: [['get'], ['get', 'append'], ['get', 'get', 'put', 'cas'], ['stall']],
  count: [3, 10],
});

/** Few runs of the swarm write enough for a snapshot, and still read afterwards. */
function readAfterSnapshot(cluster: Cluster<KvRaftContract>): void {
  const workload = kvWorkload(cluster);
  const { c1 } = cluster.ids;
  const [x] = workload.keys;
  for (let i = 0; i < SNAPSHOT_EVERY; i++) workload.putAndWait(c1, x);
  for (let i = 0; i < 10; i++) workload.getAndWait(c1, x);
}

/** Lets a get reach the leader while a put is committed but not yet applied. */
function readBehindOneWrite(cluster: Cluster<KvRaftContract>, leader: NodeId): void {
  const workload = kvWorkload(cluster);
  const { c1: reader, c2: writer } = cluster.ids;
  const [x] = workload.keys;
  stallsOf(cluster).stall(leader);
  workload.put(writer, x);
  cluster.run(APPLY_DELAY_MS);
  workload.get(reader, x);
  cluster.run(APPLY_DELAY_MS);
  stallsOf(cluster).unstall(leader);
  workload.settle();
}

/** Each get waits alone for the last entry of the log, so only that entry can end its wait. */
function readBehindLastWrite(cluster: Cluster<KvRaftContract>): void {
  const leader = warmUpClients(cluster);
  cluster.note(`each get reaches ${leader} just before it applies the last entry of its log`);
  expectOneRequestPerOperation(cluster, () => {
    for (let i = 0; i < 4; i++) readBehindOneWrite(cluster, leader);
  });
}

/** Checks that a get adds no log entry even while a committed write is not yet applied. */
function expectNoEntriesBehindWrites(cluster: Cluster<KvRaftContract>, leader: NodeId): void {
  const logLength = () => raftLeaders(cluster).logLengthOf(leader);
  const lengthBefore = logLength();
  const count = 10;
  for (let i = 0; i < count; i++) readBehindOneWrite(cluster, leader);
  const addedEntries = logLength() - lengthBefore;
  cluster.check(
    addedEntries <= count + EXTRA_ENTRIES_MAX,
    clauses.readsWrite,
    `${count} puts, each with a get that came before it was applied, added ${addedEntries} entries to the log of ${leader}`,
  );
}

export const reads: readonly Scenario<KvRaftContract>[] = [
  {
    id: 'D1',
    title: 'gets add nothing to the log, and no leader answers them alone',
    points: 4,
    nodes: { n: 3, c: 2 },
    seeds: RACE_SEEDS,
    hint: 'what has to be known before a read, and how can it be known without an entry?',
    run(cluster) {
      const { workload, x, leader } = startWithLeader(cluster);
      const { c1, c2 } = cluster.ids;
      workload.putAndWait(c1, x);
      workload.callAndWait(c2, { kind: 'get', key: x });
      const logLength = () => raftLeaders(cluster).logLengthOf(leader);
      const lengthBefore = logLength();
      for (let i = 0; i < 50; i++)
        workload.getAndWait(i % 2 === 0 ? c1 : c2, i % 3 === 0 ? workload.keys[1] : x);
      const addedEntries = logLength() - lengthBefore;
      cluster.check(
        addedEntries <= EXTRA_ENTRIES_MAX,
        clauses.readsWrite,
        `50 gets added ${addedEntries} entries to the log of ${leader}`,
      );
      expectNoEntriesBehindWrites(cluster, leader);
      cluster.partition([leader, c1], [...without(cluster.nodes, leader), c2]);
      cluster.run(1000); // longer than any lease could be
      workload.get(c1, x);
      cluster.run(300);
      cluster.check(
        workload.isBusy(c1),
        clauses.minorityAnswered,
        `${leader} has heard from no other server for a second, and answered the get of ${c1}`,
      );
      cluster.heal();
      // In a Raft without no-op entries, a new leader needs this write to learn the commit index.
      workload.putAndWait(c2, x);
      runFinalChecks(cluster);
    },
  },
  {
    id: 'D2',
    title: 'a leader that is cut off answers no read with old data',
    points: 4,
    nodes: { n: 3, c: 2 },
    seeds: RACE_SEEDS,
    hint: 'when did this server last learn that it leads, and from whom?',
    run(cluster) {
      const { workload, x, leader: oldLeader } = startWithLeader(cluster);
      const { c1 } = cluster.ids;
      workload.putAndWait(c1, x);
      readFromDeposedLeader(cluster, oldLeader);
      runFinalChecks(cluster);
    },
  },
  {
    id: 'D3',
    title: 'a leader that has just been elected knows what the one before has committed',
    points: 4,
    nodes: { n: 3, c: 7 },
    seeds: RACE_SEEDS,
    hint: 'how far has a new leader applied, and what must it have committed before it may answer?',
    run(cluster) {
      const workload = kvWorkload(cluster);
      const { c1 } = cluster.ids;
      const [x] = workload.keys;
      // Slow disks delay the commit of the new leader's no-op entry.
      for (const node of cluster.nodes) cluster.disk(node, { fsyncMs: 40 });
      for (let i = 0; i < 4; i++) {
        // The followers apply committed entries only after one of them has become leader.
        const leader = stallFollowersAndOperate(cluster, () => workload.appendAndWait(c1, x));
        const others = without(cluster.nodes, leader);
        cluster.note(`${leader} has answered the append, which the others have not executed yet`);
        cluster.crash(leader);
        // Spread the gets, so that one reaches the new leader before it knows the commit index.
        for (const client of without(cluster.clients, c1))
          cluster.after(cluster.rng.int(1, 360), () => workload.get(client, x));
        cluster.run(480);
        for (const node of others) stallsOf(cluster).unstall(node);
        workload.settle();
        cluster.restart(leader);
      }
      runFinalChecks(cluster);
    },
  },
  {
    id: 'D4',
    title: 'a leader with a wrong clock answers no read with old data',
    points: 4,
    nodes: { n: 3, c: 2 },
    seeds: RACE_SEEDS,
    hint: 'which part of this answer depends on a clock?',
    run(cluster) {
      const { workload, x, leader: oldLeader } = startWithLeader(cluster);
      const { c1 } = cluster.ids;
      workload.putAndWait(c1, x);
      cluster.clockRate(oldLeader, cluster.seed % 2 === 1 ? SLOWEST_CLOCK_RATE : 0.1);
      // A lease may begin with a write or with a read, and may be measured by a timer.
      workload.putAndWait(c1, x);
      workload.getAndWait(c1, x);
      cluster.jumpClock(oldLeader, -cluster.rng.int(5_000, 60_000));
      readFromDeposedLeader(cluster, oldLeader);
      resetClocks(cluster);
      reboot(cluster, oldLeader);
      runFinalChecks(cluster);
    },
  },
  {
    id: 'D5',
    title: 'a leader that was paused answers with current data when it continues',
    points: 4,
    nodes: { n: 3, c: 2 },
    seeds: RACE_SEEDS,
    hint: 'what may have happened between deciding on a reply and sending it?',
    run(cluster) {
      const workload = kvWorkload(cluster);
      const { c1, c2 } = cluster.ids;
      const [x] = workload.keys;
      for (let i = 0; i < 3; i++) {
        const oldLeader = workload.awaitLeader();
        workload.appendAndWait(c1, x);
        cluster.pause(oldLeader);
        const others = without(cluster.nodes, oldLeader);
        // Otherwise the new leader's heartbeats would be ahead of the get in the queue.
        cluster.cut(others, oldLeader);
        workload.awaitLeader(others);
        workload.appendAndWait(c2, x);
        // A get that overlapped the append could return the old value.
        cluster.run(1);
        workload.get(c1, x);
        cluster.run(30);
        cluster.resume(oldLeader);
        cluster.heal();
        workload.settle();
      }
      runFinalChecks(cluster);
    },
  },
  {
    id: 'D6',
    title: 'under clock skew, pauses and partitions no read is stale',
    points: 3,
    nodes: { n: 5, c: 4 },
    seeds: PART_D_RANDOM_SEEDS,
    hint: 'which server answered this get, and what made it sure?',
    ...definePlan(
      actions,
      randomPlan({
        durationMs: 5000,
        faults: ['isolateLeader', 'pauseLeader', 'skewLeader', 'crashLeader', 'isolateLeader'],
        keyCount: 1,
        readShare: 0.7,
      }),
    ),
    run(cluster) {
      healAll(cluster);
      for (const node of cluster.nodes) cluster.clockRate(node, 1);
      runFinalChecks(cluster);
    },
  },
  {
    id: 'D7',
    title: 'a confirmation from before a read arrived does not count for that read',
    points: 1,
    nodes: { n: 3, c: 3 },
    seeds: RACE_SEEDS,
    hint: 'was this server sure after the get had come, or before?',
    run(cluster) {
      const { workload, x, leader: oldLeader } = startWithLeader(cluster);
      const { c1, c2, c3 } = cluster.ids;
      for (const client of cluster.clients) workload.putAndWait(client, x);
      const others = without(cluster.nodes, oldLeader);
      const isolatedClients = [c1, c3];
      for (const [side, other] of [
        [isolatedClients, others],
        [[oldLeader], [c2]],
      ] as const) {
        cluster.cut(side, other);
        cluster.cut(other, side);
      }
      // Slow clocks keep the old leader and its clients from timing out on the delayed replies.
      for (const node of [oldLeader, ...isolatedClients]) cluster.clockRate(node, 0.05);
      const readStartMs = cluster.nowMs;
      cluster.delay({ from: others, to: oldLeader }, () => 1500 - (cluster.nowMs - readStartMs), {
        forMs: 20,
      });
      cluster.drop({ from: others, to: oldLeader, where: () => cluster.nowMs >= readStartMs + 20 });
      workload.get(c1, x);
      cluster.note(
        `${oldLeader} asks the others for ${c1} whether it still leads; they say yes, slowly`,
      );
      cluster.run(30);
      // Even on a slow clock, its heartbeats may come often enough to prevent an election.
      cluster.cut(oldLeader, others);
      workload.awaitLeader(others);
      workload.appendAndWait(c2, x);
      cluster.note(`${c2} has appended through a new leader; now ${c3} asks ${oldLeader}`);
      cluster.run(1); // so that the checker orders the get after the append
      workload.get(c3, x);
      cluster.run(1500);
      workload.expectLinearizable();
      cluster.endMessageFaults();
      cluster.heal();
      for (const node of [oldLeader, ...isolatedClients]) cluster.clockRate(node, 1);
      workload.settle(60_000); // timers that were set on a slow clock stay slow
      runFinalChecks(cluster);
    },
  },
  {
    id: 'D8',
    title: 'a get waits until its index is applied, however slowly the entries come',
    points: 1,
    nodes: { n: 3, c: 4 },
    hint: 'what ends the wait of a get, and is its index applied by then?',
    run(cluster) {
      const workload = kvWorkload(cluster);
      const [writer = '', ...readers] = cluster.clients;
      const [x] = workload.keys;
      warmUpClients(cluster);
      // In half of the runs the servers first have a snapshot to restore.
      const count = 5 + (cluster.seed % 2 === 0 ? SNAPSHOT_EVERY : 0);
      for (let i = 0; i < count; i++) workload.appendAndWait(writer, x);
      powerFailure(cluster);
      for (const node of cluster.nodes) stallsOf(cluster).stall(node);
      cluster.note('the servers have booted, and execute nothing yet');
      workload.awaitLeader();
      // Slow clocks keep the readers waiting for longer than a server's own timeout.
      for (const reader of readers) cluster.clockRate(reader, READER_CLOCK_RATE);
      for (const reader of readers) workload.get(reader, x);
      cluster.run(2800);
      const earlyReader = readers.find((reader) => !workload.isBusy(reader));
      cluster.note('the servers begin to execute, one entry at a time');
      for (let i = 0; i < count + cluster.clients.length; i++) {
        for (const node of cluster.nodes) stallsOf(cluster).applyNext(node);
        cluster.run(20);
      }
      for (const node of cluster.nodes) stallsOf(cluster).unstall(node);
      resetClocks(cluster);
      workload.settle(ANSWER_WITHIN_MS / READER_CLOCK_RATE);
      cluster.runCase('the state machine stays behind the log', () => readBehindWrites(cluster));
      runFinalChecks(cluster);
      // A wrong answer has failed by now, which says more.
      if (earlyReader) failStall(cluster, `a server knew the value for ${earlyReader}`);
    },
  },
  {
    id: 'D9',
    title: 'under any mix of faults, no read is stale',
    points: 1,
    seeds: SWARM_SEEDS,
    hint: 'what had the server applied when it answered this get, and who had confirmed it?',
    ...READ_SWARM,
    run(cluster) {
      READ_SWARM.run(cluster);
      if (cluster.seed % 6 === 1) readAfterSnapshot(cluster);
    },
  },
  {
    id: 'D10',
    title: 'a get is answered at its first request, as soon as its index is applied',
    points: 1,
    nodes: { n: 3, c: 2 },
    seeds: RACE_SEEDS,
    hint: 'what does a get wait for besides readIndex, and what ends that wait?',
    run(cluster) {
      const { workload, x } = startWithLeader(cluster);
      const { c1, c2 } = cluster.ids;
      warmUpClients(cluster);
      expectMedianLatency(cluster, 'get', () => workload.getAndWait(c1, x));
      // The second get of each pair arrives while the first is being confirmed.
      expectOneRequestPerOperation(cluster, () => {
        for (let i = 0; i < 10; i++) {
          for (const client of [c1, c2]) workload.get(client, x);
          workload.settle();
        }
      });
      cluster.runCase('a get waits for the last entry', () => readBehindLastWrite(cluster));
      runFinalChecks(cluster);
    },
  },
];
