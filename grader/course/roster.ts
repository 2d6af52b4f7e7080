/**
 * Reads a roster: a CSV file from a platform, a spreadsheet or a person, or else a download, whose
 * uploads then name the students. The result includes a summary of how it was read, which is shown
 * before anything is graded.
 */

import { existsSync, statSync } from 'node:fs';
import { basename, dirname, resolve } from 'node:path';
import { ZipError } from '../submission/zip.ts';
import { readBounded } from './bounded-file.ts';
import {
  type Deadline,
  deadlineOf,
  parseTimeCell,
  TimeColumn,
  type TimeOptions,
} from './deadline.ts';
import { type DownloadItem, listItems, statDownload } from './download.ts';
import { checkName, parseEntries, type RosterEntry } from './entries.ts';
import { groupBy } from './group-by.ts';
import { foldCase, type StudentKeys } from './keys.ts';
import { type LocateResult, listUploads, locateUploads } from './locate.ts';
import { idsIn, type Matches, matchStudents, type UploadMatch } from './matching.ts';
import { keysOf } from './people.ts';
import { detectRosterKind, type RosterKind } from './platforms.ts';
import { repositoryOf } from './repository.ts';
import { RosterError } from './roster-error.ts';
import { describeFile, describeUploads, type SummaryLine } from './roster-summary.ts';
import { rosterTextOf } from './roster-text.ts';
import type { HandIn, ListedStudent, Student, Upload } from './student.ts';
import { readTable, type Table } from './table.ts';
import { NO_TEAMS, shareWithinTeams, type TeamList, withListedTeams } from './teams.ts';

/** A gradebook of 10,000 students and 200 assignments is smaller. */
export const ROSTER_BYTES_MAX = 16 * 1024 * 1024;

export interface RosterOptions extends TimeOptions {
  /** The encoding of the file. @default UTF-8 */
  readonly encoding?: string | undefined;
  /**
   * The folder or zip file that contains the uploads.
   *
   * @default the roster's folder, or the one folder or zip file in it that has them
   */
  readonly submissions?: string | undefined;
  /** Upload metadata saved by an earlier batch, by student name. It replaces the download. */
  readonly storedMatches?: ReadonlyMap<string, Omit<Match, 'upload'>>;
  /** Takes the place of the roster's own teams. */
  readonly teamList?: TeamList | undefined;
  /** Each student has only their own upload, as in an exam. */
  readonly ignoresTeams?: boolean;
  /** Those to whom a list gives an extension. It settles one in the roster that cannot be read. */
  readonly extended?: readonly string[];
  /** The deadline as typed. Lateness must not depend on how an ambiguous time is read. */
  readonly due?: string | undefined;
  /** @default 0 */
  readonly graceHours?: number;
  /** The lab to be graded: some exports have a time for each assignment. */
  readonly lab?: string | undefined;
}

/** An earlier batch knows the team, and whether it has graded a commit. */
type Match = UploadMatch & { readonly commit?: unknown; readonly team?: string | undefined };

/** What the files of a batch need of a roster. */
export interface ListedRoster {
  readonly students: readonly ListedStudent[];
  readonly table: Pick<Table, 'header' | 'rows'>;
  readonly kind?: RosterKind | undefined;
  /** When the file was last written, which is when it was downloaded. */
  readonly savedAt?: Date | undefined;
}

export interface Roster extends ListedRoster {
  /** The students, sorted by name so that shards and reruns see the same order. */
  readonly students: readonly Student[];
  readonly summary: readonly SummaryLine[];
  /** The summary of where the uploads were found, and which are missing. */
  readonly uploadSummary: readonly SummaryLine[];
  /** Where the uploads were searched for, if they were. */
  readonly location?: LocateResult | undefined;
  readonly deadline?: Deadline | undefined;
}

/** @throws {RosterError} */
export async function readRoster(path: string, options: RosterOptions = {}): Promise<Roster> {
  if (!existsSync(path)) throw new RosterError('it does not exist');
  const download = statDownload(path);
  try {
    return await (download ? rosterFromDownload(download, options) : rosterFromCsv(path, options));
  } catch (error) {
    if (!(error instanceof ZipError)) throw error;
    throw new RosterError(`${basename(error.file)} ${error.message}`, 'download it again');
  }
}

async function rosterFromDownload(download: DownloadItem, options: RosterOptions): Promise<Roster> {
  let items = await listItems(download);
  const [firstItem] = items;
  // A zip file often holds one folder, with the class in it.
  if (firstItem?.zipSource && firstItem.type === 'folder' && items.length === 1) {
    const [upload] = await listUploads(items);
    if (upload?.platform === undefined) items = await listItems(firstItem);
  }
  // The list of teams names students who have no upload of their own.
  const teamList = (!options.ignoresTeams && options.teamList) || NO_TEAMS;
  const members = [
    ...new Map(teamList.memberships.map(({ who }) => [foldCase(who), who])).values(),
  ];
  const listed = withListedTeams(members.map(entryNamed), teamList);
  const keys = listed.map((entry) => entry.keys);
  const uploads = await listUploads(items, idsIn(keys));
  if (uploads.length === 0) throw new RosterError('it lists nobody');
  const matches = matchStudents(keys, uploads);
  const header = ['student', ...(uploads.some(({ platform }) => platform) ? ['name'] : [])];
  const entries = [
    ...listed.map((entry) =>
      withMatch(entry, matches.byStudent.get(entry.keys) ?? { upload: { type: 'none' } }),
    ),
    ...matches.unmatched.map(({ name, aliases, ...match }) => {
      const fullName = match.platform === undefined ? '' : aliases.join(', ');
      return withMatch(
        { ...entryNamed(name), fullName, columns: { student: name, name: fullName } },
        match,
      );
    }),
  ].map((entry, i) => ({ ...entry, line: i + 1 }));
  const timedRoster = applyTimes(entries, options);
  const teams = shareWithinTeams(timedRoster.students, teamUploadsIn(matches));
  const noun = uploads.every(({ upload }) => upload.type === 'folder') ? 'folders' : 'hand-ins';
  const owners = members.length > 0 ? 'of students and teams' : 'one for each student';
  return {
    students: teams.students,
    table: { header, rows: [] },
    summary: [
      ['Roster', `the ${uploads.length} ${noun} in ${download.name}, ${owners}`],
      ...teams.summary,
      ...timedRoster.summary,
    ],
    uploadSummary: [],
    deadline: timedRoster.deadline,
  };
}

/** A student of whom only a name is known. @throws {RosterError} */
function entryNamed(name: string) {
  checkName(name, 'folder');
  const keys: StudentKeys = {
    name,
    ids: [`personal:${name}`, `github:${foldCase(name)}`],
    aliases: [name],
  };
  return {
    name,
    fullName: '',
    line: 0,
    extensionDays: 0,
    columns: { student: name, name: '' },
    keys,
  };
}

const teamUploadsIn = (matches: Matches | undefined) => (teamId: string) =>
  (matches?.byTeam.get(teamId) ?? []).map(handInOf);

async function rosterFromCsv(path: string, options: RosterOptions): Promise<Roster> {
  const bytes = readBounded(path, ROSTER_BYTES_MAX);
  if (bytes === undefined) {
    throw new RosterError(
      `it is larger than ${ROSTER_BYTES_MAX / 2 ** 20} MiB, the most that a roster may have`,
      'give the CSV file that lists the students',
    );
  }
  const { encoding } = options;
  const table = readTable(rosterTextOf(bytes, { encoding }));
  const kind = detectRosterKind(table);
  const rosterEntries = parseEntries(table, kind, options.lab);
  if (rosterEntries.entries.length === 0) throw new RosterError('it lists nobody');
  if (options.due !== undefined && rosterEntries.ambiguousTimeColumns.length > 0) {
    throw new RosterError(
      `several columns say when work was handed in: ${rosterEntries.ambiguousTimeColumns.join(', ')}`,
      `${options.lab === undefined ? 'name the lab with --lab, or ' : ''}take out the columns of other assignments`,
    );
  }
  const teamList = options.ignoresTeams ? NO_TEAMS : options.teamList;
  const listed = teamList
    ? withListedTeams(rosterEntries.entries, teamList)
    : rosterEntries.entries;
  const location = options.storedMatches ? undefined : await locateDownload(path, listed, options);
  const matches = location?.type === 'found' ? location.folder : undefined;
  const entries = listed.map(({ dir, ...entry }) => {
    const { keys } = entry;
    const upload: Upload = dir
      ? { type: 'explicit-path', path: resolveStudentDir(path, dir) }
      : { type: 'none' };
    const match = matches?.byStudent.get(keys) ?? {
      ...options.storedMatches?.get(entry.name),
      upload,
    };
    // A student may have resubmitted since the roster was exported, so prefer the upload's time.
    const isOutdated = kind?.platform === 'gradescope' && match.platformTime !== undefined;
    return withMatch(isOutdated ? { ...entry, time: undefined } : entry, match);
  });
  const timedRoster = applyTimes(entries, options, rosterEntries.possibleTimeColumns);
  const { students, summary } = shareWithinTeams(
    timedRoster.students,
    teamUploadsIn(matches),
    teamList ? undefined : rosterEntries.teamHeader,
  );
  return {
    students,
    table,
    kind,
    savedAt: statSync(path).mtime,
    summary: [
      ...describeFile(basename(path), {
        table,
        kind,
        encoding,
        rosterEntries,
        students: students.length,
      }),
      ...summary,
      ...timedRoster.summary,
    ],
    uploadSummary: describeUploads(students, location, dirname(resolve(path))),
    location,
    deadline: timedRoster.deadline,
  };
}

async function locateDownload(
  roster: string,
  entries: readonly RosterEntry[],
  { submissions }: RosterOptions,
) {
  const base = statDownload(submissions ?? dirname(roster));
  if (base === undefined) {
    throw new RosterError(
      `--submissions ${JSON.stringify(submissions)} is no folder and no zip file`,
      'give the download of the platform, or the folder that holds those of the students',
    );
  }
  const keys = entries.flatMap(({ dir, keys }) => (dir === '' ? keys : []));
  if (keys.length === 0) return undefined;
  const isExplicit = submissions !== undefined;
  return locateUploads(keys, base, { isExplicit, roster: resolve(roster) });
}

/** A roster that was written on Windows separates with `\`. */
const resolveStudentDir = (roster: string, dir: string) =>
  resolve(dirname(roster), dir.replaceAll('\\', '/'));

type MatchedEntry = Omit<Student, 'submittedAt'> & Pick<RosterEntry, 'time' | 'extensions'>;

function handInOf({ upload, isMarkedLate, platform, commit }: Match): HandIn {
  // An upload to a platform may contain a repository, but its time is that of the upload.
  const hasCommits = commit !== undefined || (!platform && repositoryOf(upload));
  return { upload, ...(hasCommits && { hasCommits: true }), ...(isMarkedLate && { isMarkedLate }) };
}

/** Adds the upload, and uses the platform's timestamp if the roster has none. */
function withMatch({ keys, ...entry }: Omit<RosterEntry, 'dir'>, match: Match): MatchedEntry {
  const { platformTime } = match;
  const time =
    entry.time ??
    (platformTime ? parseTimeCell(`the submission of ${entry.name}`, platformTime) : undefined);
  const { hasCommits, ...handIn } = handInOf(match);
  return {
    ...entry,
    ...handIn,
    ...(hasCommits && !time && { hasCommits }),
    team: match.team ?? keys.team,
    time,
    ...(platformTime ? { platformTime } : {}),
  };
}

/** Resolves the times to instants, and keeps each student's latest row. @throws {RosterError} */
function applyTimes(
  rosterEntries: readonly MatchedEntry[],
  options: RosterOptions,
  possibleTimeColumns: readonly string[] = [],
) {
  const extended = new Set(options.extended?.map(foldCase));
  const entries = rosterEntries.map((entry) =>
    entry.extensions?.unreadable.length && keysOf(entry).some((key) => extended.has(key))
      ? { ...entry, extensions: { ...entry.extensions, unreadable: [] } }
      : entry,
  );
  const times = new TimeColumn(
    [
      ...entries.flatMap(({ time }) => time ?? []),
      ...(options.due === undefined
        ? []
        : entries.flatMap(({ extensions }) => extensions?.dates ?? [])),
    ],
    options,
  );
  const { latest, duplicates } = keepLatestEntries(entries, times);
  const deadline = deadlineOf(options);
  if (
    deadline &&
    possibleTimeColumns.length > 0 &&
    entries.every(({ time, hasCommits }) => !time && !hasCommits)
  ) {
    throw new RosterError(
      'no column is known to say when work was handed in, so --due would count nobody as late',
      `if ${possibleTimeColumns.map((name) => JSON.stringify(name)).join(' or ')} does, call it submitted_at; if not, leave --due out`,
    );
  }
  if (deadline) times.requireUnambiguous(latest, deadline);
  const students = latest
    .map((entry): Student => {
      const { time, extensions, ...student } = entry;
      return {
        ...student,
        ...(deadline && times.extensionOf(entry)),
        ...(time && { submittedAt: new Date(times.instantOf(time)).toISOString() }),
      };
    })
    .sort((a, b) => (a.name < b.name ? -1 : 1));
  const summary: SummaryLine[] = [
    ...(duplicates.length > 0 ? [['Twice', duplicates.join('; ')] as const] : []),
    ...(times.description ? [['Times', times.description] as const] : []),
  ];
  return { students, summary, deadline };
}

/** Keeps the latest submission of each student. @throws {RosterError} if that is ambiguous */
function keepLatestEntries(entries: readonly MatchedEntry[], times: TimeColumn) {
  const byName = groupBy(entries, ({ name }) => [name.toLowerCase()]);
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

function isLater(candidate: MatchedEntry, other: MatchedEntry, times: TimeColumn): boolean {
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
  items: readonly T[],
  { index, count }: { index: number; count: number },
): T[] {
  return items.filter((_, i) => i % count === index - 1);
}
