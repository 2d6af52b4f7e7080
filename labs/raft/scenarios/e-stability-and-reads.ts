/** Part E: stable leaders under partial partitions, and ReadIndex reads (thesis §6.4, §9.6). */

import { planned, type Scenario } from 'faultlab';
import { without } from '../../kit/nodes.ts';
import { actions, drawPlan } from '../checks/plans.ts';
import { expectReadServed, read } from '../checks/reads.ts';
import { RANDOM, SCRIPTED } from '../checks/seeds.ts';
import { electAndCommit, firstFollowerOf, isCampaign, makeLeader } from '../checks/steps.ts';
import type { RaftContract } from '../checks/types.ts';
import { raft } from '../checks/workload.ts';
import type { RequestVoteArgs } from '../contract.ts';

export const stabilityAndReads: readonly Scenario<RaftContract>[] = [
  {
    id: 'E1',
    title: 'a node that comes back after a long absence does not disturb the leader (pre-vote)',
    points: 2,
    nodes: 3,
    seeds: SCRIPTED,
    lookAt: 'what happens to the term of a node that cannot win? (thesis §9.6)',
    run(cluster) {
      const workload = raft(cluster);
      const { leader } = workload.commit();
      const term = workload.termOf(leader);
      const isolated = firstFollowerOf(cluster, leader);
      cluster.isolate(isolated);
      for (let i = 0; i < 5; i++) {
        workload.commit({ nodes: without(cluster.nodes, isolated) });
        cluster.run(500);
      }
      cluster.heal();
      workload.commit();
      cluster.run(1000);
      const currentTerm = workload.termOf(workload.elect());
      cluster.expect(currentTerm === term, {
        ruleId: 'disturbed',
        rule: 'A node that rejoins does not depose a working leader (pre-vote, thesis §9.6)',
        evidence: `${leader} led term ${term} until ${isolated} came back; now it is term ${currentTerm}`,
      });
    },
  },
  {
    id: 'E2',
    title: 'a leader that can be heard but hears nobody steps down (check-quorum)',
    points: 2,
    nodes: 3,
    seeds: SCRIPTED,
    lookAt: 'how does a leader notice that nobody answers it? (thesis §6.2)',
    run(cluster) {
      const workload = raft(cluster);
      const { leader } = workload.commit();
      const rest = without(cluster.nodes, leader);
      for (const node of rest) cluster.cut(node, leader);
      const hasSteppedDown = () => workload.state(leader)?.role !== 'leader';
      cluster.expect(cluster.runUntil(hasSteppedDown, 3000), {
        ruleId: 'deaf-leader',
        rule: 'A leader without answers from a majority steps down (check-quorum, thesis §6.2)',
        evidence: `${leader} heard nobody for 3 s: ${workload.describe()}`,
      });
      workload.commit({ nodes: rest, withinMs: 5000 });
    },
  },
  {
    id: 'E3',
    title: 'with one link broken the cluster settles on a leader, and works',
    points: 1,
    nodes: 3,
    seeds: SCRIPTED,
    lookAt: 'why should a node that hears the leader help another to depose it? (thesis §4.2.3)',
    run(cluster) {
      const workload = raft(cluster);
      const { leader } = workload.commit();
      const before = workload.termOf(leader);
      const unreachable = firstFollowerOf(cluster, leader);
      cluster.cut(leader, unreachable);
      cluster.cut(unreachable, leader);
      cluster.run(1500);
      for (let i = 0; i < 5; i++) {
        const current = workload.elect();
        const proposal = workload.propose(current);
        const isCommitted = () => workload.isAppliedAnywhere(proposal?.command ?? '');
        cluster.expect(proposal !== undefined && cluster.runUntil(isCommitted, 1000), {
          ruleId: 'no-commit',
          rule: 'One broken link does not stop a cluster of three',
          evidence: `${proposal?.command ?? 'a command'} was not committed by ${current} within 1 s: ${workload.describe()}`,
        });
        cluster.run(500);
      }
      const after = workload.termOf(workload.elect());
      cluster.expect(after === before, {
        ruleId: 'leader-flapping',
        rule: 'A partial partition does not make leaders take turns (thesis §4.2.3, §9.6)',
        evidence: `the term went from ${before} to ${after} in 4 s, with only ${leader}–${unreachable} cut`,
      });
    },
  },
  {
    id: 'E4',
    title: 'a leader answers a read with an index that is fresh, and writes nothing for it',
    points: 1,
    nodes: 3,
    seeds: SCRIPTED,
    lookAt: 'what must a leader hear before it may answer? (thesis §6.4)',
    run(cluster) {
      const workload = raft(cluster);
      expectReadServed(cluster);
      const leader = workload.elect();
      cluster.run(300);
      const end = workload.state(leader)?.lastLogIndex;
      read(cluster, leader, 0);
      cluster.run(1000);
      cluster.expect(workload.state(leader)?.lastLogIndex === end, {
        kind: 'contract',
        ruleId: 'read-writes',
        rule: 'readIndex writes nothing to the log (contract)',
        evidence: `the log of ${leader} ended at ${end} before and at ${workload.state(leader)?.lastLogIndex} after`,
      });
    },
  },
  {
    id: 'E5',
    title: 'a deposed leader does not answer reads with old data',
    points: 2,
    nodes: 5,
    seeds: SCRIPTED,
    lookAt: 'can a leader be deposed without noticing?',
    run(cluster) {
      const workload = raft(cluster);
      const { leader } = workload.commit();
      cluster.pause(leader);
      const rest = without(cluster.nodes, leader);
      const { index } = workload.commit({ nodes: rest });
      cluster.jumpClock(leader, -10_000);
      cluster.resume(leader);
      const reads = [read(cluster, leader, index), read(cluster, leader, index)];
      cluster.run(1500);
      const answered = reads.every(({ answer }) => answer !== undefined);
      cluster.expect(answered, {
        ruleId: 'read-not-answered',
        rule: 'A leader that is deposed answers its reads with null (contract, readIndex)',
        evidence: `${leader} was deposed by ${rest.join(',')}, and did not answer a read within 1.5 s: ${workload.describe()}`,
      });
      expectReadServed(cluster);
    },
  },
  {
    id: 'E6',
    title: 'a new leader does not answer reads before it knows what is committed',
    points: 1,
    nodes: 3,
    seeds: SCRIPTED,
    lookAt: 'what does a new leader know of commitIndex? (§8, thesis §6.4 step 1)',
    run(cluster) {
      const workload = raft(cluster);
      const { n1, n2, n3 } = cluster.ids;
      electAndCommit(cluster, n1);
      // n2 and n3 take the entry, but never hear that it is committed; n1 applies it and dies.
      const proposal = workload.propose(n1);
      const index = proposal?.index ?? 0;
      cluster.runUntil(() => workload.isApplied(proposal?.command ?? '', [n1]), 1000);
      cluster.crash(n1);
      cluster.filter((m) =>
        m.kind === 'request' && m.method === 'appendEntries' ? 120 : undefined,
      );
      const next = workload.elect([n2, n3], 4000);
      read(cluster, next, index);
      for (let i = 0; i < 10; i++) {
        cluster.run(20);
        read(cluster, next, index);
      }
      cluster.filter(undefined);
      cluster.run(1500);
      expectReadServed(cluster, [n2, n3]);
    },
  },
  {
    id: 'E7',
    title: 'through one-way cuts, pauses and clock jumps no read is stale, and work continues',
    points: 2,
    nodes: 5,
    seeds: RANDOM,
    lookAt: 'what does this leader know for sure at the moment it answers?',
    ...planned(actions, (draw, ids) =>
      drawPlan([draw, ids], {
        durationMs: 4500,
        faults: [
          'deafLeader',
          'pauseLeader',
          'isolateLeader',
          'leaderWithOne',
          'jumpClock',
          'read',
        ],
      }).map((step) =>
        step.do === 'propose' && draw.chance(0.3) ? { ...step, do: 'read' as const } : step,
      ),
    ),
    run: (cluster) => expectReadServed(cluster, raft(cluster).recover()),
  },
  {
    id: 'E8',
    title: 'a node whose log is behind does not raise the term (pre-vote)',
    points: 1,
    nodes: 3,
    seeds: SCRIPTED,
    lookAt: 'what exactly would a voter have to check before it says that it would vote?',
    run(cluster) {
      const workload = raft(cluster);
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
      cluster.filter((m) => {
        if (!isCampaign(m)) return undefined;
        if (m.from === n3 && m.method === 'requestVote') campaign ??= m.body;
        return m.from === n2 ? 'drop' : undefined;
      });
      cluster.partition([n2, n3]);
      cluster.runUntil(() => campaign !== undefined, 2000);
      cluster.expect(campaign === undefined, {
        ruleId: 'hopeless-term',
        rule: 'A node that could not win does not raise the term (pre-vote, thesis §9.6)',
        evidence: `${n3} asks ${n2} for its vote in term ${campaign?.term} with a log up to index ${campaign?.lastLogIndex}; that of ${n2} ends at ${workload.state(n2)?.lastLogIndex}`,
      });
      cluster.filter(undefined);
      workload.commit({ nodes: [n2, n3] });
    },
  },
  {
    id: 'E9',
    title: 'a node that is refused learns of the term that it has missed',
    points: 1,
    nodes: 3,
    seeds: SCRIPTED,
    lookAt: 'what does a node do with the term in the reply to a pre-vote?',
    run(cluster) {
      const workload = raft(cluster);
      const { n1, n2, n3 } = cluster.ids;
      electAndCommit(cluster, n1);
      cluster.isolate(n2);
      workload.commit({ nodes: [n1, n3] });
      // n2 votes for n3 in a new term, and hears no more of it: n3 is gone.
      makeLeader(cluster, n3, [n2, n3], (m) => m.method === 'appendEntries');
      cluster.crash(n3);
      cluster.partition();
      cluster.run(3000);
      cluster.filter(undefined);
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
    seeds: SCRIPTED,
    lookAt: 'what does a read wait for when there is nobody to ask?',
    run: (cluster) => expectReadServed(cluster),
  },
  {
    id: 'E11',
    title: 'a node that gets no heartbeats, but can reach all others, does not depose their leader',
    points: 1,
    nodes: 3,
    seeds: SCRIPTED,
    lookAt: 'what does a leader answer when it is asked whether it would vote for somebody else?',
    run(cluster) {
      const workload = raft(cluster);
      const { leader } = workload.commit();
      const term = workload.termOf(leader);
      const deaf = firstFollowerOf(cluster, leader);
      cluster.run(300);
      cluster.filter((m) =>
        m.method === 'appendEntries' && m.from === leader && m.to === deaf ? 'drop' : undefined,
      );
      cluster.run(3000);
      const rest = without(cluster.nodes, deaf);
      const currentTerm = workload.termOf(workload.elect());
      cluster.expect(currentTerm === term && workload.leader(rest) === leader, {
        ruleId: 'disturbed',
        rule: 'A node that does not hear a working leader does not depose it (thesis §4.2.3, §9.6)',
        evidence: `${leader} led term ${term}; 3 s after its heartbeats to ${deaf} began to get lost: ${workload.describe()}`,
      });
      workload.commit({ nodes: rest });
    },
  },
];
