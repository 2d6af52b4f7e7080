/**
 * Part A, continued: all short histories of the clock, and the mutex at the limits of its contract.
 */

import type { Scenario } from 'faultlab';
import { pickBySeed, seedsFor } from '../../kit/cases.ts';
import { FREE_MUTEX_GRANT_MS, HOUR_MS, LONGEST_WAIT_MS, RECOVERY_MS } from '../checks/limits.ts';
import { mutexWorkload } from '../checks/mutex-workload.ts';
import { SWARM_SEEDS } from '../checks/seeds.ts';
import { allClockHistories } from '../checks/short-histories.ts';
import type { ClocksCluster, ClocksContract } from '../checks/types.ts';
import { restoreLink, setLinkLatency } from '../checks/workload.ts';
import { mutexSwarm } from './h-swarm.ts';

/** The holder releases with all other nodes queued, and immediately requests the mutex again. */
function reacquireImmediately(cluster: ClocksCluster): void {
  const mutex = mutexWorkload(cluster);
  for (let round = 0; round < 8; round++) {
    const [holder = '', ...others] = cluster.rng.shuffle(cluster.nodes);
    mutex.acquireRepeatedly(holder, { turns: 2, holdMs: 40 * cluster.nodes.length });
    for (const node of others) {
      cluster.run(30);
      mutex.acquireAndRelease(node, 10);
    }
    mutex.expectAllGranted(RECOVERY_MS);
  }
  mutex.expectMessageBudget();
}

/** Nodes reacquire the mutex, so that replies on a slow link arrive during the next request. */
function raceOnSlowLink(cluster: ClocksCluster): void {
  const mutex = mutexWorkload(cluster);
  for (let round = 0; round < 16; round++) {
    const [from = '', to = ''] = cluster.rng.shuffle(cluster.nodes);
    setLinkLatency(cluster, from, to, cluster.rng.pick([20, 60]));
    for (const node of cluster.rng.shuffle(cluster.nodes)) {
      mutex.acquireRepeatedly(node, { turns: 2, holdMs: cluster.rng.pick([0, 5]) });
      cluster.run(cluster.rng.pick([0, 5, 10]));
    }
    mutex.expectAllGranted(RECOVERY_MS);
    restoreLink(cluster, from, to);
  }
}

/** Makes long timeouts expire. Nodes are paused so that polling cannot use up the event budget. */
function pauseAllForAnHour(cluster: ClocksCluster): void {
  for (const node of cluster.nodes) cluster.pause(node);
  cluster.run(HOUR_MS);
  for (const node of cluster.nodes) cluster.resume(node);
}

/** The mutex is held for a minute and through a pause of an hour, while the others wait. */
function runLongHold(cluster: ClocksCluster): void {
  const mutex = mutexWorkload(cluster);
  const [holder = '', ...others] = cluster.nodes;
  mutex.acquireAndRelease(holder, LONGEST_WAIT_MS + HOUR_MS);
  cluster.run(FREE_MUTEX_GRANT_MS);
  for (const node of others) mutex.acquireAndRelease(node, 10);
  cluster.run(LONGEST_WAIT_MS / 2);
  pauseAllForAnHour(cluster);
  mutex.expectAllGranted(LONGEST_WAIT_MS / 2 + RECOVERY_MS);
  mutex.expectMessageBudget();
}

/** Two nodes request the mutex during a long partition between them. A third replies to both. */
function runLongPartition(cluster: ClocksCluster): void {
  const mutex = mutexWorkload(cluster);
  const { m1, m2 } = cluster.ids;
  cluster.cut([m1], [m2]);
  cluster.cut([m2], [m1]);
  // Hold the mutex until the partition heals, so that two nodes that enter on a timeout overlap.
  const endMs = cluster.nowMs + LONGEST_WAIT_MS + HOUR_MS;
  for (const node of [m1, m2])
    mutex.start(node, function* (client) {
      yield* mutex.take(client);
      yield* client.sleep(Math.max(10, endMs - cluster.nowMs));
      mutex.release(node);
    });
  cluster.run(LONGEST_WAIT_MS / 2);
  pauseAllForAnHour(cluster);
  cluster.run(LONGEST_WAIT_MS / 2);
  cluster.heal();
  mutex.expectAllGranted(RECOVERY_MS);
}

/** All nodes acquire the mutex often enough for Lamport times to reach four digits. */
function runManyAcquisitions(cluster: ClocksCluster): void {
  const mutex = mutexWorkload(cluster);
  const turns = Math.ceil(1200 / cluster.nodes.length ** 2);
  for (const node of cluster.nodes) mutex.acquireRepeatedly(node, { turns, holdMs: 5 });
  mutex.expectProgress(FREE_MUTEX_GRANT_MS);
  mutex.expectMessageBudget();
}

const CASES = [
  ...[3, 4, 2, 5].map((m) => ({ m, run: reacquireImmediately })),
  ...[2, 3].map((m) => ({ m, run: raceOnSlowLink })),
  { m: 3, run: runLongHold },
  { m: 3, run: runLongPartition },
  ...[2, 12].map((m) => ({ m, run: runManyAcquisitions })),
];

export const lamportLimits: readonly Scenario<ClocksContract>[] = [
  {
    id: 'A10',
    title: 'times and their order are right in every short history, and in a very long one',
    points: 1,
    hint: 'which two times does this event have to be above?',
    ...allClockHistories('l'),
  },
  {
    id: 'A11',
    title: 'the mutex serves two nodes or twelve, a holder that asks again, and waits of an hour',
    points: 2,
    nodes: { m: 3 },
    sizes: CASES.map(({ m }) => ({ m })),
    seeds: seedsFor(CASES),
    hint: 'what does a node keep from one turn to the next, and for how long does it wait?',
    run: (cluster) => pickBySeed(cluster, CASES).run(cluster),
  },
  {
    id: 'A12',
    title: 'the mutex holds under any mix of faults',
    points: 2,
    seeds: SWARM_SEEDS,
    ...mutexSwarm,
  },
];
