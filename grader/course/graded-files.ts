/**
 * Keeps the files of each submission that failed a scenario, as they were graded. The download may
 * be a zip file or be gone, and replaying a run needs the original code.
 */
import { cpSync, existsSync, rmSync } from 'node:fs';
import { join, relative } from 'node:path';
import type { Lab } from '../lab/lab.ts';
import { isGraderFixture } from '../os/paths.ts';
import type { Report } from '../results/report.ts';
import type { SubmissionCopy } from '../submission/copy.ts';

export const GRADED_FILES_FOLDER = 'graded-files';

/** The labs that a submission builds on lie next to this folder, as they do in `work/`. */
export const gradedFolder = (out: string, student: string, lab: string) =>
  join(out, GRADED_FILES_FOLDER, lab, student, lab);

export function saveGradedFiles(
  out: string,
  {
    student,
    lab,
    copy,
    report,
  }: { student: string; lab: Lab; copy: SubmissionCopy; report: Report },
): void {
  const folder = gradedFolder(out, student, lab.slug);
  rmSync(join(folder, '..'), { recursive: true, force: true });
  if (report.verdict !== 'failed' || report.problems.length > 0) return;
  cpSync(copy.folder, folder, { recursive: true });
  for (const [slug, sourceDir] of Object.entries(copy.uses)) {
    const isStudentCode = relative(copy.folder, sourceDir) === join('..', slug);
    const filter = (path: string) => isStudentCode || !isGraderFixture(relative(sourceDir, path));
    cpSync(sourceDir, join(folder, '..', slug), { recursive: true, filter });
  }
}

/** Copies the files that a shard has kept into the merged results. */
export function mergeGradedFiles(shard: string, out: string): void {
  const sourceDir = join(shard, GRADED_FILES_FOLDER);
  if (existsSync(sourceDir)) cpSync(sourceDir, join(out, GRADED_FILES_FOLDER), { recursive: true });
}
