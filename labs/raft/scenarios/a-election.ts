/** Part A: leader election. Each term has at most one leader, elected promptly (§5.2). */

import type { NodeId, Scenario } from 'faultlab';
import { without } from '../../kit/nodes.ts';
import { clauses } from '../checks/clauses.ts';
import { LONGEST_FAULT_MS } from '../checks/envelope.ts';
import {
  expectAgreedLeader,
  expectCampaigns,
  expectFewRequests,
  expectFollowed,
  expectSteadyState,
  LONG_WINDOW_MS,
} from '../checks/leadership.ts';
import { entriesTo, firstFollowerOf } from '../checks/steps.ts';
import { SWARMS } from '../checks/swarm.ts';
import type { RaftCluster, RaftContract } from '../checks/types.ts';
import { workloadOf } from '../checks/workload.ts';

/** Lets a candidate's requests overtake those of its earlier terms, while nobody is elected. */
function delayRequestsPastTerm(cluster: RaftCluster, leader: NodeId): void {
  const candidate = firstFollowerOf(cluster, leader);
  cluster.isolate(leader);
  cluster.drop({ request: true, from: without(cluster.nodes, candidate) });
  cluster.drop({ reply: 'requestVote' });
  cluster.delay({ request: 'requestVote' }, () => cluster.rng.pick([1, 900]));
  cluster.run(2000);
  cluster.endMessageFaults();
  cluster.heal();
  workloadOf(cluster).awaitLeader();
}

/** Delays all votes, so that they reach candidates that have gone on to a later term. */
function delayVotesPastTerm(cluster: RaftCluster, leader: NodeId): void {
  cluster.isolate(leader);

  cluster.delay({ reply: 'requestVote' }, () => cluster.rng.int(500, 900), { forMs: 2500 });
  cluster.run(2500);
  cluster.heal();
  workloadOf(cluster).awaitLeader();
}

/** How many campaigns {@link deliverVotesInNextCampaign} disturbs, and how long each may take. */
const STALLED_CAMPAIGNS = 6;
const CAMPAIGN_WITHIN_MS = 3000;

/**
 * Holds back the votes of each campaign until the next has begun. A short `timeoutMs` would discard
 * them, so the candidate also stands still while it saves its own vote, for nearly as long as its
 * last campaign took. Then it asks late, and its calls outlast its election timer.
 */
function deliverVotesInNextCampaign(cluster: RaftCluster): void {
  const workload = workloadOf(cluster);
  const leader = workload.awaitLeader();
  const candidate = firstFollowerOf(cluster, leader);
  const voters = without(cluster.nodes, leader, candidate);
  cluster.isolate(leader);
  cluster.drop({ request: true, from: voters });
  let lastCampaignMs = 0;
  for (let round = 0; round < STALLED_CAMPAIGNS; round++) {
    const [term, startMs] = [workload.termOf(candidate), cluster.nowMs];
    const votes = cluster.hold({ reply: 'requestVote', to: candidate });
    if (round > 1) {
      cluster.pause(candidate);
      cluster.run(lastCampaignMs * cluster.rng.real(0.7, 1));
      cluster.resume(candidate);
    }
    cluster.runUntil(() => workload.termOf(candidate) > term, CAMPAIGN_WITHIN_MS);
    lastCampaignMs = cluster.nowMs - startMs;
    // From now on the voters do not time out, and so leave each term to the candidate.
    if (round === 0) for (const voter of voters) cluster.clockRate(voter, 0.1);
    votes.end();
    cluster.run(0);
  }
  for (const voter of voters) cluster.clockRate(voter, 1);
  cluster.endMessageFaults();
  cluster.heal();
  workload.awaitLeader();
}

/**
 * Lets a candidate win after its timer has begun the next pre-vote, whose replies come later still.
 */
function delayPreVotesPastElection(cluster: RaftCluster, leader: NodeId): void {
  const candidate = firstFollowerOf(cluster, leader);
  cluster.run(200);
  cluster.isolate(leader);
  cluster.drop({ request: true, from: without(cluster.nodes, candidate) });
  const votesBefore = cluster.count('requests', 'requestVote');
  cluster.delay(
    { reply: true, where: () => cluster.count('requests', 'requestVote') > votesBefore },
    600,
  );
  cluster.run(2000);
  cluster.endMessageFaults();
  cluster.heal();
  workloadOf(cluster).awaitLeader();
}

/**
 * Changes leaders until one has led three times. This exposes timers left over from an earlier
 * term.
 */
function electRepeatedly(cluster: RaftCluster): void {
  const awaitAgreedLeader = () => expectAgreedLeader(cluster, cluster.nodes);
  const leaders: NodeId[] = [];
  for (
    let leader = awaitAgreedLeader();
    leaders.filter((id) => id === leader).length < 2;
    leader = awaitAgreedLeader()
  ) {
    leaders.push(leader);
    cluster.isolate(leader);
    workloadOf(cluster).awaitLeader(without(cluster.nodes, leader));
    cluster.heal();
  }
  cluster.run(500);
}

export const election: readonly Scenario<RaftContract>[] = [
  {
    id: 'A1',
    title: 'three nodes elect a leader, and agree on its term',
    points: 2,
    nodes: 3,
    run(cluster) {
      const workload = workloadOf(cluster);
      // All messages have the same latency, so only randomised timeouts can break a tie.
      cluster.network({ minMs: 8, typicalMs: 8, tailChance: 0 });
      let firstTerm: number | undefined;
      cluster.onSend((m) => {
        if (m.method === 'requestVote') firstTerm ??= m.args.term;
      });
      expectFollowed(cluster, workload.awaitLeader());
      cluster.check(
        firstTerm === 1,
        clauses.firstTerm,
        `the first requestVote was for term ${firstTerm}`,
      );
    },
  },
  {
    id: 'A2',
    title: 'on a calm network the leader stays leader',
    points: 1,
    nodes: 3,
    run(cluster) {
      workloadOf(cluster).awaitLeader();
      cluster.run(500);
      expectSteadyState(cluster, LONG_WINDOW_MS);
    },
  },
  {
    id: 'A3',
    title: 'when the leader is cut off, the others elect one; the old one follows when it returns',
    points: 2,
    nodes: 3,
    run(cluster) {
      const workload = workloadOf(cluster);
      const oldLeader = workload.awaitLeader();
      cluster.isolate(oldLeader);
      const rest = without(cluster.nodes, oldLeader);
      workload.awaitLeader(rest);
      cluster.heal();
      const hasOneLeader = () =>
        cluster.nodes.filter((node) => workload.state(node)?.role === 'leader').length === 1;
      cluster.check(
        cluster.runUntil(hasOneLeader, 2000),
        clauses.twoLeadersStay,
        `2 s after the network healed: ${workload.describe()}`,
      );
      if (cluster.seed % 2 === 1) return;
      cluster.runCase('a node leads for the third time', () => electRepeatedly(cluster));
      expectSteadyState(cluster, 700);
    },
  },
  {
    id: 'A4',
    title: 'no leader is elected without a majority; once it is back, one is',
    points: 2,
    nodes: 5,
    run(cluster) {
      const workload = workloadOf(cluster);
      const leader = workload.awaitLeader();
      // A node that wins here has no majority, which an invariant detects.
      cluster.partition(without(cluster.nodes, leader).slice(0, 2));
      cluster.run(2500);
      cluster.heal();
      workload.awaitLeader();
    },
  },
  {
    id: 'A5',
    title: 'half of an even cluster is no majority; together the halves elect a leader',
    points: 2,
    nodes: 4,
    run(cluster) {
      const workload = workloadOf(cluster);
      const leader = workload.awaitLeader();
      const others = without(cluster.nodes, leader);
      const half = others.slice(0, 2);
      cluster.partition(half, [leader, ...others.slice(2)]);
      cluster.run(2500);
      cluster.heal();
      workload.awaitLeader();
    },
  },
  {
    id: 'A7',
    title: 'votes that come late, twice or from an older term never make two leaders',
    points: 2,
    nodes: 5,
    seeds: { test: 12, grade: 100 },
    run(cluster) {
      const [tailChance, tailMs] = [cluster.rng.pick([0.2, 0.5]), cluster.rng.pick([400, 1200])];
      cluster.network({ tailChance, tailMs, duplicateChance: 0.2 });
      for (let round = 0; round < 8; round++) {
        cluster.run(round === 0 ? 400 : 200);
        const leader = workloadOf(cluster).leader();
        if (leader !== undefined) cluster.isolate(leader);
        cluster.run(150);
        cluster.heal();
      }
      cluster.network({ tailChance: 0, duplicateChance: 0 });
      const leader = workloadOf(cluster).awaitLeader();
      if (cluster.seed % 3 === 0)
        cluster.runCase('requests for votes overtake older ones', () =>
          delayRequestsPastTerm(cluster, leader),
        );
      if (cluster.seed % 3 === 1)
        cluster.runCase('votes arrive a term late', () => delayVotesPastTerm(cluster, leader));
      if (cluster.seed % 6 === 2)
        cluster.runCase('pre-votes arrive after the election', () =>
          delayPreVotesPastElection(cluster, leader),
        );
      cluster.runCase('votes arrive during the next campaign', () =>
        deliverVotesInNextCampaign(cluster),
      );
    },
  },
  {
    id: 'A9',
    title: 'a candidate that is not elected gives no other vote in the same term',
    points: 2,
    nodes: 5,
    run(cluster) {
      const workload = workloadOf(cluster);
      const { n1, n2, n3, n4, n5 } = cluster.ids;
      // Three nodes sleep past their election timeouts, and wake up as candidates of one term.
      for (const node of [n4, n5]) cluster.clockRate(node, 0.1);
      cluster.run(50);
      for (const node of [n1, n2, n3]) cluster.pause(node);
      cluster.run(1100);
      // n1 is heard and wins; n2 learns of it by heartbeats. Then the request of n3 reaches n2. A
      // node may refuse all votes while it hears a leader, so on even seeds n2 gets only one
      // heartbeat.
      const deliversOneHeartbeat = cluster.seed % 2 === 0;

      cluster.drop(entriesTo(n2));
      if (deliversOneHeartbeat) cluster.drop({ request: 'appendEntries', to: n2 }, { skip: 1 });
      cluster.drop({ request: 'requestVote', from: [n2, n4, n5] });
      cluster.drop({ request: 'requestVote', from: n3, to: [n1, n4, n5] });
      cluster.delay({ request: 'requestVote', from: n1 }, 30);
      cluster.delay({ request: 'requestVote', from: n3 }, deliversOneHeartbeat ? 900 : 300);
      for (const node of [n1, n2, n3]) cluster.resume(node);
      cluster.run(deliversOneHeartbeat ? 1200 : 600);
      cluster.endMessageFaults();
      for (const node of [n4, n5]) cluster.clockRate(node, 1);
      cluster.run(1000);
      expectFollowed(cluster, workload.awaitLeader());
    },
  },
  {
    id: 'A10',
    title: 'an old leader that hears nobody does not prevent the election of a new one',
    points: 1,
    nodes: 5,
    run(cluster) {
      const workload = workloadOf(cluster);
      const oldLeader = workload.awaitLeader();
      const rest = without(cluster.nodes, oldLeader);
      cluster.isolate(oldLeader);
      const newLeader = workload.awaitLeader(rest);
      expectFollowed(cluster, newLeader, rest);
      // All hear the old leader, if it still sends; it hears nobody, and so learns of no new term.
      cluster.heal();
      cluster.cut(rest, oldLeader);
      cluster.crash(newLeader);
      cluster.note(`${oldLeader} can be heard again, hears nobody, and ${newLeader} has crashed`);
      workload.awaitLeader(without(rest, newLeader));
    },
  },
  {
    id: 'A11',
    title: 'setting a wall clock neither starts an election nor prevents one',
    points: 1,
    nodes: 3,
    run(cluster) {
      const workload = workloadOf(cluster);
      const leader = workload.awaitLeader();
      const term = workload.termOf(leader);
      expectFollowed(cluster, leader);
      for (const ms of [60_000, 60_000, -90_000, 60_000, 60_000]) {
        cluster.run(cluster.rng.int(50, 150));
        for (const node of cluster.nodes) cluster.jumpClock(node, ms);
        cluster.run(400);
        const currentTerm = workload.termOf(workload.awaitLeader());
        cluster.check(
          currentTerm === term,
          clauses.needlessElection,
          `term ${term} became ${currentTerm} when the wall clocks were set by ${ms / 1000} s; ${workload.describe()}`,
        );
      }
      cluster.isolate(leader);
      for (const node of cluster.nodes) cluster.jumpClock(node, -60_000);
      workload.awaitLeader(without(cluster.nodes, leader));
    },
  },
  {
    id: 'A12',
    title: 'after a long time without a majority, a leader is elected as soon as ever',
    points: 2,
    nodes: 3,
    sizes: [3, 2],
    seeds: { test: 2, grade: 10 },
    run(cluster) {
      workloadOf(cluster).awaitLeader();
      cluster.partition();
      cluster.run(LONGEST_FAULT_MS);
      for (let i = 0; i < 2; i++) {
        cluster.run(1);
        expectCampaigns(cluster, cluster.nodes);
      }
      cluster.heal();
      expectAgreedLeader(cluster, cluster.nodes);
    },
  },
  {
    id: 'A13',
    title: 'under any mix of network faults, a connected majority agrees on one leader',
    points: 2,

    ...SWARMS.elections,
  },
  {
    id: 'A14',
    title: 'an idle cluster sends few messages, also after many elections',
    points: 1,
    nodes: 3,
    run(cluster) {
      cluster.runCase('a node leads for the third time', () => electRepeatedly(cluster));
      expectFewRequests(cluster);
    },
  },
];
