/** Part D: delta-state replication of a large set with few changes and many removals. */

import { definePlan, randomName, type Scenario, type StepOf } from 'faultlab';
import { pickBySeed } from '../../kit/cases.ts';
import { without } from '../../kit/nodes.ts';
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
  const replicas = sharedSetChecker(cluster);
  cluster.run(1000); // Replicas often send a whole state when they first meet.
  changeRange(cluster, 0, 10);
  for (let batch = 0; batch < 40; batch++) {
    replicas.churn(cluster.ids.s1, 40); // 20 additions and 20 removals
    replicas.expectConvergence();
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
      const replicas = sharedSetChecker(cluster);
      changeRange(cluster, 0, 12);
      for (let i = 0; i < 6; i++) {
        // For a moment all requests are lost, or all replies.
        const droppedKind = i % 2 === 0 ? 'reply' : 'request';
        cluster.filter(({ kind }) => (kind === droppedKind ? 'drop' : undefined));
        replicas.change(
          cluster.rng.pick(cluster.nodes),
          i % 3 === 2 ? 'remove' : 'add',
          elementName(cluster, 9 + i),
        );
        cluster.run(cluster.rng.int(100, 400));
        cluster.filter(undefined);
        cluster.run(cluster.rng.int(50, 300));
        replicas.change(cluster.rng.pick(cluster.nodes), 'add', elementName(cluster, 20 + i));
      }
      replicas.expectConvergence();
      const { s1, s3 } = cluster.ids;
      for (const missedCount of BUFFER_SIZES.flatMap((size) => [size, size + 1])) {
        cluster.isolate(s3);
        replicas.churn(s1, missedCount);
        cluster.heal();
        replicas.expectConvergence();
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
      const replicas = sharedSetChecker(cluster);
      const { s1, s2, s3 } = cluster.ids;
      changeRange(cluster, 0, 30);
      cluster.isolate(s3);
      replicas.change(s1, 'remove', ...elementRange(cluster, 0, 10));
      replicas.change(s2, 'remove', ...elementRange(cluster, 10, 20));
      replicas.change(s3, 'remove', elementName(cluster, 20));
      // Adding existing elements again has no visible effect until they are removed, after s3 has
      // caught up.
      const [addedAgain, addedByTwo] = [elementName(cluster, 21), elementName(cluster, 22)];
      replicas.change(s1, 'add', addedAgain, addedByTwo);
      replicas.change(s2, 'add', addedByTwo);
      for (let from = 100; from < 700; from += 150) {
        const elements = elementRange(cluster, from, from + 150);
        replicas.change(s1, 'add', ...elements);
        replicas.expectConvergenceAmong([s1, s2]);
        replicas.change(s2, 'remove', ...elements);
        replicas.expectConvergenceAmong([s1, s2]);
      }
      // Late changes trigger any expiry by age, but also wake a replica that has gone idle.
      const endsIdle = pickBySeed(cluster, [false, true]);
      const offlineMs = LONG_OFFLINE_MS + cluster.rng.int(0, 10_000);
      if (!endsIdle) cluster.run(offlineMs);
      // s3 adds an element again that the others have removed, without knowing of the removal.
      replicas.change(s3, 'add', elementName(cluster, 0), replicas.freshElement());
      replicas.change(s1, 'add', replicas.freshElement());
      if (endsIdle) cluster.run(offlineMs);
      cluster.heal();
      replicas.expectFullSync();
      replicas.change(s1, 'remove', addedAgain);
      replicas.change(s3, 'remove', addedByTwo);
      replicas.expectConvergence();
      // An add and a remove conflict, once in each order, in a partition so short that s3 misses
      // only a few changes.
      cluster.isolate(s3);
      replicas.change(s1, 'remove', elementName(cluster, 25));
      replicas.change(s3, 'add', ...elementRange(cluster, 25, 27));
      cluster.run(600);
      replicas.change(s1, 'remove', elementName(cluster, 26));
      cluster.heal();
      replicas.expectRecovery();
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
      const replicas = sharedSetChecker(cluster);
      const { j1 } = cluster.ids;
      cluster.absent(j1);
      pickBySeed(cluster, [removeOnAllReplicas, removeInBatchesOnOne])(cluster);
      cluster.run(2000);
      const meter = new TrafficMeter(cluster);
      cluster.restart(j1);
      replicas.expectConvergence();
      cluster.reportMetric(`the newcomer cost ${meter.bytes} bytes`);
      cluster.expect(meter.bytes <= NEWCOMER_BYTES_MAX, {
        kind: 'contract',
        ruleId: 'remembers-all',
        rule: `Until a newcomer has a small set, all send at most ${NEWCOMER_BYTES_MAX} bytes (contract, NEWCOMER_BYTES_MAX)`,
        evidence: `the set had 10 elements, and 800 others had been removed by all; ${meter.bytes} bytes were sent until ${j1} had the ten`,
      });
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
          steps.push({ atMs: ++atMs, do: 'fail', node });
          steps.push({ atMs: atMs + rng.pick([0, 200]), do: 'restart', node });
          const name = `element${rng.int(1, 5)}`;
          steps.push({ atMs: atMs + 201, do: 'change', node, kind: 'add', element: name });
        }
        steps.push({ atMs: atMs + 300, do: 'agree' });
      }
      return steps;
    }),
    run(cluster) {
      const replicas = sharedSetChecker(cluster);
      const finalElement = randomName(cluster, 'last');
      const [node = '', other = ''] = cluster.rng.shuffle(cluster.nodes);
      replicas.change(node, 'add', finalElement);
      replicas.expectConvergence();
      replicas.change(other, 'remove', finalElement);
      replicas.expectConvergence();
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
      const replicas = sharedSetChecker(cluster);
      const { s1, s2, s3, j1, j2 } = cluster.ids;
      for (const joiningNode of [j1, j2]) cluster.absent(joiningNode);
      changeRange(cluster, 0, 9);
      for (const joiningNode of [j1, j2]) {
        cluster.restart(joiningNode);
        replicas.change(joiningNode, 'add', replicas.freshElement());
        replicas.expectRecovery();
      }
      replicas.expectFullSync();
      for (const node of [s1, s2, s3]) {
        reboot(cluster, node);
        replicas.expectConvergence();
      }
      for (const node of [s1, j1]) {
        replicas.changeOnEach([node]);
        replicas.expectConvergence();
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
      const replicas = sharedSetChecker(cluster);
      for (let i = 0; i < 4; i++) {
        for (const node of cluster.nodes) replicas.change(node, 'add', replicas.freshElement());
        replicas.changeOnEach([cluster.rng.pick(cluster.nodes)]);
        runWithInstantRestarts(cluster, 200);
      }
      for (const node of cluster.nodes) cluster.disarm(node);
      replicas.expectConvergence();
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
      const replicas = sharedSetChecker(cluster);
      const { s1, s2, s3, s4 } = cluster.ids;
      changeRange(cluster, 0, 12);
      for (const crashedNode of cluster.nodes) {
        const [relay = '', ...others] = cluster.rng.shuffle(without(cluster.nodes, crashedNode));
        // Only `relay` receives the last changes of `crashedNode`.
        cluster.partition([crashedNode, relay], others);
        replicas.changeOnEach([crashedNode]);
        replicas.expectConvergenceAmong([crashedNode, relay]);
        cluster.crash(crashedNode);
        cluster.heal();
        replicas.expectConvergence();
        replicas.changeOnEach(others);
        replicas.expectConvergence();
        cluster.restart(crashedNode);
        replicas.expectConvergence();
      }
      // s2 catches up on very many changes, gets some more, and must pass all of them on.
      for (const laterChanges of [1, 15, 40, 90]) {
        replicas.churn(s1, 30);
        replicas.expectConvergence();
        cluster.partition([s3, s4]);
        replicas.churn(s1, 300);
        cluster.partition([s1, s2], [s3, s4]);
        replicas.expectConvergenceAmong([s1, s2]);
        replicas.churn(s1, laterChanges);
        replicas.expectConvergenceAmong([s1, s2]);
        cluster.partition([s2, s3, s4]);
        replicas.expectConvergenceAmong([s2, s3, s4]);
        cluster.heal();
      }
      const halves = [
        [s1, s2],
        [s3, s4],
      ];
      cluster.partition(...halves);
      replicas.changeOnEach(cluster.nodes);
      for (const half of halves) replicas.expectConvergenceAmong(half);
      cluster.heal();
      replicas.expectRecovery();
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
      const replicas = sharedSetChecker(cluster);
      changeRange(cluster, 0, 6);
      const workload: Workload = {
        operate(node) {
          for (const each of cluster.nodes) replicas.elementsOf(each);
          replicas.changeOnEach([node]);
        },
        expectConvergence: () => replicas.expectConvergence(),
      };
      runRestartRaces(cluster, workload);
      restartWithOldMessagesInFlight(cluster, workload);
      replicas.expectRecovery();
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
