/**
 * Gradescope's `results.json` (autograder specification, "Output format"). All output has the
 * format `text`, so that nothing a submission printed is rendered as HTML. Passing tests have no
 * output.
 */
import { scoreOf } from '../../grading/assemble.ts';
import {
  describeProblem,
  formatPrettyJson,
  notesOf,
  type ReportFormat,
  rowsOf,
  testNameOf,
} from './format.ts';

export const gradescope: ReportFormat = {
  name: 'gradescope',
  file: 'results.json',
  signature: /"output_format": "text",\s*"visibility": "visible",\s*"stdout_visibility": "hidden"/,
  audience: 'Gradescope',
  needsScore: true,
  write(reports, metadata) {
    const rows = rowsOf(reports, metadata);
    const summary = `Graded by Faultlab ${metadata.version}.`;
    const problems = reports.flatMap((report) => describeProblem(report) ?? []);
    return formatPrettyJson({
      score: metadata.score ?? scoreOf(...reports),
      output: [...problems, ...notesOf(reports), summary].join('\n'),
      output_format: 'text',
      visibility: 'visible',
      stdout_visibility: 'hidden',
      tests: rows.map((row) => ({
        name: testNameOf(row),
        name_format: 'text',
        number: row.id === '-' ? '0' : row.id,
        score: row.earned,
        max_score: row.points,
        status: row.verdict === 'passed' ? 'passed' : 'failed',
        output: row.text,
        output_format: 'text',
        tags: [row.report.lab, `part ${row.part}`],
        visibility: 'visible',
        extra_data: { verdict: row.verdict, submission: row.report.submission },
      })),
    });
  },
};
