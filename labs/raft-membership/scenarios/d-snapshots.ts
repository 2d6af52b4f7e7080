/** Part D: a snapshot replaces entries with configurations too (§5.1). */

import type { NodeId, Scenario } from 'faultlab';
import { pickBySeed, seedsFor } from '../../kit/cases.ts';
import { powerFailure, restartAll } from '../../kit/faults.ts';
import { without } from '../../kit/nodes.ts';
import { clauses } from '../checks/clauses.ts';
import { MESSAGE_DELAY_MAX_MS, SNAPSHOT_MIXES } from '../checks/envelope.ts';
import {
  criticalCases,
  interruptionCases,
  JOINT_CHANGE_KINDS,
  SINGLE_CHANGE_KINDS,
} from '../checks/interruptions/cases.ts';
import { runInterruptedChange } from '../checks/interruptions/run.ts';
import { PROGRESS_WITHIN_MS, SNAPSHOT_WITHIN_MS } from '../checks/limits.ts';
import { observationsOf } from '../checks/observations.ts';
import { operatorOf } from '../checks/operator.ts';
import { catchUpInRole, ROLE_CASES } from '../checks/roles.ts';
import { awaitDurableSnapshots, expectRestored } from '../checks/stability.ts';
import {
  drawFollower,
  entriesTo,
  isolateGroup,
  PARTITION_MS,
  votersOnly,
} from '../checks/steps.ts';
import { membershipSwarm, SWARM_SEEDS } from '../checks/swarm.ts';
import type { RaftCluster, RaftContract, RaftMessage } from '../checks/types.ts';
import type { AppendEntriesArgs } from '../contract.ts';
import { LAG_MAX } from '../contract.ts';

const SNAPSHOT_POSITIONS = ['after the change', 'before it', 'in joint consensus'] as const;
type SnapshotPosition = (typeof SNAPSHOT_POSITIONS)[number];
const INSTALL_CASES = [
  ...SNAPSHOT_POSITIONS,
  ...SNAPSHOT_POSITIONS,
  ...criticalCases(5),
  ...ROLE_CASES,
  ...interruptionCases(SINGLE_CHANGE_KINDS, 2),
  ...interruptionCases(JOINT_CHANGE_KINDS, 1),
];

/** The index for a snapshot, just after a change through joint consensus. */
function snapshotIndex(cluster: RaftCluster, position: SnapshotPosition): number {
  const { entries } = observationsOf(cluster);
  const jointIndex = entries.committedConfigurationAt(
    entries.committedConfiguration.index - 1,
  ).index;
  const indices = {
    'after the change': entries.committedConfiguration.index,
    'before it': jointIndex - 1,
    'in joint consensus': jointIndex,
  };
  return indices[position];
}

function sendSnapshotToOldAndNewMember(cluster: RaftCluster, position: SnapshotPosition): void {
  const operator = operatorOf(cluster);
  const [lateJoiner = '', ...newVoters] = operator.spares;
  const isolatedFollower = drawFollower(cluster, operator.commit());
  const others = isolateGroup(cluster, [isolatedFollower]);
  const voters = [...operator.initialVoters, ...newVoters];
  operator.change(votersOnly(voters), others);
  const index = snapshotIndex(cluster, position);
  for (const node of without(voters, isolatedFollower)) operator.snapshot(node, index);
  cluster.heal();
  operator.change({ voters, learners: [lateJoiner] });
  // The leader may have sent retained entries instead of its snapshot, so take one here too.
  for (const node of [isolatedFollower, lateJoiner]) operator.snapshot(node, index);
  cluster.run(SNAPSHOT_WITHIN_MS);
  powerFailure(cluster, ...without(operator.initialVoters, isolatedFollower));
  expectRestored(cluster, [isolatedFollower, lateJoiner], index);
  operator.commit();
  restartAll(cluster);
}

/**
 * A deposed leader's log ends in a configuration, far beyond the snapshot that replaces that log.
 */
function replaceLongerLog(cluster: RaftCluster): void {
  const operator = operatorOf(cluster);
  const leader = operator.commit();
  const others = isolateGroup(cluster, [leader]);
  for (let i = 0; i < 30; i++) operator.propose(leader);
  operator.requestChange(leader, votersOnly(operator.committedConfiguration.voters));
  operator.commit(others);
  for (const node of others) operator.snapshot(node);
  cluster.heal();
  // A new entry would repair the log, so only heartbeats follow the snapshot for a while.
  cluster.run(SNAPSHOT_WITHIN_MS);
  operator.commit();
}

/**
 * A follower misses one entry and gets a snapshot for it. No later entry or term makes it write.
 */
function crashAfterInstallSnapshot(cluster: RaftCluster): void {
  const operator = operatorOf(cluster);
  const { appliedIndex, restoredIndex } = observationsOf(cluster);
  const follower = drawFollower(cluster, operator.commit());
  cluster.crash(follower);
  const index = operator.snapshot(operator.commit());
  cluster.restart(follower);
  cluster.runUntil(() => (appliedIndex.get(follower) ?? 0) >= index, PROGRESS_WITHIN_MS);
  // This is an earlier snapshot, or none, if the leader has kept the entry and sent that.
  const receivedIndex = restoredIndex.get(follower) ?? 0;
  cluster.drop({ request: 'installSnapshot' });
  cluster.run(SNAPSHOT_WITHIN_MS);
  cluster.crash(follower);
  cluster.restart(follower);
  expectRestored(cluster, [follower], receivedIndex);
  cluster.endMessageFaults();
  operator.commit();
}

/** An in-flight or failed installSnapshot must not count towards a learner's promotion. */
function loseSnapshotsToLearner(cluster: RaftCluster): void {
  const operator = operatorOf(cluster);
  const { voters, learners } = operator.committedConfiguration;
  cluster.drop(entriesTo(learners));
  cluster.drop({ request: 'installSnapshot', to: learners });
  isolateGroup(cluster, learners);
  const leader = operator.commitMany(LAG_MAX + 1, voters);
  operator.snapshot(leader);
  cluster.heal();
  for (let waitedMs = 0; waitedMs < PARTITION_MS; waitedMs += 100) {
    cluster.run(100);
    operator.requestChange(leader, votersOnly(cluster.nodes));
  }
  cluster.endMessageFaults();
  operator.change(votersOnly(cluster.nodes));
}

/**
 * A follower gets a command and a configuration, both uncommitted, and then a snapshot of the
 * first.
 */
function sendSnapshotOfPrefix(cluster: RaftCluster): void {
  const operator = operatorOf(cluster);
  const { appliedIndex } = observationsOf(cluster);
  const leader = operator.commit();
  const { voters } = operator.committedConfiguration;
  const [follower = '', removedNode = ''] = without(voters, leader);
  const index = appliedIndex.get(leader) ?? 0;
  const delayMs = 1000;
  const heartbeatsEndMs = cluster.nowMs + delayMs - 50;
  // In every other run, the follower has applied both entries when the snapshot arrives.
  const isSnapshotStale = pickBySeed(cluster, [false, true]);
  const snapshotDelayMs = isSnapshotStale ? MESSAGE_DELAY_MAX_MS : delayMs;
  let isConfigurationSent = false;
  const isOver = () => isSnapshotStale && cluster.nowMs >= heartbeatsEndMs;
  const isLost = (to: NodeId, { entries, leaderCommit }: AppendEntriesArgs) => {
    if (to !== follower) return entries.length > 0 && !isConfigurationSent;
    // The follower would ignore the snapshot if it knew that the command is committed.
    if (entries.length === 0) return cluster.nowMs >= heartbeatsEndMs;
    isConfigurationSent ||= entries.some(({ configuration }) => configuration);
    return leaderCommit > index;
  };
  const toFollower = { from: leader, to: follower };
  const faults = [
    cluster.drop({ request: true, from: without(cluster.nodes, leader) }),
    cluster.drop({
      request: 'appendEntries',
      where: (m) => !isOver() && isLost(m.to, m.args),
      label: `appendEntries that would let ${follower} learn of a commit`,
    }),
    cluster.delay(
      {
        request: 'appendEntries',
        ...toFollower,
        where: (m) => !isOver() && m.args.entries.length > 0,
        label: `entries to ${follower}`,
      },
      delayMs,
    ),
    cluster.delay(
      {
        request: true,
        ...toFollower,
        where: (m: RaftMessage) => m.method !== 'appendEntries',
        label: `snapshots to ${follower}`,
      },
      snapshotDelayMs,
    ),
  ];
  operator.propose(leader);
  cluster.run(20);
  operator.requestChange(leader, votersOnly(without(voters, removedNode)));
  cluster.runUntil(() => (appliedIndex.get(leader) ?? 0) > index, delayMs);
  operator.snapshot(leader, index + 1);
  cluster.note(`two entries, and then a snapshot of the first, are late at ${follower}`);
  cluster.run(2 * delayMs);
  for (const fault of faults) fault.end();
  awaitDurableSnapshots(cluster);
  powerFailure(cluster);
  operator.commit();
}

/** A follower needs a snapshot, and gets it only when the term of its sender is over. */
function sendSnapshotOfOldTerm(cluster: RaftCluster): void {
  const operator = operatorOf(cluster);
  const { states, restoredIndex } = observationsOf(cluster);
  const termOf = (node: string) => states.get(node)?.term ?? 0;
  const follower = drawFollower(cluster, operator.commit());
  cluster.crash(follower);
  const leader = operator.commit();
  const [index, term] = [operator.snapshot(leader), termOf(leader)];
  cluster.drop(entriesTo(follower));
  cluster.drop({
    request: 'installSnapshot',
    to: follower,
    where: ({ args }) => args.term !== term,
  });
  cluster.delay({ request: 'installSnapshot', to: follower }, MESSAGE_DELAY_MAX_MS);
  cluster.run(50);
  cluster.restart(follower);
  cluster.run(300);
  cluster.crash(leader);
  const isInLaterTerm = cluster.runUntil(() => termOf(follower) > term, 1000);
  const isRestored = cluster.runUntil(
    () => restoredIndex.get(follower) === index,
    MESSAGE_DELAY_MAX_MS,
  );
  cluster.check(
    !isInLaterTerm || !isRestored,
    clauses.staleTerm,
    `${follower} is in term ${termOf(follower)}, and has restored a snapshot that ${leader} sent in term ${term}`,
  );
  cluster.endMessageFaults();
  operator.commit();
}

export const snapshots: readonly Scenario<RaftContract>[] = [
  {
    id: 'D1',
    title: 'a server that restarts from a snapshot knows the members, and no uncommitted ones',
    points: 4,
    nodes: 5,
    seeds: seedsFor(SNAPSHOT_POSITIONS, 2),
    run(cluster) {
      const operator = operatorOf(cluster);
      const { initialVoters, spares } = operator;
      const members = {
        voters: [...initialVoters.slice(0, 1), ...spares],
        learners: initialVoters.slice(1),
      };
      operator.change(members);
      const index = snapshotIndex(cluster, pickBySeed(cluster, SNAPSHOT_POSITIONS));
      for (const node of cluster.nodes) operator.snapshot(node, index);
      cluster.run(SNAPSHOT_WITHIN_MS);
      powerFailure(cluster);
      expectRestored(cluster, cluster.nodes, index);
      operator.commit();
      // This leader takes a snapshot while its log ends in a configuration that will be replaced.
      const leader = operator.beginChange(() => votersOnly(members.voters));
      const others = isolateGroup(cluster, [leader]);
      operator.snapshot(leader);
      operator.commit(others);
      cluster.heal();
      operator.commit();
    },
  },
  {
    id: 'D2',
    title: 'a server that gets a snapshot learns the members from it',
    points: 4,
    nodes: 6,
    seeds: seedsFor(INSTALL_CASES),
    run(cluster) {
      const installCase = pickBySeed(cluster, INSTALL_CASES);
      if (typeof installCase === 'object' && 'role' in installCase)
        return catchUpInRole(cluster, installCase);
      if (typeof installCase === 'object')
        return runInterruptedChange(cluster, installCase, {
          hasJointConsensus: true,
          hasSnapshots: true,
        });
      cluster.runCase('an old and a new member get a snapshot', () =>
        sendSnapshotToOldAndNewMember(cluster, installCase),
      );
      cluster.runCase('a snapshot replaces a longer log', () => replaceLongerLog(cluster));
      cluster.runCase('a follower crashes after a snapshot', () =>
        crashAfterInstallSnapshot(cluster),
      );
      cluster.runCase('snapshots to a learner are lost', () => loseSnapshotsToLearner(cluster));
      cluster.runCase('a snapshot covers only part of the log', () =>
        sendSnapshotOfPrefix(cluster),
      );
      if (installCase === 'after the change')
        cluster.runCase('a snapshot arrives after its term', () => sendSnapshotOfOldTerm(cluster));
    },
  },
  {
    id: 'D3',
    title: 'under any mix of faults, snapshots and changes, each server has the members of its log',
    points: 2,
    seeds: SWARM_SEEDS,
    ...membershipSwarm(SNAPSHOT_MIXES),
  },
];
