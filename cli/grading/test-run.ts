/**
 * One run of `lab test`, alone or in watch mode: grades the submission, records the outcome, and
 * prints it. A failure is recorded and printed as soon as it is known, and only the points follow it.
 */

import { recall } from '../../grader/grading/memory.ts';
import type { GradeOptions } from '../../grader/grading/options.ts';
import { isSimulated, type Lab, type Part } from '../../grader/lab/lab.ts';
import { legendOf } from '../../grader/lab/load.ts';
import { recordReport } from '../../grader/progress/state.ts';
import { benchmarkLines } from '../../grader/report/benchmark.ts';
import { chartLines } from '../../grader/report/chart.ts';
import { explanationLines } from '../../grader/report/explanation.ts';
import {
  overviewLines,
  type PlacedFailure,
  progressLines,
  type ShownLab,
} from '../../grader/report/overview.ts';
import { problemLines } from '../../grader/report/terminal.ts';
import { sumPoints } from '../../grader/results/points.ts';
import type { Report, ScenarioResult } from '../../grader/results/report.ts';
import { failuresIn, partsWithin } from '../../grader/results/steps.ts';
import { wrap } from '../../grader/results/text.ts';
import { updateSavedFailures } from '../runs/failure-files.ts';
import type { Ui } from '../terminal/ui.ts';
import { formatNextSteps, suggestNextSteps } from '../workspace/next-step.ts';
import { rememberBugs, takeOffer } from '../workspace/note-files.ts';
import { readProgress } from '../workspace/progress.ts';
import { countsAsScore } from '../workspace/select.ts';
import { hashSources, readOwnSources } from '../workspace/source-hashes.ts';
import { readState, updateState } from '../workspace/state.ts';
import { displayPath } from '../workspace/workspace.ts';
import { gradeAndPrint, rememberedNotice, showOutcome } from './print.ts';
import { showFailure } from './show-failure.ts';
import { findSkippedImports, showSkippedImports } from './skipped-imports.ts';
import { awaitTypeErrors, showTypeErrors, typecheck, typeErrorSummary } from './typecheck.ts';

export interface TestRequest {
  readonly root: string;
  /** With the student's own scenarios, if `options` names any. */
  readonly lab: Lab;
  readonly options: Omit<GradeOptions, 'lab' | 'onProgress'>;
  readonly output: 'short' | 'verbose' | 'json';
  /** The scenarios of the student's track. Progress is shown as if the lab had no others. */
  readonly trackIds?: readonly string[] | undefined;
  /** Types are then checked after the verdict, as the compiler would take a core from the runs. */
  readonly isAfterSave?: boolean;
  /** If it passes, a test of all scenarios follows, whose output would push an offer off the screen. */
  readonly isBeforeAll?: boolean;
}

/**
 * `--verbose` shows at most this many failures in full, because later ones are often the same bug.
 */
const VERBOSE_FAILURES_MAX = 3;

/** Rejects if `options.signal` aborts. */
export async function runTest(ui: Ui, request: TestRequest): Promise<Report> {
  const { root, lab, options, output } = request;
  // `--program` does not run the workspace's code, so it records no progress.
  const isOwnWork = options.program === undefined;
  const code = hashSources(lab, options);
  const sources = isOwnWork ? readOwnSources(lab, options) : {};
  const typeCheck = new AbortController();
  const checkTypes = () =>
    output === 'json' || !isOwnWork
      ? undefined
      : typecheck(options.submission, typeCheck.signal, lab.given, options.memory);
  const earlyTypeErrors = request.isAfterSave ? undefined : checkTypes();
  const { trackIds } = request;
  const shownLab = { parts: trackIds ? partsWithin(lab.parts, trackIds) : lab.parts };
  let shown: PlacedFailure | undefined;

  function record(report: Report, isWhole: boolean): void {
    options.signal?.throwIfAborted();
    if (!isOwnWork) return;
    const test = { code, isWhole, countsAsScore: countsAsScore(lab, options) };
    const isFailureCounted = failuresIn(report)[0]?.id === shown?.id;
    updateState(root, (state) => recordReport(state, report, test));
    updateSavedFailures(root, report, options.seeds);
    rememberBugs(root, lab, { ...test, report, sources, isFailureCounted });
  }
  const offerLines = () => (isOwnWork ? takeOffer(ui, root, lab.slug) : []);
  async function show(screen: Ui, failure: ScenarioResult): Promise<PlacedFailure> {
    if (shown) screen.out('');
    const header = shown ? [describeEarlierFailure(failure.id, shown.id)] : offerLines();
    return showFailure(screen, { ...request, shownLab, failure, header, earlyTypeErrors });
  }
  let showing = Promise.resolve();
  function onFailure(screen: Ui, report: Report): void {
    showing = showing.then(async () => {
      record(report, false);
      for (const failure of failuresIn(report)) shown = await show(screen, failure);
    });
    // It is awaited only when the grading has ended.
    showing.catch(() => {});
  }

  try {
    const firstFailureOnly =
      output === 'short' ? { passedBefore: isOwnWork ? passedLastTime(root, lab) : [] } : undefined;
    const report = await gradeAndPrint(
      ui,
      lab,
      { ...options, firstFailureOnly },
      { silent: output !== 'verbose', ...(!awaitsOutage(root, lab) && { onFailure }) },
    );
    await showing;
    const outage = output === 'short' ? outageToShow(root, lab, report) : undefined;
    record(report, options.only === undefined);
    const [failure] = output === 'short' && report.problems.length === 0 ? failuresIn(report) : [];
    if (failure !== undefined && outage === undefined) {
      ui.out(...progressLines(shownLab, report, shown ?? (await show(ui, failure))));
      ui.out(...rememberedNotice(ui, options));
      const lateTypeErrors = request.isAfterSave ? await awaitTypeErrors(checkTypes()) : undefined;
      options.signal?.throwIfAborted();
      ui.out(...typeErrorSummary(ui, lateTypeErrors ?? []));
      return report;
    }
    const isLastOutput = output !== 'json' && !(request.isBeforeAll && report.verdict === 'passed');
    const offer = isLastOutput ? offerLines() : [];
    if (output === 'json') ui.out(JSON.stringify(report, null, 2));
    else if (output === 'short')
      ui.out(...shortOutcomeLines(ui, shownLab, report), ...(outage ?? []));
    else
      showOutcome(ui, report, { failuresMax: VERBOSE_FAILURES_MAX, legend: await legendOf(lab) });
    if (output !== 'json') ui.out(...rememberedNotice(ui, options));
    if (failure !== undefined)
      ui.out('', ...formatNextSteps(suggestNextSteps(await readProgress(root), lab.slug), ui));
    if (output !== 'json' && options.only === undefined && report.verdict === 'passed')
      await showBenchmark(ui, request);
    if (offer.length > 0) ui.out('', ...offer);
    // Type errors often repeat a build error.
    const typeErrors =
      report.problems.length === 0
        ? await awaitTypeErrors(earlyTypeErrors ?? checkTypes())
        : undefined;
    options.signal?.throwIfAborted();
    showTypeErrors(ui, typeErrors ?? [], displayPath(options.submission));
    if (isOwnWork && report.problems.length === 0)
      showSkippedImports(
        ui,
        await findSkippedImports(lab, options),
        output === 'json' ? 'err' : 'out',
      );
    return report;
  } finally {
    typeCheck.abort();
  }
}

function passedLastTime(root: string, { slug }: Lab): string[] {
  const { best, failing = {} } = readState(root).labs[slug] ?? {};
  return Object.entries(best?.scenarios ?? {}).flatMap(([id, earned]) =>
    earned > 0 && !(id in failing) ? id : [],
  );
}

const describeEarlierFailure = (id: string, laterId: string) =>
  `${id} fails too, and it comes before ${laterId}, so begin with it:`;

function shortOutcomeLines({ style }: Ui, lab: ShownLab, report: Report): string[] {
  if (report.problems.length > 0) return problemLines(report.problems, style);
  const explanation = report.explain ? explanationLines(report.lab, report.explain, style) : [];
  return [...overviewLines(lab, report, style), ...explanation];
}

const reproducesOutage = (part: Part | undefined): part is Part =>
  part?.scenarios.every((scenario) => 'shipped' in scenario && scenario.shipped) ?? false;

/** Whether the lab begins with an outage that the student has never reproduced. */
function awaitsOutage(root: string, { slug, parts: [part] }: Lab): boolean {
  if (!reproducesOutage(part)) return false;
  return (readState(root).labs[slug]?.best.parts[part.id] ?? 0) < sumPoints(part.scenarios);
}

/**
 * The chart of an outage that the student has reproduced: when that part is tested alone, and when it
 * passes for the first time. It then comes in place of the first failure of the repair.
 */
function outageToShow(root: string, lab: Lab, { parts }: Report): string[] | undefined {
  const [part] = parts;
  const chart = part?.scenarios.find((scenario) => scenario.chart)?.chart;
  if (part?.verdict !== 'passed' || chart === undefined) return undefined;
  if (!reproducesOutage(lab.parts.find(({ id }) => id === part.id))) return undefined;
  // A single scenario shows its chart anyway.
  if (parts.length === 1 ? part.scenarios.length === 1 : !awaitsOutage(root, lab)) return undefined;
  return ['', 'You have caused the outage:', ...chartLines(chart).map((line) => `  ${line}`)];
}

async function showBenchmark(ui: Ui, { lab, options }: TestRequest): Promise<void> {
  const benchmark = isSimulated(lab) ? lab.benchmark : undefined;
  if (benchmark === undefined) return;
  const { submission, uses, program, memory } = options;
  const measure = async () => {
    const { runBenchmark } = await import('../../grader/grading/benchmark.ts');
    return runBenchmark(benchmark, { lab: lab.slug, submission, uses, program });
  };
  const measurement = await recall(memory, ['benchmark'], measure, (m) => m.kind === 'measured');
  if (measurement.kind === 'measured')
    ui.out('', ...benchmarkLines(benchmark, measurement.metrics));
  else ui.out('', ...wrap(`No figures, as the benchmark did not end: ${measurement.reason}`, 80));
}
