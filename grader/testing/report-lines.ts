/** Every line that a terminal may show of a report, for tests of their width and safety. */
import {
  failureLines,
  partHeading,
  problemLines,
  resultLines,
  type Style,
  summaryLines,
} from '../report/terminal.ts';
import type { Report } from '../results/report.ts';

export function reportLines(report: Report, style: Style): string[] {
  if (report.problems.length > 0) return problemLines(report.problems, style);
  const lines: string[] = [];
  for (const part of report.parts) {
    lines.push(partHeading(part.id, part.title, style));
    for (const result of part.scenarios) lines.push(...resultLines(result, style));
  }
  for (const result of report.parts.flatMap((p) => p.scenarios)) {
    if (result.verdict !== 'passed') lines.push('', ...failureLines(report.lab, result, style));
  }
  return [...lines, '', ...summaryLines(report, style)];
}
