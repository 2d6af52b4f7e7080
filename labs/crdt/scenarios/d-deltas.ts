/** Part D: delta-state replication of a large set with few changes and many removals. */

import { definePlan, randomName, type Scenario, type StepOf } from 'faultlab';
import { pickBySeed } from '../../kit/cases.ts';
import { without } from '../../kit/nodes.ts';
import { clauses } from '../checks/clauses.ts';
import {
  restartWithOldMessagesInFlight,
  runRestartRaces,
  runWithInstantRestarts,
  type Workload,
} from '../checks/restarts.ts';
import { SCRIPTED_SEEDS } from '../checks/seeds.ts';
import {
  changeRange,
  elementName,
  elementRange,
  expectChangeByteBudget,
} from '../checks/set-workload.ts';
import { drawRemovals, idleBeforeBoot } from '../checks/shapes.ts';
import { actions, sharedSetChecker } from '../checks/shared-set.ts';
import { LONG_OFFLINE_MS, reboot } from '../checks/steps.ts';
import { sharedSetSwarm } from '../checks/swarms.ts';
import { TrafficMeter } from '../checks/traffic-meter.ts';
import type { CrdtCluster, CrdtContract } from '../checks/types.ts';
import { NEWCOMER_BYTES_MAX } from '../contract.ts';

const CHANGE_KINDS = ['add', 'add', 'remove'] as const;

/** Likely sizes of a buffer of recent changes. A replica misses that many, and one more. */
const BUFFER_SIZES = [8, 10, 16, 20, 32, 50, 64, 100, 128, 200, 256];

/** Adds and removes 800 elements, spread over all replicas, and leaves 10 others. */
function removeOnAllReplicas(cluster: CrdtCluster): void {
  for (let round = 0; round < 4; round++) {
    changeRange(cluster, 200 * round, 200 * (round + 1));
    if (round === 0) {
      // A past incarnation acknowledges nothing, so garbage collection must not wait for it.
      reboot(cluster, cluster.ids.s1);
      sharedSetChecker(cluster).expectConvergence();
    }
    changeRange(cluster, 200 * round, 200 * (round + 1), 'remove');
  }
  changeRange(cluster, 1000, 1010);
}

/** Like `removeOnAllReplicas`, but the peers of s1 get all changes in a few dozen deltas. */
function removeInBatchesOnOne(cluster: CrdtCluster): void {
  const checker = sharedSetChecker(cluster);
  cluster.run(1000); // Replicas often send a whole state when they first meet.
  changeRange(cluster, 0, 10);
  for (let batch = 0; batch < 40; batch++) {
    checker.churn(cluster.ids.s1, 40); // 20 additions and 20 removals
    checker.expectConvergence();
  }
}

/** Thins out 300 additions of one replica. Another learns of that by deltas, or after an absence. */
function removeInShapes(cluster: CrdtCluster): void {
  const checker = sharedSetChecker(cluster);
  const [author = '', remover = '', other = ''] = cluster.rng.shuffle(cluster.nodes);
  const elements = elementRange(cluster, 1000, 1300);
  checker.change(author, 'add', ...elements);
  checker.expectConvergence();
  for (const removals of drawRemovals(cluster, elements)) {
    cluster.isolate(other);
    checker.change(remover, 'remove', ...removals);
    checker.expectConvergenceAmong([author, remover]);
    cluster.heal();
    checker.expectConvergence();
    reboot(cluster, other);
    checker.expectConvergence();
  }
}

export const deltas: readonly Scenario<CrdtContract>[] = [
  {
    id: 'D1',
    title: 'a change costs as much as the change, however large the set is',
    points: 2,
    nodes: { s: 4 },
    seeds: { test: 1, grade: 10 },
    hint: 'what does a replica send when one of 300 elements has changed?',
    run(cluster) {
      changeRange(cluster, 0, 300);
      cluster.run(1500); // Let the messages in flight arrive before measuring.
      const bytes = expectChangeByteBudget(cluster, elementRange(cluster, 0, 10));
      cluster.reportMetric(`each change cost ${bytes} bytes`);
      // A replica that once needed the whole set must not go on getting it.
      reboot(cluster, cluster.rng.pick(cluster.nodes));
      sharedSetChecker(cluster).expectFullSync();
      expectChangeByteBudget(cluster, elementRange(cluster, 10, 50));
    },
  },
  {
    id: 'D2',
    title: 'a change whose messages are lost arrives all the same',
    points: 2,
    nodes: { s: 3 },
    seeds: SCRIPTED_SEEDS,
    hint: 'who notices that a message was lost, and what is sent then?',
    run(cluster) {
      const checker = sharedSetChecker(cluster);
      changeRange(cluster, 0, 12);
      for (let i = 0; i < 6; i++) {
        // For a moment all requests are lost, or all replies.
        const loss = cluster.drop(i % 2 === 0 ? { reply: true } : { request: true });
        checker.change(
          cluster.rng.pick(cluster.nodes),
          i % 3 === 2 ? 'remove' : 'add',
          elementName(cluster, 9 + i),
        );
        cluster.run(cluster.rng.int(100, 400));
        loss.end();
        cluster.run(cluster.rng.int(50, 300));
        checker.change(cluster.rng.pick(cluster.nodes), 'add', elementName(cluster, 20 + i));
      }
      checker.expectConvergence();
      const { s1, s3 } = cluster.ids;
      for (const missedCount of BUFFER_SIZES.flatMap((size) => [size, size + 1])) {
        cluster.isolate(s3);
        checker.churn(s1, missedCount);
        cluster.heal();
        checker.expectConvergence();
      }
    },
  },
  {
    id: 'D3',
    title: 'a replica that was away brings back nothing that was removed meanwhile',
    points: 3,
    nodes: { s: 3 },
    seeds: SCRIPTED_SEEDS,
    hint: 'how can the others tell that what it still has is old?',
    run(cluster) {
      const checker = sharedSetChecker(cluster);
      const { s1, s2, s3 } = cluster.ids;
      changeRange(cluster, 0, 30);
      cluster.isolate(s3);
      checker.change(s1, 'remove', ...elementRange(cluster, 0, 10));
      checker.change(s2, 'remove', ...elementRange(cluster, 10, 20));
      checker.change(s3, 'remove', elementName(cluster, 20));
      // Adding existing elements again has no visible effect until they are removed, after s3 has
      // caught up.
      const [addedAgain, addedByTwo] = [elementName(cluster, 21), elementName(cluster, 22)];
      checker.change(s1, 'add', addedAgain, addedByTwo);
      checker.change(s2, 'add', addedByTwo);
      for (let from = 100; from < 700; from += 150) {
        const elements = elementRange(cluster, from, from + 150);
        checker.change(s1, 'add', ...elements);
        checker.expectConvergenceAmong([s1, s2]);
        checker.change(s2, 'remove', ...elements);
        checker.expectConvergenceAmong([s1, s2]);
      }
      // Late changes trigger any expiry by age, but also wake a replica that has gone idle.
      const endsIdle = pickBySeed(cluster, [false, true]);
      const offlineMs = LONG_OFFLINE_MS + cluster.rng.int(0, 10_000);
      if (!endsIdle) cluster.run(offlineMs);
      // s3 adds an element again that the others have removed, without knowing of the removal.
      checker.change(s3, 'add', elementName(cluster, 0), checker.freshElement());
      checker.change(s1, 'add', checker.freshElement());
      if (endsIdle) cluster.run(offlineMs);
      cluster.heal();
      checker.expectFullSync();
      checker.change(s1, 'remove', addedAgain);
      checker.change(s3, 'remove', addedByTwo);
      checker.expectConvergence();
      // An add and a remove conflict, once in each order, in a partition so short that s3 misses
      // only a few changes.
      cluster.isolate(s3);
      checker.change(s1, 'remove', elementName(cluster, 25));
      checker.change(s3, 'add', ...elementRange(cluster, 25, 27));
      cluster.run(600);
      checker.change(s1, 'remove', elementName(cluster, 26));
      cluster.heal();
      checker.expectRecovery();
      cluster.runCase('many additions are thinned out', () => removeInShapes(cluster));
    },
  },
  {
    id: 'D4',
    title: 'what was removed is forgotten: a newcomer hears only of what is there',
    points: 2,
    nodes: { s: 3, j: 1 },
    seeds: { test: 2, grade: 20 },
    hint: 'what is left of an element that everybody has removed?',
    run(cluster) {
      const checker = sharedSetChecker(cluster);
      const { j1 } = cluster.ids;
      cluster.deferBoot(j1);
      pickBySeed(cluster, [removeOnAllReplicas, removeInBatchesOnOne])(cluster);
      cluster.run(2000);
      const meter = new TrafficMeter(cluster);
      cluster.restart(j1);
      checker.expectConvergence();
      cluster.reportMetric(`the newcomer cost ${meter.bytes} bytes`);
      cluster.check(
        meter.bytes <= NEWCOMER_BYTES_MAX,
        clauses.remembersAll,
        `the set had 10 elements, and 800 others had been removed by all; ${meter.bytes} bytes were sent until ${j1} had the ten`,
      );
    },
  },
  {
    id: 'D5',
    title: 'through loss, cuts and crashes, nothing is lost and nothing comes back',
    points: 1,
    nodes: { s: 4 },
    seeds: { test: 4, grade: 60 },
    hint: 'which replica was the first to be wrong, and what had it heard just before?',
    ...definePlan(actions, (rng, { s1, s2, s3, s4 }) => {
      const nodes = [s1, s2, s3, s4];
      const steps: StepOf<typeof actions>[] = [];
      for (let fromMs = 0; fromMs < 33_000; fromMs += 11_000) {
        let atMs = fromMs;
        steps.push({ atMs, do: 'network', profile: { dropChance: rng.pick([0, 0.3]) } });
        if (rng.chance(0.6)) {
          const [first = '', other = '', ...rest] = rng.shuffle(nodes);
          steps.push({ atMs, do: 'partition', groups: [[first, other], rest] });
        }
        for (let i = 0; i < 12; i++) {
          atMs += rng.pick([0, 20, 150, 400]);
          const node = rng.pick(nodes);
          const name = `element${rng.int(1, 5)}`;
          steps.push({ atMs, do: 'change', node, kind: rng.pick(CHANGE_KINDS), element: name });
        }
        if (rng.chance(0.5)) {
          const node = rng.pick(nodes);
          steps.push({ atMs: ++atMs, do: 'crashNode', node });
          steps.push({ atMs: atMs + rng.pick([0, 200]), do: 'restart', node });
          const name = `element${rng.int(1, 5)}`;
          steps.push({ atMs: atMs + 201, do: 'change', node, kind: 'add', element: name });
        }
        steps.push({ atMs: atMs + 300, do: 'healAndConverge' });
      }
      return steps;
    }),
    run(cluster) {
      const checker = sharedSetChecker(cluster);
      const finalElement = randomName(cluster, 'last');
      const [node = '', other = ''] = cluster.rng.shuffle(cluster.nodes);
      checker.change(node, 'add', finalElement);
      checker.expectConvergence();
      checker.change(other, 'remove', finalElement);
      checker.expectConvergence();
    },
  },
  {
    id: 'D6',
    title: 'a newcomer is a replica like any other, also after those that it met have restarted',
    points: 1,
    nodes: { s: 3, j: 2 },
    seeds: SCRIPTED_SEEDS,
    hint: 'nobody has a newcomer among its peers: who begins the exchanges with it?',
    run(cluster) {
      const checker = sharedSetChecker(cluster);
      const { s1, s2, s3, j1, j2 } = cluster.ids;
      for (const joiningNode of [j1, j2]) cluster.deferBoot(joiningNode);
      changeRange(cluster, 0, 9);
      idleBeforeBoot(cluster);
      for (const joiningNode of [j1, j2]) {
        cluster.restart(joiningNode);
        checker.change(joiningNode, 'add', checker.freshElement());
        checker.expectRecovery();
      }
      checker.expectFullSync();
      for (const node of [s1, s2, s3]) {
        reboot(cluster, node);
        checker.expectConvergence();
      }
      for (const node of [s1, j1]) {
        checker.changeOnEach([node]);
        checker.expectConvergence();
      }
    },
  },
  {
    id: 'D7',
    title: 'whenever a replica restarts, its next life gets the whole set',
    points: 1,
    nodes: { s: 3 },
    seeds: { test: 2, grade: 5 },
    sweep: ['send'],
    hint: 'a delta was made for the life before: what does it take for granted?',
    run(cluster) {
      const checker = sharedSetChecker(cluster);
      for (let i = 0; i < 4; i++) {
        for (const node of cluster.nodes) checker.change(node, 'add', checker.freshElement());
        checker.changeOnEach([cluster.rng.pick(cluster.nodes)]);
        runWithInstantRestarts(cluster, 200);
      }
      for (const node of cluster.nodes) cluster.disarm(node);
      checker.expectConvergence();
    },
  },
  {
    id: 'D8',
    title: 'no replica is in charge: while one is down, or two are cut off, the others go on',
    points: 1,
    nodes: { s: 4 },
    seeds: { test: 2, grade: 5 },
    hint: 'who passes on a change whose author is gone?',
    run(cluster) {
      const checker = sharedSetChecker(cluster);
      const { s1, s2, s3, s4 } = cluster.ids;
      changeRange(cluster, 0, 12);
      for (const crashedNode of cluster.nodes) {
        const [relay = '', ...others] = cluster.rng.shuffle(without(cluster.nodes, crashedNode));
        // Only `relay` receives the last changes of `crashedNode`.
        cluster.partition([crashedNode, relay], others);
        checker.changeOnEach([crashedNode]);
        checker.expectConvergenceAmong([crashedNode, relay]);
        cluster.crash(crashedNode);
        cluster.heal();
        checker.expectConvergence();
        checker.changeOnEach(others);
        checker.expectConvergence();
        cluster.restart(crashedNode);
        checker.expectConvergence();
      }
      // s2 catches up on very many changes, gets some more, and must pass all of them on.
      for (const laterChanges of [1, 15, 40, 90]) {
        checker.churn(s1, 30);
        checker.expectConvergence();
        cluster.partition([s3, s4]);
        checker.churn(s1, 300);
        cluster.partition([s1, s2], [s3, s4]);
        checker.expectConvergenceAmong([s1, s2]);
        checker.churn(s1, laterChanges);
        checker.expectConvergenceAmong([s1, s2]);
        cluster.partition([s2, s3, s4]);
        checker.expectConvergenceAmong([s2, s3, s4]);
        cluster.heal();
      }
      const halves = [
        [s1, s2],
        [s3, s4],
      ];
      cluster.partition(...halves);
      checker.changeOnEach(cluster.nodes);
      for (const half of halves) checker.expectConvergenceAmong(half);
      cluster.heal();
      checker.expectRecovery();
    },
  },
  {
    id: 'D9',
    title: 'deltas and acknowledgements of an earlier life do no harm',
    points: 1,
    nodes: { s: 2 },
    sizes: [{ s: 2 }, { s: 3 }, { s: 2 }, { s: 2, j: 1 }],
    seeds: { test: 40, grade: 60 },
    hint: 'which life wrote the message that arrived last, and for which life?',
    run(cluster) {
      const checker = sharedSetChecker(cluster);
      changeRange(cluster, 0, 6);
      const workload: Workload = {
        operate(node) {
          for (const each of cluster.nodes) checker.elementsOf(each);
          checker.changeOnEach([node]);
        },
        expectConvergence: () => checker.expectConvergence(),
      };
      runRestartRaces(cluster, workload);
      restartWithOldMessagesInFlight(cluster, workload);
      checker.expectRecovery();
    },
  },
  {
    id: 'D10',
    title: 'under any mix of faults, replicas and newcomers keep what they know',
    points: 2,
    seeds: { test: 120, grade: 200 },
    hint: 'which replica was the first to be wrong, and what had it heard just before?',
    ...sharedSetSwarm,
  },
];
