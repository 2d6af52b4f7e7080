/** Writes the tables and pages of a batch to `--out`, and prints a summary. */
import { existsSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { uneditedVersion } from '../../grader/course/edits.ts';
import { EXPORTED_NAMES, exportBatch } from '../../grader/course/export.ts';
import { type Gradebook, gradebookOf } from '../../grader/course/gradebook.ts';
import { GRADED_FILES_FOLDER } from '../../grader/course/graded-files.ts';
import { type ColumnChoice, findMarkColumn } from '../../grader/course/mark-columns.ts';
import { computeMarks, type MarkedResult } from '../../grader/course/marks.ts';
import { contentsOf, type FileChanges, filesIn } from '../../grader/course/output-folder.ts';
import { type ResultLine, readResults, resultsFile } from '../../grader/course/results.ts';
import type { Roster } from '../../grader/course/roster.ts';
import { RosterError } from '../../grader/course/roster-error.ts';
import type { SummaryLine } from '../../grader/course/roster-summary.ts';
import type { Student } from '../../grader/course/student.ts';
import { course } from '../../grader/lab/catalog.ts';
import { readText } from '../../grader/os/files.ts';
import { DETAIL_LEVELS, type DetailLevel } from '../../grader/report/detail.ts';
import { sanitizeLine } from '../../grader/results/sanitize.ts';
import { plural } from '../../grader/results/text.ts';
import { abbreviateList } from '../../grader/submission/abbreviate.ts';
import { shellQuote } from '../../grader/text/shell-quote.ts';
import { truncate } from '../../grader/text/truncate.ts';
import type { ValuesOf } from '../command.ts';
import { UsageError } from '../terminal/errors.ts';
import type { Ui } from '../terminal/ui.ts';
import { VERSION } from '../version.ts';
import { displayPath } from '../workspace/workspace.ts';
import { ASSIGNMENT_OPTION, type WithAssignment } from './assignment.ts';
import {
  describeLateWork,
  formatLateDays,
  LATE_DAYS_FILE,
  LATE_OPTIONS,
  latePolicyOf,
} from './late-policy.ts';
import { COURSE_OPTIONS, parseDetailLevel } from './options.ts';
import { markQuestions } from './quiz-folder.ts';
import { formatReviewList, reviewListOf } from './review-list.ts';
import { formatRosterSummary, ROSTER_OPTIONS } from './roster.ts';

/** The options that affect the grade tables, shared by `lab batch` and `lab merge`. */
export const GRADEBOOK_OPTIONS = {
  assignment: ASSIGNMENT_OPTION,
  out: { type: 'text', value: 'folder', default: 'grades', help: 'the folder for the results' },
  detail: COURSE_OPTIONS.detail,
  column: {
    type: 'repeatable',
    value: '[lab=]header',
    help: 'the column of the roster that takes the marks, may be repeated',
  },
  ...ROSTER_OPTIONS,
  ...LATE_OPTIONS,
} as const;

type GradebookOptions = WithAssignment<ValuesOf<typeof GRADEBOOK_OPTIONS>>;

/** Validates the gradebook options before anything is graded. */
export function checkGradebookOptions(
  path: string,
  roster: Roster,
  options: GradebookOptions,
): void {
  parseDetailLevel(options);
  parseColumnOptions(roster, options);
  const { out } = options;
  const advice = 'give another folder with --out';
  const paths = [...Object.values(EXPORTED_NAMES), GRADED_FILES_FOLDER, LATE_DAYS_FILE].map(
    (name) => join(out, name),
  );
  if (paths.some((file) => resolve(file) === resolve(path))) {
    const problem = `the roster ${JSON.stringify(path)} would be replaced by the results`;
    throw new UsageError({ problem, advice });
  }
  if (statSync(out, { throwIfNoEntry: false })?.isFile())
    throw new UsageError({ problem: `${JSON.stringify(out)} is a file`, advice });
  // The log is written first, so only a folder with a readable log is one of ours.
  if (existsSync(resultsFile(out))) return void loadResults(resultsFile(out));
  const foreignPath = paths.find((file) => existsSync(file) && !isFileless(file));
  if (foreignPath === undefined) return;
  const problem = `${displayPath(resolve(foreignPath))} is not from an earlier grading, and would be replaced`;
  throw new UsageError({ problem, advice });
}

/** A merge that ran out of space leaves empty folders. */
const isFileless = (path: string) => statSync(path).isDirectory() && filesIn(path).length === 0;

/** Parses `--column "Lab 3"` and `--column "raft=Lab 3"`. @throws {UsageError} */
function parseColumnOptions(roster: Roster, { column = [] }: GradebookOptions): ColumnChoice[] {
  try {
    return column.map((text) => {
      const lab = course.find(({ slug }) => text.startsWith(`${slug}=`))?.slug;
      if (lab === undefined) return { header: findMarkColumn(roster, text) };
      return { lab, header: findMarkColumn(roster, text.slice(lab.length + 1)) };
    });
  } catch (error) {
    if (!(error instanceof RosterError)) throw error;
    throw new UsageError({ problem: error.message, advice: error.advice ?? '' });
  }
}

/** A shard is named by its folder, or by the log in it. */
const logOf = (path: string) => (path.endsWith('.jsonl') ? path : resultsFile(path));

/** The strictest `--detail` that these folders were last written with, if that was not `full`. */
export function storedDetail(folders: readonly string[]): DetailLevel | undefined {
  const files = folders
    .map((folder) => join(dirname(logOf(folder)), EXPORTED_NAMES.detail))
    .filter(existsSync);
  const levels = files.map((file) => readText(file).trim());
  return DETAIL_LEVELS.findLast((level) => level !== 'full' && levels.includes(level));
}

interface BatchOutcome {
  readonly students: readonly Student[];
  readonly results: readonly ResultLine[];
  readonly options: GradebookOptions;
  /** Further files, which change together with the tables. */
  readonly otherFiles?: FileChanges;
}

/**
 * Writes the tables and pages, lists who needs attention and what to do, and returns the exit code.
 */
export async function reportBatch(ui: Ui, roster: Roster, outcome: BatchOutcome): Promise<number> {
  const { students, options, otherFiles = [] } = outcome;
  const questions = await markQuestions(outcome.results, options.graded?.name, roster.students);
  const detail = parseDetailLevel({
    ...options,
    detail: options.detail ?? storedDetail([options.out]),
  });
  const latePolicy = latePolicyOf(roster, options);
  const markedResults = computeMarks(students, questions.results, latePolicy);
  const { gradebook, remarks } = tryBuildGradebook(roster, markedResults, outcome);
  const reviewList = reviewListOf(markedResults, latePolicy);
  const unmatchedUploads =
    roster.location?.type === 'found' ? roster.location.folder.unmatched : [];
  const unmatchedNames = unmatchedUploads
    .filter(({ platform }) => platform)
    .map(({ name }) => name);
  const lateLines = describeLateWork(markedResults, latePolicy, options);
  const review = [
    ...formatReviewList(reviewList, 'whole'),
    ...(unmatchedNames.length > 0
      ? [`Nobody’s: ${abbreviateList(unmatchedNames, Number.POSITIVE_INFINITY)}`]
      : []),
    ...remarks,
  ];
  const paths = await exportBatch({
    otherFiles: new Map([
      ...otherFiles,
      [EXPORTED_NAMES.detail, detail === 'full' ? undefined : `${detail}\n`],
      [EXPORTED_NAMES.review, `${review.join('\n')}\n`],
      [LATE_DAYS_FILE, formatLateDays(markedResults, latePolicy)],
    ]),
    out: options.out,
    columns: roster.table.header,
    kind: roster.kind,
    markedResults,
    gradebook,
    detail,
    version: VERSION,
    command: ui.command,
  });
  const gradedResults = markedResults.filter(({ result }) => result.report !== undefined);
  const counts = `${plural(gradedResults.length, 'submission')} of ${plural(students.length, 'student')}`;
  const lineIf = (label: string, text: string | false | undefined): SummaryLine[] =>
    text ? [[label, text]] : [];
  const summaryWith = (shownRemarks: readonly string[]): SummaryLine[] => [
    ...lineIf(
      'Nobody’s',
      unmatchedNames.length > 0 && `${abbreviateList(unmatchedNames, 6)} (not graded)`,
    ),
    ...lateLines,
    ...lineIf('Questions', questions.summary),
    ['Page', displayPath(paths.page)],
    ['Gradebook', gradebook ? displayPath(paths.gradebook) : 'not written'],
    ...shownRemarks.flatMap((remark) => lineIf('', remark)),
    ...lineIf('Feedback', paths.feedback && displayPath(paths.feedback)),
    ...(paths.replaced === undefined ? [] : [describeReplaced(ui, paths.replaced, options.out)]),
    ...lineIf(
      'Your edits',
      paths.overruledEdits.length > 0 &&
        `gave way to the regrade in ${abbreviateList(paths.overruledEdits)}`,
    ),
  ];
  const heading = `${counts} graded; grades: ${displayPath(paths.grades)}`;
  const more = lineIf('In full', displayPath(join(options.out, EXPORTED_NAMES.review)));
  const briefList = formatReviewList(reviewList, 'brief');
  const layouts = [
    [...formatReviewList(reviewList, 'short'), ...formatRosterSummary(summaryWith(remarks))],
    [...briefList, ...formatRosterSummary([...summaryWith(remarks), ...more])],
  ];
  const briefSummary = [...summaryWith(remarks.slice(0, 2)), ...more].map(([label, text]) =>
    truncate(`${label.padEnd(10)} ${sanitizeLine(text)}`, 80),
  );
  const rowsLeft = SCREEN_ROWS - 1 - Math.ceil(heading.length / 80);
  ui.out(
    heading,
    ...(layouts.find(({ length }) => length <= rowsLeft) ?? [...briefList, ...briefSummary]),
  );
  return Math.max(0, ...reviewList.map(({ exitCode = 0 }) => exitCode));
}

/** A run that changes only marks, as for an extension, replaces no results to compare with. */
function describeReplaced(ui: Ui, replaced: string, out: string): SummaryLine {
  if (!existsSync(resultsFile(replaced))) return ['Replaced', `kept in ${displayPath(replaced)}`];
  const folders = [replaced, out].map((folder) => shellQuote(displayPath(resolve(folder))));
  return ['Regraded', `${ui.command} compare ${folders.join(' ')}`];
}

/** The summary and the prompt after it fit a screen of this height, whatever the class. */
const SCREEN_ROWS = 24;

/** Makes the gradebook, or says why not. The grades are written in either case. */
function tryBuildGradebook(
  roster: Roster,
  markedResults: readonly MarkedResult[],
  { students, options }: BatchOutcome,
): { gradebook?: Gradebook; remarks: readonly string[] } {
  if (students.length < roster.students.length) {
    return { remarks: ['this is a shard; lab merge writes it for the whole class'] };
  }
  if (markedResults.every(({ result }) => result.report === undefined))
    return { remarks: ['nobody has a mark'] };
  try {
    const { out, graded } = options;
    const name = EXPORTED_NAMES.gradebook;
    const bytes = uneditedVersion(out, name) ?? contentsOf(join(out, name));
    const gradebook = gradebookOf(roster, markedResults, parseColumnOptions(roster, options), {
      assignment: graded,
      earlier: bytes && { bytes, now: new Date() },
    });
    return { gradebook, remarks: gradebook.remarks };
  } catch (error) {
    if (!(error instanceof RosterError)) throw error;
    return { remarks: [error.message, `do: ${error.advice}`] };
  }
}

/** Reads the results of a batch, given its output folder or its results file. */
export function loadResults(path: string) {
  const file = logOf(path);
  if (!existsSync(file)) {
    const problem = `there is no ${displayPath(resolve(file))}`;
    throw new UsageError({ problem, advice: 'give the --out folder of a batch' });
  }
  try {
    return readResults(file);
  } catch (error) {
    throw new UsageError({
      problem: (error as Error).message,
      advice: 'take that line out, or use another folder',
    });
  }
}
