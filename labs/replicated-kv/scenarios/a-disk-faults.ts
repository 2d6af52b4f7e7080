/** Part A: torn writes, bit rot and disk errors. */

import { type Actions, planned, type Scenario } from 'faultlab';
import { DISK_DAMAGE, DISK_RACES, RANDOM_A } from '../checks/seeds.ts';
import { storeWorkload } from '../checks/store-workload.ts';
import type { ReplicatedKvContract } from '../checks/types.ts';
import type { StoreGet, StorePut } from '../contract.ts';

/** The patterns of fsync failures: `[1, 3]` fails the first and the third fsync from now. */
const FAILING_FSYNCS = [[1], [1, 3], [1, 2]];

const CRASH_MODES = ['seeded', 'lose', 'torn'] as const;

interface FaultArgs {
  readonly inMs: number;
  /** What a crash does to unsynced writes. */
  readonly unsynced: (typeof CRASH_MODES)[number];
}

/** The faults of random plans. All of them hit `s1`, the only store. */
const faults = {
  crash(cluster, { inMs, unsynced }: FaultArgs) {
    cluster.after(inMs, () => {
      cluster.onCrash(cluster.ids.s1, unsynced);
      cluster.crash(cluster.ids.s1);
    });
  },
  fail(cluster, { inMs }: FaultArgs) {
    cluster.after(inMs, () => storeWorkload(cluster).failFsync(cluster.ids.s1));
  },
  full(cluster, { inMs }: FaultArgs) {
    const limit = (bytes: number) => () => cluster.limitDisk(cluster.ids.s1, bytes);
    cluster.after(inMs, () => limit(cluster.diskBytes(cluster.ids.s1))());
    cluster.after(inMs + 20, limit(Number.POSITIVE_INFINITY));
  },
  slow(cluster, { inMs }: FaultArgs) {
    cluster.after(inMs, () => cluster.disk(cluster.ids.s1, { fsyncMs: 20 }));
    cluster.after(inMs + 60, () => cluster.disk(cluster.ids.s1, { fsyncMs: 1 }));
  },
} satisfies Actions;

export const diskFaults: readonly Scenario<ReplicatedKvContract>[] = [
  {
    id: 'A3',
    title: 'an unfinished record is removed, and records after it are found again',
    points: 5,
    nodes: { s: 1 },
    seeds: DISK_DAMAGE,
    lookAt: 'where does the next record begin, when only a part of the one before it is there?',
    run(cluster) {
      const { s1 } = cluster.ids;
      const workload = storeWorkload(cluster);
      cluster.run(1);
      for (let round = 0; round < 6; round++) {
        cluster.onCrash(s1, 'torn');
        cluster.crashAt(s1, 'write', 1);
        workload.runClients(s1, { callers: 3, puts: 6, keys: 3, valueBytes: 40 * round });
        workload.readAndCheckKeys(s1, 3);
        workload.powerCycle(s1);
        workload.readAndCheckKeys(s1, 3);
      }
      workload.expectPut(s1, 'after six torn writes');
      cluster.sometimes('the store crashed', cluster.faultCount('crash') > 6);
    },
  },
  {
    id: 'A4',
    title: 'a flipped bit is noticed, wherever it is, and never served',
    points: 5,
    nodes: { s: 24 },
    seeds: DISK_DAMAGE,
    lookAt: 'which bytes does the reader believe without a checksum?',
    run(cluster) {
      const { s1 } = cluster.ids;
      const workload = storeWorkload(cluster);
      cluster.run(1);
      workload.expectPut(s1, 'before anything rots');
      const keys = Array.from({ length: 8 }, (_, i) => `k${i + 1}`);
      for (const key of keys) {
        for (const store of cluster.nodes) workload.put(store, key);
        for (const store of cluster.nodes) workload.awaitPendingCalls(store);
      }
      for (const [i, store] of cluster.nodes.entries()) {
        cluster.onCrash(store, 'lose');
        cluster.crash(store);
        const size = cluster.diskBytes(store);
        // The first store is the control: its disk stays intact.
        if (i > 0) cluster.flipBit(store, cluster.draw.int(0, size - 1), cluster.draw.int(0, 7));
        cluster.restart(store);
      }
      cluster.run(50);
      const isCorrupt = (reply: StorePut | StoreGet | undefined) =>
        reply?.ok === false && reply.error === 'corrupt';
      let noticed = 0;
      for (const store of cluster.nodes) {
        const replies: (StorePut | StoreGet | undefined)[] = [];
        for (const key of keys) workload.get(store, key, (reply) => void replies.push(reply));
        workload.awaitPendingCalls(store);
        if (replies.every(isCorrupt)) noticed++;
        cluster.expect(!replies.some(isCorrupt) || (replies.every(isCorrupt) && store !== s1), {
          kind: 'safety',
          ruleId: 'half-corrupt',
          rule: 'A store whose disk has rotted serves nothing, any other serves everything (contract, StoreError)',
          evidence: `${store} said corrupt to ${replies.filter(isCorrupt).length} of ${replies.length} gets; ${store === s1 ? 'its disk is sound' : 'one bit of its disk has rotted'}`,
        });
        if (!replies.every(isCorrupt)) continue;
        let reply: StorePut | StoreGet | undefined;
        workload.put(store, 'k1', (result) => {
          reply = result;
        });
        workload.awaitPendingCalls(store);
        cluster.expect(isCorrupt(reply), {
          kind: 'safety',
          ruleId: 'corrupt-takes-puts',
          rule: 'A store whose disk has rotted serves nothing (contract, StoreError)',
          evidence: `${store} answered its gets with corrupt, and a put with ${JSON.stringify(reply)}`,
        });
      }
      workload.expectLinearizable();
      cluster.reportMetric(
        `${noticed} of ${cluster.nodes.length - 1} rotten bits noticed, 0 served`,
      );
    },
  },
  {
    id: 'A7',
    title: 'neither a failed fsync nor the next one is taken as proof that data is safe',
    points: 5,
    nodes: { s: 1 },
    seeds: DISK_RACES,
    lookAt: 'what does the kernel do with the pages of a failed fsync? (handout, part A)',
    run(cluster) {
      const { s1 } = cluster.ids;
      const workload = storeWorkload(cluster);
      cluster.disk(s1, { fsyncMs: 2 });
      cluster.run(1);
      for (let round = 0; round < 6; round++) {
        // The recovery from one failed fsync may hit the next: on the file, its copy or the
        // directory.
        const ordinals = FAILING_FSYNCS[round % FAILING_FSYNCS.length] ?? [1];
        cluster.after(cluster.draw.real(0, 30), () => workload.failFsyncs(s1, ordinals));
        workload.runClients(s1, { callers: 4, puts: 40, keys: 3, reads: 0.2, valueBytes: 100 });
        cluster.run(40);
        workload.readAndCheckKeys(s1, 3);
        workload.repairDisk(s1);
        workload.powerCycle(s1);
        workload.readAndCheckKeys(s1, 3);
        workload.expectPut(s1, 'after a failed fsync and a boot');
      }
      // The store must also recover from a failed fsync without a reboot.
      workload.failFsync(s1);
      workload.put(s1, 'k2');
      workload.awaitPendingCalls(s1);
      workload.repairDisk(s1);
      cluster.run(100);
      workload.expectPut(s1, '100 ms after a failed fsync');
      workload.powerCycle(s1);
      workload.readAndCheckKeys(s1, 3);
    },
  },
  {
    id: 'A8',
    title: 'a full disk takes no puts and loses none, and the store works again once there is room',
    points: 2,
    nodes: { s: 1 },
    seeds: DISK_DAMAGE,
    lookAt: 'what is in the file after an append that failed?',
    run(cluster) {
      const { s1 } = cluster.ids;
      const workload = storeWorkload(cluster);
      cluster.run(1);
      workload.runClients(s1, { callers: 2, puts: 20, keys: 3, valueBytes: 100 });
      cluster.limitDisk(s1, cluster.diskBytes(s1) + 400);
      const { acknowledged } = workload;
      workload.runClients(s1, { callers: 2, puts: 60, keys: 3, valueBytes: 100 });
      workload.readAndCheckKeys(s1, 3);
      workload.powerCycle(s1);
      workload.readAndCheckKeys(s1, 3);
      cluster.limitDisk(s1, Number.POSITIVE_INFINITY);
      workload.expectPut(s1, 'with room again');
      workload.powerCycle(s1);
      workload.readAndCheckKeys(s1, 3);
      cluster.note(
        `${workload.acknowledged - acknowledged} puts fitted, ${workload.refused} did not`,
      );
    },
  },
  {
    id: 'A10',
    title: 'through crashes, failing fsyncs and a full disk no promise is broken',
    points: 2,
    nodes: { s: 1 },
    seeds: RANDOM_A,
    lookAt: 'what does the store know of its file at this moment?',
    ...planned(faults, (draw) =>
      Array.from({ length: 12 }, (_, i) => {
        const what = draw.pick(['crash', 'crash', 'fail', 'fail', 'full', 'slow'] as const);
        return {
          atMs: 2 + i * 0.001,
          do: what,
          inMs: draw.real(5, 900),
          unsynced: draw.pick(CRASH_MODES),
        };
      }),
    ),
    run(cluster) {
      const { s1 } = cluster.ids;
      const workload = storeWorkload(cluster);
      workload.runClients(s1, { callers: 4, puts: 800, keys: 3, reads: 0.3, valueBytes: 300 });
      cluster.run(1000);
      cluster.restart(s1);
      cluster.disarm(s1);
      cluster.limitDisk(s1, Number.POSITIVE_INFINITY);
      workload.powerCycle(s1);
      workload.readAndCheckKeys(s1, 3);
      workload.expectPut(s1, 'when all is well again');
    },
  },
];
