/** Part E. Reads that take no slot; `checks/reads.ts` checks each answer. */

import type { Scenario } from 'faultlab';
import { pickBySeed } from '../../kit/cases.ts';
import { crashAll, cutBetween, powerFailure } from '../../kit/faults.ts';
import { without } from '../../kit/nodes.ts';
import { slowDownMessages } from '../checks/adversaries.ts';
import { awaitStableLeader, commit, propose, proposeBurst } from '../checks/commands.ts';
import { expectNoWrites } from '../checks/disks.ts';
import { historyOf } from '../checks/history.ts';
import { expectLeader, leaderBallotOf, leaders, runningReplicas } from '../checks/leaders.ts';
import { randomPlan, recover } from '../checks/plans.ts';
import {
  readAcrossTwoLeaderships,
  readDuringStuckTakeover,
  runUntilTimersSlowed,
} from '../checks/read-races.ts';
import {
  expectLeaderRead,
  expectNullFromFollower,
  expectReadResult,
  expectReadsAnswered,
  read,
} from '../checks/reads.ts';
import { SCRIPTED_SEEDS } from '../checks/seeds.ts';
import { readSwarm, SHORT_FAULTS } from '../checks/swarms.ts';
import type { PaxosContract } from '../checks/types.ts';
import { dropRequests, PROGRESS_TIMEOUT_MS, stopDropping } from '../checks/workload.ts';

/** Commands this far apart keep several slots open at all times, when messages are slow. */
const COMMAND_INTERVAL_MS = 25;

export const randomReads: Scenario<PaxosContract> = {
  id: 'E6',
  title: 'through all faults, no read goes back',
  points: 2,
  nodes: { a: 3, r: 3 },
  ...randomPlan({ durationMs: 5000, operations: ['propose', 'read'] }),
  hint: 'what was confirmed after this read was called?',
  run(cluster) {
    recover(cluster);
    commit(cluster);
    powerFailure(cluster);
    expectReadResult(cluster, read(cluster, awaitStableLeader(cluster)), 'a number');
  },
};

export const reads: readonly Scenario<PaxosContract>[] = [
  {
    id: 'E1',
    title: 'a leader answers reads, and nobody writes for them',
    points: 3,
    nodes: { a: 3, r: 3 },
    seeds: SCRIPTED_SEEDS,
    hint: 'what does a leader have to find out for a read?',
    run(cluster) {
      // While a replica is away, acceptors forget nothing.
      if (pickBySeed(cluster, [false, true])) cluster.deferBoot(cluster.ids.r3);
      // This leader has had no command, and has inherited no slot.
      expectLeaderRead(cluster, expectLeader(cluster));
      const leader = awaitStableLeader(cluster);
      cluster.run(PROGRESS_TIMEOUT_MS);
      expectNoWrites(cluster, {
        periodText: 'a pause in commands and reads',
        workload: () => cluster.run(PROGRESS_TIMEOUT_MS),
      });
      expectNoWrites(cluster, {
        periodText: `10 reads of ${leader}`,
        workload() {
          for (let i = 0; i < 10; i++) expectReadResult(cluster, read(cluster, leader), 'a number');
          cluster.run(100);
        },
      });
      for (const follower of without(runningReplicas(cluster), leader))
        expectNullFromFollower(cluster, follower);
    },
  },
  {
    id: 'E2',
    title: 'a leader that was replaced unawares gives no old answer',
    points: 2,
    nodes: { a: 3, r: 3 },
    sizes: [
      { a: 3, r: 3 },
      { a: 4, r: 2 },
      { a: 5, r: 2 },
    ],
    seeds: { test: 6, grade: 18 },
    hint: 'how does a leader know, without a clock, that it still leads?',
    run(cluster) {
      const leader = awaitStableLeader(cluster);
      expectReadResult(cluster, read(cluster, leader), 'a number');
      // The leader is paused, so that it sets no timer that the slow clock would stretch.
      cluster.pause(leader);
      cluster.clockRate(leader, 0.01);
      // The successor gets a bare majority, and the other acceptors keep accepting the old ballot.
      const { acceptors, majority } = historyOf(cluster);
      const minority = [leader, ...acceptors.slice(majority)];
      cluster.partition(minority, without(cluster.nodes, ...minority));
      commit(cluster, without(historyOf(cluster).replicas, leader));
      cluster.clockRate(leader, 1);
      cluster.resume(leader);
      const pendingRead = read(cluster, leader);
      cluster.run(2000);
      cluster.heal();
      // Only the acceptors can now tell the leader that it was deposed.
      crashAll(cluster, without(historyOf(cluster).replicas, leader));
      expectReadResult(cluster, pendingRead, 'anything');
    },
  },
  {
    id: 'E3',
    title: 'a new leader answers only when it has what the old one had applied',
    points: 2,
    nodes: { a: 3, r: 2 },
    seeds: SCRIPTED_SEEDS,
    hint: 'which slots may be chosen although the new leader has not applied them?',
    run(cluster) {
      const firstLeader = awaitStableLeader(cluster);
      cutBetween(cluster, [firstLeader], without(historyOf(cluster).replicas, firstLeader));
      const commands = proposeBurst(cluster, firstLeader, 3);
      const slowestCommand = commands[pickBySeed(cluster, [0, 1, 2])];
      cluster.run(80);
      cluster.crash(firstLeader);
      cluster.filter((message) =>
        message.method !== 'accept' ? 1 : message.args?.value === slowestCommand ? 40 : 10,
      );
      cluster.note(
        `from now on, an accept takes longer than a prepare, most of all that of ${slowestCommand}`,
      );
      const secondLeader = expectLeader(cluster);
      expectReadResult(cluster, read(cluster, secondLeader), 'a number');

      // The same replica is replaced, and becomes a new leader again.
      const ballot = leaderBallotOf(cluster, secondLeader);
      cluster.pause(secondLeader);
      cluster.restart(firstLeader);
      commit(cluster);
      cluster.crash(firstLeader);
      cluster.resume(secondLeader);
      expectReadResult(cluster, read(cluster, secondLeader), 'anything');
      cluster.runUntil(() => leaderBallotOf(cluster, secondLeader) !== ballot, PROGRESS_TIMEOUT_MS);
      expectLeaderRead(cluster, expectLeader(cluster));
      cluster.heal();
      cluster.restart(firstLeader);
      readDuringStuckTakeover(cluster);
    },
  },
  {
    id: 'E4',
    title: 'a read is not confirmed by replies that left before it',
    points: 2,
    nodes: { a: 3, r: 2 },
    seeds: { test: 4, grade: 16 },
    hint: 'may a read share a confirmation that is under way, or trust one that is over?',
    run(cluster) {
      const leader = awaitStableLeader(cluster);
      expectReadResult(cluster, read(cluster, leader), 'a number');
      // The leader's clock is slowed, so that none of its calls times out.
      cluster.clockRate(leader, 0.01);
      if (pickBySeed(cluster, [false, true])) runUntilTimersSlowed(cluster, leader);
      const untilMs = cluster.nowMs + 50;
      cluster.filter(({ from, to }) => {
        if (from !== leader && to !== leader) return undefined;
        if (cluster.nowMs > untilMs) return 'drop';
        return to === leader ? PROGRESS_TIMEOUT_MS : 1;
      });
      cluster.note(`${leader} gets a read; the replies take 5 s, and its later messages are lost`);
      read(cluster, leader);
      commit(cluster, without(historyOf(cluster).replicas, leader));
      read(cluster, leader);
      cluster.run(PROGRESS_TIMEOUT_MS);
    },
  },
  {
    id: 'E5',
    title: 'a read that waits for open slots ends when its leader is deposed',
    points: 2,
    nodes: { a: 3, r: 2 },
    seeds: SCRIPTED_SEEDS,
    hint: 'who ends the wait of a read?',
    run(cluster) {
      const leader = awaitStableLeader(cluster);
      expectReadResult(cluster, read(cluster, leader), 'a number');
      dropRequests(cluster, leader, 'accept');
      // The leader opens more slots than its successor will fill.
      proposeBurst(cluster, leader, 5);
      const pendingRead = read(cluster, leader);
      cluster.run(100);
      cluster.isolate(leader);
      commit(cluster, without(historyOf(cluster).replicas, leader));
      cluster.heal();
      stopDropping(cluster);
      expectReadResult(cluster, pendingRead, 'anything');
      readAcrossTwoLeaderships(cluster);
    },
  },
  randomReads,
  {
    id: 'E7',
    title: 'reads end although messages are lost, an acceptor is down, and commands keep coming',
    points: 1,
    nodes: { a: 3, r: 2 },
    seeds: SCRIPTED_SEEDS,
    hint: 'what does a read wait for, and can that fail, or move away?',
    run(cluster) {
      const firstLeader = awaitStableLeader(cluster);
      cluster.crash(cluster.ids.a1);
      cluster.cut(firstLeader, historyOf(cluster).acceptors);
      for (let i = 0; i < 3; i++) {
        read(cluster, firstLeader);
        cluster.run(30);
      }
      cluster.heal();
      expectReadsAnswered(cluster);
      const leader = awaitStableLeader(cluster);
      slowDownMessages(cluster);
      let isUnderLoad = true;
      const generateLoad = () => {
        for (const node of leaders(cluster)) {
          propose(cluster, node);
          read(cluster, node);
        }
        if (isUnderLoad) cluster.after(COMMAND_INTERVAL_MS, generateLoad);
      };
      generateLoad();
      cluster.run(1500);
      expectLeaderRead(cluster, leader);
      isUnderLoad = false;
      expectReadsAnswered(cluster);
    },
  },
  {
    id: 'E8',
    title: 'in any cluster and under any mix of faults, reads are fresh, and end',
    points: 1,
    seeds: { test: 42, grade: 126 },
    hint: 'what happened to the replica between the call of read and its answer?',
    ...readSwarm(SHORT_FAULTS),
  },
];
