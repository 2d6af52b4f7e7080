/**
 * Dates the commits of a student's repository, and finds those that were its newest at a given
 * time. It does no I/O.
 */
import { isAfter } from '../lab/course-calendar.ts';

/** A commit as git has it. The student's own machine has written both dates. */
export interface GitCommit {
  readonly id: string;
  readonly parents: readonly string[];
  readonly authoredMs: number;
  readonly committedMs: number;
  /** Whether it changes a file that is graded. An update of the course does not. */
  readonly changesWork: boolean;
  /** When Classroom 50 first saw it, if it has tagged it. */
  readonly pushedAt?: string | undefined;
}

/** A commit as a hand-in. Times are in ISO 8601. */
export interface Commit {
  readonly id: string;
  /** The time that counts. */
  readonly at: string;
  /** Another reading, if the dates in the history contradict each other. */
  readonly otherAt?: string | undefined;
  readonly pushedAt?: string | undefined;
}

/** More branches than this were hardly all meant as hand-ins, and each costs a grading. */
const TIPS_MAX = 8;

interface DatedCommit extends GitCommit {
  readonly atMs: number;
  readonly otherMs: number;
}

/**
 * A rebase renews the committer's date and keeps the author's, so the earlier one counts. But a
 * commit holds all work below it, and is no older than that. And a commit that claims to have been
 * made before an ancestor takes the ancestor's date.
 *
 * @param history each commit before its parents
 */
function withDates(history: readonly GitCommit[]): DatedCommit[] {
  const newest = new Map<string, { committedMs: number; workMs: number }>();
  const dated = history.toReversed().map((commit): DatedCommit => {
    const { id, parents, authoredMs, committedMs, changesWork } = commit;
    const below = parents.flatMap((parent) => newest.get(parent) ?? []);
    const ancestorMs = Math.max(committedMs, ...below.map((parent) => parent.committedMs));
    const workMs = Math.max(0, ...below.map((parent) => parent.workMs));
    const claimedMs = Math.min(authoredMs, committedMs);
    const atMs = ancestorMs > committedMs ? ancestorMs : Math.max(claimedMs, workMs);
    newest.set(id, { committedMs: ancestorMs, workMs: changesWork ? atMs : workMs });
    const otherMs = ancestorMs > committedMs ? claimedMs : Math.max(authoredMs, committedMs);
    return { ...commit, atMs, otherMs };
  });
  return dated.reverse();
}

/** Of the commits that existed, those on which no other builds, through any parent. */
function tipsOf(history: readonly DatedCommit[], exists: (commit: DatedCommit) => boolean) {
  const covered = new Set<string>();
  const tips = history.filter((commit) => {
    const [isCovered, isThere] = [covered.has(commit.id), exists(commit)];
    if (isCovered || isThere) for (const parent of commit.parents) covered.add(parent);
    return isThere && !isCovered;
  });
  return tips
    .sort((a, b) => Number(b.changesWork) - Number(a.changesWork) || b.atMs - a.atMs)
    .slice(0, TIPS_MAX);
}

/**
 * The newest commits at each cutoff, in both readings of their dates, oldest first. The newest of all
 * stands for the work that came after the last cutoff.
 *
 * @param history each commit before its parents
 */
export function commitsAt(history: readonly GitCommit[], cutoffsMs: readonly number[]): Commit[] {
  const dated = withDates(history);
  const tips = new Set(
    cutoffsMs.flatMap((cutoffMs) =>
      (['atMs', 'otherMs'] as const).flatMap((reading) =>
        tipsOf(dated, (commit) => !isAfter(commit[reading], cutoffMs)),
      ),
    ),
  );
  const lastMs = Math.max(...cutoffsMs);
  const hasLaterWork = dated.some(({ changesWork, atMs }) => changesWork && isAfter(atMs, lastMs));
  if (dated[0] && (hasLaterWork || tips.size === 0)) tips.add(dated[0]);
  const isoOf = (timeMs: number) => new Date(timeMs).toISOString();
  return [...tips]
    .sort((a, b) => a.atMs - b.atMs)
    .map(({ id, atMs, otherMs, pushedAt }) => ({
      id,
      at: isoOf(atMs),
      ...(otherMs !== atMs && { otherAt: isoOf(otherMs) }),
      ...(pushedAt && { pushedAt }),
    }));
}
