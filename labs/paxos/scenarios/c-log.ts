/** Part C. Replicas fill a log of slots, under one leader at a time. */

import type { MessageFaultLimits, NodeId, Scenario } from 'faultlab';
import { pickBySeed } from '../../kit/cases.ts';
import { crashAll, powerFailure, restartAll } from '../../kit/faults.ts';
import { crashAtEachProposal, dropAcceptsOf } from '../checks/adversaries.ts';

import {
  awaitStableLeader,
  commit,
  expectApplied,
  expectCaughtUp,
  expectCommandsApplied,
  expectPipelining,
  propose,
} from '../checks/commands.ts';
import {
  BURST_LATENCY_MS,
  DISK_BYTES_MAX,
  MESSAGE_DELAY_MS_MAX,
  PROGRESS_TIMEOUT_MS,
} from '../checks/envelope.ts';
import { historyOf } from '../checks/history.ts';
import { expectLeader, expectOneLeader, followersOf, leaders } from '../checks/leaders.ts';
import { randomPlan, recover } from '../checks/plans.ts';
import { LONG_RUN_SEEDS } from '../checks/seeds.ts';
import { accept, ballot, prepare, sendAndWait } from '../checks/tester.ts';
import type { PaxosCluster, PaxosContract } from '../checks/types.ts';
import { drawAllowedValue, drawValue } from '../checks/workload.ts';

/**
 * Commands that are easily taken for a no-op, for a repetition, or for something other than text.
 */
const EDGE_CASE_COMMANDS = ['', 'null', '0', 'twice', 'twice', '__proto__', '{"é":\n"😀"}'];

/**
 * Lets a leader apply a command that no other replica gets from it. With most seeds it lives on for
 * a while, so the others can hear how long its log is.
 */
function applyOnlyAt(cluster: PaxosCluster, leader: NodeId): void {
  const command = drawValue(cluster);
  cluster.drop({
    from: leader,
    to: followersOf(cluster, leader),
    where: ({ body }) => (JSON.stringify(body) ?? '').includes(command),
    label: `messages in which ${leader} passes on ${command}`,
  });
  propose(cluster, leader, command);
  cluster.runUntil(() => historyOf(cluster).logOf(leader).includes(command), PROGRESS_TIMEOUT_MS);
  cluster.run(pickBySeed(cluster, [0, 250, 1500]));
}

/** Gives a leader two commands, and drops the accepts of the first for a time. */
function leaveGap(cluster: PaxosCluster, leader: NodeId, forMs: number): void {
  const blockedCommand = drawValue(cluster);
  dropAcceptsOf(cluster, blockedCommand, { forMs });
  propose(cluster, leader, blockedCommand);
  propose(cluster, leader);
  cluster.run(forMs);
}

const repeatLate = (cluster: PaxosCluster, from: NodeId, limits?: MessageFaultLimits) =>
  cluster.duplicate({ from, to: followersOf(cluster, from) }, MESSAGE_DELAY_MS_MAX, limits);

/** A new leader has an open slot when copies of its predecessor's last messages arrive. */
function replayOldLeaderMessages(cluster: PaxosCluster): void {
  const oldLeader = awaitStableLeader(cluster);
  const droppedCommand = drawValue(cluster);
  repeatLate(cluster, oldLeader);
  dropAcceptsOf(cluster, droppedCommand);
  cluster.run(300);
  cluster.crash(oldLeader);
  propose(cluster, expectLeader(cluster), droppedCommand);
  cluster.run(MESSAGE_DELAY_MS_MAX + 2000);
  for (const node of leaders(cluster)) propose(cluster, node);
  cluster.endMessageFaults();
}

/** Copies keep arriving for this long, so that a leader without acceptors steps down meanwhile. */
const REPLAY_MS = 2500;

/**
 * A new leader loses the acceptors while copies of its predecessor's messages arrive. If it takes
 * its round from these, it leads in the same ballot again, unaware of its last proposal.
 */
function replayDuringStepDown(cluster: PaxosCluster): void {
  const oldLeader = awaitStableLeader(cluster);
  repeatLate(cluster, oldLeader, { forMs: REPLAY_MS });
  cluster.run(REPLAY_MS);
  cluster.crash(oldLeader);

  cluster.run(MESSAGE_DELAY_MS_MAX - REPLAY_MS);
  for (const node of leaders(cluster)) {
    cluster.cut(node, historyOf(cluster).acceptors);
    propose(cluster, node);
  }
  cluster.run(REPLAY_MS + 100);
  cluster.heal();
}

export const randomLog: Scenario<PaxosContract> = {
  id: 'C9',
  title: 'through loss, crashes and several leaders, there is one log',
  points: 2,
  nodes: { a: 3, r: 3 },
  ...randomPlan({ durationMs: 5000, operations: ['propose'] }),
  run(cluster) {
    recover(cluster);
    commit(cluster);
    powerFailure(cluster);
    commit(cluster);
  },
};

export const log: readonly Scenario<PaxosContract>[] = [
  {
    id: 'C1',
    title: 'all replicas apply the commands of a leader, in the same slots',
    points: 2,
    nodes: { a: 3, r: 3 },
    hint: 'who tells the other replicas what is chosen?',
    run(cluster) {
      const leader = awaitStableLeader(cluster);
      for (let i = 0; i < 5; i++) expectApplied(cluster, propose(cluster, leader));
      for (const follower of followersOf(cluster, leader)) propose(cluster, follower);
      for (const command of [...EDGE_CASE_COMMANDS, drawValue(cluster, DISK_BYTES_MAX)])
        propose(cluster, leader, command);
      expectCommandsApplied(cluster);
    },
  },
  {
    id: 'C2',
    title: 'a leader stays, and needs only phase 2, for many slots at once',
    points: 3,
    nodes: { a: 3, r: 3 },
    seeds: LONG_RUN_SEEDS,
    hint: 'what does one phase 1 cover?',
    run(cluster) {
      awaitStableLeader(cluster);
      cluster.network({ minMs: BURST_LATENCY_MS, typicalMs: BURST_LATENCY_MS, tailChance: 0 });
      expectOneLeader(cluster, 2 * PROGRESS_TIMEOUT_MS, () => expectPipelining(cluster));
    },
  },
  {
    id: 'C3',
    title: 'a new leader completes open slots, and fills the gaps between them',
    points: 2,
    nodes: { a: 3, r: 2, t: 1 },
    hint: 'what does a new leader owe the slots before its first command?',
    run(cluster) {
      const { replicas } = historyOf(cluster);
      const { a1, a2, a3 } = cluster.ids;
      for (const node of replicas) cluster.deferBoot(node);
      const lastValue = drawAllowedValue(cluster);
      sendAndWait(
        cluster,
        a1,
        accept(ballot(1), 0, drawAllowedValue(cluster)),
        accept(ballot(1), 2, drawAllowedValue(cluster)),
      );
      sendAndWait(
        cluster,
        a2,
        accept(ballot(1), 3, drawAllowedValue(cluster)),
        accept(ballot(2), 2, drawAllowedValue(cluster)),
        // All acceptors promise the same ballot, so a replica with long timeouts is refused once.
        prepare(ballot(3)),
      );
      for (const node of [a1, a3])
        sendAndWait(cluster, node, accept(ballot(3), 3, null), accept(ballot(3), 5, lastValue));
      cluster.note('earlier leaders have left proposals in slots 0, 2, 3 and 5');
      cluster.crash(a3);
      restartAll(cluster, replicas);
      expectCaughtUp(cluster);
      commit(cluster);
    },
  },
  {
    id: 'C4',
    title: 'a slot that is chosen early waits for the one before it',
    points: 1,
    nodes: { a: 3, r: 3 },
    hint: 'in which order are slots chosen?',
    run(cluster) {
      const leader = awaitStableLeader(cluster);
      leaveGap(cluster, leader, 100);
      // A leader that steps down may lose both commands, unless the second is chosen.
      expectCommandsApplied(cluster);
      expectCaughtUp(cluster);
      // This gap lasts long enough to be passed on, saved and reported, and then the power fails.
      leaveGap(cluster, expectLeader(cluster), 2500);
      powerFailure(cluster);
      commit(cluster);
    },
  },
  {
    id: 'C5',
    title: 'any replica can take over, even the last one',
    points: 2,
    nodes: { a: 3, r: 3 },
    hint: 'whose majority does a leader need?',
    run(cluster) {
      for (let crashes = 0; crashes < 2; crashes++) {
        const leader = awaitStableLeader(cluster);
        applyOnlyAt(cluster, leader);
        cluster.isolate(leader);
        cluster.crash(leader);
        cluster.endMessageFaults();
        expectCaughtUp(cluster);
      }
      commit(cluster);
    },
  },
  {
    id: 'C6',
    title: 'a leader that is refused gives way, and its slot gets the chosen value',
    points: 2,
    nodes: { a: 3, r: 3 },
    seeds: LONG_RUN_SEEDS,
    hint: 'what does a refusal tell a leader?',
    run(cluster) {
      const leader = awaitStableLeader(cluster);
      const others = followersOf(cluster, leader);
      cluster.isolate(leader);
      propose(cluster, leader);
      commit(cluster, others);
      crashAll(cluster, others);
      cluster.heal();
      commit(cluster);
      // The next deposed leader has no command, and the other replicas stay.
      restartAll(cluster, others);
      const idleLeader = awaitStableLeader(cluster);
      cluster.pause(idleLeader);
      cluster.isolate(idleLeader);
      commit(cluster);
      cluster.heal();
      cluster.resume(idleLeader);
      cluster.run(PROGRESS_TIMEOUT_MS);
      expectOneLeader(cluster, 1000);
    },
  },
  {
    id: 'C7',
    title: 'a leader that restarts uses no ballot again',
    points: 1,
    nodes: { a: 3, r: 1, t: 1 },
    hint: 'what must a replica remember, even before part D?',
    run(cluster) {
      crashAtEachProposal(cluster, cluster.ids.r1);
      commit(cluster);
    },
  },
  {
    id: 'C8',
    title: 'a replica that leads again brings no old proposal into its new ballot',
    points: 1,
    nodes: { a: 3, r: 2 },
    seeds: LONG_RUN_SEEDS,
    hint: 'which ballot does a repeated accept carry?',
    run(cluster) {
      const leader = awaitStableLeader(cluster);
      const others = followersOf(cluster, leader);
      cluster.drop({ request: 'accept', from: leader });
      propose(cluster, leader);
      cluster.isolate(leader);
      commit(cluster, others);
      // The old leader learns of its successor and campaigns again, with its accept unanswered.
      cluster.heal();
      cluster.run(1000);
      crashAll(cluster, others);
      cluster.run(3000);
      cluster.endMessageFaults();
      commit(cluster);
      restartAll(cluster, others);
      cluster.runCase('a former leader’s messages arrive again', () =>
        replayOldLeaderMessages(cluster),
      );
      commit(cluster);
      restartAll(cluster);
      cluster.runCase('old messages arrive while the leader steps down', () =>
        replayDuringStepDown(cluster),
      );
      commit(cluster);
    },
  },
  randomLog,
];
