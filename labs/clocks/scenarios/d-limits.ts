/**
 * Part D, continued: every way to set a clock while a commit waits, edge-case inputs, and the
 * swarm.
 */

import { type NodeId, planned, type Scenario } from 'faultlab';
import { caseOf, seedsFor } from '../../kit/cases.ts';
import { shareOfSeed } from '../../kit/short-histories.ts';
import { HOUR_MS, RECOVERY_MS, VERY_LONG_MS } from '../checks/limits.ts';
import { SWARM } from '../checks/seeds.ts';
import { keyOn, RATES, storeWorkload } from '../checks/store-workload.ts';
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
  /** The clock is set after this share of the wait, and two more commits begin. */
  readonly second?: ClockSetting & { readonly share: number };
  /** Who looks for the commits. A reader makes a store look at its clock, which hides some bugs. */
  readonly watcher: 'nobody' | 'read' | 'readAt';
}

const settings = (uncertaintiesMs: readonly number[]): ClockSetting[] =>
  uncertaintiesMs.flatMap((uncertaintyMs) =>
    [1, -1].map((direction) => ({ uncertaintyMs, direction })),
  );

const ROUNDS: readonly Round[] = (['nobody', 'read', 'readAt'] as const).flatMap((watcher) => [
  ...settings([0, 0.3, 1, 4.25, 4.7, 25.5]).map((first) => ({ first, watcher })),
  ...settings([4.7, 40]).flatMap((first) =>
    settings([0.3, 40, 90]).flatMap((setting) =>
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
  const key = keyOn(t1);
  const timestamps = new Set<number>();
  const onSeen = (at: number | undefined) => {
    if (at === undefined || timestamps.has(at)) return;
    timestamps.add(at);
    store.commitOnSlowestClock(t2);
    store.read(t1, key);
  };
  const onRead = (version: Version | null) => onSeen(version?.at);
  const setAndCommit = ({ uncertaintyMs, direction }: ClockSetting, commits: number) => {
    store.synchronise(t1, direction * uncertaintyMs, uncertaintyMs);
    const latestMs = store.now(t1)?.latestMs ?? 0;
    const widthMs = 2 * uncertaintyMs + 1;
    // One snapshot is asked for before the commit that gets its timestamp, and the others after it.
    if (watcher === 'readAt') store.readAt(t1, key, latestMs, onRead);
    for (let i = 0; i < commits; i++) store.commit(t1, key, onSeen);
    if (watcher === 'readAt')
      for (const ms of [-1, 0, 0.5, 1]) store.readAt(t1, key, latestMs + ms, onRead);
    if (watcher === 'read')
      for (const ms of readingTimesMs(widthMs))
        cluster.after(ms, () => store.read(t1, key, onRead));
    return widthMs;
  };
  const widthMs = setAndCommit(first, 1);
  if (second !== undefined) {
    cluster.run(second.share * widthMs);
    setAndCommit(second, 2);
  }
  store.settle();
  store.readAround(t1, key, [...timestamps]);
}

/** A few moments during a wait, and many near its end. */
const readingTimesMs = (widthMs: number) => [
  ...[0, 0.3, 0.6, 0.9].map((share) => share * widthMs),
  ...Array.from({ length: 10 }, (_, i) => widthMs - 1.5 + i / 4).filter((ms) => ms > 0),
];

/** Keys that every object has, empty texts, and a value that is written twice. */
function commitEdgeCaseStrings(cluster: ClocksCluster, node: NodeId): void {
  const store = storeWorkload(cluster);
  const keys = ['constructor', '__proto__', '', 'a', 'A', 'a:1', 'a1'];
  for (const key of keys) {
    store.read(node, key);
    for (const value of ['', 'same', 'same', `${key} `]) {
      store.commit(node, key, () => store.read(node, key), value);
      store.settle();
    }
  }
  for (const key of [...keys, 'toString']) {
    store.read(node, key);
    store.readAround(node, key, [0, ...store.timestamps]);
  }
}

/** A key gets over a thousand versions. Hours later, the first ones can still be read. */
function keepOldVersions(cluster: ClocksCluster, node: NodeId): void {
  const store = storeWorkload(cluster);
  store.synchronise(node, 0, 1);
  for (let batch = 0; batch < 105; batch++) {
    for (let i = 0; i < 10; i++) store.commit(node, keyOn(node));
    store.settle();
  }
  // A paused node has no timers that would use up the events of the run.
  for (const each of cluster.nodes) cluster.pause(each);
  cluster.run(30 * HOUR_MS);
  for (const each of cluster.nodes) cluster.resume(each);
  store.synchronise(node, 0, 1);
  store.commitAtOnce(node, 1);
  const sample = store.timestamps.filter((_, i) => i < 12 || i % 105 === 0);
  store.readAround(node, keyOn(node), sample);
}

/** A snapshot read at a timestamp one minute in the future must not block other calls. */
function readFarAhead(cluster: ClocksCluster, node: NodeId): void {
  const store = storeWorkload(cluster);
  store.drift(node, RATES.fast);
  store.readAt(node, keyOn(node), (store.now(node)?.latestMs ?? 0) + VERY_LONG_MS);
  for (const ms of [0, VERY_LONG_MS / 2, VERY_LONG_MS - 30, VERY_LONG_MS - 15])
    cluster.after(ms, () =>
      store.commit(node, keyOn(node), (at) => store.readAt(node, keyOn(node), at)),
    );
  store.expectAnswers(VERY_LONG_MS + RECOVERY_MS, 'its timestamp is long past');
}

/** The interval is seconds wide, and the clock is fast: so is every timer of its node. */
function waitForSeconds(cluster: ClocksCluster, node: NodeId): void {
  const store = storeWorkload(cluster);
  store.drift(node, RATES.fast);
  store.synchronise(node, 4000, 4000);
  store.commit(node, keyOn(node), () => store.commitOnSlowestClock(cluster.ids.t2));
  store.expectAnswers(VERY_LONG_MS, 'its timestamp is long past');
}

const LIMITS = [commitEdgeCaseStrings, keepOldVersions, readFarAhead, waitForSeconds];

const expectCommits = (cluster: ClocksCluster) =>
  cluster.sometimes('a commit was answered', storeWorkload(cluster).timestamps.length > 0);

export const storeLimits: readonly Scenario<ClocksContract>[] = [
  {
    id: 'D7',
    title: 'however a clock is set while commits wait, nothing is seen a fraction too early',
    points: 2,
    nodes: { t: 2 },
    seeds: { test: ROUND_SEEDS, grade: 2 * ROUND_SEEDS },
    lookAt: 'what did the clock say before it was set, and what does it say now?',
    ...planned({ round: runRound }, (_draw, _ids, seed) =>
      shareOfSeed(ROUNDS, seed, ROUND_SEEDS).map((round, i) => ({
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
    seeds: seedsFor(LIMITS),
    lookAt: 'what does your store take for granted about keys, values and times?',
    run(cluster) {
      caseOf(cluster, LIMITS)(cluster, cluster.ids.t1);
      expectCommits(cluster);
    },
  },
  {
    id: 'D9',
    title: 'timestamps follow real time under any mix of calls, settings and pauses',
    points: 2,
    seeds: SWARM,
    ...storeSwarm,
  },
];
