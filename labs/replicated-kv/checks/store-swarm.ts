/** The swarm of part A, for a scenario and a hunt. */
import { type Cluster, type NodeId, type Rng, swarm } from 'faultlab';
import { clauses } from './clauses.ts';
import { diskUsageOf } from './disk-usage.ts';
import { type SeriesInput, type StoreOperationKind, storeEnvelope } from './envelope.ts';
import { numberedKeys } from './keys.ts';
import { DISK_RECOVERY_MS } from './limits.ts';
import { StoreDriver } from './store-driver.ts';
import { storeWorkload } from './store-workload.ts';
import { trafficOf } from './traffic.ts';
import type { ReplicatedKvContract } from './types.ts';

const HOT_KEYS = numberedKeys(3);

/** Briefly limits free space to nothing, a few records, or too little for a rewrite of the log. */
function fillDisk(cluster: Cluster, rng: Rng): void {
  const { s1 } = cluster.ids;
  const freeBytes = rng.pick([0, 300, 3000]);
  cluster.limitDisk(s1, cluster.diskBytes(s1) + freeBytes);
  cluster.after(rng.pick([3, 30]), () => cluster.limitDisk(s1, Number.POSITIVE_INFINITY));
}

function beginSeries(cluster: Cluster, input: SeriesInput<StoreOperationKind>, rng: Rng): NodeId {
  const { s1 } = cluster.ids;
  const workload = storeWorkload(cluster);
  const traffic = trafficOf(cluster);
  const series = traffic.series(input, rng, {
    put: (client) =>
      workload.performPut(client, rng.pick(HOT_KEYS), workload.newValue(input.valueBytes)),
    insert: (client) => workload.performPut(client, traffic.newKey()),
    get: (client) => workload.performGet(client, rng.pick(HOT_KEYS)),
    'failing disk': () => void workload.failAllFsyncs(s1, rng.pick([2, 10])),
    'full disk': () => void fillDisk(cluster, rng),
  });
  workload.startCaller(s1, series);
  return s1;
}

function prepare(cluster: Cluster): void {
  const workload = storeWorkload(cluster);
  cluster.onBoot((store) => {
    // Read now, because later puts would mask lost data.
    cluster.after(0, () => {
      for (const key of HOT_KEYS) workload.get(store, key);
    });
  });
}

function expectRecovered(cluster: Cluster): void {
  const { s1 } = cluster.ids;
  const workload = storeWorkload(cluster);
  trafficOf(cluster).stop();
  workload.awaitPendingCalls(s1);
  cluster.run(DISK_RECOVERY_MS);
  workload.readAllKeys(s1);
  workload.expectPut(s1, 'when all faults were over', 'last');
  // The faults must not have ended compaction, which the next boot might bring back.
  if (diskUsageOf(cluster).isLimited) new StoreDriver(cluster, s1).putUntilCompacted();
  workload.powerCycle(s1);
  workload.readAllKeys(s1);
  workload.expectLinearizable();
}

export const storeSwarm = () =>
  swarm<ReplicatedKvContract, SeriesInput<StoreOperationKind>>({
    envelope: storeEnvelope,
    clauses: [{ ...clauses.durability, afterRecovery: expectRecovered }],
    operate: beginSeries,
    prepare,
    scale: { startMs: [0], windowMs: [20, 70], operations: [8, 20, 40], faults: [2, 5, 12] },
  });
