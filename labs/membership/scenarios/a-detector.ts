/** Part A: an accrual failure detector, which learns the heartbeat interval of each link. */

import type { Scenario } from 'faultlab';
import { pickBySeed } from '../../kit/cases.ts';
import { detectorChecker } from '../checks/detector.ts';
import {
  ADAPTATION_HEARTBEATS,
  GRADUAL_RISE,
  INTERVAL_MS,
  SHORT_SILENCE_INTERVALS,
  WARM_UP_HEARTBEATS,
} from '../checks/limits.ts';
import { RANDOM_SEEDS, SCRIPTED_SEEDS } from '../checks/seeds.ts';
import type { MembershipCluster, MembershipContract } from '../checks/types.ts';
import { PHI_THRESHOLD } from '../contract.ts';

/** Long enough to overflow a formula, and to outweigh all intervals of a large history. */
const LONG_PAUSE_MS = 300_000;

export const detector: readonly Scenario<MembershipContract>[] = [
  {
    id: 'A1',
    title: 'a silent node is suspected more and more, until a heartbeat arrives',
    points: 3,
    nodes: { w: 1, h: 1 },
    seeds: SCRIPTED_SEEDS,
    hint: 'what does a heartbeat change, and what does time change?',
    run(cluster) {
      const { h1 } = cluster.ids;
      const checker = detectorChecker(cluster);
      checker.setHeartbeatInterval(h1, GRADUAL_RISE.intervalMs);
      checker.awaitHeartbeats(h1, 15);
      cluster.pause(h1);
      cluster.run(GRADUAL_RISE.intervalMs);
      checker.expectRepeatableReads(h1);
      checker.expectGradualRise(h1);
      checker.expectRepeatableReads(h1);
      cluster.run(LONG_PAUSE_MS);
      cluster.resume(h1);
      checker.awaitHeartbeats(h1, 5);
      cluster.crash(h1);
      checker.expectDead(h1);
    },
  },
  {
    id: 'A2',
    title: 'one threshold suits a sender that beats often and one that beats rarely',
    points: 3,
    nodes: { w: 1, h: 2 },
    seeds: SCRIPTED_SEEDS,
    hint: 'how long is a silence, in intervals that are usual on this link?',
    run(cluster) {
      const { h1, h2 } = cluster.ids;
      const checker = detectorChecker(cluster);
      const gaugeSeries = (name: string, read: () => number) =>
        ({ name, unit: '', of: 'level', read }) as const;
      cluster.chart(500, [
        gaugeSeries('dead from', () => PHI_THRESHOLD),
        { ...gaugeSeries('10 beats/s', () => checker.cappedSuspicion(h1)), scaledAs: 'dead from' },
        { ...gaugeSeries('2 beats/3 s', () => checker.cappedSuspicion(h2)), scaledAs: 'dead from' },
      ]);
      checker.setHeartbeatInterval(h1, 100);
      checker.setHeartbeatInterval(h2, 1500);
      checker.awaitHeartbeats(h2, 11);
      cluster.markChart(`${h1} and ${h2} crash`);
      cluster.crash(h1);
      cluster.crash(h2);
      checker.expectDead(h1);
      checker.expectDead(h2);
      cluster.run(2000);
    },
  },
  {
    id: 'A3',
    title: 'two lost heartbeats are no death, however regular the sender was',
    points: 3,
    nodes: { w: 1, h: 4 },
    seeds: SCRIPTED_SEEDS,
    hint: 'what does a formula say when all intervals were the same?',
    run(cluster) {
      const checker = detectorChecker(cluster);
      cluster.network({ minMs: 2, typicalMs: 2, tailChance: 0 });
      const { w1, h1, h2, h3, h4 } = cluster.ids;
      for (const [sender, everyMs] of [
        [h1, 100],
        [h2, 400],
        [h3, 1000],
        [h4, 1500],
      ] as const) {
        checker.setHeartbeatInterval(sender, everyMs);
        checker.awaitHeartbeats(sender, 12);
        cluster.cut(sender, w1);
        cluster.run((SHORT_SILENCE_INTERVALS - 0.5) * everyMs);
        cluster.healLink(sender, w1);
        checker.awaitHeartbeats(sender, 1);
      }
      cluster.crash(h2);
      checker.expectDead(h2);
    },
  },
  {
    id: 'A4',
    title: 'the death of a sender is found out, also after few heartbeats or none',
    points: 3,
    nodes: { w: 1, h: 4 },
    seeds: SCRIPTED_SEEDS,
    hint: 'what is known of a sender that has not beaten twice?',
    run(cluster) {
      const checker = detectorChecker(cluster);
      const senders = cluster.nodes.slice(1);
      for (const [i, sender] of senders.entries()) {
        checker.setHeartbeatInterval(sender, 1000);
        cluster.after(1000 * i + 500, () => cluster.crash(sender));
      }
      checker.awaitHeartbeats(senders.at(-1) ?? '', 3);
      checker.expectDead(...senders);
    },
  },
  {
    id: 'A5',
    title: 'after one long pause, a death is found out as soon as before',
    points: 2,
    nodes: { w: 1, h: 1 },
    seeds: SCRIPTED_SEEDS,
    hint: 'what does the pause itself do to what is usual?',
    run(cluster) {
      const { h1 } = cluster.ids;
      const checker = detectorChecker(cluster);
      checker.setHeartbeatInterval(h1, 200);
      checker.awaitHeartbeats(h1, 25);
      for (const pauseMs of [30_000, LONG_PAUSE_MS, 3000]) {
        cluster.pause(h1);
        cluster.run(pauseMs);
        cluster.resume(h1);
        checker.awaitHeartbeats(h1, 12);
        cluster.crash(h1);
        checker.expectDead(h1);
        cluster.restart(h1);
        checker.awaitHeartbeats(h1, ADAPTATION_HEARTBEATS);
      }
    },
  },
  {
    id: 'A6',
    title: 'a sender that has changed its rhythm is judged by the new one',
    points: 3,
    nodes: { w: 1, h: 2 },
    seeds: SCRIPTED_SEEDS,
    hint: 'for how long does an old interval count, and does a new one get in?',
    run(cluster) {
      const { h1, h2 } = cluster.ids;
      const checker = detectorChecker(cluster);
      // The senders swap intervals after 70 heartbeats of h1, which is about a thousand of h2.
      checker.setHeartbeatInterval(h1, INTERVAL_MS.max);
      checker.setHeartbeatInterval(h2, INTERVAL_MS.min);
      checker.awaitHeartbeats(h1, 70);
      checker.setHeartbeatInterval(h1, INTERVAL_MS.min);
      checker.setHeartbeatInterval(h2, INTERVAL_MS.max);
      const changedAtMs = cluster.nowMs;
      checker.awaitHeartbeats(h1, ADAPTATION_HEARTBEATS);
      cluster.crash(h1);
      checker.expectDead(h1);
      cluster.run(changedAtMs + (ADAPTATION_HEARTBEATS + 0.5) * INTERVAL_MS.max - cluster.nowMs);
      cluster.crash(h2);
      checker.expectDead(h2);
    },
  },
  {
    id: 'A7',
    title: 'setting the wall clock neither kills nor revives a node',
    points: 2,
    nodes: { w: 1, h: 2 },
    seeds: SCRIPTED_SEEDS,
    hint: 'which clock tells how long a silence is: the one that people can set?',
    run(cluster) {
      const { w1, h1, h2 } = cluster.ids;
      const checker = detectorChecker(cluster);
      checker.setHeartbeatInterval(h1, 300);
      checker.setHeartbeatInterval(h2, 300);
      for (const ms of [60_000, -3_600_000, 5000]) {
        checker.awaitHeartbeats(h1, 12);
        cluster.jumpClock(w1, ms);
      }
      cluster.crash(h1);
      cluster.run(1000);
      cluster.jumpClock(w1, -60_000);
      checker.expectDead(h1);
      // A jump between two heartbeats must not enter the history as an interval, either.
      cluster.jumpClock(w1, 3_600_000);
      checker.awaitHeartbeats(h2, 2);
      cluster.crash(h2);
      checker.expectDead(h2);
    },
  },
  {
    id: 'A8',
    title: 'through loss, copies and delays all deaths are found out, and no others',
    points: 3,
    nodes: { w: 1, h: 6 },
    seeds: RANDOM_SEEDS,
    hint: 'what does a heartbeat that comes late, or twice, do to what is usual?',
    run: runLossyNetwork,
  },
  {
    id: 'A9',
    title:
      'the first heartbeats are judged rightly, however soon they come, and if they come twice',
    points: 2,
    nodes: { w: 1, h: 4 },
    seeds: SCRIPTED_SEEDS,
    hint: 'which intervals does the history hold after the first heartbeats, and are they usual?',
    run(cluster) {
      cluster.runCase('the watcher has heard only a few heartbeats', () =>
        runFirstHeartbeats(cluster),
      );
      cluster.runCase('the first heartbeat comes very late', () => runLateFirstHeartbeats(cluster));
    },
  },
];

function runLossyNetwork(cluster: MembershipCluster): void {
  const checker = detectorChecker(cluster);
  cluster.network({ dropChance: 0.1, duplicateChance: 0.1, tailChance: 0.05, tailMs: 300 });
  const senders = cluster.nodes.slice(1);
  for (const sender of senders) checker.setHeartbeatInterval(sender, cluster.rng.int(1, 15) * 100);
  cluster.run(20_000);
  const [first = '', second = '', third = ''] = cluster.rng.shuffle(senders);
  cluster.crash(first);
  cluster.crash(second);
  checker.expectDead(first, second);
  cluster.restart(second);
  checker.awaitHeartbeats(second, 12);
  cluster.crash(third);
  checker.expectDead(third);
}

/**
 * The watcher starts again and again, and each time hears only a few heartbeats from each sender.
 */
function runFirstHeartbeats(cluster: MembershipCluster): void {
  const { w1, h1, h2, h3, h4 } = cluster.ids;
  const checker = detectorChecker(cluster);
  const intervalsMs = new Map([
    [h1, INTERVAL_MS.min],
    [h2, 400],
    [h3, 1000],
    [h4, INTERVAL_MS.max],
  ]);
  /** All senders send a heartbeat at multiples of this time. */
  const commonPeriodMs = 6000;
  for (const [sender, everyMs] of intervalsMs) checker.setHeartbeatInterval(sender, everyMs);
  for (const [round, heartbeats] of [1, 2, 3, 5, 8, 12].entries()) {
    cluster.crash(w1);
    cluster.run(2 * commonPeriodMs - (cluster.nowMs % commonPeriodMs) - 1);
    cluster.restart(w1);
    const isFirstRepeated = (round + cluster.seed) % 2 === 0;
    for (const from of intervalsMs.keys()) {
      cluster.drop({ request: true, from }, { skip: heartbeats });
      if (isFirstRepeated) cluster.duplicate({ request: true, from }, 5, { times: 1 });
    }
    cluster.run(heartbeats * INTERVAL_MS.max);
    checker.expectDead(...intervalsMs.keys());
    cluster.endMessageFaults();
  }
}

/** A fast sender's first heartbeat arrives very late. That wait must not count as an interval. */
function runLateFirstHeartbeats(cluster: MembershipCluster): void {
  const { w1, h1 } = cluster.ids;
  const checker = detectorChecker(cluster);
  const waitMs = pickBySeed(cluster, [9000, 2500, 30_000]);
  cluster.crash(w1);
  cluster.restart(w1);
  cluster.note(`the first heartbeats reach ${w1} after ${waitMs} ms`);
  cluster.drop({}, { forMs: waitMs });
  cluster.run(waitMs);
  checker.awaitHeartbeats(h1, WARM_UP_HEARTBEATS + 2);
  cluster.crash(h1);
  checker.expectDead(h1);
}
