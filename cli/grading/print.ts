/** Grading in a terminal: prints each result as it arrives, then the failures, then the points. */
import { grade } from '../../grader/grading/grade.ts';
import type { GradeOptions } from '../../grader/grading/options.ts';
import type { Lab } from '../../grader/lab/lab.ts';
import { chartLines } from '../../grader/report/chart.ts';
import { type DetailLevel, redactResult } from '../../grader/report/detail.ts';
import { explanationLines } from '../../grader/report/explanation.ts';
import {
  type FailureContext,
  failureLines,
  partHeading,
  problemLines,
  resultLines,
  summaryLines,
} from '../../grader/report/terminal.ts';
import { type Report, type ScenarioResult, scenariosIn } from '../../grader/results/report.ts';
import { wrap } from '../../grader/results/text.ts';
import type { SkippedFile } from '../../grader/submission/collect.ts';
import { ProgressLine } from '../terminal/progress.ts';
import type { Ui } from '../terminal/ui.ts';

export interface PrintOptions {
  /** Prints no results. */
  readonly silent?: boolean;
  readonly detail?: DetailLevel;
  /** Prints a failure that is known early, with a `ui` that first removes the progress line. */
  readonly onFailure?: (ui: Ui, report: Report) => void;
}

/** Grades a submission, printing progress on stderr and results on stdout. */
export async function gradeAndPrint(
  ui: Ui,
  lab: Lab,
  options: Omit<GradeOptions, 'lab' | 'onProgress'>,
  { silent = false, detail = 'full', onFailure }: PrintOptions = {},
): Promise<Report> {
  const progress = new ProgressLine();
  const out = (...lines: readonly string[]) => {
    progress.clear();
    ui.out(...lines);
  };
  // Results arrive step by step, and are printed in the order of the report.
  const unprinted = lab.parts.flatMap((part) =>
    part.scenarios
      .filter(({ id }) => options.only?.includes(id) ?? true)
      .map(({ id }) => ({ part, id })),
  );
  const arrived = new Map<string, ScenarioResult>();
  let lastPartId: string | undefined;
  function printArrived(partId: string): void {
    for (const entry of unprinted.filter(({ part }) => part.id === partId)) {
      const result = arrived.get(entry.id);
      if (result === undefined) return;
      unprinted.splice(unprinted.indexOf(entry), 1);
      if (partId !== lastPartId) out(partHeading(partId, entry.part.title, ui.style));
      lastPartId = partId;
      out(...resultLines(result, ui.style));
      // The chart is shown if this is the only scenario. A failure always includes its chart.
      if (options.only?.length === 1 && result.verdict === 'passed' && result.chart)
        out('', ...chartLines(result.chart).map((line) => `  ${line}`), '');
    }
  }
  try {
    return await grade({
      ...options,
      lab: lab.slug,
      assignment: lab.assignment,
      onProgress(event) {
        if (event.type === 'scenario' && !silent) {
          arrived.set(event.result.id, redactResult(event.result, detail));
          printArrived(event.part);
        } else if (event.type === 'failure') onFailure?.({ ...ui, out }, event.report);
        progress.update(event);
      },
    });
  } finally {
    progress.clear();
  }
}

/** Says why a test took no time, if it needed no run. */
export const rememberedNotice = ({ style }: Ui, { memory }: Pick<GradeOptions, 'memory'>) =>
  memory?.hasSufficed
    ? [style.colours.dim('Not run again: code that does the same was tested before.')]
    : [];

/**
 * Lists the ignored files of a submission by reason, as the student may expect them to be graded.
 */
export function formatSkippedFiles(skippedFiles: readonly SkippedFile[], max = 3): string[] {
  const reasons = new Set(skippedFiles.map(({ reason }) => reason));
  return [...reasons].flatMap((reason) => {
    const names = skippedFiles.filter((file) => file.reason === reason).map(({ name }) => name);
    const overflowSuffix = names.length > max ? ` and ${names.length - max} more` : '';
    return wrap(`Left out: ${names.slice(0, max).join(', ')}${overflowSuffix}. ${reason}`, 80);
  });
}

/** Prints what follows the per-scenario lines: build problems or failures, and the points. */
export function showOutcome(
  ui: Ui,
  report: Report,
  { failuresMax = Number.POSITIVE_INFINITY, ...context }: FailureContext & { failuresMax?: number },
): void {
  if (report.problems.length > 0) {
    ui.out(...problemLines(report.problems, ui.style));
    return;
  }
  const failures = scenariosIn(report).filter((s) => s.verdict !== 'passed');
  // If several failures break the same rule, the first one is usually enough.
  const ruleOf = (result: ScenarioResult) => result.firstBad?.finding?.ruleId ?? result.id;
  const isFirstOfRule = (result: ScenarioResult) =>
    failures.find((other) => ruleOf(other) === ruleOf(result)) === result;
  const printsAll = failuresMax === Number.POSITIVE_INFINITY;
  const shownFailures = failures
    .filter((result) => printsAll || isFirstOfRule(result))
    .slice(0, failuresMax);
  for (const [i, result] of shownFailures.entries()) {
    if (i === 1) ui.out('', '  The failures below may have the same cause as the first.');
    ui.out('', ...failureLines(report.lab, result, ui.style, context));
  }
  const omittedIds = failures
    .filter((result) => !shownFailures.includes(result))
    .map(({ id }) => id);
  if (omittedIds.length > 0) {
    const command = `${ui.command} test ${report.lab} ${omittedIds[0]}`;
    const ids =
      omittedIds.length > 8 ? `${omittedIds.slice(0, 8).join(', ')} …` : omittedIds.join(', ');
    ui.out('', `  ${omittedIds.length} more did not pass: ${ids}`, `  one of them: ${command}`);
  }
  ui.out('', ...summaryLines(report, ui.style));
  if (report.explain) ui.out(...explanationLines(report.lab, report.explain, ui.style));
}
