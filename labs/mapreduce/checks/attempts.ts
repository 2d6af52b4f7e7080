/**
 * Records each attempt at a task: which function ran on which worker, and when. The given file
 * `jobs.ts` emits these events.
 */

import type { Invariant, InvariantContext, NodeId } from 'faultlab';
import type { Phase, Run } from '../contract.ts';
import type { MapReduceCluster, MapReduceContract } from './types.ts';

export interface TaskAttempt extends Run {
  readonly worker: NodeId;
  readonly fromMs: number;
  /** The end time. It is unset while the attempt runs, and stays unset if its worker crashes. */
  toMs?: number;
  hasCrashed?: true;
}

export const formatTask = ({ phase, task }: Pick<Run, 'phase' | 'task'>) => `${phase} ${task}`;

/** All attempts of the run, in the order in which they began. */
export const attemptsOf = (run: MapReduceCluster | InvariantContext): TaskAttempt[] =>
  run.state('runs', () => []);

export const hasEnded = ({ toMs }: TaskAttempt) => toMs !== undefined;

/** The tasks of one phase of a job that have been run to the end, on whichever worker. */
export function endedTasks(
  attempts: readonly TaskAttempt[],
  job: string,
  phase: Phase,
): Set<number> {
  const ended = attempts.filter((run) => run.job === job && run.phase === phase && hasEnded(run));
  return new Set(ended.map(({ task }) => task));
}

/** Records the attempts. It checks nothing. */
export function attemptRecorder(): Invariant<MapReduceContract> {
  return {
    name: 'runs',
    onEmit(worker, name, value, context) {
      if (name !== 'begins' && name !== 'ends') return;
      const attempts = attemptsOf(context);
      const { job, phase, task } = value ?? {};
      if (name === 'begins') attempts.push({ job, phase, task, worker, fromMs: context.nowMs });
      if (name !== 'ends') return;
      const isSameTask = (run: TaskAttempt) =>
        run.worker === worker && run.job === job && run.phase === phase && run.task === task;
      const run = attempts.find(
        (attempt) => isSameTask(attempt) && !hasEnded(attempt) && !attempt.hasCrashed,
      );
      if (run) run.toMs = context.nowMs;
    },
    onCrash(worker, context) {
      for (const run of attemptsOf(context))
        if (run.worker === worker && !hasEnded(run)) run.hasCrashed = true;
    },
  };
}
