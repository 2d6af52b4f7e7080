/**
 * Compares the linearizability checker with Porcupine (Go), by median CPU time. It also times a
 * history of 20,000 operations, as a grading checks them.
 * Porcupine was timed on another machine, so its times are scaled by
 * a fixed workload that ran on both. The comparison needs FAULTLAB_HISTORIES (see
 * grader/checkers/testing/recorded.ts).
 *
 * Run: npm run bench -- checkers
 */

import { kvReader, registerReader } from '../grader/checkers/formats/objects.ts';
import { readHistory } from '../grader/checkers/formats/read.ts';
import { readOperations } from '../grader/checkers/formats/reader.ts';
import { checkLinearizability, partition } from '../grader/checkers/linearizability/check.ts';
import { versionedKv } from '../grader/checkers/models.ts';
import {
  readRecordedHistories,
  readRecordedHistory,
  WHY_NO_RECORDINGS,
} from '../grader/checkers/testing/recorded.ts';
import { median } from './parts/median.ts';

/** The times on the machine where Porcupine was measured. */
const BASELINE_MS = { goEtcd: 395.4, goC50Ok: 185.5, calibration: 14 };

const cpuMs = () => {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
};

/** Median CPU time of `runCount` runs after one warm-up run, in milliseconds. */
function medianCpuMs(run: () => void, runCount = 9): number {
  run();
  const samplesMs = Array.from({ length: runCount }, () => {
    const startMs = cpuMs();
    run();
    return cpuMs() - startMs;
  });
  return median(samplesMs);
}

/** A calibration workload that resembles a search: integers in a table, strings in a map. */
function runCalibration(): number {
  const table = new Int32Array(1 << 16);
  const strings = new Map<string, number>();
  let hash = 1;
  for (let i = 0; i < 4_000_000; i++) {
    hash = Math.imul(hash ^ i, 0x85ebca6b) ^ (hash >>> 13);
    const slot = hash & 0xffff;
    table[slot] = (table[slot] as number) + 1;
    if ((i & 63) === 0) strings.set(`${slot}`, i);
  }
  return strings.size + (table[7] as number);
}

function compareWithPorcupine(): void {
  const etcd = registerReader({ initial: null, isFailedCasObserved: true });
  const logs = [...readRecordedHistories('porcupine/jepsen').values()].map((log) =>
    readOperations(etcd, readHistory(log)),
  );
  const readKvLog = (name: string) =>
    readOperations(kvReader, readHistory(readRecordedHistory(`porcupine/kv/${name}.txt`)));

  const calibrationMs = medianCpuMs(runCalibration);
  const scale = calibrationMs / BASELINE_MS.calibration;
  const etcdMs = medianCpuMs(() => {
    for (const log of logs) checkLinearizability(etcd.model, log);
  });
  const validHistory = readKvLog('c50-ok');
  const validHistoryMs = medianCpuMs(() => checkLinearizability(kvReader.model, validHistory));
  const formatRatio = (ms: number, porcupineMs: number) =>
    `${(ms / (porcupineMs * scale)).toFixed(2)} × Go`;
  console.log(
    `fixed work           ${calibrationMs.toFixed(0)} ms, ${scale.toFixed(2)} × the time there`,
  );
  console.log(
    `etcd, 60 logs        ${etcdMs.toFixed(1)} ms, ${formatRatio(etcdMs, BASELINE_MS.goEtcd)}`,
  );
  console.log(
    `c50-ok               ${validHistoryMs.toFixed(1)} ms, ${formatRatio(validHistoryMs, BASELINE_MS.goC50Ok)}`,
  );

  let slowestMs = 0;
  for (const [key, part] of partition(kvReader.model, readKvLog('c50-bad'))) {
    const { verdict } = checkLinearizability(kvReader.model, part);
    if (verdict !== 'violated') throw new Error(`key ${key} of c50-bad: ${verdict}`);
    slowestMs = Math.max(
      slowestMs,
      medianCpuMs(() => checkLinearizability(kvReader.model, part), 3),
    );
  }
  console.log(`c50-bad, each key    ${slowestMs.toFixed(1)} ms at most, all decided`);
}

if (WHY_NO_RECORDINGS) console.log(`Porcupine's histories: skipped, ${WHY_NO_RECORDINGS}`);
else compareWithPorcupine();

/** Twenty clients on five keys, alternating gets and versioned puts. */
function generateHistory(size: number) {
  const state = new Map<string, { value: string; version: number }>();
  return Array.from({ length: size }, (_, i) => {
    const key = `k${i % 5}`;
    const current = state.get(key) ?? { value: '', version: 0 };
    const commonFields = {
      client: `c${i % 20}`,
      outcome: 'ok' as const,
      callAt: i,
      returnAt: i + 15,
    };
    if (i % 2 === 0) {
      const output = current.version
        ? { ok: true as const, ...current }
        : { ok: false as const, error: 'no-key' };
      return { ...commonFields, input: { kind: 'get' as const, key }, output };
    }
    const value = `v${i}`;
    state.set(key, { value, version: current.version + 1 });
    const input = { kind: 'put' as const, key, value, version: current.version };
    return { ...commonFields, input, output: { ok: true as const, version: current.version + 1 } };
  });
}
const largeHistory = generateHistory(20_000);
const gradingMs = medianCpuMs(() => {
  const { verdict } = checkLinearizability(versionedKv, largeHistory);
  if (verdict !== 'ok') throw new Error(verdict);
}, 5);
console.log(`20,000 operations    ${gradingMs.toFixed(0)} ms`);
