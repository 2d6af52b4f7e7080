/**
 * `lab test --inspect`: runs one seed in this process with a debugger attached. Virtual time stands
 * still at a breakpoint.
 */

import inspector from 'node:inspector';
import { type ReplayOptions, replay } from '../../grader/grading/replay.ts';
import { type Lab, scenariosOf } from '../../grader/lab/lab.ts';
import { languageOf } from '../../grader/lab/language.ts';
import { onlyInTypeScript } from '../../grader/lab/language-offer.ts';
import type { LabState } from '../../grader/progress/state.ts';
import { problemLines } from '../../grader/report/terminal.ts';
import { exitCodeOf } from '../../grader/results/report.ts';
import { SubmissionBuildError } from '../../grader/submission/load.ts';
import { requireRunnable } from '../runs/choose-run.ts';
import { UsageError } from '../terminal/errors.ts';
import type { Ui } from '../terminal/ui.ts';
import { requireSimulation } from '../workspace/select.ts';
import { findWorkspace } from '../workspace/workspace.ts';

const PORT = 9229;

export async function inspect(
  ui: Ui,
  lab: Lab,
  sources: Pick<ReplayOptions, 'submission' | 'uses' | 'ownScenarios'>,
  selection: {
    readonly scenario: string | undefined;
    readonly seed: number | undefined;
    readonly lastFailure: LabState['lastFailure'];
  },
): Promise<number> {
  requireSimulation(lab, () => {
    const problem = `${lab.slug} runs on real servers, which do not wait at a breakpoint`;
    const advice = `print with console.log and read .lab/servers/, or try it by hand: lab up ${lab.slug}`;
    return new UsageError({ problem, advice });
  });
  const problem = onlyInTypeScript('--inspect stops', languageOf(lab, sources.submission));
  if (problem !== undefined)
    throw new UsageError({
      problem,
      advice: `log what you need, and read it in: lab replay ${lab.slug}`,
    });
  const { lastFailure } = selection;
  const scenario = selection.scenario ?? lastFailure?.scenario ?? scenariosOf(lab)[0]?.id ?? '';
  const seed = selection.seed ?? (scenario === lastFailure?.scenario ? lastFailure.seed : 1);
  requireRunnable(findWorkspace(), lab, scenario);
  ui.err(`lab: ${lab.slug} ${scenario} --seed ${seed}; set breakpoints in work/${lab.slug}/`);
  // The inspector is already open if VS Code started this process.
  if (inspector.url() === undefined) inspector.open(PORT, '127.0.0.1', true);
  try {
    const request = { ...sources, scenario, seed };
    const { result } = await replay({ lab: lab.slug, ...request, debugging: true });
    const evidence = result.finding ? `: ${result.finding.evidence}` : '';
    ui.out(`${scenario} seed ${seed} ${result.verdict}${evidence}`);
    return exitCodeOf(result);
  } catch (error) {
    if (!(error instanceof SubmissionBuildError)) throw error;
    ui.out(...problemLines(error.problems, ui.style));
    return 1;
  }
}
