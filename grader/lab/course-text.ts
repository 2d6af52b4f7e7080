/** How the terminal and the handouts describe an assignment. */
import { roundPoints, sumPoints } from '../results/points.ts';
import { plural } from '../results/text.ts';
import type { Assignment, CourseFile } from './course-schema.ts';
import { type Lab, pointsOf, scenariosOf } from './lab.ts';

/** '' without a deadline. */
export const formatDue = ({ due }: Assignment, timeZone?: string): string =>
  due === undefined ? '' : formatTime(due, timeZone);

/** Making a format costs far more than using it, and a class has thousands of times. */
const formats = new Map<string, Intl.DateTimeFormat>();

/** `Fri 26 Feb 2027, 23:59 EST`. The time is in ISO 8601, or in milliseconds since 1970. */
export function formatTime(time: string | number, timeZone = 'UTC'): string {
  const format =
    formats.get(timeZone) ??
    new Intl.DateTimeFormat('en-US', {
      weekday: 'short',
      day: 'numeric',
      month: 'short',
      year: 'numeric',
      hour: '2-digit',
      minute: '2-digit',
      hourCycle: 'h23',
      timeZoneName: 'short',
      timeZone,
    });
  formats.set(timeZone, format);
  const parts = format.formatToParts(new Date(time));
  const at = Object.fromEntries(parts.map(({ type, value }) => [type, value]));
  return `${at.weekday} ${at.day} ${at.month} ${at.year}, ${at.hour}:${at.minute} ${at.timeZoneName}`;
}

/** What late work costs in a course, in sentences. */
export function describeLatePolicy(course: CourseFile): string {
  const { percentPerDay, percentMax, graceHours, days } = course.late;
  const sentences = [
    percentPerDay > 0 && `Late work loses ${percentPerDay}% a day, at most ${percentMax}%.`,
    graceHours > 0 && `Up to ${graceHours} h late cost nothing.`,
    days > 0 && `Free late days for the term: ${days}. They go where they save the most points.`,
    ...course.assignments.map((assignment) => describeOwnPolicy(course, assignment)),
  ];
  return sentences.filter(Boolean).join(' ');
}

/** How an assignment treats late work differently from the rest of its course; '' if it does not. */
export function describeOwnPolicy(
  course: CourseFile,
  { name, late = {}, until }: Assignment,
): string {
  const { percentPerDay, percentMax, graceHours, days } = { ...course.late, ...late };
  const clauses = [
    (late.percentPerDay ?? late.percentMax) !== undefined &&
      `late work loses ${percentPerDay}% a day, at most ${percentMax}%`,
    late.graceHours !== undefined && `up to ${graceHours} h late cost nothing`,
    late.days !== undefined &&
      `${days === 0 ? 'no late days' : `at most ${plural(days, 'late day')}`} can be used`,
    until !== undefined && `work after ${formatTime(until, course.timezone)} earns nothing`,
  ].filter(Boolean);
  return clauses.length > 0 ? `In ${name}, ${clauses.join('; ')}.` : '';
}

/** The points of an assignment, in all and those of hidden scenarios, whether this copy has them or not. */
export function pointsOfAssignment(assignment: Assignment, lab: Lab) {
  const hiddenHere = sumPoints(scenariosOf(lab).filter(({ hidden }) => hidden));
  return {
    total: roundPoints(pointsOf(lab) + assignment.hiddenPoints),
    hidden: roundPoints(hiddenHere + assignment.hiddenPoints),
  };
}
