/** Part D: snapshots and log compaction (§7). */

import type { MessageFault, NodeId, Scenario } from 'faultlab';
import { pickBySeed } from '../../kit/cases.ts';
import { crashAll, restartAll } from '../../kit/faults.ts';
import { without } from '../../kit/nodes.ts';
import { acknowledgedStateOf } from '../checks/acknowledged-state.ts';
import { clauses } from '../checks/clauses.ts';
import { SNAPSHOT_OPERATIONS, sweepOperation } from '../checks/disk-faults.ts';
import { LONGEST_FAULT_MS, LONGEST_SNAPSHOT_CHARACTERS } from '../checks/envelope.ts';
import { injectIntoMinority } from '../checks/follower-faults.ts';
import {
  COMPACTION_CASES,
  OVERLAP_CASES,
  overlapSnapshot,
  redeliverAllRequests,
} from '../checks/late-requests.ts';
import { leaderChurnScenario } from '../checks/leader-changes.ts';
import { CAMPAIGN_WITHIN_MS, COMMIT_WITHIN_MS, SLOW_SNAPSHOT_MS } from '../checks/limits.ts';
import { lastPositionOf } from '../checks/messages.ts';
import { receivedStateOf } from '../checks/received-state.ts';
import {
  expectLogCut,
  expectSecondSnapshotDurable,
  expectSnapshotDurable,
  fillLog,
} from '../checks/snapshots.ts';
import { stateMachinesOf } from '../checks/state-machines.ts';
import {
  bounce,
  dropCampaignsOf,
  electAndCommit,
  entriesTo,
  firstFollowerOf,
  makeLeader,
} from '../checks/steps.ts';
import { SWARMS } from '../checks/swarm.ts';
import type { RaftCluster, RaftContract } from '../checks/types.ts';
import { workloadOf } from '../checks/workload.ts';
import type { InstallSnapshotArgs } from '../contract.ts';

const LEADER_CHURN = leaderChurnScenario({ hasCrashes: true, hasSnapshots: true });

/**
 * Delivers a snapshot to a follower that has applied past its index, but has not compacted that
 * far.
 */
function deliverStaleSnapshot(cluster: RaftCluster): void {
  const workload = workloadOf(cluster);
  const leader = workload.awaitLeader();
  const follower = firstFollowerOf(cluster, leader);
  const nodes = without(cluster.nodes, follower);
  stateMachinesOf(cluster).snapshotEvery = 0;
  const snapshots = delayUntilFirstArrival(cluster, follower, 1500);
  // The delay of entries must end even if the leader never sends a snapshot.
  cluster.delay(entriesTo(follower), 800, { forMs: 800, until: () => snapshots.count > 0 });
  workload.commit({ nodes });
  stateMachinesOf(cluster).takeSnapshot(leader);
  cluster.runUntil(() => snapshots.count > 0, 700);
  workload.commit();
  cluster.endMessageFaults();
  cluster.run(1500);
  workload.commit();
}

/**
 * Commits an entry without `follower`, and gives the others a snapshot of it. If the leader sends
 * that snapshot to the follower, delays it until `arrivalMs` and returns it. All other snapshots
 * and entries for the follower are dropped.
 */
function delayNewSnapshot(
  cluster: RaftCluster,
  follower: NodeId,
  arrivalMs: number,
): InstallSnapshotArgs | undefined {
  const nodes = without(cluster.nodes, follower);
  cluster.endMessageFaults();
  dropCampaignsOf(cluster, follower);
  cluster.drop(entriesTo(follower));
  let index = Number.POSITIVE_INFINITY;
  let delayedSnapshot: InstallSnapshotArgs | undefined;

  cluster.drop({
    request: 'installSnapshot',
    to: follower,
    where: ({ args }) => {
      if (args.lastIncludedIndex >= index) delayedSnapshot ??= args;
      return args !== delayedSnapshot;
    },
  });
  cluster.delay(
    { request: 'installSnapshot', to: follower },
    () => Math.max(1, arrivalMs - cluster.nowMs),
    { times: 1 },
  );
  ({ index } = workloadOf(cluster).commit({ nodes }));
  for (const node of nodes) stateMachinesOf(cluster).takeSnapshot(node);
  cluster.runUntil(() => delayedSnapshot !== undefined, 700);
  return delayedSnapshot;
}

/** Delays snapshots only until the first arrives, as a leader's RPC timeout may be shorter. */
function delayUntilFirstArrival(cluster: RaftCluster, to: NodeId, delayMs: number): MessageFault {
  const fault = cluster.delay({ request: 'installSnapshot', to }, () => {
    cluster.after(delayMs, fault.end);
    return delayMs;
  });
  return fault;
}

/**
 * Drops snapshots until their RPCs time out. The leader must not treat a timeout as an
 * acknowledgement.
 */
function loseSnapshots(cluster: RaftCluster): void {
  const workload = workloadOf(cluster);
  const follower = firstFollowerOf(cluster, workload.awaitLeader());
  const nodes = without(cluster.nodes, follower);
  cluster.drop(entriesTo(follower));
  cluster.drop({ request: 'installSnapshot', to: follower });
  workload.commit({ nodes });
  for (const node of nodes) stateMachinesOf(cluster).takeSnapshot(node);
  // A backoff that doubles may retry in time after one of these durations, but not after both.
  const lossMs = pickBySeed(cluster, [LONGEST_FAULT_MS, 0.7 * LONGEST_FAULT_MS]);
  cluster.run(lossMs);
  cluster.endMessageFaults();
  workload.expectCaughtUp();
}

/** Hands a snapshot to a node that has heard no leader for so long that it campaigns. */
function snapshotWhileIsolated(cluster: RaftCluster): void {
  const machines = stateMachinesOf(cluster);
  machines.snapshotEvery = 0;
  const follower = firstFollowerOf(cluster, workloadOf(cluster).commit().leader);
  cluster.isolate(follower);
  cluster.run(CAMPAIGN_WITHIN_MS);
  machines.takeSnapshot(follower);
  expectSnapshotDurable(cluster, [follower]);
}

/** Lets a snapshot reach a follower that is still writing a newer one. */
function reorderSnapshots(cluster: RaftCluster): void {
  const follower = firstFollowerOf(cluster, workloadOf(cluster).awaitLeader());
  const arrivalMs = cluster.nowMs + 1500;
  delayNewSnapshot(cluster, follower, arrivalMs + 25);
  delayNewSnapshot(cluster, follower, arrivalMs);
  cluster.note(`two snapshots are on their way to ${follower}, and the newer one arrives first`);
  cluster.disk(follower, { fsyncMs: 60 });
  cluster.run(Math.max(0, arrivalMs + 400 - cluster.nowMs));
  cluster.disk(follower, { fsyncMs: 1 });
  cluster.endMessageFaults();
  workloadOf(cluster).commit();
}

/** Lets a snapshot reach a follower that lacks it, but has gone on to a later term. */
function delaySnapshotPastTerm(cluster: RaftCluster, { isBooting }: { isBooting: boolean }): void {
  const workload = workloadOf(cluster);
  const follower = firstFollowerOf(cluster, workload.awaitLeader());
  const others = without(cluster.nodes, follower);
  const arrivalMs = cluster.nowMs + 3000;
  const delayedSnapshot = delayNewSnapshot(cluster, follower, arrivalMs);
  for (const node of others) bounce(cluster, node);
  cluster.run(Math.max(0, arrivalMs - 100 - cluster.nowMs));
  const term = acknowledgedStateOf(cluster, follower).term.value;
  if (delayedSnapshot !== undefined && delayedSnapshot.term < term && cluster.nowMs < arrivalMs) {
    cluster.note(
      `${follower} is in term ${term}; a snapshot of term ${delayedSnapshot.term} is on its way`,
    );
    if (isBooting) {
      cluster.run(Math.max(0, arrivalMs - 1 - cluster.nowMs));
      cluster.disk(follower, { writeMs: 15 });
      bounce(cluster, follower);
    }
    cluster.run(300);
    cluster.disk(follower, { writeMs: 0.1 });
    const isInstalled =
      stateMachinesOf(cluster).restoredUpTo(follower) === delayedSnapshot.lastIncludedIndex;
    cluster.check(
      !isInstalled || receivedStateOf(cluster).hasCustomRpcs,
      clauses.staleTerm,
      `${follower} was in term ${term} when installSnapshot of term ${delayedSnapshot.term} came from ${delayedSnapshot.leaderId}, and has restored it`,
    );
  }
  cluster.endMessageFaults();
  workload.commit();
}

/** Lets the reply to a snapshot reach its sender when another node has become the leader. */
function delaySnapshotReplyPastTerm(cluster: RaftCluster): void {
  const workload = workloadOf(cluster);
  const follower = firstFollowerOf(cluster, workload.awaitLeader());
  const nodes = without(cluster.nodes, follower);
  const delayMs = 2000;
  dropCampaignsOf(cluster, follower);
  cluster.drop(entriesTo(follower));
  const { leader } = workload.commit({ nodes });
  // The leader's clock is slow, so that it still awaits the reply.
  cluster.clockRate(leader, 0.1);
  dropCampaignsOf(cluster, nodes);
  const replies = cluster.delay({ reply: 'installSnapshot', to: leader }, delayMs);
  stateMachinesOf(cluster).takeSnapshot(leader);
  cluster.runUntil(() => replies.count > 0, 3000);
  const arrivalMs = cluster.nowMs + delayMs;
  const [successor = leader] = without(nodes, leader);
  makeLeader(cluster, successor, without(cluster.nodes, leader));
  cluster.clockRate(leader, 1);
  cluster.heal();
  cluster.note(`${leader} is deposed, and the reply to its snapshot is still on its way`);
  cluster.run(Math.max(0, arrivalMs + 100 - cluster.nowMs));
  workload.commit();
}

/** Lets a snapshot reach a follower that has confirmed entries beyond it, and has applied none. */
function deliverSnapshotOfLogPrefix(cluster: RaftCluster): void {
  const workload = workloadOf(cluster);
  const { leader, index } = workload.commit();
  const follower = firstFollowerOf(cluster, leader);
  stateMachinesOf(cluster).snapshotEvery = 0;
  // The leader hears the follower for a while yet, through late replies to its heartbeats.
  dropCampaignsOf(cluster, cluster.nodes);
  cluster.drop({
    reply: 'appendEntries',
    from: follower,
    where: ({ args }) => args.entries.length > 0,
  });
  cluster.delay({ reply: 'appendEntries', from: follower }, 300);
  cluster.drop({
    request: 'appendEntries',
    to: follower,
    where: ({ args }) => Math.min(args.leaderCommit, lastPositionOf(args).index) > index,
  });
  cluster.delay({ request: 'appendEntries', to: follower }, 3);
  cluster.run(300);
  const others = without(cluster.nodes, leader, follower);
  // Nothing is committed until the follower has all four entries.
  for (const node of others) cluster.pause(node);
  workload.proposeMany(leader, 4);
  cluster.runUntil(() => workload.state(follower)?.lastLogIndex === index + 4, 150);
  for (const node of others) cluster.resume(node);
  cluster.runUntil(() => workload.appliedUpTo(leader) >= index + 4, 500);
  stateMachinesOf(cluster).takeSnapshot(leader, { lag: 2 });
  cluster.note(
    `${leader} has a snapshot, and has not heard that ${follower} has entries beyond it`,
  );
  cluster.run(700);
  cluster.endMessageFaults();
  workload.commit();
}

/** Reconnects a node that needs a snapshot, and crashes it as it confirms one. */
function crashAtSnapshotReply(cluster: RaftCluster, node: NodeId): void {
  cluster.disk(node, { fsyncMs: 60 });
  cluster.setCrashMode(node, 'lose');
  cluster.crashAt(node, 'send', 1, 'installSnapshot.reply');
  cluster.heal();
  cluster.runUntil(() => !cluster.isUp(node), 3000);
  cluster.disarm(node);
  cluster.disk(node, { fsyncMs: 1 });
  cluster.restart(node);
  workloadOf(cluster).commit();
}

/** Sweeps a way of writing a snapshot. Afterwards snapshots must still be kept. */
function sweepSnapshot(cluster: RaftCluster): void {
  stateMachinesOf(cluster).snapshotCharacters = 100;
  sweepOperation(cluster, SNAPSHOT_OPERATIONS);
  expectSecondSnapshotDurable(cluster, cluster.rng.pick(cluster.nodes));
}

export const snapshots: readonly Scenario<RaftContract>[] = [
  {
    id: 'D1',
    title: 'entries that a snapshot covers are removed from the disk',
    points: 1,
    nodes: 3,
    run(cluster) {
      const workload = workloadOf(cluster);
      const leader = workload.awaitLeader();
      const proposedBytes = fillLog(cluster, leader, (round) => {
        // A node that counts only what it has written since its boot would never cut its files.
        if (cluster.seed % 4 === 2 && round % 3 === 2)
          bounce(cluster, firstFollowerOf(cluster, leader));
      });
      // An older snapshot that is offered after a newer one must be ignored.
      for (const node of cluster.nodes) cluster.invoke(node, 'snapshot', 1, '[]');
      workload.commit();
      // The files must not grow while the cluster is idle, either.
      if (cluster.seed % 4 === 0) cluster.run(6000);
      expectLogCut(cluster, proposedBytes);
      expectSnapshotDurable(cluster);
    },
  },
  {
    id: 'D2',
    title: 'a snapshot that takes long to arrive is not sent again with each command',
    points: 1,
    nodes: 3,
    run(cluster) {
      const workload = workloadOf(cluster);
      stateMachinesOf(cluster).snapshotEvery = 5;
      const { leader } = workload.commit();
      const isolatedFollower = firstFollowerOf(cluster, leader);
      cluster.isolate(isolatedFollower);
      const rest = without(cluster.nodes, isolatedFollower);
      for (let i = 0; i < 14; i++) workload.commit({ nodes: rest });
      if (cluster.seed % 4 === 0) {
        stateMachinesOf(cluster).snapshotCharacters = LONGEST_SNAPSHOT_CHARACTERS;
        workload.commit({ nodes: rest });
        for (const node of rest) stateMachinesOf(cluster).takeSnapshot(node);
        stateMachinesOf(cluster).snapshotCharacters = 0;
      }
      // Snapshots are delayed, so a leader that does not wait for the reply sends many copies.
      delayUntilFirstArrival(cluster, isolatedFollower, SLOW_SNAPSHOT_MS);
      cluster.heal();
      const before = cluster.count('requests', 'installSnapshot');
      cluster.runUntil(
        () => cluster.count('requests', 'installSnapshot') > before,
        COMMIT_WITHIN_MS,
      );
      // A newer snapshot would be a reason to send another.
      stateMachinesOf(cluster).snapshotEvery = 0;
      for (let i = 0; i < 80; i++) {
        const currentLeader = workload.leader();
        if (currentLeader !== undefined) workload.propose(currentLeader);
        cluster.run(5);
      }
      workload.commit();
      expectSnapshotDurable(cluster);
    },
  },
  {
    id: 'D3',
    title: 'a snapshot survives power loss, and so does what comes after it',
    points: 1,
    nodes: 3,
    seeds: { test: 6, grade: 30 },
    run(cluster) {
      const workload = workloadOf(cluster);
      if (cluster.seed % 6 === 0) {
        // The shortest snapshot covers only the first entry.
        const { leader } = workload.commit();
        stateMachinesOf(cluster).takeSnapshot(leader, { lag: workload.appliedUpTo(leader) - 1 });
        expectSnapshotDurable(cluster);
      }
      stateMachinesOf(cluster).snapshotEvery = 4;
      for (const node of cluster.nodes) cluster.setCrashMode(node, 'lose');

      for (let round = 0; round < 4; round++) {
        for (let i = 0; i < 5; i++) workload.commit();
        cluster.run(cluster.rng.real(0, 8));
        crashAll(cluster);
        restartAll(cluster);
        workload.commit();
      }
      pickBySeed(cluster, [expectSnapshotDurable, snapshotWhileIsolated])(cluster);
    },
  },
  {
    id: 'D4',
    title: 'an InstallSnapshot that comes late does not roll the state back',
    points: 1,
    nodes: 3,
    run(cluster) {
      const workload = workloadOf(cluster);
      const { n1, n2, n3 } = cluster.ids;
      stateMachinesOf(cluster).snapshotEvery = 5;
      electAndCommit(cluster, n1);
      cluster.isolate(n3);
      for (let i = 0; i < 12; i++) workload.commit({ nodes: [n1, n2] });
      // The first snapshot is delayed until n3 has installed another one and moved past it.
      cluster.delay({ request: 'installSnapshot' }, 700, { times: 1 });
      cluster.heal();
      for (let i = 0; i < 14; i++) {
        workload.commit();
        cluster.run(60);
      }
      cluster.endMessageFaults();
      workload.commit();
      cluster.runCase('a snapshot is older than what was applied', () =>
        deliverStaleSnapshot(cluster),
      );
      if (cluster.seed % 2 === 0)
        cluster.runCase('a snapshot arrives while a newer one is written', () =>
          reorderSnapshots(cluster),
        );
      else delaySnapshotPastTerm(cluster, { isBooting: cluster.seed % 4 === 3 });
      expectSnapshotDurable(cluster);
      if (cluster.seed % 2 === 0) delaySnapshotReplyPastTerm(cluster);
    },
  },
  {
    id: 'D5',
    title: 'a crash at any moment of taking or installing a snapshot loses nothing',
    points: 1,
    nodes: 3,
    seeds: { test: 10, grade: 20 },
    sweep: ['write', 'fsync', 'send'],
    run: sweepSnapshot,
  },
  {
    id: 'D7',
    title: 'a snapshot that conflicts with the log replaces all of it',
    points: 1,
    nodes: 3,
    run(cluster) {
      const workload = workloadOf(cluster);
      const { n1, n2, n3 } = cluster.ids;
      electAndCommit(cluster, n3);
      // n3 diverges by thirty entries; the others commit half as many, with snapshots.
      cluster.isolate(n3);
      for (let i = 0; i < 30; i++) workload.propose(n3);
      cluster.run(100);
      stateMachinesOf(cluster).snapshotEvery = 5;
      makeLeader(cluster, n1, [n1, n2]);
      for (let i = 0; i < 14; i++) workload.commit({ nodes: [n1, n2] });
      // After the snapshot no entry reaches n3, because an AppendEntries would repair its log.
      cluster.heal();
      cluster.runUntil(() => cluster.count('requests', 'installSnapshot') > 0, 3000);
      cluster.drop(entriesTo(n3));
      cluster.runUntil(() => stateMachinesOf(cluster).restoredUpTo(n3) > 0, 3000);
      cluster.run(100);
      cluster.endMessageFaults();
      workload.commit();
      expectSnapshotDurable(cluster);
    },
  },
  {
    id: 'D8',
    title: 'a snapshot that agrees with the log leaves what comes after it in place',
    points: 1,
    nodes: 3,
    run(cluster) {
      const workload = workloadOf(cluster);
      const { n1, n2, n3 } = cluster.ids;
      makeLeader(cluster, n1);
      const { index } = workload.commit();
      const [shortLogEnd, longLogEnd] = [index + 8, index + 10];
      const logEndsAt = (node: NodeId, lastIndex: number) => () =>
        workload.state(node)?.lastLogIndex === lastIndex;
      // n3 takes eight entries, and its reply is slow; n2 takes ten, and its reply is slower.
      dropCampaignsOf(cluster, cluster.nodes);
      cluster.delay({ reply: true, from: n3 }, 600);
      cluster.drop(entriesTo(n3, shortLogEnd));
      const onlyHeartbeats = cluster.drop(entriesTo(n2));
      for (let lastIndex = index; lastIndex < shortLogEnd; lastIndex++) workload.propose(n1);
      cluster.runUntil(logEndsAt(n3, shortLogEnd), 1000);
      onlyHeartbeats.end();
      const lateReplies = cluster.delay({ reply: true, from: n2 }, 900);
      for (let lastIndex = shortLogEnd; lastIndex < longLogEnd; lastIndex++) workload.propose(n1);
      cluster.runUntil(logEndsAt(n2, longLogEnd), 1000);
      cluster.run(2);
      lateReplies.end();
      cluster.drop({ request: 'appendEntries', to: n2 });
      cluster.note(
        `${n2} holds all up to ${longLogEnd}, ${n3} up to ${shortLogEnd}, and ${n1} hears of it later`,
      );
      // When n1 hears from n3, it commits eight and takes a snapshot, the next thing to reach n2.
      stateMachinesOf(cluster).snapshotEvery = shortLogEnd;
      cluster.run(1500);
      cluster.endMessageFaults();
      // A leader that does not pipeline may not have reached the snapshot index, so force a
      // snapshot.
      if (stateMachinesOf(cluster).snapshotIndexOf(n1) === 0)
        stateMachinesOf(cluster).snapshotEvery = 1;
      // What was committed since must be on n2 or on n3.
      cluster.crash(n1);
      workload.commit({ nodes: [n2, n3] });
      cluster.restart(n1);
      cluster.runCase('a snapshot covers only part of the log', () =>
        deliverSnapshotOfLogPrefix(cluster),
      );
      for (const lag of [cluster.rng.int(1, 3), 0])
        overlapSnapshot(cluster, { ...pickBySeed(cluster, OVERLAP_CASES), lag });
      expectSnapshotDurable(cluster);
    },
  },
  {
    id: 'D9',
    title: 'a node whose whole log is in its snapshot still knows how up to date it is',
    points: 1,
    nodes: 3,
    run(cluster) {
      const workload = workloadOf(cluster);
      const { n1, n2, n3 } = cluster.ids;
      electAndCommit(cluster, n1);
      cluster.isolate(n3);
      stateMachinesOf(cluster).snapshotEvery = 1;
      for (let i = 0; i < 3; i++) workload.commit({ nodes: [n1, n2] });
      cluster.run(100);
      cluster.crash(n1);
      // n3 asks n2 for its vote, and must not get it; then n2 asks n3.
      cluster.heal();
      dropCampaignsOf(cluster, n2);
      cluster.run(1500);
      cluster.endMessageFaults();
      workload.commit({ nodes: [n2, n3] });
      expectSnapshotDurable(cluster);
    },
  },
  {
    id: 'D10',
    title: 'a follower that missed too much gets a snapshot, and writes it before it answers',
    points: 1,
    nodes: 3,
    run(cluster) {
      const workload = workloadOf(cluster);
      const { n1, n2, n3 } = cluster.ids;
      stateMachinesOf(cluster).snapshotEvery = 5;
      electAndCommit(cluster, n1);
      cluster.isolate(n3);
      for (let i = 0; i < 12; i++) workload.commit({ nodes: [n1, n2] });
      // No later snapshot may hide the loss of this one.
      stateMachinesOf(cluster).snapshotEvery = 0;
      crashAtSnapshotReply(cluster, n3);
      // The extra boot shifts any generation numbers in the node's file names.
      if (cluster.seed % 2 === 0) bounce(cluster, n3);
      for (let round = 0; round < 6; round++) {
        cluster.isolate(n3);
        for (let i = 0; i < 2; i++) workload.commit({ nodes: [n1, n2] });
        for (const node of [n1, n2]) stateMachinesOf(cluster).takeSnapshot(node);
        // From here on, a duplicate arrives during the fsync, and its reply may be the first.
        if (round === 4) cluster.duplicate({ request: 'installSnapshot' }, 20);
        crashAtSnapshotReply(cluster, n3);
      }
      cluster.endMessageFaults();
      expectSnapshotDurable(cluster);
    },
  },
  {
    id: 'D11',
    title: 'a follower whose snapshot goes further than its leader knows takes what comes after it',
    points: 1,
    nodes: 3,
    run(cluster) {
      const workload = workloadOf(cluster);
      redeliverAllRequests(cluster, pickBySeed(cluster, COMPACTION_CASES));
      const { n1, n3 } = cluster.ids;
      electAndCommit(cluster, n1);
      // n3 takes and applies what n1 sends, and n1 hears nothing of it.
      cluster.drop({ reply: true, from: n3 });
      const lastIndex = workload.appliedUpTo(n3) + 6;
      for (let i = 0; i < 6; i++) workload.propose(n1);
      cluster.runUntil(() => workload.appliedUpTo(n3) >= lastIndex, 2000);
      stateMachinesOf(cluster).takeSnapshot(n3);
      cluster.run(100);
      cluster.endMessageFaults();
      workload.commit();
      expectSnapshotDurable(cluster);
    },
  },
  {
    id: 'D12',
    title: 'whatever was lost or late, a follower that is behind the snapshot catches up',
    points: 1,
    nodes: 3,
    sizes: [3, 3, 5],
    seeds: { test: 6, grade: 30 },
    run(cluster) {
      const { rng, nodes } = cluster;
      workloadOf(cluster).commit();
      injectIntoMinority(cluster, {
        afterCommand(leader) {
          const node = rng.pick([leader, rng.pick(nodes)]);
          if (rng.chance(0.6)) stateMachinesOf(cluster).takeSnapshot(node, { lag: rng.int(0, 2) });
        },
      });
      if (cluster.seed % 3 === 1)
        cluster.runCase('snapshots are lost', () => loseSnapshots(cluster));
      for (let i = 0; i < 2; i++) workloadOf(cluster).commit();
      expectSecondSnapshotDurable(cluster, rng.pick(nodes));
    },
  },
  {
    id: 'D13',
    title: 'whichever fsync of a snapshot fails, no promise is lost',
    points: 1,
    nodes: 3,
    seeds: { test: 5, grade: 15 },
    sweep: ['failedFsync'],
    run: sweepSnapshot,
  },
  {
    id: 'D14',
    title: 'many short terms with snapshots and crashes end in one log',
    points: 1,
    nodes: 3,
    sizes: [3, 3, 5],
    seeds: { test: 15, grade: 100 },
    ...LEADER_CHURN,
    prepare(cluster) {
      stateMachinesOf(cluster).snapshotEvery = cluster.rng.pick([1, 2, 5]);
    },
    run(cluster) {
      const [node = cluster.ids.n1] = LEADER_CHURN.run(cluster);
      expectSecondSnapshotDurable(cluster, node);
    },
  },
  {
    id: 'D15',
    title: 'under any mix of faults, with snapshots at any time, all logs stay one log',
    points: 2,
    ...SWARMS.snapshots,
  },
];
