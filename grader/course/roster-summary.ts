/** Summarises how a roster was read, so that the instructor can check it before grading. */

import { relative } from 'node:path';
import { formatTime } from '../lab/course-text.ts';
import { plural } from '../results/text.ts';
import type { Deadline } from './deadline.ts';
import type { RosterEntries } from './entries.ts';
import { daysLate, type Terms } from './late.ts';
import type { LocateResult } from './locate.ts';
import type { RosterKind } from './platforms.ts';
import { type HandIn, handInsOf, type Student, type Upload } from './student.ts';
import { separatorName, type Table } from './table.ts';

/** A label and its text, such as `['Times', '02.12.2026 00:30 is 2 December 2026, 00:30']`. */
export type SummaryLine = readonly [label: string, text: string];

const NAMES_MAX = 6;

/** Joins names, and shortens a long list to `a, b and 3 more`. */
function abbreviateList(names: readonly string[]): string {
  if (names.length <= NAMES_MAX) return names.join(', ');
  return `${names.slice(0, NAMES_MAX - 1).join(', ')} and ${names.length - NAMES_MAX + 1} more`;
}

const dropEmptyLines = (lines: readonly SummaryLine[]) => lines.filter(([, text]) => text !== '');

const quoteAll = (headers: readonly string[]) => headers.map((name) => `"${name}"`).join(', ');

export function describeFile(
  name: string,
  {
    table,
    kind,
    encoding = 'UTF-8',
    rosterEntries,
    students,
  }: {
    readonly table: Table;
    readonly kind: RosterKind | undefined;
    readonly encoding: string | undefined;
    readonly rosterEntries: RosterEntries;
    readonly students: number;
  },
): readonly SummaryLine[] {
  const platform = kind?.description;
  const dialect = `${platform ? `${platform}, ` : ''}separated by ${separatorName(table.separator)}`;
  const copiedHeaders = table.header.filter(
    (item) => ![...rosterEntries.identifyingHeaders, ...rosterEntries.usedHeaders].includes(item),
  );
  const usedText =
    rosterEntries.usedHeaders.length > 0 ? `; used: ${quoteAll(rosterEntries.usedHeaders)}` : '';
  const copiedText = copiedHeaders.length > 0 ? `; only copied: ${quoteAll(copiedHeaders)}` : '';
  const skippedLines = [
    ...table.preamble.map(({ line, cells }) => `line ${line}: “${cells.find(Boolean)}” is a title`),
    ...rosterEntries.skippedRows.map(({ line, reason }) => `line ${line}: ${reason}`),
  ];
  return dropEmptyLines([
    ['Roster', `${name}: ${dialect}, in ${encoding}`],
    ['Students', `${students}, called by ${quoteAll(rosterEntries.identifyingHeaders)}`],
    ['Columns', `${usedText}${copiedText}`.replace(/^; /, '')],
    ['Left out', abbreviateList(skippedLines)],
  ]);
}

/** @param termsOf the deadline of a student, with all extensions */
export function describeDeadline(
  deadline: Deadline,
  students: readonly Student[],
  termsOf: (student: Student) => Terms | undefined,
): readonly SummaryLine[] {
  const namesOf = (some: readonly Student[]) => abbreviateList(some.map(({ name }) => name));
  const withHandIn = (matches: (handIn: HandIn) => unknown) =>
    students.filter((student) => handInsOf(student).some(matches));
  const timed = withHandIn(({ submittedAt }) => submittedAt);
  const committing = withHandIn(({ hasCommits }) => hasCommits);
  const dated = withHandIn(({ submittedAt, hasCommits }) => submittedAt ?? hasCommits);
  const untimed = withHandIn(
    ({ upload, submittedAt, hasCommits }) => upload.type !== 'none' && !submittedAt && !hasCommits,
  );
  const late = timed.filter((student) =>
    handInsOf(student).every(({ submittedAt }) => daysLate(termsOf(student), submittedAt) > 0),
  );
  const latenessText =
    [
      timed.length > 0 &&
        `${late.length} of ${timed.length} handed in late${late.length > 0 ? `: ${namesOf(late)}` : ''}`,
      committing.length > 0 &&
        `the dates of commits count for ${plural(committing.length, 'student')}`,
    ]
      .filter(Boolean)
      .join('; ') || 'nobody counts as late, as there is no time of any hand-in';
  const extensions = dated.flatMap((student) => {
    const { deadlineMs = 0, zone } = termsOf(student) ?? {};
    const isExtended = deadlineMs > Date.parse(deadline.iso);
    return isExtended ? `${student.name} (${formatTime(deadlineMs, zone)})` : [];
  });
  const graceText =
    deadline.graceHours > 0 ? `, and ${plural(deadline.graceHours, 'hour')} of grace` : '';
  return dropEmptyLines([
    ['Deadline', `${deadline.times.description}${graceText}; ${latenessText}`],
    ['Extended', abbreviateList(extensions)],
    [
      'No time',
      untimed.length > 0 && dated.length > 0 ? `${namesOf(untimed)}: counted as on time` : '',
    ],
  ]);
}

/** Describes where the uploads are, which students have none, and which match nobody. */
export function describeUploads(
  students: readonly Student[],
  location: LocateResult | undefined,
  rosterDir: string,
): readonly SummaryLine[] {
  if (location === undefined) return [['Folders', 'those that the roster names']];
  if (location.type !== 'found') return [];
  const { folder, redundantZips } = location;
  const unreadArchives = [
    ...redundantZips,
    ...[...new Set(folder.byStudent.values())].flatMap(
      ({ ignoredArchives = [] }) => ignoredArchives,
    ),
  ];
  const searchedStudents = students.filter(({ upload }) => upload.type !== 'explicit-path');
  const namesByUploadType = (...types: Upload['type'][]) =>
    searchedStudents
      .filter((student) => handInsOf(student).some(({ upload }) => types.includes(upload.type)))
      .map(({ name }) => name);
  const ambiguities = searchedStudents.flatMap(({ name, upload }) =>
    upload.type === 'unclear' ? `${name}: ${upload.reason}` : [],
  );
  const folderLabel = relative(rosterDir, folder.path) || 'the folder of the roster';
  const count = `${namesByUploadType('folder', 'files').length} of ${searchedStudents.length}`;
  return dropEmptyLines([
    [
      namesByUploadType('files').length > 0 ? 'Hand-ins' : 'Folders',
      `${count} found in ${folderLabel}`,
    ],
    [
      'Not read',
      unreadArchives.length > 0
        ? `${abbreviateList(unreadArchives)}: the unpacked files count`
        : '',
    ],
    ['None for', abbreviateList(namesByUploadType('none'))],
    ['Unclear', abbreviateList(ambiguities)],
    ['Nobody’s', abbreviateList(folder.unmatched.map(({ name }) => name))],
  ]);
}
