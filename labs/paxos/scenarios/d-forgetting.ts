/** Part D. Log compaction: replicas persist the log, so that acceptors can discard old slots. */

import type { NodeId, Scenario } from 'faultlab';
import { caseOf } from '../../kit/cases.ts';
import { crashAll, powerFailure, restartAll } from '../../kit/faults.ts';
import { without } from '../../kit/nodes.ts';
import { commit, commitMany, expectApplied, propose, stableLeader } from '../checks/commands.ts';
import { DISK_BYTES_MAX, expectForgotten, expectLogSurvives } from '../checks/disks.ts';
import { MESSAGE_DELAY_MS_MAX, ONE_ACCEPTOR, SLOWEST_FSYNC_MS } from '../checks/envelope.ts';
import { elect } from '../checks/leaders.ts';
import { ledgerOf } from '../checks/ledger.ts';
import { randomPlan, recover } from '../checks/plans.ts';
import { SCRIPTED } from '../checks/seeds.ts';
import { acceptorSwarm, forgettingSwarm, SHORT_FAULTS } from '../checks/swarms.ts';
import { accept, ballot, forget, prepare, sendAndWait } from '../checks/tester.ts';
import type { PaxosCluster, PaxosContract } from '../checks/types.ts';
import {
  drawValue,
  dropRequests,
  newValue,
  PROGRESS_TIMEOUT_MS,
  stopDropping,
} from '../checks/workload.ts';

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
function withholdForgets(cluster: PaxosCluster, acceptor: NodeId): string {
  cluster.filter(({ to, method }) => (to === acceptor && method === 'forget' ? 'drop' : undefined));
  cluster.note(`each forget to ${acceptor} is lost`);
  const last = commitLargeCommands(cluster, stableLeader(cluster));
  cluster.run(1500);
  stopDropping(cluster);
  return last;
}

/** The ways in which an acceptor can be left with slots that the leader has told it to forget. */
const MISSED_FORGETS = [
  withholdForgets,
  function crashAtForget(cluster: PaxosCluster, acceptor: NodeId) {
    withholdForgets(cluster, acceptor);
    cluster.onCrash(acceptor, 'lose');
    cluster.crashAt(acceptor, 'send', 1, 'forget.reply');
    cluster.runUntil(() => !cluster.isUp(acceptor), PROGRESS_TIMEOUT_MS);
    cluster.disarm(acceptor);
    cluster.restart(acceptor);
  },
  function restartReplicas(cluster: PaxosCluster, acceptor: NodeId) {
    const last = withholdForgets(cluster, acceptor);
    const { replicas } = ledgerOf(cluster);
    crashAll(cluster, replicas);
    restartAll(cluster, replicas);
    elect(cluster);
    expectApplied(cluster, last);
  },
  function repeatAcceptsLate(cluster: PaxosCluster, acceptor: NodeId) {
    const leader = stableLeader(cluster);
    cluster.filter(({ to, method }) =>
      to === acceptor && method === 'accept'
        ? { duplicateAfterMs: MESSAGE_DELAY_MS_MAX }
        : undefined,
    );
    cluster.note(`each accept to ${acceptor} arrives again after ${MESSAGE_DELAY_MS_MAX} ms`);
    commitLargeCommands(cluster, leader);
    cluster.filter(undefined);
    cluster.run(MESSAGE_DELAY_MS_MAX + 100);
  },
] as const;

export const randomForgetting: Scenario<PaxosContract> = {
  id: 'D6',
  title: 'through power failures, the log stays whole and acceptors stay small',
  points: 2,
  nodes: { a: 3, r: 3 },
  ...randomPlan({ durationMs: 5000, operations: ['propose'], hasPowerFailures: true }),
  lookAt: 'what does each node have after a power failure?',
  run(cluster) {
    recover(cluster);
    commitLargeCommands(cluster, stableLeader(cluster));
    expectForgotten(cluster);
    // The only survivor is a leader that has saved nothing but its round since it booted.
    powerFailure(cluster);
    expectLogSurvives(cluster, elect(cluster));
  },
};

export const forgetting: readonly Scenario<PaxosContract>[] = [
  {
    id: 'D1',
    title: 'an acceptor forgets the slots that it is told to, and nothing else',
    points: 2,
    nodes: ONE_ACCEPTOR,
    seeds: SCRIPTED,
    lookAt: 'what may an acceptor forget?',
    run(cluster) {
      const { a1 } = cluster.ids;
      const round = cluster.draw.int(2, 40);
      sendAndWait(
        cluster,
        a1,
        ...[DISK_BYTES_MAX, DISK_BYTES_MAX, undefined].map((length, slot) =>
          accept(ballot(round), slot, newValue(cluster, length)),
        ),
      );
      sendAndWait(cluster, a1, forget(2), prepare(ballot(round - 1)));
      expectForgotten(cluster);
      sendAndWait(cluster, a1, prepare(ballot(round + 1), 2));
      // An accept for a forgotten slot is answered by its ballot, and is a promise like any other.
      sendAndWait(cluster, a1, accept(ballot(round), 0, null), accept(ballot(round + 3), 1, null));
      cluster.onCrash(a1, 'lose');
      powerFailure(cluster);
      sendAndWait(cluster, a1, prepare(ballot(round + 2)), forget(1), prepare(ballot(round + 3)));
    },
  },
  {
    id: 'D2',
    title: 'what all replicas have is forgotten, also by an acceptor that was away',
    points: 2,
    nodes: { a: 3, r: 3 },
    seeds: { test: 4, grade: 16 },
    lookAt: 'who knows what all replicas have?',
    run(cluster) {
      caseOf(cluster, MISSED_FORGETS)(cluster, cluster.ids.a1);
      expectForgotten(cluster);
    },
  },
  {
    id: 'D3',
    title: 'nothing is forgotten while a replica is away, and it catches up unasked',
    points: 2,
    nodes: { a: 3, r: 3 },
    seeds: SCRIPTED,
    lookAt: 'what does the leader know of a replica that is silent?',
    run(cluster) {
      const crashed = stableLeader(cluster);
      cluster.crash(crashed);
      const last = commitLargeCommands(cluster, stableLeader(cluster));
      cluster.run(1500);
      cluster.restart(crashed);
      expectApplied(cluster, last);
      expectForgotten(cluster);
    },
  },
  {
    id: 'D4',
    title: 'what acceptors forget is on the disk of every replica',
    points: 3,
    nodes: { a: 3, r: 3 },
    seeds: SCRIPTED,
    lookAt: 'what does a replica have: what it has applied, or what is durable?',
    run(cluster) {
      for (const role of ['follower', 'leader']) {
        const leader = stableLeader(cluster);
        const ledger = ledgerOf(cluster);
        const slow =
          role === 'leader' ? leader : cluster.draw.pick(without(ledger.replicas, leader));
        cluster.disk(slow, { fsyncMs: SLOWEST_FSYNC_MS });
        cluster.onCrash(slow, 'lose');
        const { length } = ledger.logOf(leader);
        proposeLarge(cluster, leader);
        // The second command comes while the first is being written.
        cluster.run(SLOWEST_FSYNC_MS / 2);
        propose(cluster, leader);
        cluster.runUntil(() => ledger.forgottenBelow > length + 1, 2 * PROGRESS_TIMEOUT_MS);
        cluster.run(50);
        crashAll(cluster, ledger.replicas);
        cluster.disk(slow, { fsyncMs: 1 });
        cluster.restart(slow);
        commit(cluster);
        restartAll(cluster);
        commit(cluster);
      }
      expectForgotten(cluster);
    },
  },
  {
    id: 'D5',
    title: 'a slot that is forgotten during a campaign is not taken for a gap',
    points: 1,
    nodes: { a: 3, r: 2 },
    seeds: SCRIPTED,
    lookAt: 'what can a candidate learn while it waits for promises?',
    run(cluster) {
      const leader = stableLeader(cluster);
      const ledger = ledgerOf(cluster);
      const rival = cluster.draw.pick(without(ledger.replicas, leader));
      const prepares = cluster.count('requests', 'prepare');
      dropRequests(cluster, rival, 'prepare');
      cluster.isolate(rival);
      cluster.runUntil(() => cluster.count('requests', 'prepare') > prepares, PROGRESS_TIMEOUT_MS);
      cluster.heal();
      // This command need not be applied, because a candidate may ignore a lower ballot.
      const { length } = ledger.logOf(leader);
      propose(cluster, leader);
      cluster.runUntil(() => ledger.forgottenBelow > length, PROGRESS_TIMEOUT_MS);
      cluster.run(100);
      cluster.crash(leader);
      stopDropping(cluster);
      commit(cluster);
      powerFailure(cluster);
      commitLargeCommands(cluster, stableLeader(cluster));
      expectForgotten(cluster);
    },
  },
  randomForgetting,
  {
    id: 'D7',
    title: 'a long log leaves nothing behind at the acceptors, and survives at each replica',
    points: 1,
    nodes: { a: 1, r: 2 },
    seeds: { test: 1, grade: 4 },
    lookAt: 'what does an acceptor keep for a slot that it has forgotten?',
    run(cluster) {
      const leader = stableLeader(cluster);
      for (const node of cluster.nodes) cluster.disk(node, { writeMs: 0, fsyncMs: 0 });
      proposeLarge(cluster, leader);
      commitMany(cluster, LONG_LOG_SLOTS);
      expectForgotten(cluster);
      expectLogSurvives(cluster, cluster.draw.pick(ledgerOf(cluster).replicas));
    },
  },
  {
    id: 'D8',
    title: 'an acceptor that forgets keeps its word through any mix of requests and crashes',
    points: 1,
    seeds: { test: 40, grade: 150 },
    lookAt: 'what does a forget change, besides the slots below it?',
    ...acceptorSwarm({ forgets: true }),
  },
  {
    id: 'D9',
    title:
      'in any cluster and after any mix of faults, acceptors are small, and each replica has the log',
    points: 1,
    seeds: { test: 35, grade: 105 },
    lookAt: 'who knew what about the disks of the replicas?',
    ...forgettingSwarm(SHORT_FAULTS),
  },
];
