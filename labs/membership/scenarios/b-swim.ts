/**
 * Part B: group membership by gossip. Each scenario that forbids false positives ends with a real
 * crash, so that a submission that detects nothing fails.
 */

import { type NodeId, planned, type Scenario } from 'faultlab';
import { actions, groupChecker } from '../checks/group.ts';
import { expectMessageRate } from '../checks/message-rate.ts';
import { RANDOM, SCRIPTED } from '../checks/seeds.ts';
import type { MembershipCluster, MembershipContract } from '../checks/types.ts';
import { MESSAGES_MAX, PATIENCE_MS } from '../contract.ts';

export const swim: readonly Scenario<MembershipContract>[] = [
  {
    id: 'B1',
    title: 'a member that crashes is dead for all others, and no other member is',
    points: 5,
    nodes: 10,
    seeds: SCRIPTED,
    lookAt: 'who told it so, and what had that member seen?',
    run(cluster) {
      const { n3, n9 } = cluster.ids;
      const checker = groupChecker(cluster);
      cluster.run(1000);
      checker.crash(n3);
      checker.expectAgreement();
      checker.crash(n9);
      checker.expectAgreement();
      cluster.run(1000);
      checker.expectAgreement(0);
      reportMetrics(cluster);
    },
  },
  {
    id: 'B2',
    title: 'a member that others can reach is not suspected when links are cut',
    points: 5,
    nodes: 9,
    seeds: SCRIPTED,
    lookAt: 'whom can a member ask that does not get an answer itself, and how many of them?',
    run(cluster) {
      const { n1, n2, n3, n4, n5 } = cluster.ids;
      const checker = groupChecker(cluster);
      cluster.network({ tailChance: 0 });
      checker.isNetworkReliable = true;
      cluster.run(1000);
      // n1 and n3 cannot reach n2, which hears them; n4, n5 and n6 can. And n4 cannot hear n5.
      cluster.cut([n1, n3], n2);
      cluster.cut(n5, n4);
      cluster.run(10_000);
      checker.expectCrashDetected(n2);
    },
  },
  {
    id: 'B3',
    title: 'a member that is silent for a second is not declared dead',
    points: 4,
    nodes: 9,
    seeds: SCRIPTED,
    lookAt: 'how does a member refute that it is suspected, and how long does it have?',
    run(cluster) {
      const { n2, n5, n7 } = cluster.ids;
      const checker = groupChecker(cluster);
      cluster.run(1000);
      for (const node of [n2, n5]) {
        checker.pauseFor(node, PATIENCE_MS);
        cluster.run(4500);
      }
      checker.expectCrashDetected(n7);
    },
  },
  {
    id: 'B4',
    title: 'while every tenth message is lost, only a member that crashes is declared dead',
    points: 4,
    nodes: 10,
    seeds: SCRIPTED,
    lookAt: 'which single message, when it is lost, makes a member dead here?',
    run(cluster) {
      const checker = groupChecker(cluster);
      cluster.network({ dropChance: 0.1, duplicateChance: 0.05 });
      cluster.run(12_000);
      checker.expectCrashDetected(cluster.ids.n4);
      reportMetrics(cluster);
    },
  },
  {
    id: 'B5',
    title: 'a member that restarts is alive again for all others, and stays so',
    points: 4,
    nodes: 9,
    seeds: SCRIPTED,
    lookAt:
      'of two pieces of news about one member, which is newer, and which member decides that?',
    run(cluster) {
      const { n4, n6 } = cluster.ids;
      const checker = groupChecker(cluster);
      cluster.run(1000);
      for (let round = 1; round <= 2; round++) {
        checker.crash(n4);
        checker.expectAgreement();
        // In the second round, the member restarts with its wall clock set back.
        if (round === 2) cluster.jumpClock(n4, -60_000);
        checker.restart(n4);
        checker.expectAgreement();
        checker.awaitNoSuspicions();
      }
      // n6 restarts before any member has noticed the crash.
      checker.crash(n6);
      checker.restart(n6);
      cluster.run(6000);
      checker.expectAgreement(0);
    },
  },
  {
    id: 'B6',
    title: 'two halves of a cut network declare each other dead, and find each other again',
    points: 5,
    nodes: 9,
    seeds: SCRIPTED,
    lookAt: 'which member sends the first message to one that it regards as dead?',
    run(cluster) {
      const checker = groupChecker(cluster);
      cluster.run(1000);
      checker.partition(cluster.nodes.slice(0, 3), cluster.nodes.slice(3));
      checker.expectAgreement();
      cluster.run(2000);
      checker.heal();
      checker.expectAgreement();
      checker.awaitNoSuspicions();
      cluster.run(5000);
      checker.expectAgreement(0);
    },
  },
  {
    id: 'B7',
    title: 'a member that was paused does not declare the others dead',
    points: 4,
    nodes: 9,
    seeds: SCRIPTED,
    lookAt: 'what has a member received while it was paused, and which of its timers fire then?',
    run(cluster) {
      const { n3, n5 } = cluster.ids;
      const checker = groupChecker(cluster);
      cluster.run(1000);
      // n3 is isolated first, so that it already suspects some members when it is paused.
      cluster.isolate(n3);
      cluster.run(1000);
      checker.pause(n3);
      cluster.heal();
      cluster.run(6000);
      checker.resume(n3);
      checker.expectAgreement();
      cluster.run(4000);
      checker.expectCrashDetected(n5);
    },
  },
  {
    id: 'B8',
    title: 'among 32 members, a crash is known to all, and each member sends few messages',
    points: 4,
    nodes: 32,
    seeds: { test: 2, grade: 10 },
    lookAt: 'how many others does a member talk to in a second, and does that grow with the group?',
    run(cluster) {
      expectMessageRate(cluster, 2000);
      groupChecker(cluster).expectCrashDetected(cluster.ids.n7);
      reportMetrics(cluster);
    },
  },
  {
    id: 'B9',
    title: 'a member that is silent again and again, but never for long, is not declared dead',
    points: 4,
    nodes: 9,
    seeds: RANDOM,
    lookAt: 'which suspicion does this timer belong to, and what has been said since?',
    run(cluster) {
      const { n4, n6 } = cluster.ids;
      const checker = groupChecker(cluster);
      cluster.run(1000);
      for (let i = 0; i < 8; i++) {
        checker.pauseFor(n4, PATIENCE_MS);
        cluster.run(cluster.draw.int(1000, 3000));
      }
      checker.expectCrashDetected(n6);
    },
  },
  {
    id: 'B10',
    title:
      'through crashes, restarts, pauses and loss, only the dead are declared dead, and all agree',
    points: 5,
    nodes: 9,
    seeds: RANDOM,
    lookAt: 'which message would have prevented this, and to whom was it not sent?',
    ...planned(actions, (draw, ids) => [
      { atMs: 0, do: 'network', profile: { dropChance: draw.pick([0, 0, 0.05]) } },
      ...Array.from({ length: 12 }, () => {
        const node = draw.pick(Object.values<NodeId>(ids));
        const atMs = draw.int(500, 18_000);
        const kind = draw.pick(['crash', 'restart', 'restart', 'nap', 'nap', 'sleep'] as const);
        return { atMs, do: kind, node };
      }),
    ]),
    run(cluster) {
      const checker = groupChecker(cluster);
      cluster.network({ dropChance: 0 });
      checker.recoverAll();
      checker.expectStableAgreement();
      const runningNodes = cluster.nodes.filter((node) => cluster.isUp(node));
      checker.expectCrashDetected(runningNodes.at(-1) ?? cluster.ids.n1);
    },
  },
];

/** Reports the time to agree and the message rate, which are shown even when a run passes. */
function reportMetrics(cluster: MembershipCluster): void {
  const { slowestAgreementMs } = groupChecker(cluster);
  const perMember = cluster.count('messages') / cluster.nodes.length / (cluster.nowMs / 1000);
  cluster.reportMetric(
    `all agreed after ${(slowestAgreementMs / 1000).toFixed(1)} s at worst; ${perMember.toFixed(1)} messages per member and second (at most ${MESSAGES_MAX})`,
  );
}
