/**
 * Matches students to their submission folders. A folder is named after the student, or follows the
 * naming scheme of a Moodle, Canvas or Gradescope download. A folder that could belong to two
 * students is assigned to neither.
 */
import { type Dirent, existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parse } from 'yaml';
import { z } from 'zod';
import { RosterError } from './roster-error.ts';

/** The keys by which a student's folder can be recognised. */
export interface StudentKeys {
  readonly name: string;
  /** Unique ids, prefixed by their kind, because 12 is a different person on each platform. */
  readonly ids: readonly Id[];
  /** Full names and the local parts of email addresses. Two students may share one. */
  readonly aliases: readonly string[];
}

/** `own` is a login, student number or email address. The others are a platform's numbers. */
export type Id = `${'own' | 'moodle' | 'canvas' | 'submission'}:${string}`;

export interface FolderMatches {
  /** The folder that contains the students' folders. */
  readonly base: string;
  /** The absolute path of each student's folder, by student name. */
  readonly folders: ReadonlyMap<string, string>;
  /** The reason why a match is ambiguous, by student name. */
  readonly unclear: ReadonlyMap<string, string>;
  /** The names of the folders that match no student. */
  readonly unclaimed: readonly string[];
  /** The submission time that Gradescope recorded, by student name. */
  readonly times: ReadonlyMap<string, string>;
  /** Set if several folders contain submissions. The user has to choose one. */
  readonly ambiguousBases?: readonly string[];
}

/** Searches `base`. If no student's folder is there, searches the one subfolder that has some. */
export function matchFolders(keys: readonly StudentKeys[], base: string): FolderMatches {
  const direct = matchFoldersIn(keys, base);
  if (direct.folders.size + direct.unclear.size > 0) return direct;
  const inSubfolders = foldersIn(base)
    .map((name) => matchFoldersIn(keys, join(base, name)))
    .filter(({ folders, unclear }) => folders.size + unclear.size > 0);
  const [only] = inSubfolders;
  if (only !== undefined && inSubfolders.length === 1) return only;
  return inSubfolders.length === 0
    ? direct
    : { ...direct, ambiguousBases: inSubfolders.map((item) => item.base) };
}

/** A possible match of a student and a folder. A higher weight means a more reliable match. */
interface CandidateMatch {
  readonly student: string;
  readonly entry: FolderKeys;
  readonly weight: number;
}

function matchFoldersIn(keys: readonly StudentKeys[], base: string): FolderMatches {
  const submitters = readSubmitters(base);
  const entries = foldersIn(base).map((folder) => folderKeysOf(folder, submitters.get(folder)));
  const bestMatchesOf = matchFinder(entries);
  const claims = keys.map((student) => ({ name: student.name, own: bestMatchesOf(student) }));
  const byEntry = groupBy(
    claims.flatMap(({ own }) => own),
    ({ entry }) => [entry],
  );
  const folders = new Map<string, string>();
  const unclear = new Map<string, string>();
  const times = new Map<string, string>();
  for (const { name, own } of claims) {
    const [claim] = own;
    if (claim === undefined) continue;
    const { entry, weight } = claim;
    const competingClaim = byEntry
      .get(entry)
      ?.find((other) => other.student !== name && other.weight >= weight);
    if (own.length > 1) {
      unclear.set(name, `could be ${own.map((item) => item.entry.folder).join(' or ')}`);
    } else if (competingClaim !== undefined && !entry.isGroup) {
      unclear.set(name, `${entry.folder} could also be that of ${competingClaim.student}`);
    } else {
      folders.set(name, resolve(base, entry.folder));
      if (entry.submittedAt) times.set(name, entry.submittedAt);
    }
  }
  const unclaimed = entries.filter((entry) => !byEntry.has(entry)).map(({ folder }) => folder);
  return { base, folders, unclear, unclaimed, times };
}

/** Returns a function that finds a student's best matches: by name, else by id, else by alias. */
function matchFinder(
  entries: readonly FolderKeys[],
): (student: StudentKeys) => readonly CandidateMatch[] {
  const byName = groupBy(entries, ({ folder }) => [foldCase(folder)]);
  const byId = groupBy(entries, ({ ids }) => ids.map(foldCase));
  const byAlias = groupBy(entries, ({ aliases }) => aliases.map(lettersOf));
  return ({ name, ids, aliases }) => {
    const matchesByPriority = [
      byName.get(foldCase(name)) ?? [],
      ids.flatMap((id) => byId.get(foldCase(id)) ?? []),
      aliases.flatMap((item) => byAlias.get(lettersOf(item)) ?? []),
    ];
    const best = matchesByPriority.findIndex((found) => found.length > 0);
    const found = new Set(matchesByPriority[best] ?? []);
    return [...found].map((entry) => ({
      student: name,
      entry,
      weight: matchesByPriority.length - best,
    }));
  };
}

function groupBy<T, K>(all: readonly T[], keysOf: (item: T) => readonly K[]): Map<K, T[]> {
  const groups = new Map<K, T[]>();
  for (const item of all) {
    for (const key of keysOf(item)) {
      const group = groups.get(key);
      if (group) group.push(item);
      else groups.set(key, [item]);
    }
  }
  return groups;
}

/**
 * Lists subfolders, but not symlinks, which could lead to another student's work. An unreadable
 * folder counts as empty.
 */
export function foldersIn(base: string): readonly string[] {
  let entries: Dirent[];
  try {
    entries = readdirSync(base, { withFileTypes: true });
  } catch {
    return [];
  }
  return entries
    .filter((entry) => entry.isDirectory() && !/^\.|^__MACOSX$/.test(entry.name))
    .filter(({ name }) => !existsSync(join(base, name, 'results.jsonl')))
    .map(({ name }) => name)
    .sort();
}

/** The keys that a folder's name or metadata gives for its owner. */
interface FolderKeys extends Omit<StudentKeys, 'name'> {
  readonly folder: string;
  readonly isGroup?: boolean;
  readonly submittedAt?: string;
}

const MOODLE = /^(.+)_(\d+)_assignsubmission_[a-z]+_?$/;
const CANVAS = /^([^_]+)(?:_LATE)?_(\d+)_/;
const GRADESCOPE = /^submission_(\d+)$/;

function folderKeysOf(folder: string, submitted: GradescopeSubmission | undefined): FolderKeys {
  const [, moodleName, participant] = MOODLE.exec(folder) ?? [];
  if (moodleName) return { folder, ids: [`moodle:${participant}`], aliases: [moodleName] };
  const [, canvasName, user] = CANVAS.exec(folder) ?? [];
  if (canvasName) return { folder, ids: [`canvas:${user}`], aliases: [canvasName] };
  const [, submission] = GRADESCOPE.exec(folder) ?? [];
  if (submission === undefined) return { folder, ids: [`own:${folder}`], aliases: [folder] };
  const ids = submitted?.ids ?? [];
  return { folder, aliases: [], ...submitted, ids: [`submission:${submission}`, ...ids] };
}

const foldCase = (text: string) => text.normalize('NFC').toLowerCase();
/** Reduces a name to its letters and digits, so that `Müller, Zweite` matches `müllerzweite`. */
const lettersOf = (text: string) =>
  text
    .normalize('NFKD')
    .toLowerCase()
    .replace(/[^\p{L}\p{N}]/gu, '');

type GradescopeSubmission = Omit<FolderKeys, 'folder'>;

const METADATA = 'submission_metadata.yml';
const text = z
  .union([z.string(), z.number()])
  .nullish()
  .transform((value) => String(value ?? ''));
const metadata = z.record(
  z.string(),
  z.object({
    ':submitters': z.array(z.object({ ':name': text, ':sid': text, ':email': text })),
    ':created_at': text,
  }),
);

/** Reads the submitters of each folder from the metadata file of a Gradescope download. */
function readSubmitters(base: string): ReadonlyMap<string, GradescopeSubmission> {
  const file = join(base, METADATA);
  if (!existsSync(file)) return new Map();
  let parsed: ReturnType<typeof metadata.safeParse>;
  try {
    parsed = metadata.safeParse(parse(readFileSync(file, 'utf8')));
  } catch (error) {
    const [reason] = (error as Error).message.split('\n');
    throw new RosterError(`${file} is damaged: ${reason}`, 'download it again, or take it away');
  }
  if (!parsed.success) return new Map();
  return new Map(
    Object.entries(parsed.data).map(
      ([folder, { ':submitters': submitters, ':created_at': at }]) => {
        const identifiers = submitters
          .flatMap((item) => [item[':sid'], item[':email']])
          .filter(Boolean);
        const ids = identifiers.map((id): Id => `own:${id}`);
        const aliases = submitters.map((item) => item[':name']);
        return [folder, { ids, aliases, isGroup: submitters.length > 1, submittedAt: at }];
      },
    ),
  );
}
