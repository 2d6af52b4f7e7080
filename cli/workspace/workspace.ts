/**
 * Manages a student's files in `work/<lab>/`. Nothing here overwrites or removes a file without a
 * backup.
 */

import {
  constants,
  copyFileSync,
  existsSync,
  readdirSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join, relative, sep } from 'node:path';
import type { Lab } from '../../grader/lab/lab.ts';
import { givenFilesIn, isForeign, type Language, languageOf } from '../../grader/lab/language.ts';
import { makeFolders } from '../../grader/os/files.ts';
import { findWorkspace as findCourseWorkspace, findDrill } from '../../grader/os/workspace.ts';
import { UsageError } from '../terminal/errors.ts';
import { copyFolder } from './copy-folder.ts';
import { labFolder } from './root.ts';

/** The folder whose `work/` and `.lab/` a command uses: the drill that it runs in, if any. */
export const findWorkspace = (cwd = process.cwd()): string =>
  findDrill(cwd) ?? findCourseWorkspace(cwd);

export function workFolder(root: string, slug: string): string {
  return join(root, 'work', slug);
}

/** The language of the work on a lab; undefined if it is not begun. */
export const workLanguage = (root: string, lab: Pick<Lab, 'slug' | 'entry'>) =>
  languageOf(lab, workFolder(root, lab.slug));

/**
 * Formats a path as a user would type it: relative if it is below `cwd`, and otherwise unchanged.
 */
export function displayPath(path: string, cwd = process.cwd()): string {
  const relativePath = relative(cwd, path);
  return relativePath === '' ? '.' : relativePath.startsWith('..') ? path : relativePath;
}

const TOOL_FOLDERS = ['node_modules', '__pycache__', 'venv'];

/**
 * All files below a folder, sorted, without those of tools and hidden files. Paths are relative and
 * use `/` on every platform, as in a lab's definition.
 */
export function listFiles(folder: string, subfolder = ''): string[] {
  if (!existsSync(join(folder, subfolder))) return [];
  return readdirSync(join(folder, subfolder), { withFileTypes: true })
    .filter((e) => !e.name.startsWith('.') && !TOOL_FOLDERS.includes(e.name))
    .flatMap((e) => {
      const path = join(subfolder, e.name).replaceAll(sep, '/');
      return e.isDirectory() ? listFiles(folder, path) : [path];
    })
    .sort();
}

type LabFiles = Pick<Lab, 'slug' | 'entry' | 'given'>;

interface StartOptions {
  /** @default the language of the existing work, or else TypeScript */
  readonly language?: Language | undefined;
  readonly labDir?: string;
}

/** The source path of each initial file, by name. For a given file, the grader's own copy wins. */
function startingFiles(
  lab: LabFiles,
  { language, labDir = labFolder(lab.slug) }: StartOptions,
): Map<string, string> {
  const skeleton = join(labDir, isForeign(language) ? language : 'skeleton');
  const files = new Map(listFiles(skeleton).map((name) => [name, join(skeleton, name)]));
  if (isForeign(language)) return new Map([...files, ...givenFilesIn(language, lab)]);
  for (const name of lab.given) {
    if (existsSync(join(labDir, name))) files.set(name, join(labDir, name));
  }
  return files;
}

/** Copies the skeleton into `work/<lab>/`; existing files are kept as they are. */
export function copySkeleton(
  root: string,
  lab: LabFiles,
  options: StartOptions = {},
  folder = workFolder(root, lab.slug),
): { created: string[]; existing: string[] } {
  const created: string[] = [];
  const existing: string[] = [];
  const { language = languageOf(lab, folder) } = options;
  for (const [name, source] of startingFiles(lab, { ...options, language })) {
    const target = join(folder, name);
    makeFolders(dirname(target));
    try {
      copyFileSync(source, target, constants.COPYFILE_EXCL);
      created.push(name);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
      existing.push(name);
    }
  }
  return { created, existing };
}

/** The path `.lab/backups/<name>-<time>/`, which does not exist yet. */
export function newBackupFolder(root: string, name: string, now = new Date()): string {
  const timestamp = now.toISOString().slice(0, 19).replaceAll(':', '-');
  const base = join(root, '.lab', 'backups', `${name}-${timestamp}`);
  let folder = base;
  for (let i = 2; existsSync(folder); i++) folder = `${base}-${i}`;
  return folder;
}

/** Copies `work/<lab>/` to a new backup folder, and returns that. */
export function backUp(root: string, slug: string, now = new Date()): string {
  const target = newBackupFolder(root, slug, now);
  // Copy and then rename, so that an interrupted copy never looks like a backup.
  withStagingFolder(join(dirname(target), `${slug}.part`), (staging) => {
    copyFolder(workFolder(root, slug), staging);
    renameSync(staging, target);
  });
  return target;
}

/** Removes the folder afterwards, and before, as a killed process may have left it. */
function withStagingFolder(folder: string, use: (folder: string) => void): void {
  rmSync(folder, { recursive: true, force: true });
  try {
    use(folder);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/**
 * Backs up the folder and restores the skeleton. The folder itself stays, as a shell may be in it.
 * Nothing is removed before all is written, so a full disk changes nothing.
 */
export function resetLab(root: string, lab: LabFiles, options: StartOptions = {}): string {
  const folder = workFolder(root, lab.slug);
  const { language = languageOf(lab, folder) } = options;
  const backup = backUp(root, lab.slug);
  const oldNames = readdirSync(folder);
  // It is inside the folder, because a rename cannot cross file systems.
  withStagingFolder(join(folder, '.skeleton.part'), (staging) => {
    makeFolders(staging);
    copySkeleton(root, lab, { ...options, language }, staging);
    for (const name of oldNames)
      if (name !== basename(staging)) rmSync(join(folder, name), { recursive: true });
    for (const name of readdirSync(staging)) renameSync(join(staging, name), join(folder, name));
  });
  return backup;
}

/** Backs up the folder, and replaces these files in it. A full disk changes nothing. */
export function replaceFiles(
  root: string,
  slug: string,
  files: ReadonlyMap<string, string>,
): string {
  const folder = workFolder(root, slug);
  const backup = backUp(root, slug);
  withStagingFolder(join(folder, '.solution.part'), (staging) => {
    makeFolders(staging);
    for (const [name, text] of files) writeFileSync(join(staging, name), text);
    for (const name of files.keys()) renameSync(join(staging, name), join(folder, name));
  });
  return backup;
}

/** Returns `work/<lab>/`. @throws {UsageError} if it lacks the lab's entry file */
export function requireWorkFolder(root: string, lab: Pick<Lab, 'slug' | 'entry'>): string {
  const folder = workFolder(root, lab.slug);
  if (languageOf(lab, folder) !== undefined) return folder;
  const missingPath = existsSync(folder) ? join(folder, lab.entry) : folder;
  throw new UsageError({
    problem: `${displayPath(missingPath)} does not exist`,
    advice: `lab start ${lab.slug}`,
  });
}
