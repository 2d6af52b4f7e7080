/**
 * `lab demo`: grades a skeleton, a mutant and the reference solution, and exits with 3 if any of
 * them gets an unexpected verdict.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { replay } from '../../grader/grading/replay.ts';
import type { Lab } from '../../grader/lab/lab.ts';
import { failureLines, summaryLines } from '../../grader/report/terminal.ts';
import type { Report, ScenarioResult } from '../../grader/results/report.ts';
import { wrap } from '../../grader/results/text.ts';
import { defineCommand } from '../command.ts';
import { gradeAndPrint } from '../grading/print.ts';
import { pageFile, writePage } from '../runs/page.ts';
import { outcomeLines, traceLines } from '../runs/trace.ts';
import { UsageError } from '../terminal/errors.ts';
import type { Ui } from '../terminal/ui.ts';
import { ROOT, requireSolution, skeletonFolder } from '../workspace/root.ts';
import { findLab } from '../workspace/select.ts';
import { displayPath } from '../workspace/workspace.ts';

/** The `demo` entry of `labs/syllabus.json`: a lab, and the name of one of its mutants. */
interface DemoConfig {
  readonly lab: string;
  readonly mutant: string;
}

const FAILURES_SHOWN = 2;
const TRACE_LINES_SHOWN = 12;

export const command = defineCommand({
  summary: 'grade a skeleton, a famous bug and a solution, and replay the bug',
  async run(ui) {
    const config = readDemoConfig();
    const lab = await findLab(config.lab).load();
    requireSolution(lab.slug);
    const stages = [
      { title: 'The untouched skeleton', show: () => showSkeleton(ui, lab) },
      { title: 'A famous bug', show: () => showMutant(ui, lab, config.mutant) },
      { title: 'The reference solution', show: () => showSolution(ui, lab) },
    ];
    const outcomes: boolean[] = [];
    for (const [i, { title, show }] of stages.entries()) {
      ui.out(ui.style.colours.bold(`${i + 1}. ${title}`), '');
      const isAsExpected = await show();
      outcomes.push(isAsExpected);
      if (!isAsExpected) ui.out('', 'This is not what the demo promises: a fault in the grader.');
      ui.out('');
    }
    ui.out(
      'What to do next',
      `  ${ui.command} start ${lab.slug}           begin the lab in work/${lab.slug}/`,
      `  ${ui.command} test ${lab.slug} --watch    test on every save`,
      `  ${ui.command} hint                 when you are stuck`,
    );
    return outcomes.every(Boolean) ? 0 : 3;
  },
});

function readDemoConfig(): DemoConfig {
  const { demo } = JSON.parse(readFileSync(join(ROOT, 'labs', 'syllabus.json'), 'utf8'));
  if (demo !== undefined) return demo;
  const todo = 'add "demo": { "lab": …, "mutant": … } to labs/syllabus.json';
  throw new UsageError({ what: 'this course has no demo', todo });
}

const scenariosIn = (report: Report) => report.parts.flatMap((p) => p.scenarios);
const TEST_SEEDS = { mode: 'test' } as const;

async function showSkeleton(ui: Ui, lab: Lab): Promise<boolean> {
  const options = {
    submission: skeletonFolder(lab.slug),
    seeds: TEST_SEEDS,
    shrinkBudget: 100_000,
  };
  const report = await gradeAndPrint(ui, lab, options, { silent: true });
  const failed = scenariosIn(report).filter((s) => s.verdict === 'failed');
  for (const result of failed.slice(0, FAILURES_SHOWN)) {
    ui.out(...failureLines(lab.slug, result, ui.style), '');
  }
  ui.out(...summaryLines(report, ui.style));
  return report.problems.length === 0 && report.earned === 0 && report.verdict === 'failed';
}

async function showMutant(ui: Ui, lab: Lab, name: string): Promise<boolean> {
  const mutants = await findLab(lab.slug).mutants();
  const mutant = mutants.find((m) => m.name === name) ?? mutants[0];
  if (mutant === undefined) return false;
  const bugLines = wrap(mutant.bug, 76).map((line) => `  ${line}`);
  ui.out(`The solution with a planted bug, ${mutant.name}:`, ...bugLines, '');
  const bug = { submission: requireSolution(lab.slug), edits: mutant.edit };
  let failure: ScenarioResult | undefined;
  for (const mode of ['test', 'grade'] as const) {
    const options = { ...bug, only: [mutant.killedBy], seeds: { mode } };
    const report = await gradeAndPrint(ui, lab, options, { silent: true });
    failure = scenariosIn(report).find((s) => s.verdict === 'failed');
    if (failure) break;
  }
  if (!failure?.firstBad) {
    ui.out(`Scenario ${mutant.killedBy} did not find it.`);
    return false;
  }
  const { firstBad, shrunk } = failure;
  const style = { ...ui.style, replayArguments: `--mutant ${mutant.name}` };
  ui.out(
    ...failureLines(lab.slug, failure, style),
    '',
    'The same run again, just its last events:',
    '',
  );
  const plan = shrunk === undefined ? {} : { plan: shrunk.plan };
  const run = { ...bug, lab: lab.slug, scenario: failure.id, seed: firstBad.seed, ...plan };
  const replayed = await replay(run);
  ui.out(...traceLines(replayed.trace, { from: 0 }).slice(-TRACE_LINES_SHOWN), '');
  ui.out(...outcomeLines(replayed, ui).slice(-1));
  const hash = shrunk?.traceHash ?? firstBad.traceHash;
  const file = pageFile(lab.slug, failure.id, firstBad.seed);
  const scenario = lab.parts.flatMap((p) => p.scenarios).find(({ id }) => id === failure.id);
  await writePage(file, {
    replay: replayed,
    title: scenario?.title ?? '',
    lab: lab.title,
    scenario: failure.id,
    command: `${ui.command} view ${lab.slug} ${failure.id} --mutant ${mutant.name}`,
  });
  ui.out(`  as a page, for your browser: ${displayPath(file)}`);
  const isSame = replayed.result.traceHash === hash;
  ui.out(`  ${isSame ? 'the same as' : 'NOT the same as'} when it was found: ${hash}`);
  return isSame;
}

async function showSolution(ui: Ui, lab: Lab): Promise<boolean> {
  const report = await gradeAndPrint(ui, lab, {
    submission: requireSolution(lab.slug),
    seeds: TEST_SEEDS,
  });
  for (const result of scenariosIn(report)) {
    if (result.verdict !== 'passed') ui.out('', ...failureLines(lab.slug, result, ui.style));
  }
  ui.out('', ...summaryLines(report, ui.style));
  return report.verdict === 'passed' && report.earned === report.points;
}
