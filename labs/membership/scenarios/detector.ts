/** Part A: a detector that learns what is usual on each link, and says how sure it is. */
import type { Cluster, Scenario } from 'faultlab';
import { DEAD_AT } from '../contract.ts';
import { hearts, SHORT } from '../hearts.ts';

const DIRECTED = { test: 3, grade: 15 };
const RANDOM = { test: 6, grade: 60 };

export const detector: readonly Scenario[] = [
  {
    id: 'A1',
    title: 'a silent node is suspected more and more, until a heartbeat arrives',
    points: 3,
    nodes: { w: 1, h: 1 },
    seeds: DIRECTED,
    lookAt: 'what does a heartbeat change, and what does time change?',
    run(cluster) {
      const { h1 } = cluster.ids;
      const watched = hearts(cluster);
      watched.beat(h1, 500);
      watched.hear(h1, 15);
      cluster.pause(h1);
      watched.expectGradual(h1);
      watched.expectDead(h1);
      cluster.resume(h1);
      watched.hear(h1, 5);
      cluster.crash(h1);
      watched.expectDead(h1);
    },
  },
  {
    id: 'A2',
    title: 'one threshold suits a heart that beats often and one that beats rarely',
    points: 3,
    nodes: { w: 1, h: 2 },
    seeds: DIRECTED,
    lookAt: 'how long is a silence, in intervals that are usual on this link?',
    run(cluster) {
      const { h1, h2 } = cluster.ids;
      const watched = hearts(cluster);
      const level = (name: string, read: () => number) =>
        ({ name, unit: '', of: 'level', read }) as const;
      cluster.chart(500, [
        level('dead from', () => DEAD_AT),
        { ...level('10 beats/s', () => watched.level(h1)), scaledAs: 'dead from' },
        { ...level('2 beats/3 s', () => watched.level(h2)), scaledAs: 'dead from' },
      ]);
      watched.beat(h1, 100);
      watched.beat(h2, 1500);
      watched.hear(h2, 11);
      cluster.markChart(`${h1} and ${h2} crash`);
      cluster.crash(h1);
      cluster.crash(h2);
      watched.expectDead(h1);
      watched.expectDead(h2);
      cluster.run(2000);
    },
  },
  {
    id: 'A3',
    title: 'two lost heartbeats are no death, however regular the heart was',
    points: 3,
    nodes: { w: 1, h: 3 },
    seeds: DIRECTED,
    lookAt: 'what does a formula say when all intervals were the same?',
    run(cluster) {
      const watched = hearts(cluster);
      cluster.network({ minMs: 2, typicalMs: 2, tailChance: 0 });
      const { w1, h1, h2, h3 } = cluster.ids;
      for (const [heart, everyMs] of [
        [h1, 100],
        [h2, 400],
        [h3, 1000],
      ] as const) {
        watched.beat(heart, everyMs);
        watched.hear(heart, 12);
        cluster.cut(heart, w1);
        cluster.run((SHORT - 0.5) * everyMs);
        cluster.mend(heart, w1);
        watched.hear(heart, 1);
      }
      cluster.crash(h2);
      watched.expectDead(h2);
    },
  },
  {
    id: 'A4',
    title: 'the death of a heart is found out, also after few heartbeats or none',
    points: 3,
    nodes: { w: 1, h: 4 },
    seeds: DIRECTED,
    lookAt: 'what is known of a heart that has not beaten twice?',
    run(cluster) {
      const watched = hearts(cluster);
      const all = cluster.nodes.slice(1);
      for (const [i, heart] of all.entries()) {
        watched.beat(heart, 1000);
        cluster.after(1000 * i + 500, () => cluster.crash(heart));
      }
      watched.hear(all.at(-1) ?? '', 3);
      watched.expectDead(...all);
    },
  },
  {
    id: 'A5',
    title: 'after one long pause, a death is found out as soon as before',
    points: 3,
    nodes: { w: 1, h: 1 },
    seeds: DIRECTED,
    lookAt: 'what does the pause itself do to what is usual?',
    run(cluster) {
      const { h1 } = cluster.ids;
      const watched = hearts(cluster);
      watched.beat(h1, 200);
      watched.hear(h1, 25);
      cluster.pause(h1);
      cluster.run(30_000);
      cluster.resume(h1);
      watched.hear(h1, 12);
      cluster.crash(h1);
      watched.expectDead(h1);
    },
  },
  {
    id: 'A6',
    title: 'a heart that has changed its rhythm is judged by the new one',
    points: 3,
    nodes: { w: 1, h: 2 },
    seeds: DIRECTED,
    lookAt: 'for how long does an old interval count, and does a new one get in?',
    run(cluster) {
      const { h1, h2 } = cluster.ids;
      const watched = hearts(cluster);
      // One becomes quicker, and the other slower.
      watched.beat(h1, 1000);
      watched.beat(h2, 100);
      watched.hear(h1, 25);
      watched.beat(h1, 100);
      watched.beat(h2, 1000);
      watched.hear(h1, 60);
      cluster.crash(h1);
      watched.expectDead(h1);
      watched.hear(h2, 60);
      cluster.crash(h2);
      watched.expectDead(h2);
    },
  },
  {
    id: 'A7',
    title: 'setting the wall clock neither kills nor revives a node',
    points: 3,
    nodes: { w: 1, h: 2 },
    seeds: DIRECTED,
    lookAt: 'which clock tells how long a silence is: the one that people can set?',
    run(cluster) {
      const { w1, h1, h2 } = cluster.ids;
      const watched = hearts(cluster);
      watched.beat(h1, 300);
      watched.beat(h2, 300);
      for (const ms of [60_000, -3_600_000, 5000]) {
        watched.hear(h1, 12);
        cluster.jumpClock(w1, ms);
      }
      cluster.crash(h1);
      cluster.run(1000);
      cluster.jumpClock(w1, -60_000);
      watched.expectDead(h1);
    },
  },
  {
    id: 'A8',
    title: 'through loss, copies and delays all deaths are found out, and no others',
    points: 3,
    nodes: { w: 1, h: 6 },
    seeds: RANDOM,
    lookAt: 'what does a heartbeat that comes late, or twice, do to what is usual?',
    run: manyHearts,
  },
];

function manyHearts(cluster: Cluster): void {
  const watched = hearts(cluster);
  cluster.network({ dropChance: 0.1, duplicateChance: 0.1, tailChance: 0.05, tailMs: 300 });
  const all = cluster.nodes.slice(1);
  for (const heart of all) watched.beat(heart, cluster.draw.int(2, 15) * 100);
  cluster.run(20_000);
  const [first, second, third] = cluster.draw.shuffle(all) as [string, string, string];
  cluster.crash(first);
  cluster.crash(second);
  watched.expectDead(first, second);
  cluster.restart(second);
  watched.hear(second, 12);
  cluster.crash(third);
  watched.expectDead(third);
}
