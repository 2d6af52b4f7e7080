/**
 * Reads a roster: a folder with one subfolder for each student, or a CSV file from a platform, a
 * spreadsheet or a person. The result includes a summary of how it was read, which is shown before
 * anything is graded.
 */

import { readFileSync, statSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { deadlineOf, parseTimeCell, TimeColumn, type TimeOptions } from './deadline.ts';
import { decode } from './decode.ts';
import { checkName, entriesOf, type RosterEntry } from './entries.ts';
import { type FolderMatches, foldersIn, matchFolders } from './folders.ts';
import { RosterError } from './roster-error.ts';
import {
  describeDeadline,
  describeFile,
  describeFolders,
  type SummaryLine,
} from './roster-summary.ts';
import type { Student } from './student.ts';
import { readTable } from './table.ts';

export interface RosterOptions extends TimeOptions {
  /** The encoding of the file, if it cannot be detected. */
  readonly encoding?: string | undefined;
  /**
   * The folder that contains the students' folders.
   *
   * @default the roster's folder, or the one subfolder of it that has them
   */
  readonly submissions?: string | undefined;
  /** The deadline as typed. Lateness must not depend on how an ambiguous time is read. */
  readonly due?: string | undefined;
  /** @default 0 */
  readonly graceHours?: number;
  /** The lab to be graded: some exports have a time for each assignment. */
  readonly lab?: string | undefined;
}

export interface Roster {
  /** The students, sorted by name so that shards and reruns see the same order. */
  readonly students: readonly Student[];
  readonly summary: readonly SummaryLine[];
  /** The summary of where the students' folders were found, and which are missing. */
  readonly folderSummary: readonly SummaryLine[];
  /** Set if several folders contain submissions and it is unknown which one is meant. */
  readonly ambiguousBases?: readonly string[];
  /** ISO 8601. */
  readonly due?: string;
}

/** @throws {RosterError} */
export function readRoster(path: string, options: RosterOptions = {}): Roster {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats === undefined) throw new RosterError('it does not exist');
  return stats.isDirectory() ? fromFolder(path, options) : fromCsv(path, options);
}

function fromFolder(path: string, options: RosterOptions): Roster {
  const students = foldersIn(path).map((name): Student => {
    checkName(name, 'folder');
    return { name, folder: resolve(path, name), extensionDays: 0, columns: { student: name } };
  });
  if (students.length === 0) throw new RosterError('it lists nobody');
  const deadline = deadlineOf(options);
  const name = basename(resolve(path));
  return {
    students: sorted(students),
    summary: [
      ['Roster', `the ${students.length} folders in ${name}, one for each student`],
      ...describeDeadline(deadline, students),
    ],
    folderSummary: [],
    ...(deadline ? { due: deadline.iso } : {}),
  };
}

const sorted = <T extends { readonly name: string }>(students: readonly T[]) =>
  [...students].sort((a, b) => (a.name < b.name ? -1 : 1));

function fromCsv(path: string, options: RosterOptions): Roster {
  const decoded = decode(readFileSync(path), options.encoding);
  const table = readTable(decoded.text);
  const found = entriesOf(table, options.lab);
  if (found.entries.length === 0) throw new RosterError('it lists nobody');
  const base = resolve(options.submissions ?? dirname(path));
  if (!statSync(base, { throwIfNoEntry: false })?.isDirectory()) {
    throw new RosterError(
      `--submissions ${JSON.stringify(options.submissions)} is no folder`,
      'give the folder that holds those of the students',
    );
  }
  const matches = matchFolders(
    found.entries.flatMap(({ dir, keys }) => (dir === '' ? keys : [])),
    base,
  );
  const entriesWithTimes = found.entries.map((entry) => withPlatformTime(entry, matches));
  const times = new TimeColumn(
    entriesWithTimes.flatMap(({ time }) => time ?? []),
    options,
  );
  const { latest, duplicates } = latestOf(entriesWithTimes, times);
  const deadline = deadlineOf(options);
  if (deadline) {
    if (found.ambiguousTimeColumns.length > 0) {
      throw new RosterError(
        `several columns say when work was handed in: ${found.ambiguousTimeColumns.join(', ')}`,
        'name the lab with --lab, or take out the columns of other assignments',
      );
    }
    times.check(latest, deadline);
  }
  const students = latest.map((entry): Student => {
    const { name, dir, extensionDays, columns, time } = entry;
    const unclear = matches.unclear.get(name);
    return {
      name,
      extensionDays,
      columns,
      folder: dir ? resolve(dirname(path), dir) : (matches.folders.get(name) ?? join(base, name)),
      ...(dir ? { isFolderExplicit: true } : {}),
      ...(unclear ? { unclear } : {}),
      ...(time ? { submittedAt: new Date(times.instantOf(time)).toISOString() } : {}),
    };
  });
  return {
    students: sorted(students),
    summary: [
      ...describeFile(basename(path), { table, decoded, found, students: students.length }),
      ...(duplicates.length > 0 ? [['Twice', duplicates.join('; ')] as const] : []),
      ...(times.description ? [['Times', times.description] as const] : []),
      ...describeDeadline(deadline, students, found.possibleTimeColumns),
    ],
    folderSummary: describeFolders(students, matches, dirname(resolve(path))),
    ...(matches.ambiguousBases ? { ambiguousBases: matches.ambiguousBases } : {}),
    ...(deadline ? { due: deadline.iso } : {}),
  };
}

/** Fills in the submission time from the platform's metadata, if the roster has none. */
function withPlatformTime(entry: RosterEntry, { times }: FolderMatches): RosterEntry {
  const platformTime = times.get(entry.name);
  if (entry.time || !platformTime) return entry;
  return { ...entry, time: parseTimeCell(`the submission of ${entry.name}`, platformTime) };
}

/** Keeps the latest submission of each student. @throws {RosterError} if that is ambiguous */
function latestOf(entries: readonly RosterEntry[], times: TimeColumn) {
  const byName = new Map<string, RosterEntry[]>();
  for (const entry of entries) {
    const key = entry.name.toLowerCase();
    byName.set(key, [...(byName.get(key) ?? []), entry]);
  }
  const duplicates: string[] = [];
  const latest = [...byName.values()].map((studentEntries) => {
    const latestEntry = studentEntries.reduce((a, b) => (isLater(b, a, times) ? b : a));
    if (studentEntries.length > 1) {
      const lines = studentEntries.map(({ line }) => line).join(', ');
      duplicates.push(
        `${latestEntry.name} on lines ${lines}: the latest counts, line ${latestEntry.line}`,
      );
    }
    return latestEntry;
  });
  return { latest, duplicates };
}

function isLater(candidate: RosterEntry, other: RosterEntry, times: TimeColumn): boolean {
  if (candidate.name === other.name && candidate.time && other.time) {
    return times.isLater(candidate.time, other.time);
  }
  throw new RosterError(
    `the student ${JSON.stringify(candidate.name)} is listed twice, on lines ${other.line} and ${candidate.line}`,
    'take one out; with a column submitted_at, the latest would count',
  );
}

/** Shard `index` (from 1) of `count`. It has the same students on every machine. */
export function shardOf<T>(
  all: readonly T[],
  { index, count }: { index: number; count: number },
): T[] {
  return all.filter((_, i) => i % count === index - 1);
}

/** The folder of a student in a folder of results. */
export const resultFolder = (out: string, student: string) => join(out, 'students', student);
