/** The short report that `lab test` prints: one line per part, plus selected scenarios. */
import type { Lab } from '../lab/lab.ts';
import { type PartResult, type Report, scenariosIn } from '../results/report.ts';
import { chartLines } from './chart.ts';
import { partLine, resultLines, type Style, totalLine } from './terminal.ts';

/**
 * Lists the scenarios of the first part that has not passed, as that is where the student works,
 * and any scenarios that were selected individually.
 */
export function overviewLines(lab: Lab, report: Report, style: Style): string[] {
  const results = scenariosIn(report);
  const [firstResult] = results;
  if (firstResult !== undefined && results.length === 1 && report.parts.length === 1) {
    // The failure message already includes the result line and the chart.
    if (firstResult.verdict !== 'passed') return [];
    const chart = firstResult.chart
      ? ['', ...chartLines(firstResult.chart).map((line) => `  ${line}`)]
      : [];
    return [...resultLines(firstResult, style), ...chart];
  }
  const includesAllScenarios = ({ id, scenarios, verdict }: PartResult) =>
    verdict === 'blocked' ||
    scenarios.length === lab.parts.find((part) => part.id === id)?.scenarios.length;
  const currentPart = report.parts.find(({ verdict }) => verdict !== 'passed');
  const lines = report.parts.flatMap((part) => {
    const scenarios = part.scenarios.flatMap((result) => resultLines(result, style));
    if (!includesAllScenarios(part)) return scenarios;
    if (part === currentPart) return [partLine(part, style), ...scenarios];
    return partLine(part, style) + formatPartSuffix(part);
  });
  const hasTotal = report.parts.length > 1 && report.parts.every(includesAllScenarios);
  return hasTotal ? [...lines, totalLine(report, style)] : lines;
}

function formatPartSuffix({ scenarios }: PartResult): string {
  const failures = scenarios.filter(({ verdict }) => verdict !== 'passed');
  if (failures.length > 0) return `   ${failures.length} of ${scenarios.length} did not pass`;
  return scenarios.some(({ notes }) => notes !== undefined) ? '   measurements: --verbose' : '';
}
