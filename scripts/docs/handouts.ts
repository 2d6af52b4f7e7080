/** The blocks that the handout of a lab may have. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { contractText } from '../../grader/authoring/contract-text.ts';
import {
  isOnServers,
  type Lab,
  type Part,
  pointsOfPart,
  scenariosOf,
} from '../../grader/lab/lab.ts';
import type { Mutant } from '../../grader/lab/mutant.ts';
import type { Scenario } from '../../grader/lab/scenario.ts';
import { isGraderFixture, ROOT } from '../../grader/os/paths.ts';
import { formatHours } from '../../grader/results/text.ts';
import { namesOf } from '../../grader/sim/names.ts';
import { isSource } from '../../grader/submission/collect.ts';
import type { Blocks } from './blocks.ts';
import { table } from './markdown.ts';
import { chartBlock, failureBlock, firstFailureBlock } from './samples.ts';

export function handoutBlocks(lab: Lab, mutants: readonly Mutant[]): Blocks {
  const example = mutants.find(({ shown }) => shown);
  return {
    parts: () => partsTable(lab),
    'first failure': () => firstFailureBlock(lab),
    'a failure': () => failureBlock(lab, example),
    contract: () => contractText(lab),
    mistakes: () => mistakesTable(lab, mutants),
    ...Object.fromEntries(
      lab.parts.map((part) => [`scenarios ${part.id}`, () => scenarioTable(part)]),
    ),
    ...Object.fromEntries(
      scenariosOf(lab).map(({ id }) => [`chart ${id}`, () => chartBlock(lab, id)]),
    ),
  };
}

const sourceLines = (file: string) => readFileSync(file, 'utf8').trimEnd().split('\n').length;

/**
 * Counts the lines that a student would write: not given files, and not those that test the grader.
 */
function solutionLines({ slug, given }: Lab): number {
  const folder = join(ROOT, 'solutions', slug);
  const own = readdirSync(folder).filter(
    (name) => isSource(name) && !given.includes(name) && !isGraderFixture(name),
  );
  return own.reduce((sum, name) => sum + sourceLines(join(folder, name)), 0);
}

function partsTable(lab: Lab): string {
  const rows = lab.parts.map((part) => {
    const needs = part.needs?.join(', ') ?? '';
    return [part.id, part.title, part.scenarios.length, pointsOfPart(part), needs];
  });
  const solution = solutionLines(lab);
  return [
    table(['Part', 'You get', 'Scenarios', 'Points', 'Needs'], rows),
    '',
    `In all: ${formatHours(lab.hours)}; the reference solution has ${solution} lines.`,
  ].join('\n');
}

/** `5`, or `3–7` if the size varies with the seed. */
function nodeRangeOf({ nodes, sizes = [nodes] }: Pick<Scenario, 'nodes' | 'sizes'>): string {
  const counts = sizes.map((size) => namesOf(size).length);
  return [...new Set([Math.min(...counts), Math.max(...counts)])].join('–');
}

/** A specification has no nodes. */
function scenarioTable({ scenarios }: Part): string {
  const hasNodes = scenarios.some((scenario) => 'nodes' in scenario);
  const rows = scenarios.map((scenario) => {
    const nodes = 'nodes' in scenario ? [nodeRangeOf(scenario)] : [];
    return [scenario.id, scenario.title, ...nodes, scenario.points];
  });
  return table(['Scenario', 'Claim', ...(hasNodes ? ['Nodes'] : []), 'Points'], rows);
}

/** Symptom, cause and pointer; the symptom is the rule in the approved message of that mutant. */
function mistakesTable(lab: Lab, mutants: readonly Mutant[]): string {
  const scenarios = new Map(lab.parts.flatMap((p) => p.scenarios).map((s) => [s.id, s]));
  const common = mutants.filter((mutant) => mutant.common);
  // The messages of a run on real servers contain times; the claim does not.
  const symptoms = !isOnServers(lab) ? brokenRules(lab.slug) : undefined;
  const rows = common.map(({ name, bug, killedBy }) => {
    const { title, lookAt = '' } = scenarios.get(killedBy) as Scenario;
    return [`**${killedBy}** ${symptoms ? symptoms(name) : title}`, bug, lookAt];
  });
  return table([symptoms ? 'You see' : 'Fails', 'Possible cause', 'Ask yourself'], rows);
}

/** The rule that each mutant breaks, without its source, as `messages.txt` has it. */
function brokenRules(slug: string): (mutant: string) => string {
  const file = join(ROOT, 'solutions', slug, 'messages.txt');
  const messages = readFileSync(file, 'utf8').matchAll(
    /^(\S+)\n✗ [\s\S]*?\n {2}Broken rule {2}(.+(?:\n {10,}\S.*)*)/gm,
  );
  const rules = new Map([...messages].map(([, mutant, rule]) => [mutant, rule]));
  return (mutant) => {
    const rule = rules.get(mutant);
    if (rule === undefined) throw new Error(`${file} holds no broken rule of ${mutant}`);
    return rule.replaceAll(/\s+/g, ' ').split(': ')[0] as string;
  };
}
