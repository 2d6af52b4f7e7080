/**
 * Lists the students of a batch whom the instructor should look at before the marks go out: those
 * without a mark, and those whose mark depends on something other than the code that they
 * submitted.
 */
import { findCopies } from '../../grader/course/copies.ts';
import { groupBy } from '../../grader/course/group-by.ts';
import { applyLatePenalty, type LatePolicy } from '../../grader/course/late.ts';
import { formatInstant, type MarkedResult } from '../../grader/course/marks.ts';
import { describeMissingPoints } from '../../grader/course/missing-points.ts';
import { hasUndecided } from '../../grader/grading/assemble.ts';
import { sanitizeLine } from '../../grader/results/sanitize.ts';
import { wrap } from '../../grader/results/text.ts';
import { abbreviateList } from '../../grader/submission/abbreviate.ts';
import { truncate } from '../../grader/text/truncate.ts';

interface ReviewCategory {
  readonly heading: string;
  readonly matches: (result: MarkedResult, policy?: LatePolicy) => boolean;
  /** @default why points are missing */
  readonly describe?: (result: MarkedResult) => string;
  readonly advice?: string;
  /** The exit code of a batch in which this category is not empty. @default 0 */
  readonly exitCode?: number;
}

/** A runner tags a push when it starts, and at a deadline it may have to wait. */
const withoutRunnerDelay = (time: string) => new Date(Date.parse(time) - 3600_000).toISOString();

/** Failing a scenario does not by itself put a submission in any category. */
const CATEGORIES: readonly ReviewCategory[] = [
  {
    heading: 'with a repair that may be another program',
    matches: ({ result }) => result.report?.review !== undefined,
    describe: ({ result }) => result.report?.review?.join(' ') ?? '',
    advice: 'it has its points; compare it with the original in the exam’s key/',
  },
  {
    heading: 'with files that no lab can use, which were left out',
    matches: ({ result }) => result.leftOut !== undefined,
    describe: ({ result }) => sanitizeLine(result.leftOut?.join(', ') ?? '', 200),
  },
  {
    heading: 'with a note on which files were graded',
    matches: ({ result }) => result.report?.notes !== undefined,
    describe: ({ result }) => result.report?.notes?.join(' ') ?? '',
  },
  {
    heading: 'marked as late by Canvas, which gives no time',
    matches: ({ student }) => student.isMarkedLate === true && student.submittedAt === undefined,
    describe: () => 'nothing is deducted',
    advice: 'leave it to the late policy of Canvas, or add a column submitted_at',
  },
  {
    heading: 'pushed later than the date of the commit says',
    matches: ({ student, result: { commit }, mark }, policy) =>
      commit?.pushedAt !== undefined &&
      mark !== undefined &&
      applyLatePenalty(0, { ...student, submittedAt: withoutRunnerDelay(commit.pushedAt) }, policy)
        .daysLate > mark.daysLate,
    describe: ({ result: { commit } }) =>
      `dated ${formatInstant(commit?.at ?? '')}, first seen ${formatInstant(commit?.pushedAt ?? '')}`,
    advice: 'the date counts; to count another time, add a column submitted_at',
  },
  {
    heading: 'with 0 points, as nothing could be run',
    matches: ({ result }) => (result.report?.problems.length ?? 0) > 0,
  },
  {
    heading: 'without a submission',
    matches: ({ result }) => result.cause === 'absent',
  },
  {
    heading: 'could not be graded, and have no points yet',
    matches: ({ result: { report, cause = 'submission' } }) => !report && cause === 'submission',
    exitCode: 2,
  },
  {
    heading: 'not graded through a fault of the grader or the machine',
    matches: ({ result }) => result.cause === 'grader',
    advice: 'run the same command again',
    exitCode: 3,
  },
  {
    heading: 'undecided, through no fault of their own, and without a mark',
    matches: ({ result: { report } }) => report !== undefined && hasUndecided(report),
    advice: 'run the same command again',
    exitCode: 3,
  },
];

interface ReviewSection extends Pick<ReviewCategory, 'heading' | 'advice' | 'exitCode'> {
  /** Students with the same reason share a line. */
  readonly groups: readonly (readonly [reason: string, names: readonly string[]])[];
}

/** The categories that have anybody in them. */
export function reviewListOf(
  markedResults: readonly MarkedResult[],
  policy?: LatePolicy,
): ReviewSection[] {
  const copies = findCopies(markedResults.map(({ result }) => result));
  const hasSeveralLabs = new Set(copies.map(({ lab }) => lab)).size > 1;
  const sections: ReviewSection[] = [
    {
      heading: 'with code that may be copied',
      groups: copies.map(({ lab, finding, students }) => [
        hasSeveralLabs ? `${finding} (${lab})` : finding,
        students,
      ]),
    },
    ...CATEGORIES.map(({ matches, describe, ...category }) => {
      const members = markedResults.filter((entry) => matches(entry, policy));
      const groups = groupBy(members, (member) => [
        describe?.(member) ?? describeMissingPoints(member.result),
      ]);
      return {
        ...category,
        groups: [...groups].map(
          ([reason, group]) => [reason, group.map(({ student }) => student.name)] as const,
        ),
      };
    }),
  ];
  return sections.filter(({ groups }) => groups.length > 0);
}

const SHORT_NAMES_MAX = 10;

/** `brief` has one line for each category, `short` abbreviates lists of names, and `whole` does not. */
export function formatReviewList(
  sections: readonly ReviewSection[],
  length: 'brief' | 'short' | 'whole',
): string[] {
  const namesMax = length === 'whole' ? Number.POSITIVE_INFINITY : SHORT_NAMES_MAX;
  return sections.flatMap(({ heading, groups, advice, exitCode }) => {
    const names = [...new Set(groups.flatMap(([, group]) => group))];
    const title = `${names.length} ${heading}:`;
    if (length === 'brief')
      return truncate(`${title} ${(exitCode && advice) || abbreviateList(names)}`, 80);
    const lines = groups.flatMap(([reason, group]) => {
      const [first = '', ...rest] = wrap(`- ${abbreviateList(group, namesMax)}: ${reason}`, 76);
      return [`  ${first}`, ...rest.map((line) => `    ${line}`)];
    });
    return [title, ...lines, ...(advice === undefined ? [] : [`  do: ${advice}`])];
  });
}
