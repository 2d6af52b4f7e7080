/**
 * The versions of a student's work that could count: each upload of the team, and the commits at
 * each cutoff. Which one does count depends on the whole term, so a batch grades all that could.
 */
import { hash } from 'node:crypto';
import { mkdtempSync } from 'node:fs';
import { basename, join } from 'node:path';
import { type Commit, commitsAt } from './history.ts';
import { cutoffsOf, daysLate, deduct, penaltiesOf, type Terms } from './late.ts';
import { historyOf, isShallow, RepositoryError, repositoryOf, writeCommit } from './repository.ts';
import { type HandIn, handInsOf, type Student, type Upload } from './student.ts';

export interface Version {
  readonly handIn: HandIn;
  /** Without one, the files are graded as they are. */
  readonly commit?: Commit | undefined;
}

/**
 * Oldest first, and in the same order for all members of a team.
 *
 * @param labs the labs whose files are graded; all if it is not known
 * @throws {RepositoryError}
 */
export async function versionsToGrade(
  student: Student,
  terms: Terms | undefined,
  labs: readonly string[] | undefined,
): Promise<Version[]> {
  const versions: Version[] = [];
  for (const handIn of handInsOf(student)) {
    const repository = handIn.hasCommits && repositoryOf(handIn.upload);
    const history = repository && terms ? await historyOf(repository, labs) : [];
    const commits = terms ? commitsAt(history, cutoffsOf(terms)) : [];
    if (repository && isShallow(repository) && daysLate(terms, commits[0]?.at) > 0)
      throw new RepositoryError('is shallow, and lacks the commits before the deadline');
    versions.push(
      ...(commits.length > 0 ? commits.map((commit) => ({ handIn, commit })) : [{ handIn }]),
    );
  }
  return versions.sort((a, b) => (timeOf(a) ?? '').localeCompare(timeOf(b) ?? ''));
}

/** The files of a version. A commit is written into a new folder in `scratch`. */
export async function uploadOf({ handIn, commit }: Version, scratch: string): Promise<Upload> {
  const repository = repositoryOf(handIn.upload);
  if (commit === undefined || repository === undefined) return handIn.upload;
  const path = join(mkdtempSync(join(scratch, 'commit-')), basename(repository));
  await writeCommit(repository, commit, path);
  return { type: 'explicit-path', path };
}

export const timeOf = ({ handIn, commit }: Version) => commit?.at ?? handIn.submittedAt;
const otherTimeOf = (version: Version) => version.commit?.otherAt ?? timeOf(version);

interface Scored extends Version {
  readonly points: number;
}

/** Whether `a` gives at least the mark of `b`, however many late days the term leaves for it. */
export function isAtLeastAsGood(a: Scored, b: Scored, terms: Terms | undefined): boolean {
  return [timeOf, otherTimeOf].every((reading) => {
    const [ours = [], theirs = []] = [a, b].map((version) => penaltiesOf(terms, reading(version)));
    return theirs.every((percent, spent) => {
      const ourPercent = ours[Math.min(spent, ours.length - 1)] ?? 0;
      // A quiz adds the same points to both, so a smaller deduction could still win.
      return ourPercent <= percent && deduct(a.points, ourPercent) >= deduct(b.points, percent);
    });
  });
}

/** Changes with all that decides which versions are graded. */
export function termsId(terms: Terms | undefined): string {
  const { percentPerDay, percentMax, lateDaysMax } = terms ?? {};
  const fields = [terms && cutoffsOf(terms), percentPerDay, percentMax, lateDaysMax];
  return hash('sha256', JSON.stringify(fields)).slice(0, 12);
}
