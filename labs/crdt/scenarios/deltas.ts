/** Part D: a large set in which little changes, and of which much is gone. */
import {
  type Cluster,
  type NodeId,
  planned,
  randomName,
  type Scenario,
  type StepOf,
} from 'faultlab';
import { CHANGE_BYTES_MAX, NEWCOMER_BYTES_MAX } from '../contract.ts';
import { Meter } from '../meter.ts';
import { actions, sharing } from '../sharing.ts';

const DIRECTED = { test: 2, grade: 15 };

const KINDS = ['add', 'add', 'remove'] as const;

const element = (cluster: Cluster, i: number) => randomName(cluster, `element${i}`);

/** All replicas take part, and then agree. */
function fill(cluster: Cluster, from: number, to: number, kind: 'add' | 'remove' = 'add'): void {
  const nodes = cluster.nodes.filter((node) => cluster.isUp(node));
  for (let i = from; i < to; i++)
    sharing(cluster).change(nodes[i % nodes.length] as NodeId, kind, element(cluster, i));
  sharing(cluster).agree();
}

export const deltas: readonly Scenario[] = [
  {
    id: 'D1',
    title: 'a change costs as much as the change, however large the set is',
    points: 3,
    nodes: { s: 4 },
    seeds: { test: 1, grade: 10 },
    lookAt: 'what does a replica send when one of 300 elements has changed?',
    run(cluster) {
      const all = sharing(cluster);
      fill(cluster, 0, 300);
      cluster.run(1500); // all that is still under way
      const meter = new Meter(cluster);
      const changes = 20;
      for (let i = 0; i < changes; i++) {
        const node = cluster.draw.pick(cluster.nodes);
        if (i % 2 === 0) all.change(node, 'add', element(cluster, 300 + i));
        else all.change(node, 'remove', element(cluster, i));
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
      all.agree();
    },
  },
  {
    id: 'D2',
    title: 'a change whose messages are lost arrives all the same',
    points: 3,
    nodes: { s: 3 },
    seeds: DIRECTED,
    lookAt: 'who notices that a message was lost, and what is sent then?',
    run(cluster) {
      const all = sharing(cluster);
      fill(cluster, 0, 12);
      for (let i = 0; i < 6; i++) {
        // For a moment all requests are lost, or all replies.
        const way = i % 2 === 0 ? 'reply' : 'request';
        cluster.filter(({ kind }) => (kind === way ? 'drop' : undefined));
        all.change(
          cluster.draw.pick(cluster.nodes),
          i % 3 === 2 ? 'remove' : 'add',
          element(cluster, 9 + i),
        );
        cluster.run(cluster.draw.int(100, 400));
        cluster.filter(undefined);
        cluster.run(cluster.draw.int(50, 300));
        all.change(cluster.draw.pick(cluster.nodes), 'add', element(cluster, 20 + i));
      }
      all.agree();
    },
  },
  {
    id: 'D3',
    title: 'a replica that was away brings back nothing that was removed meanwhile',
    points: 4,
    nodes: { s: 3 },
    seeds: DIRECTED,
    lookAt: 'how can the others tell that what it still has is old?',
    run(cluster) {
      const all = sharing(cluster);
      const { s1, s2, s3 } = cluster.ids;
      fill(cluster, 0, 30);
      cluster.isolate(s3);
      for (let i = 0; i < 20; i++) all.change(i % 2 ? s1 : s2, 'remove', element(cluster, i));
      for (let round = 0; round < 4; round++) {
        const [from, to] = [100 + 30 * round, 130 + 30 * round];
        for (let i = from; i < to; i++) all.change(s1, 'add', element(cluster, i));
        cluster.run(1000);
        for (let i = from; i < to; i++) all.change(s2, 'remove', element(cluster, i));
        cluster.run(1000);
      }
      // It adds again what the others have removed, and has never heard of that.
      const again = element(cluster, 0);
      all.change(s3, 'add', again);
      all.change(s3, 'add', element(cluster, 500));
      cluster.heal();
      all.agree();
      all.expectHas(again, `${s3} added it again while it was away, and no removal knew of that`);
      // Those that it alone has not heard of are gone as well.
      const old = Array.from({ length: 19 }, (_, i) => element(cluster, i + 1));
      all.expectNone(old, `the others removed it while ${s3} was away`);
      // The same when it has missed hardly anything.
      const other = element(cluster, 25);
      cluster.isolate(s3);
      all.change(s1, 'remove', other);
      all.change(s3, 'add', other);
      cluster.run(600);
      cluster.heal();
      all.agree();
      all.expectHas(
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
      const all = sharing(cluster);
      const { j1 } = cluster.ids;
      cluster.absent(j1);
      for (let round = 0; round < 4; round++) {
        fill(cluster, 200 * round, 200 * (round + 1));
        fill(cluster, 200 * round, 200 * (round + 1), 'remove');
      }
      fill(cluster, 1000, 1010);
      cluster.run(2000);
      const meter = new Meter(cluster);
      cluster.restart(j1);
      all.agree();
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
          const [one, other, ...rest] = draw.shuffle(nodes) as [NodeId, NodeId, ...NodeId[]];
          steps.push({ atMs, do: 'partition', groups: [[one, other], rest] });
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
      const all = sharing(cluster);
      const last = randomName(cluster, 'last');
      const [node, other] = cluster.draw.shuffle(cluster.nodes) as [NodeId, NodeId];
      all.change(node, 'add', last);
      all.agree();
      all.change(other, 'remove', last);
      all.agree();
    },
  },
];
