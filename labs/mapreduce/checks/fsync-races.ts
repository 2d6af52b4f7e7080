/**
 * Crashes the coordinator while a record is on its way to the disk. That does harm only if a worker
 * has acted on the record already, so each case lets requests arrive during the fsync.
 */

import type { NodeId } from 'faultlab';
import { restartAll } from '../../kit/faults.ts';
import { without } from '../../kit/nodes.ts';
import { COORDINATOR } from '../contract.ts';
import { CoordinatorCrashes } from './coordinator-crashes.ts';
import { extendDeadline, RECOVERY_DEADLINE } from './deadlines.ts';
import { jobClient } from './job-client.ts';
import { MESSAGE_DELAY_MS_MAX, SLOW_FSYNC_MS } from './limits.ts';
import { inputSizes } from './submitted-jobs.ts';
import { runUntilStep } from './task-steps.ts';
import type { MapReduceCluster } from './types.ts';
import { workersOf } from './workers.ts';

const DOWN_MS = 50;
/** Messages are delayed by up to this long so that they arrive together. */
const BATCH_MS = 200;
/** Time for a few fsyncs, after which a coordinator has answered a report. */
const ANSWER_WAIT_MS = 4 * SLOW_FSYNC_MS;

/** A task of a new job ends, and the coordinator crashes before that job can be durable. */
function crashAsJobBegins(cluster: MapReduceCluster): void {
  const [jobs, crashes] = [jobClient(cluster), new CoordinatorCrashes(cluster)];
  cluster.setCrashMode(COORDINATOR, 'keep');
  for (const maps of [1, 2, 3]) {
    cluster.run(BATCH_MS);
    // What the workers send meanwhile arrives just after the next job.
    cluster.hold({ from: workersOf(cluster), to: COORDINATOR }, { forMs: BATCH_MS });
    cluster.run(BATCH_MS - 1);
    jobs.submit({ words: inputSizes(maps, 1), reduces: 1 });
    runUntilStep(cluster, 'map ends');
    cluster.run(cluster.rng.int(4, 8));
    crashes.crash(DOWN_MS);
    jobs.expectDone();
  }
}

/**
 * Lost map tasks are still running again when their job ends. Their reports arrive while the next
 * job is on its way to the disk, and the coordinator crashes once they could be durable too.
 */
function crashAfterReportsOfLastJob(cluster: MapReduceCluster): void {
  const jobs = jobClient(cluster);
  const workers = workersOf(cluster);
  const { workMs } = jobs.submit({ words: inputSizes(2, 1200), reduces: 1 });
  const others = without(workers, runUntilStep(cluster, 'reduce begins') ?? cluster.ids.w1);
  for (const worker of others) cluster.wipe(worker);
  restartAll(cluster, others);
  jobs.expectDone(extendDeadline(RECOVERY_DEADLINE, workMs));
  const heldMs = MESSAGE_DELAY_MS_MAX - BATCH_MS;
  cluster.hold({ from: workers, to: COORDINATOR }, { forMs: heldMs });
  cluster.run(heldMs - 1);
  // A worker that hears of the next job may remove the pairs of the last one, and hide the harm.
  cluster.drop({ from: COORDINATOR, to: others }, { forMs: 5 * BATCH_MS });
  jobs.submit({ words: inputSizes(2), reduces: 1 });
  cluster.run(ANSWER_WAIT_MS);
  new CoordinatorCrashes(cluster).crash(DOWN_MS);
  jobs.expectDone();
}

/**
 * Two attempts at a reduce task report together, and the coordinator crashes before its choice can
 * be durable: in its first fsync, or just after it has answered the later one while it still writes.
 */
function crashDuringCommitDecision(cluster: MapReduceCluster, awaitsAnswer: boolean): void {
  const jobs = jobClient(cluster);
  cluster.setCrashMode(COORDINATOR, 'lose');
  jobs.submit({ words: inputSizes(2), reduces: 1 });
  const first = runUntilStep(cluster, 'reduce ends') ?? cluster.ids.w1;
  cluster.drop({ from: first, to: COORDINATOR });
  const second = runUntilStep(cluster, 'reduce ends');
  const waitMs = awaitsAnswer ? ANSWER_WAIT_MS : 0;
  if (second !== undefined) runUntilBothReport(cluster, first, second, waitMs);
  cluster.endMessageFaults();
  if (awaitsAnswer) runUntilEarlyAnswer(cluster, second);
  new CoordinatorCrashes(cluster).crash(DOWN_MS);
  jobs.expectDone();
}

/**
 * Delivers the latest messages from `first` just before those from `second`, and returns right
 * after that. Earlier messages from `first` are dropped. Earlier messages from `second` are delayed
 * until after the coordinator's next boot, if it crashes within `waitMs`.
 */
function runUntilBothReport(
  cluster: MapReduceCluster,
  first: NodeId,
  second: NodeId,
  waitMs: number,
): void {
  const earlyMs = cluster.rng.int(BATCH_MS, 5 * BATCH_MS);
  const arrivalMs = cluster.nowMs + earlyMs + BATCH_MS;
  const endMs = arrivalMs + SLOW_FSYNC_MS / 3;
  const deliverAt = (from: NodeId, atMs: number, forMs: number) =>
    cluster.delay({ from, to: COORDINATOR }, () => atMs - cluster.nowMs, { forMs });
  deliverAt(second, endMs + waitMs + DOWN_MS + 1, earlyMs);
  cluster.run(earlyMs);
  cluster.endMessageFaults();
  deliverAt(first, arrivalMs, BATCH_MS);
  deliverAt(second, arrivalMs + 1, BATCH_MS);
  cluster.run(endMs - cluster.nowMs);
}

/** Runs until the coordinator sends `worker` anything while its disk is busy, or long enough. */
function runUntilEarlyAnswer(cluster: MapReduceCluster, worker: NodeId | undefined): void {
  let sentMs: number | undefined;
  cluster.onSend(({ from, to }) => {
    if (from === COORDINATOR && to === worker) sentMs = cluster.nowMs;
  });
  const isEarly = () => sentMs === cluster.nowMs && cluster.diskBacklogMs(COORDINATOR) > 0;
  cluster.runUntil(isEarly, ANSWER_WAIT_MS);
}

/** The coordinator's fsyncs must take `SLOW_FSYNC_MS`. */
export const FSYNC_RACES = [
  crashAsJobBegins,
  (cluster: MapReduceCluster) => crashDuringCommitDecision(cluster, false),
  (cluster: MapReduceCluster) => crashDuringCommitDecision(cluster, true),
  crashAfterReportsOfLastJob,
];
