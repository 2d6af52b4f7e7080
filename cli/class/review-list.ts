/**
 * Lists the students of a batch whom the instructor should look at before the marks go out: those
 * without a mark, and those whose mark depends on something other than the code that they
 * submitted.
 */
import { findCopies } from '../../grader/course/copies.ts';
import { groupBy } from '../../grader/course/group-by.ts';
import { chargedDaysMax, daysLate, isAfterLastDay } from '../../grader/course/late.ts';
import { describeTime, type MarkedResult } from '../../grader/course/marks.ts';
import { describeMissingPoints } from '../../grader/course/missing-points.ts';
import type { GradedVersion } from '../../grader/course/results.ts';
import { hasUndecided } from '../../grader/grading/assemble.ts';
import { brokenScenarioIn, scenariosIn } from '../../grader/results/report.ts';
import { sanitizeLine } from '../../grader/results/sanitize.ts';
import { plural, wrap } from '../../grader/results/text.ts';
import { abbreviateList } from '../../grader/submission/abbreviate.ts';
import { truncate } from '../../grader/text/truncate.ts';

interface ReviewCategory {
  readonly heading: string;
  readonly matches: (result: MarkedResult, team: readonly MarkedResult[]) => boolean;
  /** @default why points are missing */
  readonly describe?: (result: MarkedResult) => string;
  readonly advice?: string;
  /** The exit code of a batch in which this category is not empty. @default 0 */
  readonly exitCode?: number;
}

/** A runner tags a push when it starts, and at a deadline it may have to wait. */
const withoutRunnerDelay = (time: string) => new Date(Date.parse(time) - 3600_000).toISOString();

function describeReadings({ terms, mark, otherReading }: MarkedResult): string {
  const { commit, points = 0, lateDays = 0 } = otherReading ?? {};
  const outcome = (points = 0, lateDays = 0) =>
    `${plural(points, 'point')}${lateDays > 0 ? ` for ${plural(lateDays, 'late day')}` : ''}`;
  return [
    `commit ${commit?.id.slice(0, 7)} counts as of ${describeTime(terms, commit?.at ?? '')}: ${outcome(mark?.points, mark?.lateDays?.used)}.`,
    `As of ${describeTime(terms, commit?.otherAt ?? '')}: ${outcome(points, lateDays)}.`,
  ].join(' ');
}

function describeUndecided({ result }: MarkedResult): string {
  const { report } = result;
  const first =
    report && (brokenScenarioIn(report) ?? scenariosIn(report).find((s) => s.firstBad?.undecided));
  const [reason] = first?.firstBad?.undecided?.split('\n') ?? [];
  return reason ? sanitizeLine(`${first?.id}: ${reason}`, 300) : describeMissingPoints(result);
}

/** 2 if the instructor must resolve something, and 3 if the grader or the machine is at fault. */
export function exitCodeOfResult({ report, cause = 'submission' }: GradedVersion): number {
  if (report) return hasUndecided(report) ? 3 : 0;
  return { absent: 0, submission: 2, grader: 3 }[cause];
}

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
    matches: ({ result, at }) => result.isMarkedLate === true && at === undefined,
    describe: () => 'nothing is deducted',
    advice: 'leave it to the late policy of Canvas, or add a column submitted_at',
  },
  {
    heading: 'pushed later than the date of the commit says',
    matches: ({ terms, result: { commit }, mark }) =>
      commit?.pushedAt !== undefined &&
      mark !== undefined &&
      daysLate(terms, withoutRunnerDelay(commit.pushedAt)) > mark.daysLate,
    describe: ({ terms, result: { commit } }) =>
      `dated ${describeTime(terms, commit?.at ?? '')}, first seen ${describeTime(terms, commit?.pushedAt ?? '')}`,
    advice: 'the date counts; to count another time, add a column submitted_at',
  },
  {
    heading: 'with dates that contradict each other, as after a rebase',
    matches: ({ otherReading }) => otherReading !== undefined,
    describe: describeReadings,
    advice: 'if the other date is right, set that mark in adjustments.csv',
  },
  {
    heading: 'handed in after the last day',
    matches: ({ terms, at, mark, isCutOff }) =>
      isCutOff ? mark?.points === 0 : mark?.penaltyPercent === 100 && isAfterLastDay(terms, at),
    describe: () => 'this earns nothing',
  },
  {
    heading: 'later than the policy tells apart',
    matches: ({ terms, at, mark }) =>
      terms !== undefined &&
      mark !== undefined &&
      mark.penaltyPercent > 0 &&
      mark.daysLate > chargedDaysMax(terms) + (mark.lateDays?.used ?? 0) &&
      !isAfterLastDay(terms, at),
    describe: ({ mark }) =>
      `${plural(mark?.daysLate ?? 0, 'day')} late, ${mark?.penaltyPercent} % off`,
    advice: 'to accept no such work, give the assignment a last day: until',
  },
  {
    heading: 'in a team with uploads that differ',
    matches: ({ result, otherVersions }) =>
      otherVersions.some((other) => other.result.uploadName !== result.uploadName),
    describe: ({ result }) =>
      `${sanitizeLine(result.uploadName ?? '')} gives the best mark, and counts`,
    advice: 'to count another, name it in a column dir',
  },
  {
    heading: 'late without the extension that a teammate has',
    matches: ({ mark, terms }, team) =>
      Boolean(mark?.daysLate) &&
      team.some((other) => (other.terms?.deadlineMs ?? 0) > (terms?.deadlineMs ?? 0)),
    describe: ({ student }) => `in team ${sanitizeLine(student.team ?? '')}`,
    advice: 'to extend it for all, write the team into extensions.csv',
  },
  {
    heading: 'whose commit was chosen under another deadline or policy',
    matches: ({ isOutdated }) => isOutdated === true,
    describe: () => 'a better one may not have been graded',
    advice: 'grade this assignment again, with its download',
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
    heading: 'without a mark, because the code of a scenario has thrown an error',
    matches: ({ result: { report } }) => report !== undefined && !!brokenScenarioIn(report),
    describe: describeUndecided,
    advice: 'mend the scenario, and run this again; only cluster.check fails a student',
    exitCode: 3,
  },
  {
    heading: 'undecided, through no fault of their own, and without a mark',
    matches: ({ result: { report } }) =>
      report !== undefined && hasUndecided(report) && !brokenScenarioIn(report),
    describe: describeUndecided,
    advice: 'run the same command again',
    exitCode: 3,
  },
];

interface ReviewSection extends Pick<ReviewCategory, 'heading' | 'advice' | 'exitCode'> {
  /** Students with the same reason share a line. */
  readonly groups: readonly (readonly [reason: string, names: readonly string[]])[];
}

/** The categories that have anybody in them. */
export function reviewListOf(allResults: readonly MarkedResult[]): ReviewSection[] {
  // The staff has looked at a student whose mark it has set.
  const markedResults = allResults.filter(({ adjustments }) =>
    adjustments.every(({ mark }) => mark === undefined),
  );
  const teams = groupBy(allResults, ({ student }) =>
    student.team === undefined ? [] : [student.team],
  );
  const copies = findCopies(allResults.map(({ result }) => result));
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
      const members = markedResults.filter((entry) =>
        matches(entry, teams.get(entry.student.team ?? '') ?? []),
      );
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
