/**
 * Counts time as a course does: days are calendar days in its zone, so one may have 23 or 25 hours,
 * and a deadline includes its last minute. Times are milliseconds since 1970.
 */
/// <reference lib="esnext.temporal" />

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
