/**
 * Prints a hint and records that it was read. The hint on the broken rule comes before the stages
 * of the scenario, and the leads come last.
 */

import { hintAt, hintsOf, nextHint } from '../../grader/lab/hints.ts';
import type { Lab } from '../../grader/lab/lab.ts';
import { isForeignHint } from '../../grader/lab/language-wording.ts';
import { ensureLabState } from '../../grader/progress/state.ts';
import { detailLines, problemLines } from '../../grader/report/terminal.ts';
import { wrap } from '../../grader/results/text.ts';
import { ENDLESS_LOOP } from '../../grader/runners/simulation/runaway-findings.ts';
import { SubmissionBuildError } from '../../grader/submission/load.ts';
import { chooseRun, requireRunnable } from '../runs/choose-run.ts';
import { UsageError, wholeNumberParser } from '../terminal/errors.ts';
import type { Ui } from '../terminal/ui.ts';
import { addOwnScenarios } from '../workspace/own-scenarios.ts';
import { formatPage, translationLines } from '../workspace/pages.ts';
import { isKnownToFail } from '../workspace/progress.ts';
import { handoutFile } from '../workspace/root.ts';
import { resolveReferences } from '../workspace/select.ts';
import { readState, updateState } from '../workspace/state.ts';
import { workFolder, workLanguage } from '../workspace/workspace.ts';
import { leadsOf, requireLeads, whyNoLeads } from './leads.ts';
import { describeStubs } from './stubs.ts';

interface HintRequest {
  /** @default the one that failed last */
  readonly scenario?: string | undefined;
  /** @default the next unread one */
  readonly stage?: string | undefined;
  readonly leads?: boolean;
}

export async function showHint(
  ui: Ui,
  root: string,
  lab: Lab,
  { scenario: id, stage, leads = false }: HintRequest,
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
  const hints = hintsOf(lab, workLanguage(root, lab));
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
  if (leads) requireLeads(root, lab);
  const hasLeads = failure !== undefined && whyNoLeads(root, lab) === undefined;
  const isAllRead =
    hint === undefined || (hint.isLast && (stagesRead[hint.key] ?? 0) >= hint.stage);
  const showsLeads = leads || (hasLeads && isAllRead && requestedStage === undefined);
  if (hint === undefined && !showsLeads) {
    const question = scenario.hint === undefined ? '' : ` Its question: ${scenario.hint}`;
    ui.out(...wrap(`${scenario.id} has no hints of its own.${question}`, 80));
    if (failure === undefined) ui.out('Once it fails, a hint may explain the rule that broke.');
    return;
  }
  const title = wrap(`${scenario.id}  ${scenario.title}`, 80);
  ui.out(...title.map((line) => ui.style.colours.bold(line)));
  const isRuleHint = hint?.key !== scenario.id;
  // The hint on a rule may have been read for another scenario, so it stays above the leads.
  if (hint !== undefined && !leads && (isRuleHint || !showsLeads)) {
    updateState(root, (state) => {
      const { hints: stages } = ensureLabState(state, lab.slug);
      stages[hint.key] = Math.max(stages[hint.key] ?? 0, hint.stage);
    });
    const heading = isRuleHint ? 'On the rule that broke' : `Hint ${hint.stage} of ${stageCount}`;
    ui.out(heading, '', ...formatPage(ui, hint.text, handoutFile(lab.slug), lab), '');
    if (!isForeignHint(hint.text)) ui.out(...translationLines(ui, root, lab));
  }
  if (showsLeads) {
    ui.out('Leads', '');
    ui.out(...(await leadLines(ui, lab, scenario.id)), '');
  }
  const isLast = showsLeads || (hint?.isLast && !hasLeads);
  const nextCommand = `${ui.command} hint ${lab.slug} ${scenario.id}`;
  ui.out(isLast ? 'That was the last hint.' : `Next hint: ${nextCommand}`);
}

async function leadLines(ui: Ui, lab: Lab, scenario: string): Promise<string[]> {
  try {
    return await leadsOf(await chooseRun(lab.slug, scenario, { shrunk: true }));
  } catch (error) {
    if (!(error instanceof SubmissionBuildError)) throw error;
    return problemLines(error.problems, ui.style);
  }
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
