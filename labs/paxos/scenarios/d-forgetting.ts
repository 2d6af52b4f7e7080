/** Part D. Log compaction: replicas persist the log, so that acceptors can discard old slots. */

import type { NodeId, Scenario } from 'faultlab';
import { pickBySeed } from '../../kit/cases.ts';
import { crashAll, powerFailure, restartAll } from '../../kit/faults.ts';
import {
  awaitStableLeader,
  commit,
  commitMany,
  expectApplied,
  propose,
} from '../checks/commands.ts';
import { expectCompacted, expectLogSurvives } from '../checks/disks.ts';
import {
  DISK_BYTES_MAX,
  MESSAGE_DELAY_MS_MAX,
  ONE_ACCEPTOR,
  PROGRESS_TIMEOUT_MS,
  SLOWEST_FSYNC_MS,
} from '../checks/envelope.ts';
import { historyOf } from '../checks/history.ts';
import { expectLeader, followersOf } from '../checks/leaders.ts';
import { randomPlan, recover } from '../checks/plans.ts';
import { LONG_RUN_SEEDS } from '../checks/seeds.ts';
import { acceptorSwarm, forgettingSwarm, SHORT_FAULTS } from '../checks/swarms.ts';
import { accept, ballot, forget, prepare, sendAndWait } from '../checks/tester.ts';
import type { PaxosCluster, PaxosContract } from '../checks/types.ts';
import { drawAllowedValue, drawValue } from '../checks/workload.ts';

/** With this many slots, even five bytes per slot exceed an acceptor's disk limit. */
const LONG_LOG_SLOTS = 420;

/** Gives a leader a command that is as large as an acceptor's disk limit. */
const proposeLarge = (cluster: PaxosCluster, leader: NodeId) =>
  propose(cluster, leader, drawValue(cluster, DISK_BYTES_MAX));

/** Commits ten large commands, and returns the last one. */
function commitLargeCommands(cluster: PaxosCluster, leader: NodeId): string {
  const commands = Array.from({ length: 10 }, () => proposeLarge(cluster, leader));
  for (const command of commands) expectApplied(cluster, command);
  return commands.at(-1) ?? '';
}

/** Commits large commands while no forget reaches `acceptor`. Returns the last one. */
function dropForgets(cluster: PaxosCluster, acceptor: NodeId): string {
  cluster.drop({ request: 'forget', to: acceptor });
  const lastCommand = commitLargeCommands(cluster, awaitStableLeader(cluster));
  cluster.run(1500);
  cluster.endMessageFaults();
  return lastCommand;
}

/** The ways in which an acceptor can be left with slots that the leader has told it to forget. */
const MISSED_FORGETS = [
  dropForgets,
  function crashAtForget(cluster: PaxosCluster, acceptor: NodeId) {
    dropForgets(cluster, acceptor);
    cluster.setCrashMode(acceptor, 'lose');
    cluster.crashAt(acceptor, 'send', 1, 'forget.reply');
    cluster.runUntil(() => !cluster.isUp(acceptor), PROGRESS_TIMEOUT_MS);
    cluster.disarm(acceptor);
    cluster.restart(acceptor);
  },
  function restartReplicas(cluster: PaxosCluster, acceptor: NodeId) {
    const lastCommand = dropForgets(cluster, acceptor);
    const { replicas } = historyOf(cluster);
    crashAll(cluster, replicas);
    restartAll(cluster, replicas);
    expectLeader(cluster);
    expectApplied(cluster, lastCommand);
  },
  function repeatAcceptsLate(cluster: PaxosCluster, acceptor: NodeId) {
    const leader = awaitStableLeader(cluster);
    const copies = cluster.duplicate({ request: 'accept', to: acceptor }, MESSAGE_DELAY_MS_MAX);
    commitLargeCommands(cluster, leader);
    copies.end();
    cluster.run(MESSAGE_DELAY_MS_MAX + 100);
  },
] as const;

export const randomForgetting: Scenario<PaxosContract> = {
  id: 'D6',
  title: 'through power failures, the log stays whole and acceptors stay small',
  points: 2,
  nodes: { a: 3, r: 3 },
  ...randomPlan({ durationMs: 5000, operations: ['propose'], hasPowerFailures: true }),
  run(cluster) {
    recover(cluster);
    commitLargeCommands(cluster, awaitStableLeader(cluster));
    expectCompacted(cluster);
    // The only survivor is a leader that has saved nothing but its round since it booted.
    powerFailure(cluster);
    expectLogSurvives(cluster, expectLeader(cluster));
  },
};

export const forgetting: readonly Scenario<PaxosContract>[] = [
  {
    id: 'D1',
    title: 'an acceptor forgets the slots that it is told to, and nothing else',
    points: 2,
    nodes: ONE_ACCEPTOR,
    hint: 'what may an acceptor forget?',
    run(cluster) {
      const { a1 } = cluster.ids;
      const round = cluster.rng.int(2, 40);
      sendAndWait(
        cluster,
        a1,
        ...[DISK_BYTES_MAX, DISK_BYTES_MAX, undefined].map((length, slot) =>
          accept(ballot(round), slot, drawAllowedValue(cluster, length)),
        ),
      );
      sendAndWait(cluster, a1, forget(2), prepare(ballot(round - 1)));
      expectCompacted(cluster);
      sendAndWait(cluster, a1, prepare(ballot(round + 1), 2));
      // An accept for a forgotten slot is still judged by its ballot, and still raises the promise.
      sendAndWait(cluster, a1, accept(ballot(round), 0, null), accept(ballot(round + 3), 1, null));
      cluster.setCrashMode(a1, 'lose');
      powerFailure(cluster);
      sendAndWait(cluster, a1, prepare(ballot(round + 2)), forget(1), prepare(ballot(round + 3)));
    },
  },
  {
    id: 'D2',
    title: 'what all replicas have is forgotten, also by an acceptor that was away',
    points: 2,
    nodes: { a: 3, r: 3 },
    hint: 'who knows what all replicas have?',
    run(cluster) {
      pickBySeed(cluster, MISSED_FORGETS)(cluster, cluster.ids.a1);
      expectCompacted(cluster);
    },
  },
  {
    id: 'D3',
    title: 'nothing is forgotten while a replica is away, and it catches up unasked',
    points: 2,
    nodes: { a: 3, r: 3 },
    hint: 'what does the leader know of a replica that is silent?',
    run(cluster) {
      const crashedLeader = awaitStableLeader(cluster);
      cluster.crash(crashedLeader);
      const lastCommand = commitLargeCommands(cluster, awaitStableLeader(cluster));
      cluster.run(1500);
      // A replica that boots now has never heard of the one that is away.
      const others = followersOf(cluster, crashedLeader);
      const restarted = pickBySeed(cluster, [others, [], [expectLeader(cluster)]]);
      if (restarted.length > 0) {
        crashAll(cluster, restarted);
        restartAll(cluster, restarted);
        commit(cluster);
        cluster.run(1500);
      }
      cluster.restart(crashedLeader);
      expectApplied(cluster, lastCommand);
      expectCompacted(cluster);
    },
  },
  {
    id: 'D4',
    title: 'what acceptors forget is on the disk of every replica',
    points: 3,
    nodes: { a: 3, r: 3 },
    seeds: LONG_RUN_SEEDS,
    hint: 'what does a replica have: what it has applied, or what is durable?',
    run(cluster) {
      for (const role of ['follower', 'leader']) {
        const leader = awaitStableLeader(cluster);
        const history = historyOf(cluster);
        const slowReplica =
          role === 'leader' ? leader : cluster.rng.pick(followersOf(cluster, leader));
        cluster.disk(slowReplica, { fsyncMs: SLOWEST_FSYNC_MS });
        cluster.setCrashMode(slowReplica, 'lose');
        const { length } = history.logOf(leader);
        proposeLarge(cluster, leader);
        // The second command comes while the first is being written.
        cluster.run(SLOWEST_FSYNC_MS / 2);
        propose(cluster, leader);
        cluster.runUntil(() => history.forgottenBelow > length + 1, 2 * PROGRESS_TIMEOUT_MS);
        cluster.run(50);
        crashAll(cluster, history.replicas);
        cluster.disk(slowReplica, { fsyncMs: 1 });
        cluster.restart(slowReplica);
        commit(cluster);
        restartAll(cluster);
        commit(cluster);
      }
      expectCompacted(cluster);
    },
  },
  {
    id: 'D5',
    title: 'a slot that is forgotten during a campaign is not taken for a gap',
    points: 1,
    nodes: { a: 3, r: 2 },
    hint: 'what can a candidate learn while it waits for promises?',
    run(cluster) {
      const leader = awaitStableLeader(cluster);
      const history = historyOf(cluster);
      const candidate = cluster.rng.pick(followersOf(cluster, leader));
      const prepares = cluster.count('requests', 'prepare');
      cluster.drop({ request: 'prepare', from: candidate });
      cluster.isolate(candidate);
      cluster.runUntil(() => cluster.count('requests', 'prepare') > prepares, PROGRESS_TIMEOUT_MS);
      cluster.heal();
      // This command need not be applied, because a candidate may ignore a lower ballot.
      const { length } = history.logOf(leader);
      propose(cluster, leader);
      cluster.runUntil(() => history.forgottenBelow > length, PROGRESS_TIMEOUT_MS);
      cluster.run(100);
      cluster.crash(leader);
      cluster.endMessageFaults();
      commit(cluster);
      powerFailure(cluster);
      commitLargeCommands(cluster, awaitStableLeader(cluster));
      expectCompacted(cluster);
    },
  },
  randomForgetting,
  {
    id: 'D7',
    title: 'a long log leaves nothing behind at the acceptors, and survives at each replica',
    points: 1,
    nodes: { a: 1, r: 2 },
    seeds: { test: 1, grade: 4 },
    hint: 'what does an acceptor keep for a slot that it has forgotten?',
    run(cluster) {
      const leader = awaitStableLeader(cluster);
      for (const node of cluster.nodes) cluster.disk(node, { writeMs: 0, fsyncMs: 0 });
      proposeLarge(cluster, leader);
      commitMany(cluster, LONG_LOG_SLOTS);
      expectCompacted(cluster);
      expectLogSurvives(cluster, cluster.rng.pick(historyOf(cluster).replicas));
    },
  },
  {
    id: 'D8',
    title: 'an acceptor that forgets keeps its word through any mix of requests and crashes',
    points: 1,
    seeds: { test: 40, grade: 300 },
    ...acceptorSwarm({ sendsForget: true }),
  },
  {
    id: 'D9',
    title:
      'in any cluster and after any mix of faults, acceptors are small, and each replica has the log',
    points: 1,
    seeds: { test: 35, grade: 105 },
    ...forgettingSwarm(SHORT_FAULTS),
  },
];
