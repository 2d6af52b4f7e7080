/** Part D: commit wait puts timestamps in real-time order, and waits no longer than it must. */

import {
  type Actions,
  definePlan,
  type NodeId,
  type Rng,
  type Scenario,
  type StepOf,
} from 'faultlab';
import { SLACK_MS } from '../checks/limits.ts';
import { COMMIT_WAIT_SEEDS, RANDOM_SEEDS } from '../checks/seeds.ts';
import { CLOCK_RATES, keyOwnedBy, storeWorkload } from '../checks/store-workload.ts';
import type { ClocksCluster, ClocksContract } from '../checks/types.ts';
import { pauseFor } from '../checks/workload.ts';

/** The clock faults and client calls of random plans. */
const actions = {
  drift: (cluster, { node, rate }: { node: NodeId; rate: number }) =>
    storeWorkload(cluster).setClockRate(node, rate),
  synchronise: (
    cluster,
    { node, offsetMs, uncertaintyMs }: { node: NodeId; offsetMs: number; uncertaintyMs: number },
  ) => storeWorkload(cluster).synchronise(node, offsetMs, uncertaintyMs),
  chain: (cluster, { length }: { length: number }) =>
    storeWorkload(cluster).commitSequentially(length, { reads: true }),
  read: (cluster, { node }: { node: NodeId }) =>
    storeWorkload(cluster).read(node, keyOwnedBy(node)),
  snapshot(cluster, { ms }: { ms: number }) {
    const latestMs = storeWorkload(cluster).now(cluster.ids.t1)?.latestMs;
    if (latestMs === undefined) return;
    for (const node of cluster.nodes)
      storeWorkload(cluster).readAt(node, keyOwnedBy(node), Math.round(latestMs) + ms);
  },
  pauseFor,
} satisfies Actions;

type PlanStep = StepOf<typeof actions>;

export const commitWait: readonly Scenario<ClocksContract>[] = [
  {
    id: 'D1',
    title: 'what begins after a commit was answered gets a higher timestamp, on any node',
    points: 4,
    nodes: { t: 3 },
    seeds: COMMIT_WAIT_SEEDS,
    hint: 'how far apart may two correct clocks be?',
    run(cluster) {
      const store = storeWorkload(cluster);
      for (const uncertaintyMs of [4, 25, 60]) {
        store.maximizeClockSkew(uncertaintyMs);
        store.commitSequentially(12);
        store.expectCallsComplete(
          12 * (2 * uncertaintyMs + SLACK_MS + 1),
          'twelve commits in a row',
        );
      }
      cluster.sometimes('all were answered', store.completedCount === 36);
    },
  },
  {
    id: 'D2',
    title: 'a commit waits no longer than its clock is uncertain, and not for other commits',
    points: 3,
    nodes: { t: 3 },
    seeds: COMMIT_WAIT_SEEDS,
    hint: 'until which reading of which clock does a commit wait?',
    run(cluster) {
      const store = storeWorkload(cluster);
      for (const uncertaintyMs of [1, 7, 50]) {
        store.maximizeClockSkew(uncertaintyMs);
        for (const node of cluster.nodes) {
          store.commitConcurrently(node, 1);
          store.commitConcurrently(node, 20);
          cluster.run(cluster.rng.int(0, 30));
        }
      }
    },
  },
  {
    id: 'D3',
    title: 'nobody sees a commit before its timestamp is past, and nobody waits to read',
    points: 3,
    nodes: { t: 2 },
    seeds: COMMIT_WAIT_SEEDS,
    hint: 'when may a version first be seen, and when must it be?',
    run(cluster) {
      const store = storeWorkload(cluster);
      const [writer = '', other = ''] = cluster.rng.shuffle(cluster.nodes);
      store.synchronise(writer, 40, 40);
      store.synchronise(other, -40, 40);
      for (let round = 0; round < 4; round++) {
        let newestTimestamp = 0;
        store.commit(writer, 'x');
        for (let i = 0; i < 30; i++) {
          store.read(writer, 'x', (version) => {
            // A client that sees a new version then commits on the other node.
            if (version !== null && version.at > newestTimestamp) store.commit(other, 'y');
            newestTimestamp = Math.max(newestTimestamp, version?.at ?? 0);
          });
          cluster.run(4);
        }
        store.drainCalls();
      }
      store.commit(writer, 'x');
      cluster.run(2);
      store.read(writer, 'x');
      store.drainCalls();
      // The clock is set back as far as allowed. A version that was visible must stay visible.
      store.commit(writer, 'x');
      store.drainCalls();
      store.synchronise(writer, -40, 40);
      store.read(writer, 'x');
      store.expectCallsComplete(SLACK_MS, 'reads do not wait');
    },
  },
  {
    id: 'D4',
    title: 'a snapshot at t is what was committed up to t, on all nodes, and stays so',
    points: 3,
    nodes: { t: 2 },
    seeds: COMMIT_WAIT_SEEDS,
    hint: 'which commits may still get a timestamp up to t?',
    run: runSnapshotReads,
  },
  {
    id: 'D5',
    title:
      'while the time masters are silent, commits get slower, not wrong, and quick again afterwards',
    points: 2,
    nodes: { t: 3 },
    seeds: COMMIT_WAIT_SEEDS,
    hint: 'when does a commit ask its clock how wrong it is?',
    run(cluster) {
      const store = storeWorkload(cluster);
      const rates = cluster.rng.shuffle([CLOCK_RATES.fast, CLOCK_RATES.slow, CLOCK_RATES.exact]);
      cluster.nodes.forEach((node, i) => {
        store.synchronise(node, 0, 1);
        store.setClockRate(node, rates[i] ?? 1);
      });
      store.commitConcurrently(cluster.ids.t1, 1);
      cluster.run(90_000); // the clocks drift by up to 17 ms, and their intervals widen to match
      store.commitSequentially(12);
      store.expectCallsComplete(12 * (2 * 19 + SLACK_MS + 1), 'twelve commits in a row');
      for (const node of cluster.nodes) store.commitConcurrently(node, 1);
      for (const node of cluster.nodes) store.synchronise(node, 0, 1);
      for (const node of cluster.nodes) store.commitConcurrently(node, 1);
    },
  },
  {
    id: 'D6',
    title:
      'under load, with clocks that drift and are set, and with pauses, all claims of this part hold',
    points: 1,
    nodes: { t: 3 },
    seeds: RANDOM_SEEDS,
    hint: 'how far apart may two correct clocks be?',
    ...definePlan(actions, (rng, ids) => [
      ...Object.values<NodeId>(ids).map((node): PlanStep => {
        return {
          atMs: 0,
          do: 'drift',
          node,
          rate: rng.pick([CLOCK_RATES.exact, CLOCK_RATES.slow, CLOCK_RATES.fast]),
        };
      }),
      ...Array.from({ length: 45 }, () => drawStep(rng, Object.values(ids))),
    ]),
    run(cluster) {
      for (const node of cluster.nodes) cluster.resume(node);
      storeWorkload(cluster).expectRecovery();
    },
  },
];

function drawStep(rng: Rng, nodes: readonly NodeId[]): PlanStep {
  const atMs = rng.int(1, 2500);
  const node = rng.pick(nodes);
  const uncertaintyMs = rng.pick([2, 10, 40]);
  // Most offsets are at the limit of the uncertainty, where bugs show.
  const offsetMs = uncertaintyMs * rng.pick([-1, 1, -1, 1, 0, 0.5]);
  return rng.pick<PlanStep>([
    { atMs, do: 'synchronise', node, offsetMs, uncertaintyMs },
    { atMs, do: 'synchronise', node, offsetMs, uncertaintyMs },
    { atMs, do: 'chain', length: rng.int(1, 6) },
    { atMs, do: 'chain', length: rng.int(1, 6) },
    { atMs, do: 'read', node },
    { atMs, do: 'snapshot', ms: rng.int(-60, 60) },
    { atMs, do: 'pauseFor', node, ms: rng.int(10, 200) },
  ]);
}

function runSnapshotReads(cluster: ClocksCluster): void {
  const store = storeWorkload(cluster);
  store.maximizeClockSkew(30);
  const readAllAt = (at: number) => {
    for (const node of cluster.nodes) store.readAt(node, keyOwnedBy(node), at);
  };
  const stamps: number[] = [];
  for (let round = 0; round < 6; round++) {
    for (const node of cluster.nodes) store.commit(node, keyOwnedBy(node), (at) => stamps.push(at));
    cluster.run(cluster.rng.int(0, 8));
    // Snapshots are requested while these commits wait. Only some of them include the commits.
    const { earliestMs = 0, latestMs = 0 } = store.now(cluster.ids.t1) ?? {};
    for (const at of [earliestMs - 20, latestMs - 10, latestMs, latestMs + 15]) readAllAt(at);
    cluster.run(cluster.rng.int(0, 8));
    // These commits begin after the snapshot requests, and possibly before their answers.
    for (const node of cluster.nodes) store.commit(node, keyOwnedBy(node), (at) => stamps.push(at));
    store.expectCallsComplete(
      2 * 30 + 2 * 30 + 15 + SLACK_MS + 3,
      'all timestamps are past by then',
    );
  }
  cluster.run(150);
  // Snapshots at timestamps that are long past must be answered at once, and exactly.
  for (const at of [...stamps, ...stamps.map((at) => at - 0.5)]) readAllAt(at);
  store.expectCallsComplete(SLACK_MS, 'these timestamps are long past');
  // One snapshot spans several keys of a node, so its reads wait for the same timestamp.
  const { t1 } = cluster.ids;
  const keys = ['x', 'y'];
  for (const key of keys) store.commit(t1, key);
  const snapshotAt = (store.now(t1)?.latestMs ?? 0) + 15;
  for (const key of keys) store.readAt(t1, key, snapshotAt);
  store.drainCalls();
}
