/**
 * Lists the students of a batch whom the instructor should look at before the marks go out: those
 * without a mark, and those whose mark depends on something other than the code that they
 * submitted.
 */
import { hasUndecided, type MarkedResult } from '../../grader/course/marks.ts';
import { describeMissingPoints } from '../../grader/course/missing-points.ts';
import { sanitizeLine } from '../../grader/results/sanitize.ts';
import { wrap } from '../../grader/results/text.ts';
import type { Ui } from '../terminal/ui.ts';

interface ReviewCategory {
  readonly heading: string;
  readonly matches: (result: MarkedResult) => boolean;
  /** @default why points are missing */
  readonly describe?: (result: MarkedResult) => string;
  readonly advice?: string;
  /** The exit code of a batch in which this category is not empty. @default 0 */
  readonly exitCode?: number;
}

/** Failing a scenario does not by itself put a submission in any category. */
const CATEGORIES: readonly ReviewCategory[] = [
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
    advice: 'run the same command with --redo undecided',
    exitCode: 3,
  },
];

/** Prints the categories, and returns the exit code of the batch. */
export function printReviewList(ui: Ui, markedResults: readonly MarkedResult[]): number {
  let worstExitCode = 0;
  for (const { heading, matches, describe, advice, exitCode = 0 } of CATEGORIES) {
    const members = markedResults.filter(matches);
    if (members.length === 0) continue;
    worstExitCode = Math.max(worstExitCode, exitCode);
    ui.out(`${members.length} ${heading}:`);
    for (const member of members) {
      const text = describe?.(member) ?? describeMissingPoints(member.result);
      const [first = '', ...rest] = wrap(`- ${sanitizeLine(member.student.name)}: ${text}`, 76);
      ui.out(`  ${first}`, ...rest.map((line) => `    ${line}`));
    }
    if (advice !== undefined) ui.out(`  do: ${advice}`);
  }
  return worstExitCode;
}
