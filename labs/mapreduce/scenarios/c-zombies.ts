/** Part C: workers that continue after a long pause, and workers that are slow. */

import { definePlan, type NodeId, type Scenario } from 'faultlab';
import { pickBySeed, seedsFor } from '../../kit/cases.ts';
import { formatSeconds } from '../../kit/format.ts';
import { attemptsOf, hasEnded, type TaskAttempt } from '../checks/attempts.ts';
import { expectFewAttempts } from '../checks/costs.ts';
import { faultFreeDeadline, STRAGGLER_DEADLINE } from '../checks/deadlines.ts';
import { actions, randomPlan } from '../checks/faults.ts';
import { ganttChart } from '../checks/gantt-chart.ts';
import { jobClient } from '../checks/job-client.ts';
import { MESSAGE_DELAY_MS_MAX, RECOVERY_MS, SLOWDOWN_FACTOR } from '../checks/limits.ts';
import { expectTwoJobsDone, runNextJob } from '../checks/next-job.ts';
import { RANDOM_SEEDS, SCRIPTED_SEEDS } from '../checks/seeds.ts';
import { inputSizes } from '../checks/submitted-jobs.ts';
import type { MapReduceCluster, MapReduceContract, MapReduceMessage } from '../checks/types.ts';
import { isWorker, withWorkers, workersOf } from '../checks/workers.ts';
import { COORDINATOR } from '../contract.ts';

/** When a worker becomes slow: before the job, or when the `nth` attempt of a phase begins. */
const STRAGGLERS = [
  'from the start',
  { phase: 'reduce', nth: 1 },
  { phase: 'reduce', nth: 4 },
  { phase: 'map', nth: 12 },
] as const;

/**
 * The points in a reduce task at which a pause does the most harm. Each returns the worker to
 * pause.
 */
const PAUSE_POINTS: readonly ((
  message: MapReduceMessage,
  writers: ReadonlySet<NodeId>,
) => NodeId | undefined)[] = [
  // The worker has written only part of its output.
  ({ kind, method, from }) => (kind === 'request' && method === 'write' ? from : undefined),
  // The worker's write is done, but it has not reported to the coordinator.
  ({ kind, method, to }, writers) =>
    kind === 'reply' && method === 'write' && writers.has(to) ? to : undefined,
  // The worker has just sent its report to the coordinator.
  ({ from, to }, writers) => (to === COORDINATOR && writers.has(from) ? from : undefined),
  // The coordinator has just replied to that report.
  ({ from, to }, writers) => (from === COORDINATOR && writers.has(to) ? to : undefined),
];

/** There is one more point: the function has ended, and none of its output has left the worker. */
const PAUSE_POINT_COUNT = PAUSE_POINTS.length + 1;

/**
 * Pauses a worker at the point that the seed selects. Returns a getter for that worker.
 */
function pauseAtPoint(cluster: MapReduceCluster): () => NodeId | undefined {
  const workerToPause = PAUSE_POINTS[cluster.seed % PAUSE_POINT_COUNT];
  const writers = new Set<NodeId>();
  let pausedWorker: NodeId | undefined;
  const pause = (worker: NodeId | undefined) => {
    if (pausedWorker !== undefined || worker === undefined || !isWorker(worker)) return;
    pausedWorker = worker;
    cluster.after(0, () => cluster.pause(worker));
  };
  cluster.onSend((message) => {
    pause(workerToPause?.(message, writers));
    if (message.kind === 'request' && message.method === 'write') writers.add(message.from);
  });
  cluster.onEmit((node, name, value) => {
    if (!workerToPause && name === 'ends' && value.phase === 'reduce') pause(node);
  });
  return () => pausedWorker;
}

/**
 * Matches what a worker sends to the coordinator during a reduce task and right after it. Later
 * requests for work are excluded, because a delayed one would claim a task that nobody then runs.
 */
function reduceReportFilter(cluster: MapReduceCluster): (message: MapReduceMessage) => boolean {
  const sendCountsAfterEnd = new Map<TaskAttempt, number>();
  return ({ from, to }) => {
    const attempt = attemptsOf(cluster).findLast(({ worker }) => worker === from);
    if (to !== COORDINATOR || attempt?.phase !== 'reduce') return false;
    if (!hasEnded(attempt)) return true;
    const sentCount = sendCountsAfterEnd.get(attempt) ?? 0;
    sendCountsAfterEnd.set(attempt, sentCount + 1);
    return sentCount < 2;
  };
}

/** Any budget for backup attempts must be reset between jobs. */
function runMoreJobsWithStraggler(cluster: MapReduceCluster): void {
  const jobs = jobClient(cluster);
  for (let i = 0; i < 3; i++) {
    // Let the straggler finish its task, so that it takes a task of the next job.
    cluster.run(10_000);
    jobs.submit({ words: inputSizes(12), reduces: 4 });
    jobs.expectDone(
      STRAGGLER_DEADLINE,
      'an earlier job was in time: what is left of its backup attempts, and of its times?',
    );
  }
}

/** Map tasks take 2 to 2.8 s. A shorter lease that is not renewed doubles the work. */
function runManyLongTasks(cluster: MapReduceCluster): void {
  const jobs = jobClient(cluster);
  const words = Array.from({ length: 18 }, () => cluster.rng.int(500, 700));
  jobs.expectDone(
    faultFreeDeadline(jobs.submit({ app: 'index', words, reduces: 3 }), workersOf(cluster).length),
    'which tasks run twice while others have not begun, and what renews their leases?',
  );
}

export const zombies: readonly Scenario<MapReduceContract>[] = [
  {
    id: 'C1',
    title: 'a paused worker whose task was done by others changes nothing when it continues',
    points: 5,
    nodes: withWorkers(3),
    seeds: { test: 2 * PAUSE_POINT_COUNT, grade: 6 * PAUSE_POINT_COUNT },
    hint: 'the worker may be paused between any two lines of your code: which of the lines after it can do harm?',
    run(cluster) {
      const jobs = jobClient(cluster);
      const pausedWorker = pauseAtPoint(cluster);
      jobs.submit({ words: inputSizes(6), reduces: 4 });
      jobs.expectDone();
      const resumeAll = () => {
        for (const worker of workersOf(cluster)) cluster.resume(worker);
      };
      cluster.note(
        `the outputs are taken away${pausedWorker() ? `; ${pausedWorker()} is still paused` : ''}`,
      );
      // Depending on the seed, the worker resumes before the next job begins or during it.
      if (Math.floor((cluster.seed - 1) / PAUSE_POINT_COUNT) % 2 === 0) {
        resumeAll();
        cluster.run(1500);
      }
      runNextJob(cluster, resumeAll);
    },
  },
  {
    id: 'C2',
    title: `a worker that is ${SLOWDOWN_FACTOR} times slower does not delay the job`,
    points: 5,
    nodes: withWorkers(4),
    seeds: seedsFor(STRAGGLERS, 2),
    hint: 'what could the workers do that have no task? (MapReduce, §3.6)',
    run(cluster) {
      const straggler = pickBySeed(cluster, STRAGGLERS);
      const slowDown = (worker: NodeId) => cluster.cpu(worker, { speed: 1 / SLOWDOWN_FACTOR });
      const jobs = jobClient(cluster);
      // On every other pass through the cases, first run a job with much longer tasks.
      if (Math.floor((cluster.seed - 1) / STRAGGLERS.length) % 2 === 1) {
        jobs.expectDone(
          faultFreeDeadline(jobs.submit({ words: inputSizes(4, 500), reduces: 1 }), 1),
        );
        cluster.run(3000);
      }
      if (straggler === 'from the start') slowDown(cluster.rng.pick(workersOf(cluster)));
      cluster.run(200);
      const submission = jobs.submit({ words: inputSizes(12), reduces: 4 });
      if (straggler !== 'from the start') {
        let startedCount = 0;
        cluster.onEmit((worker, name, value) => {
          if (
            name === 'begins' &&
            value.phase === straggler.phase &&
            ++startedCount === straggler.nth
          )
            slowDown(worker);
        });
        cluster.runUntil(() => startedCount >= straggler.nth, RECOVERY_MS);
      }
      jobs.expectDone(STRAGGLER_DEADLINE);
      const { submittedMs, doneMs = 0 } = submission;
      cluster.reportMetric(`done after ${formatSeconds(doneMs - submittedMs)}`);
      for (const line of ganttChart(cluster, submittedMs)) cluster.reportMetric(line);
      if (straggler === 'from the start')
        cluster.runCase('later jobs have a straggler too', () => runMoreJobsWithStraggler(cluster));
    },
  },
  {
    id: 'C3',
    title: 'a task that takes much longer than the others is completed',
    points: 4,
    nodes: withWorkers(3),
    seeds: SCRIPTED_SEEDS,
    hint: 'how does the coordinator tell a worker that is busy from one that is gone?',
    run(cluster) {
      if (cluster.seed % 3 === 0) return runManyLongTasks(cluster);
      const jobs = jobClient(cluster);
      // One map task takes 8 s, or all tasks take over 10 s: longer than any worker may be silent.
      const spec =
        cluster.seed % 2 === 1
          ? { words: [2000, ...inputSizes(4)], reduces: 2 }
          : { words: inputSizes(3, 3500), reduces: 1 };
      jobs.expectDone(faultFreeDeadline(jobs.submit(spec), 1));
    },
  },
  {
    id: 'C4',
    title: 'on a calm cluster hardly any task runs twice',
    points: 4,
    nodes: withWorkers(4),
    seeds: SCRIPTED_SEEDS,
    hint: 'which tasks are worth a second worker, and when?',
    run(cluster) {
      const jobs = jobClient(cluster);
      // The later jobs expose timers and timestamps left over from the boot or an earlier job.
      for (const pauseMs of [0, 0, 5000]) {
        cluster.run(pauseMs);
        const words = Array.from({ length: 24 }, () => cluster.rng.int(35, 65));
        words[cluster.rng.int(0, 23)] = 150;
        const submission = jobs.submit({ words, reduces: 8 });
        jobs.expectDone(faultFreeDeadline(submission, 3));
        expectFewAttempts(cluster, submission);
      }
    },
  },
  {
    id: 'C5',
    title: 'late messages change nothing about a task or a job that is done',
    points: 3,
    nodes: withWorkers(3),
    seeds: SCRIPTED_SEEDS,
    hint: 'a message arrives after five seconds: which job, task and attempt is it about?',
    run(cluster) {
      const jobs = jobClient(cluster);
      const isReduceReport = reduceReportFilter(cluster);
      let renameCount = 0;
      const isThird = () => renameCount++ % 3 === 0;
      for (let round = 0; round < 2; round++) {
        // Each job needs the faults anew, because a job that misses its deadline ends them.
        cluster.endMessageFaults();
        cluster.delay(
          { request: 'rename', where: isThird, label: 'one in three renames' },
          MESSAGE_DELAY_MS_MAX,
        );
        cluster.delay(
          { where: isReduceReport, label: 'reports of reduce tasks' },
          () => cluster.rng.int(300, MESSAGE_DELAY_MS_MAX),
          { chance: 0.4 },
        );
        jobs.submit({ words: inputSizes(12), reduces: 2 });
        jobs.expectDoneDespiteFaults();
        cluster.run(cluster.rng.pick([100, MESSAGE_DELAY_MS_MAX]));
      }
      // Give late outputs time to appear; `atomicOutputs` catches them.
      cluster.run(MESSAGE_DELAY_MS_MAX);
    },
  },
  {
    id: 'C6',
    title:
      'through pauses, slow workers, crashes and cuts, the outputs are right, and none appears late',
    points: 2,
    nodes: withWorkers(5),
    seeds: RANDOM_SEEDS,
    hint: 'which worker acts on something that is no longer true?',
    ...definePlan(
      actions,
      randomPlan(['pauseWorker', 'slowWorker', 'crashWorker', 'wipeDisk', 'cutWorker']),
    ),
    run: expectTwoJobsDone,
  },
];
