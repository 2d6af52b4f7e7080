/** Part E: stable leaders under partial partitions, and ReadIndex reads (thesis §6.4, §9.6). */

import type { NodeId, Scenario } from 'faultlab';
import { cutBetween } from '../../kit/faults.ts';
import { without } from '../../kit/nodes.ts';
import { clauses } from '../checks/clauses.ts';
import { injectIntoMinority } from '../checks/follower-faults.ts';
import {
  expectCampaigns,
  expectSteppedDown,
  expectStillLeader,
  usesPreVote,
} from '../checks/leadership.ts';
import { READ_WITHIN_MS } from '../checks/limits.ts';
import {
  expectReadIndex,
  expectReadServed,
  expectReadsAnswered,
  issueRead,
  type Read,
} from '../checks/reads.ts';
import { stateMachinesOf } from '../checks/state-machines.ts';
import {
  bounce,
  dropCampaignsOf,
  electAndCommit,
  firstFollowerOf,
  makeLeader,
} from '../checks/steps.ts';
import { SWARMS } from '../checks/swarm.ts';
import type { RaftCluster, RaftContract } from '../checks/types.ts';
import { workloadOf } from '../checks/workload.ts';
import type { RequestVoteArgs } from '../contract.ts';

/** The largest set of nodes that includes the leader and is not a majority. */
const largestMinorityWith = (cluster: RaftCluster, leader: NodeId) => [
  leader,
  ...without(cluster.nodes, leader).slice(0, Math.floor(cluster.nodes.length / 2) - 1),
];

/** Lets n1 win pre-votes, but drops its RequestVotes. */
function dropVoteRequests(cluster: RaftCluster): void {
  const { n1, n2, n3 } = cluster.ids;
  dropCampaignsOf(cluster, [n2, n3]);
  cluster.drop({ request: 'requestVote' });
  cluster.runUntil(() => workloadOf(cluster).termOf(n1) >= 3, 4000);
  cluster.note(`${n1} has campaigned in terms that the others have not heard of`);
  cluster.endMessageFaults();
}

/** n1 rejoins with a higher term, which the leader can learn only from n1's refusals. */
function rejoinWithHigherTerm(cluster: RaftCluster): void {
  const { n1, n2, n3 } = cluster.ids;
  dropVoteRequests(cluster);
  cluster.isolate(n1);
  workloadOf(cluster).commit({ nodes: [n2, n3] });
  cluster.heal();
}

/** n2 learns of a much higher term from one pre-vote reply, and the next reply says yes. */
function deliverRefusalBeforePreVote(cluster: RaftCluster): void {
  const { n1, n2, n3 } = cluster.ids;
  dropVoteRequests(cluster);
  dropCampaignsOf(cluster, [n1, n3]);
  cluster.delay({ from: n3 }, 40);
  cluster.runUntil(() => workloadOf(cluster).termOf(n2) > 0, 3000);
  cluster.run(100);
  cluster.endMessageFaults();
}

/** A deposed leader is refused, and is elected again before the refusal arrives. */
function delayRefusalPastTerm(cluster: RaftCluster, node: NodeId): void {
  const workload = workloadOf(cluster);
  const delayMs = 1900;
  // Its clock is slow, so that it does not resign before it is heard again.
  cluster.clockRate(node, 0.1);
  cluster.isolate(node);
  workload.commit({ nodes: without(cluster.nodes, node) });

  cluster.drop({ request: true, to: node });
  const refusals = cluster.delay({ reply: true, to: node }, delayMs);
  cluster.heal();
  cluster.runUntil(() => refusals.count > 0, 1000);
  cluster.endMessageFaults();
  cluster.clockRate(node, 1);
  workload.commit();
  makeLeader(cluster, node);
  const secondTermCommit = workload.commit();
  cluster.run(delayMs);
  expectStillLeader(
    cluster,
    secondTermCommit,
    'only a reply from an earlier term has arrived since',
  );
}

/** n2 campaigns first, and its request reaches n1 only when n1 has won that term. */
function delayCompetingVoteRequest(cluster: RaftCluster): void {
  const { n1, n2, n3 } = cluster.ids;
  const delayMs = 2000;

  dropCampaignsOf(cluster, [n1, n3]);
  cluster.drop({ request: 'requestVote', to: n3 });
  const requests = cluster.delay({ request: 'requestVote', from: n2 }, delayMs);
  cluster.runUntil(() => requests.count > 0, 3000);
  makeLeader(cluster, n1, [n1, n3]);
  cluster.heal();
  const firstCommit = workloadOf(cluster).commit();
  cluster.run(delayMs);
  expectStillLeader(cluster, firstCommit, `only an old requestVote of ${n2} has arrived since`);
}

/** Checks that a read is answered, and that the log of `leader` still ends at `lastIndex`. */
function expectReadAddsNoEntry(
  cluster: RaftCluster,
  leader: NodeId,
  lastIndex = workloadOf(cluster).state(leader)?.lastLogIndex,
): void {
  const read = issueRead(cluster, leader);
  cluster.run(READ_WITHIN_MS);
  const lastIndexAfter = workloadOf(cluster).state(leader)?.lastLogIndex;
  cluster.check(
    lastIndexAfter === lastIndex,
    clauses.readWrites,
    `the log of ${leader} ended at ${lastIndex} before and at ${lastIndexAfter} after`,
  );
  expectReadIndex(cluster, read);
}

/** A former leader hears nobody, and asks for pre-votes again before any other node times out. */
function electDespitePreVotes(cluster: RaftCluster): void {
  const workload = workloadOf(cluster);
  const { leader } = workload.commit();
  const rest = without(cluster.nodes, leader);
  for (const node of rest) cluster.cut(node, leader);
  cluster.clockRate(leader, 2);
  // A leader that never steps down fails E2.
  const hasSteppedDown = cluster.runUntil(() => cluster.inspect(leader)?.role !== 'leader', 3000);
  if (hasSteppedDown) workload.commit({ nodes: rest });
  cluster.clockRate(leader, 1);
  cluster.heal();
}

/**
 * Cuts off one of five nodes twice, each time with another follower. Their pre-votes are for the
 * same term, and must not add up to a majority.
 */
function partitionOverlappingMinorities(cluster: RaftCluster): void {
  const workload = workloadOf(cluster);
  const firstCommit = workload.commit();
  const follower = firstFollowerOf(cluster, firstCommit.leader);
  for (const peer of without(cluster.nodes, firstCommit.leader, follower).slice(0, 2)) {
    cluster.partition([follower, peer], without(cluster.nodes, follower, peer));
    cluster.run(1200);
    cluster.heal();
    workload.commit();
  }
  expectStillLeader(
    cluster,
    firstCommit,
    `${follower} was cut off twice, each time with one other follower`,
  );
}

/** Restarts a node that is cut off. It stays cut off, as without a disk it has lost its log. */
function expectPreVoteAfterBoot(cluster: RaftCluster, node: NodeId): void {
  const workload = workloadOf(cluster);
  const term = workload.termOf(node);
  cluster.isolate(node);
  cluster.run(50); // Lets the messages in flight arrive before the restart.
  bounce(cluster, node);
  expectCampaigns(cluster, [node]);
  cluster.check(
    workload.termOf(node) <= term,
    clauses.hopelessTerm,
    `${node} was restarted in term ${term}, has heard nobody since, and is in term ${workload.termOf(node)}`,
  );
}

export const stabilityAndReads: readonly Scenario<RaftContract>[] = [
  {
    id: 'E1',
    title: 'a node that comes back after a long absence does not disturb the leader (pre-vote)',
    points: 1,
    nodes: 3,
    run(cluster) {
      const workload = workloadOf(cluster);
      if (cluster.seed % 2 === 0)
        cluster.runCase('a rival’s request arrives after the election', () =>
          delayCompetingVoteRequest(cluster),
        );
      const { leader } = workload.commit();
      const term = workload.termOf(leader);
      const isolatedFollower = firstFollowerOf(cluster, leader);
      cluster.isolate(isolatedFollower);
      for (let i = 0; i < 5; i++) {
        workload.commit({ nodes: without(cluster.nodes, isolatedFollower) });
        cluster.run(500);
      }
      cluster.heal();
      workload.commit();
      cluster.run(1000);
      expectStillLeader(cluster, { leader, term }, `${isolatedFollower} was cut off and came back`);
      if (cluster.seed % 2 === 1)
        cluster.runCase('a refusal arrives after the next election', () =>
          delayRefusalPastTerm(cluster, leader),
        );
      // In most rounds, another node times out before the first pre-vote reaches it.
      else
        for (let round = 0; round < 8; round++)
          cluster.runCase('a former leader keeps asking for pre-votes', () =>
            electDespitePreVotes(cluster),
          );
    },
  },
  {
    id: 'E2',
    title: 'a leader that can be heard but hears nobody steps down (check-quorum)',
    points: 1,
    nodes: 3,
    sizes: [3, 5, 4],
    run(cluster) {
      const workload = workloadOf(cluster);
      const { leader } = workload.commit();
      const rest = without(cluster.nodes, leader);
      for (const node of rest) cluster.cut(node, leader);
      // Wall clock jumps must delay neither the step-down nor the pre-votes that follow.
      cluster.run(50);
      cluster.jumpClock(leader, -60_000);
      expectSteppedDown(cluster, [leader]);
      cluster.run(50);
      for (const node of rest) cluster.jumpClock(node, -60_000);
      workload.commit({ nodes: rest });
      // The next leader is partitioned into a minority as soon as it is elected.
      cluster.heal();
      const secondLeader = workload.commit().leader;
      cluster.isolate(secondLeader);
      const nextLeader = workload.awaitLeader(without(cluster.nodes, secondLeader));
      cluster.partition(largestMinorityWith(cluster, nextLeader));
      expectSteppedDown(cluster, [nextLeader]);
    },
  },
  {
    id: 'E3',
    title: 'with one link broken the cluster settles on a leader, and works',
    points: 1,
    nodes: 3,
    run(cluster) {
      const workload = workloadOf(cluster);
      const firstCommit = workload.commit();
      const { leader } = firstCommit;
      const follower = firstFollowerOf(cluster, leader);
      cutBetween(cluster, [leader], [follower]);
      cluster.run(1500);
      for (let i = 0; i < 5; i++) {
        expectStillLeader(cluster, firstCommit, `only its link with ${follower} was cut`);
        workload.commit({ nodes: without(cluster.nodes, follower) });
        cluster.run(500);
      }
    },
  },
  {
    id: 'E4',
    title: 'a leader answers a read with an index that is fresh, and writes nothing for it',
    points: 1,
    nodes: 3,
    run(cluster) {
      const workload = workloadOf(cluster);
      expectReadServed(cluster);
      const leader = workload.awaitLeader();
      cluster.run(300);
      expectReadAddsNoEntry(cluster, leader);
      const proposal = workload.propose(leader);
      cluster.note(`the next read comes before index ${proposal?.index} is committed`);
      expectReadAddsNoEntry(cluster, leader, proposal?.index);
      stateMachinesOf(cluster).takeSnapshot(leader);
      cluster.run(100);
      cluster.note(`a snapshot has replaced the whole log of ${leader}`);
      expectReadAddsNoEntry(cluster, leader);
    },
  },
  {
    id: 'E5',
    title: 'a deposed leader does not answer reads with old data',
    points: 2,
    nodes: 5,
    run(cluster) {
      const workload = workloadOf(cluster);
      const { leader } = workload.commit();
      cluster.pause(leader);
      const rest = without(cluster.nodes, leader);
      workload.commit({ nodes: rest });
      cluster.jumpClock(leader, -10_000);
      cluster.resume(leader);
      for (let i = 0; i < 2; i++) issueRead(cluster, leader);
      expectReadsAnswered(cluster, [leader]);
      expectReadServed(cluster);
    },
  },
  {
    id: 'E6',
    title: 'a new leader does not answer reads before it knows what is committed',
    points: 1,
    nodes: 3,
    run(cluster) {
      const workload = workloadOf(cluster);
      const { n1, n2, n3 } = cluster.ids;
      electAndCommit(cluster, n1);
      // n2 and n3 take the entry, but never hear that it is committed; n1 applies it and dies.
      const proposal = workload.propose(n1);
      cluster.runUntil(() => workload.isApplied(proposal?.command ?? '', [n1]), 1000);
      cluster.crash(n1);
      cluster.delay({ request: 'appendEntries' }, 120);
      const nextLeader = workload.awaitLeader([n2, n3]);
      issueRead(cluster, nextLeader);
      for (let i = 0; i < 10; i++) {
        cluster.run(20);
        issueRead(cluster, nextLeader);
      }
      cluster.endMessageFaults();
      cluster.run(1500);
      expectReadServed(cluster, [n2, n3]);
    },
  },
  {
    id: 'E8',
    title: 'a node whose log is behind does not raise the term (pre-vote)',
    points: 1,
    nodes: 3,
    run(cluster) {
      const workload = workloadOf(cluster);
      const { n1, n2, n3 } = cluster.ids;
      electAndCommit(cluster, n1);
      cluster.isolate(n3);
      workload.commit({ nodes: [n1, n2] });
      cluster.crash(n1);
      // n2 and n3 are isolated until their leader leases expire. Then only the campaigns of n3 get
      // through, and n2 must refuse them.
      cluster.partition();
      cluster.run(2000);
      let campaign: RequestVoteArgs | undefined;
      cluster.onSend((m) => {
        if (m.from === n3 && m.method === 'requestVote') campaign ??= m.args;
      });
      dropCampaignsOf(cluster, n2);
      cluster.partition([n2, n3]);
      cluster.runUntil(() => campaign !== undefined, 2000);
      cluster.check(
        campaign === undefined,
        clauses.hopelessTerm,
        `${n3} asks ${n2} for its vote in term ${campaign?.term} with a log up to index ${campaign?.lastLogIndex}; that of ${n2} ends at ${workload.state(n2)?.lastLogIndex}`,
      );
      cluster.endMessageFaults();
      workload.commit({ nodes: [n2, n3] });
      expectPreVoteAfterBoot(cluster, n3);
    },
  },
  {
    id: 'E9',
    title: 'a node that is refused learns of the term that it has missed',
    points: 1,
    nodes: 3,
    run(cluster) {
      const workload = workloadOf(cluster);
      const { n1, n2, n3 } = cluster.ids;
      if (cluster.seed % 2 === 0) rejoinWithHigherTerm(cluster);
      else deliverRefusalBeforePreVote(cluster);
      // Another node may have led meanwhile, and n1 cannot be elected without its entries.
      workload.commit();
      electAndCommit(cluster, n1);
      cluster.isolate(n2);
      workload.commit({ nodes: [n1, n3] });
      // n2 votes for n3 in a new term, and hears no more of it: n3 is gone.
      makeLeader(cluster, n3, [n2, n3], { method: 'appendEntries' });
      cluster.crash(n3);
      cluster.partition();
      cluster.run(3000);
      cluster.endMessageFaults();
      cluster.note(`${n1} has the longer log, ${n2} the higher term; they are connected now`);
      cluster.partition([n1, n2]);
      workload.commit({ nodes: [n1, n2] });
    },
  },
  {
    id: 'E10',
    title: 'a node that is alone in its cluster answers reads',
    points: 1,
    nodes: 1,
    run(cluster) {
      // This read comes before the leader has committed anything, and no other read follows it.
      issueRead(cluster, workloadOf(cluster).awaitLeader());
      workloadOf(cluster).commit();
      expectReadsAnswered(cluster, cluster.nodes);
      expectReadServed(cluster);
    },
  },
  {
    id: 'E11',
    title: 'a node that gets no heartbeats, but can reach all others, does not depose their leader',
    points: 1,
    nodes: 3,
    run(cluster) {
      const workload = workloadOf(cluster);
      const { leader } = workload.commit();
      const term = workload.termOf(leader);
      const cutOffFollower = firstFollowerOf(cluster, leader);
      cluster.run(300);
      cluster.drop({ request: 'appendEntries', from: leader, to: cutOffFollower });
      cluster.run(3000);
      const rest = without(cluster.nodes, cutOffFollower);
      const faultText = `${cutOffFollower} got no heartbeats for 3 s`;
      expectStillLeader(cluster, { leader, term }, faultText);
      workload.commit({ nodes: rest });
      if (!usesPreVote(cluster)) return;
      // If the node has raised its term meanwhile, its first reply deposes the leader.
      cluster.endMessageFaults();
      workload.commit();
      expectStillLeader(cluster, { leader, term }, faultText);
    },
  },
  {
    id: 'E13',
    title: 'whatever happens to a minority, the leader stays and answers reads',
    points: 1,
    nodes: 3,
    sizes: [3, 5, 5, 4],
    run(cluster) {
      const firstCommit = workloadOf(cluster).commit();
      injectIntoMinority(cluster, {
        afterCommand(leader) {
          if (usesPreVote(cluster)) expectReadIndex(cluster, issueRead(cluster, leader));
        },
        afterFault(faultText) {
          if (usesPreVote(cluster))
            expectStillLeader(cluster, firstCommit, `then this was all: ${faultText}`);
        },
      });
      if (cluster.nodes.length === 5 && usesPreVote(cluster))
        cluster.runCase('two minorities overlap', () => partitionOverlappingMinorities(cluster));
      expectReadServed(cluster);
    },
  },
  {
    id: 'E14',
    title: 'a steady stream of commands and reads starves no read, and costs no election',
    points: 1,
    nodes: 3,
    seeds: { test: 2, grade: 10 },
    run(cluster) {
      const workload = workloadOf(cluster);
      const firstCommit = workload.commit();
      const follower = firstFollowerOf(cluster, firstCommit.leader);
      // The only follower that answers is always busy, so a read never finds the leader idle.
      cluster.crash(follower);
      cluster.network({ minMs: 6, typicalMs: 6, tailChance: 0 });
      const reads: Read[] = [];
      for (const endMs = cluster.nowMs + READ_WITHIN_MS + 100; cluster.nowMs < endMs;) {
        if (reads.length % 3 === 0) workload.propose(firstCommit.leader);
        reads.push(issueRead(cluster, firstCommit.leader));
        cluster.run(5);
      }
      for (const pendingRead of reads) expectReadIndex(cluster, pendingRead);
      expectStillLeader(cluster, firstCommit, `only ${follower} has crashed`);
    },
  },
  {
    id: 'E15',
    title: 'under any mix of network faults, every read is fresh and is answered',
    points: 2,
    ...SWARMS.reads,
  },
];
