/**
 * Counts time as a course does: days are calendar days in its zone, so one may have 23 or 25 hours,
 * and a deadline includes its last minute. Times are milliseconds since 1970.
 */
/// <reference lib="esnext.temporal" />
import type { Assignment, CourseFile, LatePolicy } from './course-schema.ts';

const MINUTE_MS = 60_000;
export const HOUR_MS = 60 * MINUTE_MS;
const DAY_MS = 24 * HOUR_MS;

/** The same time of day, so many days later. Half a day is twelve hours. */
export function addDays(timeMs: number, days: number, zone: string): number {
  if (days === 0) return timeMs;
  const time = Temporal.Instant.fromEpochMilliseconds(timeMs).toZonedDateTimeISO(zone);
  return time.add({ days: Math.floor(days) }).epochMilliseconds + Math.round((days % 1) * DAY_MS);
}

/** 23:59:30 is not after a deadline of 23:59. */
export const isAfter = (timeMs: number, deadlineMs: number): boolean =>
  Math.floor(timeMs / MINUTE_MS) > Math.floor(deadlineMs / MINUTE_MS);

/** How many days, or parts of a day, a time is after a deadline. */
export function daysAfter(timeMs: number, deadlineMs: number, zone: string): number {
  if (!isAfter(timeMs, deadlineMs)) return 0;
  let days = Math.max(1, Math.floor((timeMs - deadlineMs) / DAY_MS) - 1);
  while (isAfter(timeMs, addDays(deadlineMs, days, zone))) days++;
  return days;
}

/** The policy of an assignment. `days` are the most that a student can spend on it. */
export function policyOf({ late }: CourseFile, assignment: Pick<Assignment, 'late'>): LatePolicy {
  const policy = { ...late, ...assignment.late };
  return { ...policy, days: Math.min(late.days, policy.days) };
}

/**
 * The assignments and exams on a lab for which work is still due: until the last day, or without
 * one for as long as grace and late days make lateness free. Extensions are not known here.
 * `closesMs` is missing if there is no deadline.
 */
export function openWorkOn(course: CourseFile, lab: string, nowMs: number) {
  const closingOf = ({ due, until, late }: Pick<Assignment, 'due' | 'until' | 'late'>) => {
    if (until !== undefined) return Date.parse(until);
    if (due === undefined) return undefined;
    const { days, graceHours } = policyOf(course, { late });
    const dueMs = Date.parse(due);
    return Math.max(dueMs + graceHours * HOUR_MS, addDays(dueMs, days, course.timezone ?? 'UTC'));
  };
  return [...course.assignments, ...course.exams.map((exam) => ({ ...exam, until: exam.due }))]
    .filter((work) => work.lab === lab)
    .map((work) => ({ name: work.name, closesMs: closingOf(work) }))
    .filter(({ closesMs }) => closesMs === undefined || !isAfter(nowMs, closesMs));
}
