/**
 * Part B: group membership by gossip. Each scenario that forbids false positives ends with a real
 * crash, so that a submission that detects nothing fails.
 */

import { definePlan, type NodeId, type Scenario } from 'faultlab';
import { cutBetween } from '../../kit/faults.ts';
import { without } from '../../kit/nodes.ts';
import { actions, groupOf } from '../checks/group.ts';
import { LOSS_CHANCE, RECOVERY_MS } from '../checks/limits.ts';
import { expectMessageRateAfterBoots, expectSteadyMessageRate } from '../checks/message-rate.ts';
import { RANDOM_SEEDS, SCRIPTED_SEEDS } from '../checks/seeds.ts';
import type { MembershipCluster, MembershipContract } from '../checks/types.ts';
import {
  CONVERGE_MS,
  CONVERGE_PARTITIONED_MS,
  MESSAGES_MAX,
  TOLERATED_SILENCE_MS,
} from '../contract.ts';
import { limitScenarios } from './b-limits.ts';

export const swim: readonly Scenario<MembershipContract>[] = [
  {
    id: 'B1',
    title: 'a member that crashes is dead for all others, and no other member is',
    points: 4,
    nodes: 10,
    seeds: SCRIPTED_SEEDS,
    hint: 'who told it so, and what had that member seen?',
    run(cluster) {
      const { n3, n9 } = cluster.ids;
      const group = groupOf(cluster);
      cluster.run(1000);
      cluster.crash(n3);
      group.expectAgreement();
      cluster.crash(n9);
      group.expectAgreement();
      group.expectAgreementAfter(1000);
      reportMetrics(cluster);
    },
  },
  {
    id: 'B2',
    title: 'a member that others can reach is not suspected when links are cut',
    points: 4,
    nodes: 9,
    seeds: SCRIPTED_SEEDS,
    hint: 'whom can a member ask that does not get an answer itself, and how many of them?',
    run(cluster) {
      const { n1, n2, n3, n4, n5 } = cluster.ids;
      const group = groupOf(cluster);
      cluster.network({ tailChance: 0 });
      group.views.isNetworkReliable = true;
      cluster.run(1000);
      // One-way cuts: n1 and n3 hear n2 but cannot reach it, while n4, n5 and n6 can. Likewise, n5
      // cannot reach n4.
      cluster.cut([n1, n3], n2);
      cluster.cut(n5, n4);
      cluster.run(10_000);
      group.crashAndExpectDetected(n2);
    },
  },
  {
    id: 'B3',
    title: 'a member that is silent for a second is not declared dead',
    points: 3,
    nodes: 9,
    seeds: SCRIPTED_SEEDS,
    hint: 'how does a member refute that it is suspected, and how long does it have?',
    run(cluster) {
      const { n2, n5, n7 } = cluster.ids;
      const group = groupOf(cluster);
      cluster.run(1000);
      for (const node of [n2, n5]) {
        group.pauseFor(node, TOLERATED_SILENCE_MS);
        cluster.run(4500);
      }
      group.crashAndExpectDetected(n7);
    },
  },
  {
    id: 'B4',
    title: 'while a tenth of all messages is lost, only a member that crashes is declared dead',
    points: 3,
    nodes: 10,
    seeds: SCRIPTED_SEEDS,
    hint: 'which single message, when it is lost, makes a member dead here?',
    run(cluster) {
      const group = groupOf(cluster);
      cluster.network({ dropChance: LOSS_CHANCE, duplicateChance: 0.05 });
      cluster.run(30_000);
      group.crashAndExpectDetected(cluster.ids.n4);
      group.bootAndExpectJoined(cluster.ids.n4);
      reportMetrics(cluster);
    },
  },
  {
    id: 'B5',
    title: 'a member that restarts is alive again for all others, and stays so',
    points: 3,
    nodes: 9,
    sizes: [9, 9, 9, 6, 6],
    seeds: { test: 5, grade: 15 },
    hint: 'of two pieces of news about one member, which is newer, and which member decides that?',
    run(cluster) {
      if (cluster.nodes.length > 6) runRestarts(cluster);
      else runRestartsInPairs(cluster);
    },
  },
  {
    id: 'B6',
    title: 'two halves of a cut network declare each other dead, and find each other again',
    points: 4,
    nodes: 9,
    seeds: SCRIPTED_SEEDS,
    hint: 'which member sends the first message to one that it regards as dead?',
    run(cluster) {
      const group = groupOf(cluster);
      cluster.run(1000);
      group.partition(cluster.nodes.slice(0, 3), cluster.nodes.slice(3));
      group.expectAgreement();
      cluster.run(2000);
      group.heal();
      group.expectAgreement();
      group.awaitNoSuspicions();
      group.expectAgreementAfter(5000);
      // Three parts, of which one loses a member. Then the cut moves, before it ends.
      const { nodes } = cluster;
      group.partition(nodes.slice(0, 1), nodes.slice(1, 5), nodes.slice(5));
      group.expectAgreement();
      group.crashAndExpectDetected(cluster.ids.n4);
      group.partition(nodes.slice(0, 5), nodes.slice(5));
      group.expectAgreement();
      group.heal();
      group.expectStableAgreement();
    },
  },
  {
    id: 'B7',
    title: 'a member that was paused does not declare the others dead',
    points: 3,
    nodes: 9,
    seeds: SCRIPTED_SEEDS,
    hint: 'what has a member received while it was paused, and which of its timers fire then?',
    run(cluster) {
      const { n3, n5 } = cluster.ids;
      const group = groupOf(cluster);
      cluster.run(1000);
      // n3 is isolated first, so that it already suspects some members when it is paused.
      group.partition([n3], without(cluster.nodes, n3));
      cluster.run(1000);
      group.pause(n3);
      group.heal();
      cluster.run(6000);
      group.resume(n3);
      group.expectAgreement();
      cluster.run(4000);
      // With long timeouts, n3 suspects a member only after the cut has ended. So this time, wait
      // for a suspicion before pausing n3.
      provokeSuspicion(cluster, n3);
      group.pauseFor(n3, CONVERGE_MS);
      group.expectAgreement();
      cluster.run(4000);
      group.crashAndExpectDetected(n5);
    },
  },
  {
    id: 'B8',
    title: 'among 32 members, a crash is known to all, and each member sends few messages',
    points: 3,
    nodes: 32,
    seeds: { test: 2, grade: 10 },
    hint: 'how many others does a member talk to in a second, and does that grow with the group?',
    run(cluster) {
      const group = groupOf(cluster);
      expectMessageRateAfterBoots(cluster);
      group.crashAndExpectDetected(cluster.ids.n7);
      reportMetrics(cluster);
      // Restarted members must learn of deaths by gossip, as a full round of probes takes too long.
      group.crashAndExpectDetected(cluster.ids.n8);
      for (const node of cluster.nodes.slice(0, 4)) {
        cluster.crash(node);
        group.bootAndExpectJoined(node);
      }
      // Half of the group crashes: much news at once, and many dead members afterwards.
      group.crashAndExpectDetected(...cluster.nodes.slice(16));
      expectSteadyMessageRate(cluster);
      // The limit also holds for a member that reaches nobody, however many it has to look for.
      for (const node of group.truth.running.slice(1)) cluster.crash(node);
      cluster.run(CONVERGE_PARTITIONED_MS);
      expectSteadyMessageRate(cluster);
    },
  },
  {
    id: 'B9',
    title: 'a member that is silent again and again, but never for long, is not declared dead',
    points: 3,
    nodes: 9,
    seeds: RANDOM_SEEDS,
    hint: 'which suspicion does this timer belong to, and what has been said since?',
    run(cluster) {
      const { n4, n6 } = cluster.ids;
      const group = groupOf(cluster);
      cluster.run(1000);
      for (let i = 0; i < 14; i++) {
        group.pauseFor(n4, TOLERATED_SILENCE_MS);
        cluster.run(cluster.rng.int(RECOVERY_MS, 3000));
      }
      // After a restart, n4 has forgotten how often it has refuted.
      cluster.crash(n4);
      cluster.restart(n4);
      cluster.run(3000);
      group.pauseFor(n4, TOLERATED_SILENCE_MS);
      group.crashAndExpectDetected(n6);
    },
  },
  {
    id: 'B10',
    title:
      'through crashes, restarts, pauses and loss, only the dead are declared dead, and all agree',
    points: 4,
    nodes: 9,
    seeds: RANDOM_SEEDS,
    hint: 'which message would have prevented this, and to whom was it not sent?',
    ...definePlan(actions, (rng, ids) => [
      { atMs: 0, do: 'network', profile: { dropChance: rng.pick([0, 0, 0.05]) } },
      ...Array.from({ length: 12 }, () => {
        const node = rng.pick(Object.values<NodeId>(ids));
        const atMs = rng.int(500, 18_000);
        const kind = rng.pick([
          'crash',
          'restart',
          'restart',
          'shortPause',
          'shortPause',
          'longPause',
        ] as const);
        return { atMs, do: kind, node };
      }),
    ]),
    run(cluster) {
      const group = groupOf(cluster);
      cluster.network({ dropChance: 0 });
      group.recoverAll();
      group.expectStableAgreement();
      expectDetectedWithoutFirstSuspecter(cluster, group.truth.running.at(-1) ?? cluster.ids.n1);
    },
  },
  ...limitScenarios,
];

/**
 * Cuts a member off briefly until it suspects another. Gives up after three tries, because the
 * contract never requires a member to suspect one.
 */
function provokeSuspicion(cluster: MembershipCluster, observer: NodeId): void {
  const group = groupOf(cluster);
  const others = without(cluster.nodes, observer);
  const hasSuspect = () => others.some((node) => group.views.stateOf(observer, node) === 'suspect');
  for (let attempt = 1; attempt <= 3; attempt++) {
    group.awaitNoSuspicions();
    group.partition([observer], others);
    cluster.runUntil(hasSuspect, TOLERATED_SILENCE_MS - 1);
    group.heal();
    if (cluster.runUntil(hasSuspect, cluster.rng.int(4000, 5000))) return;
  }
}

/**
 * Crashes a member, and then the first member to suspect it. The rest must complete the detection.
 */
function expectDetectedWithoutFirstSuspecter(cluster: MembershipCluster, node: NodeId): void {
  const group = groupOf(cluster);
  const findFirstSuspecter = () =>
    group.truth.running.find((other) => group.views.stateOf(other, node) === 'suspect');
  cluster.crash(node);
  cluster.runUntil(() => findFirstSuspecter() !== undefined, 3000);
  const suspecter = findFirstSuspecter();
  if (suspecter !== undefined) {
    cluster.run(cluster.rng.int(0, 2000));
    cluster.crash(suspecter);
  }
  group.expectAgreement();
}

/** Reports the time to agree and the message rate, which are shown even when a run passes. */
function reportMetrics(cluster: MembershipCluster): void {
  const { slowestAgreementMs } = groupOf(cluster);
  const perMember = cluster.count('messages') / cluster.nodes.length / (cluster.nowMs / 1000);
  cluster.reportMetric(
    `all agreed after ${(slowestAgreementMs / 1000).toFixed(1)} s at worst; ${perMember.toFixed(1)} messages per member and second (at most ${MESSAGES_MAX})`,
  );
}

function runRestarts(cluster: MembershipCluster): void {
  const { n4, n6 } = cluster.ids;
  const group = groupOf(cluster);
  cluster.run(1000);
  for (let round = 1; round <= 2; round++) {
    cluster.crash(n4);
    group.expectAgreement();
    // In the second round, the member restarts with its wall clock set back.
    if (round === 2) cluster.jumpClock(n4, -60_000);
    cluster.restart(n4);
    group.expectAgreement();
    group.awaitNoSuspicions();
  }
  // n6 restarts before any member has noticed the crash.
  cluster.crash(n6);
  cluster.restart(n6);
  group.expectAgreementAfter(6000);
  // n4 is down for as long as it may be silent, and has forgotten its earlier refutations.
  cluster.crash(n4);
  cluster.run(TOLERATED_SILENCE_MS);
  cluster.restart(n4);
  group.expectAgreementAfter(8000);
  // n6 can learn only from others that n4 is back.
  group.crashAndExpectDetected(n4);
  cutBetween(cluster, [n4], [n6]);
  group.bootAndExpectJoined(n4);
}

/**
 * Detection is slowest when few members probe, a dead one takes some of their pings, and a helper
 * has crashed too. It takes many rounds to hit the worst probe order.
 */
function runRestartsInPairs(cluster: MembershipCluster): void {
  const group = groupOf(cluster);
  cluster.run(2000);
  group.crashAndExpectDetected(cluster.ids.n6);
  for (let round = 1; round <= 20; round++) {
    cluster.run(cluster.rng.int(0, 1500));
    const pair = cluster.rng.shuffle(group.truth.running).slice(0, 2);
    group.crashAndExpectDetected(...pair);
    group.bootAndExpectJoined(...pair);
  }
}
