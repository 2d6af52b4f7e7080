/** Part C: members that join and leave, and a slow member that does not know that it is slow. */

import { type NodeId, planned, type Scenario } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import { actions, groupChecker } from '../checks/group.ts';
import { chartMessageRates, expectMessageRate } from '../checks/message-rate.ts';
import { RANDOM, SCRIPTED } from '../checks/seeds.ts';
import type { MembershipCluster, MembershipContract } from '../checks/types.ts';
import { AGREE_MS, PATIENCE_MS } from '../contract.ts';

/** How often a slow member may suspect members that are running. */
const FALSE_SUSPICIONS_MAX = 10;

const newcomersOf = (cluster: MembershipCluster) =>
  cluster.nodes.filter((node) => node.startsWith('j'));

/** Keeps the newcomers from booting. It must be the first call of a scenario. */
function holdBackNewcomers(cluster: MembershipCluster): void {
  const newcomers = newcomersOf(cluster);
  for (const node of newcomers) cluster.absent(node);
  const who = newcomers.length < 4 ? newcomers.join(', ') : `${newcomers.length} members`;
  cluster.markChart(`${who} will join later`);
}

export const joinAndLeave: readonly Scenario<MembershipContract>[] = [
  {
    id: 'C1',
    title: 'a newcomer knows all and is known to all, and its crash is found out',
    points: 4,
    nodes: { n: 7, j: 2 },
    seeds: SCRIPTED,
    lookAt: 'what does a newcomer need to know, and who needs to know of it?',
    run(cluster) {
      const { n2, j1, j2 } = cluster.ids;
      const checker = groupChecker(cluster);
      holdBackNewcomers(cluster);
      cluster.run(1000);
      checker.crash(n2); // A newcomer may contact n2 first.
      checker.expectAgreement();
      checker.restart(j1);
      checker.expectAgreement();
      checker.restart(j2);
      checker.expectAgreement();
      checker.expectCrashDetected(j1);
    },
  },
  {
    id: 'C2',
    title: 'a member that leaves is gone for all others, and is not declared dead',
    points: 4,
    nodes: { n: 8, j: 1 },
    seeds: SCRIPTED,
    lookAt: 'which members knew that it leaves when it was switched off?',
    run(cluster) {
      const { n2, n4, n5, n6, j1 } = cluster.ids;
      const checker = groupChecker(cluster);
      holdBackNewcomers(cluster);
      cluster.run(1000);
      // n4 crashes unnoticed just before n2 leaves, so n2 may try to notify it.
      checker.crash(n4);
      checker.leave(n2);
      checker.expectAgreement();
      checker.restart(j1);
      checker.expectAgreement();
      checker.leave(j1);
      checker.expectAgreement();
      // n6 was paused, so it may be suspected when it leaves. It keeps running for 3 s after that.
      checker.pauseFor(n6, PATIENCE_MS);
      checker.leave(n6, 3000);
      checker.expectAgreement();
      checker.expectCrashDetected(n5);
    },
  },
  {
    id: 'C3',
    title: 'a member that has left may join again, and leave again',
    points: 4,
    nodes: 9,
    seeds: SCRIPTED,
    lookAt: 'what do the others still know of its earlier lives, and what does it know itself?',
    run(cluster) {
      const { n3 } = cluster.ids;
      const checker = groupChecker(cluster);
      cluster.run(1000);
      for (let round = 1; round <= 2; round++) {
        checker.leave(n3);
        checker.expectAgreement();
        checker.restart(n3);
        checker.expectAgreement();
        checker.awaitNoSuspicions();
        cluster.run(1000);
      }
      // n3 restarts before anyone notices the crash, and leaves soon afterwards.
      checker.crash(n3);
      checker.restart(n3);
      cluster.run(1500);
      checker.leave(n3);
      checker.expectAgreement();
    },
  },
  {
    id: 'C4',
    title: 'a member that has left is not brought back by old news',
    points: 4,
    nodes: { n: 8, j: 1 },
    seeds: SCRIPTED,
    lookAt: 'how old is this news, and what did this member still know of the one it is about?',
    run(cluster) {
      const { n4, n5, j1 } = cluster.ids;
      const checker = groupChecker(cluster);
      holdBackNewcomers(cluster);
      cluster.run(1000);
      checker.restart(j1);
      // n4 and n5 are paused just after they learn of the newcomer, so their gossip goes stale.
      for (const node of [n4, n5]) {
        cluster.runUntil(() => checker.stateOf(node, j1) === 'alive', AGREE_MS);
        checker.pause(node);
      }
      checker.expectAgreement();
      checker.leave(j1);
      checker.expectAgreement();
      cluster.run(AGREE_MS);
      checker.resume(n4);
      checker.resume(n5);
      checker.expectAgreement();
      cluster.run(3000);
      checker.expectAgreement(0);
    },
  },
  {
    id: 'C5',
    title: 'a newcomer that reaches nobody at first joins later',
    points: 4,
    nodes: { n: 7, j: 2 },
    seeds: SCRIPTED,
    lookAt: 'what does a newcomer do when nobody answers?',
    run(cluster) {
      const { j1, j2 } = cluster.ids;
      const checker = groupChecker(cluster);
      holdBackNewcomers(cluster);
      cluster.run(1000);
      checker.restart(j1);
      checker.expectAgreement();
      checker.partition(
        cluster.nodes.filter((node) => node !== j2),
        [j2],
      );
      checker.restart(j2);
      cluster.run(AGREE_MS);
      checker.heal();
      checker.expectAgreement();
    },
  },
  {
    id: 'C6',
    title: 'a slow member does not suspect all others',
    points: 4,
    nodes: 9,
    seeds: SCRIPTED,
    lookAt: 'when nobody answers in time, who is slow?',
    run(cluster) {
      const { n2, n4 } = cluster.ids;
      const checker = groupChecker(cluster);
      for (const other of cluster.nodes) {
        if (other === n2) continue;
        const slow = { minMs: 300, typicalMs: 350, tailChance: 0 };
        cluster.network(slow, { from: n2, to: other });
        cluster.network(slow, { from: other, to: n2 });
      }
      cluster.markChart(`each message from or to ${n2} takes 0.3 s`);
      const countSuspicions = () => checker.falseSuspicions.get(n2) ?? 0;
      cluster.runUntil(() => countSuspicions() > FALSE_SUSPICIONS_MAX, 20_000);
      const suspicions = countSuspicions();
      cluster.reportMetric(`${n2}, which is slow, suspected others ${suspicions} times`);
      cluster.expect(suspicions <= FALSE_SUSPICIONS_MAX, {
        kind: 'safety',
        ruleId: 'blames-others',
        rule: `A member whose messages take 0.3 s each way suspects others at most ${FALSE_SUSPICIONS_MAX} times in 20 s (handout, The contract)`,
        evidence: `${n2} has suspected others ${suspicions} times by ${formatSeconds(cluster.nowMs)}; all of them were there, and quick`,
      });
      checker.expectCrashDetected(n4);
    },
  },
  {
    id: 'C7',
    title: 'while a group grows from 8 to 64 members, the cost for each stays the same',
    points: 4,
    nodes: { n: 8, j: 56 },
    seeds: { test: 1, grade: 5 },
    lookAt: 'what does one more member cost each of the others?',
    run(cluster) {
      const checker = groupChecker(cluster);
      holdBackNewcomers(cluster);
      chartMessageRates(cluster, 500);
      cluster.run(1000);
      let waiting = newcomersOf(cluster);
      for (const size of [8, 16, 32, 64]) {
        const joining = size - (cluster.nodes.length - waiting.length);
        for (const node of waiting.slice(0, joining)) {
          checker.restart(node);
          cluster.run(50);
        }
        waiting = waiting.slice(joining);
        cluster.markChart(`${size} members`);
        checker.expectAgreement();
        expectMessageRate(cluster, 2000);
      }
    },
  },
  {
    id: 'C8',
    title:
      'while members join, leave, crash and return, only the dead are declared dead, and all agree',
    points: 4,
    nodes: { n: 5, j: 4 },
    seeds: RANDOM,
    lookAt: 'which message would have prevented this, and to whom was it not sent?',
    ...planned(actions, (draw, ids) => [
      ...Object.values<NodeId>(ids)
        .filter((node) => node.startsWith('j'))
        .map((node) => ({ atMs: 0, do: 'absent', node }) as const),
      ...Array.from({ length: 12 }, () => {
        const node = draw.pick(Object.values<NodeId>(ids));
        const kind = draw.pick([
          'restart',
          'restart',
          'restart',
          'leave',
          'leave',
          'crash',
          'nap',
        ] as const);
        return { atMs: draw.int(500, 18_000), do: kind, node };
      }),
    ]),
    run(cluster) {
      const checker = groupChecker(cluster);
      checker.recoverAll();
      checker.expectStableAgreement();
      checker.expectCrashDetected(cluster.nodes.at(-1) ?? cluster.ids.n1);
    },
  },
];
