/**
 * One run of `lab test`, alone or in watch mode: grades the submission, records the outcome, and
 * prints it. Failures are printed last, so that they stay on screen.
 */

import { runBenchmark } from '../../grader/grading/benchmark.ts';
import { recall } from '../../grader/grading/memory.ts';
import type { GradeOptions } from '../../grader/grading/options.ts';
import { isSimulated, type Lab } from '../../grader/lab/lab.ts';
import { legendOf } from '../../grader/lab/load.ts';
import { recordReport } from '../../grader/progress/state.ts';
import { benchmarkLines } from '../../grader/report/benchmark.ts';
import { chartLines } from '../../grader/report/chart.ts';
import { explanationLines } from '../../grader/report/explanation.ts';
import { overviewLines, type ShownLab } from '../../grader/report/overview.ts';
import { problemLines } from '../../grader/report/terminal.ts';
import type { Report } from '../../grader/results/report.ts';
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
import { awaitTypeErrors, showTypeErrors, typecheck } from './typecheck.ts';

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
  try {
    const report = await gradeAndPrint(
      ui,
      lab,
      { ...options, examinesOneFailure: output === 'short' },
      { silent: output !== 'verbose' },
    );
    options.signal?.throwIfAborted();
    const outage = output === 'short' ? outageToShow(root, lab, report) : undefined;
    if (isOwnWork) {
      const isWhole = options.only === undefined;
      const test = { code, isWhole, countsAsScore: countsAsScore(lab, options) };
      updateState(root, (state) => recordReport(state, report, test));
      updateSavedFailures(root, report, options.seeds);
      rememberBugs(root, lab, { ...test, report, sources });
    }
    const isLastOutput = output !== 'json' && !(request.isBeforeAll && report.verdict === 'passed');
    const offer = isOwnWork && isLastOutput ? takeOffer(ui, root, lab.slug) : [];
    const { trackIds } = request;
    const shownLab = { parts: trackIds ? partsWithin(lab.parts, trackIds) : lab.parts };
    const [failure] = output === 'short' && report.problems.length === 0 ? failuresIn(report) : [];
    if (failure !== undefined && outage === undefined) {
      await showFailure(ui, {
        ...request,
        shownLab,
        report,
        failure,
        offer,
        earlyTypeErrors,
        checkTypes,
      });
      return report;
    }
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

function shortOutcomeLines({ style }: Ui, lab: ShownLab, report: Report): string[] {
  if (report.problems.length > 0) return problemLines(report.problems, style);
  const explanation = report.explain ? explanationLines(report.lab, report.explain, style) : [];
  return [...overviewLines(lab, report, style), ...explanation];
}

/**
 * The chart of an outage that the student has reproduced: when that part is tested alone, and when it
 * passes for the first time. It then comes in place of the first failure of the repair.
 */
function outageToShow(root: string, lab: Lab, { parts }: Report): string[] | undefined {
  const [part] = parts;
  const chart = part?.scenarios.find((scenario) => scenario.chart)?.chart;
  if (part?.verdict !== 'passed' || chart === undefined) return undefined;
  const scenarios = lab.parts.find(({ id }) => id === part.id)?.scenarios ?? [];
  const isReproduction = scenarios.every((scenario) => 'shipped' in scenario && scenario.shipped);
  // A single scenario shows its chart anyway.
  if (!isReproduction || (parts.length === 1 && part.scenarios.length === 1)) return undefined;
  const isNew = (readState(root).labs[lab.slug]?.best.parts[part.id] ?? 0) < part.points;
  if (parts.length > 1 && !isNew) return undefined;
  return ['', 'You have caused the outage:', ...chartLines(chart).map((line) => `  ${line}`)];
}

async function showBenchmark(ui: Ui, { lab, options }: TestRequest): Promise<void> {
  const benchmark = isSimulated(lab) ? lab.benchmark : undefined;
  if (benchmark === undefined) return;
  const { submission, uses, program, memory } = options;
  const measure = () => runBenchmark(benchmark, { lab: lab.slug, submission, uses, program });
  const measurement = await recall(memory, ['benchmark'], measure, (m) => m.kind === 'measured');
  if (measurement.kind === 'measured')
    ui.out('', ...benchmarkLines(benchmark, measurement.metrics));
  else ui.out('', ...wrap(`No figures, as the benchmark did not end: ${measurement.reason}`, 80));
}
