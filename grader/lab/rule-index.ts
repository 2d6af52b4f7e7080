/**
 * Which scenarios check which rule. A scenario is code, so only a run can tell: `rules.txt` in a
 * lab's folder lists, for each rule, the scenarios in which a planted bug breaks it. The tests of
 * the mutants keep that file up to date, if a lab has it.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { readText } from '../os/files.ts';
import { labFolder } from '../os/paths.ts';
import { testedWith } from '../results/steps.ts';
import { rulesOf } from './clause.ts';
import { isHiddenPart } from './hidden.ts';
import { type Lab, scenariosOf } from './lab.ts';

export const RULE_INDEX_FILE = 'rules.txt';

const HEADER = '# Generated: each rule, and the scenarios in which a planted bug breaks it.';

/** Students get the file, so it leaves hidden scenarios out. */
export function formatRuleIndex(
  lab: Lab,
  kills: readonly { readonly scenarioId: string; readonly ruleId: string }[],
): string {
  const scenarios = scenariosOf({ parts: lab.parts.filter((part) => !isHiddenPart(part)) });
  const ids = scenarios.filter(({ hidden }) => !hidden).map(({ id }) => id);
  const lines = [...Map.groupBy(kills, ({ ruleId }) => ruleId)].flatMap(([ruleId, ofRule]) => {
    const killers = ids.filter((id) => ofRule.some(({ scenarioId }) => scenarioId === id));
    return killers.length === 0 ? [] : [ruleId, ...killers].join(' ');
  });
  return `${[HEADER, ...lines.sort()].join('\n')}\n`;
}

/** The scenarios of a lab that are known to check a rule, or else other rules of its clause. */
export function scenariosChecking(lab: Lab, ruleId: string): string[] {
  const file = join(labFolder(lab.slug), RULE_INDEX_FILE);
  const rows = (existsSync(file) ? readText(file) : '').split(/\r?\n/).map((row) => row.split(' '));
  const idsFor = (rules: readonly string[]) =>
    scenariosOf(lab)
      .map(({ id }) => id)
      .filter((id) => rows.some(([rule = '', ...ids]) => rules.includes(rule) && ids.includes(id)));
  const ids = idsFor([ruleId]);
  if (ids.length > 0) return ids;
  return idsFor(lab.clauses?.map(rulesOf).find((rules) => rules.includes(ruleId)) ?? []);
}

/** Whether a rule is known to be one that the step of this scenario teaches. */
export function isRuleOfStep(lab: Lab, scenarioId: string, ruleId: string | undefined): boolean {
  const ids = ruleId === undefined ? [] : scenariosChecking(lab, ruleId);
  return testedWith(lab.parts, scenarioId).some((id) => ids.includes(id));
}
