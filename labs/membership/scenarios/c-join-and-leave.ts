/** Part C: members that join and leave, and a slow member that does not know that it is slow. */

import { definePlan, type NodeId, type Scenario } from 'faultlab';
import { without } from '../../kit/nodes.ts';
import { isJoiningNode } from '../checks/ground-truth.ts';
import { actions, groupOf } from '../checks/group.ts';
import { WARM_UP_MS } from '../checks/limits.ts';
import { chartMessageRates, expectMessageRateAfterBoots } from '../checks/message-rate.ts';
import { RANDOM_SEEDS, SCRIPTED_SEEDS } from '../checks/seeds.ts';
import {
  expectFewSuspicionsWhileSlow,
  NORMAL_LATENCY,
  slowDownLinks,
} from '../checks/slow-member.ts';
import type { MembershipCluster, MembershipContract } from '../checks/types.ts';
import { CONVERGE_MS, TOLERATED_SILENCE_MS } from '../contract.ts';
import { limitScenarios } from './c-limits.ts';

export const joinAndLeave: readonly Scenario<MembershipContract>[] = [
  {
    id: 'C1',
    title: 'a newcomer knows all and is known to all, and its crash is found out',
    points: 3,
    nodes: { n: 7, j: 2 },
    seeds: SCRIPTED_SEEDS,
    hint: 'what does a newcomer need to know, and who needs to know of it?',
    run(cluster) {
      const { n2, j1, j2 } = cluster.ids;
      const group = groupOf(cluster);
      group.deferJoiningNodes();
      cluster.run(1000);
      cluster.crash(n2); // A newcomer may contact n2 first.
      group.expectAgreement();
      cluster.restart(j1);
      group.expectAgreement();
      cluster.restart(j2);
      group.expectAgreement();
      group.crashAndExpectDetected(j1);
    },
  },
  {
    id: 'C2',
    title: 'a member that leaves is gone for all others, and is not declared dead',
    points: 3,
    nodes: { n: 8, j: 1 },
    sizes: [
      { n: 8, j: 1 },
      { n: 8, j: 1 },
      { n: 8, j: 1 },
      { n: 2, j: 1 },
    ],
    seeds: { test: 4, grade: 12 },
    hint: 'which members knew that it leaves when it was switched off?',
    run(cluster) {
      if (cluster.nodes.length > 3) runLeaves(cluster);
      else runLeaveFromPair(cluster);
    },
  },
  {
    id: 'C3',
    title: 'a member that has left may join again, and leave again',
    points: 3,
    nodes: 9,
    sizes: [9, 9, 9, 3],
    seeds: { test: 4, grade: 12 },
    hint: 'what do the others still know of its earlier lives, and what does it know itself?',
    run(cluster) {
      if (cluster.nodes.length > 3) {
        cluster.runCase('members leave and join again', () => runRejoins(cluster));
        cluster.runCase('a member joins again after a long time', () => runLateRejoin(cluster));
      } else {
        cluster.runCase('a member leaves during stale gossip about it', () =>
          runLeavesWithStaleGossip(cluster),
        );
        cluster.runCase('a member that has left still suspects another', () =>
          runLeavesWithLastSuspicion(cluster),
        );
      }
    },
  },
  {
    id: 'C4',
    title: 'a member that has left is not brought back by old news',
    points: 3,
    nodes: { n: 8, j: 1 },
    seeds: SCRIPTED_SEEDS,
    hint: 'how old is this news, and what did this member still know of the one it is about?',
    run(cluster) {
      const { n4, n5, j1 } = cluster.ids;
      const group = groupOf(cluster);
      group.deferJoiningNodes();
      cluster.run(1000);
      cluster.restart(j1);
      // n4 and n5 are paused just after they learn of the newcomer, so their gossip goes stale.
      for (const node of [n4, n5]) {
        cluster.runUntil(() => group.views.stateOf(node, j1) === 'alive', CONVERGE_MS);
        group.pause(node);
      }
      group.expectAgreement();
      group.leave(j1);
      group.expectAgreement();
      cluster.run(CONVERGE_MS);
      group.resume(n4);
      group.resume(n5);
      group.expectAgreement();
      group.expectAgreementAfter(3000);
    },
  },
  {
    id: 'C5',
    title: 'a newcomer that reaches nobody at first joins later',
    points: 3,
    nodes: { n: 7, j: 2 },
    sizes: [
      { n: 7, j: 2 },
      { n: 2, j: 2 },
    ],
    seeds: SCRIPTED_SEEDS,
    hint: 'what does a newcomer do when nobody answers?',
    run(cluster) {
      const { j1, j2 } = cluster.ids;
      const group = groupOf(cluster);
      group.deferJoiningNodes();
      group.expectAgreementAfter(1000);
      // j1 joins one side of a partition, which heals only after the gossip about j1 has died down.
      const half = [j1, ...cluster.nodes.slice(0, Math.floor(cluster.nodes.length / 2) - 1)];
      group.partition(half, without(cluster.nodes, ...half));
      cluster.restart(j1);
      group.expectStableAgreement();
      group.heal();
      group.expectAgreement();
      group.partition(
        cluster.nodes.filter((node) => node !== j2),
        [j2],
      );
      cluster.restart(j2);
      // The smaller group is cheap to simulate, so its partition can outlast many retries and a
      // long backoff.
      cluster.run(cluster.nodes.length > 4 ? CONVERGE_MS : 150_000);
      group.heal();
      group.expectAgreement();
    },
  },
  {
    id: 'C6',
    title: 'a slow member does not suspect all others',
    points: 3,
    nodes: { n: 9, j: 1 },
    seeds: SCRIPTED_SEEDS,
    hint: 'when nobody answers in time, who is slow?',
    run(cluster) {
      const { n2, n4, n6, j1 } = cluster.ids;
      const group = groupOf(cluster);
      group.deferJoiningNodes();
      // n2 is slow from its boot on, and n6 after it has got used to quick answers.
      expectFewSuspicionsWhileSlow(cluster, n2);
      cluster.network(NORMAL_LATENCY);
      group.expectAgreementAfter(5000);
      expectFewSuspicionsWhileSlow(cluster, n6);
      group.crashAndExpectDetected(n4);
      // A slow newcomer must be able to join.
      cluster.network(NORMAL_LATENCY);
      slowDownLinks(cluster, j1);
      cluster.restart(j1);
      group.expectAgreement();
    },
  },
  {
    id: 'C7',
    title: 'while a group grows from 8 to 64 members, the cost for each stays the same',
    points: 3,
    nodes: { n: 8, j: 56 },
    seeds: SCRIPTED_SEEDS,
    hint: 'what does one more member cost each of the others?',
    run(cluster) {
      const group = groupOf(cluster);
      group.deferJoiningNodes();
      chartMessageRates(cluster, 500);
      cluster.run(1000);
      let pendingJoiningNodes = cluster.nodes.filter(isJoiningNode);
      for (const size of [8, 16, 32, 64]) {
        const joinCount = size - (cluster.nodes.length - pendingJoiningNodes.length);
        for (const node of pendingJoiningNodes.slice(0, joinCount)) {
          cluster.restart(node);
          cluster.run(50);
        }
        pendingJoiningNodes = pendingJoiningNodes.slice(joinCount);
        cluster.markChart(`${size} members`);
        group.expectAgreement();
        expectMessageRateAfterBoots(cluster);
      }
      cluster.markChart('one member leaves, and one crashes');
      group.leave(cluster.ids.n3);
      group.crashAndExpectDetected(cluster.ids.j5);
      // Gossip about these leaves must not crowd out gossip about the next crash.
      cluster.markChart('half of the members leave, and one crashes');
      group.leaveOneByOne(group.truth.running.filter(isJoiningNode).slice(0, 31));
      group.expectAgreement();
      group.crashAndExpectDetected(...cluster.nodes.slice(-1));
    },
  },
  {
    id: 'C8',
    title:
      'while members join, leave, crash and return, only the dead are declared dead, and all agree',
    points: 3,
    nodes: { n: 5, j: 4 },
    seeds: RANDOM_SEEDS,
    hint: 'which message would have prevented this, and to whom was it not sent?',
    ...definePlan(actions, (rng, ids) => [
      ...Object.values<NodeId>(ids)
        .filter(isJoiningNode)
        .map((node) => ({ atMs: 0, do: 'absent', node }) as const),
      ...Array.from({ length: 12 }, () => {
        const node = rng.pick(Object.values<NodeId>(ids));
        const kind = rng.pick([
          'restart',
          'restart',
          'restart',
          'leave',
          'leave',
          'crash',
          'shortPause',
        ] as const);
        return { atMs: rng.int(500, 18_000), do: kind, node };
      }),
    ]),
    run(cluster) {
      const group = groupOf(cluster);
      group.recoverAll();
      group.expectStableAgreement();
      group.crashAndExpectDetected(cluster.nodes.at(-1) ?? cluster.ids.n1);
    },
  },
  ...limitScenarios,
];

function runLeaves(cluster: MembershipCluster): void {
  const { n2, n4, n5, n6, n7, j1 } = cluster.ids;
  const group = groupOf(cluster);
  group.deferJoiningNodes();
  cluster.run(1000);
  // n4 crashes unnoticed just before n2 leaves, so n2 may try to notify it.
  cluster.crash(n4);
  group.leave(n2);
  group.expectAgreement();
  cluster.restart(j1);
  group.expectAgreement();
  group.leave(j1);
  group.expectAgreement();
  // n6 was paused, so it may be suspected when it leaves. It keeps running for 3 s after that.
  group.pauseFor(n6, TOLERATED_SILENCE_MS);
  group.leave(n6, 3000);
  group.expectAgreement();
  // n7 runs on for longer than the others may take to agree.
  group.scheduleLeave(n7, 2 * CONVERGE_MS);
  group.awaitDepartures();
  group.expectStableAgreement();
  group.crashAndExpectDetected(n5);
}

/** Only one other member is there to be told, and the leaver is switched off at once. */
function runLeaveFromPair(cluster: MembershipCluster): void {
  const group = groupOf(cluster);
  group.deferJoiningNodes();
  group.expectAgreementAfter(WARM_UP_MS);
  group.leave(cluster.ids.n2);
  group.expectStableAgreement();
}

function runRejoins(cluster: MembershipCluster): void {
  const { n3, n5 } = cluster.ids;
  const group = groupOf(cluster);
  cluster.run(1000);
  for (let round = 1; round <= 2; round++) {
    group.leave(n3);
    group.expectAgreement();
    group.bootAndExpectJoined(n3);
  }
  // n3 restarts before anyone notices the crash, and leaves soon afterwards.
  cluster.crash(n3);
  cluster.restart(n3);
  cluster.run(WARM_UP_MS);
  group.leave(n3);
  group.expectAgreement();
  // n5 rejoins while gossip about its leave is still spreading, and later crashes.
  group.leave(n5);
  cluster.restart(n5);
  group.expectStableAgreement();
  group.crashAndExpectDetected(n5);
}

/**
 * n7 stays away for longer than any timeout. It was never declared dead, so stale gossip cannot
 * excuse a `dead` report.
 */
function runLateRejoin(cluster: MembershipCluster): void {
  const { n7 } = cluster.ids;
  const group = groupOf(cluster);
  group.leave(n7);
  group.expectStableAgreement();
  group.views.neverDeclaredDead.add(n7);
  group.bootAndExpectJoined(n7);
}

/** n1 leaves just as n2, which was paused, gossips about n1's previous incarnation. */
function runLeavesWithStaleGossip(cluster: MembershipCluster): void {
  const { n1, n2, n3 } = cluster.ids;
  const group = groupOf(cluster);
  cluster.run(1000);
  group.crashAndExpectDetected(n1);
  for (let round = 1; round <= 4; round++) {
    cluster.restart(n1);
    group.expectAgreement();
    group.pause(n2);
    cluster.cut([n1, n3], n2);
    group.crashAndExpectDetected(n1);
    group.bootAndExpectJoined(n1);
    cluster.heal();
    group.resume(n2);
    cluster.run(10);
    group.leave(n1);
    group.expectStableAgreement();
  }
}

/**
 * n3 is briefly silent just after n1 has left, so n1 alone may suspect it, and hears no refutation.
 * n1 runs on. n2 has missed all that in a pause, and may ask n1 first.
 */
function runLeavesWithLastSuspicion(cluster: MembershipCluster): void {
  const { n1, n2, n3 } = cluster.ids;
  const group = groupOf(cluster);
  for (let round = 1; round <= 12; round++) {
    group.bootAndExpectJoined(n1);
    group.pause(n2);
    cluster.cut([n1, n3], n2);
    group.expectAgreement();
    // The leave must not fall into the same phase of n1's probes in each round.
    cluster.run(cluster.rng.int(0, 2000));
    group.scheduleLeave(n1, CONVERGE_MS);
    group.awaitDepartures();
    group.pauseFor(n3, TOLERATED_SILENCE_MS);
    cluster.run(CONVERGE_MS - 2 * TOLERATED_SILENCE_MS);
    cluster.heal();
    group.resume(n2);
    group.expectStableAgreement();
  }
}
