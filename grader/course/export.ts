/**
 * Writes the results of a batch: the gradebook, `grades.csv`, one folder for each student, the page
 * of the class, and pass rates by scenario. They derive from `results.jsonl`, and can be
 * regenerated.
 */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { scoreOf } from '../grading/assemble.ts';
import { type DetailLevel, redactReport } from '../report/detail.ts';
import { formatCsv } from '../report/formats/csv.ts';
import { formatPrettyJson, withNotes } from '../report/formats/format.ts';
import { html } from '../report/formats/html.ts';
import { reportSchema } from '../report/schema.ts';
import type { Report } from '../results/report.ts';
import { classPage } from './class-page.ts';
import { EditableFiles, UNEDITED_FOLDER } from './edits.ts';
import { FEEDBACK_NAMES, type Feedback, feedbackComments, feedbackZip } from './feedback.ts';
import type { Gradebook } from './gradebook.ts';
import { groupBy } from './group-by.ts';
import { explainMark, formatMark, type Mark, type MarkedResult } from './marks.ts';
import { describeMissingPoints } from './missing-points.ts';
import {
  contentsOf,
  type FileChanges,
  filesIn,
  finishUpdates,
  hasKeptCopy,
  keepCopy,
  updateFolder,
} from './output-folder.ts';
import type { RosterKind } from './platforms.ts';
import { NO_LAB, RESULTS_FILE } from './results.ts';
import { scenarioStatistics } from './statistics.ts';

export interface MarksExportOptions {
  /** The folder as the user typed it, since pages print commands with it. */
  readonly out: string;
  /** The headers of the roster. */
  readonly columns: readonly string[];
  readonly kind?: RosterKind | undefined;
  readonly markedResults: readonly MarkedResult[];
  /** Absent if only part of the class was graded, or if no column for the marks is known. */
  readonly gradebook?: Gradebook | undefined;
  /** How much each student's page shows. */
  readonly detail: DetailLevel;
  readonly command: string;
  readonly version: string;
  /** Further files, which change together with the tables. */
  readonly otherFiles?: FileChanges | undefined;
}

const GRADE_COLUMNS =
  'lab earned points verdict days_late percent_taken final files trouble notes'.split(' ');

/** What is written into the folder, besides the log and the graded files. */
export const EXPORTED_NAMES = {
  gradebook: 'gradebook.csv',
  grades: 'grades.csv',
  scenarios: 'scenarios.csv',
  page: 'index.html',
  students: 'students',
  detail: 'detail.txt',
  review: 'review.txt',
  feedbackZip: FEEDBACK_NAMES.zip,
  feedbackFolder: FEEDBACK_NAMES.folder,
} as const;

/** Writes all files, and returns the paths of those that an instructor opens. */
export async function exportBatch(options: MarksExportOptions) {
  const { out, kind, markedResults, gradebook, otherFiles = [] } = options;
  const labs = [...new Set(markedResults.map(({ result }) => result.lab))];
  const files = new EditableFiles(out);
  // A stale gradebook is removed, so that nobody imports it by mistake.
  files.set(EXPORTED_NAMES.gradebook, gradebook?.bytes);
  const blankReport = blankReportOf(markedResults);
  const feedback = markedResults.flatMap((entry) =>
    addStudentFiles(files, options, entry, labs, blankReport),
  );
  const comments = feedbackComments(feedback, kind);
  const oldComments = filesIn(join(out, UNEDITED_FOLDER, FEEDBACK_NAMES.folder));
  for (const name of new Set([
    ...comments.keys(),
    ...oldComments.map((name) => join(FEEDBACK_NAMES.folder, name)),
  ]))
    files.set(name, comments.get(name));
  files.set(EXPORTED_NAMES.grades, gradesCsv(options));
  const zip = feedbackZip(feedback, kind);
  keepForComparing(out, files.changes.get(EXPORTED_NAMES.grades));
  const changes: FileChanges = new Map([
    ...otherFiles,
    ...files.changes,
    [FEEDBACK_NAMES.zip, zip],
    [EXPORTED_NAMES.scenarios, scenariosCsv(markedResults)],
    [EXPORTED_NAMES.page, classPage(options)],
  ]);
  await updateFolder(out, changes);
  const feedbackName = zip ? FEEDBACK_NAMES.zip : comments.size > 0 && FEEDBACK_NAMES.folder;
  return {
    grades: join(out, EXPORTED_NAMES.grades),
    gradebook: join(out, EXPORTED_NAMES.gradebook),
    page: join(out, EXPORTED_NAMES.page),
    feedback: feedbackName ? join(out, feedbackName) : undefined,
    replaced: finishUpdates(out),
    overruledEdits: files.conflicts,
  };
}

/** `lab compare` needs the results and the marks, also if only one of them is replaced. */
function keepForComparing(out: string, grades: Buffer | undefined): void {
  const oldGrades = contentsOf(join(out, EXPORTED_NAMES.grades));
  const isSame = grades && oldGrades?.equals(grades) && !hasKeptCopy(out, RESULTS_FILE);
  if (oldGrades === undefined || isSame) return;
  for (const name of [RESULTS_FILE, EXPORTED_NAMES.grades])
    if (existsSync(join(out, name)) && !hasKeptCopy(out, name)) keepCopy(out, name);
}

/** The notes shown beside a mark, for the student and the instructor alike. */
function notesFor(markedResult: MarkedResult, gradebook: Gradebook | undefined): string[] {
  const gradebookMark = gradebook?.differingMarks.get(markedResult);
  return [
    ...explainMark(markedResult),
    gradebookMark === undefined ? '' : `In the gradebook: ${gradebookMark}.`,
    ...(markedResult.result.report?.notes ?? []),
    markedResult.result.report?.marking ?? '',
  ].filter(Boolean);
}

/** A student's report and page. Without a report, those of an earlier grading are removed. */
function addStudentFiles(
  files: EditableFiles,
  { detail, command, version, gradebook }: MarksExportOptions,
  markedResult: MarkedResult,
  labs: readonly string[],
  blankReport: Report | undefined,
): Feedback[] {
  const { student, result, mark, isExcused, adjustments } = markedResult;
  const addFiles = (lab: string, json?: string, page?: string) => {
    const stem = join(EXPORTED_NAMES.students, student.name, lab);
    files.changes.set(`${stem}.json`, json === undefined ? undefined : Buffer.from(json));
    return files.set(`${stem}.html`, page);
  };
  const graded =
    result.report ?? (adjustments.some(({ assignment }) => assignment) ? blankReport : undefined);
  if (result.report === undefined)
    for (const lab of result.lab === NO_LAB ? labs : [result.lab]) addFiles(lab);
  if (graded === undefined) return [];
  const report = withNotes(redactReport(graded, detail), notesFor(markedResult, gradebook));
  const metadata = {
    version,
    command,
    student: student.fullName || student.name,
    mark: mark ? `${formatMark(mark)} points` : isExcused ? 'excused' : 'no mark yet',
  };
  // The schema orders the fields, so a kept result is written like a new one.
  const json = formatPrettyJson(reportSchema.parse(report));
  const page = addFiles(report.lab, json, html.write([report], metadata));
  return (mark || isExcused) && page ? [{ markedResult, page, report, metadata }] : [];
}

/** For a student who has no report, but an adjustment whose reason they should see. */
function blankReportOf(markedResults: readonly MarkedResult[]): Report | undefined {
  const report = markedResults.find(({ result }) => result.report)?.result.report;
  if (report === undefined) return undefined;
  const { version, lab, labTitle, points } = report;
  return {
    version,
    lab,
    labTitle,
    points,
    submission: '',
    problems: [],
    parts: [],
    earned: 0,
    verdict: 'failed',
  };
}

const NOTHING: Mark = { points: 0, maxPoints: 0, daysLate: 0, penaltyPercent: 0 };

/** The roster's columns followed by ours, with one row for each result line. */
export function gradesCsv({
  columns,
  markedResults,
  gradebook,
}: Pick<MarksExportOptions, 'columns' | 'markedResults' | 'gradebook'>): string {
  const reports = markedResults.flatMap(({ result }) => result.report ?? []);
  const partIds = [...new Set(reports.flatMap(({ parts }) => parts.map(({ id }) => id)))];
  const hasLateDays = markedResults.some(({ mark }) => mark?.lateDays);
  const hasCommits = markedResults.some(({ result }) => result.commit);
  const rows = markedResults.map((entry) => {
    const { student, result } = entry;
    const { lab, report, conditions, cause } = result;
    // Nothing submitted is 0 points. Any other missing mark is pending, and gets empty cells.
    const mark = entry.mark ?? (cause === 'absent' ? NOTHING : undefined);
    const score = report ? scoreOf(report) : cause === 'absent' ? 0 : undefined;
    return [
      ...columns.map((column) => student.columns[column] ?? ''),
      lab === NO_LAB ? '' : lab,
      score ?? '',
      report?.points ?? 0,
      report && score === undefined ? 'undecided' : (report?.verdict ?? 'not graded'),
      mark?.daysLate ?? '',
      mark?.penaltyPercent ?? '',
      entry.isExcused ? 'EX' : (mark?.points ?? ''),
      conditions.files.slice(0, 16),
      describeMissingPoints(result),
      notesFor(entry, gradebook).join(' '),
      ...partIds.map((id) => (mark && report?.parts.find((part) => part.id === id)?.earned) ?? ''),
      ...(hasLateDays ? [mark?.lateDays?.used ?? ''] : []),
      ...(hasCommits ? [result.commit?.id ?? ''] : []),
    ];
  });
  const furtherColumns = [
    ...partIds.map((id) => `part_${id}`),
    ...(hasLateDays ? ['late_days_used'] : []),
    ...(hasCommits ? ['commit'] : []),
  ];
  return formatCsv([[...columns, ...GRADE_COLUMNS, ...furtherColumns], ...rows]);
}

/** The pass rate of each scenario. One that nobody or everybody passes does not discriminate. */
function scenariosCsv(markedResults: readonly MarkedResult[]): string {
  const rows = [...groupBy(markedResults, ({ result }) => [result.lab])].flatMap(([lab, results]) =>
    scenarioStatistics(results).map(({ id, title, points, runCount, passCount }) => {
      return [
        lab,
        id,
        title,
        points,
        runCount,
        passCount,
        `${Math.round((100 * passCount) / runCount)}%`,
      ];
    }),
  );
  return formatCsv(['lab scenario title points run passed share'.split(' '), ...rows]);
}
