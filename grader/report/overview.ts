/** What `lab test` says about progress: one line below a failure, or else one for each part. */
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

/** A scenario can also break the rule of another step, and then the heading of its own would mislead. */
export interface PlacedFailure {
  readonly id: string;
  readonly isAboutItsStep: boolean;
}

function describeStep(lab: ShownLab, { id, isAboutItsStep }: PlacedFailure): string | undefined {
  const steps = lab.parts.find(({ scenarios }) => scenarios.some((s) => s.id === id))?.steps ?? [];
  const index = steps.findIndex(({ scenarios }) => scenarios.includes(id));
  const step = steps[index];
  return (
    step && `Step ${index + 1} of ${steps.length}${isAboutItsStep ? `: ${headingOf(step)}` : ''}`
  );
}

/** The rows to leave free for {@link progressLines}, while the points are still being counted. */
export const progressRows = (lab: ShownLab, failure: PlacedFailure): number =>
  wrap(`Total 99/100 · Part B 99/100 · ${describeStep(lab, failure) ?? ''}`, WIDTH).length;

/** Where a failure lies: `Total 27/100 · Part B 12/25 · Step 3 of 8: Repair the log`. */
export function progressLines(lab: ShownLab, report: Report, failure: PlacedFailure): string[] {
  const part = report.parts.find(({ scenarios }) => scenarios.some(({ id }) => id === failure.id));
  const results = scenariosIn(report);
  if (part === undefined || results.length === 1) return [];
  const step = describeStep(lab, failure);
  const hasWholeParts = report.parts.every((other) => isWhole(lab, other));
  const passedCount = results.filter(({ verdict }) => verdict === 'passed').length;
  const otherIds = part.scenarios
    .filter(({ id, verdict }) => verdict === 'failed' && id !== failure.id)
    .map(({ id }, i) => (i < OTHER_FAILURES_MAX ? id : '…'));
  const hasPoints = hasWholeParts && part.points > 0 && !report.isIncomplete;
  const facts = [
    hasPoints && report.parts.length > 1 && `Total ${report.earned}/${report.points}`,
    hasPoints
      ? `Part ${part.id} ${part.earned}/${part.points}`
      : `${passedCount} of ${results.length} scenarios pass`,
    step,
    !step && otherIds.length > 0 && `Also failed: ${[...new Set(otherIds)].join(', ')}`,
  ];
  return wrap(facts.filter(Boolean).join(' · '), WIDTH);
}

const suffixOf = ({ scenarios }: PartResult) =>
  scenarios.some(({ notes }) => notes !== undefined) ? '   measurements: --verbose' : '';
