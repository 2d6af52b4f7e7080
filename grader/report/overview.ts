/** What `lab test` says about progress: one line above a failure, or else one for each part. */
import { type PartResult, type Report, scenariosIn } from '../results/report.ts';
import { headingOf, type SteppedPart } from '../results/steps.ts';
import { wrap } from '../results/text.ts';
import { chartLines } from './chart.ts';
import { partLine, resultLines, type Style, totalLine } from './terminal.ts';

/** The lab, or as much of it as the student means to do. */
export interface ShownLab {
  readonly parts: readonly (SteppedPart & { readonly id: string })[];
}

const WIDTH = 80;
const OTHER_FAILURES_MAX = 4;

const isWhole = (lab: ShownLab, { id, scenarios, verdict }: PartResult) =>
  verdict === 'blocked' ||
  scenarios.length === lab.parts.find((part) => part.id === id)?.scenarios.length;

/** For a test without a failure: its parts, or the scenarios that were selected individually. */
export function overviewLines(lab: ShownLab, report: Report, style: Style): string[] {
  const results = scenariosIn(report);
  const [firstResult] = results;
  if (firstResult !== undefined && results.length === 1 && report.parts.length === 1) {
    const chart = firstResult.chart
      ? ['', ...chartLines(firstResult.chart).map((line) => `  ${line}`)]
      : [];
    return [...resultLines(firstResult, style), ...chart];
  }
  const lines = report.parts.flatMap((part) =>
    isWhole(lab, part)
      ? partLine(part, style) + suffixOf(part)
      : part.scenarios.flatMap((result) => resultLines(result, style)),
  );
  const hasTotal = report.parts.length > 1 && report.parts.every((part) => isWhole(lab, part));
  return hasTotal ? [...lines, totalLine(report, style)] : lines;
}

/**
 * Where a failure lies: `Total 27/100 · Part B 12/25 · Step 3 of 8: Repair the log`. A scenario can
 * also break the rule of another step, and then the heading of its own would mislead.
 */
export function progressLines(
  lab: ShownLab,
  report: Report,
  failure: { readonly id: string; readonly isAboutItsStep: boolean },
): string[] {
  const has = ({ scenarios }: { scenarios: readonly { id: string }[] }) =>
    scenarios.some(({ id }) => id === failure.id);
  const part = report.parts.find(has);
  const results = scenariosIn(report);
  if (part === undefined || results.length === 1) return [];
  const steps = lab.parts.find(has)?.steps ?? [];
  const stepIndex = steps.findIndex(({ scenarios }) => scenarios.includes(failure.id));
  const step = steps[stepIndex];
  const hasWholeParts = report.parts.every((other) => isWhole(lab, other));
  const passedCount = results.filter(({ verdict }) => verdict === 'passed').length;
  const otherIds = part.scenarios
    .filter(({ id, verdict }) => verdict === 'failed' && id !== failure.id)
    .map(({ id }, i) => (i < OTHER_FAILURES_MAX ? id : '…'));
  const hasPoints = hasWholeParts && part.points > 0 && !report.isIncomplete;
  const heading = step && failure.isAboutItsStep ? `: ${headingOf(step)}` : '';
  const facts = [
    hasPoints && report.parts.length > 1 && `Total ${report.earned}/${report.points}`,
    hasPoints
      ? `Part ${part.id} ${part.earned}/${part.points}`
      : `${passedCount} of ${results.length} scenarios pass`,
    step && `Step ${stepIndex + 1} of ${steps.length}${heading}`,
    !step && otherIds.length > 0 && `Also failed: ${[...new Set(otherIds)].join(', ')}`,
  ];
  return wrap(facts.filter(Boolean).join(' · '), WIDTH);
}

const suffixOf = ({ scenarios }: PartResult) =>
  scenarios.some(({ notes }) => notes !== undefined) ? '   measurements: --verbose' : '';
