/** Part D: the coordinator crashes, and comes back with its disk. */

import { definePlan, type Scenario } from 'faultlab';
import { pickBySeed, seedsFor } from '../../kit/cases.ts';
import { restartAll } from '../../kit/faults.ts';
import { endedTasks } from '../checks/attempts.ts';
import { CoordinatorCrashes } from '../checks/coordinator-crashes.ts';
import { runCrashLoop } from '../checks/crash-loop.ts';
import { actions, randomPlan, setSweepCrashMode } from '../checks/faults.ts';
import { FSYNC_RACES } from '../checks/fsync-races.ts';
import { jobClient } from '../checks/job-client.ts';
import { type LateRenameCase, runWithLateRenames } from '../checks/late-renames.ts';
import {
  DURABLE_AFTER_MS,
  LONGEST_FAULT_MS,
  RECOVERY_MS,
  SLOW_FSYNC_MS,
} from '../checks/limits.ts';
import { expectTwoJobsDone } from '../checks/next-job.ts';
import { RANDOM_SEEDS, SWARM_SEEDS } from '../checks/seeds.ts';
import { inputSizes } from '../checks/submitted-jobs.ts';
import { runUntilStep } from '../checks/task-steps.ts';
import type { MapReduceCluster, MapReduceContract } from '../checks/types.ts';
import { withWorkers, workersOf } from '../checks/workers.ts';
import { runZombieRace, ZOMBIE_RACES } from '../checks/zombie-races.ts';
import { COORDINATOR } from '../contract.ts';
import { swarmOf } from './h-swarm.ts';

type CrashCase = (cluster: MapReduceCluster, crashes: CoordinatorCrashes) => void;

function runJobPartway(cluster: MapReduceCluster, maps = 15): void {
  jobClient(cluster).submit({ words: inputSizes(maps), reduces: 5 });
  cluster.run(cluster.rng.int(800, 1500));
}

/** Each case begins a job, and crashes the coordinator when some of its tasks are long done. */
const CRASHES_IN_A_JOB: readonly CrashCase[] = [
  function singleCrash(cluster, crashes) {
    runJobPartway(cluster);
    crashes.crash(cluster.rng.int(50, 1000));
  },
  function crashInReducePhase(cluster, crashes) {
    const { job } = jobClient(cluster).submit({ words: inputSizes(30, 150), reduces: 15 });
    cluster.runUntil(() => endedTasks(cluster, job.id, 'reduce').size >= 10, 2 * RECOVERY_MS);
    crashes.crash(cluster.rng.int(50, 1000));
  },
  function longOutage(cluster, crashes) {
    runJobPartway(cluster);
    crashes.crash(LONGEST_FAULT_MS);
  },
  function crashInSecondJob(cluster, crashes) {
    jobClient(cluster).submit({ words: inputSizes(18, 10), reduces: 7 });
    jobClient(cluster).expectDone();
    runJobPartway(cluster);
    crashes.crash(cluster.rng.int(50, 1000));
  },
  function withTornRecords(cluster, crashes) {
    runJobPartway(cluster, 60);
    for (let i = 0; i < 3; i++) {
      crashes.crashInWrite(50);
      cluster.run(1000);
    }
    // Those torn records may have been followed only by stale reports. So also tear a new job's
    // first record, as recovery needs the records after it.
    jobClient(cluster).expectDone();
    cluster.run(100);
    jobClient(cluster).submit({ words: inputSizes(12, 150), reduces: 2 });
    crashes.crashInWrite(50);
    cluster.run(1400);
    crashes.crash(50);
  },
  function withRepeatedReports(cluster, crashes) {
    jobClient(cluster).submit({ words: inputSizes(4), reduces: 3 });
    runUntilStep(cluster, 'reduce ends');
    cluster.drop({ from: COORDINATOR }, { forMs: 100 });
    cluster.run(100);
    crashes.crashAndDelayMessages(700);
  },
  function duringRecovery(cluster, crashes) {
    runJobPartway(cluster);
    crashes.crash(50);
    for (let i = 0; i < 3; i++) crashes.crashInWrite(50);
    crashes.crash(50);
  },
  function withMessagesAtBoot(cluster, crashes) {
    runJobPartway(cluster);
    crashes.crashAndDelayMessages(700);
  },
  // Two tasks end close together, and no later report flushes the second to disk.
  function duringLastMap(cluster, crashes) {
    const { job } = jobClient(cluster).submit({ words: [1000, 50, 50], reduces: 2 });
    cluster.runUntil(() => endedTasks(cluster, job.id, 'map').size >= 2, RECOVERY_MS);
    cluster.run(DURABLE_AFTER_MS + 10);
    crashes.crash(50);
  },
  // A map task is done twice, and only its second output is left for the last reduce tasks.
  function afterLostDisk(cluster, crashes) {
    const { job } = jobClient(cluster).submit({ words: inputSizes(30, 150), reduces: 15 });
    const worker = runUntilStep(cluster, 'map ends') ?? cluster.ids.w1;
    cluster.run(100);
    cluster.wipe(worker);
    cluster.restart(worker);
    if (cluster.runUntil(() => endedTasks(cluster, job.id, 'reduce').size >= 10, 2 * RECOVERY_MS))
      crashes.crash(50);
  },
];

/** Crashes the coordinator. With `all`, the workers crash too, so that no report is resent. */
const powerFailureOf =
  (scope: 'coordinator' | 'all', afterMs: number) => (cluster: MapReduceCluster) => {
    cluster.run(afterMs);
    cluster.crash(COORDINATOR);
    if (scope === 'all') for (const worker of workersOf(cluster)) cluster.crash(worker);
    cluster.run(100);
    restartAll(cluster);
  };

const LATE_RENAMES: readonly LateRenameCase[] = [
  ...(['all', 'coordinator'] as const).flatMap((scope) =>
    [0, 100].flatMap((afterMs) =>
      [50, 250].map((words) => ({
        words,
        lateForMs: 4500,
        onFirstRename: powerFailureOf(scope, afterMs),
      })),
    ),
  ),
  // The report arrives when the coordinator has read its disk, and is still recording its boot.
  {
    lateForMs: 4500,
    onReduce: (cluster) =>
      new CoordinatorCrashes(cluster).crashAndDelayMessages(700, {
        afterBootMs: SLOW_FSYNC_MS / 3,
      }),
    onFirstRename: powerFailureOf('all', 0),
  },
];

/** How long after the end of a job the coordinator crashes, and whether the next job waits. */
const CRASHES_BETWEEN_JOBS = [0, DURABLE_AFTER_MS + 100].flatMap((afterMs) =>
  [4000, 0].map((idleMs) => ({ afterMs, idleMs })),
);

const RACES_IN_ONE_JOB = ZOMBIE_RACES.filter(({ resumesInNextJob }) => !resumesInNextJob);

/** A crash loses all that is not durable, and a slow disk leaves more time for that. */
function slowDownCoordinatorDisk(cluster: MapReduceCluster): void {
  cluster.setCrashMode(COORDINATOR, 'lose');
  cluster.disk(COORDINATOR, { fsyncMs: SLOW_FSYNC_MS });
}

export const restarts: readonly Scenario<MapReduceContract>[] = [
  {
    id: 'D1',
    title: 'after a crash of the coordinator the job continues, and no finished task runs again',
    points: 4,
    nodes: withWorkers(3),
    seeds: seedsFor(CRASHES_IN_A_JOB, 3),
    hint: 'what must the coordinator remember, and since when is it on its disk?',
    run(cluster) {
      const crashes = new CoordinatorCrashes(cluster);
      if (cluster.rng.chance(0.5)) cluster.setCrashMode(COORDINATOR, 'lose');
      pickBySeed(cluster, CRASHES_IN_A_JOB)(cluster, crashes);
      jobClient(cluster).expectDone();
      crashes.expectNoReruns();
    },
  },
  {
    id: 'D2',
    title: 'a crash of the coordinator does no harm, at whichever message or disk operation',
    points: 3,
    nodes: withWorkers(2),
    seeds: { test: 3, grade: 6 },
    sweep: ['fsync', 'write', 'send'],
    sweepNodeKinds: ['m'],
    hint: 'between which two steps of the coordinator did the crash fall, and what does its disk say?',
    run(cluster) {
      setSweepCrashMode(cluster, [COORDINATOR]);
      const jobs = jobClient(cluster);
      const hasCrashed = () => !cluster.isUp(COORDINATOR);
      // The second job replaces the records of the first, and has more tasks.
      for (const tasks of [1, 2]) {
        jobs.submit({ words: inputSizes(tasks, 30), reduces: tasks, vocabulary: 60 });
        cluster.runUntil(() => hasCrashed() || jobs.current === undefined, RECOVERY_MS);
        if (hasCrashed()) cluster.run(100);
        cluster.restart(COORDINATOR);
        jobs.expectDone();
      }
    },
  },
  {
    id: 'D3',
    title: 'workers that still follow orders from before a crash of the coordinator do no harm',
    points: 2,
    nodes: withWorkers(3),
    seeds: { test: 8, grade: 24 },
    hint: 'how does the coordinator tell an attempt of its earlier life from one of this life?',
    run(cluster) {
      const jobs = jobClient(cluster);
      jobs.submit({ words: inputSizes(16, 25), reduces: 4 });
      cluster.run(cluster.rng.int(120, 350));
      cluster.crash(COORDINATOR);
      cluster.run(cluster.rng.int(5, 60));
      cluster.restart(COORDINATOR);
      const pausedWorker = cluster.rng.pick(workersOf(cluster));
      cluster.pause(pausedWorker);
      cluster.run(cluster.rng.int(20, 400));
      cluster.resume(pausedWorker);
      jobs.expectDone();
      cluster.run(1000);
    },
  },
  {
    id: 'D4',
    title: 'through all these faults the outputs are right, and none appears late',
    points: 2,
    nodes: withWorkers(4),
    seeds: RANDOM_SEEDS,
    hint: 'which node still knows something from before the last crash, and is it still true?',
    ...definePlan(
      actions,
      randomPlan([
        'crashCoordinator',
        'crashCoordinator',
        'pauseWorker',
        'crashWorker',
        'wipeDisk',
        'cutWorker',
      ]),
    ),
    run: expectTwoJobsDone,
  },
  {
    id: 'D5',
    title: 'a rename that outlives a crash of the coordinator does no harm',
    points: 2,
    nodes: withWorkers(3),
    seeds: seedsFor(LATE_RENAMES, 2),
    hint: 'a rename is on its way: what does the disk of the coordinator say about it?',
    run(cluster) {
      slowDownCoordinatorDisk(cluster);
      runWithLateRenames(cluster, pickBySeed(cluster, LATE_RENAMES));
    },
  },
  {
    id: 'D6',
    title: 'a job that is done stays done after a crash of the coordinator',
    points: 1,
    nodes: withWorkers(3),
    seeds: seedsFor(CRASHES_BETWEEN_JOBS, 2),
    hint: 'the disk names a job whose outputs are gone: what does the coordinator conclude?',
    run(cluster) {
      const { afterMs, idleMs } = pickBySeed(cluster, CRASHES_BETWEEN_JOBS);
      const [jobs, crashes] = [jobClient(cluster), new CoordinatorCrashes(cluster)];
      slowDownCoordinatorDisk(cluster);
      for (const tasks of [3, 2, 4]) {
        jobs.submit({ words: inputSizes(tasks), reduces: tasks });
        jobs.expectDone();
        cluster.run(afterMs);
        crashes.crash(50);
        if (idleMs > 0) cluster.run(idleMs);
      }
      crashes.expectNoReruns();
    },
  },
  {
    id: 'D7',
    title: 'a worker that is paused across a crash of the coordinator changes nothing',
    points: 2,
    nodes: withWorkers(3),
    seeds: seedsFor(RACES_IN_ONE_JOB),
    hint: 'can an attempt of this life have the name, or the files, of the paused one?',
    run(cluster) {
      const crash = () => new CoordinatorCrashes(cluster).crash(cluster.rng.int(5, 60));
      runZombieRace(cluster, pickBySeed(cluster, RACES_IN_ONE_JOB), crash);
    },
  },
  {
    id: 'D8',
    title: 'jobs survive any mix of all faults of the contract',
    points: 2,
    seeds: SWARM_SEEDS,
    hint: 'what had the coordinator done that its disk did not say?',
    ...swarmOf('D'),
  },
  {
    id: 'D9',
    title: 'a coordinator that crashes again before its first fsync does no harm',
    points: 1,
    nodes: withWorkers(3),
    seeds: { test: 20, grade: 60 },
    hint: 'what does the coordinator hand out after a boot, before its disk has recorded that boot?',
    run(cluster) {
      slowDownCoordinatorDisk(cluster);
      runCrashLoop(cluster);
    },
  },
  {
    id: 'D10',
    title: 'a crash of the coordinator does no harm while workers call during its fsync',
    points: 1,
    nodes: withWorkers(3),
    seeds: seedsFor(FSYNC_RACES, 4),
    hint: 'what did a worker hear from the coordinator that the crash then erased?',
    run(cluster) {
      slowDownCoordinatorDisk(cluster);
      pickBySeed(cluster, FSYNC_RACES)(cluster);
    },
  },
];
