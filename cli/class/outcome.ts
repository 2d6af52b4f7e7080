/** Writes the tables and pages of a batch to `--out`, and lists the students who need attention. */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { exportBatch } from '../../grader/course/export.ts';
import type { LatePolicy } from '../../grader/course/late.ts';
import { describeMissingPoints } from '../../grader/course/missing-points.ts';
import { type ResultLine, readResults, resultsFile } from '../../grader/course/results.ts';
import type { Roster } from '../../grader/course/roster.ts';
import type { Student } from '../../grader/course/student.ts';
import { sanitizeLine } from '../../grader/results/sanitize.ts';
import { wrap } from '../../grader/results/text.ts';
import type { ValuesOf } from '../command.ts';
import { UsageError } from '../terminal/errors.ts';
import type { Ui } from '../terminal/ui.ts';
import { VERSION } from '../version.ts';
import { displayPath } from '../workspace/workspace.ts';
import { COURSE_OPTIONS, detailOf } from './options.ts';
import { ROSTER_OPTIONS } from './roster.ts';

/** The options that the tables depend on. */
export const CLASS_OPTIONS = {
  out: { type: 'text', value: 'folder', default: 'grades', help: 'the folder for the results' },
  detail: COURSE_OPTIONS.detail,
  ...ROSTER_OPTIONS,
  percentPerDay: {
    type: 'count',
    value: 'n',
    min: 0,
    default: 10,
    help: 'percent deducted for each day late',
  },
  percentMax: {
    type: 'count',
    value: 'n',
    min: 0,
    default: 50,
    help: 'the most percent that are deducted',
  },
} as const;

interface BatchOutcome {
  readonly students: readonly Student[];
  readonly results: readonly ResultLine[];
  readonly options: ValuesOf<typeof CLASS_OPTIONS>;
}

/**
 * Writes the tables and pages, lists who has no result and what to do, and returns the exit code.
 */
export function reportBatch(
  ui: Ui,
  { due }: Roster,
  { students, results, options }: BatchOutcome,
): number {
  const { out, graceHours, percentPerDay, percentMax } = options;
  const late: LatePolicy | undefined =
    due === undefined ? undefined : { due, graceHours, percentPerDay, percentMax };
  const grades = exportBatch({
    out,
    students,
    results,
    detail: detailOf(options),
    version: VERSION,
    command: ui.command,
    late,
  });
  const graded = results.filter(({ report }) => report !== undefined);
  ui.out(
    `${graded.length} submissions of ${students.length} students graded; grades: ${displayPath(grades)}`,
  );
  const groups = RESULT_GROUPS.map((group) => ({
    ...group,
    members: results.filter(group.includes),
  }));
  for (const { members, heading, describe, todo } of groups.filter(
    ({ members }) => members.length > 0,
  )) {
    ui.out(`${members.length} ${heading}:`);
    for (const result of members) {
      const [first = '', ...rest] = wrap(
        `- ${sanitizeLine(result.student)}: ${describe(result)}`,
        76,
      );
      ui.out(`  ${first}`, ...rest.map((line) => `    ${line}`));
    }
    if (todo !== undefined) ui.out(`  do: ${todo}`);
  }
  return Math.max(...groups.map(({ members, exitCode }) => (members.length > 0 ? exitCode : 0)));
}

interface ResultGroup {
  readonly heading: string;
  readonly includes: (result: ResultLine) => boolean;
  readonly describe: (result: ResultLine) => string;
  readonly todo?: string;
  /** The exit code of a batch in which this group is not empty. */
  readonly exitCode: number;
}

/** The results that need attention. A submission that was graded and failed is not among them. */
const RESULT_GROUPS: readonly ResultGroup[] = [
  {
    heading: 'with files that no lab can use, which were left out',
    includes: ({ leftOut }) => leftOut !== undefined,
    describe: ({ leftOut = [] }) => sanitizeLine(leftOut.join(', '), 200),
    exitCode: 0,
  },
  {
    heading: 'without a submission',
    includes: ({ report, cause }) => !report && cause === 'absent',
    describe: describeMissingPoints,
    exitCode: 0,
  },
  {
    heading: 'could not be graded, and have no points yet',
    includes: ({ report, cause = 'submission' }) => !report && cause === 'submission',
    describe: describeMissingPoints,
    exitCode: 2,
  },
  {
    heading: 'not graded through a fault of the grader or the machine',
    includes: ({ report, cause }) => !report && cause === 'grader',
    describe: describeMissingPoints,
    todo: 'run the same command again',
    exitCode: 3,
  },
  {
    heading: 'undecided, through no fault of their own',
    includes: ({ report }) => report?.verdict === 'undecided',
    describe: describeMissingPoints,
    todo: 'run the same command with --redo undecided',
    exitCode: 3,
  },
];

/** Reads the results of a batch, given its output folder or its results file. */
export function loadResults(path: string) {
  const file = path.endsWith('.jsonl') ? path : resultsFile(path);
  if (!existsSync(file)) {
    const what = `there is no ${displayPath(resolve(file))}`;
    throw new UsageError({ what, todo: 'give the --out folder of a batch' });
  }
  try {
    return readResults(file);
  } catch (error) {
    throw new UsageError({ what: (error as Error).message, todo: 'restore a copy of the file' });
  }
}
