/** A mark with all that went into it, and the sentences that explain it to the student. */
import { formatTime } from '../lab/course-text.ts';
import { plural } from '../results/text.ts';
import type { Seat } from './enrolment.ts';
import type { Commit } from './history.ts';
import { daysLate, isAfterLastDay, type Terms } from './late.ts';
import type { GradedVersion } from './results.ts';
import type { Adjustment } from './term-lists.ts';

export interface Mark {
  readonly points: number;
  readonly maxPoints: number;
  /** Days past the extended deadline, rounded up; 0 if on time or within the grace period. */
  readonly daysLate: number;
  /** With late days: how many are spent here, and how many the whole term leaves. */
  readonly lateDays?: { readonly used: number; readonly left: number };
  readonly penaltyPercent: number;
}

export interface TimedVersion {
  readonly result: GradedVersion;
  /** When it was handed in, if that is known. ISO 8601. */
  readonly at: string | undefined;
}

/** `result` is the version that counts. */
export interface MarkedResult extends Seat, TimedVersion {
  /** Missing if nothing was graded, if a fault of the grader may have cost points, or if excused. */
  readonly mark: Mark | undefined;
  /** All members of the team, the student among them. */
  readonly teammates: readonly string[];
  readonly otherVersions: readonly TimedVersion[];
  /** Where the student's late days go, in the whole term. */
  readonly spending: readonly { readonly assignment: string; readonly days: number }[];
  /** What the other date of a commit would give, if that is something else. */
  readonly otherReading?: {
    readonly commit: Commit;
    readonly points: number;
    readonly lateDays: number;
  };
  /** The versions were chosen under another deadline, so a better one may not have been graded. */
  readonly isOutdated?: true;
  /** Points are missing, and the student has gone on with the lab after the last day. */
  readonly isCutOff?: true;
}

/** Nothing handed in is 0 points. Any other missing mark is pending. */
export const finalOf = ({
  mark,
  result,
  isExcused,
}: MarkedResult): number | 'excused' | undefined =>
  isExcused ? 'excused' : (mark?.points ?? (result.cause === 'absent' ? 0 : undefined));

export const formatMark = (mark: Mark | undefined) =>
  mark ? `${mark.points}/${mark.maxPoints}` : '–';

/** A time in the zone of the course, and how late it is. */
export function describeTime(terms: Terms | undefined, at: string): string {
  const days = daysLate(terms, at);
  const lateness = days > 0 ? `${plural(days, 'day')} late` : 'on time';
  return `${formatTime(at, terms?.zone)} (${isAfterLastDay(terms, at) ? 'after the last day' : lateness})`;
}

function describeVersion({ terms, teammates }: MarkedResult, { result, at }: TimedVersion): string {
  const upload = teammates.length > 1 && result.uploadName;
  const commit = result.commit && `commit ${result.commit.id.slice(0, 7)}`;
  const what = commit
    ? [commit, upload].filter(Boolean).join(' in ')
    : ['the upload', upload].filter(Boolean).join(' ');
  return terms && at ? `${what} of ${describeTime(terms, at)}` : what;
}

/** Says what lateness has cost, in points or in late days; '' if nothing. */
export function describeLateness({ result, at, mark, terms }: MarkedResult): string {
  const { used = 0, left = 0 } = mark?.lateDays ?? {};
  const earned = result.report?.earned ?? 0;
  if (mark?.penaltyPercent && terms && isAfterLastDay(terms, at))
    return `Work after the last day, ${formatTime(terms.lastMs, terms.zone)}, earns nothing.`;
  if (mark && (mark.penaltyPercent > 0 || used > 0)) {
    const costs = [
      used > 0 && `${plural(used, 'late day')} used, ${left} left`,
      mark.penaltyPercent > 0 && `${mark.penaltyPercent} % off the ${earned} points earned`,
    ];
    return `${plural(mark.daysLate, 'day')} late: ${costs.filter(Boolean).join('; ')}.`;
  }
  const isLate = result.isMarkedLate && at === undefined;
  return isLate ? 'Canvas marks this as late; nothing is deducted here.' : '';
}

export function describeAdjustment({ add, mark, lateDays, reason }: Adjustment): string {
  const change =
    mark === 'excused'
      ? 'Excused'
      : mark !== undefined
        ? `The staff has set the mark to ${mark}`
        : add !== undefined
          ? `The staff has ${add < 0 ? 'taken off' : 'added'} ${plural(Math.abs(add), 'point')}`
          : `The staff has given you ${plural(lateDays ?? 0, 'further late day')}`;
  return `${change}: ${reason.replace(/[^.!?]$/, '$&.')}`;
}

function describeDeadline({ due, deadlineMs, graceHours, zone }: Terms): string {
  const extension =
    deadlineMs > Date.parse(due) ? `, extended to ${formatTime(deadlineMs, zone)}` : '';
  const grace = graceHours > 0 ? `, with ${plural(graceHours, 'hour')} of grace` : '';
  return `Deadline: ${formatTime(due, zone)}${extension}${grace}.`;
}

const describeOtherReading = (terms: Terms, { id, at, otherAt = at }: Commit) =>
  `The dates in the history contradict each other: commit ${id.slice(0, 7)} could also be of ${describeTime(terms, otherAt)}.`;

function describeSpending({ assignment, mark, spending }: MarkedResult): string {
  if (mark?.lateDays === undefined) return '';
  if (spending.length === 0) return `Late days: ${mark.lateDays.left} left.`;
  if (spending.every((place) => place.assignment === assignment)) return '';
  const places = spending.map(({ assignment, days }) => `${days} on ${assignment}`).join(', ');
  return `Late days go where they save the most points: ${places}; ${mark.lateDays.left} left.`;
}

const describeTeam = ({ student, teammates }: MarkedResult) =>
  `Your team, ${student.team}, is ${teammates.join(', ')}.`;

/** What was graded, without anything that is one member's own, such as a deadline. */
export function explainHandIn(entry: MarkedResult): string[] {
  const time = entry.at ? ` of ${formatTime(entry.at, entry.terms?.zone)}` : '';
  return [
    describeTeam(entry),
    `Graded: ${describeVersion({ ...entry, terms: undefined }, entry)}${time}.`,
  ];
}

/** How a mark came about, from the hand-in to the last adjustment. */
export function explainMark(entry: MarkedResult): string[] {
  const { result, at, terms, teammates, otherVersions, otherReading, adjustments } = entry;
  const isTeam = teammates.length > 1;
  const others = otherVersions.map(
    (other) =>
      `Also graded: ${describeVersion(entry, other)}, with ${plural(other.result.report?.earned ?? 0, 'point')} before lateness.`,
  );
  return [
    isTeam && describeTeam(entry),
    result.report && terms && at && describeDeadline(terms),
    result.report && (isTeam || (terms && at)) && `Graded: ${describeVersion(entry, entry)}.`,
    terms && otherReading && describeOtherReading(terms, otherReading.commit),
    ...others,
    terms &&
      entry.isCutOff &&
      `Commits after the last day, ${formatTime(terms.lastMs, terms.zone)}, were not graded.`,
    describeLateness(entry),
    describeSpending(entry),
    ...adjustments.map(describeAdjustment),
  ].flatMap((sentence) => sentence || []);
}
