/** Part D: delta-state replication of a large set with few changes and many removals. */

import { type NodeId, planned, randomName, type Scenario, type StepOf } from 'faultlab';
import { SCRIPTED } from '../checks/seeds.ts';
import { actions, sharedSetChecker } from '../checks/shared-set.ts';
import { TrafficMeter } from '../checks/traffic-meter.ts';
import type { CrdtCluster, CrdtContract } from '../checks/types.ts';
import { CHANGE_BYTES_MAX, NEWCOMER_BYTES_MAX } from '../contract.ts';

const KINDS = ['add', 'add', 'remove'] as const;

const elementName = (cluster: CrdtCluster, i: number) => randomName(cluster, `element${i}`);

/** Adds or removes a range of elements, spread over all replicas, and waits for convergence. */
function changeRange(
  cluster: CrdtCluster,
  from: number,
  to: number,
  kind: 'add' | 'remove' = 'add',
): void {
  const nodes = cluster.nodes.filter((node) => cluster.isUp(node));
  for (let i = from; i < to; i++)
    sharedSetChecker(cluster).applyChange(
      nodes[i % nodes.length] as NodeId,
      kind,
      elementName(cluster, i),
    );
  sharedSetChecker(cluster).expectConvergence();
}

export const deltas: readonly Scenario<CrdtContract>[] = [
  {
    id: 'D1',
    title: 'a change costs as much as the change, however large the set is',
    points: 3,
    nodes: { s: 4 },
    seeds: { test: 1, grade: 10 },
    lookAt: 'what does a replica send when one of 300 elements has changed?',
    run(cluster) {
      const replicas = sharedSetChecker(cluster);
      changeRange(cluster, 0, 300);
      cluster.run(1500); // Let the messages in flight arrive before measuring.
      const meter = new TrafficMeter(cluster);
      const changes = 20;
      for (let i = 0; i < changes; i++) {
        const node = cluster.draw.pick(cluster.nodes);
        if (i % 2 === 0) replicas.applyChange(node, 'add', elementName(cluster, 300 + i));
        else replicas.applyChange(node, 'remove', elementName(cluster, i));
        cluster.run(100);
      }
      const bytes = Math.round(meter.bytes / changes);
      cluster.reportMetric(`each change cost ${bytes} bytes`);
      cluster.expect(bytes <= CHANGE_BYTES_MAX, {
        kind: 'contract',
        ruleId: 'heavy-change',
        rule: `A change costs at most ${CHANGE_BYTES_MAX} bytes in all (contract, CHANGE_BYTES_MAX)`,
        evidence: `the set had 300 elements, and one of them changed every 100 ms; the four replicas sent ${bytes} bytes for each change`,
      });
      replicas.expectConvergence();
    },
  },
  {
    id: 'D2',
    title: 'a change whose messages are lost arrives all the same',
    points: 3,
    nodes: { s: 3 },
    seeds: SCRIPTED,
    lookAt: 'who notices that a message was lost, and what is sent then?',
    run(cluster) {
      const replicas = sharedSetChecker(cluster);
      changeRange(cluster, 0, 12);
      for (let i = 0; i < 6; i++) {
        // For a moment all requests are lost, or all replies.
        const droppedKind = i % 2 === 0 ? 'reply' : 'request';
        cluster.filter(({ kind }) => (kind === droppedKind ? 'drop' : undefined));
        replicas.applyChange(
          cluster.draw.pick(cluster.nodes),
          i % 3 === 2 ? 'remove' : 'add',
          elementName(cluster, 9 + i),
        );
        cluster.run(cluster.draw.int(100, 400));
        cluster.filter(undefined);
        cluster.run(cluster.draw.int(50, 300));
        replicas.applyChange(cluster.draw.pick(cluster.nodes), 'add', elementName(cluster, 20 + i));
      }
      replicas.expectConvergence();
    },
  },
  {
    id: 'D3',
    title: 'a replica that was away brings back nothing that was removed meanwhile',
    points: 4,
    nodes: { s: 3 },
    seeds: SCRIPTED,
    lookAt: 'how can the others tell that what it still has is old?',
    run(cluster) {
      const replicas = sharedSetChecker(cluster);
      const { s1, s2, s3 } = cluster.ids;
      changeRange(cluster, 0, 30);
      cluster.isolate(s3);
      for (let i = 0; i < 20; i++)
        replicas.applyChange(i % 2 ? s1 : s2, 'remove', elementName(cluster, i));
      for (let round = 0; round < 4; round++) {
        const [from, to] = [100 + 30 * round, 130 + 30 * round];
        for (let i = from; i < to; i++) replicas.applyChange(s1, 'add', elementName(cluster, i));
        cluster.run(1000);
        for (let i = from; i < to; i++) replicas.applyChange(s2, 'remove', elementName(cluster, i));
        cluster.run(1000);
      }
      // s3 re-adds an element that the others have removed, without knowing of the removal.
      const readded = elementName(cluster, 0);
      replicas.applyChange(s3, 'add', readded);
      replicas.applyChange(s3, 'add', elementName(cluster, 500));
      cluster.heal();
      replicas.expectConvergence();
      replicas.expectHas(
        readded,
        `${s3} added it again while it was away, and no removal knew of that`,
      );
      // The other elements that were removed while s3 was isolated must stay removed.
      const removedElements = Array.from({ length: 19 }, (_, i) => elementName(cluster, i + 1));
      replicas.expectNone(removedElements, `the others removed it while ${s3} was away`);
      // Repeat the concurrent add and remove with a short partition, in which s3 misses little.
      const other = elementName(cluster, 25);
      cluster.isolate(s3);
      replicas.applyChange(s1, 'remove', other);
      replicas.applyChange(s3, 'add', other);
      cluster.run(600);
      cluster.heal();
      replicas.expectConvergence();
      replicas.expectHas(
        other,
        `${s3} added it again when ${s1} removed it, and neither knew of the other`,
      );
    },
  },
  {
    id: 'D4',
    title: 'what was removed is forgotten: a newcomer hears only of what is there',
    points: 3,
    nodes: { s: 3, j: 1 },
    seeds: { test: 1, grade: 10 },
    lookAt: 'what is left of an element that everybody has removed?',
    run(cluster) {
      const replicas = sharedSetChecker(cluster);
      const { j1 } = cluster.ids;
      cluster.absent(j1);
      for (let round = 0; round < 4; round++) {
        changeRange(cluster, 200 * round, 200 * (round + 1));
        changeRange(cluster, 200 * round, 200 * (round + 1), 'remove');
      }
      changeRange(cluster, 1000, 1010);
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
    points: 3,
    nodes: { s: 4 },
    seeds: { test: 4, grade: 60 },
    lookAt: 'which replica was the first to be wrong, and what had it heard just before?',
    ...planned(actions, (draw, { s1, s2, s3, s4 }) => {
      const nodes = [s1, s2, s3, s4];
      const steps: StepOf<typeof actions>[] = [];
      for (let fromMs = 0; fromMs < 18_000; fromMs += 6000) {
        let atMs = fromMs;
        steps.push({ atMs, do: 'network', profile: { dropChance: draw.pick([0, 0.3]) } });
        if (draw.chance(0.6)) {
          const [first, other, ...rest] = draw.shuffle(nodes) as [NodeId, NodeId, ...NodeId[]];
          steps.push({ atMs, do: 'partition', groups: [[first, other], rest] });
        }
        for (let i = 0; i < 12; i++) {
          atMs += draw.pick([0, 20, 150, 400]);
          const node = draw.pick(nodes);
          const name = `element${draw.int(1, 5)}`;
          steps.push({ atMs, do: 'change', node, kind: draw.pick(KINDS), element: name });
        }
        if (draw.chance(0.5)) {
          const node = draw.pick(nodes);
          steps.push({ atMs: ++atMs, do: 'fail', node });
          steps.push({ atMs: atMs + draw.pick([0, 200]), do: 'restart', node });
          const name = `element${draw.int(1, 5)}`;
          steps.push({ atMs: atMs + 201, do: 'change', node, kind: 'add', element: name });
        }
        steps.push({ atMs: atMs + 300, do: 'agree' });
      }
      return steps;
    }),
    run(cluster) {
      const replicas = sharedSetChecker(cluster);
      const last = randomName(cluster, 'last');
      const [node, other] = cluster.draw.shuffle(cluster.nodes) as [NodeId, NodeId];
      replicas.applyChange(node, 'add', last);
      replicas.expectConvergence();
      replicas.applyChange(other, 'remove', last);
      replicas.expectConvergence();
    },
  },
];
