/** Part A: torn writes and bit rot, which a reader must tell apart. */
import type { Cluster, NodeId, Scenario } from 'faultlab';
import { pickBySeed } from '../../kit/cases.ts';
import { clauses } from '../checks/clauses.ts';
import { numberedKeys } from '../checks/keys.ts';
import { DISK_DAMAGE_SEEDS } from '../checks/seeds.ts';
import { StoreDriver } from '../checks/store-driver.ts';
import { storeWorkload } from '../checks/store-workload.ts';
import type { ReplicatedKvContract } from '../checks/types.ts';
import type { StoreGet, StorePut } from '../contract.ts';

/** Each seed's first tear offset, relative to the end of a record. */
const TORN_WRITE_OFFSETS_BYTES = [-4, 5, 14, 23];
const OFFSETS_PER_SEED = 9;
const RANDOM_TORN_WRITES = 25;

/**
 * Crashes a store at one of its next writes, and checks that it can be written and booted again.
 */
function injectTornWrite(
  cluster: Cluster,
  writeOrdinal: number,
  valueLengths: readonly number[],
): void {
  const { s1 } = cluster.ids;
  const workload = storeWorkload(cluster);
  cluster.crashAt(s1, 'write', writeOrdinal);
  for (const [i, length] of valueLengths.entries())
    workload.put(s1, `k${i + 1}`, workload.newValue(length));
  workload.awaitPendingCalls(s1);
  cluster.disarm(s1);
  cluster.restart(s1);
  workload.expectPut(s1, 'after a torn write', 'k4');
  workload.powerCycle(s1);
  workload.readAllKeys(s1);
}

const isCorrupt = (reply: StorePut | StoreGet | undefined) =>
  reply?.ok === false && reply.error === 'corrupt';

/** Checks that a put and all gets return `corrupt`, or that none does. Returns true if they do. */
function expectAllOrNothing(cluster: Cluster, store: NodeId): boolean {
  const workload = storeWorkload(cluster);
  const isIntact = store === cluster.ids.s1;
  const put = workload.put(store, 'probe');
  const gets = workload.keysOf(store).map((key) => workload.get(store, key));
  workload.awaitPendingCalls(store);
  const [putReply, replies] = [put.result, gets.map(({ result }) => result)];
  const corruptCount = replies.filter(isCorrupt).length;
  cluster.check(
    corruptCount === 0 || (corruptCount === replies.length && !isIntact),
    clauses.halfCorrupt,
    `${store} said corrupt to ${corruptCount} of ${replies.length} gets; ${isIntact ? 'its disk is sound' : 'one bit of its disk has rotted'}`,
  );
  cluster.check(
    corruptCount === 0 || isCorrupt(putReply),
    clauses.corruptTakesPuts,
    `${store} answered its gets with corrupt, and a put with ${JSON.stringify(putReply)}`,
  );
  cluster.check(
    !isCorrupt(putReply) || corruptCount === replies.length,
    clauses.halfCorrupt,
    `${store} answered a put with corrupt, and served all of its gets`,
  );
  return corruptCount > 0;
}

export const corruptionScenarios: readonly Scenario<ReplicatedKvContract>[] = [
  {
    id: 'A3',
    title: 'an unfinished record is removed, and records after it are found again',
    points: 4,
    nodes: { s: 1 },
    seeds: DISK_DAMAGE_SEEDS,
    hint: 'where does the next record begin, when only a part of the one before it is there?',
    run(cluster) {
      const { s1 } = cluster.ids;
      const workload = storeWorkload(cluster);
      cluster.run(1);
      for (let round = 0; round < 6; round++) {
        cluster.setCrashMode(s1, 'torn');
        cluster.crashAt(s1, 'write', 1);
        workload.runClients(s1, { callers: 3, puts: 6, keys: 3, valueBytes: 40 * round });
        workload.readAndCheckKeys(s1, 3);
        workload.powerCycle(s1);
        workload.readAndCheckKeys(s1, 3);
      }
      // A torn write keeps its first half. The second and third put share a write, and their
      // lengths move its middle across the end of one record and the header of the next.
      for (let i = 0; i < OFFSETS_PER_SEED; i++) {
        cluster.setCrashMode(s1, 'torn');
        injectTornWrite(cluster, 2, [
          20,
          30,
          30 + 2 * (pickBySeed(cluster, TORN_WRITE_OFFSETS_BYTES) + i),
        ]);
      }
      for (let i = 0; i < RANDOM_TORN_WRITES; i++) {
        cluster.setCrashMode(s1, 'seeded');
        injectTornWrite(cluster, 1, [0]);
      }
      workload.expectLinearizable();
    },
  },
  {
    id: 'A4',
    title: 'a flipped bit is noticed, wherever it is, and never served',
    points: 5,
    nodes: { s: 24 },
    seeds: DISK_DAMAGE_SEEDS,
    hint: 'which bytes does the reader believe without a checksum?',
    run(cluster) {
      const { s1 } = cluster.ids;
      const workload = storeWorkload(cluster);
      const isCompacted = pickBySeed(cluster, [false, false, false, true]);
      cluster.run(1);
      workload.expectPut(s1, 'before anything rots');
      for (const key of numberedKeys(pickBySeed(cluster, [8, 2, 1, 0]))) {
        for (const store of cluster.nodes) workload.put(store, key);
        for (const store of cluster.nodes) workload.awaitPendingCalls(store);
      }
      if (isCompacted)
        for (const store of cluster.nodes) new StoreDriver(cluster, store).putUntilCompacted();
      cluster.run(50);
      let detectedCount = 0;
      for (const [i, store] of cluster.nodes.entries()) {
        cluster.setCrashMode(store, 'lose');
        cluster.crash(store);
        const lastByte = Math.max(0, cluster.diskBytes(store) - 1);
        const atByte = [0, lastByte][i - 1] ?? cluster.rng.int(0, lastByte);
        // The first store is the control: its disk stays intact.
        if (i > 0) cluster.flipBit(store, atByte, cluster.rng.int(0, 7));
        cluster.restart(store);
        if (expectAllOrNothing(cluster, store)) detectedCount++;
        // A boot that has found rot must not have destroyed the evidence.
        workload.powerCycle(store, 'keep');
        expectAllOrNothing(cluster, store);
      }
      workload.expectLinearizable();
      cluster.reportMetric(
        `${detectedCount} of ${cluster.nodes.length - 1} rotten bits noticed, 0 served`,
      );
    },
  },
];
