/** What the tables beside `course.yml` say: extensions, adjustments, teams and changed logins. */
import type { CourseFile } from '../lab/course-schema.ts';
import type { DateOrder } from '../text/times.ts';
import { classifyHeader } from './columns.ts';
import { parseTimeCell, TimeColumn } from './deadline.ts';
import { isDeadlineHeader } from './extensions.ts';
import { foldCase } from './keys.ts';
import type { Extension } from './late.ts';
import { errorAt, readTermFile, type Source, type TermRow } from './term-files.ts';

/** A row about a student or a team. Without an assignment, it is about all of them. */
export interface ListRow extends Source {
  readonly who: string;
  readonly assignment?: string | undefined;
}

export interface Grant extends ListRow, Extension {}

export interface Adjustment extends ListRow {
  /** Points that are added after lateness, or taken away. */
  readonly add?: number | undefined;
  /** Takes the place of the mark. */
  readonly mark?: number | 'excused' | undefined;
  /** Further late days for the term. */
  readonly lateDays?: number | undefined;
  readonly reason: string;
}

export interface Membership extends ListRow {
  /** '' for a student who works alone. */
  readonly team: string;
}

export interface Login extends Source {
  readonly who: string;
  /** '' says that the student has had no other login. */
  readonly formerly: string;
}

export interface TermLists {
  readonly grants: readonly Grant[];
  readonly adjustments: readonly Adjustment[];
  readonly memberships: readonly Membership[];
  readonly logins: readonly Login[];
}

export const NO_LISTS: TermLists = { grants: [], adjustments: [], memberships: [], logins: [] };

export const isAbout = ({ assignment }: ListRow, name: string) => (assignment ?? name) === name;

/** @throws {RosterError} that names the file, if a row could be meant in another way */
export function readTermLists(course: CourseFile, dateOrder?: DateOrder): TermLists {
  return {
    grants: readGrants(course, dateOrder),
    adjustments: readAdjustments(course),
    memberships: readMemberships(course),
    logins: readTermFile(
      course.folder,
      'logins',
      { formerly: is(/^(formerly|was|old|(former|old|previous) login)$/) },
      ['formerly'],
    ).map(({ cells, ...row }) => ({ ...row, ...cells })),
  };
}

const is = (pattern: RegExp) => (header: string) => pattern.test(header);
const isAssignmentHeader = is(/^(assignment|lab)s?$/);

/** The row with the name of its assignment as `course.yml` writes it. */
function rowOf(
  { assignments, otherAssignments, exams }: CourseFile,
  { cells, ...row }: TermRow<'assignment'>,
  isOptional = false,
): ListRow {
  const text = foldCase(cells.assignment);
  if (text === 'all' || (text === '' && isOptional)) return row;
  const names = [...assignments, ...otherAssignments, ...exams].map(({ name }) => name);
  const assignment = names.find((name) => foldCase(name) === text);
  if (assignment !== undefined) return { ...row, assignment };
  const problem = `there is no assignment ${JSON.stringify(cells.assignment)}`;
  throw errorAt(row, problem, `give all, or one of ${names.join(', ')}`);
}

/** Reads `2`, `+2`, `-1,5` and the minus sign of a word processor. NaN if it is no number. */
function numberOf(cell: string): number | undefined {
  const text = cell.normalize('NFKC').replace(/^[−–]/, '-').replace(',', '.');
  if (text === '') return undefined;
  return /^[+-]? ?(\d+|\d*\.\d{1,2})$/.test(text) ? Number(text.replace(' ', '')) : Number.NaN;
}

function readGrants(course: CourseFile, dateOrder: DateOrder | undefined): Grant[] {
  const columns = {
    assignment: isAssignmentHeader,
    days: (name: string) => name === 'days' || classifyHeader(name)?.role === 'extensionDays',
    until: (name: string) => /^(until|due)$/.test(name) || isDeadlineHeader(name),
  };
  const rows = readTermFile(course.folder, 'extensions', columns, ['assignment']).map((row) => {
    const { days, until } = row.cells;
    if (!(days === '' ? until : /^\d{1,4}([.,]\d+)?$/.test(days))) {
      const advice = 'write it as ada,raft-a,2 or as ada,raft-a,,2027-03-01 23:59';
      throw errorAt(row, 'an extension needs a number of days, or a date', advice);
    }
    return { row, date: until ? endOf(`${row.file}, line ${row.line}: until`, until) : undefined };
  });
  const dates = rows.flatMap(({ date }) => date ?? []);
  const times = new TimeColumn(dates, { timezone: course.timezone, dateOrder });
  return rows.map(({ row, date }) => ({
    ...rowOf(course, row),
    extensionDays: Number(row.cells.days.replace(',', '.')),
    extendedUntil:
      date && new Date(times.onlyInstantOf(date, `the deadline of ${row.who}`)).toISOString(),
  }));
}

/** As in `course.yml`, a date means its end. */
function endOf(location: string, text: string) {
  const { parsed } = parseTimeCell(location, text);
  return { location, parsed: { time: { hour: 23, minute: 59, second: 59 }, ...parsed } };
}

function readAdjustments(course: CourseFile): Adjustment[] {
  const columns = {
    assignment: isAssignmentHeader,
    add: is(/^add( points)?$/),
    mark: is(/^mark$/),
    lateDays: is(/^late days$/),
    reason: is(/^(reason|why|comment|note)s?$/),
  };
  const advice = 'write it as ada,raft-a,2,,,reason to add 2 points, or as ada,raft-a,,30,,reason';
  return readTermFile(course.folder, 'adjustments', columns, ['reason']).map((row) => {
    const { cells } = row;
    const isExcused = /^(ex|excused)$/i.test(cells.mark);
    const numbers = {
      add: numberOf(cells.add),
      mark: isExcused ? 0 : numberOf(cells.mark),
      lateDays: numberOf(cells.lateDays),
    };
    const given = Object.entries(numbers).filter(([, value]) => value !== undefined);
    if (given.length !== 1)
      throw errorAt(row, 'fill in exactly one of the columns add, mark and late_days', advice);
    const { add, mark, lateDays } = numbers;
    if (Number.isNaN(add))
      throw errorAt(row, `add is ${JSON.stringify(cells.add)}, not a number of points`, advice);
    if (mark !== undefined && !(mark >= 0 && /^[^+]/.test(cells.mark)))
      throw errorAt(row, `mark is ${JSON.stringify(cells.mark)}, not a mark or excused`, advice);
    if (lateDays !== undefined && !(Number.isInteger(lateDays) && lateDays >= 0 && lateDays <= 365))
      throw errorAt(
        row,
        `late_days is ${JSON.stringify(cells.lateDays)}`,
        'give whole days, at most 365',
      );
    if (cells.reason === '')
      throw errorAt(
        row,
        'an adjustment needs a reason',
        'write one: the student’s report shows it',
      );
    const listRow = rowOf(course, row, lateDays !== undefined);
    if ((listRow.assignment === undefined) !== (lateDays !== undefined)) {
      const problem = 'points are for one assignment, and late days for the whole term';
      throw errorAt(row, problem, 'name the assignment for points, and give all for late days');
    }
    return { ...listRow, add, mark: isExcused ? 'excused' : mark, lateDays, reason: cells.reason };
  });
}

function readMemberships(course: CourseFile): Membership[] {
  const columns = {
    assignment: isAssignmentHeader,
    team: (name: string) => classifyHeader(name)?.role === 'group',
  };
  return readTermFile(course.folder, 'teams', columns, ['team']).map((row) => ({
    ...rowOf(course, row, true),
    team: row.cells.team,
  }));
}
