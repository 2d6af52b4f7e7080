/**
 * Writes the results of a batch: `grades.csv` for the gradebook, one folder for each student, an
 * index page, and pass rates by scenario. They derive from `results.jsonl`, and can be regenerated.
 */

import { join } from 'node:path';
import { writeAtomically } from '../os/files.ts';
import { type Detail, withDetail } from '../report/detail.ts';
import { formatCsv } from '../report/formats/csv.ts';
import { escapeHtml, html, htmlPage } from '../report/formats/html.ts';
import type { Report, ScenarioResult } from '../results/report.ts';
import { applyLatePenalty, type LatePolicy } from './late.ts';
import { describeMissingPoints } from './missing-points.ts';
import { NO_LAB, type ResultLine } from './results.ts';
import { resultFolder } from './roster.ts';
import type { Student } from './student.ts';

export interface MarksExportOptions {
  readonly out: string;
  readonly students: readonly Student[];
  readonly results: readonly ResultLine[];
  readonly late?: LatePolicy;
  /** How much each student's page shows. */
  readonly detail: Detail;
  readonly command: string;
  readonly version: string;
}

const GRADE_COLUMNS = 'lab earned points verdict days_late percent_taken final files trouble'.split(
  ' ',
);

/** Writes all files, and returns the path of `grades.csv`. */
export function exportBatch(options: MarksExportOptions): string {
  const { out, results } = options;
  for (const result of results) writeStudent(options, result);
  const grades = join(out, 'grades.csv');
  writeAtomically(grades, gradesCsv(options));
  writeAtomically(join(out, 'scenarios.csv'), scenariosCsv(results));
  writeAtomically(join(out, 'index.html'), indexPage(options));
  return grades;
}

function writeStudent(
  { out, detail, command, version }: MarksExportOptions,
  result: ResultLine,
): void {
  const { student, lab, report } = result;
  if (report === undefined) return;
  const folder = resultFolder(out, student);
  const redacted = withDetail(report, detail);
  writeAtomically(join(folder, `${lab}.json`), `${JSON.stringify(redacted, null, 2)}\n`);
  writeAtomically(
    join(folder, `${lab}.html`),
    html.write([redacted], { version, command, student }),
  );
}

/** The roster's columns followed by ours, with one row for each result line. */
function gradesCsv({ students, results, late }: MarksExportOptions): string {
  const columns = [...new Set(students.flatMap(({ columns }) => Object.keys(columns)))];
  const rows = students.flatMap((student) => {
    const studentResults = results.filter((result) => result.student === student.name);
    const rosterCells = columns.map((column) => student.columns[column] ?? '');
    return studentResults.map((result) => {
      const { lab, report, conditions } = result;
      const earned = report?.earned ?? 0;
      const { daysLate, percentTaken, points } = applyLatePenalty(earned, student, late);
      const scoreCells = [
        lab === NO_LAB ? '' : lab,
        earned,
        report?.points ?? 0,
        report?.verdict ?? 'not graded',
      ];
      const files = conditions.files.slice(0, 16);
      return [
        ...rosterCells,
        ...scoreCells,
        daysLate,
        percentTaken,
        points,
        files,
        describeMissingPoints(result),
      ];
    });
  });
  return formatCsv([[...columns, ...GRADE_COLUMNS], ...rows]);
}

/** The pass rate of each scenario. One that nobody or everybody passes does not discriminate. */
function scenariosCsv(results: readonly ResultLine[]): string {
  const counts = new Map<
    string,
    { lab: string; result: ScenarioResult; run: number; passed: number }
  >();
  const scenariosOf = (report: Report) => report.parts.flatMap(({ scenarios }) => scenarios);
  for (const { lab, report } of results) {
    for (const result of report ? scenariosOf(report) : []) {
      const key = `${lab} ${result.id}`;
      const count = counts.get(key) ?? { lab, result, run: 0, passed: 0 };
      const passed = count.passed + Number(result.verdict === 'passed');
      counts.set(key, { ...count, run: count.run + 1, passed });
    }
  }
  const rows = [...counts.values()].map(({ lab, result: { id, title, points }, run, passed }) => {
    return [lab, id, title, points, run, passed, `${Math.round((100 * passed) / run)}%`];
  });
  return formatCsv(['lab scenario title points run passed share'.split(' '), ...rows]);
}

function indexPage({ results }: MarksExportOptions): string {
  const rows = results.map((result) => {
    const { student, lab, report } = result;
    const page = `students/${encodeURIComponent(student)}/${encodeURIComponent(lab)}.html`;
    const name = escapeHtml(student);
    const link = report ? `<a href="${page}">${name}</a>` : name;
    const status = report ? report.verdict : escapeHtml(describeMissingPoints(result));
    const points = report ? `${report.earned}/${report.points}` : '–';
    return `<tr><td>${link}</td><td>${lab === NO_LAB ? '' : escapeHtml(lab)}</td><td>${status}</td><td>${points}</td></tr>`;
  });
  const head = '<tr><th>Student</th><th>Lab</th><th>Verdict</th><th>Points</th></tr>';
  return htmlPage('Results', ['<h1>Results</h1>', '<table>', head, ...rows, '</table>']);
}
