/** How the terminal and the handouts describe an assignment. */
import { roundPoints, sumPoints } from '../results/points.ts';
import type { Assignment } from './course-schema.ts';
import { type Lab, pointsOf, scenariosOf } from './lab.ts';

/** `Fri 26 Feb 2027, 23:59 EST`; '' without a deadline. */
export function formatDue({ due }: Pick<Assignment, 'due'>, timeZone = 'UTC'): string {
  if (due === undefined) return '';
  const parts = new Intl.DateTimeFormat('en-US', {
    weekday: 'short',
    day: 'numeric',
    month: 'short',
    year: 'numeric',
    hour: '2-digit',
    minute: '2-digit',
    hourCycle: 'h23',
    timeZoneName: 'short',
    timeZone,
  }).formatToParts(new Date(due));
  const at = Object.fromEntries(parts.map(({ type, value }) => [type, value]));
  return `${at.weekday} ${at.day} ${at.month} ${at.year}, ${at.hour}:${at.minute} ${at.timeZoneName}`;
}

/** The points of an assignment, in all and those of hidden scenarios, whether this copy has them or not. */
export function pointsOfAssignment(assignment: Assignment, lab: Lab) {
  const hiddenHere = sumPoints(scenariosOf(lab).filter(({ hidden }) => hidden));
  return {
    total: roundPoints(pointsOf(lab) + assignment.hiddenPoints),
    hidden: roundPoints(hiddenHere + assignment.hiddenPoints),
  };
}
