/**
 * Late penalties. They are a pure function of the times and leave the grader's points unchanged, so
 * a course can recompute them with another policy.
 */
export interface LatePolicy {
  /** ISO 8601. */
  readonly due: string;
  /** The grace period, within which there is no penalty. */
  readonly graceHours: number;
  /** The percentage of the earned points that is deducted for each day or part of a day. */
  readonly percentPerDay: number;
  /** The upper limit on the total deduction, in percent. */
  readonly percentMax: number;
}

export interface Lateness {
  /** Days past the extended deadline, rounded up; 0 if on time or within the grace period. */
  readonly daysLate: number;
  readonly percentTaken: number;
  readonly points: number;
}

const DAY_MS = 24 * 3600 * 1000;

export function applyLatePenalty(
  earned: number,
  { submittedAt, extensionDays }: { submittedAt?: string; extensionDays: number },
  policy: LatePolicy | undefined,
): Lateness {
  if (policy === undefined || submittedAt === undefined) {
    return { daysLate: 0, percentTaken: 0, points: earned };
  }
  const times = { submittedMs: Date.parse(submittedAt), dueMs: Date.parse(policy.due) };
  const days = daysLate({ ...times, extensionDays, graceHours: policy.graceHours });
  const percentTaken = Math.min(100, policy.percentMax, days * policy.percentPerDay);
  const points = Math.round(earned * (100 - percentTaken)) / 100;
  return { daysLate: days, percentTaken, points };
}

/** Days past the extended deadline, rounded up; 0 if on time or within the grace period. */
export function daysLate(when: {
  readonly submittedMs: number;
  readonly dueMs: number;
  readonly extensionDays: number;
  readonly graceHours: number;
}): number {
  const lateMs = when.submittedMs - when.dueMs - when.extensionDays * DAY_MS;
  return lateMs <= when.graceHours * 3600 * 1000 ? 0 : Math.ceil(lateMs / DAY_MS);
}
