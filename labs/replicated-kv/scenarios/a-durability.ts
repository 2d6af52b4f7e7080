/** Part A: durability on one disk, and its cost. */

import type { Scenario } from 'faultlab';
import { pickBySeed } from '../../kit/cases.ts';
import { formatSeconds } from '../../kit/format.ts';
import { clauses } from '../checks/clauses.ts';
import { expectBoundedDiskUsage } from '../checks/disk-usage.ts';
import { EDGE_CASE_STORE_PAIRS, VALUE_LENGTH_MAX } from '../checks/keys.ts';
import {
  DISK_RACE_SEEDS,
  LONG_VALUE_SEEDS,
  SCRIPTED_SEEDS,
  STORE_SWEEP_SEEDS,
} from '../checks/seeds.ts';
import { storeWorkload } from '../checks/store-workload.ts';
import type { ReplicatedKvContract } from '../checks/types.ts';

/** The crash mode of each seed of a sweep. The two extremes find most bugs, so they come first. */
const SWEEP_CRASH_MODES = ['torn', 'lose', 'seeded'] as const;

export const durabilityScenarios: readonly Scenario<ReplicatedKvContract>[] = [
  {
    id: 'A1',
    title: 'a get returns what was put, whatever the strings, even after a power cut',
    points: 2,
    nodes: { s: 1 },
    seeds: SCRIPTED_SEEDS,
    hint: 'where is a value when put resolves, and who reads it from there after a boot?',
    run(cluster) {
      const { s1 } = cluster.ids;
      const workload = storeWorkload(cluster);
      cluster.run(1);
      workload.expectPut(s1, 'on a disk without any fault');
      for (const value of ['one', '', 'two\nlines', 'ünïcode 🙂 "quoted"', '{"a":1}', 'last']) {
        workload.put(s1, 'k1', value);
        workload.awaitPendingCalls(s1);
        workload.readAndCheckKeys(s1, 2);
        workload.powerCycle(s1);
        workload.readAndCheckKeys(s1, 2);
      }
      workload.get(s1, 'inherited');
      for (const [key, value] of EDGE_CASE_STORE_PAIRS) workload.put(s1, key, value);
      for (let i = 0; i < 4; i++) workload.put(s1, 'k2');
      workload.awaitPendingCalls(s1);
      workload.readAllKeys(s1);
      // This put comes before `start` has resolved.
      workload.powerCycle(s1);
      workload.expectPut(s1, 'right after a boot');
      workload.readAllKeys(s1);
      workload.powerCycle(s1);
      workload.readAllKeys(s1);
      workload.expectLinearizable();
    },
  },
  {
    id: 'A2',
    title: 'no acknowledged put is lost, and no read shows one that is',
    points: 5,
    nodes: { s: 1 },
    seeds: DISK_RACE_SEEDS,
    hint: 'what may a crash still take back when put resolves, or when get does?',
    run(cluster) {
      const { s1 } = cluster.ids;
      const workload = storeWorkload(cluster);
      cluster.disk(s1, { fsyncMs: 5, writeMs: 1 });
      cluster.run(1);
      // On even seeds, some puts write the value that the key already has or is about to have.
      const repeatChance = cluster.seed % 2 === 0 ? 0.3 : 0;
      for (let round = 0; round < 6; round++) {
        cluster.setCrashMode(s1, 'lose');
        cluster.after(cluster.rng.real(1, 60), () => cluster.crash(s1));
        workload.runClients(s1, { callers: 6, puts: 40, keys: 2, readChance: 0.6, repeatChance });
        cluster.run(80);
        cluster.restart(s1);
        workload.readAndCheckKeys(s1, 2);
      }
      workload.expectPut(s1, 'after six crashes');
      cluster.sometimes('the store crashed', cluster.faultCount('crash') > 0);
    },
  },
  {
    id: 'A5',
    title: 'twenty callers share an fsync, nobody waits for long, and nothing is lost',
    points: 4,
    nodes: { s: 1 },
    seeds: SCRIPTED_SEEDS,
    hint: 'ten puts arrive while an fsync is under way: how many fsyncs do they need?',
    run(cluster) {
      const { s1 } = cluster.ids;
      const workload = storeWorkload(cluster);
      cluster.disk(s1, { fsyncMs: 10, writeMs: 0.05 });
      cluster.run(100);
      workload.expectPut(s1, 'with an fsync of 10 ms');
      const [initialFsyncs, startMs] = [cluster.boundaryCount(s1, 'fsync'), cluster.nowMs];
      workload.runClients(s1, { callers: 20, puts: 400, keys: 10 });
      const [fsyncs, elapsedMs] = [
        cluster.boundaryCount(s1, 'fsync') - initialFsyncs,
        cluster.nowMs - startMs,
      ];
      cluster.reportMetric(
        `400 puts by 20 callers: ${fsyncs} fsyncs of 10 ms, ${formatSeconds(elapsedMs)}`,
      );

      cluster.check(
        fsyncs <= 100,
        clauses.noGroupCommit,
        `${fsyncs} fsyncs, in ${formatSeconds(elapsedMs)}`,
      );
      cluster.check(
        elapsedMs <= 1200,
        clauses.slowCommit,
        `they took ${formatSeconds(elapsedMs)}, with ${fsyncs} fsyncs`,
      );
      workload.powerCycle(s1);
      workload.readAndCheckKeys(s1, 10);
    },
  },
  {
    id: 'A6',
    title: 'the log does not grow forever, and nothing is lost when it is shortened',
    points: 4,
    nodes: { s: 1 },
    seeds: SCRIPTED_SEEDS,
    hint: 'which records does nobody need any more, and since when?',
    run(cluster) {
      const { s1 } = cluster.ids;
      const workload = storeWorkload(cluster);
      cluster.run(1);
      workload.expectPut(s1, 'with an empty log');
      // A store that counts only what it has written since its boot never compacts if it restarts
      // often.
      const putsPerBoot = pickBySeed(cluster, [300, 300, 50]);
      for (let round = 1; round <= 12; round++) {
        for (let puts = 0; puts < 300; puts += putsPerBoot) {
          if (putsPerBoot < 300) workload.powerCycle(s1);
          workload.runClients(s1, { callers: 10, puts: putsPerBoot, keys: 10, valueBytes: 20 });
        }
        expectBoundedDiskUsage(cluster, s1, `after ${300 * round} puts`);
        if (round % 3 !== 0) continue;
        workload.powerCycle(s1, round === 6 ? 'torn' : 'lose');
        workload.readAndCheckKeys(s1, 10);
      }
      cluster.check(
        workload.failedPutCount === 0,
        clauses.noPuts,
        `no disk operation was made to fail, and ${s1} answered ${workload.failedPutCount} of its puts with disk`,
      );
    },
  },
  {
    id: 'A9',
    title: 'a crash at any single disk operation, through 50 puts, breaks nothing',
    points: 4,
    nodes: { s: 1 },
    seeds: STORE_SWEEP_SEEDS,
    sweep: ['fsync', 'write'],
    hint: 'which operation was the last before the crash, and what does it leave?',
    run(cluster) {
      const { s1 } = cluster.ids;
      const workload = storeWorkload(cluster);
      const mode = SWEEP_CRASH_MODES[(cluster.seed - 1) % SWEEP_CRASH_MODES.length] ?? 'torn';
      cluster.setCrashMode(s1, mode);
      workload.runClients(s1, { callers: 2, puts: 50, keys: 8, valueBytes: 850, readChance: 0.1 });
      cluster.disarm(s1);
      workload.powerCycle(s1, mode);
      workload.readAndCheckKeys(s1, 8);
      workload.expectPut(s1, 'after a single crash');
      workload.powerCycle(s1);
      workload.readAndCheckKeys(s1, 8);
    },
  },
  {
    id: 'A13',
    title: 'long values are kept, and do not cause a rewrite of the log after each put',
    points: 1,
    nodes: { s: 1 },
    seeds: LONG_VALUE_SEEDS,
    hint: 'what does your log take for granted about the length of a record?',
    run(cluster) {
      const { s1 } = cluster.ids;
      const workload = storeWorkload(cluster);
      cluster.run(1);
      workload.expectPut(s1, 'on a disk without any fault');
      const expectFewFsyncs = (situation: string) => {
        const initialFsyncs = cluster.boundaryCount(s1, 'fsync');
        workload.runClients(s1, { callers: 1, puts: 50, keys: 10, valueBytes: 20 });
        const fsyncCount = cluster.boundaryCount(s1, 'fsync') - initialFsyncs;
        const evidence = `50 puts cost ${fsyncCount} fsyncs, ${situation}`;
        cluster.check(fsyncCount <= 75, clauses.needlessFsyncs, evidence);
      };
      workload.runClients(s1, { callers: 20, puts: 700, keys: 10, valueBytes: 100 });
      expectFewFsyncs('after enough short puts to need a compaction');
      workload.put(s1, 'long', workload.newValue(VALUE_LENGTH_MAX));
      workload.put(s1, 'multibyte', workload.newValue().padEnd(VALUE_LENGTH_MAX, '€'));
      workload.awaitPendingCalls(s1);
      workload.powerCycle(s1);
      workload.readAllKeys(s1);
      expectFewFsyncs(`while two other keys held ${VALUE_LENGTH_MAX} characters`);
      workload.expectLinearizable();
    },
  },
];
