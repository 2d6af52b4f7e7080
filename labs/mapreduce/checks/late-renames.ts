/**
 * Lets a rename arrive after its job is done. That does harm only if another temporary file (a
 * draft) became the output meanwhile, so each case tempts a solution to commit a different draft.
 */

import type { MessageSelector } from 'faultlab';
import { cutBetween } from '../../kit/faults.ts';
import { without } from '../../kit/nodes.ts';
import { COORDINATOR } from '../contract.ts';
import { jobClient } from './job-client.ts';
import { MESSAGE_DELAY_MS_MAX } from './limits.ts';
import { inputSizes } from './submitted-jobs.ts';
import { runUntilStep, type TaskStep } from './task-steps.ts';
import type { MapReduceCluster, MapReduceContract } from './types.ts';

/** A worker that is cut off for this long is assumed to have abandoned its attempt. */
const ABANDON_ATTEMPT_MS = 3000;

export interface LateRenameCase {
  /**
   * The words of each of the four inputs. From 250 on, the reduce task gets a backup attempt.
   * @default 50
   */
  readonly words?: number;
  /** How long renames are dropped, starting with the first one. @default 0 */
  readonly lostForMs?: number;
  /** For how long renames are late after that. */
  readonly lateForMs: number;
  /** Affects the renames of all drafts, not only the first draft. */
  readonly affectsAllFiles?: boolean;
  /** A worker is paused at this step until the first rename is sent. Then its attempt fails. */
  readonly failsAt?: TaskStep;
  /** Called when the reduce task has begun. */
  readonly onReduce?: (cluster: MapReduceCluster) => void;
  /** Called when the first rename request has been sent. */
  readonly onFirstRename?: (cluster: MapReduceCluster) => void;
}

export function runWithLateRenames(cluster: MapReduceCluster, renames: LateRenameCase): void {
  const {
    words,
    lostForMs = 0,
    lateForMs,
    affectsAllFiles = false,
    failsAt,
    onReduce,
    onFirstRename,
  } = renames;
  const jobs = jobClient(cluster);
  let firstRename: { readonly tempFile: string; readonly atMs: number } | undefined;
  let lastArrivalMs = 0;
  const renamesWithin = (forMs: number): MessageSelector<MapReduceContract> => ({
    request: 'rename',
    label: affectsAllFiles ? 'renames' : 'renames of the first draft',
    where({ args }) {
      firstRename ??= { tempFile: args.from, atMs: cluster.nowMs };
      const isAffected = affectsAllFiles || args.from === firstRename.tempFile;
      return isAffected && cluster.nowMs - firstRename.atMs < forMs;
    },
  });
  cluster.drop(renamesWithin(lostForMs));
  cluster.delay(renamesWithin(lostForMs + lateForMs), () => {
    lastArrivalMs = cluster.nowMs + MESSAGE_DELAY_MS_MAX;
    return MESSAGE_DELAY_MS_MAX;
  });
  jobs.submit({ words: inputSizes(4, words), reduces: 1 });
  const zombie = failsAt && runUntilStep(cluster, failsAt);
  if (zombie !== undefined) cluster.pause(zombie);
  if (onReduce && runUntilStep(cluster, 'reduce begins')) onReduce(cluster);
  runUntilStep(cluster, 'rename');
  if (zombie !== undefined) {
    cutBetween(cluster, [zombie], without(cluster.nodes, zombie, COORDINATOR));
    cluster.resume(zombie);
    cluster.after(ABANDON_ATTEMPT_MS, () => cluster.heal());
  }
  onFirstRename?.(cluster);
  cluster.runUntil(() => jobs.current === undefined, lostForMs + lateForMs);
  cluster.endMessageFaults();
  jobs.expectDone();
  cluster.run(Math.max(0, lastArrivalMs - cluster.nowMs) + 100);
}

/** Delays one rename, but not its retries. Returns a getter for the ms until it arrives. */
function delayNextRename(cluster: MapReduceCluster): () => number {
  let arrivalMs = 0;
  const delayMs = () => {
    arrivalMs = cluster.nowMs + MESSAGE_DELAY_MS_MAX;
    return MESSAGE_DELAY_MS_MAX;
  };
  cluster.delay({ request: 'rename' }, delayMs, { times: 1 });
  return () => Math.max(0, arrivalMs - cluster.nowMs);
}

/**
 * Lets a copy of a rename arrive while the next job's draft is half written. That does harm if both
 * jobs give their drafts the same name.
 */
export function renameIntoNextJob(cluster: MapReduceCluster): void {
  const jobs = jobClient(cluster);
  const spec = { words: inputSizes(2), reduces: 1 };
  const untilArrivalMs = delayNextRename(cluster);
  jobs.submit(spec);
  jobs.expectDone();
  cluster.run(Math.max(0, untilArrivalMs() - 1200));
  const label = 'writes after the first piece of a file';
  cluster.drop({ request: 'write', where: ({ args }) => args.at > 0, label });
  jobs.submit(spec);
  cluster.run(untilArrivalMs() + 100);
  cluster.endMessageFaults();
  jobs.expectDone();
}

/**
 * Lets a copy of a rename arrive when its job is done, and a zombie has written its draft since.
 * That does harm if all attempts at a task give their drafts the same name.
 */
export function renameAfterZombie(cluster: MapReduceCluster): void {
  const jobs = jobClient(cluster);
  const untilArrivalMs = delayNextRename(cluster);
  jobs.submit({ words: inputSizes(2), reduces: 1 });
  const zombie = runUntilStep(cluster, 'reduce begins') ?? cluster.ids.w1;
  cluster.pause(zombie);
  jobs.expectDoneDespiteFaults();
  cluster.resume(zombie);
  cluster.run(untilArrivalMs() + 100);
}

/**
 * Like {@link renameAfterZombie}, with a writer that is still retrying when the job is done. This
 * also covers a solution whose coordinator writes the drafts, once for each copy of a report.
 */
export function renameAfterSecondWriter(cluster: MapReduceCluster): void {
  const jobs = jobClient(cluster);
  const lateRename = cluster.delay({ request: 'rename' }, MESSAGE_DELAY_MS_MAX, { times: 1 });
  const firstLoss = cluster.drop({ request: 'write' });
  cluster.drop({
    request: 'write',
    where: () => lateRename.count > 0,
    label: 'writes after the rename',
  });
  jobs.submit({ words: inputSizes(2), reduces: 1 });
  runUntilStep(cluster, 'reduce begins');
  cluster.run(ABANDON_ATTEMPT_MS);
  firstLoss.end();
  runUntilStep(cluster, 'rename');
  cluster.runUntil(() => jobs.current === undefined, ABANDON_ATTEMPT_MS);
  cluster.endMessageFaults();
  jobs.expectDone();
  cluster.run(MESSAGE_DELAY_MS_MAX);
}
