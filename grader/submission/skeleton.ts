/**
 * Completes a submission from the skeleton of its lab. A student who submits only the files of the
 * first parts earns the points of those parts, and is told which files came from the skeleton.
 */

import { copyFileSync, existsSync, mkdirSync, readdirSync } from 'node:fs';
import { dirname, join, posix, sep } from 'node:path';
import type { Lab } from '../lab/lab.ts';
import {
  givenFileTest,
  type Language,
  languageOf,
  languagesOf,
  skeletonFolder,
} from '../lab/language.ts';
import type { BuildProblem } from '../results/report.ts';
import { sanitizeLine } from '../results/sanitize.ts';
import { isSource } from './collect.ts';

type LabFiles = Pick<Lab, 'slug' | 'given'>;

export const skeletonFile = (slug: string, name: string, language?: Language) =>
  join(skeletonFolder(slug, language), name);

/** The source files of the skeleton that a student edits, as sorted paths with `/`. */
export function editableFiles(lab: LabFiles, language?: Language): readonly string[] {
  const isGiven = givenFileTest(lab);
  return readdirSync(skeletonFolder(lab.slug, language), { recursive: true, encoding: 'utf8' })
    .map((name) => name.split(sep).join('/'))
    .filter((name) => isSource(name) && !isGiven(name))
    .sort();
}

const editableFilesBySlug = new Map<string, readonly string[]>();

/** The same for all languages of the lab. A search asks for them in each folder. */
export const allEditableFiles = (lab: LabFiles) =>
  editableFilesBySlug.getOrInsertComputed(lab.slug, () =>
    languagesOf(lab).flatMap((language) => editableFiles(lab, language)),
  );

/** The language of a submission, which may lack its entry file. */
export const languageOfPartial = (lab: Lab, folder: string): Language =>
  languageOf(lab, folder) ??
  languagesOf(lab).find((language) =>
    editableFiles(lab, language).some((name) => existsSync(join(folder, name))),
  ) ??
  'typescript';

export interface SkeletonFillResult {
  /** Sentences for the student about the files that were missing. */
  readonly notes: readonly string[];
  readonly problems: readonly BuildProblem[];
}

/**
 * Copies the missing files into `folder`.
 *
 * @param submittedFiles the names of all that the student submitted, including unusable files
 */
export function completeFromSkeleton(
  lab: LabFiles,
  language: Language,
  folder: string,
  submittedFiles: readonly string[],
): SkeletonFillResult {
  const missingFiles = editableFiles(lab, language).filter(
    (name) => !submittedFiles.includes(name),
  );
  // Names that differ in case only are one file on Windows and macOS, and two on Linux.
  const problems = missingFiles.flatMap((name) =>
    submittedFiles
      .filter((submittedName) => submittedName.toLowerCase() === name.toLowerCase())
      .map((submittedName) => misnamedFileProblem(name, submittedName)),
  );
  const filesToCopy = missingFiles.filter((name) => !existsSync(join(folder, name)));
  if (problems.length > 0 || filesToCopy.length === 0) return { notes: [], problems };
  for (const name of filesToCopy) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    copyFileSync(skeletonFile(lab.slug, name, language), join(folder, name));
  }
  const hints = filesToCopy.flatMap((name) => {
    const similarName = findSimilarFileName(lab, name, submittedFiles);
    return similarName === undefined ? [] : `If ${similarName} is your ${name}, rename it.`;
  });
  const note = `Not handed in, and taken from the skeleton of ${lab.slug}: ${filesToCopy.join(', ')}.`;
  return { notes: [note, ...hints], problems };
}

export const misnamedFileProblem = (name: string, similarName: string): BuildProblem => ({
  where: '',
  text: `the submission has no ${name}: it has ${similarName}`,
  advice: `Rename it to ${name}, and hand in again.`,
});

/** Finds a misnamed `server.ts`: `Server.ts`, `server (1).ts`, `server.ts.txt`, `ada_server.js`. */
export function findSimilarFileName(
  lab: LabFiles,
  name: string,
  files: readonly string[],
): string | undefined {
  const wordsOf = (path: string) =>
    ` ${path
      .toLowerCase()
      .split(/[^a-z]+/)
      .join(' ')} `;
  const stem = wordsOf(posix.parse(name).name);
  const labFileNames = [...allEditableFiles(lab), ...lab.given];
  const match = files.find((file) => {
    const baseName = posix.basename(file);
    const isProgram =
      /\.(tsx?|[cm]?js|mts|go|py|tla|cfg|txt)$/i.test(baseName) && !baseName.includes('.test.');
    return isProgram && !labFileNames.includes(baseName) && wordsOf(baseName).includes(stem);
  });
  return match && sanitizeLine(match, 100);
}
