/**
 * Part B: group membership by gossip. Each scenario that forbids false positives ends with a real
 * crash, so that a submission that detects nothing fails.
 */

import { type NodeId, planned, type Scenario } from 'faultlab';
import { actions, group } from '../checks/group.ts';
import { expectMessageRate } from '../checks/message-rate.ts';
import { DIRECTED, RANDOM } from '../checks/seeds.ts';
import type { MembershipCluster, MembershipContract } from '../checks/types.ts';
import { MESSAGES_MAX, PATIENCE_MS } from '../contract.ts';

export const swim: readonly Scenario<MembershipContract>[] = [
  {
    id: 'B1',
    title: 'a member that crashes is dead for all others, and no other member is',
    points: 5,
    nodes: 10,
    seeds: DIRECTED,
    lookAt: 'who told it so, and what had that member seen?',
    run(cluster) {
      const { n3, n9 } = cluster.ids;
      const members = group(cluster);
      cluster.run(1000);
      members.crash(n3);
      members.expectAgreement();
      members.crash(n9);
      members.expectAgreement();
      cluster.run(1000);
      members.expectAgreement(0);
      reportMetrics(cluster);
    },
  },
  {
    id: 'B2',
    title: 'a member that others can reach is not suspected when links are cut',
    points: 5,
    nodes: 9,
    seeds: DIRECTED,
    lookAt: 'whom can a member ask that does not get an answer itself, and how many of them?',
    run(cluster) {
      const { n1, n2, n3, n4, n5 } = cluster.ids;
      const members = group(cluster);
      cluster.network({ tailChance: 0 });
      members.isNetworkReliable = true;
      cluster.run(1000);
      // n1 and n3 cannot reach n2, which hears them; n4, n5 and n6 can. And n4 cannot hear n5.
      cluster.cut([n1, n3], n2);
      cluster.cut(n5, n4);
      cluster.run(10_000);
      members.expectCrashDetected(n2);
    },
  },
  {
    id: 'B3',
    title: 'a member that is silent for a second is not declared dead',
    points: 4,
    nodes: 9,
    seeds: DIRECTED,
    lookAt: 'how does a member refute that it is suspected, and how long does it have?',
    run(cluster) {
      const { n2, n5, n7 } = cluster.ids;
      const members = group(cluster);
      cluster.run(1000);
      for (const node of [n2, n5]) {
        members.pauseFor(node, PATIENCE_MS);
        cluster.run(4500);
      }
      members.expectCrashDetected(n7);
    },
  },
  {
    id: 'B4',
    title: 'while every tenth message is lost, only a member that crashes is declared dead',
    points: 4,
    nodes: 10,
    seeds: DIRECTED,
    lookAt: 'which single message, when it is lost, makes a member dead here?',
    run(cluster) {
      const members = group(cluster);
      cluster.network({ dropChance: 0.1, duplicateChance: 0.05 });
      cluster.run(12_000);
      members.expectCrashDetected(cluster.ids.n4);
      reportMetrics(cluster);
    },
  },
  {
    id: 'B5',
    title: 'a member that restarts is alive again for all others, and stays so',
    points: 4,
    nodes: 9,
    seeds: DIRECTED,
    lookAt:
      'of two pieces of news about one member, which is newer, and which member decides that?',
    run(cluster) {
      const { n4, n6 } = cluster.ids;
      const members = group(cluster);
      cluster.run(1000);
      for (let round = 1; round <= 2; round++) {
        members.crash(n4);
        members.expectAgreement();
        // Machines come back with the wrong time.
        if (round === 2) cluster.jumpClock(n4, -60_000);
        members.restart(n4);
        members.expectAgreement();
        members.awaitNoSuspicions();
      }
      // Gone and back before anybody has noticed.
      members.crash(n6);
      members.restart(n6);
      cluster.run(6000);
      members.expectAgreement(0);
    },
  },
  {
    id: 'B6',
    title: 'two halves of a cut network declare each other dead, and find each other again',
    points: 5,
    nodes: 9,
    seeds: DIRECTED,
    lookAt: 'which member sends the first message to one that it regards as dead?',
    run(cluster) {
      const members = group(cluster);
      cluster.run(1000);
      members.partition(cluster.nodes.slice(0, 3), cluster.nodes.slice(3));
      members.expectAgreement();
      cluster.run(2000);
      members.heal();
      members.expectAgreement();
      members.awaitNoSuspicions();
      cluster.run(5000);
      members.expectAgreement(0);
    },
  },
  {
    id: 'B7',
    title: 'a member that was paused does not declare the others dead',
    points: 4,
    nodes: 9,
    seeds: DIRECTED,
    lookAt: 'what has a member received while it was paused, and which of its timers fire then?',
    run(cluster) {
      const { n3, n5 } = cluster.ids;
      const members = group(cluster);
      cluster.run(1000);
      // It already suspects some of the others when it is paused.
      cluster.isolate(n3);
      cluster.run(1000);
      members.pause(n3);
      cluster.heal();
      cluster.run(6000);
      members.resume(n3);
      members.expectAgreement();
      cluster.run(4000);
      members.expectCrashDetected(n5);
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
      group(cluster).expectCrashDetected(cluster.ids.n7);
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
      const members = group(cluster);
      cluster.run(1000);
      for (let i = 0; i < 8; i++) {
        members.pauseFor(n4, PATIENCE_MS);
        cluster.run(cluster.draw.int(1000, 3000));
      }
      members.expectCrashDetected(n6);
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
      const members = group(cluster);
      cluster.network({ dropChance: 0 });
      members.recoverAll();
      members.expectStableAgreement();
      const up = cluster.nodes.filter((node) => cluster.isUp(node));
      members.expectCrashDetected(up.at(-1) ?? cluster.ids.n1);
    },
  },
];

/** Reports the time to agree and the message rate, which are shown even when a run passes. */
function reportMetrics(cluster: MembershipCluster): void {
  const { worstMs } = group(cluster);
  const perMember = cluster.count('messages') / cluster.nodes.length / (cluster.nowMs / 1000);
  cluster.reportMetric(
    `all agreed after ${(worstMs / 1000).toFixed(1)} s at worst; ${perMember.toFixed(1)} messages per member and second (at most ${MESSAGES_MAX})`,
  );
}
