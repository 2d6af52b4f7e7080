/** Part B: log replication. All nodes apply the same entries in the same order (§5.3, §5.4). */

import type { NodeId, Scenario } from 'faultlab';
import { without } from '../../kit/nodes.ts';
import { clauses } from '../checks/clauses.ts';
import { SPECIAL_CHARACTERS } from '../checks/commands.ts';
import { expectFewBytes } from '../checks/costs.ts';
import { BACKLOG_MAX, LONGEST_COMMAND_CHARACTERS, LONGEST_FAULT_MS } from '../checks/envelope.ts';
import { injectIntoMinority } from '../checks/follower-faults.ts';
import { leaderChurnScenario } from '../checks/leader-changes.ts';
import { expectQuickCommits } from '../checks/leadership.ts';
import {
  dropCampaignsOf,
  electAndCommit,
  entriesTo,
  firstFollowerOf,
  lastEntryIndexOf,
  lastEntryIndexOfMessage,
  makeLeader,
} from '../checks/steps.ts';
import { SWARMS } from '../checks/swarm.ts';
import type { RaftCluster, RaftContract, RaftMessage } from '../checks/types.ts';
import { workloadOf } from '../checks/workload.ts';

/** The index up to which a reply confirms the entries of its request; 0 if there were none. */
function confirmedIndexOf(m: RaftMessage): number {
  const isConfirmed = m.kind === 'reply' && m.method === 'appendEntries' && m.body.success;
  return isConfirmed ? lastEntryIndexOf(m.args) : 0;
}

/**
 * A follower misses three commands. Any two fit into a message, but all three just exceed its
 * limit.
 */
function expectLongCommandsSplit(cluster: RaftCluster): void {
  const workload = workloadOf(cluster);
  const { leader } = workload.commit();
  const follower = firstFollowerOf(cluster, leader);
  cluster.isolate(follower);
  for (const characters of [275_000, 275_000, LONGEST_COMMAND_CHARACTERS]) {
    workload.propose(leader, workload.newCommand(characters));
    workload.expectCaughtUp({ nodes: without(cluster.nodes, follower) });
  }
  cluster.note(`${follower} has missed three commands, 1.05 MB in all`);
  cluster.heal();
  workload.expectCaughtUp();
}

/**
 * `n1` leads, loses entries that only `n2` has confirmed, and leads again while `n2` is away. So no
 * reply of `n2` corrects what `n1` may remember of it.
 */
function reelectWithoutFormerFollower(cluster: RaftCluster): void {
  const workload = workloadOf(cluster);
  const { n1, n2, n3, n4, n5 } = cluster.ids;
  electAndCommit(cluster, n1);
  cluster.partition([n1, n2]);
  workload.proposeMany(n1, 10);
  const lastIndexOf = (node: NodeId) => workload.state(node)?.lastLogIndex ?? 0;
  cluster.runUntil(() => lastIndexOf(n2) >= lastIndexOf(n1), 2000);
  cluster.run(100);
  cluster.note(`${n1} leads; ten entries reach ${n2} only, which confirms them`);
  makeLeader(cluster, n3, [n3, n4, n5]);
  cluster.heal();
  workload.commit();
  cluster.note(`${n3} leads, and its log has replaced these entries everywhere`);
  makeLeader(cluster, n1, [n1, n4, n5], entriesTo(n5, lastIndexOf(n1)));
  dropCampaignsOf(cluster, cluster.nodes);
  cluster.note(`${n1} leads again while ${n2} is away; what it takes now reaches ${n4} only`);
  const commands = workload.proposeMany(n1, 2);
  workload.expectNoProgress(commands, 300, `they reached only ${n4}: two of five have them`);
  cluster.endMessageFaults();
  cluster.heal();
  workload.commit();
}

export const replication: readonly Scenario<RaftContract>[] = [
  {
    id: 'B1',
    title: 'commands are applied by all nodes, in the order of the log',
    points: 1,
    nodes: 3,
    run(cluster) {
      const workload = workloadOf(cluster);
      for (let i = 0; i < 5; i++) workload.commit();
    },
  },
  {
    id: 'B2',
    title: 'with one follower away commands are committed; it catches up when it returns',
    points: 1,
    nodes: 3,
    run(cluster) {
      const workload = workloadOf(cluster);
      const { leader } = workload.commit();
      const isolatedFollower = firstFollowerOf(cluster, leader);
      cluster.isolate(isolatedFollower);
      const rest = without(cluster.nodes, isolatedFollower);
      for (let i = 0; i < 4; i++) workload.commit({ nodes: rest });
      cluster.heal();
      workload.commit();
    },
  },
  {
    id: 'B3',
    title: 'nothing is committed without a majority; once it is back, all is',
    points: 1,
    nodes: 5,
    run(cluster) {
      const workload = workloadOf(cluster);
      const { leader } = workload.commit();
      const follower = firstFollowerOf(cluster, leader);
      cluster.partition([leader, follower]);
      const commands = workload.proposeMany(leader, 3);
      workload.expectNoProgress(commands, 2000, `only ${leader} and ${follower} are connected`);
      cluster.heal();
      workload.commit();
    },
  },
  {
    id: 'B4',
    title: 'an entry of an older term is not committed by counting (Figure 8)',
    points: 3,
    nodes: 5,
    run(cluster) {
      const workload = workloadOf(cluster);
      const { n1, n2, n3, n4, n5 } = cluster.ids;
      // (a) n1 leads; its new entry reaches n2 only.
      electAndCommit(cluster, n1);
      cluster.partition([n1, n2]);
      workload.propose(n1);
      cluster.run(300);
      cluster.note(`${n1} leads; its last entry reaches ${n2} only, then ${n1} is cut off`);
      // (b) n1 is away; n5 is elected by n3 and n4 and takes an entry that reaches nobody.
      makeLeader(cluster, n5, [n3, n4, n5], entriesTo([n3, n4]));
      workload.propose(n5);
      cluster.run(100);
      cluster.note(
        `${n5} leads and takes another entry, which reaches nobody; then ${n5} is cut off`,
      );
      // (c) n1 is back, leads, and its old entry reaches n3: a majority holds it. What n1 adds in
      // this term reaches n3 too, but not n2.
      const oldLastIndex = workload.state(n2)?.lastLogIndex ?? 0;
      makeLeader(cluster, n1, [n1, n2, n3], entriesTo(n2, oldLastIndex));
      workload.propose(n1);
      cluster.run(400);
      cluster.note(
        `${n1} leads again: its old entry is now on ${n1}, ${n2} and ${n3}; then ${n1} is cut off`,
      );
      // (d) n1 is away again; n2 and n4 may vote for n5, and n5 overwrites the old entry. (In the
      // paper nodes crash here; being cut off is the same to the others, and needs no disk yet.)
      makeLeader(cluster, n5, [n2, n4, n5]);
      cluster.note(`${n5} is elected by ${n2} and ${n4}, which is allowed`);
      workload.commit({ nodes: [n2, n4, n5] });
    },
  },
  {
    id: 'B5',
    title: 'entries of a cut-off leader are replaced by those that the majority committed',
    points: 1,
    nodes: 3,
    run(cluster) {
      const workload = workloadOf(cluster);
      const { leader } = workload.commit();
      cluster.isolate(leader);
      const uncommittedCommands = workload.proposeMany(leader, 3);
      const rest = without(cluster.nodes, leader);
      workload.commit({ nodes: rest });
      workload.commit({ nodes: rest });
      cluster.heal();
      workload.commit();
      workload.expectNoProgress(
        uncommittedCommands,
        300,
        'they stood only in the log of a deposed leader',
      );
    },
  },
  {
    id: 'B6',
    title: 'a log with 60 wrong entries is corrected with few messages',
    points: 1,
    nodes: 5,
    run(cluster) {
      const workload = workloadOf(cluster);
      const { leader } = workload.commit();
      const follower = firstFollowerOf(cluster, leader);
      cluster.partition([leader, follower]);
      for (let i = 0; i < 6; i++) {
        workload.proposeMany(leader, 10);
        cluster.run(60);
      }
      const rest = without(cluster.nodes, leader, follower);
      cluster.partition(rest);
      const nextLeader = workload.awaitLeader(rest);
      workload.proposeMany(nextLeader, 60);
      workload.commit({ nodes: rest });
      // The next leader begins with nextIndex after its own 60 entries.
      const connectedNodes = without(cluster.nodes, nextLeader);
      cluster.partition(connectedNodes);
      // The heartbeats of the leader that is cut off do not count.
      let requestCount = 0;
      cluster.onSend((m) => {
        if (m.kind === 'request' && m.method === 'appendEntries' && m.from !== nextLeader)
          requestCount++;
      });
      workload.commit({ nodes: connectedNodes });
      cluster.check(
        requestCount <= 100,
        clauses.slowCatchUp,
        `${requestCount} AppendEntries until two logs, 60 entries astray, agreed again`,
      );
    },
  },
  {
    id: 'B7',
    title: 'a long log of an old term does not win over a short log of a newer one',
    points: 1,
    nodes: 3,
    run(cluster) {
      const workload = workloadOf(cluster);
      const { n1, n2, n3 } = cluster.ids;
      electAndCommit(cluster, n1);
      cluster.isolate(n1);
      workload.proposeMany(n1, 10);
      workload.commit({ nodes: [n2, n3] });
      // n1 has the longer log and the follower has the newer one, so only the follower may win.
      const leader = workload.awaitLeader([n2, n3]);
      const follower = leader === n2 ? n3 : n2;
      cluster.crash(leader);
      cluster.partition([n1, follower]);
      cluster.delay({ request: ['requestVote', 'preVote'], from: follower }, 400, { forMs: 2000 });
      cluster.run(2000);
      workload.commit({ nodes: [n1, follower] });
    },
  },
  {
    id: 'B8',
    title: 'an AppendEntries that comes late does not cut off what came after it',
    points: 1,
    nodes: 3,
    run(cluster) {
      const workload = workloadOf(cluster);
      const { n1, n2, n3 } = cluster.ids;
      electAndCommit(cluster, n1);
      cluster.isolate(n3);
      // Heartbeats and every third batch of entries to n2 are delayed, so newer ones overtake them.
      let count = 0;
      cluster.delay(
        {
          request: 'appendEntries',
          to: n2,
          where: (m) => m.args.entries.length === 0 || ++count % 3 === 0,
        },
        260,
      );
      for (let i = 0; i < 20; i++) {
        workload.propose(n1);
        cluster.run(40);
      }
      cluster.run(400);
      cluster.endMessageFaults();
      // n1 crashes, so n2 must hold every committed entry.
      cluster.crash(n1);
      cluster.partition([n2, n3]);
      workload.commit({ nodes: [n2, n3] });
      cluster.restart(n1);
      cluster.heal();
      workload.commit();
      cluster.sometimes('some AppendEntries came late', cluster.faultCount('late') > 0);
    },
  },
  {
    id: 'B9',
    title: 'each command goes to each follower about once',
    points: 1,
    nodes: 3,
    run: expectFewBytes,
  },
  {
    id: 'B10',
    title: 'a leader that is elected again counts nothing from its earlier term',
    points: 1,
    nodes: 5,
    run(cluster) {
      const workload = workloadOf(cluster);
      const { n1, n2, n3, n4, n5 } = cluster.ids;
      makeLeader(cluster, n1);
      const { index } = workload.commit();
      // n2 takes ten entries from n1, and says so twice; the first reply is very late. The clocks
      // of both are slow, so that n1 is still waiting for that reply.
      const delayMs = 4500;
      const lastIndex = index + 10;
      let replies = 0;
      cluster.partition([n1, n2]);
      for (const node of [n1, n2]) cluster.clockRate(node, 0.2);
      cluster.delay(
        { from: n2, where: (m) => confirmedIndexOf(m) === lastIndex && ++replies === 1 },
        delayMs,
      );
      workload.proposeMany(n1, 10);
      cluster.runUntil(() => replies > 0, 2000);
      const arrivalMs = cluster.nowMs + delayMs;
      cluster.runUntil(() => replies > 1, 1500);
      cluster.run(50);
      for (const node of [n1, n2]) cluster.clockRate(node, 1);
      cluster.note(
        `${n1} leads; ten entries reach ${n2} only, and one of its replies is long delayed`,
      );
      // The other three never get these entries. They elect n3, which all nodes then follow.
      makeLeader(cluster, n3, [n3, n4, n5]);
      workload.commit({ nodes: [n3, n4, n5] });
      cluster.heal();
      workload.commit();
      cluster.note(`${n3} leads, and its log has replaced these entries everywhere`);
      makeLeader(cluster, n1);
      dropCampaignsOf(cluster, cluster.nodes);
      cluster.drop(entriesTo([n2, n4, n5]));
      cluster.note(`${n1} leads again; what it takes now reaches ${n3} only`);
      const commands = workload.proposeMany(n1, 4);
      const waitMs = Math.max(600, arrivalMs + 300 - cluster.nowMs);
      workload.expectNoProgress(commands, waitMs, `they reached only ${n3}: two of five have them`);
      cluster.endMessageFaults();
      workload.commit();
      cluster.runCase('a leader returns while its follower is away', () =>
        reelectWithoutFormerFollower(cluster),
      );
    },
  },
  {
    id: 'B11',
    title: 'a confirmed heartbeat does not confirm entries that the follower lacks',
    points: 1,
    nodes: 3,
    run(cluster) {
      const workload = workloadOf(cluster);
      const { n1, n2, n3 } = cluster.ids;
      electAndCommit(cluster, n1);
      // n2 hears heartbeats and acknowledges them, but entries do not reach it; n3 is away.
      cluster.isolate(n3);
      cluster.drop(entriesTo(n2));
      const commands = workload.proposeMany(n1, 4);
      workload.expectNoProgress(commands, 600, `no entry has left ${n1}`);
      cluster.endMessageFaults();
      cluster.heal();
      workload.commit();
    },
  },
  {
    id: 'B13',
    title: 'a command is committed within 20 ms on average, whenever it comes',
    points: 1,
    nodes: 3,
    run: expectQuickCommits,
  },
  {
    id: 'B14',
    title: 'a node whose log is behind does not keep others from being elected',
    points: 1,
    nodes: 3,
    run(cluster) {
      const workload = workloadOf(cluster);
      const { n1, n2, n3 } = cluster.ids;
      electAndCommit(cluster, n1);
      cluster.isolate(n3);
      workload.commit({ nodes: [n1, n2] });
      // Only n2 can win now, and n3, which cannot, is always the first to try.
      cluster.clockRate(n3, 2);
      cluster.run(500);
      cluster.crash(n1);
      cluster.heal();
      dropCampaignsOf(cluster, n2);
      cluster.run(400);
      cluster.endMessageFaults();
      workload.commit({ nodes: [n2, n3] });
    },
  },
  {
    id: 'B15',
    title: 'a follower that missed more than one message can hold is brought back',
    points: 1,
    nodes: 3,
    seeds: { test: 2, grade: 10 },
    run(cluster) {
      const workload = workloadOf(cluster);
      // On even seeds the follower is isolated from the start, so it also misses the leader's
      // no-op.
      const isolatedFollower =
        cluster.seed % 2 === 0
          ? cluster.ids.n3
          : firstFollowerOf(cluster, workload.commit().leader);
      const rest = without(cluster.nodes, isolatedFollower);
      cluster.isolate(isolatedFollower);
      const leader = workload.awaitLeader(rest);
      const padding = 'x'.repeat(50_000);
      for (let i = 0; i < 30; i++) {
        workload.propose(leader, `${workload.newCommand()} ${padding}`);
        cluster.run(10);
      }
      workload.commit({ nodes: rest });
      cluster.note(`${isolatedFollower} has missed 1.5 MB of commands`);
      cluster.heal();
      workload.commit();
      if (cluster.seed % 2 === 1) expectLongCommandsSplit(cluster);
    },
  },
  {
    id: 'B16',
    title: 'a node that is alone in its cluster leads, and commits',
    points: 1,
    nodes: 1,
    run(cluster) {
      const workload = workloadOf(cluster);
      for (let i = 0; i < 3; i++) workload.commit();
    },
  },
  {
    id: 'B17',
    title: 'a heartbeat commits nothing that a follower has from an earlier leader',
    points: 1,
    nodes: 3,
    run(cluster) {
      const workload = workloadOf(cluster);
      const { n1, n2, n3 } = cluster.ids;
      electAndCommit(cluster, n1);
      cluster.isolate(n1);
      const uncommittedCommands = workload.proposeMany(n1, 6);
      makeLeader(cluster, n2, [n2, n3]);
      for (let i = 0; i < 4; i++) workload.commit({ nodes: [n2, n3] });
      // n1 hears heartbeats, with the new commitIndex, but none of the new entries.
      cluster.drop(entriesTo(n1));
      cluster.heal();
      workload.expectNoProgress(uncommittedCommands, 1000, `they stood only in the log of ${n1}`);
      cluster.endMessageFaults();
      workload.commit();
    },
  },
  {
    id: 'B19',
    title: 'whatever was lost or late, a follower catches up without a further command',
    points: 2,
    nodes: 3,
    sizes: [3, 5, 3, 4],
    run(cluster) {
      workloadOf(cluster).commit();
      injectIntoMinority(cluster);
    },
  },
  {
    id: 'B20',
    title: 'commands of any text and size reach a follower that was away for long',
    points: 1,
    nodes: 3,
    seeds: { test: 1, grade: 5 },
    run(cluster) {
      const workload = workloadOf(cluster);
      const { leader } = workload.commit();
      const isolatedFollower = firstFollowerOf(cluster, leader);
      const nodes = without(cluster.nodes, isolatedFollower);
      cluster.isolate(isolatedFollower);
      cluster.run(LONGEST_FAULT_MS);
      const longest = workload.newCommand(LONGEST_COMMAND_CHARACTERS);
      for (const command of ['', 'null', '0', 'same', 'same', SPECIAL_CHARACTERS, longest])
        workload.propose(leader, command);
      workload.expectCaughtUp({ nodes });
      workload.proposeMany(leader, BACKLOG_MAX);
      workload.expectCaughtUp({ nodes });
      cluster.heal();
      workload.expectCaughtUp();
    },
  },
  {
    id: 'B21',
    title: 'old entries that travel ahead of those of a new term are not committed by counting',
    points: 1,
    nodes: 3,
    seeds: { test: 1, grade: 5 },
    run(cluster) {
      const workload = workloadOf(cluster);
      const { n1, n2, n3 } = cluster.ids;
      electAndCommit(cluster, n1);
      cluster.isolate(n1);
      for (let i = 0; i < 22; i++) workload.propose(n1, workload.newCommand(50_000));
      // The last command fills a typical batch, so no newer entry is sent with it.
      workload.propose(n1, workload.newCommand(250_000));
      const oldLastIndex = workload.state(n1)?.lastLogIndex ?? 0;
      makeLeader(cluster, n2, [n2, n3], entriesTo(n3));
      workload.propose(n2);
      cluster.note(`${n1} has more entries than one message holds, ${n2} one of a later term`);
      // Until n1 goes back to where the logs agree, every request is delivered, and rejected.
      const commonLastIndex = workload.state(n3)?.lastLogIndex ?? 0;
      let hasBacktracked = false;
      makeLeader(cluster, n1, [n1, n3], (m: RaftMessage) => {
        if (m.method !== 'appendEntries' || lastEntryIndexOfMessage(m) === 0) return false;
        hasBacktracked ||= m.from === n1 && m.args.prevLogIndex <= commonLastIndex;
        return hasBacktracked && lastEntryIndexOfMessage(m) > oldLastIndex;
      });
      cluster.note(`${n1} leads again; only its old entries reach ${n3}`);
      cluster.run(500);
      makeLeader(cluster, n2, [n2, n3]);
      workload.commit({ nodes: [n2, n3] });
    },
  },
  {
    id: 'B22',
    title: 'many short terms, whose entries reach few nodes, end in one log',
    points: 1,
    nodes: 3,
    sizes: [3, 5, 3, 4],
    seeds: { test: 20, grade: 100 },
    ...leaderChurnScenario({ hasCrashes: false, hasSnapshots: false }),
  },
  {
    id: 'B23',
    title: 'under any mix of network faults, a connected majority commits',
    points: 2,
    ...SWARMS.replication,
  },
];
