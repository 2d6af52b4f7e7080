/** CSV tables (RFC 4180), and the report format with one row for each scenario. */
import { stringify } from 'csv-stringify/sync';
import { sanitizeLine } from '../../results/sanitize.ts';
import { type ReportFormat, rowsOf } from './format.ts';

/**
 * Formats rows for a spreadsheet. Cells that look like formulas get a leading apostrophe, because
 * names and messages come from students. Excel recognises UTF-8 only by a byte-order mark. Pure
 * ASCII gets none, which suits programs that do not expect it.
 */
export function formatCsv(rows: readonly (readonly (string | number)[])[]): string {
  const text = formatCsvWithoutBom(rows);
  return /[^\0-\x7f]/.test(text) ? `\ufeff${text}` : text;
}

/** Formats rows for programs, which may take a byte-order mark for part of the first header. */
export const formatCsvWithoutBom = (rows: readonly (readonly (string | number)[])[]) =>
  stringify(
    rows.map((row) => row.map((cell) => (typeof cell === 'string' ? sanitizeLine(cell) : cell))),
    { escape_formulas: true },
  );

const HEADER = 'student lab part scenario title verdict earned points seeds_passed seeds_run rule';

export const csv: ReportFormat = {
  name: 'csv',
  file: 'results.csv',
  readers: 'spreadsheets: a row for each scenario',
  write(reports, metadata) {
    const rows = rowsOf(reports, metadata).map((row) => {
      const { report, part, id, title, verdict, earned, points, result } = row;
      const rule = result?.firstBad?.finding?.ruleId ?? '';
      const seeds = [result?.seedsPassed ?? 0, result?.seedsRun ?? 0];
      const student = metadata.student ?? '';
      return [student, report.lab, part, id, title, verdict, earned, points, ...seeds, rule];
    });
    return formatCsv([HEADER.split(' '), ...rows]);
  },
};
