/** The limits of the contract, and the deadlines for a job that follow from them. */
import type { SubmittedJob } from './submitted-jobs.ts';

/** How long a job may take once the last fault is over. */
export const RECOVERY_MS = 15_000;
export const FIRST_TASK_MS = 500;
export const IDLE_REQUESTS_PER_S_MAX = 30;
/** Enough for the map output of two jobs of B6, in any format. */
export const DISK_BYTES_MAX = 16 * 1024;
export const SLOWDOWN_FACTOR = 40;
export const STRAGGLER_JOB_MS_MAX = 3000;
/** How many extra attempts a job may take without faults. */
export const EXTRA_ATTEMPTS_MAX = 3;
/** A task that finished this long before the coordinator crashed must not run again. */
export const DURABLE_AFTER_MS = 500;
/** The maximum message delay. */
export const MESSAGE_DELAY_MS_MAX = 5000;
export const LONGEST_FAULT_MS = 20_000;
export const SLOW_FSYNC_MS = 15;

export interface Deadline {
  readonly ruleId: string;
  /** Completes the sentence "A job is done …". */
  readonly text: string;
  readonly withinMs: number;
}

export const RECOVERY_DEADLINE: Deadline = {
  ruleId: 'not-done',
  text: `within ${RECOVERY_MS / 1000} s once nothing fails any more`,
  withinMs: RECOVERY_MS,
};

export const STRAGGLER_DEADLINE: Deadline = {
  ruleId: 'straggler',
  text: `within ${STRAGGLER_JOB_MS_MAX / 1000} s when one of four workers is ${SLOWDOWN_FACTOR} times slower`,
  withinMs: STRAGGLER_JOB_MS_MAX,
};

/** The deadline is 1.5 times the work per worker, if evenly shared, plus one second. */
export const faultFreeDeadline = (
  { workMs }: Pick<SubmittedJob, 'workMs'>,
  workerCount: number,
): Deadline => ({
  ruleId: 'slow-job',
  text: 'on a calm cluster, within 1 s plus 1.5 times what its work takes',
  withinMs: 1000 + 1.5 * Math.ceil(workMs / workerCount),
});

/** Extends a deadline by time that the scenario does not grade. */
export const extendDeadline = (deadline: Deadline, extraMs: number): Deadline => ({
  ...deadline,
  withinMs: deadline.withinMs + extraMs,
});
