/**
 * Writes the results of a batch: the gradebook, `grades.csv`, one folder for each student, the page
 * of the class, and pass rates by scenario. They derive from `results.jsonl`, and can be
 * regenerated.
 */

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { writeAtomically } from '../os/files.ts';
import { type DetailLevel, redactReport } from '../report/detail.ts';
import { formatCsv } from '../report/formats/csv.ts';
import { formatPrettyJson, withNotes } from '../report/formats/format.ts';
import { html } from '../report/formats/html.ts';
import { classPage } from './class-page.ts';
import type { Gradebook } from './gradebook.ts';
import { groupBy } from './group-by.ts';
import { applyLatePenalty } from './late.ts';
import { describeLateness, formatMark, type MarkedResult } from './marks.ts';
import { describeMissingPoints } from './missing-points.ts';
import { NO_LAB } from './results.ts';
import { scenarioStatistics } from './statistics.ts';

export interface MarksExportOptions {
  /** The folder as the user typed it, since pages print commands with it. */
  readonly out: string;
  /** The headers of the roster. */
  readonly columns: readonly string[];
  readonly markedResults: readonly MarkedResult[];
  /** Absent if only part of the class was graded, or if no column for the marks is known. */
  readonly gradebook?: Gradebook | undefined;
  /** How much each student's page shows. */
  readonly detail: DetailLevel;
  readonly command: string;
  readonly version: string;
}

const GRADE_COLUMNS =
  'lab earned points verdict days_late percent_taken final files trouble notes'.split(' ');

export const gradebookFile = (out: string) => join(out, 'gradebook.csv');

/** Writes all files, and returns the paths of those that an instructor opens. */
export function exportBatch(options: MarksExportOptions) {
  const { out, markedResults, gradebook } = options;
  const paths = {
    grades: join(out, 'grades.csv'),
    gradebook: gradebookFile(out),
    page: join(out, 'index.html'),
  };
  // Remove a stale gradebook, so that nobody imports it by mistake.
  if (gradebook === undefined) rmSync(paths.gradebook, { force: true });
  else writeAtomically(paths.gradebook, gradebook.csv);
  for (const entry of markedResults) writeStudent(options, entry);
  writeAtomically(paths.grades, gradesCsv(options));
  writeAtomically(join(out, 'scenarios.csv'), scenariosCsv(markedResults));
  writeAtomically(paths.page, classPage(options));
  return paths;
}

/** The notes shown beside a mark, for the student and the instructor alike. */
function notesFor(markedResult: MarkedResult, gradebook: Gradebook | undefined): string[] {
  const gradebookMark = gradebook?.differingMarks.get(markedResult);
  return [
    describeLateness(markedResult),
    gradebookMark === undefined ? '' : `In the gradebook: ${gradebookMark}.`,
    ...(markedResult.result.report?.notes ?? []),
  ].filter(Boolean);
}

function writeStudent(options: MarksExportOptions, markedResult: MarkedResult): void {
  const { out, detail, command, version, gradebook } = options;
  const { student, result, mark } = markedResult;
  if (result.report === undefined) return;
  const file = join(out, 'students', student.name, result.lab);
  const report = withNotes(redactReport(result.report, detail), notesFor(markedResult, gradebook));
  writeAtomically(`${file}.json`, formatPrettyJson(report));
  const metadata = {
    version,
    command,
    student: student.fullName || student.name,
    mark: mark ? `${formatMark(mark)} points` : 'no mark yet',
  };
  writeAtomically(`${file}.html`, html.write([report], metadata));
}

/** The roster's columns followed by ours, with one row for each result line. */
function gradesCsv({ columns, markedResults, gradebook }: MarksExportOptions): string {
  const rows = markedResults.map((entry) => {
    const { student, result } = entry;
    const { lab, report, conditions, cause } = result;
    // Nothing submitted is 0 points. Any other missing mark is pending, and gets empty cells.
    const mark = cause === 'absent' ? applyLatePenalty(0, student, undefined) : entry.mark;
    return [
      ...columns.map((column) => student.columns[column] ?? ''),
      lab === NO_LAB ? '' : lab,
      report?.earned ?? 0,
      report?.points ?? 0,
      report?.verdict ?? 'not graded',
      mark?.daysLate ?? '',
      mark?.penaltyPercent ?? '',
      mark?.points ?? '',
      conditions.files.slice(0, 16),
      describeMissingPoints(result),
      notesFor(entry, gradebook).join(' '),
    ];
  });
  return formatCsv([[...columns, ...GRADE_COLUMNS], ...rows]);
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
