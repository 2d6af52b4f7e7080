/** Part D: the coordinator crashes, and comes back with its disk. */

import { planned, type Scenario } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import { attemptsOf, formatTask, hasEnded } from '../checks/attempts.ts';
import { actions, randomPlan, setSweepCrashMode, workersOf } from '../checks/faults.ts';
import {
  defaultInputs,
  jobClient,
  RECOVERY_LIMIT_TEXT,
  RECOVERY_MS,
} from '../checks/job-client.ts';
import { RANDOM, SCRIPTED } from '../checks/seeds.ts';
import { expectTwoJobsDone } from '../checks/steps.ts';
import type { MapReduceContract } from '../checks/types.ts';
import { COORDINATOR } from '../contract.ts';
import { ganttChart } from '../feedback/gantt-chart.ts';

/** A task that finished this long before the coordinator crashed must not run again. */
const DURABLE_AFTER_MS = 500;

export const restarts: readonly Scenario<MapReduceContract>[] = [
  {
    id: 'D1',
    title: 'after a crash of the coordinator the job continues, and no finished task runs again',
    points: 7,
    nodes: { m: 1, f: 1, w: 3 },
    seeds: SCRIPTED,
    lookAt: 'what must the coordinator remember, and since when is it on its disk?',
    run(cluster) {
      const jobs = jobClient(cluster);
      const { job, submittedMs } = jobs.submit({ words: defaultInputs(15), reduces: 5 });
      cluster.run(cluster.draw.int(800, 1500));
      const crashedMs = cluster.nowMs;
      const finished = attemptsOf(cluster).filter(
        (run) => hasEnded(run) && (run.toMs ?? 0) < crashedMs - DURABLE_AFTER_MS,
      );
      cluster.crash(COORDINATOR);
      cluster.run(cluster.draw.int(50, 1000));
      cluster.restart(COORDINATOR);
      jobs.expectDone(RECOVERY_MS, RECOVERY_LIMIT_TEXT);
      const repeated = attemptsOf(cluster).find(
        (run) =>
          run.job === job.id &&
          run.fromMs > crashedMs &&
          finished.some((done) => formatTask(done) === formatTask(run)),
      );
      cluster.expect(repeated === undefined, {
        kind: 'contract',
        ruleId: 'run-again',
        rule: 'What was finished half a second before the coordinator crashed is not run again (handout, The contract)',
        evidence: `${repeated && formatTask(repeated)} had been run to the end before ${COORDINATOR} crashed at ${formatSeconds(crashedMs)}, and began again on ${repeated?.worker} at ${formatSeconds(repeated?.fromMs ?? 0)}`,
        picture: ganttChart(cluster, submittedMs),
      });
    },
  },
  {
    id: 'D2',
    title: 'a crash of the coordinator does no harm, at whichever message or disk operation',
    points: 5,
    nodes: { m: 1, f: 1, w: 2 },
    seeds: { test: 1, grade: 5 },
    sweep: ['fsync', 'write', 'send'],
    sweepOf: ['m'],
    lookAt:
      'between which two steps of the coordinator did the crash fall, and what does its disk say?',
    run(cluster) {
      setSweepCrashMode(cluster, [COORDINATOR]);
      const jobs = jobClient(cluster);
      const submission = jobs.submit({ words: [30, 30], reduces: 2, vocabulary: 60 });
      const hasCrashed = () => !cluster.isUp(COORDINATOR);
      cluster.runUntil(() => hasCrashed() || submission.doneMs !== undefined, RECOVERY_MS);
      if (hasCrashed()) cluster.run(100);
      cluster.restart(COORDINATOR);
      jobs.expectDone(RECOVERY_MS, RECOVERY_LIMIT_TEXT);
    },
  },
  {
    id: 'D3',
    title: 'workers that still follow orders from before a crash of the coordinator do no harm',
    points: 4,
    nodes: { m: 1, f: 1, w: 3 },
    seeds: { test: 4, grade: 24 },
    lookAt: 'how does the coordinator tell an attempt of its earlier life from one of this life?',
    run(cluster) {
      const jobs = jobClient(cluster);
      jobs.submit({ words: Array.from({ length: 16 }, () => 25), reduces: 4 });
      cluster.run(cluster.draw.int(120, 350));
      cluster.crash(COORDINATOR);
      cluster.run(cluster.draw.int(5, 60));
      cluster.restart(COORDINATOR);
      const slow = cluster.draw.pick(workersOf(cluster));
      cluster.pause(slow);
      cluster.run(cluster.draw.int(20, 400));
      cluster.resume(slow);
      jobs.expectDone(RECOVERY_MS, RECOVERY_LIMIT_TEXT);
      cluster.run(1000);
    },
  },
  {
    id: 'D4',
    title: 'through all these faults the outputs are right, and none appears late',
    points: 4,
    nodes: { m: 1, f: 1, w: 4 },
    seeds: RANDOM,
    lookAt: 'which node still knows something from before the last crash, and is it still true?',
    ...planned(
      actions,
      randomPlan([
        'crashCoordinator',
        'crashCoordinator',
        'pauseWorker',
        'crashWorker',
        'loseDisk',
        'cutWorker',
      ]),
    ),
    run: expectTwoJobsDone,
  },
];
