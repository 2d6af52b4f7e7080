/**
 * Copies the usable files of an untrusted submission into a folder that the grader owns. Files that
 * no lab uses, such as notes and pictures, are skipped and listed, and so are links. Anything that
 * could leave the grader without a source file rejects the submission, such as a pipe or ten
 * thousand sources. Nothing is ever run from the original folder.
 */

import { createHash } from 'node:crypto';
import { type Dirent, mkdirSync, writeFileSync } from 'node:fs';
import { basename, dirname, extname, join, resolve } from 'node:path';
import { FILE_NAME_RULE, isAllowedName, isIgnored } from '../bundler/file-names.ts';
import { LANGUAGES } from '../lab/language-names.ts';
import type { BuildProblem } from '../results/report.ts';
import { sanitizeLine } from '../results/sanitize.ts';
import { entriesIn, firstLinkIn, readUntrusted } from './read.ts';
import { fileMeantAs, originalNamesOf } from './second-copy.ts';

export const LIMITS = {
  files: 200,
  fileBytes: 1024 * 1024,
  totalBytes: 8 * 1024 * 1024,
  depth: 8,
  /** The number of directory entries to look at before giving up. */
  entries: 50_000,
} as const;

/** The extensions of programs and specifications. Exceeding a limit with these is an error. */
const SOURCE_EXTENSIONS = new Set([
  ...Object.values(LANGUAGES).map(({ extension }) => extension),
  '.tla',
  '.cfg',
]);
export const isSource = (name: string) => SOURCE_EXTENSIONS.has(extname(name));
/** The extensions of documents that a lab may use. They are copied as far as the limits allow. */
const DOCUMENT_EXTENSIONS = new Set(['.json', '.md']);
export const hasSupportedExtension = (name: string) =>
  isSource(name) || DOCUMENT_EXTENSIONS.has(extname(name));

export const LINK_REASON = 'Links are not followed. Hand in the file itself.';

export interface SkippedFile {
  /** The path relative to the submission, sanitised for display. */
  readonly name: string;
  /** Worded to follow the name and a colon. */
  readonly reason: string;
}

export interface CollectResult {
  /** Why the submission was rejected; empty if it was copied. */
  readonly problems: readonly BuildProblem[];
  /** Relative paths of what was copied, sorted. */
  readonly files: readonly string[];
  /** The files that were skipped, except those that {@link isIgnored} matches. */
  readonly skippedFiles: readonly SkippedFile[];
  /** Sentences for the student about second copies that were taken for the file itself. */
  readonly notes: readonly string[];
  /** The hex SHA-256 of the names and contents of the copied files. */
  readonly hash: string;
}

interface CollectedFile {
  readonly name: string;
  readonly contents: Buffer;
}

/**
 * Copies the files of `folder` to `targetDir`, which must be empty and owned by the grader.
 *
 * @param labFiles the paths of the files that the lab expects
 */
export function collectFiles(
  folder: string,
  targetDir: string,
  labFiles: readonly string[] = [],
): CollectResult {
  const collector = new Collector(resolve(folder), labFiles);
  collector.collectAll();
  const files = collector.files.sort((a, b) => (a.name < b.name ? -1 : 1));
  const { problems, skippedFiles, notes } = collector;
  if (problems.length > 0) return { problems, skippedFiles, notes, files: [], hash: '' };
  const hash = createHash('sha256');
  for (const { name, contents } of files) {
    const path = join(targetDir, name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, contents, { flag: 'wx' });
    hash.update(`${name}\0${contents.length}\0`).update(contents);
  }
  return {
    problems,
    skippedFiles,
    notes,
    files: files.map(({ name }) => name),
    hash: hash.digest('hex'),
  };
}

class Collector {
  readonly files: CollectedFile[] = [];
  readonly problems: BuildProblem[] = [];
  readonly skippedFiles: SkippedFile[] = [];
  readonly notes: string[] = [];
  readonly #root: string;
  readonly #labFiles: readonly string[];
  readonly #namesByLowerCase = new Map<string, string>();
  readonly #documents: string[] = [];
  /** Entries whose names start with `_`. They may be helpers, but are often unused leftovers. */
  readonly #optionalEntries: { name: string; entry: Dirent; depth: number }[] = [];
  #isCollectingOptional = false;
  #entryCount = 0;
  #totalBytes = 0;

  constructor(root: string, labFiles: readonly string[]) {
    this.#root = root;
    this.#labFiles = labFiles;
  }

  collectAll(): void {
    const link = firstLinkIn(this.#root);
    if (link !== undefined) {
      this.#rejectSubmission(basename(link), 'a link', 'Hand in the folder itself.');
      return;
    }
    this.#visitFolder('', 0);
    // Documents come later, so that they cannot use up the limits that sources need.
    for (const name of this.#documents.splice(0)) this.#add(name);
    if (this.problems.length === 0) this.#collectOptional();
  }

  /** Copies as much as the limits still allow, files before folders, and skips the rest. */
  #collectOptional(): void {
    this.#isCollectingOptional = true;
    this.#optionalEntries.sort((a, b) => Number(b.entry.isFile()) - Number(a.entry.isFile()));
    for (const { name, entry, depth } of this.#optionalEntries) this.#classify(name, entry, depth);
    for (const name of this.#documents) this.#add(name);
  }

  #visitFolder(subfolder: string, depth: number): undefined {
    const entries = entriesIn(join(this.#root, subfolder));
    if (entries === undefined)
      return this.#rejectSubmission(subfolder, 'a folder that cannot be read');
    this.#entryCount += entries.length;
    if (this.#entryCount > LIMITS.entries) {
      return this.#rejectSubmission(subfolder, `more than ${LIMITS.entries} files and folders`);
    }
    const pathOf = (name: string) => (subfolder === '' ? name : `${subfolder}/${name}`);
    const originals = this.#originalsOfCopies(entries, pathOf);
    for (const entry of entries) {
      if (this.problems.length >= 10) return;
      if (isIgnored(entry.name)) continue;
      const name = pathOf(entry.name);
      const original = originals.get(entry.name);
      if (original !== undefined && depth <= LIMITS.depth) {
        this.notes.push(sanitizeLine(`${name} was graded as ${original}.`));
        this.#add(original, name);
        // The program may import `log-1.ts` by that name.
        if (!isAllowedName(entry.name) || extname(name) !== '.ts') continue;
      }
      if (entry.name.startsWith('_') && !this.#isCollectingOptional)
        this.#optionalEntries.push({ name, entry, depth });
      else this.#classify(name, entry, depth);
    }
  }

  /**
   * The path of each missing source, by the name of the second copy that stands for it. A name that
   * could be meant as it is, such as `phase-2.ts`, stands only for a file of the lab.
   */
  #originalsOfCopies(entries: readonly Dirent[], pathOf: (name: string) => string) {
    const names = entries
      .filter((entry) => !entry.isDirectory())
      .map(({ name }) => name)
      .filter(isSource);
    const isLabFile = (name: string) => this.#labFiles.includes(pathOf(name));
    const originals = new Map<string, string>();
    if (names.length > LIMITS.files) return originals;
    for (const name of names.filter((name) => !isLabFile(name))) {
      const candidates = originalNamesOf(name);
      const original =
        candidates.find(isLabFile) ??
        (isAllowedName(name) ? undefined : candidates.find(isAllowedName));
      if (original !== undefined && fileMeantAs(original, names) === name)
        originals.set(name, pathOf(original));
    }
    return originals;
  }

  #classify(name: string, entry: Dirent, depth: number): undefined {
    if (entry.isSymbolicLink()) return this.#skipLink(name);
    if (!entry.isDirectory() && !hasSupportedExtension(name))
      return this.#skip(name, 'No lab uses such files.');
    if (!isAllowedName(entry.name)) return this.#skip(name, FILE_NAME_RULE);
    if (entry.isDirectory()) return this.#visitFolder(name, depth + 1);
    if (!isSource(name)) this.#documents.push(name);
    else if (depth > LIMITS.depth)
      this.#rejectSubmission(name, `folders deeper than ${LIMITS.depth}`);
    else this.#add(name);
  }

  #add(name: string, sourceName = name): undefined {
    const reject = (reason: string) =>
      isSource(name) ? this.#rejectSubmission(name, reason) : this.#skip(name, reason);
    const collidingName = this.#namesByLowerCase.get(name.toLowerCase());
    if (collidingName !== undefined)
      return reject(`a name that differs from ${collidingName} in case only`);
    this.#namesByLowerCase.set(name.toLowerCase(), name);
    if (this.files.length >= LIMITS.files) return reject(`more than ${LIMITS.files} files`);
    const readResult = readUntrusted(this.#root, sourceName, LIMITS.fileBytes);
    if ('error' in readResult)
      return readResult.error.endsWith('link') ? this.#skipLink(name) : reject(readResult.error);
    if (this.#totalBytes + readResult.contents.length > LIMITS.totalBytes) {
      return reject(`more than ${LIMITS.totalBytes} bytes in all`);
    }
    this.#totalBytes += readResult.contents.length;
    this.files.push({ name, contents: readResult.contents });
  }

  /** The skeleton must not take the place of a file that the student believes to have handed in. */
  #skipLink(name: string): undefined {
    return this.#labFiles.includes(name)
      ? this.#rejectSubmission(name, 'a link', 'Hand in the file itself.')
      : this.#skip(name, LINK_REASON);
  }

  #skip(name: string, reason: string): undefined {
    this.skippedFiles.push({ name: sanitizeLine(name), reason });
  }

  #rejectSubmission(
    name: string,
    reason: string,
    advice = 'Take it out, and hand in again.',
  ): undefined {
    if (this.#isCollectingOptional) return this.#skip(name, reason);
    // A name with unusual characters is quoted, so that it cannot mislead the reader.
    const where = /^[\w./-]+$/.test(name) ? name : JSON.stringify(name);
    this.problems.push({ where, text: `the submission holds ${reason}`, advice });
  }
}
