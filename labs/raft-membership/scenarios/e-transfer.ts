/** Part E: the transfer of leadership (§3.10). */

import type { Scenario } from 'faultlab';
import { pickBySeed, seedsFor } from '../../kit/cases.ts';
import { without } from '../../kit/nodes.ts';
import { MESSAGE_DELAY_MAX_MS } from '../checks/envelope.ts';
import {
  interruptionCases,
  JOINT_CHANGE_KINDS,
  SERVER_COUNT,
  SINGLE_CHANGE_KINDS,
} from '../checks/interruptions/cases.ts';
import { forceContestedElection } from '../checks/interruptions/faults.ts';
import { runInterruptedChange } from '../checks/interruptions/run.ts';
import { PROGRESS_WITHIN_MS } from '../checks/limits.ts';
import { operatorOf } from '../checks/operator.ts';
import { expectLeaderRetained, expectTransfer } from '../checks/stability.ts';
import {
  addSparesAsLearners,
  drawFollower,
  entriesTo,
  prolongOutage,
  usesPreVote,
  votersOnly,
} from '../checks/steps.ts';
import { membershipSwarm, SWARM_SEEDS } from '../checks/swarm.ts';
import type { RaftCluster, RaftContract } from '../checks/types.ts';

const TARGET_STATES = ['up to date', 'behind', 'under load', 'behind a snapshot'] as const;
/** With the extra entries from `commitMany`, this stays just under the contract's limit of 100. */
const MISSED_COMMANDS = 95;
const TRANSFER_FAULTS = [
  'target is down',
  'target is down and behind',
  'timeoutNow is lost',
] as const;
const FAILED_TRANSFERS = [
  ...TRANSFER_FAULTS,
  ...TRANSFER_FAULTS,
  ...interruptionCases(
    [...SINGLE_CHANGE_KINDS, ...JOINT_CHANGE_KINDS.filter(({ voters }) => voters < 4)],
    1,
  ),
  ...Array<'twice in a term'>(3).fill('twice in a term'),
];
const ALL_FEATURES = { hasJointConsensus: true, hasSnapshots: true, hasTransfers: true };
/** The transfer targets in order, as indices of the initial voters. The first leader is 0. */
const TRANSFER_SEQUENCES = [[1, 2], [1, 0], [1], [1, 0, 1], [1, 2, 0]];
/** How long the grader watches whether an aborted transfer resumes. */
const RESUME_WINDOW_MS = 500;

/** The target has all committed entries, and a timeoutNow would overtake the one that it lacks. */
function transferWithEntryInFlight(cluster: RaftCluster, delayMs = 40): void {
  const operator = operatorOf(cluster);
  const leader = operator.commit();
  const to = drawFollower(cluster, leader);
  // The leader has to hear first that the target is up to date.
  cluster.run(50);
  cluster.delay({ reply: true, from: without(cluster.nodes, to), to: leader }, delayMs);
  cluster.delay(entriesTo(to), delayMs);
  operator.propose(leader);

  expectTransfer(cluster, leader, to);
  cluster.endMessageFaults();
}

/** The target is up to date, and is writing a snapshot when timeoutNow arrives. */
function transferDuringSnapshot(cluster: RaftCluster): void {
  const operator = operatorOf(cluster);
  const leader = operator.commit();
  const to = drawFollower(cluster, leader);
  cluster.run(200); // lets the target apply the entry
  cluster.disk(to, { fsyncMs: 20 });
  let isSnapshotScheduled = false;
  cluster.onSend(({ method }) => {
    if (isSnapshotScheduled || method !== 'timeoutNow') return;
    isSnapshotScheduled = true;
    cluster.after(0, () => operator.snapshot(to));
  });
  expectTransfer(cluster, leader, to);
}

/** An aborted transfer must not resume when its target becomes reachable again. */
function forceTransferAbort(cluster: RaftCluster, fault: (typeof TRANSFER_FAULTS)[number]): void {
  const operator = operatorOf(cluster);
  const firstLeader = operator.commit();
  const to = drawFollower(cluster, firstLeader);
  if (fault === 'timeoutNow is lost') cluster.drop({ method: 'timeoutNow' });
  else cluster.crash(to);
  operator.requestTransfer(
    fault === 'target is down and behind' ? operator.commit() : firstLeader,
    to,
  );
  operator.commit();
  cluster.run(PROGRESS_WITHIN_MS);
  cluster.endMessageFaults();
  cluster.restart(to);
  const countBefore = cluster.count('requests', 'timeoutNow');
  const hasResumed = () => cluster.count('requests', 'timeoutNow') > countBefore;
  // Without pre-vote, the target may begin a term by itself before it hears the leader.
  if (usesPreVote(cluster) || cluster.runUntil(hasResumed, RESUME_WINDOW_MS))
    expectLeaderRetained(cluster, operator.awaitLeader(), RESUME_WINDOW_MS);
  operator.commit();
}

/** Each transfer in a term needs its own timeout, which must fire even if no command arrives. */
function abortTransferTwice(cluster: RaftCluster): void {
  const operator = operatorOf(cluster);
  const leader = operator.commit();
  const to = drawFollower(cluster, leader);
  cluster.crash(to);
  cluster.note(`the leader is asked to hand over to ${to}, and gets no command`);
  operator.requestTransfer(leader, to);
  operator.finishChange({ voters: operator.initialVoters, learners: operator.spares.slice(0, 1) });
  operator.requestTransfer(operator.commit(), to);
  cluster.note(`the leader is asked again to hand over to ${to}`);
  operator.commit();
  cluster.run(PROGRESS_WITHIN_MS);
  cluster.restart(to);
  cluster.note('two transfers have been given up, and a third follows');
  // This transfer outlasts a typical heartbeat interval, so a stale deadline would abort it.
  cluster.runCase('an entry is on its way to the target', () =>
    transferWithEntryInFlight(cluster, 60),
  );
}

/** No command follows the change, so its entry is the last that is committed. */
function transferAfterChange(cluster: RaftCluster): void {
  const operator = operatorOf(cluster);
  operator.finishChange({ voters: operator.initialVoters, learners: operator.spares.slice(0, 1) });
  cluster.run(200);
  const firstLeader = operator.awaitStable();
  expectTransfer(cluster, firstLeader, drawFollower(cluster, firstLeader));
  expectTransfer(cluster, operator.commit(), firstLeader);
  expectLeaderRetained(cluster, firstLeader);
}

/**
 * A leader may accept a transfer during a change. If that transfer fails, the change still ends.
 */
function transferDuringChange(cluster: RaftCluster): void {
  const operator = operatorOf(cluster);
  const to = drawFollower(cluster, addSparesAsLearners(cluster));
  cluster.crash(to);
  const isLeaving = pickBySeed(cluster, [false, true]);
  const leader = operator.beginChange((currentLeader) =>
    votersOnly(isLeaving ? without(cluster.nodes, currentLeader) : cluster.nodes),
  );
  operator.requestTransfer(leader, to);
  operator.awaitStable();
  operator.commit();
}

/**
 * A timeoutNow arrives when the transfer has been given up, and the target's log is behind again.
 */
function delayTimeoutNow(cluster: RaftCluster): void {
  const operator = operatorOf(cluster);
  const leader = operator.commit();
  const to = drawFollower(cluster, leader);
  cluster.delay({ request: 'timeoutNow' }, MESSAGE_DELAY_MAX_MS);
  cluster.drop(entriesTo(to));

  operator.requestTransfer(leader, to);
  cluster.run(MESSAGE_DELAY_MAX_MS - 100);
  operator.propose(leader);
  cluster.run(300);
  cluster.endMessageFaults();
}

export const transfer: readonly Scenario<RaftContract>[] = [
  {
    id: 'E1',
    title: 'the chosen voter is the next leader, even if it lags or commands keep coming',
    points: 5,
    nodes: 5,
    seeds: seedsFor(TARGET_STATES, 2),
    run(cluster) {
      const operator = operatorOf(cluster);
      const targetState = pickBySeed(cluster, TARGET_STATES);
      operator.change(votersOnly(cluster.nodes));
      for (let round = 0; round < 3; round++) {
        const to = drawFollower(cluster, operator.commit());
        const isBehind = targetState.startsWith('behind');
        if (isBehind) cluster.crash(to);
        const leader = isBehind
          ? operator.commitMany(round === 2 ? MISSED_COMMANDS : 40)
          : operator.awaitLeader();
        if (targetState === 'behind a snapshot') operator.snapshot(leader);
        if (targetState === 'behind' && round === 1) prolongOutage(cluster, to, PROGRESS_WITHIN_MS);
        cluster.restart(to);
        let isUnderLoad = targetState === 'under load';
        const keepProposing = () => {
          if (!isUnderLoad) return;
          operator.propose(leader);
          cluster.after(5, keepProposing);
        };
        if (isUnderLoad) cluster.delay({ to }, 20, { until: () => !isUnderLoad });
        keepProposing();
        // Each round asks at another point between two heartbeats.
        if (isUnderLoad) cluster.run(50 + 17 * round);
        expectTransfer(cluster, leader, to);
        isUnderLoad = false;
      }
      cluster.runCase('an entry is on its way to the target', () =>
        transferWithEntryInFlight(cluster),
      );
      cluster.runCase('the target is writing a snapshot', () => transferDuringSnapshot(cluster));
      operator.commit();
    },
  },
  {
    id: 'E2',
    title: 'a transfer that cannot end is given up, and commands and changes are taken again',
    points: 3,
    nodes: SERVER_COUNT,
    seeds: seedsFor(FAILED_TRANSFERS),
    run(cluster) {
      const fault = pickBySeed(cluster, FAILED_TRANSFERS);
      if (typeof fault === 'object') return runInterruptedChange(cluster, fault, ALL_FEATURES);
      if (fault === 'twice in a term') return abortTransferTwice(cluster);
      cluster.runCase('the target cannot be reached', () => forceTransferAbort(cluster, fault));
      cluster.runCase('a transfer follows a change', () => transferAfterChange(cluster));
      cluster.runCase('a transfer begins during a change', () => transferDuringChange(cluster));
    },
  },
  {
    id: 'E3',
    title: 'leadership goes only from a leader to a voter, and an old timeoutNow changes nothing',
    points: 3,
    nodes: 5,
    seeds: seedsFor(TRANSFER_SEQUENCES),
    run(cluster) {
      const operator = operatorOf(cluster);
      const { initialVoters, spares } = operator;
      const leader = operator.change({ voters: initialVoters, learners: spares.slice(0, 1) });
      const [firstFollower = '', secondFollower = ''] = without(initialVoters, leader);
      for (const to of [leader, ...spares]) operator.requestTransfer(leader, to);
      operator.requestTransfer(firstFollower, secondFollower);

      cluster.duplicate({}, MESSAGE_DELAY_MAX_MS);
      for (const to of pickBySeed(cluster, TRANSFER_SEQUENCES))
        expectTransfer(
          cluster,
          operator.awaitLeader(),
          [leader, firstFollower, secondFollower][to] ?? leader,
        );
      cluster.endMessageFaults();
      expectLeaderRetained(cluster, operator.awaitLeader());
      // An election started by a transfer must obey the usual election rules.
      cluster.runCase('a timeoutNow arrives after the transfer is given up', () =>
        delayTimeoutNow(cluster),
      );
      for (let round = 0; round < 3; round++) {
        const currentLeader = operator.commit();
        operator.requestTransfer(currentLeader, drawFollower(cluster, currentLeader));
        forceContestedElection(cluster);
      }
      operator.commit();
    },
  },
  {
    id: 'E4',
    title: 'under any mix of faults, changes, snapshots and transfers, the whole contract holds',
    points: 4,
    seeds: SWARM_SEEDS,
    ...membershipSwarm(),
  },
];
