/** Part C, continued. Changes of leader, and a log at the limits of the contract. */

import type { NodeId, Scenario } from 'faultlab';
import { pickBySeed, seedsFor } from '../../kit/cases.ts';
import { crashAll, cutBetween, restartAll } from '../../kit/faults.ts';
import {
  blockQuorum,
  dropAcceptsOf,
  OUTAGE_MS,
  preemptEachBallot,
  slowDownMessages,
} from '../checks/adversaries.ts';
import {
  awaitStableLeader,
  commit,
  commitMany,
  expectCaughtUp,
  expectCommandsApplied,
  propose,
  repeat,
} from '../checks/commands.ts';
import { BACKLOG_MAX, LONGEST_FAULT_MS, PROGRESS_TIMEOUT_MS } from '../checks/envelope.ts';
import { historyOf } from '../checks/history.ts';
import { awaitLeader, expectLeader, expectTakeover, followersOf } from '../checks/leaders.ts';
import { LONG_RUN_SEEDS } from '../checks/seeds.ts';
import { logSwarm, SHORT_FAULTS } from '../checks/swarms.ts';
import { accept, ballot, prepare, sendAndWait } from '../checks/tester.ts';
import type { PaxosCluster, PaxosContract } from '../checks/types.ts';
import { drawAllowedValue, drawValue } from '../checks/workload.ts';

/**
 * Preloads one slot for each combination in which each of three acceptors holds either no proposal
 * or one in one of three ballots. The values include no-ops and empty commands.
 */
function preloadAllProposalCombinations(cluster: PaxosCluster, acceptors: readonly NodeId[]): void {
  const ballots = [ballot(9), ballot(10, 't0'), ballot(10)];
  const optionCount = ballots.length + 1;
  const slots = Array.from({ length: optionCount ** acceptors.length }, (_, slot) => slot);
  for (const [rank, proposalBallot] of ballots.entries())
    for (const slot of cluster.rng.shuffle(slots)) {
      const length = cluster.rng.pick([null, 0, undefined, undefined]);
      const value = length === null ? null : drawAllowedValue(cluster, length);
      for (const [position, node] of acceptors.entries())
        if (Math.floor(slot / optionCount ** position) % optionCount === rank)
          sendAndWait(cluster, node, accept(proposalBallot, slot, value));
    }
  cluster.note(`earlier leaders have left proposals in most of ${slots.length} slots`);
}

/**
 * Lets the first campaign of r1 get its majority only after r2 has led, and r1 has begun another
 * campaign. The promises of the first say nothing about what r2 got chosen.
 */
function completeOldCampaign(cluster: PaxosCluster): void {
  const { r1, r2, a1, a3 } = cluster.ids;
  const rounds = new Set<number>();
  let reachableAcceptor = a1;
  cluster.deferBoot(r2);
  cluster.drop({ from: r2, to: a3 });
  cluster.drop({
    request: 'prepare',
    from: r1,
    to: historyOf(cluster).acceptors,
    where({ to, args }) {
      const [firstRound] = rounds.add(args.ballot.round);
      return args.ballot.round !== firstRound || to !== reachableAcceptor;
    },
    label: `prepares of ${r1}, except those of its first ballot to ${a1},`,
  });
  cluster.runUntil(() => rounds.size > 0, PROGRESS_TIMEOUT_MS);
  cluster.restart(r2);
  if (awaitLeader(cluster, [r2])) propose(cluster, r2);
  cluster.run(500);
  cluster.crash(r2);
  const campaignCount = rounds.size;
  cluster.runUntil(() => rounds.size > campaignCount, PROGRESS_TIMEOUT_MS);
  reachableAcceptor = a3;
  cluster.note(`the first ballot of ${r1} now reaches ${a3}`);
  cluster.run(1500);
  cluster.endMessageFaults();
}

/** No replica restarts, so a back-off that grows with each campaign is not reset by a crash. */
function replaceLeaderRepeatedly(cluster: PaxosCluster): void {
  for (let i = 0; i < 24; i++) {
    const leader = awaitStableLeader(cluster);
    cluster.isolate(leader);
    commit(cluster, followersOf(cluster, leader));
    cluster.heal();
  }
}

/** The leader keeps no acceptor or a minority, and is busy, idle, or only just elected. */
const QUORUM_LOSSES = [
  ...[0, 1].flatMap((reachableAcceptorCount) =>
    [true, false].map((hasCommand) => ({ reachableAcceptorCount, hasCommand, isNew: false })),
  ),
  ...[0, 1].map((reachableAcceptorCount) => ({
    reachableAcceptorCount,
    hasCommand: false,
    isNew: true,
  })),
];

/** What becomes of the leader before a replica that is far behind comes back. */
const LEADER_FAULTS = ['stays', 'crashes', 'restarts'] as const;

export const takeovers: readonly Scenario<PaxosContract>[] = [
  {
    id: 'C10',
    title: 'an idle leader that was replaced unawares learns what was chosen',
    points: 1,
    nodes: { a: 3, r: 2 },
    hint: 'if no command comes and no other replica is left, who can tell a leader of its successor?',
    run(cluster) {
      const leader = pickBySeed(cluster, [awaitStableLeader, expectLeader])(cluster);
      const others = followersOf(cluster, leader);
      cluster.pause(leader);
      cluster.isolate(leader);
      commit(cluster, others);
      crashAll(cluster, others);
      cluster.run(200);
      cluster.heal();
      cluster.resume(leader);
      expectCaughtUp(cluster);
    },
  },
  {
    id: 'C11',
    title: 'a leader that has lost the acceptors lets another replica take over',
    points: 1,
    nodes: { a: 3, r: 3 },
    seeds: seedsFor(QUORUM_LOSSES),
    hint: 'what does a heartbeat tell a follower about the acceptors?',
    run(cluster) {
      const { reachableAcceptorCount, hasCommand, isNew } = pickBySeed(cluster, QUORUM_LOSSES);
      const leader = isNew ? expectLeader(cluster) : awaitStableLeader(cluster);
      const connected = followersOf(cluster, leader);
      const { acceptors } = historyOf(cluster);
      cutBetween(cluster, [leader], acceptors.slice(reachableAcceptorCount));
      cutBetween(cluster, connected, acceptors.slice(0, reachableAcceptorCount));
      if (hasCommand) cluster.note(`${leader} keeps getting commands`);
      const stopLoad = repeat(cluster, 100, () => hasCommand && propose(cluster, leader));
      expectTakeover(cluster, { connected, withoutQuorum: [leader] });
      stopLoad();
      commit(cluster, connected);
      cluster.heal();
      expectCaughtUp(cluster);
    },
  },
  {
    id: 'C12',
    title: 'a log needs more than half of the acceptors, in both phases, and no more',
    points: 1,
    nodes: { a: 4, r: 2 },
    sizes: [
      { a: 4, r: 2 },
      { a: 5, r: 1 },
      { a: 3, r: 5 },
      { a: 2, r: 1 },
      { a: 1, r: 2 },
    ],
    seeds: { test: 5, grade: 15 },
    hint: 'what does a replica count, and of how many?',
    run(cluster) {
      const { r1 } = cluster.ids;
      for (const node of followersOf(cluster, r1)) cluster.deferBoot(node);
      blockQuorum(cluster, r1);
      commit(cluster);
      restartAll(cluster, historyOf(cluster).replicas);
      commit(cluster);
    },
  },
  {
    id: 'C13',
    title: 'no replica gives up, however long a fault lasts',
    points: 1,
    nodes: { a: 3, r: 2 },
    seeds: { test: 1, grade: 8 },
    hint: 'which retry has a limit, and which wait has none?',
    run(cluster) {
      const { acceptors } = historyOf(cluster);
      const droppedCommand = drawValue(cluster);
      const firstLeader = awaitStableLeader(cluster);
      dropAcceptsOf(cluster, droppedCommand, { forMs: LONGEST_FAULT_MS });
      propose(cluster, firstLeader, droppedCommand);
      cluster.run(LONGEST_FAULT_MS);
      expectCommandsApplied(cluster);
      const leader = commit(cluster);
      crashAll(cluster, [...acceptors, leader]);
      cluster.run(OUTAGE_MS);
      restartAll(cluster, acceptors);
      commit(cluster);
      cluster.restart(leader);
      cluster.runCase('the leader is replaced again and again', () =>
        replaceLeaderRepeatedly(cluster),
      );
    },
  },
  {
    id: 'C14',
    title: 'a new leader takes the highest report for each slot, in any order of replies',
    points: 1,
    nodes: { a: 5, r: 1, t: 1 },
    seeds: LONG_RUN_SEEDS,
    hint: 'which report counts for a slot, and which slot does the first command get?',
    run(cluster) {
      const { r1, a1, a2, a3, a4, a5 } = cluster.ids;
      for (const node of [r1, a4, a5]) cluster.deferBoot(node);
      preloadAllProposalCombinations(cluster, [a1, a2, a3]);
      const highBallot = ballot(cluster.rng.int(50_000, 90_000));
      for (const node of [a1, a2, a3]) {
        sendAndWait(cluster, node, prepare(highBallot));
        // An acceptor that writes for one request at a time must keep up with all the slots.
        cluster.disk(node, { writeMs: 0, fsyncMs: 0 });
      }
      cluster.note(`${a1},${a2},${a3} have promised round ${highBallot.round}`);
      cluster.restart(r1);
      commit(cluster);
    },
  },
  {
    id: 'C15',
    title: 'a replica counts an ok only for the ballot and the phase that asked for it',
    points: 1,
    nodes: { a: 3, r: 2, t: 1 },
    seeds: LONG_RUN_SEEDS,
    hint: 'which counts outlive a campaign?',
    run(cluster) {
      completeOldCampaign(cluster);
      preemptEachBallot(cluster, cluster.ids.r1);
      commit(cluster);
    },
  },
  {
    id: 'C16',
    title: 'a replica that has missed little or much catches up, as follower or as leader',
    points: 1,
    nodes: { a: 3, r: 2 },
    seeds: seedsFor(LEADER_FAULTS),
    hint: 'how does a leader know what a replica lacks, also after that replica has restarted?',
    run(cluster) {
      const leader = awaitStableLeader(cluster);
      const follower = cluster.rng.pick(followersOf(cluster, leader));
      cutBetween(cluster, [leader], [follower]);
      propose(cluster, leader);
      cluster.run(40);
      cluster.heal();
      expectCaughtUp(cluster);

      cluster.disk(follower, { fsyncMs: 200 });
      cluster.setCrashMode(follower, 'lose');
      commit(cluster);
      cluster.run(300);
      cluster.crash(follower);
      for (const node of cluster.nodes) cluster.disk(node, { writeMs: 0, fsyncMs: 0 });
      const lastLeader = commitMany(cluster, BACKLOG_MAX);
      const leaderFault = pickBySeed(cluster, LEADER_FAULTS);
      if (leaderFault === 'stays') cluster.run(LONGEST_FAULT_MS);
      else cluster.crash(lastLeader);
      if (leaderFault === 'restarts') {
        // It leads again with the whole log, and does not know how much the follower has.
        cluster.restart(lastLeader);
        expectCaughtUp(cluster);
      }
      cluster.restart(follower);
      expectCaughtUp(cluster);
    },
  },
  {
    id: 'C17',
    title: 'a log goes on when replies take almost 100 ms, and when one acceptor refuses',
    points: 1,
    nodes: { a: 3, r: 2, t: 1 },
    hint: 'how long does a call wait, and what if neither oks nor refusals can make a majority?',
    run(cluster) {
      const { a1, a2 } = cluster.ids;
      const leader = awaitStableLeader(cluster);
      slowDownMessages(cluster);
      commit(cluster);
      crashAll(cluster, [leader, a1]);
      commit(cluster);
      const highBallot = ballot(cluster.rng.int(50_000, 90_000));
      sendAndWait(cluster, a2, prepare(highBallot));
      cluster.note(`${a2} alone has promised round ${highBallot.round}`);
      commit(cluster);
    },
  },
  {
    id: 'C18',
    title: 'in any cluster and under any mix of faults, the log grows whenever it can',
    points: 1,
    seeds: { test: 56, grade: 112 },
    ...logSwarm(SHORT_FAULTS),
  },
];
