/**
 * Finds the submissions in a folder. Students submit a lab's folder, a folder of such folders, a
 * whole repository, or any of these inside `Submission 3 (final)`. So subfolders are searched, and
 * labs whose files have the same names are distinguished by their contents.
 */

import { type Dirent, lstatSync, readFileSync, realpathSync } from 'node:fs';
import { basename, dirname, join, posix, relative, sep } from 'node:path';
import { isIgnored } from '../bundler/file-names.ts';
import type { Lab } from '../lab/lab.ts';
import {
  entryFilesOf,
  fileNameIn,
  givenFilesIn,
  givenFileTest,
  isForeign,
  type Language,
  languagesOf,
} from '../lab/language.ts';
import { LANGUAGE_NAMES } from '../lab/language-names.ts';
import { givenFile } from '../os/paths.ts';
import { DRILLS_FOLDER } from '../os/workspace.ts';
import { sanitizeLine } from '../results/sanitize.ts';
import { abbreviateList } from './abbreviate.ts';
import { LIMITS } from './collect.ts';
import { entriesIn, readUntrusted } from './read.ts';
import { fileMeantAs, originalNamesOf } from './second-copy.ts';
import { allEditableFiles, editableFiles, skeletonFile } from './skeleton.ts';
import { isZip } from './zip.ts';

export interface Submission {
  readonly lab: Lab;
  /** The real path of the folder that contains the lab's files. */
  readonly folder: string;
  /** Notes for the student if only part of the submission was graded. */
  readonly notes?: readonly string[];
}

/**
 * Names of folders and files are relative to the folder that was searched; '.' is that folder
 * itself.
 */
export type SubmissionSearchResult =
  | { readonly type: 'found'; readonly submissions: readonly Submission[] }
  /** No submission was found. `files` and `links` are what the folder has instead. */
  | {
      readonly type: 'none';
      readonly files: readonly string[];
      readonly links: readonly string[];
      /** Set for a student's copy of the course, in which `lab start` would begin a lab. */
      readonly isWorkspace?: true;
    }
  /** There is a submission, but not of the requested lab. */
  | { readonly type: 'wrong-lab'; readonly folder: string; readonly labs: readonly string[] }
  /** One folder that could be any of these labs. */
  | { readonly type: 'ambiguous'; readonly folder: string; readonly labs: readonly string[] }
  /** Several folders that hold the same lab. */
  | { readonly type: 'duplicate'; readonly lab: string; readonly folders: readonly string[] };

const DEPTH_MAX = 5;
const FOLDERS_MAX = 2000;

/**
 * Searches `folder`, which may be a symlink itself. No symlink below it is followed.
 *
 * @param labs all labs, since a folder may hold another lab that resembles the requested one
 * @param requestedLab restricts the search to one lab
 */
export function findSubmissions(
  folder: string,
  labs: readonly Lab[],
  requestedLab?: Lab,
): SubmissionSearchResult {
  const root = realpathSync(folder);
  const wantedLabs = requestedLab ? [requestedLab] : labs;
  const { labFolders, strayFiles, ...contents } = findLabFolders(root, wantedLabs);
  // A second copy counts only where no file has the right name, and no zip file might.
  if (labFolders.length === 0 && !contents.files.some(isZip))
    labFolders.push(...foldersWithCopies(root, contents.files, wantedLabs));
  const submissions: Submission[] = [];
  const otherLabFolders: { path: string; labs: readonly string[] }[] = [];
  for (const labFolderPath of labFolders) {
    const candidates = identifyLabs(labFolderPath, labs);
    const [lab] = candidates;
    const folder = relativePath(root, labFolderPath);
    const slugs = candidates.map(({ slug }) => slug);
    if (requestedLab !== undefined) {
      // Trust a user who names both folder and lab. A subfolder may clearly hold another lab.
      if (labFolderPath === root || slugs.includes(requestedLab.slug))
        submissions.push({ lab: requestedLab, folder: labFolderPath });
      else otherLabFolders.push({ path: labFolderPath, labs: slugs });
    } else if (candidates.length > 1) return { type: 'ambiguous', folder, labs: slugs };
    else if (lab) submissions.push({ lab, folder: labFolderPath });
  }
  if (submissions.length === 0) {
    const [other] = otherLabFolders;
    if (other === undefined || requestedLab === undefined) return { type: 'none', ...contents };
    // Contents can mislead, and a solution must not earn 0 points for resembling another lab.
    if (otherLabFolders.length === 1 && !isNamedAfterLab(other.path, labs)) {
      return { type: 'found', submissions: [{ lab: requestedLab, folder: other.path }] };
    }
    return { type: 'wrong-lab', folder: relativePath(root, other.path), labs: other.labs };
  }
  for (const { lab } of submissions) {
    const duplicates = submissions.filter((other) => other.lab === lab);
    const folders = duplicates.map((submission) => relativePath(root, submission.folder));
    if (duplicates.length > 1) return { type: 'duplicate', lab: lab.slug, folders };
  }
  const sortedSubmissions = submissions.sort((a, b) => labs.indexOf(a.lab) - labs.indexOf(b.lab));
  return {
    type: 'found',
    submissions: sortedSubmissions.map((submission) =>
      withStrayFilesNote(submission, root, strayFiles),
    ),
  };
}

/** The folders that hold an entry file under a name such as `payments (1).ts`. */
function foldersWithCopies(root: string, files: readonly string[], labs: readonly Lab[]) {
  const entryNames = labs.flatMap(entryFilesOf);
  const copies = files.filter((file) =>
    originalNamesOf(posix.basename(file)).some((name) => entryNames.includes(name)),
  );
  return new Set(copies.map((file) => join(root, posix.dirname(file))));
}

function withStrayFilesNote(
  submission: Submission,
  root: string,
  strayFiles: readonly string[],
): Submission {
  if (strayFiles.length === 0) return submission;
  const note = `${relativePath(root, submission.folder)} was graded, not ${abbreviateList(strayFiles)}.`;
  return { ...submission, notes: [sanitizeLine(note)] };
}

/**
 * Finds a submission that lacks its entry file, by the other files that a student edits.
 *
 * @param files the files listed by an unsuccessful search of `folder`
 */
export function findIncompleteSubmission(
  folder: string,
  files: readonly string[],
  { labs, requestedLab }: { labs: readonly Lab[]; requestedLab: Lab },
): SubmissionSearchResult | undefined {
  const editableNames = allEditableFiles(requestedLab);
  const submittedFiles = files.filter((file) =>
    editableNames.some((name) => fileMeantAs(name, [posix.basename(file)])),
  );
  const folders = [...new Set(submittedFiles.map((file) => posix.dirname(file)))].filter(
    (name) => !isNamedAfterLab(name, labs),
  );
  const [subfolder] = folders;
  if (subfolder === undefined) return undefined;
  if (folders.length > 1) return { type: 'duplicate', lab: requestedLab.slug, folders };
  return {
    type: 'found',
    submissions: [{ lab: requestedLab, folder: realpathSync(join(folder, subfolder)) }],
  };
}

const isNamedAfterLab = (folder: string, labs: readonly Lab[]) =>
  labs.some(({ slug }) => slug === basename(folder));

const relativePath = (root: string, folder: string) =>
  relative(root, folder).split(sep).join('/') || '.';

/** Finds the folders of labs, breadth first, without descending into them. */
function findLabFolders(root: string, labs: readonly Lab[]) {
  const slugs = new Set(labs.map((lab) => lab.slug));
  const labFolders: string[] = [];
  const strayFiles: string[] = [];
  const files: string[] = [];
  const links: string[] = [];
  let level = [root];
  let visitedCount = 0;
  let isWorkspace = false;
  for (let depth = 0; depth <= DEPTH_MAX && level.length > 0; depth++) {
    const next: string[] = [];
    for (const folder of level) {
      if (++visitedCount > FOLDERS_MAX) break;
      const children = (entriesIn(folder) ?? []).filter(({ name }) => !isIgnored(name));
      const labFiles = new Set(labs.flatMap((lab) => labFilesIn(folder, children, lab)));
      if (labFiles.size > 0) {
        const workFolders = labFoldersInWork(folder, children, labs);
        labFolders.push(...workFolders);
        if (workFolders.length === 0 || holdsAnotherLab(folder, workFolders, labs))
          labFolders.push(folder);
        else
          for (const { name } of labFiles) strayFiles.push(relativePath(root, join(folder, name)));
        continue;
      }
      const names = new Set(children.map(({ name }) => name));
      // In a copy of the whole course, `labs/` is ours and the student's work is in `work/`.
      const isCourse = names.has('labs') && names.has('grader');
      isWorkspace ||= isCourse || dependsOnCourse(folder);
      for (const entry of children) {
        const path = join(folder, entry.name);
        if (isCourse && entry.name !== 'work' && !slugs.has(entry.name)) continue;
        if (entry.name === DRILLS_FOLDER && names.has('work')) continue;
        if (entry.isDirectory()) next.push(path);
        else if (!entry.isSymbolicLink()) files.push(relativePath(root, path));
        // Keep a symlink that is named after a lab, so that `collectFiles` rejects it with a
        // message.
        else if (slugs.has(entry.name)) labFolders.push(path);
        else links.push(relativePath(root, path));
      }
    }
    level = next;
  }
  return { labFolders, strayFiles, files, links, ...(isWorkspace ? { isWorkspace } : {}) };
}

/** The lab folders in `work/` (`folder` or its child), which take precedence over loose files. */
function labFoldersInWork(
  folder: string,
  children: readonly Dirent[],
  labs: readonly Lab[],
): string[] {
  if (basename(dirname(folder)) === 'work' && isNamedAfterLab(folder, labs)) return [];
  const hasWork = children.some((entry) => entry.name === 'work' && entry.isDirectory());
  if (!hasWork && basename(folder) !== 'work') return [];
  const work = hasWork ? join(folder, 'work') : folder;
  return (entriesIn(work) ?? []).flatMap((entry) => {
    const lab = labs.find(({ slug }) => slug === entry.name);
    const path = join(work, entry.name);
    return lab && entry.isDirectory() && containsLab(path, entriesIn(path) ?? [], lab) ? path : [];
  });
}

/** Whether the loose files of a folder are clearly a lab that `work/` lacks. */
function holdsAnotherLab(
  folder: string,
  workFolders: readonly string[],
  labs: readonly Lab[],
): boolean {
  const candidates = identifyLabs(folder, labs);
  return candidates.length === 1 && !workFolders.some((path) => isNamedAfterLab(path, candidates));
}

const containsLab = (folder: string, children: readonly Dirent[], lab: Lab) =>
  labFilesIn(folder, children, lab).length > 0;

/** The files that mark a lab: its entry file, or any file to edit in a folder with its name. */
function labFilesIn(folder: string, children: readonly Dirent[], lab: Lab): readonly Dirent[] {
  const names = [
    ...entryFilesOf(lab),
    ...(lab.slug === basename(folder) ? allEditableFiles(lab) : []),
  ];
  return children.filter((entry) => names.includes(entry.name) && !entry.isDirectory());
}

function dependsOnCourse(folder: string): boolean {
  const manifest = readUntrusted(folder, 'package.json', LIMITS.fileBytes);
  return 'contents' in manifest && manifest.contents.includes('"faultlab"');
}

/** The labs that a folder may hold. There are several only if its files are ambiguous. */
function identifyLabs(folder: string, labs: readonly Lab[]): readonly Lab[] {
  const labsMatchingName = labs.filter((lab) => lab.slug === basename(folder));
  if (lstatSync(folder).isSymbolicLink()) return labsMatchingName;
  const children = entriesIn(folder) ?? [];
  if (labsMatchingName.some((lab) => containsLab(folder, children, lab))) return labsMatchingName;
  const names = children.map(({ name }) => name);
  const labsWith = (has: (name: string) => unknown) =>
    labs.filter((lab) => entryFilesOf(lab).some(has));
  const labsWithEntry = labsWith((name) => names.includes(name));
  if (labsWithEntry.length === 0 && labsMatchingName.length > 0) return labsMatchingName;
  const labsMatchingEntry =
    labsWithEntry.length > 0 ? labsWithEntry : labsWith((name) => fileMeantAs(name, names));
  if (labsMatchingEntry.length <= 1) return labsMatchingEntry;
  const hasEntryIn = (language: Language) => (lab: Lab) =>
    languagesOf(lab).includes(language) && fileMeantAs(fileNameIn(language, lab.entry), names);
  const language = LANGUAGE_NAMES.find((name) => labsMatchingEntry.some(hasEntryIn(name)));
  const starters = new Map(
    labsMatchingEntry
      .filter(hasEntryIn(language ?? 'typescript'))
      .map((lab) => [lab, starterFilesOf(lab, language)]),
  );
  const submittedFiles = new Map<string, string>();
  for (const name of new Set(starters.values().flatMap((files) => files.keys()))) {
    const readResult = readUntrusted(folder, fileMeantAs(name, names) ?? name, LIMITS.fileBytes);
    if ('contents' in readResult) submittedFiles.set(name, readResult.contents.toString());
  }
  return identifyByLines(submittedFiles, starters) ?? identifyByExports(submittedFiles, starters);
}

type Files = ReadonlyMap<string, string>;
/** The labs in question, each with its starter files in the language of the submission. */
type Starters = ReadonlyMap<Lab, Files>;

/** Identifies the lab by lines that occur in only one lab's starter files; undefined if unclear. */
function identifyByLines(files: Files, starters: Starters): readonly Lab[] | undefined {
  const submittedLines = linesOf(files);
  const labCountByLine = new Map<string, number>();
  for (const starter of starters.values()) {
    for (const line of linesOf(starter))
      labCountByLine.set(line, (labCountByLine.get(line) ?? 0) + 1);
  }
  const scores = [...starters].map(([lab, starter]) => {
    const uniqueLines = [...linesOf(starter)].filter((line) => labCountByLine.get(line) === 1);
    return { lab, score: uniqueLines.filter((line) => submittedLines.has(line)).length };
  });
  const [first, second] = scores.sort((a, b) => b.score - a.score);
  const isUnambiguous = first && first.score >= 2 && first.score >= 2 * (second?.score ?? 0);
  return isUnambiguous ? [first.lab] : undefined;
}

/** Identifies the lab by file names and exports: the largest skeleton that is fully present. */
function identifyByExports(files: Files, starters: Starters): readonly Lab[] {
  const submittedExports = exportsOf(files, () => false);
  const skeletons = [...starters].map(([lab, starter]) => ({
    lab,
    exports: [...exportsOf(starter, givenFileTest(lab))],
  }));
  const fullMatches = skeletons.filter(({ exports }) =>
    exports.every((name) => submittedExports.has(name)),
  );
  const maxExports = Math.max(...fullMatches.map(({ exports }) => exports.length));
  const best = fullMatches
    .filter(({ exports }) => exports.length === maxExports)
    .map(({ lab }) => lab);
  return best.length > 0 ? best : [...starters.keys()];
}

/** Lists files and their exports, as in `runbook.ts` and `runbook.ts async function repair`. */
function exportsOf(files: Files, isGiven: (name: string) => boolean): ReadonlySet<string> {
  const exportPattern = /^export (default|(?:async |abstract )*(?:function|class|const) \w+)/gm;
  const studentFiles = [...files].filter(([name]) => !isGiven(name));
  return new Set(
    studentFiles.flatMap(([name, text]) => [
      name,
      ...[...text.matchAll(exportPattern)].map(([, declaration]) => `${name} ${declaration}`),
    ]),
  );
}

const skeletonCache = new Map<string, Files>();

/** The skeleton and given files of a lab: name → contents. */
function starterFilesOf(lab: Lab, language: Language | undefined): Files {
  const { slug, given } = lab;
  return skeletonCache.getOrInsertComputed(`${slug} ${language}`, () => {
    const paths = [
      ...editableFiles(lab, language).map(
        (name) => [name, skeletonFile(slug, name, language)] as const,
      ),
      ...(isForeign(language)
        ? givenFilesIn(language, lab)
        : given.map((name) => [name, givenFile(slug, name)] as const)),
    ];
    return new Map(paths.map(([name, path]) => [name, readFileSync(path, 'utf8')]));
  });
}

/** The lines that are long enough to be distinctive, unlike brackets and blank lines. */
function linesOf(files: Files): ReadonlySet<string> {
  const lines = [...files.values()].flatMap((text) => text.split('\n'));
  return new Set(lines.map((line) => line.trim()).filter((line) => line.length >= 12));
}
