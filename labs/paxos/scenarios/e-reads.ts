/** Part E. Reads that take no slot; `checks/reads.ts` checks each answer. */

import type { Scenario } from 'faultlab';
import { pickBySeed } from '../../kit/cases.ts';
import { crashAll, cutBetween, powerFailure } from '../../kit/faults.ts';
import { without } from '../../kit/nodes.ts';
import { slowDownMessages } from '../checks/adversaries.ts';
import { awaitStableLeader, commit, propose, proposeBurst, repeat } from '../checks/commands.ts';
import { expectNoWrites } from '../checks/disks.ts';
import { PROGRESS_TIMEOUT_MS } from '../checks/envelope.ts';
import { historyOf } from '../checks/history.ts';
import { expectLeader, followersOf, leaderBallotOf, leaders } from '../checks/leaders.ts';
import { randomPlan, recover } from '../checks/plans.ts';
import {
  readAcrossTwoLeaderships,
  readDuringStuckTakeover,
  runUntilTimersSlowed,
} from '../checks/read-races.ts';
import {
  expectAnswer,
  expectLeaderRead,
  expectReadsAnswered,
  expectReadsWithoutWrites,
  read,
} from '../checks/reads.ts';
import { LONG_RUN_SEEDS } from '../checks/seeds.ts';
import { readSwarm, SHORT_FAULTS } from '../checks/swarms.ts';
import type { PaxosContract } from '../checks/types.ts';

/** Commands this far apart keep several slots open at all times, when messages are slow. */
const COMMAND_INTERVAL_MS = 25;

export const randomReads: Scenario<PaxosContract> = {
  id: 'E6',
  title: 'through all faults, no read goes back',
  points: 2,
  nodes: { a: 3, r: 3 },
  ...randomPlan({ durationMs: 5000, operations: ['propose', 'read'] }),
  run(cluster) {
    recover(cluster);
    commit(cluster);
    powerFailure(cluster);
    expectLeaderRead(cluster, awaitStableLeader(cluster));
  },
};

export const reads: readonly Scenario<PaxosContract>[] = [
  {
    id: 'E1',
    title: 'a leader answers reads, and nobody writes for them',
    points: 3,
    nodes: { a: 3, r: 3 },
    seeds: LONG_RUN_SEEDS,
    hint: 'what does a leader have to find out for a read?',
    run(cluster) {
      // While a replica is away, acceptors forget nothing.
      if (pickBySeed(cluster, [false, true])) cluster.deferBoot(cluster.ids.r3);
      // This leader has had no command, and has inherited no slot.
      expectLeaderRead(cluster, expectLeader(cluster));
      awaitStableLeader(cluster);
      cluster.run(PROGRESS_TIMEOUT_MS);
      expectNoWrites(cluster, 'a pause in commands and reads', () =>
        cluster.run(PROGRESS_TIMEOUT_MS),
      );
      expectReadsWithoutWrites(cluster, 10);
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
      expectLeaderRead(cluster, leader);
      // The leader is paused, so that it sets no timer that the slow clock would stretch.
      cluster.pause(leader);
      cluster.clockRate(leader, 0.01);
      // The successor gets a bare majority, and the other acceptors keep accepting the old ballot.
      const { acceptors, majority } = historyOf(cluster);
      const minority = [leader, ...acceptors.slice(majority)];
      cluster.partition(minority, without(cluster.nodes, ...minority));
      commit(cluster, followersOf(cluster, leader));
      cluster.clockRate(leader, 1);
      cluster.resume(leader);
      const pendingRead = read(cluster, leader);
      cluster.run(2000);
      cluster.heal();
      // Only the acceptors can now tell the leader that it was deposed.
      crashAll(cluster, followersOf(cluster, leader));
      expectAnswer(cluster, pendingRead);
    },
  },
  {
    id: 'E3',
    title: 'a new leader answers only when it has what the old one had applied',
    points: 2,
    nodes: { a: 3, r: 2 },
    seeds: LONG_RUN_SEEDS,
    hint: 'which slots may be chosen although the new leader has not applied them?',
    run(cluster) {
      const firstLeader = awaitStableLeader(cluster);
      cutBetween(cluster, [firstLeader], followersOf(cluster, firstLeader));
      const commands = proposeBurst(cluster, firstLeader, 3);
      const slowestCommand = commands[pickBySeed(cluster, [0, 1, 2])];
      cluster.run(80);
      cluster.crash(firstLeader);
      cluster.delay({}, 1);
      cluster.delay({ method: 'accept' }, 10);
      cluster.delay(
        {
          method: 'accept',
          where: ({ args }) => args?.value === slowestCommand,
          label: `accepts of ${slowestCommand}`,
        },
        40,
      );
      const secondLeader = expectLeader(cluster);
      expectLeaderRead(cluster, secondLeader);

      // The same replica is replaced, and becomes a new leader again.
      const ballot = leaderBallotOf(cluster, secondLeader);
      cluster.pause(secondLeader);
      cluster.restart(firstLeader);
      commit(cluster);
      cluster.crash(firstLeader);
      cluster.resume(secondLeader);
      expectAnswer(cluster, read(cluster, secondLeader));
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
    hint: 'may a read share a confirmation that is under way, or trust one that is over?',
    run(cluster) {
      const leader = awaitStableLeader(cluster);
      expectLeaderRead(cluster, leader);
      // The leader's clock is slowed, so that none of its calls times out.
      cluster.clockRate(leader, 0.01);
      if (pickBySeed(cluster, [false, true])) runUntilTimersSlowed(cluster, leader);
      cluster.delay({ from: leader }, 1);
      cluster.delay({ to: leader }, PROGRESS_TIMEOUT_MS);
      cluster.after(50, () => {
        cluster.drop({ from: leader });
        cluster.drop({ to: leader });
      });
      read(cluster, leader);
      commit(cluster, followersOf(cluster, leader));
      read(cluster, leader);
      cluster.run(PROGRESS_TIMEOUT_MS);
    },
  },
  {
    id: 'E5',
    title: 'a read that waits for open slots ends when its leader is deposed',
    points: 2,
    nodes: { a: 3, r: 2 },
    hint: 'who ends the wait of a read?',
    run(cluster) {
      const leader = awaitStableLeader(cluster);
      expectLeaderRead(cluster, leader);
      cluster.drop({ request: 'accept', from: leader });
      // The leader opens more slots than its successor will fill.
      proposeBurst(cluster, leader, 5);
      const pendingRead = read(cluster, leader);
      cluster.run(100);
      cluster.isolate(leader);
      commit(cluster, followersOf(cluster, leader));
      cluster.heal();
      cluster.endMessageFaults();
      expectAnswer(cluster, pendingRead);
      readAcrossTwoLeaderships(cluster);
    },
  },
  randomReads,
  {
    id: 'E7',
    title: 'reads end although messages are lost, an acceptor is down, and commands keep coming',
    points: 1,
    nodes: { a: 3, r: 2 },
    seeds: LONG_RUN_SEEDS,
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
      const stopLoad = repeat(cluster, COMMAND_INTERVAL_MS, () => {
        for (const node of leaders(cluster)) {
          propose(cluster, node);
          read(cluster, node);
        }
      });
      cluster.run(1500);
      expectLeaderRead(cluster, leader);
      stopLoad();
      expectReadsAnswered(cluster);
    },
  },
  {
    id: 'E8',
    title: 'in any cluster and under any mix of faults, reads are fresh, and end',
    points: 1,
    seeds: { test: 42, grade: 84 },
    ...readSwarm(SHORT_FAULTS),
  },
];
