/**
 * Prints a hint and records that it was read. The hint on the broken rule comes before the stages
 * of the scenario.
 */

import { hintAt, hintsOf, nextHint } from '../../grader/lab/hints.ts';
import type { Lab } from '../../grader/lab/lab.ts';
import { ensureLabState } from '../../grader/progress/state.ts';
import { detailLines } from '../../grader/report/terminal.ts';
import { wrap } from '../../grader/results/text.ts';
import { ENDLESS_LOOP } from '../../grader/runners/simulation/runaway-findings.ts';
import { requireRunnable } from '../runs/choose-run.ts';
import { UsageError, wholeNumberParser } from '../terminal/errors.ts';
import type { Ui } from '../terminal/ui.ts';
import { addOwnScenarios } from '../workspace/own-scenarios.ts';
import { formatPage } from '../workspace/pages.ts';
import { isKnownToFail } from '../workspace/progress.ts';
import { handoutFile } from '../workspace/root.ts';
import { resolveReferences } from '../workspace/select.ts';
import { readState, updateState } from '../workspace/state.ts';
import { workFolder } from '../workspace/workspace.ts';
import { describeStubs } from './stubs.ts';

/** `stage` defaults to the next unread one, and `scenario` to the one that failed last. */
export async function showHint(
  ui: Ui,
  root: string,
  lab: Lab,
  { scenario: id, stage }: { scenario?: string | undefined; stage?: string | undefined },
): Promise<void> {
  const lastFailure = readState(root).labs[lab.slug]?.lastFailure;
  if (id === undefined && lastFailure === undefined) {
    const problem = `no scenario of ${lab.slug} failed in the last test, so it is not clear what the hint is for`;
    throw new UsageError({ problem, advice: `lab test ${lab.slug}, or name a scenario` });
  }
  const { lab: labWithOwnScenarios } = await addOwnScenarios(root, lab);
  const scenario = requireRunnable(root, labWithOwnScenarios, id ?? lastFailure?.scenario ?? '');
  const { hints: stagesRead = {}, failing: failuresByScenario = {} } =
    readState(root).labs[lab.slug] ?? {};
  const hints = hintsOf(lab);
  const stageCount = hints.get(scenario.id)?.length ?? 0;
  const requestedStage = stage === undefined ? undefined : wholeNumberParser('the stage', 1)(stage);
  if (requestedStage !== undefined && requestedStage > stageCount) {
    const allowed = Array.from({ length: stageCount }, (_, i) => String(i + 1));
    const problem = `${scenario.id} has no hint ${requestedStage}`;
    const advice = stageCount === 0 ? 'leave the stage out' : 'give one of these stages';
    throw new UsageError({ problem, allowed, advice });
  }
  const ruleId = failuresByScenario[scenario.id]?.ruleId;
  const hint =
    requestedStage === undefined
      ? nextHint(hints, { scenario: scenario.id, ruleId, read: stagesRead })
      : hintAt(hints, scenario.id, requestedStage);
  const failure = failuresByScenario[scenario.id];
  if (failure !== undefined && !isKnownToFail(root, lab, scenario.id))
    ui.out(`${scenario.id} failed its last test; your present code is not retested.`, '');
  // Report unimplemented stubs first: until they are written, the hints would mislead.
  if (failure !== undefined)
    ui.out(...(await stubLines(ui, root, lab, { ...failure, scenario: scenario.id })));
  if (hint === undefined) {
    const question = scenario.hint === undefined ? '' : ` Its question: ${scenario.hint}`;
    ui.out(...wrap(`${scenario.id} has no hints of its own.${question}`, 80));
    if (failure === undefined) ui.out('Once it fails, a hint may explain the rule that broke.');
    return;
  }
  const { key, text, isLast } = hint;
  updateState(root, (state) => {
    const { hints: stages } = ensureLabState(state, lab.slug);
    stages[key] = Math.max(stages[key] ?? 0, hint.stage);
  });
  const title = wrap(`${scenario.id}  ${scenario.title}`, 80);
  ui.out(...title.map((line) => ui.style.colours.bold(line)));
  const isRuleHint = key !== scenario.id;
  const heading = isRuleHint ? 'On the rule that broke' : `Hint ${hint.stage} of ${stageCount}`;
  ui.out(heading, '', ...formatPage(ui, text, handoutFile(lab.slug), lab));
  const nextCommand = `${ui.command} hint ${lab.slug} ${scenario.id}`;
  ui.out('', isLast ? 'That was the last hint.' : `Next hint: ${nextCommand}`);
}

async function stubLines(
  ui: Ui,
  root: string,
  lab: Lab,
  { scenario, seed, ruleId }: { scenario: string; seed: number; ruleId?: string },
): Promise<string[]> {
  if (ruleId === ENDLESS_LOOP.ruleId) return [];
  const sources = { submission: workFolder(root, lab.slug), uses: resolveReferences(root, lab) };
  const stubs = await describeStubs(root, lab, { ...sources, scenario, seed });
  return stubs === undefined ? [] : [...detailLines('Not written', stubs, ui.style), ''];
}
