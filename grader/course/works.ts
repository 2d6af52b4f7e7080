/** What `course.yml` says about the marking of each assignment and exam. It does no I/O. */
import { addDays, HOUR_MS } from '../lab/course-calendar.ts';
import type { Assignment, CourseFile } from '../lab/course-schema.ts';
import { type LateRules, longestOf, termsOf } from './late.ts';
import type { StoredRoster } from './stored-roster.ts';
import { isAbout, type TermLists } from './term-lists.ts';

/** An assignment or an exam. */
export type Work = Pick<
  Assignment,
  'name' | 'lab' | 'due' | 'until' | 'late' | 'parts' | 'steps' | 'points'
> & {
  readonly isExam?: true;
};

/** All that is marked in a course, in the order of the deadlines. */
export function worksOf({ assignments, otherAssignments, exams }: CourseFile): Work[] {
  const works = [
    ...assignments,
    ...otherAssignments,
    ...exams.map((exam): Work => ({ ...exam, isExam: true })),
  ];
  return works.sort((a, b) => (a.due ?? 'never').localeCompare(b.due ?? 'never'));
}

/** The rules for late work in an assignment. An exam has none. */
export function rulesOf(
  course: CourseFile,
  work: Work,
  typed: StoredRoster['options'] = {},
): LateRules | undefined {
  const { column, due = work.isExam ? undefined : work.due, ...typedPolicy } = typed;
  const { days: lateDaysMax, ...ownPolicy } = work.late ?? {};
  const { days, ...policy } = course.late;
  const zone = course.timezone ?? 'UTC';
  return due === undefined
    ? undefined
    : { ...policy, ...ownPolicy, ...typedPolicy, due, until: work.until, zone, lateDaysMax };
}

/** Changes with what `course.yml` counts for an assignment, but not with a new release of its lab. */
export function countedIn(
  { labs }: CourseFile,
  { lab, parts, steps, points, isExam }: Work,
): string {
  const waived = labs[lab]?.waive.filter((id) => parts?.includes(id.slice(0, 1)) ?? true) ?? [];
  return isExam ? '' : JSON.stringify([lab, parts, steps, points, waived.toSorted()]);
}

/**
 * Until when work is due for anybody, with the longest extension: until the last day, or without one
 * for as long as grace and late days make lateness free. Undefined without a deadline.
 */
export function closingMsOf(course: CourseFile, lists: TermLists, work: Work): number | undefined {
  const rules = rulesOf(course, work);
  if (rules === undefined) return work.due === undefined ? undefined : Date.parse(work.due);
  const extension = longestOf(lists.grants.filter((row) => isAbout(row, work.name)));
  const extraDays = Math.max(0, ...lists.adjustments.map(({ lateDays = 0 }) => lateDays));
  const { deadlineMs, lastMs, graceHours, lateDaysMax, zone } = termsOf(
    rules,
    extension,
    course.late.days + extraDays,
  );
  if (rules.until !== undefined) return lastMs;
  return Math.max(deadlineMs + graceHours * HOUR_MS, addDays(deadlineMs, lateDaysMax, zone));
}
