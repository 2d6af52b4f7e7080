/** Part B: operations reach all nodes in causal order, exactly once, and with little traffic. */

import { definePlan, type NodeId, type Scenario } from 'faultlab';
import { pickBySeed } from '../../kit/cases.ts';
import { healAll } from '../../kit/faults.ts';
import { without } from '../../kit/nodes.ts';
import { actions, gossipChecker } from '../checks/gossip.ts';
import { expectLowIdleTraffic, expectMessageRate } from '../checks/gossip-traffic.ts';
import {
  restartWithOldMessagesInFlight,
  runRestartRaces,
  runWithInstantRestarts,
  type Workload,
} from '../checks/restarts.ts';
import { RANDOM_SEEDS, SCRIPTED_SEEDS } from '../checks/seeds.ts';
import { idleBeforeBoot } from '../checks/shapes.ts';
import { EDGE_CASE_STRINGS, LONG_OFFLINE_MS, reboot } from '../checks/steps.ts';
import { gossipSwarm } from '../checks/swarms.ts';
import { TrafficMeter } from '../checks/traffic-meter.ts';
import type { CrdtContract } from '../checks/types.ts';
import { PROPAGATION_MS } from '../contract.ts';

export const gossip: readonly Scenario<CrdtContract>[] = [
  {
    id: 'B1',
    title: 'an operation reaches 32 nodes, and no node sends many messages for that',
    points: 3,
    nodes: { g: 32 },
    seeds: { test: 2, grade: 10 },
    hint: 'who passes an operation on, and to how many others?',
    run(cluster) {
      const checker = gossipChecker(cluster);
      const { g1 } = cluster.ids;
      cluster.run(500);
      const operation = checker.publish(g1) ?? '';
      const read = () => checker.deliveryCountOf(operation);
      cluster.chart(50, [{ name: 'nodes that have it', unit: '', of: 'level', read }]);
      cluster.markChart(`${g1} publishes ${operation}`);
      checker.expectAllDelivered();
      cluster.run(200);
      const meter = new TrafficMeter(cluster);
      for (let i = 0; i < 20; i++) {
        checker.publish(g1);
        cluster.run(100);
      }
      expectMessageRate(cluster, meter, `${g1} published ten operations a second`);
      cluster.reportMetric(
        `${meter.busiestNode.node} sent ${Math.round(meter.busiestNode.messagesPerS)} messages a second, and others fewer`,
      );
      checker.expectAllDelivered();
    },
  },
  {
    id: 'B2',
    title: 'an answer is delivered after its question, whichever way it takes',
    points: 4,
    nodes: { g: 5 },
    seeds: { test: 4, grade: 20 },
    hint: 'what had the publisher delivered, and does the message say so?',
    run(cluster) {
      const checker = gossipChecker(cluster);
      cluster.network({ tailChance: 0.4, tailMs: 400, duplicateChance: 0.1 });
      // Each node publishes two operations in reply to the last one of the previous publisher.
      let publisher = cluster.ids.g1;
      for (let i = 0; i < 12; i++) {
        checker.publish(publisher);
        const operation = checker.publish(publisher) ?? '';
        const others = cluster.rng.shuffle(without(cluster.nodes, publisher));
        const hasDelivered = (node: NodeId) => checker.hasDelivered(node, operation);
        cluster.runUntil(() => others.some(hasDelivered), PROPAGATION_MS);
        publisher = others.find(hasDelivered) ?? publisher;
      }
      checker.expectAllDeliveredAfterDelays();
      // Neither the delivery nor the order of operations depends on what they say.
      cluster.network({ tailChance: 0 });
      for (const text of EDGE_CASE_STRINGS) checker.publishText(publisher, text);
      checker.expectAllDelivered();
    },
  },
  {
    id: 'B3',
    title: 'an operation is delivered once, however often and late its copies come',
    points: 2,
    nodes: { g: 4 },
    seeds: SCRIPTED_SEEDS,
    hint: 'how long does a node have to remember what it has delivered?',
    run(cluster) {
      const checker = gossipChecker(cluster);
      cluster.network({ duplicateChance: 0.5, tailChance: 0.1, tailMs: 3000 });
      for (let i = 0; i < 40; i++) {
        checker.publish(cluster.rng.pick(cluster.nodes));
        cluster.run(cluster.rng.pick([0, 10, 60]));
      }
      checker.expectAllDeliveredAfterDelays();
      cluster.run(3000);
    },
  },
  {
    id: 'B4',
    title: 'two halves that were apart have everything soon after they meet again',
    points: 3,
    nodes: { g: 8 },
    seeds: SCRIPTED_SEEDS,
    hint: 'who notices that the others lack something, and when?',
    run(cluster) {
      const checker = gossipChecker(cluster);
      const [left, right] = [cluster.nodes.slice(0, 4), cluster.nodes.slice(4)];
      checker.publish(cluster.ids.g1);
      checker.expectAllDelivered();
      cluster.partition(left, right);
      for (let i = 0; i < 10; i++) {
        checker.publish(cluster.rng.pick(left));
        checker.publish(cluster.rng.pick(right));
        cluster.run(1000);
      }
      for (const half of [left, right]) checker.expectDeliveredAmong(half);
      cluster.heal();
      checker.expectAllDelivered();
      // Any pair may be isolated together, including nodes that are not neighbours in a fixed
      // overlay.
      const { g1 } = cluster.ids;
      for (const peer of without(cluster.nodes, g1)) {
        cluster.partition([g1, peer]);
        checker.publish(g1);
        checker.expectDeliveredAmong([g1, peer]);
      }
      cluster.heal();
      checker.expectAllDeliveredUnderLoad();
    },
  },
  {
    id: 'B5',
    title: 'a node that restarts or comes late gets all, and what it publishes is new to others',
    points: 3,
    nodes: { g: 5 },
    seeds: SCRIPTED_SEEDS,
    hint: 'can the others tell what a node says in its second life from what it said in the first?',
    run(cluster) {
      const checker = gossipChecker(cluster);
      const { g1, g2, g5 } = cluster.ids;
      cluster.deferBoot(g5);
      for (let i = 0; i < 6; i++) {
        checker.publish(g1);
        checker.publish(g2);
        cluster.run(20);
      }
      cluster.run(PROPAGATION_MS);
      idleBeforeBoot(cluster);
      cluster.crash(g1);
      cluster.run(300);
      cluster.restart(g1);
      cluster.restart(g5);
      // g1 publishes before it has received its own operations from before the crash.
      for (let i = 0; i < 3; i++) checker.publish(g1);
      checker.publish(g5);
      checker.expectAllDelivered();
    },
  },
  {
    id: 'B6',
    title: 'when nobody publishes, gossip costs little, however much was said before',
    points: 3,
    nodes: { g: 8 },
    seeds: { test: 1, grade: 10 },
    hint: 'what do two nodes have to tell each other to find out that they have the same?',
    run(cluster) {
      const checker = gossipChecker(cluster);
      for (let i = 0; i < 400; i++) {
        checker.publish(cluster.nodes[i % cluster.nodes.length] as NodeId);
        if (i % 8 === 7) cluster.run(20);
      }
      checker.expectAllDelivered();
      // Nodes may still be forwarding operations that all have delivered, so wait to measure.
      cluster.run(PROPAGATION_MS);
      cluster.reportMetric(`each node sent ${expectLowIdleTraffic(cluster)} bytes a second`);
      reboot(cluster, cluster.rng.pick(cluster.nodes));
      checker.expectAllDelivered();
      cluster.run(PROPAGATION_MS);
      expectLowIdleTraffic(cluster);
      checker.publish(cluster.rng.pick(cluster.nodes));
      checker.expectAllDelivered();
    },
  },
  {
    id: 'B7',
    title: 'whenever a node restarts, its next life gets everything in order',
    points: 2,
    nodes: { g: 3 },
    seeds: { test: 1, grade: 5 },
    sweep: ['send'],
    hint: 'a message was meant for the life before: what is missing in it for this one?',
    run(cluster) {
      const checker = gossipChecker(cluster);
      for (let i = 0; i < 4; i++) {
        checker.publish(cluster.rng.pick(cluster.nodes));
        runWithInstantRestarts(cluster, 100);
      }
      runWithInstantRestarts(cluster, 400);
      for (const node of cluster.nodes) cluster.disarm(node);
      checker.expectAllDelivered();
    },
  },
  {
    id: 'B8',
    title: 'through loss, copies, cuts and crashes, all that is known anywhere is known everywhere',
    points: 2,
    nodes: { g: 5 },
    seeds: RANDOM_SEEDS,
    hint: 'who had this operation last, and whom did that node talk to?',
    ...definePlan(actions, (rng, { g1, g2, g3, g4, g5 }) => {
      const nodes = [g1, g2, g3, g4, g5];
      let atMs = 0;
      const publish = () => {
        atMs += rng.pick([0, 5, 30, 150]);
        return { atMs, do: 'publish', node: rng.pick(nodes) } as const;
      };
      const faults = Array.from({ length: rng.int(1, 4) }, () => {
        const startMs = rng.int(50, 2000);
        const [node, ...others] = rng.shuffle(nodes) as [NodeId, ...NodeId[]];
        if (rng.chance(0.5)) {
          const groups = [[node, others[0] as NodeId], others.slice(1)];
          return [
            { atMs: startMs, do: 'partition', groups } as const,
            { atMs: startMs + 600, do: 'heal' } as const,
          ];
        }
        return [
          { atMs: startMs, do: 'crash', node } as const,
          { atMs: startMs + rng.int(10, 800), do: 'restart', node } as const,
        ];
      });
      const profile = {
        dropChance: rng.pick([0, 0.3]),
        duplicateChance: rng.pick([0, 0.3]),
        tailChance: 0.2,
        tailMs: 500,
      };
      const steps = [...Array.from({ length: 40 }, publish), ...faults.flat()];
      return [{ atMs: 0, do: 'network', profile }, ...steps.sort((a, b) => a.atMs - b.atMs)];
    }),
    run(cluster) {
      healAll(cluster);
      gossipChecker(cluster).expectAllDelivered();
    },
  },
  {
    id: 'B9',
    title: 'no node is in charge: whichever one is down, the others go on',
    points: 2,
    nodes: { g: 8 },
    seeds: { test: 2, grade: 5 },
    hint: 'which way does an operation take, and which other way is there?',
    run(cluster) {
      const checker = gossipChecker(cluster);
      for (const crashedNode of cluster.nodes) {
        const others = without(cluster.nodes, crashedNode);
        // Crash the publisher as soon as one peer has its operation, so that peers must relay it.
        const operation = checker.publish(crashedNode) ?? '';
        const hasReachedPeer = () => others.some((node) => checker.hasDelivered(node, operation));
        cluster.runUntil(hasReachedPeer, PROPAGATION_MS);
        cluster.crash(crashedNode);
        checker.expectAllDelivered();
        checker.publish(cluster.rng.pick(others));
        checker.expectAllDelivered();
        cluster.restart(crashedNode);
        checker.expectAllDelivered();
      }
    },
  },
  {
    id: 'B10',
    title: 'a node that was away for minutes and a thousand operations catches up at once',
    points: 1,
    nodes: { g: 3 },
    seeds: { test: 2, grade: 4 },
    hint: 'what do the others give up, or throw away, while a node does not answer?',
    run(cluster) {
      const checker = gossipChecker(cluster);
      const { g1, g2, g3 } = cluster.ids;
      checker.publish(g3);
      checker.expectAllDelivered();
      cluster.isolate(g3);
      checker.publish(g3);
      for (let i = 0; i < 1100; i++) {
        checker.publish(i % 20 === 0 ? g2 : g1);
        if (i % 10 === 0) cluster.run(100);
      }
      cluster.run(LONG_OFFLINE_MS + cluster.rng.int(0, 10_000));
      // A late operation triggers any expiry by age, but also wakes a node that has gone idle.
      if (pickBySeed(cluster, ['late operation', 'idle']) !== 'idle') checker.publish(g1);
      cluster.heal();
      checker.expectAllDelivered();
      // All nodes have all operations now, and a restarted node still needs them again.
      cluster.run(PROPAGATION_MS);
      reboot(cluster, g1);
      checker.expectAllDelivered();
    },
  },
  {
    id: 'B11',
    title: 'messages from and for an earlier life do no harm',
    points: 1,
    nodes: { g: 2 },
    sizes: [{ g: 2 }, { g: 3 }],
    seeds: { test: 40, grade: 60 },
    hint: 'which life wrote the message that arrived last, and for which life?',
    run(cluster) {
      const checker = gossipChecker(cluster);
      const workload: Workload = {
        operate: (node) => checker.publish(node),
        expectConvergence: () => checker.expectAllDelivered(),
      };
      runRestartRaces(cluster, workload);
      restartWithOldMessagesInFlight(cluster, workload);
      checker.expectRecovery();
    },
  },
  {
    id: 'B12',
    title: 'under any mix of faults, gossip delivers everything, once and in order',
    points: 2,
    seeds: { test: 120, grade: 200 },
    hint: 'who had this operation last, and whom did that node talk to?',
    ...gossipSwarm,
  },
];
