/**
 * Makes a temporary copy of a submission, next to copies of the labs that it builds on. Files that
 * the student left out come from the skeleton.
 */

import { lstatSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { Lab } from '../lab/lab.ts';
import { entryFilesOf, LANGUAGES, languageOf } from '../lab/language.ts';
import { describeLackingParts, partsLackingIn, whyNotAllowed } from '../lab/language-offer.ts';
import { loadLab } from '../lab/load.ts';
import { type BuildProblem, REFUSED_LANGUAGE } from '../results/report.ts';
import { collectFiles, type SkippedFile } from './collect.ts';
import { entriesIn } from './read.ts';
import { fileMeantAs } from './second-copy.ts';
import { allEditableFiles, completeFromSkeleton, languageOfPartial } from './skeleton.ts';
import { withTempFolder } from './temp-folder.ts';
import { isArchive } from './zip.ts';

export interface SubmissionCopy {
  /** The folder of the copy. */
  readonly folder: string;
  /** Copies of the submissions that it is built on, by lab. */
  readonly uses: Readonly<Record<string, string>>;
  readonly problems: readonly BuildProblem[];
  /** The files that were not copied because no lab can use them. */
  readonly skippedFiles: readonly SkippedFile[];
  /** Sentences for the student about files that were missing or ignored. */
  readonly notes: readonly string[];
  /** The hex SHA-256 digests of the copied folders, concatenated. */
  readonly hash: string;
}

/**
 * Calls `callback` with a copy of the submission in `folder`, and always removes the copy
 * afterwards.
 *
 * @param folder a real path, as `findSubmissions` returns it; a symlink in it is rejected
 * @param references trusted folders, such as reference solutions, that replace prerequisite labs.
 * They are not copied. Other prerequisites are looked up next to `folder`, then in it.
 */
export async function withSubmissionCopy<T>(
  lab: Lab,
  folder: string,
  references: Readonly<Record<string, string>>,
  callback: (copy: SubmissionCopy) => Promise<T>,
): Promise<T> {
  return withTempFolder(async (tempDir) => {
    const problems: BuildProblem[] = [];
    const skippedFiles: SkippedFile[] = [];
    const notes: string[] = [];
    const hashes: string[] = [];
    const copyLab = (labToCopy: Lab, sourceDir: string) => {
      const targetDir = join(tempDir, labToCopy.slug);
      mkdirSync(targetDir);
      const copyResult = collectFiles(sourceDir, targetDir, [
        ...entryFilesOf(labToCopy),
        ...allEditableFiles(labToCopy),
      ]);
      const prefix = sourceDir === folder ? '' : `../${labToCopy.slug}/`;
      if (labToCopy === lab || sourceDir !== folder) {
        problems.push(...copyResult.problems);
        notes.push(...copyResult.notes);
        skippedFiles.push(
          ...copyResult.skippedFiles.map((file) => ({ ...file, name: prefix + file.name })),
        );
      }
      hashes.push(copyResult.hash);
      const language = languageOfPartial(labToCopy, targetDir);
      const refusal =
        labToCopy === lab && copyResult.files.length > 0 && whyNotAllowed(lab, language);
      if (refusal)
        problems.push({
          where: REFUSED_LANGUAGE,
          text: refusal,
          advice: 'Ask whoever runs your course.',
        });
      const lackingParts = partsLackingIn(language, labToCopy);
      if (labToCopy.parts.some(({ id }) => lackingParts.includes(id)))
        notes.push(`Not run, and without points: ${describeLackingParts(labToCopy, language)}.`);
      const isStarted = labToCopy === lab || languageOf(labToCopy, targetDir) !== undefined;
      // A file from the skeleton could declare a name that the student has moved to another file.
      const canBeCompleted = !LANGUAGES[language].sharesNamespace;
      if (isStarted && canBeCompleted && copyResult.problems.length === 0) {
        const submittedFiles = [
          ...copyResult.files,
          ...copyResult.skippedFiles.map(({ name }) => name),
        ];
        const skeletonFill = completeFromSkeleton(labToCopy, language, targetDir, submittedFiles);
        notes.push(...skeletonFill.notes);
        problems.push(...skeletonFill.problems);
      }
      return targetDir;
    };
    const copiedFolder = copyLab(lab, folder);
    const uses: Record<string, string> = { ...references };
    for (const slug of (lab.uses ?? []).filter((slug) => references[slug] === undefined)) {
      const usedLab = await loadLab(slug);
      const sourceDir = folderOfUsedLab(lab, usedLab, folder);
      if (sourceDir !== undefined) uses[slug] = copyLab(usedLab, sourceDir);
    }
    for (const { name } of skippedFiles.filter(({ name }) => isArchive(name))) {
      notes.push(`The files beside ${name} were graded, not what is in it.`);
    }
    return callback({
      folder: copiedFolder,
      uses,
      problems,
      skippedFiles,
      notes,
      hash: hashes.join(''),
    });
  });
}

/** Some platforms accept only loose files, so both labs may share one folder. */
function folderOfUsedLab(lab: Lab, usedLab: Lab, folder: string): string | undefined {
  const sibling = join(folder, '..', usedLab.slug);
  if (lstatSync(sibling, { throwIfNoEntry: false })) return sibling;
  const names = (entriesIn(folder) ?? []).map(({ name }) => name);
  return usedLab.entry !== lab.entry && fileMeantAs(usedLab.entry, names) ? folder : undefined;
}
