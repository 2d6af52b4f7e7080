/** Makes a temporary copy of a submission, next to copies of the labs that it builds on. */
import { lstatSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { Lab } from '../lab/lab.ts';
import type { BuildProblem } from '../results/report.ts';
import { collect, type SkippedFile } from './collect.ts';
import { withTempFolder } from './temp-folder.ts';

export interface SubmissionCopy {
  /** The folder of the copy. */
  readonly folder: string;
  /** Copies of the submissions that it is built on, by lab. */
  readonly uses: Readonly<Record<string, string>>;
  readonly problems: readonly BuildProblem[];
  /** The files that were not copied because no lab can use them. */
  readonly leftOut: readonly SkippedFile[];
  /** SHA-256 over all that was copied, hex. */
  readonly hash: string;
}

/**
 * Calls `use` with a copy of the submission in `folder`, and always removes the copy afterwards.
 *
 * @param folder a real path, as `findSubmissions` returns it; a symlink in it is rejected
 * @param references trusted folders, such as reference solutions, that stand in for labs that this
 * one builds on. They are not copied. Other such labs are looked for next to `folder`.
 */
export async function withSubmissionCopy<T>(
  lab: Pick<Lab, 'slug' | 'uses'>,
  folder: string,
  references: Readonly<Record<string, string>>,
  use: (copy: SubmissionCopy) => Promise<T>,
): Promise<T> {
  return withTempFolder(async (base) => {
    const problems: BuildProblem[] = [];
    const leftOut: SkippedFile[] = [];
    const hashes: string[] = [];
    const copyLab = (slug: string, from: string, prefix: string) => {
      const to = join(base, slug);
      mkdirSync(to);
      const collected = collect(from, to);
      problems.push(...collected.problems);
      leftOut.push(...collected.leftOut.map((file) => ({ ...file, name: prefix + file.name })));
      hashes.push(collected.hash);
      return to;
    };
    const copiedFolder = copyLab(lab.slug, folder, '');
    const uses: Record<string, string> = { ...references };
    for (const slug of lab.uses ?? []) {
      const siblingFolder = join(folder, '..', slug);
      const exists = lstatSync(siblingFolder, { throwIfNoEntry: false }) !== undefined;
      if (uses[slug] === undefined && exists)
        uses[slug] = copyLab(slug, siblingFolder, `../${slug}/`);
    }
    return use({ folder: copiedFolder, uses, problems, leftOut, hash: hashes.join('') });
  });
}
