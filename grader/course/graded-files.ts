/**
 * Keeps the files of each submission that failed a scenario, as they were graded. The download may
 * be a zip file or be gone, and replaying a run needs the original code.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Lab } from '../lab/lab.ts';
import { isGraderFixture } from '../os/paths.ts';
import type { Report } from '../results/report.ts';
import type { SubmissionCopy } from '../submission/copy.ts';
import { type FileChanges, filesIn } from './output-folder.ts';

export const GRADED_FILES_FOLDER = 'graded-files';

interface VersionName {
  readonly student: string;
  readonly lab: string;
  readonly conditions: { readonly files: string };
  readonly isOther?: true;
}

/** Holds all that is kept of a student's work on a lab. */
export const keptFolder = (student: string, lab: string) => join(GRADED_FILES_FOLDER, lab, student);

const parentOf = ({ student, lab, conditions, isOther }: VersionName) =>
  join(keptFolder(student, lab), isOther ? `version-${conditions.files.slice(0, 8)}` : '');

/** The labs that a submission builds on lie next to this folder, as they do in `work/`. */
export const gradedFolder = (out: string, version: VersionName) =>
  join(out, parentOf(version), version.lab);

/** The files that are worth keeping of a grading, by their paths from the folder of all labs. */
export function filesToKeep(lab: Lab, copy: SubmissionCopy, report: Report): Map<string, Buffer> {
  const files = new Map<string, Buffer>();
  if (report.verdict !== 'failed' || report.problems.length > 0) return files;
  for (const [slug, sourceDir] of Object.entries({ ...copy.uses, [lab.slug]: copy.folder })) {
    const isStudentCode = sourceDir === join(copy.folder, '..', slug);
    for (const name of filesIn(sourceDir).filter((name) => isStudentCode || !isGraderFixture(name)))
      files.set(join(slug, name), readFileSync(join(sourceDir, name)));
  }
  return files;
}

/** The changes that put the files of these versions in place of those of an earlier grading. */
export function replaceKeptFiles(
  out: string,
  versions: readonly (readonly [VersionName, ReadonlyMap<string, Buffer>])[],
): FileChanges {
  const changes = new Map<string, Buffer | undefined>();
  for (const folder of new Set(versions.map(([{ student, lab }]) => keptFolder(student, lab))))
    for (const name of filesIn(join(out, folder))) changes.set(join(folder, name), undefined);
  for (const [version, files] of versions)
    for (const [name, contents] of files) changes.set(join(parentOf(version), name), contents);
  return changes;
}

/** The files that a shard has kept, for the merged results. */
export const gradedFilesIn = (shard: string) =>
  filesIn(join(shard, GRADED_FILES_FOLDER))
    .map((name) => join(GRADED_FILES_FOLDER, name))
    .map((name) => [name, readFileSync(join(shard, name))] as const);
