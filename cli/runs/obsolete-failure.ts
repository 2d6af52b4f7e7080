/**
 * Shows a saved failure that can no longer be run, because the lab has changed since: what it
 * holds, and where its rule is checked now.
 */
import { rulesOf } from '../../grader/lab/clause.ts';
import { hintsOf, ruleKey } from '../../grader/lab/hints.ts';
import { allPartsOf, type Lab, scenariosOf } from '../../grader/lab/lab.ts';
import { OWN_RULE, OWN_SCENARIOS_FILE } from '../../grader/lab/own-scenario.ts';
import { scenariosChecking } from '../../grader/lab/rule-index.ts';
import { exitCodeOf, type Step } from '../../grader/results/report.ts';
import { sanitizeLine } from '../../grader/results/sanitize.ts';
import { formatBareSeconds, wrap } from '../../grader/results/text.ts';
import { commandName } from '../terminal/command-name.ts';
import { UsageError } from '../terminal/errors.ts';
import type { Ui } from '../terminal/ui.ts';
import type { SavedFailure } from './failure-files.ts';

/** The progress file alone has no plan, and of the rule only its id. */
export type KnownFailure = Pick<SavedFailure, 'lab' | 'scenario' | 'seed' | 'ruleId'> &
  Partial<Pick<SavedFailure, 'rule' | 'plan'>>;

/** Its message is the whole account, so every command that asks for the run shows it. */
export class ObsoleteFailureError extends UsageError {
  /** @param lab undefined if the lab itself is gone */
  constructor(failure: KnownFailure, lab: Lab | undefined, reason = absenceOf(failure, lab)) {
    super(describe(failure, lab, reason).join('\n'));
  }
}

/** For the commands whose job is to show a run. No run took place, so nothing is decided. */
export function showObsoleteFailure(ui: Ui, { message }: ObsoleteFailureError): number {
  ui.out(message);
  return exitCodeOf({ verdict: 'undecided' });
}

function absenceOf({ lab: slug, scenario, ruleId }: KnownFailure, lab: Lab | undefined): string {
  if (lab === undefined) return `this course has no lab ${slug}`;
  if (ruleId === OWN_RULE.id) return `${scenario} is no longer in ${OWN_SCENARIOS_FILE}`;
  return scenariosOf({ parts: allPartsOf(lab) }).some(({ id }) => id === scenario)
    ? `${scenario} is not part of your course`
    : `${scenario} has been removed from ${slug}`;
}

const LABEL_WIDTH = 15;

const row = (label: string, text: string) =>
  wrap(sanitizeLine(text), 80 - LABEL_WIDTH).map(
    (line, i) => (i === 0 ? `  ${label}` : '').padEnd(LABEL_WIDTH) + line,
  );

function describe(failure: KnownFailure, lab: Lab | undefined, reason: string): string[] {
  const { scenario, seed, ruleId, plan } = failure;
  const clause = [OWN_RULE, ...(lab?.clauses ?? [])].find(({ id }) => id === ruleId);
  const rule = [failure.rule ?? clause?.text, ruleId && `[${ruleId}]`].filter(Boolean).join(' ');
  const headline = `The saved failure of ${failure.lab} ${scenario} cannot be run again: ${reason}.`;
  return [
    ...wrap(sanitizeLine(headline), 80),
    ...row('Broken rule', rule || 'not recorded'),
    ...row('Seed', String(seed)),
    ...(plan?.length
      ? plan.flatMap((step, i) => row(i === 0 ? 'Plan' : '', formatStep(step)))
      : row('Plan', plan ? 'no steps besides those of the scenario' : 'not recorded')),
    ...(lab ? successorRows(lab, ruleId) : []),
  ];
}

function formatStep({ atMs, do: action, ...args }: Step): string {
  const words = Object.entries(args).map(([name, value]) => `${name}=${JSON.stringify(value)}`);
  return [`${formatBareSeconds(atMs)} s`, action, ...words].join(' ');
}

function successorRows(lab: Lab, ruleId: string): string[] {
  if (ruleId === OWN_RULE.id) return row('Test', `${commandName()} test ${lab.slug}`);
  const isStated = lab.clauses?.some((clause) => rulesOf(clause).includes(ruleId));
  const isGradersOwn = !isStated && hintsOf(lab).has(ruleKey(ruleId));
  const ids = isGradersOwn ? [] : scenariosChecking(lab, ruleId);
  const withoutIds = isGradersOwn
    ? 'in every scenario'
    : isStated || lab.clauses === undefined || ruleId === ''
      ? 'in no scenario of your course that is known to aim at this rule'
      : 'nowhere under this name: the contract has no such rule';
  return [
    ...row('Checked now', ids.length > 0 ? `in ${ids.join(', ')}` : withoutIds),
    ...row('Test', `${commandName()} test ${lab.slug} ${ids.join(' ')}`.trim()),
  ];
}
