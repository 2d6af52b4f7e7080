/** Part C: persistence. Terms, votes and entries survive crashes (Figure 2, persistent state). */

import type { NodeId, Scenario } from 'faultlab';
import { pickBySeed } from '../../kit/cases.ts';
import { crashAll, restartAll } from '../../kit/faults.ts';
import { formatSeconds } from '../../kit/format.ts';
import { without } from '../../kit/nodes.ts';
import { clauses } from '../checks/clauses.ts';
import { LOG_OPERATIONS, sweepOperation } from '../checks/disk-faults.ts';
import { LONGEST_COMMAND_CHARACTERS } from '../checks/envelope.ts';
import { leaderChurnScenario } from '../checks/leader-changes.ts';
import { expectCampaigns } from '../checks/leadership.ts';
import { COMMIT_WITHIN_MS, SLOW_FSYNC_MS } from '../checks/limits.ts';
import { issueRead } from '../checks/reads.ts';
import {
  bounce,
  dropCampaignsOf,
  electAndCommit,
  entriesTo,
  firstFollowerOf,
  makeLeader,
} from '../checks/steps.ts';
import { SWARMS } from '../checks/swarm.ts';
import type { RaftCluster, RaftContract, RaftMessage } from '../checks/types.ts';
import { workloadOf } from '../checks/workload.ts';

function powerOff(cluster: RaftCluster, mode: 'lose' | 'torn' | 'seeded'): void {
  for (const node of cluster.nodes) cluster.setCrashMode(node, mode);
  crashAll(cluster);
}

/** Commits and cuts the power of all nodes, four times over. The invariants find what is lost. */
function losePowerRepeatedly(cluster: RaftCluster, { hasLongestCommand = false } = {}): void {
  const workload = workloadOf(cluster);

  for (let round = 0; round < 4; round++) {
    for (let i = 0; i < 2; i++) workload.commit();
    // The longest command comes last, so that only one recovery has to read it.
    if (round === 3 && hasLongestCommand) {
      workload.propose(workload.awaitLeader(), workload.newCommand(LONGEST_COMMAND_CHARACTERS));
      workload.expectCaughtUp();
    }
    powerOff(cluster, 'lose');
    restartAll(cluster);
    // A single node leads before it knows its commit index again. It may refuse this read.
    if (cluster.nodes.length === 1) issueRead(cluster, workload.awaitLeader());
    workload.commit();
  }
}

/** Tears the first write of several boots in a row, so that no recovery that writes can finish. */
function crashLoop(cluster: RaftCluster, node: NodeId): void {
  cluster.note(`${node} is in a crash loop`);
  cluster.setCrashMode(node, 'torn');
  for (let boot = 0; boot < 5; boot++) {
    bounce(cluster, node);
    cluster.crashAt(node, 'write', 1);
    cluster.runUntil(() => !cluster.isUp(node), 20);
    cluster.disarm(node);
  }
  cluster.restart(node);
}

/** Boots `candidate`, and lets it campaign until it has asked `voter`. Nobody else is asked. */
function askForOneVote(
  cluster: RaftCluster,
  candidate: NodeId,
  voter: NodeId,
  onAsked = () => {},
): void {
  cluster.endMessageFaults();
  cluster.drop({ request: true, from: without(cluster.nodes, candidate) });
  cluster.drop({ request: 'requestVote', to: without(cluster.nodes, voter) });
  // The reply of the voter to a pre-vote would reveal its term.
  cluster.drop({ request: 'preVote', to: voter });
  const request = cluster.delay({ request: 'requestVote' }, 3);
  bounce(cluster, candidate);
  cluster.runUntil(() => request.count > 0, 1400);
  onAsked();
  cluster.run(100);
  cluster.crash(candidate);
}

/**
 * n1 learns of a term from a candidate that it refuses, and then votes for another, so that only
 * the vote is new. After two crashes in a row, a third candidate asks it in that term.
 */
function voteAfterRefusal(cluster: RaftCluster): void {
  const { n1, n2, n3, n4 } = cluster.ids;
  electAndCommit(cluster, n1);
  // The last entry reaches n3 and n4 only. Three other nodes grant pre-votes to anybody.
  cluster.run(50);
  crashAll(cluster, without(cluster.nodes, n1, n3, n4));
  workloadOf(cluster).propose(n1);
  cluster.run(120);
  powerOff(cluster, 'lose');
  // The clock of n1 is slow, so that it begins no term of its own.
  cluster.clockRate(n1, 0.1);
  restartAll(cluster, without(cluster.nodes, n2, n3, n4));
  for (const candidate of [n2, n3]) askForOneVote(cluster, candidate, n1);
  cluster.note(`${n1} has answered ${n2} and ${n3}, and loses power twice`);
  bounce(cluster, n1);
  // The request of n4 arrives while n1 is still reading its disk.
  askForOneVote(cluster, n4, n1, () => {
    cluster.disk(n1, { writeMs: 15 });
    bounce(cluster, n1);
  });
  cluster.clockRate(n1, 1);
  cluster.endMessageFaults();
  restartAll(cluster);
  workloadOf(cluster).commit();
}

/** Checks that the leader, n1, counts its own copy of an entry only once that copy is durable. */
function expectCountedWhenDurable(cluster: RaftCluster): void {
  const workload = workloadOf(cluster);
  const { n1, n2, n3 } = cluster.ids;
  cluster.isolate(n3);
  cluster.disk(n1, { fsyncMs: 300, writeMs: 5 });
  cluster.setCrashMode(n1, 'lose');
  const proposal = workload.propose(n1);
  cluster.runUntil(() => workload.isApplied(proposal?.command ?? '', [n1]), 150);
  cluster.crash(n1);
  cluster.crash(n2);
  cluster.disk(n1, { fsyncMs: 1, writeMs: 0.1 });
  // Only n1 and n3 are left. n1 has lost the entry unless it was durable, and n3 never had it.
  cluster.partition([n1, n3]);
  cluster.restart(n1);
  workload.commit({ nodes: [n1, n3] });
  cluster.restart(n2);
  cluster.heal();
  workload.commit();
}

/**
 * While `node` writes its own vote, a candidate with a shorter log brings it a higher term. Nothing
 * else reaches it afterwards, so its own timer must begin the next campaign.
 */
function interruptCandidate(cluster: RaftCluster, node: NodeId): void {
  const workload = workloadOf(cluster);
  const otherCandidate = firstFollowerOf(cluster, node);
  cluster.partition();
  workload.propose(node);
  cluster.run(100);
  bounce(cluster, node);
  cluster.run(100);
  const term = workload.termOf(node);
  cluster.disk(node, { fsyncMs: 2000 });
  const allowOnlyCampaignOf = (candidate: NodeId) => {
    cluster.endMessageFaults();
    cluster.drop({ request: true, from: without(cluster.nodes, candidate) });
    cluster.drop({ request: ['requestVote', 'appendEntries'], to: without(cluster.nodes, node) });
  };
  allowOnlyCampaignOf(node);
  cluster.heal();
  cluster.runUntil(() => workload.termOf(node) > term, 3000);
  cluster.run(20);
  cluster.disk(node, { fsyncMs: 1 });
  allowOnlyCampaignOf(otherCandidate);
  cluster.runUntil(() => workload.termOf(node) > term + 1, 1500);
  cluster.partition();
  cluster.run(3000);
  expectCampaigns(cluster, [node]);
  cluster.endMessageFaults();
  cluster.heal();
  workload.commit();
}

/**
 * Each command of a burst comes during the fsync of the one before. The last must be written, too.
 */
function proposeDuringFsyncs(cluster: RaftCluster): void {
  const workload = workloadOf(cluster);
  const leader = workload.awaitLeader();
  const nodes = [leader, firstFollowerOf(cluster, leader)];
  const countFsyncs = () => cluster.boundaryCount(leader, 'fsync');
  cluster.partition(nodes);
  cluster.disk(leader, { fsyncMs: 10 });
  cluster.note(`commands reach ${leader} while it is writing earlier ones`);
  for (let burst = 2; burst <= 12; burst++) {
    workload.propose(leader);
    for (let i = 1; i < burst; i++) {
      cluster.run(2);
      workload.propose(leader);
      const before = countFsyncs();
      cluster.runUntil(() => countFsyncs() > before, 50);
    }
    workload.expectCaughtUp({ nodes });
  }
}

/**
 * A follower must refuse the AppendEntries of a new leader, and first writes its term. Meanwhile a
 * candidate brings it a higher one. The leader's clock is slow, so that it still awaits the reply.
 */
function interruptRefusal(cluster: RaftCluster): void {
  const workload = workloadOf(cluster);
  const { n1, n2, n3 } = cluster.ids;
  electAndCommit(cluster, n1);
  // Without pre-votes, the former leader may have forced another election.
  if (workload.leader() !== n1) return;
  cluster.drop(entriesTo(n3));
  workload.commit({ nodes: [n1, n2] });
  cluster.crash(n3);
  bounce(cluster, n1);
  makeLeader(cluster, n2, [n1, n2]);
  cluster.clockRate(n2, 0.1);
  cluster.restart(n3);
  let hasRequestedVotes = false;
  cluster.onSend((m) => {
    hasRequestedVotes ||=
      m.method === 'requestVote' && m.kind === 'request' && m.from === n1 && m.to === n3;
  });
  const faults = [
    cluster.drop({ from: [n1, n2], to: [n1, n2] }),
    cluster.drop({ request: true, from: n3 }),
    cluster.drop({
      request: true,
      from: n2,
      where: () => !hasRequestedVotes,
      label: `requests of ${n2}, until ${n1} asks for votes,`,
    }),
    cluster.delay(
      { request: true, from: n1, where: () => hasRequestedVotes, label: `requests of ${n1}` },
      600,
    ),
    cluster.delay(
      {
        to: n2,
        where: (m: RaftMessage) => m.kind === 'reply' && m.body?.term > m.args?.term,
        label: `replies that tell ${n2} of a later term`,
      },
      100,
    ),
  ];
  cluster.heal();
  cluster.runUntil(() => hasRequestedVotes, 3000);
  cluster.disk(n3, { fsyncMs: 1200 });
  cluster.note(`${n3} is behind, and hears of the terms of ${n2} and ${n1} during one fsync`);
  cluster.run(600);
  cluster.disk(n3, { fsyncMs: 1 });
  cluster.run(2000);
  cluster.clockRate(n2, 1);
  for (const fault of faults) fault.end();
  workload.commit();
}

/** An fsync fails while the replies to a campaign are on their way. They must not wake the node. */
function failFsyncDuringCampaign(cluster: RaftCluster): void {
  const workload = workloadOf(cluster);
  const { leader } = workload.commit();
  const node = firstFollowerOf(cluster, leader);
  cluster.disk(node, { fsyncMs: 1500 });
  cluster.failNextFsync(node);
  workload.propose(leader);
  cluster.run(30);
  cluster.crash(leader);
  cluster.drop({ request: true, from: without(cluster.nodes, node) });
  cluster.delay({ reply: true }, 600);
  cluster.run(3500);
  // The node must also stay silent when it hears a leader for a while and then loses contact.
  cluster.endMessageFaults();
  cluster.restart(leader);
  workload.commit({ nodes: without(cluster.nodes, node) });
  cluster.run(100);
  cluster.isolate(node);
  cluster.run(1000);
}

/** Checks that `slowNode` is not still working off a queue of writes, long after the last command. */
function expectWritesCaughtUp(cluster: RaftCluster, slowNode: NodeId): void {
  const workload = workloadOf(cluster);
  const sinceMs = cluster.nowMs;
  const fsyncsBefore = cluster.boundaryCount(slowNode, 'fsync');
  const leader = workload.awaitLeader();
  const lastIndex = workload.state(leader)?.lastLogIndex ?? 0;
  const isDone = () => workload.leader() !== leader || workload.appliedUpTo(leader) >= lastIndex;
  const hasCaughtUp = cluster.runUntil(isDone, COMMIT_WITHIN_MS);
  const fsyncs = cluster.boundaryCount(slowNode, 'fsync') - fsyncsBefore;
  cluster.check(
    hasCaughtUp,
    clauses.slowDisk,
    `the last command came at ${formatSeconds(sinceMs)}; ${slowNode} has done ${fsyncs} fsyncs since, and at ${formatSeconds(cluster.nowMs)} that command is not yet applied: ${workload.describe()}`,
  );
}

/**
 * Deposes a leader whose disk is slow. If each of its saves writes the latest state, it commits in
 * time however many are queued. The queue shows only when a reply must wait for its end.
 */
function expectReplyOnceDeposed(cluster: RaftCluster, leader: NodeId, successor: NodeId): void {
  const sinceMs = cluster.nowMs;
  const fsyncsBefore = cluster.boundaryCount(leader, 'fsync');
  makeLeader(cluster, successor, without(cluster.nodes, leader));
  cluster.partition([leader, successor]);
  cluster.note(`${successor} has replaced ${leader}, and needs it for a majority`);
  let hasReplied = false;
  cluster.onSend((m) => {
    hasReplied ||= m.kind === 'reply' && m.from === leader;
  });
  cluster.runUntil(() => hasReplied, COMMIT_WITHIN_MS);
  const fsyncs = cluster.boundaryCount(leader, 'fsync') - fsyncsBefore;
  cluster.check(
    hasReplied,
    clauses.slowDisk,
    `the last command was applied by ${formatSeconds(sinceMs)}; ${leader} has done ${fsyncs} fsyncs since, and at ${formatSeconds(cluster.nowMs)} it has answered no request of ${successor}`,
  );
}

export const persistence: readonly Scenario<RaftContract>[] = [
  {
    id: 'C1',
    title: 'committed commands survive when all nodes lose power, again and again',
    points: 1,
    nodes: 3,
    run: (cluster) => losePowerRepeatedly(cluster),
  },
  {
    id: 'C2',
    title: 'a committed entry survives a crash of its leader',
    points: 1,
    nodes: 3,
    run(cluster) {
      const workload = workloadOf(cluster);
      for (const node of cluster.nodes) cluster.setCrashMode(node, 'lose');
      for (let round = 0; round < 5; round++) {
        const leader = workload.awaitLeader();
        const proposal = workload.propose(leader);
        const command = proposal?.command ?? '';
        cluster.runUntil(() => workload.isAppliedAnywhere(command), 2000);
        crashAll(cluster);
        // The leader stays down, so the followers must have the entry on their disks.
        const rest = without(cluster.nodes, leader);
        for (const node of rest) cluster.restart(node);
        workload.commit({ nodes: rest });
        cluster.restart(leader);
        workload.commit();
      }
    },
  },
  {
    id: 'C3',
    title: 'a leader counts itself only when its own disk has the entry',
    points: 2,
    nodes: 3,
    run(cluster) {
      const { n1, n2 } = cluster.ids;
      // On even seeds the disk is slow from the leader's first entry on, which may be a no-op.
      if (cluster.seed % 2 === 0) makeLeader(cluster, n1, [n1, n2]);
      else electAndCommit(cluster, n1);
      expectCountedWhenDurable(cluster);
      if (cluster.seed % 4 === 3)
        cluster.runCase('each command comes during an fsync', () => proposeDuringFsyncs(cluster));
    },
  },
  {
    id: 'C5',
    title: 'a vote is remembered: a crash right after it does not allow a second one',
    points: 2,
    nodes: 7,
    run: voteAfterRefusal,
  },
  {
    id: 'C6',
    title: 'a torn write at the end of a file is recognised, and is no reason to forget the rest',
    points: 2,
    nodes: 3,
    seeds: { test: 8, grade: 40 },
    run(cluster) {
      const workload = workloadOf(cluster);
      for (let round = 0; round < 5; round++) {
        workload.commit();
        const leader = workload.awaitLeader();
        for (let i = 0; i < 4; i++) workload.propose(leader);
        cluster.run(cluster.rng.real(0.2, 6));
        powerOff(cluster, cluster.rng.chance(0.7) ? 'torn' : 'seeded');
        restartAll(cluster);
      }
      workload.commit();
      cluster.runCase('several boots in a row crash', () =>
        crashLoop(cluster, cluster.rng.pick(cluster.nodes)),
      );
      workload.commit();
    },
  },
  {
    id: 'C7',
    title: 'data that a failed fsync did not save is never acknowledged',
    points: 1,
    nodes: 3,
    run(cluster) {
      if (cluster.seed % 2 === 0) return failFsyncDuringCampaign(cluster);
      const workload = workloadOf(cluster);
      const { n1, n2, n3 } = cluster.ids;
      electAndCommit(cluster, n1);
      for (const node of cluster.nodes) cluster.setCrashMode(node, 'lose');
      cluster.isolate(n3);

      cluster.failNextFsync(n2);
      const leader = workload.leader([n1, n2]) ?? n1;
      for (let i = 0; i < 3; i++) {
        cluster.run(30);
        workload.propose(leader);
      }
      cluster.run(300);
      cluster.crash(n2);
      cluster.crash(leader);
      cluster.restart(n2);
      cluster.heal();
      cluster.partition([n2, n3]);
      workload.commit({ nodes: [n2, n3] });
    },
  },
  {
    id: 'C10',
    title: 'a candidate counts its own vote only when its own disk has it',
    points: 1,
    nodes: 3,
    run(cluster) {
      const workload = workloadOf(cluster);
      const { n1, n2, n3 } = cluster.ids;
      electAndCommit(cluster, n3);
      cluster.crash(n3);
      // n1 campaigns on a slow disk and gets the vote of n2. It loses power once it leads, or after
      // two seconds.
      cluster.disk(n1, { fsyncMs: 400, writeMs: 5 });
      cluster.setCrashMode(n1, 'lose');
      dropCampaignsOf(cluster, n2);
      cluster.runUntil(() => workload.leader([n1]) === n1, 2000);
      cluster.crash(n1);
      cluster.crash(n2);
      cluster.run(100); // What n1 had sent by then reaches nobody.
      // If n1 has forgotten its vote, n3 may get it, in the same term.
      cluster.disk(n1, { fsyncMs: 1, writeMs: 0.1 });
      cluster.restart(n1);
      cluster.restart(n3);
      makeLeader(cluster, n3, [n1, n3]);
      workload.commit({ nodes: [n1, n3] });
    },
  },
  {
    id: 'C11',
    title: 'a follower with a slow disk confirms nothing before it is written',
    points: 1,
    nodes: 3,
    run(cluster) {
      const workload = workloadOf(cluster);
      const { n1, n2, n3 } = cluster.ids;
      electAndCommit(cluster, n1);
      cluster.isolate(n3);
      cluster.disk(n2, { fsyncMs: 500 });
      // The disk is slow enough for n1 to resend entries while n2 is still writing them.
      for (let i = 0; i < 5; i++) {
        workload.propose(n1);
        cluster.run(150);
      }
      cluster.disk(n2, { fsyncMs: 60 });
      workload.commit({ nodes: [n1, n2] });
      cluster.disk(n2, { fsyncMs: 1 });
      cluster.heal();
      workload.commit();
      cluster.runCase('a higher term arrives during a refusal', () => interruptRefusal(cluster));
    },
  },
  {
    id: 'C12',
    title: 'a candidate whose term is over before its vote is written gives up',
    points: 1,
    nodes: 5,
    run(cluster) {
      const workload = workloadOf(cluster);
      const { n1, n2, n3, n4, n5 } = cluster.ids;
      cluster.run(50);
      // n1 is the first to campaign, and its disk takes more than a second for its vote.
      cluster.disk(n1, { fsyncMs: 2000 });
      const silence = dropCampaignsOf(cluster, [n2, n3, n4, n5]);
      cluster.runUntil(() => workload.state(n1)?.role === 'candidate', 3000);
      silence.end();
      cluster.clockRate(n1, 0.1);
      // Meanwhile two leaders are elected, each in a new term, and n1 votes for the second.
      const firstLeader = workload.awaitLeader([n2, n3, n4, n5]);
      cluster.crash(firstLeader);
      workload.awaitLeader(without(cluster.nodes, n1, firstLeader));
      cluster.run(4000);
      cluster.clockRate(n1, 1);
      cluster.disk(n1, { fsyncMs: 1 });
      cluster.restart(firstLeader);
      // The fsyncs that n1 has already queued stay slow.
      const withinMs = cluster.diskBacklogMs(n1) + COMMIT_WITHIN_MS;
      cluster.runCase('a higher term reaches a candidate that is writing', () =>
        interruptCandidate(cluster, workload.commit({ withinMs }).leader),
      );
    },
  },
  {
    id: 'C14',
    title: 'a term that came with an AppendEntries survives a crash',
    points: 1,
    nodes: 3,
    run(cluster) {
      const workload = workloadOf(cluster);
      const { n1, n2, n3 } = cluster.ids;
      for (const node of cluster.nodes) cluster.setCrashMode(node, 'lose');
      electAndCommit(cluster, n1);
      // One heartbeat from n1 to n3 is delayed by 20 s. Then n1 loses power.
      const delayMs = 20_000;
      const heartbeat = cluster.delay({ request: true, from: n1, to: n3 }, delayMs, { times: 1 });
      cluster.runUntil(() => heartbeat.count > 0, 1000);
      const arrivalMs = cluster.nowMs + delayMs;
      bounce(cluster, n1);
      // n1 votes for n2; n3 is not asked, and learns of the new term from its leader.
      makeLeader(cluster, n2, cluster.nodes, { request: ['requestVote', 'preVote'], to: n3 });
      workload.commit();
      crashAll(cluster);
      cluster.note('all lose power');
      cluster.run(arrivalMs - 30 - cluster.nowMs);
      cluster.restart(n3);
      cluster.run(60);
      cluster.endMessageFaults();
      restartAll(cluster);
      workload.commit();
    },
  },
  {
    id: 'C17',
    title: 'a leader that is elected again counts only what its disk has now',
    points: 1,
    nodes: 3,
    run(cluster) {
      const workload = workloadOf(cluster);
      const { n1, n2, n3 } = cluster.ids;
      electAndCommit(cluster, n1);
      cluster.isolate(n1);
      for (let i = 0; i < 12; i++) workload.propose(n1);
      cluster.run(100);
      makeLeader(cluster, n2, [n2, n3]);
      workload.commit({ nodes: [n2, n3] });
      cluster.heal();
      workload.commit();
      cluster.note(`twelve entries on the disk of ${n1} have been replaced by fewer`);
      electAndCommit(cluster, n1);
      expectCountedWhenDurable(cluster);
    },
  },
  {
    id: 'C18',
    title: 'a crash at any write, fsync or message loses no promise',
    points: 3,
    nodes: 3,
    seeds: { test: 12, grade: 24 },
    sweep: ['write', 'fsync', 'send'],
    run: (cluster) => sweepOperation(cluster, LOG_OPERATIONS),
  },
  {
    id: 'C19',
    title: 'whichever fsync fails, the node is silent until its next boot',
    points: 1,
    nodes: 3,
    seeds: { test: 6, grade: 18 },
    sweep: ['failedFsync'],
    run: (cluster) => sweepOperation(cluster, LOG_OPERATIONS),
  },
  {
    id: 'C20',
    title: 'many short terms, whose leaders and voters crash, end in one log',
    points: 1,
    nodes: 3,
    sizes: [3, 3, 5],
    seeds: { test: 15, grade: 100 },
    ...leaderChurnScenario({ hasCrashes: true, hasSnapshots: false }),
  },
  {
    id: 'C21',
    title: 'under any mix of faults of disks and network, nothing that was promised is lost',
    points: 3,
    ...SWARMS.persistence,
  },
  {
    id: 'C22',
    title: 'a node whose fsyncs take 60 ms keeps up with a stream of commands',
    points: 1,
    nodes: 3,
    run(cluster) {
      const workload = workloadOf(cluster);
      const { leader } = workload.commit();
      const follower = firstFollowerOf(cluster, leader);
      const nodes = [leader, follower];
      const slowNode = pickBySeed(cluster, nodes);
      cluster.partition(nodes);
      cluster.disk(slowNode, { fsyncMs: SLOW_FSYNC_MS });
      cluster.note(`each majority needs ${slowNode}; for 6 s a command comes every 40 ms`);
      for (let i = 0; i < 150; i++) {
        workload.propose(workload.leader(nodes) ?? leader);
        cluster.run(40);
      }
      expectWritesCaughtUp(cluster, slowNode);
      if (slowNode === leader && workload.leader() === leader)
        expectReplyOnceDeposed(cluster, leader, follower);
      // An election that needs this disk must work, too.
      bounce(cluster, workload.commit({ nodes }).leader);
      workload.commit({ nodes });
    },
  },
  {
    id: 'C23',
    title: 'under any mix of faults, with fsyncs that fail, nothing that was promised is lost',
    points: 1,
    seeds: { test: 44, grade: 88 },
    ...SWARMS.persistenceOnFailingDisks,
  },
  {
    id: 'C24',
    title: 'a node that is alone in its cluster keeps what it has committed',
    points: 1,
    nodes: 1,
    run: (cluster) => losePowerRepeatedly(cluster, { hasLongestCommand: cluster.seed % 4 === 0 }),
  },
];
