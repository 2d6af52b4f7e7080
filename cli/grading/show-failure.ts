/** Prints the one failure of `lab test` on one screen, and leaves room below it for the points. */
import type { GradeOptions } from '../../grader/grading/options.ts';
import type { Lab } from '../../grader/lab/lab.ts';
import { legendOf } from '../../grader/lab/load.ts';
import { isRuleOfStep } from '../../grader/lab/rule-index.ts';
import { type PlacedFailure, progressRows, type ShownLab } from '../../grader/report/overview.ts';
import { failureLines, helpLines, ONE_SCREEN } from '../../grader/report/terminal.ts';
import { isRunaway, type ScenarioResult } from '../../grader/results/report.ts';
import type { Ui } from '../terminal/ui.ts';
import { rememberedNotice } from './print.ts';
import { findSkippedImports, showSkippedImports } from './skipped-imports.ts';
import { awaitTypeErrors, typeErrorSummary } from './typecheck.ts';

type TypeCheck = Promise<string[] | undefined> | undefined;

interface FailedTest {
  readonly root: string;
  readonly lab: Lab;
  readonly shownLab: ShownLab;
  readonly options: Omit<GradeOptions, 'lab' | 'onProgress'>;
  readonly isAfterSave?: boolean;
  readonly failure: ScenarioResult;
  /** The lines above the failure. */
  readonly header: readonly string[];
  /** The check that runs beside the test. After a save there is none. */
  readonly earlyTypeErrors: TypeCheck;
}

/** Watch mode prints a blank line and its keys below a failure. */
const WATCH_ROWS = 2;

export async function showFailure(ui: Ui, test: FailedTest): Promise<PlacedFailure> {
  const { root, lab, options, isAfterSave, failure, header } = test;
  const { id, firstBad } = failure;
  const isOwnWork = options.program === undefined;
  const { describeStubs } = await import('./stubs.ts');
  const stubs =
    firstBad?.verdict === 'failed' && !isRunaway(firstBad) && isOwnWork
      ? await describeStubs(root, lab, { ...options, scenario: id, seed: firstBad.seed })
      : undefined;
  const isAboutItsStep = stubs !== undefined || isRuleOfStep(lab, id, firstBad?.finding?.ruleId);
  const placed = { id, isAboutItsStep };
  const footer = isAfterSave ? [] : helpLines(helpCommands(ui, test), ui.style);
  footer.push(...typeErrorSummary(ui, (await awaitTypeErrors(test.earlyTypeErrors)) ?? []));
  const collector = { ...ui, out: (...lines: string[]) => void footer.push(...lines) };
  if (isOwnWork) showSkippedImports(collector, await findSkippedImports(lab, options), 'out');
  // One row above says which labs are taken from the reference.
  const usesReferences = Object.keys(options.uses ?? {}).length > 0;
  const pointsRows = options.only?.length === 1 ? 0 : progressRows(test.shownLab, placed);
  const noticeRows = rememberedNotice(ui, options).length;
  const otherRows = pointsRows + noticeRows + (isAfterSave ? WATCH_ROWS : Number(usesReferences));
  const budget = { rows: ONE_SCREEN.rows - otherRows, rowsMax: ONE_SCREEN.rowsMax - otherRows };
  const context = { legend: await legendOf(lab), stubs, header, footer, budget };
  options.signal?.throwIfAborted();
  ui.out(...failureLines(lab.slug, failure, ui.style, context));
  return placed;
}

function helpCommands({ command }: Ui, { lab, options, failure }: FailedTest): string[] {
  const { id, points, verdict } = failure;
  const hasStep = lab.parts.some(({ steps }) => steps?.some((s) => s.scenarios.includes(id)));
  // A student's own scenarios have no points, and no hints.
  const hasHints = verdict === 'failed' && points > 0 && options.program === undefined;
  return [
    ...(hasStep ? [`${command} step ${lab.slug} ${id}`] : []),
    ...(hasHints ? [`${command} hint`] : []),
    '--verbose',
  ];
}
