/** Part B at the limits of the contract: the smallest groups, the worst cuts, the longest waits. */
import type { NodeId, Scenario } from 'faultlab';
import { crashAll, restartAll } from '../../kit/faults.ts';
import { groupOf } from '../checks/group.ts';
import { expectSteadyMessageRate } from '../checks/message-rate.ts';
import { SCRIPTED_SEEDS, SWARM_SEEDS } from '../checks/seeds.ts';
import { fixedGroupSwarm } from '../checks/swarms.ts';
import type { MembershipCluster, MembershipContract } from '../checks/types.ts';

export const limitScenarios: readonly Scenario<MembershipContract>[] = [
  {
    id: 'B11',
    title: 'in a group of two to four, any members may crash and restart, again and again',
    points: 3,
    nodes: 2,
    sizes: [2, 3, 4],
    seeds: SCRIPTED_SEEDS,
    hint: 'what does a member do that has nobody to ask, and what is left of earlier crashes?',
    run: runSmallGroup,
  },
  {
    id: 'B12',
    title: 'a member is not suspected when two of three others cannot reach it either',
    points: 2,
    nodes: 7,
    sizes: [7, 8, 7],
    seeds: SCRIPTED_SEEDS,
    hint: 'which members were asked to try, and were they three different, running ones?',
    run: runIndirectProbeWorstCase,
  },
  {
    id: 'B13',
    title: 'the parts of a network that was cut for minutes find each other again',
    points: 2,
    nodes: 4,
    sizes: [4, 2, 3],
    seeds: SCRIPTED_SEEDS,
    hint: 'for how long, and how often, does a member try to reach one that it regards as dead?',
    run(cluster) {
      const group = groupOf(cluster);
      const half = Math.floor(cluster.nodes.length / 2);
      group.expectAgreementAfter(1000);
      group.partition(cluster.nodes.slice(0, half), cluster.nodes.slice(half));
      group.expectAgreement();
      // The smaller the group, the longer the partition that fits in the event budget of a run.
      cluster.run(640_000 / cluster.nodes.length);
      expectSteadyMessageRate(cluster);
      group.heal();
      group.expectStableAgreement();
      group.crashAndExpectDetected(cluster.ids.n1);
      expectSteadyMessageRate(cluster);
    },
  },
  {
    id: 'B14',
    title: 'under any mix of faults, only the dead are declared dead, and all agree',
    points: 3,
    seeds: SWARM_SEEDS,
    ...fixedGroupSwarm,
  },
];

function runSmallGroup(cluster: MembershipCluster): void {
  const group = groupOf(cluster);
  const { n1 } = cluster.ids;
  cluster.run(1000);
  // Every member restarts, and n1 does so often enough for its counters to reach two digits.
  for (const node of [...cluster.nodes, ...Array.from({ length: 11 }, () => n1)]) {
    group.crashAndExpectDetected(node);
    group.bootAndExpectJoined(node);
  }
  if (cluster.nodes.length === 2) raiseIncarnation(cluster, n1);
  // A member that uses its disk crashes in the middle of a write.
  for (const unsynced of ['torn', 'lose'] as const) {
    group.crashAndExpectDetected(n1);
    cluster.setCrashMode(n1, unsynced);
    cluster.crashAt(n1, 'write', 1);
    cluster.restart(n1);
    cluster.runUntil(() => !cluster.isUp(n1), 2000);
    cluster.disarm(n1);
    group.bootAndExpectJoined(n1);
  }
  const others = cluster.nodes.slice(1);
  group.crashAndExpectDetected(...others);
  group.bootAndExpectJoined(...others);
  // After a power failure, n1 stays down: no member has heard from it since restarting.
  crashAll(cluster);
  restartAll(cluster, others);
  group.expectStableAgreement();
  group.bootAndExpectJoined(n1);
  group.crashAndExpectDetected(n1);
  expectSteadyMessageRate(cluster);
}

/** Makes a member refute so often that, after a restart, counting up from 0 would take too long. */
function raiseIncarnation(cluster: MembershipCluster, node: NodeId): void {
  const group = groupOf(cluster);
  for (let i = 0; i < 70; i++) {
    group.pause(node);
    cluster.run(2000);
    group.resume(node);
    cluster.run(1000);
    group.expectAgreement();
  }
}

/** Seven members run. Three of them are cut off from a fourth, which leaves three that can help. */
function runIndirectProbeWorstCase(cluster: MembershipCluster): void {
  const group = groupOf(cluster);
  // A member that picks indirect probers in `peers` order tries the disconnected ones first.
  const members: readonly NodeId[] =
    cluster.seed % 2 === 1 ? cluster.nodes : cluster.rng.shuffle(cluster.nodes);
  const [target = '', ...others] = members.slice(0, 7);
  const disconnectedNodes = others.slice(0, 3);
  cluster.network({ tailChance: 0 });
  cluster.run(1000);
  group.crashAndExpectDetected(...members.slice(7));
  group.awaitNoSuspicions();
  cluster.run(3000);
  group.views.isNetworkReliable = true;
  cluster.cut(disconnectedNodes, target);
  if (cluster.seed % 3 !== 0) cluster.cut(target, disconnectedNodes);
  cluster.run(40_000);
  group.crashAndExpectDetected(target);
}
