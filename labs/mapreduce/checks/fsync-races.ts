/**
 * Crashes the coordinator while a record is on its way to the disk. That does harm only if a worker
 * has acted on the record already, so each case lets requests arrive during the fsync.
 */

import type { NodeId } from 'faultlab';
import { COORDINATOR } from '../contract.ts';
import { CoordinatorCrashes } from './coordinator-crashes.ts';
import { jobClient } from './job-client.ts';
import { SLOW_FSYNC_MS } from './limits.ts';
import { inputSizes } from './submitted-jobs.ts';
import { runUntilStep } from './task-steps.ts';
import type { MapReduceCluster } from './types.ts';
import { isWorker } from './workers.ts';

const DOWN_MS = 50;
/** Messages are delayed by up to this long so that they arrive together. */
const BATCH_MS = 200;

/** A task of a new job ends, and the coordinator crashes before that job can be durable. */
function crashAsJobBegins(cluster: MapReduceCluster): void {
  const [jobs, crashes] = [jobClient(cluster), new CoordinatorCrashes(cluster)];
  cluster.setCrashMode(COORDINATOR, 'keep');
  for (const maps of [1, 2, 3]) {
    cluster.run(BATCH_MS);
    const arrivalMs = cluster.nowMs + BATCH_MS;
    cluster.filter(({ from, to }) =>
      to === COORDINATOR && isWorker(from) ? arrivalMs - cluster.nowMs : undefined,
    );
    cluster.note(`messages to ${COORDINATOR} are late, and arrive just after the next job`);
    cluster.run(BATCH_MS - 1);
    cluster.filter(undefined);
    jobs.submit({ words: inputSizes(maps, 1), reduces: 1 });
    runUntilStep(cluster, 'map ends');
    cluster.run(cluster.rng.int(4, 8));
    crashes.crash(DOWN_MS);
    jobs.expectDone();
  }
}

/**
 * Two attempts at a reduce task report together, and the coordinator crashes before its choice can
 * be durable.
 */
function crashDuringCommitDecision(cluster: MapReduceCluster): void {
  const jobs = jobClient(cluster);
  cluster.setCrashMode(COORDINATOR, 'lose');
  jobs.submit({ words: inputSizes(2), reduces: 1 });
  const first = runUntilStep(cluster, 'reduce ends') ?? cluster.ids.w1;
  cluster.filter(({ from, to }) => (from === first && to === COORDINATOR ? 'drop' : undefined));
  cluster.note(`messages from ${first} to ${COORDINATOR} are lost`);
  const second = runUntilStep(cluster, 'reduce ends');
  if (second !== undefined) runUntilBothReport(cluster, first, second);
  cluster.filter(undefined);
  cluster.note('messages are no longer lost or late');
  new CoordinatorCrashes(cluster).crash(DOWN_MS);
  jobs.expectDone();
}

/**
 * Delivers the latest messages from `first` just before those from `second`, and returns right
 * after that. Earlier messages from `first` are dropped. Earlier messages from `second` are delayed
 * until after the coordinator's next boot.
 */
function runUntilBothReport(cluster: MapReduceCluster, first: NodeId, second: NodeId): void {
  const arrivalMs = cluster.nowMs + cluster.rng.int(2 * BATCH_MS, 6 * BATCH_MS);
  const endMs = arrivalMs + SLOW_FSYNC_MS / 3;
  cluster.filter(({ from, to }) => {
    const delayMs = arrivalMs - cluster.nowMs;
    if (to !== COORDINATOR || (from !== first && from !== second) || delayMs <= 0) return undefined;
    if (delayMs <= BATCH_MS) return from === first ? delayMs : delayMs + 1;
    return from === first ? 'drop' : endMs + DOWN_MS + 1 - cluster.nowMs;
  });
  cluster.note(`messages from ${first} and ${second} to ${COORDINATOR} are late or lost`);
  cluster.run(endMs - cluster.nowMs);
}

/** The coordinator's fsyncs must take `SLOW_FSYNC_MS`. */
export const FSYNC_RACES = [crashAsJobBegins, crashDuringCommitDecision];
