/**
 * Part D, continued: every way to set a clock while a commit waits, edge-case inputs, and the
 * swarm.
 */

import { definePlan, type NodeId, type Scenario } from 'faultlab';
import { pickBySeed, seedsFor } from '../../kit/cases.ts';
import { shardForSeed } from '../../kit/short-histories.ts';
import { HOUR_MS, LONGEST_WAIT_MS, RECOVERY_MS } from '../checks/limits.ts';
import { SWARM_SEEDS } from '../checks/seeds.ts';
import { CLOCK_RATES, keyOwnedBy, storeWorkload } from '../checks/store-workload.ts';
import type { ClocksCluster, ClocksContract } from '../checks/types.ts';
import type { Version } from '../contract.ts';
import { storeSwarm } from './h-swarm.ts';

/** A clock that is as far ahead (1) or behind (-1) as its uncertainty allows. */
interface ClockSetting {
  readonly uncertaintyMs: number;
  readonly direction: number;
}

/** One commit, and what happens to its clock. */
interface Round {
  readonly first: ClockSetting;
  /** The clock is set after this fraction (`share`) of the wait, and two more commits begin. */
  readonly second?: ClockSetting & { readonly share: number };
  /** How commits are observed. A read makes a store check its clock, which masks some bugs. */
  readonly watcher: 'nobody' | 'read' | 'readAt';
}

const clockSettings = (uncertaintiesMs: readonly number[]): ClockSetting[] =>
  uncertaintiesMs.flatMap((uncertaintyMs) =>
    [1, -1].map((direction) => ({ uncertaintyMs, direction })),
  );

const ROUNDS: readonly Round[] = (['nobody', 'read', 'readAt'] as const).flatMap((watcher) => [
  ...clockSettings([0, 0.3, 1, 4.25, 4.7, 25.5]).map((first) => ({ first, watcher })),
  ...clockSettings([4.7, 40]).flatMap((first) =>
    clockSettings([0.3, 40, 90]).flatMap((setting) =>
      [0, 0.5, 1.05].map((share) => ({ first, second: { ...setting, share }, watcher })),
    ),
  ),
]);
const ROUND_SEEDS = 36;
/** A round is over within this time. */
const ROUND_MS = 1000;

/** Whoever sees a new version on t1 commits on t2 at once, with the lowest timestamp possible. */
function runRound(cluster: ClocksCluster, { first, second, watcher }: Round): void {
  const store = storeWorkload(cluster);
  const { t1, t2 } = cluster.ids;
  const key = keyOwnedBy(t1);
  const timestamps = new Set<number>();
  const onVersionObserved = (at: number | undefined) => {
    if (at === undefined || timestamps.has(at)) return;
    timestamps.add(at);
    store.commitOnSlowestClock(t2);
    store.read(t1, key);
  };
  const onRead = (version: Version | null) => onVersionObserved(version?.at);
  const setClockAndCommit = ({ uncertaintyMs, direction }: ClockSetting, commits: number) => {
    store.synchronise(t1, direction * uncertaintyMs, uncertaintyMs);
    const latestMs = store.now(t1)?.latestMs ?? 0;
    const widthMs = 2 * uncertaintyMs + 1;
    // One snapshot is asked for before the commit that gets its timestamp, and the others after it.
    if (watcher === 'readAt') store.readAt(t1, key, latestMs, onRead);
    for (let i = 0; i < commits; i++) store.commit(t1, key, onVersionObserved);
    if (watcher === 'readAt')
      for (const ms of [-1, 0, 0.5, 1]) store.readAt(t1, key, latestMs + ms, onRead);
    if (watcher === 'read')
      for (const ms of readTimesMs(widthMs)) cluster.after(ms, () => store.read(t1, key, onRead));
    return widthMs;
  };
  const widthMs = setClockAndCommit(first, 1);
  if (second !== undefined) {
    cluster.run(second.share * widthMs);
    setClockAndCommit(second, 2);
  }
  store.drainCalls();
  store.readAtAndJustBefore(t1, key, [...timestamps]);
}

/** The times of reads during a commit wait: a few spread over it, and many near its end. */
const readTimesMs = (widthMs: number) => [
  ...[0, 0.3, 0.6, 0.9].map((fraction) => fraction * widthMs),
  ...Array.from({ length: 10 }, (_, i) => widthMs - 1.5 + i / 4).filter((ms) => ms > 0),
];

/** `Object.prototype` keys, empty strings, and a value that is written twice. */
function commitEdgeCaseStrings(cluster: ClocksCluster, node: NodeId): void {
  const store = storeWorkload(cluster);
  const keys = ['constructor', '__proto__', '', 'a', 'A', 'a:1', 'a1'];
  for (const key of keys) {
    store.read(node, key);
    for (const value of ['', 'same', 'same', `${key} `]) {
      store.commit(node, key, () => store.read(node, key), value);
      store.drainCalls();
    }
  }
  for (const key of [...keys, 'toString']) {
    store.read(node, key);
    store.readAtAndJustBefore(node, key, [0, ...store.timestamps]);
  }
}

/** A key gets over a thousand versions. Hours later, the first ones can still be read. */
function readOldVersions(cluster: ClocksCluster, node: NodeId): void {
  const store = storeWorkload(cluster);
  store.synchronise(node, 0, 1);
  for (let batch = 0; batch < 105; batch++) {
    for (let i = 0; i < 10; i++) store.commit(node, keyOwnedBy(node));
    store.drainCalls();
  }
  // Pause the nodes, so that their timers do not exhaust the run's event budget.
  for (const member of cluster.nodes) cluster.pause(member);
  cluster.run(30 * HOUR_MS);
  for (const member of cluster.nodes) cluster.resume(member);
  store.synchronise(node, 0, 1);
  store.commitConcurrently(node, 1);
  const sample = store.timestamps.filter((_, i) => i < 12 || i % 105 === 0);
  store.readAtAndJustBefore(node, keyOwnedBy(node), sample);
}

/** A snapshot one minute ahead must not block other calls, nor end early on a fast timer. */
function readAtFutureTimestamp(cluster: ClocksCluster, node: NodeId): void {
  const store = storeWorkload(cluster);
  store.setClockRate(node, CLOCK_RATES.fast);
  store.synchronise(node, 4, 4);
  const snapshotAt = (store.now(node)?.latestMs ?? 0) + LONGEST_WAIT_MS;
  store.readAt(node, keyOwnedBy(node), snapshotAt, () =>
    store.commitOnSlowestClock(cluster.ids.t2),
  );
  // By then `latestMs` has gained 24 ms, so the third commit is just inside the snapshot.
  for (const ms of [0, LONGEST_WAIT_MS / 2, LONGEST_WAIT_MS - 27, LONGEST_WAIT_MS - 15])
    cluster.after(ms, () =>
      store.commit(node, keyOwnedBy(node), (at) => store.readAt(node, keyOwnedBy(node), at)),
    );
  store.expectCallsComplete(LONGEST_WAIT_MS + RECOVERY_MS, 'its timestamp is long past');
}

/** The interval is seconds wide, and the clock runs fast, so the node's timers fire early. */
function commitWithWideInterval(cluster: ClocksCluster, node: NodeId): void {
  const store = storeWorkload(cluster);
  store.setClockRate(node, CLOCK_RATES.fast);
  store.synchronise(node, 4000, 4000);
  store.commit(node, keyOwnedBy(node), () => store.commitOnSlowestClock(cluster.ids.t2));
  store.expectCallsComplete(LONGEST_WAIT_MS, 'its timestamp is long past');
}

/** The clock is set forward and back, so the first and the third commit see the same interval. */
function repeatClockReading(cluster: ClocksCluster, node: NodeId): void {
  const store = storeWorkload(cluster);
  for (const offsetMs of [0, 20, 0]) {
    store.synchronise(node, offsetMs, 20);
    store.commit(node, keyOwnedBy(node));
  }
  store.drainCalls();
}

const EDGE_CASES = [
  commitEdgeCaseStrings,
  readOldVersions,
  readAtFutureTimestamp,
  commitWithWideInterval,
  repeatClockReading,
];

const expectCommits = (cluster: ClocksCluster) =>
  cluster.sometimes('a commit was answered', storeWorkload(cluster).timestamps.length > 0);

export const storeLimits: readonly Scenario<ClocksContract>[] = [
  {
    id: 'D7',
    title: 'however a clock is set while commits wait, nothing is seen a fraction too early',
    points: 2,
    nodes: { t: 2 },
    seeds: { test: ROUND_SEEDS, grade: 2 * ROUND_SEEDS },
    hint: 'what did the clock say before it was set, and what does it say now?',
    ...definePlan({ round: runRound }, (_draw, _ids, seed) =>
      shardForSeed(ROUNDS, seed, ROUND_SEEDS).map((round, i) => ({
        atMs: 1 + i * ROUND_MS,
        do: 'round' as const,
        ...round,
      })),
    ),
    run: expectCommits,
  },
  {
    id: 'D8',
    title: 'any key and value, old versions, and very long waits are no special cases',
    points: 1,
    nodes: { t: 2 },
    seeds: seedsFor(EDGE_CASES),
    hint: 'what does your store take for granted about keys, values and times?',
    run(cluster) {
      pickBySeed(cluster, EDGE_CASES)(cluster, cluster.ids.t1);
      expectCommits(cluster);
    },
  },
  {
    id: 'D9',
    title: 'timestamps follow real time under any mix of calls, settings and pauses',
    points: 2,
    seeds: SWARM_SEEDS,
    ...storeSwarm,
  },
];
