/** Summarises how a roster was read, so that the instructor can check it before grading. */

import { relative } from 'node:path';
import type { Deadline } from './deadline.ts';
import type { DecodedText } from './decode.ts';
import type { RosterEntries } from './entries.ts';
import { daysLate } from './late.ts';
import type { LocateResult } from './locate.ts';
import type { RosterKind } from './platforms.ts';
import type { HandIn, Student } from './student.ts';
import { separatorName, type Table } from './table.ts';

/** A label and its text, such as `['Times', '02.12.2026 00:30 is 2 December 2026, 00:30']`. */
export type SummaryLine = readonly [about: string, text: string];

const NAMES_MAX = 6;

/** Joins names, and shortens a long list to `a, b and 3 more`. */
function abbreviateList(names: readonly string[]): string {
  if (names.length <= NAMES_MAX) return names.join(', ');
  return `${names.slice(0, NAMES_MAX - 1).join(', ')} and ${names.length - NAMES_MAX + 1} more`;
}

const withoutEmpty = (lines: readonly SummaryLine[]) => lines.filter(([, text]) => text !== '');

const quoted = (headers: readonly string[]) => headers.map((name) => `"${name}"`).join(', ');

export function describeFile(
  name: string,
  {
    table,
    kind,
    decoded,
    found,
    students,
  }: {
    readonly table: Table;
    readonly kind: RosterKind | undefined;
    readonly decoded: DecodedText;
    readonly found: RosterEntries;
    readonly students: number;
  },
): readonly SummaryLine[] {
  const platform = kind?.description;
  const { encoding, ambiguousWord } = decoded;
  const guess = ambiguousWord
    ? ` – a guess: if "${ambiguousWord}" is wrong, give the right one with --encoding`
    : '';
  const dialect = `${platform ? `${platform}, ` : ''}separated by ${separatorName(table.separator)}`;
  const copied = table.header.filter(
    (item) => ![...found.identifiers, ...found.used].includes(item),
  );
  const used = found.used.length > 0 ? `; used: ${quoted(found.used)}` : '';
  const copiedText = copied.length > 0 ? `; only copied: ${quoted(copied)}` : '';
  const leftOut = [
    ...table.preamble.map(({ line, cells }) => `line ${line}: “${cells.find(Boolean)}” is a title`),
    ...found.skippedRows.map(({ line, why }) => `line ${line}: ${why}`),
  ];
  return withoutEmpty([
    ['Roster', `${name}: ${dialect}, in ${encoding}${guess}`],
    ['Students', `${students}, called by ${quoted(found.identifiers)}`],
    ['Columns', `${used}${copiedText}`.replace(/^; /, '')],
    ['Left out', abbreviateList(leftOut)],
  ]);
}

export function describeDeadline(
  deadline: Deadline | undefined,
  students: readonly Student[],
  possibleTimeColumns: readonly string[] = [],
): readonly SummaryLine[] {
  if (deadline === undefined) return [];
  const { graceHours, iso } = deadline;
  const withSubmissionTime = students.filter(({ submittedAt }) => submittedAt !== undefined);
  const late = withSubmissionTime.filter(({ submittedAt = '', extensionDays }) => {
    const times = { submittedMs: Date.parse(submittedAt), dueMs: Date.parse(iso) };
    return daysLate({ ...times, extensionDays, graceHours }) > 0;
  });
  const hint =
    possibleTimeColumns.length > 0
      ? `. If ${quoted(possibleTimeColumns)} has them, call that column submitted_at`
      : '';
  const latenessText =
    withSubmissionTime.length === 0
      ? `nobody counts as late, as there is no time of any hand-in${hint}`
      : `${late.length} of ${withSubmissionTime.length} handed in late${late.length > 0 ? `: ${abbreviateList(late.map(({ name }) => name))}` : ''}`;
  const grace = graceHours > 0 ? `, and ${graceHours} hours of grace` : '';
  const withoutTime = students.filter(
    ({ handIn, submittedAt }) => handIn.type !== 'none' && submittedAt === undefined,
  );
  const names = abbreviateList(withoutTime.map(({ name }) => name));
  return withoutEmpty([
    ['Deadline', `${deadline.times.description}${grace}; ${latenessText}`],
    ['No time', names && withSubmissionTime.length > 0 ? `${names}: counted as on time` : ''],
  ]);
}

/** Describes where the hand-ins are, which students have none, and which match nobody. */
export function describeHandIns(
  students: readonly Student[],
  location: LocateResult | undefined,
  from: string,
): readonly SummaryLine[] {
  if (location === undefined) return [['Folders', 'those that the roster names']];
  if (location.type !== 'found') return [];
  const { place, redundantZips } = location;
  const unread = [
    ...redundantZips,
    ...[...place.byStudent.values()].flatMap(({ passedOver = [] }) => passedOver),
  ];
  const searched = students.filter(({ handIn }) => handIn.type !== 'named');
  const namesWith = (...types: HandIn['type'][]) =>
    searched.filter(({ handIn }) => types.includes(handIn.type)).map(({ name }) => name);
  const unclear = searched.flatMap(({ name, handIn }) =>
    handIn.type === 'unclear' ? `${name}: ${handIn.why}` : [],
  );
  const base = relative(from, place.path) || 'the folder of the roster';
  const count = `${namesWith('folder', 'files').length} of ${searched.length}`;
  return withoutEmpty([
    [namesWith('files').length > 0 ? 'Hand-ins' : 'Folders', `${count} found in ${base}`],
    ['Not read', unread.length > 0 ? `${abbreviateList(unread)}: the unpacked files count` : ''],
    ['None for', abbreviateList(namesWith('none'))],
    ['Unclear', abbreviateList(unclear)],
    ['Nobody’s', abbreviateList(place.unmatched.map(({ name }) => name))],
  ]);
}
