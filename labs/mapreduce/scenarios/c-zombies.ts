/** Part C: workers that continue after a long pause, and workers that are slow. */

import { type NodeId, planned, type Scenario } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import { attemptsOf, endedTasks, hasEnded, type TaskAttempt } from '../checks/attempts.ts';
import { actions, randomPlan, workersOf } from '../checks/faults.ts';
import {
  defaultInputs,
  FAULT_FREE_LIMIT_TEXT,
  faultFreeLimitMs,
  jobClient,
  RECOVERY_LIMIT_TEXT,
  RECOVERY_MS,
  type SubmittedJob,
} from '../checks/job-client.ts';
import { RANDOM, SCRIPTED } from '../checks/seeds.ts';
import { expectTwoJobsDone, runNextJob } from '../checks/steps.ts';
import type { MapReduceCluster, MapReduceContract, MapReduceMessage } from '../checks/types.ts';
import { COORDINATOR } from '../contract.ts';
import { ganttChart } from '../feedback/gantt-chart.ts';

const LATE_MS = 5000;
const SLOWDOWN = 40;
const SLOW_JOB_MS = 3000;
/** How many extra attempts a job may take without faults. */
const EXTRA_ATTEMPTS_MAX = 3;

/**
 * The points in a reduce task at which a pause does the most harm. Each returns the worker to
 * pause.
 */
const PAUSE_POINTS: readonly ((
  message: MapReduceMessage,
  hasWritten: ReadonlySet<NodeId>,
) => NodeId | undefined)[] = [
  // The worker has written only part of its output.
  ({ kind, method, from }) => (kind === 'request' && method === 'write' ? from : undefined),
  // The worker's write is done, but it has not reported to the coordinator.
  ({ kind, method, to }, hasWritten) =>
    kind === 'reply' && method === 'write' && hasWritten.has(to) ? to : undefined,
  // The worker has just sent its report to the coordinator.
  ({ from, to }, hasWritten) => (to === COORDINATOR && hasWritten.has(from) ? from : undefined),
  // The coordinator has just replied to that report.
  ({ from, to }, hasWritten) => (from === COORDINATOR && hasWritten.has(to) ? to : undefined),
];

/** There is one more point: the function has ended, and none of its output has left the worker. */
const PAUSE_POINT_COUNT = PAUSE_POINTS.length + 1;

/**
 * Pauses a worker at the point that the seed selects. Returns a getter for that worker.
 */
function pauseAtPoint(cluster: MapReduceCluster): () => NodeId | undefined {
  const workerToPause = PAUSE_POINTS[cluster.seed % PAUSE_POINT_COUNT];
  const hasWritten = new Set<NodeId>();
  let paused: NodeId | undefined;
  const pause = (worker: NodeId | undefined) => {
    if (paused !== undefined || !worker?.startsWith('w')) return;
    paused = worker;
    cluster.after(0, () => cluster.pause(worker));
  };
  cluster.filter((message) => {
    pause(workerToPause?.(message, hasWritten));
    if (message.kind === 'request' && message.method === 'write') hasWritten.add(message.from);
    return undefined;
  });
  cluster.onEmit((node, name, value) => {
    if (!workerToPause && name === 'ends' && value.phase === 'reduce') pause(node);
  });
  return () => paused;
}

/**
 * Matches what a worker sends to the coordinator during a reduce task and right after it. Later
 * requests for work are excluded, because a delayed one would claim a task that nobody then runs.
 */
function reduceReportFilter(cluster: MapReduceCluster): (message: MapReduceMessage) => boolean {
  const sentAfterEnd = new Map<TaskAttempt, number>();
  return ({ from, to }) => {
    const run = attemptsOf(cluster).findLast(({ worker }) => worker === from);
    if (to !== COORDINATOR || run?.phase !== 'reduce') return false;
    if (!hasEnded(run)) return true;
    const sent = sentAfterEnd.get(run) ?? 0;
    sentAfterEnd.set(run, sent + 1);
    return sent < 2;
  };
}

export const zombies: readonly Scenario<MapReduceContract>[] = [
  {
    id: 'C1',
    title: 'a paused worker whose task was done by others changes nothing when it continues',
    points: 7,
    nodes: { m: 1, f: 1, w: 3 },
    seeds: { test: 2 * PAUSE_POINT_COUNT, grade: 6 * PAUSE_POINT_COUNT },
    lookAt:
      'the worker may be paused between any two lines of your code: which of the lines after it can do harm?',
    run(cluster) {
      const jobs = jobClient(cluster);
      const paused = pauseAtPoint(cluster);
      jobs.submit({ words: defaultInputs(6), reduces: 4 });
      jobs.expectDone(RECOVERY_MS, RECOVERY_LIMIT_TEXT);
      const resumeAll = () => {
        for (const worker of workersOf(cluster)) cluster.resume(worker);
      };
      cluster.note(`the outputs are taken away${paused() ? `; ${paused()} is still paused` : ''}`);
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
    title: `a worker that is ${SLOWDOWN} times slower does not delay the job`,
    points: 6,
    nodes: { m: 1, f: 1, w: 4 },
    seeds: SCRIPTED,
    lookAt: 'what could the workers do that have no task? (MapReduce, §3.6)',
    run(cluster) {
      const jobs = jobClient(cluster);
      cluster.cpu(cluster.draw.pick(workersOf(cluster)), { speed: 1 / SLOWDOWN });
      cluster.run(200);
      const { submittedMs } = jobs.submit({ words: defaultInputs(12), reduces: 4 });
      const limit = `within ${SLOW_JOB_MS / 1000} s when one of four workers is ${SLOWDOWN} times slower`;
      const { doneMs = 0 } = jobs.expectDone(SLOW_JOB_MS, limit);
      cluster.reportMetric(`done after ${formatSeconds(doneMs - submittedMs)}`);
      for (const line of ganttChart(cluster, submittedMs)) cluster.reportMetric(line);
    },
  },
  {
    id: 'C3',
    title: 'a task that takes much longer than the others is completed',
    points: 5,
    nodes: { m: 1, f: 1, w: 3 },
    seeds: SCRIPTED,
    lookAt: 'how does the coordinator tell a worker that is busy from one that is gone?',
    run(cluster) {
      const jobs = jobClient(cluster);
      // The first map takes 8 s, longer than the coordinator should wait for a silent worker.
      const { workMs } = jobs.submit({ words: [2000, ...defaultInputs(4)], reduces: 2 });
      jobs.expectDone(faultFreeLimitMs(workMs, 1), FAULT_FREE_LIMIT_TEXT);
    },
  },
  {
    id: 'C4',
    title: 'on a calm cluster hardly any task runs twice',
    points: 5,
    nodes: { m: 1, f: 1, w: 4 },
    seeds: SCRIPTED,
    lookAt: 'which tasks are worth a second worker, and when?',
    run(cluster) {
      const jobs = jobClient(cluster);
      const words = Array.from({ length: 24 }, () => cluster.draw.int(35, 65));
      words[cluster.draw.int(0, 23)] = 150;
      const submission = jobs.submit({ words, reduces: 8 });
      jobs.expectDone(faultFreeLimitMs(submission.workMs, 3), FAULT_FREE_LIMIT_TEXT);
      expectFewAttempts(cluster, submission);
    },
  },
  {
    id: 'C5',
    title: 'late messages change nothing about a task or a job that is done',
    points: 4,
    nodes: { m: 1, f: 1, w: 3 },
    seeds: SCRIPTED,
    lookAt: 'a message arrives after five seconds: which job, task and attempt is it about?',
    run(cluster) {
      const jobs = jobClient(cluster);
      const isReduceReport = reduceReportFilter(cluster);
      let renames = 0;
      cluster.filter((message) => {
        if (message.kind === 'request' && message.method === 'rename') {
          if (renames++ % 3 > 0) return undefined;
          const { from, to } = message.args;
          cluster.note(`the request to rename ${from} to ${to} takes 5 s`);
          return LATE_MS;
        }
        return isReduceReport(message) && cluster.draw.chance(0.4)
          ? cluster.draw.int(300, LATE_MS)
          : undefined;
      });
      cluster.note('some of what workers tell the coordinator takes up to 5 s');
      for (let round = 0; round < 2; round++) {
        jobs.submit({ words: defaultInputs(12), reduces: 2 });
        jobs.expectDone(RECOVERY_MS, RECOVERY_LIMIT_TEXT);
        cluster.run(cluster.draw.pick([100, LATE_MS]));
      }
      cluster.run(LATE_MS); // Give late outputs time to appear; `atomicOutputs` catches them.
    },
  },
  {
    id: 'C6',
    title:
      'through pauses, slow workers, crashes and cuts, the outputs are right, and none appears late',
    points: 3,
    nodes: { m: 1, f: 1, w: 5 },
    seeds: RANDOM,
    lookAt: 'which worker acts on something that is no longer true?',
    ...planned(
      actions,
      randomPlan(['pauseWorker', 'slowWorker', 'crashWorker', 'loseDisk', 'cutWorker']),
    ),
    run: expectTwoJobsDone,
  },
];

function expectFewAttempts(cluster: MapReduceCluster, { job, submittedMs }: SubmittedJob): void {
  const attempts = attemptsOf(cluster).filter((run) => run.job === job.id);
  const tasks = job.inputs.length + job.outputs.length;
  const extraAttempts =
    attempts.length -
    endedTasks(attempts, job.id, 'map').size -
    endedTasks(attempts, job.id, 'reduce').size;
  cluster.expect(extraAttempts <= EXTRA_ATTEMPTS_MAX, {
    kind: 'contract',
    ruleId: 'needless-runs',
    rule: `On a calm cluster a job of ${tasks} tasks costs at most ${tasks + EXTRA_ATTEMPTS_MAX} runs (handout, The contract)`,
    evidence: `no worker failed, and the ${tasks} tasks of ${job.id} were run ${attempts.length} times`,
    picture: ganttChart(cluster, submittedMs),
  });
}
