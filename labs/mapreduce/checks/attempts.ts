/**
 * Records each attempt at a task: which function ran on which worker, when, and whether its result
 * was right. The given file `jobs.ts` emits these events. A worker could forge them, so each end
 * must be paid for with `work`.
 */

import type { Invariant, NodeId } from 'faultlab';
import type { Phase, TaskId } from '../contract.ts';
import { COST_MS } from '../skeleton/jobs.ts';
import { clauses } from './clauses.ts';
import { findJob, pairsFor, type SubmittedJob } from './submitted-jobs.ts';
import type { MapReduceContract, RunState } from './types.ts';
import { isWorker } from './workers.ts';

export interface TaskAttempt extends TaskId {
  readonly worker: NodeId;
  /** How many words or pairs the function was given. */
  readonly size: number;
  readonly startMs: number;
  /** The end time. It is unset while the attempt runs, and stays unset if its worker crashes. */
  endMs?: number;
  /** Whether the result was that of a sequential run. It is set together with `endMs`. */
  isCorrect?: boolean;
  /** When a crash of its worker ended the attempt. */
  crashedMs?: number;
}

export const formatTask = ({ phase, task }: Pick<TaskId, 'phase' | 'task'>) => `${phase} ${task}`;

export const isSameTask = (a: TaskId, b: TaskId) =>
  a.job === b.job && a.phase === b.phase && a.task === b.task;

/** All attempts of the run, in the order in which they began. */
export const attemptsOf = (run: RunState): TaskAttempt[] => run.state('attempts', () => []);

export const attemptsOfTask = (run: RunState, task: TaskId): TaskAttempt[] =>
  attemptsOf(run).filter((attempt) => isSameTask(attempt, task));

export const hasEnded = ({ endMs }: TaskAttempt) => endMs !== undefined;

export const isRunning = (attempt: TaskAttempt) =>
  !hasEnded(attempt) && attempt.crashedMs === undefined;

/** The tasks of one phase of a job that have been run to the end, on whichever worker. */
export function endedTasks(run: RunState, job: string, phase: Phase): Set<number> {
  const endedAttempts = attemptsOf(run).filter(
    (attempt) => attempt.job === job && attempt.phase === phase && hasEnded(attempt),
  );
  return new Set(endedAttempts.map(({ task }) => task));
}

/**
 * The smallest input from which a function can get the right result. A worker that sums up pairs
 * before it reduces them still has one for each key.
 */
function smallestSizeOf({ phase, task }: TaskId, submission: SubmittedJob): number {
  if (phase === 'map') return submission.pairs[task]?.flat().length ?? 0;
  return new Set(pairsFor(submission, task).map(([key]) => key)).size;
}

/** Records the attempts of workers, and checks that they have taken their time. */
export function attemptRecorder(): Invariant<MapReduceContract> {
  /** A livelock makes tens of thousands of attempts, too many to search at each event. */
  const runningAttempts = new Set<TaskAttempt>();
  const runningOn = (worker: NodeId) =>
    [...runningAttempts].filter((each) => each.worker === worker);
  /** The work that a worker has just finished, until an attempt has ended with it. */
  const unusedWork = new Map<NodeId, { readonly costMs: number; readonly askedMs: number }>();
  return {
    name: 'attempts',
    onWork(worker, costMs, askedMs) {
      unusedWork.set(worker, { costMs, askedMs });
    },
    onEmit(worker, name, value, context) {
      if (!isWorker(worker)) return;
      if (name === 'begins') {
        const { job, phase, task, size } = value;
        const attempt = { job, phase, task, size, worker, startMs: context.nowMs };
        attemptsOf(context).push(attempt);
        runningAttempts.add(attempt);
      }
      if (name !== 'ends') return;
      const attempt = runningOn(worker).find((each) => isSameTask(each, value));
      if (attempt === undefined) return;
      runningAttempts.delete(attempt);
      attempt.endMs = context.nowMs;
      const submission = findJob(context, value.job);
      attempt.isCorrect = submission?.digests[value.phase][value.task] === value.digest;
      const work = unusedWork.get(worker);
      unusedWork.delete(worker);
      if (submission === undefined || !attempt.isCorrect) return;
      const paidMs = work !== undefined && work.askedMs >= attempt.startMs ? work.costMs : 0;
      const dueMs = smallestSizeOf(attempt, submission) * COST_MS[attempt.phase];
      // Python counts in seconds, so its cost may be off by a rounding error.
      if (Math.round(paidMs) >= dueMs) return;
      context.violate(
        clauses.notRun,
        `${worker} reported the end of ${formatTask(attempt)} after ${paidMs} ms of work, and the given function needs at least ${dueMs} ms for that result`,
      );
    },
    onCrash(worker, context) {
      for (const attempt of runningOn(worker)) {
        attempt.crashedMs = context.nowMs;
        runningAttempts.delete(attempt);
      }
    },
  };
}
