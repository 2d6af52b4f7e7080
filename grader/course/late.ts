/**
 * What lateness costs one student in one assignment. It is a pure function of the times, and leaves
 * the grader's points unchanged. `term.ts` decides where late days are spent.
 */
import { addDays, daysAfter, HOUR_MS, isAfter } from '../lab/course-calendar.ts';

/** The rules of an assignment that has a deadline. Times are in ISO 8601. */
export interface LateRules {
  readonly due: string;
  /** The last day, after which work earns nothing. */
  readonly until?: string | undefined;
  /** The zone in which days are counted and times are shown. */
  readonly zone: string;
  /** The grace period, within which there is no penalty. */
  readonly graceHours: number;
  /** The percentage of the earned points that is deducted for each day or part of a day. */
  readonly percentPerDay: number;
  /** The upper limit on the total deduction, in percent. */
  readonly percentMax: number;
  /** The most late days that can be spent on this assignment. @default all */
  readonly lateDaysMax?: number | undefined;
}

/** More time for one student. Of the two, the later deadline counts. */
export interface Extension {
  readonly extensionDays: number;
  readonly extendedUntil?: string | undefined;
}

/** The rules as they hold for one student. */
export interface Terms extends LateRules {
  /** The deadline, with the student's extension. */
  readonly deadlineMs: number;
  /** The last day, which an extension moves only if it reaches beyond it. */
  readonly lastMs: number;
  readonly lateDaysMax: number;
}

export function deadlineWith(dueMs: number, extension: Extension, zone: string): number {
  const { extensionDays, extendedUntil } = extension;
  const untilMs = extendedUntil === undefined ? dueMs : Date.parse(extendedUntil);
  return Math.max(addDays(dueMs, extensionDays, zone), untilMs);
}

/** Of several extensions, the longest counts. */
export function longestOf(extensions: readonly Extension[]): Extension {
  const dates = extensions.flatMap(({ extendedUntil }) => extendedUntil ?? []);
  return {
    extensionDays: Math.max(0, ...extensions.map(({ extensionDays }) => extensionDays)),
    extendedUntil: dates.sort().at(-1),
  };
}

/** @param lateDays the student's free late days for the whole term */
export function termsOf(rules: LateRules, extension: Extension, lateDays = 0): Terms {
  const deadlineMs = deadlineWith(Date.parse(rules.due), extension, rules.zone);
  const untilMs = rules.until === undefined ? Number.POSITIVE_INFINITY : Date.parse(rules.until);
  return {
    ...rules,
    deadlineMs,
    lastMs: Math.max(untilMs, deadlineMs + rules.graceHours * HOUR_MS),
    lateDaysMax: Math.floor(Math.min(lateDays, rules.lateDaysMax ?? lateDays)),
  };
}

/** Days past the deadline, rounded up; 0 if on time, within the grace period, or without a time. */
export function daysLate(
  terms: Pick<Terms, 'deadlineMs' | 'graceHours' | 'zone'> | undefined,
  at: string | undefined,
): number {
  if (terms === undefined || at === undefined) return 0;
  const { deadlineMs, graceHours, zone } = terms;
  const atMs = Date.parse(at);
  return isAfter(atMs, deadlineMs + graceHours * HOUR_MS) ? daysAfter(atMs, deadlineMs, zone) : 0;
}

export const isAfterLastDay = (terms: Terms | undefined, at: string | undefined): boolean =>
  terms !== undefined && at !== undefined && isAfter(Date.parse(at), terms.lastMs);

/** The deduction in percent for each number of late days that could be spent, from none upward. */
export function penaltiesOf(terms: Terms | undefined, at: string | undefined): number[] {
  if (terms === undefined) return [0];
  if (isAfterLastDay(terms, at)) return [100];
  const days = daysLate(terms, at);
  return Array.from({ length: Math.min(days, terms.lateDaysMax) + 1 }, (_, spent) =>
    Math.min(100, terms.percentMax, (days - spent) * terms.percentPerDay),
  );
}

export const deduct = (points: number, percent: number): number =>
  Math.round(points * (100 - percent)) / 100;

/** After so many charged days the deduction has reached its limit, and further days cost nothing. */
export const chargedDaysMax = ({ percentMax, percentPerDay }: LateRules): number =>
  percentPerDay === 0 ? 0 : Math.ceil(Math.min(100, percentMax) / percentPerDay);

/**
 * The moments after which work costs more, or would without the extension, in order. The state of a
 * repository at each of them is a hand-in, so more time never takes an earlier one away.
 */
export function cutoffsOf(terms: Terms): number[] {
  const { due, deadlineMs, lastMs, graceHours, zone, lateDaysMax } = terms;
  const dueMs = Date.parse(due);
  const daysFrom = (startMs: number, count: number) => [
    startMs + graceHours * HOUR_MS,
    ...Array.from({ length: count + 1 }, (_, days) => addDays(startMs, days, zone)),
  ];
  const pricedDays = lateDaysMax + Math.max(0, chargedDaysMax(terms) - 1);
  const cutoffs = [
    ...daysFrom(dueMs, daysAfter(deadlineMs, dueMs, zone) + pricedDays),
    ...daysFrom(deadlineMs, pricedDays),
  ];
  return [...new Set([...cutoffs.filter((cutoff) => cutoff < lastMs), lastMs])].sort(
    (a, b) => a - b,
  );
}
