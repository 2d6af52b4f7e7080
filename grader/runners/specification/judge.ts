/**
 * Judges a specification by exploring all its states, and a submission's claims by what they say of the lab's own
 * protocols. Texts go in, values come out; `thread.ts` runs it within limits.
 */

import type { SpecificationLab } from '../../lab/lab.ts';
import type { ModelCheck, SpecificationScenario } from '../../lab/scenario.ts';
import type { BuildProblem, Failure, SeedResult } from '../../results/report.ts';
import { plural } from '../../results/text.ts';
import {
  type CheckResult,
  check,
  explainError,
  type Finding as Found,
  loadModel,
  type ModelSources,
  parseConfig,
  type Source,
  TlaError,
  tellTrace,
} from '../../tla/index.ts';

type Files = Readonly<Record<string, string>>;

/** A submission with the lab that judges it. Plain data. */
export interface Specification {
  readonly lab: SpecificationLab;
  /** The lab's own modules: name of the file → text. */
  readonly modules: Files;
  /** Those of the submission. */
  readonly texts: Files;
}

/** A lab's model has some thousand states at most: whatever has so many never ends. */
const STATES_MAX = 200_000;

/** The module that puts a protocol and claims together. Whatever it defines begins with its name. */
const ROOT = 'Grader';

const configName = ({ entry }: SpecificationLab) => entry.replace(/\.tla$/, '.cfg');
const moduleName = ({ entry }: SpecificationLab) => entry.replace(/\.tla$/, '');
const checksOf = ({ parts }: SpecificationLab) =>
  parts.flatMap((part) => part.scenarios.flatMap((one) => one.checks));

/** The lab's modules come first: a submission cannot replace them. */
const readerOf =
  ({ modules, texts }: Specification) =>
  (module: string): Source | undefined => {
    const name = `${module}.tla`;
    const text = modules[name] ?? texts[name];
    return text === undefined ? undefined : { name, text };
  };

const sourceIn = (files: Files, name: string): Source => ({ name, text: files[name] ?? '' });

interface Claim {
  /** As its author knows it. */
  readonly name: string;
  readonly formula: string;
  readonly statement: 'INVARIANT' | 'PROPERTY';
}

function claimsOf(of: Specification, { protocol, claims }: ModelCheck): Claim[] {
  if (claims !== undefined)
    return claims.map((name) => {
      return { name, formula: `${ROOT}_Lab!${name}`, statement: 'PROPERTY' };
    });
  const { invariants, properties } = parseConfig(sourceIn(of.texts, configName(of.lab)));
  const own = protocol === undefined ? '' : `${ROOT}_Own!`;
  const named = (statement: Claim['statement'], all: typeof invariants) =>
    all.map(({ name }): Claim => ({ name, formula: own + name, statement }));
  return [...named('INVARIANT', invariants), ...named('PROPERTY', properties)];
}

/** Where behaviours begin and how they go on: as a protocol of the lab defines it, or the submission's .cfg. */
function behavioursOf(of: Specification, { protocol }: ModelCheck): string[] {
  if (protocol !== undefined) {
    const hasSpec = /^Spec\s*==/m.test(of.modules[`${protocol}.tla`] ?? '');
    return hasSpec ? ['SPECIFICATION Spec'] : ['INIT Init', 'NEXT Next'];
  }
  const { specification, init, next } = parseConfig(sourceIn(of.texts, configName(of.lab)));
  if (specification !== undefined) return [`SPECIFICATION ${specification.name}`];
  return [`INIT ${init?.name ?? 'Init'}`, `NEXT ${next?.name ?? 'Next'}`];
}

function modelOf(of: Specification, asked: ModelCheck, claims: readonly Claim[]): ModelSources {
  const { lab } = of;
  const own = moduleName(lab);
  const specification = [
    `---- MODULE ${ROOT} ----`,
    `EXTENDS ${asked.protocol ?? own}`,
    `${ROOT}_Lab == INSTANCE ${lab.claims}`,
    ...(asked.protocol === undefined ? [] : [`${ROOT}_Own == INSTANCE ${own}`]),
    `${ROOT}_Small == ${ROOT}_Lab!${lab.constraint}`,
    ...claims.map(({ formula }, i) => `${ROOT}_${i} == ${formula}`),
    '====',
  ];
  const constants = Object.entries({ ...lab.constants, ...asked.constants });
  const config = [
    'CONSTANTS',
    ...constants.map(([name, value]) => `  ${name} = ${value}`),
    ...behavioursOf(of, asked),
    `CONSTRAINT ${ROOT}_Small`,
    ...claims.map(({ statement }, i) => `${statement} ${ROOT}_${i}`),
    'CHECK_DEADLOCK FALSE',
  ];
  return {
    specification: { name: `${ROOT}.tla`, text: specification.join('\n') },
    config: { name: `${ROOT}.cfg`, text: config.join('\n') },
    read: readerOf(of),
  };
}

/** Why it cannot be explored at all: it is no TLA+, or not about the variables of the lab. */
export function problemsOf(of: Specification): readonly BuildProblem[] {
  const { lab, texts } = of;
  const config = configName(lab);
  const missing = [lab.entry, config].filter((name) => texts[name] === undefined);
  if (missing.length > 0) {
    const advice = `lab start ${lab.slug} gives you one, and keeps your other files.`;
    return missing.map((where) => ({ where, text: 'there is no such file', advice }));
  }
  let advice: string | undefined;
  try {
    const { variables } = loadModel({
      specification: sourceIn(texts, lab.entry),
      config: sourceIn(texts, config),
      read: readerOf(of),
    });
    if ([...variables].sort().join() !== [...lab.variables].sort().join()) {
      const text = `its variables are ${variables.join(', ')}; in this lab they are ${lab.variables.join(', ')}`;
      const why = 'The claims of the lab are about these. Write other things as definitions.';
      return [{ where: lab.entry, text, advice: why }];
    }
    // What it lacks where the lab sets the constants, and where it is used for its claims only.
    const constants = new Intl.ListFormat('en-GB').format(Object.keys(lab.constants));
    advice = `The grader gives values to ${constants} only: write other constants as definitions.`;
    const checks = checksOf(lab);
    const first = checks.find(({ protocol }) => protocol === undefined);
    const other = checks.find(({ protocol }) => protocol !== undefined);
    for (const asked of [first, other])
      if (asked !== undefined) loadModel(modelOf(of, asked, claimsOf(of, asked)));
    return [];
  } catch (error) {
    if (error instanceof TlaError) return [{ ...problemOf(lab, error), ...(advice && { advice }) }];
    throw error;
  }
}

function problemOf({ entry }: SpecificationLab, { place, message }: TlaError): BuildProblem {
  if (place === undefined || place.source.name.startsWith(`${ROOT}.`))
    return { where: entry, text: message };
  const { source, line, column } = place;
  const text = source.text.split('\n')[line - 1] ?? '';
  return { where: `${source.name}:${line}:${column}`, text: message, line: text };
}

/** The verdict of one scenario. */
export function judge(of: Specification, scenario: SpecificationScenario): SeedResult {
  const blank = { seed: 1, traceHash: '', virtualMs: 0, events: 0 };
  let states = 0;
  const held = new Set<ModelCheck>();
  for (const asked of scenario.checks) {
    // Claims that are to hold in one model share a search. They are taken apart only to say which one fails.
    const group = scenario.checks.filter((other) => canShareSearch(asked, other));
    if (group.length > 1 && group[0] === asked) {
      const { outcome, distinct } = explore(
        of,
        asked,
        group.flatMap((one) => claimsOf(of, one)),
      );
      states += distinct;
      if (outcome.kind === 'holds') for (const one of group) held.add(one);
    }
    if (held.has(asked)) continue;
    const claims = claimsOf(of, asked);
    const result = explore(of, asked, claims);
    states += result.distinct;
    const failure = failureOf(of, asked, claims, result);
    if (failure === undefined) continue;
    const evidence = failure.evidence + withConstants(of, asked);
    const finding = { lookAt: asked.lookAt ?? scenario.lookAt, ...failure, evidence, atMs: 0 };
    return { ...blank, verdict: 'failed', finding, states };
  }
  return { ...blank, verdict: 'passed', states };
}

const canShareSearch = (a: ModelCheck, b: ModelCheck) =>
  a.expect === 'hold' &&
  b.expect === 'hold' &&
  a.protocol === b.protocol &&
  JSON.stringify(a.constants) === JSON.stringify(b.constants);

const explore = (of: Specification, asked: ModelCheck, claims: readonly Claim[]): CheckResult =>
  check(modelOf(of, asked, claims), { limits: { statesMax: STATES_MAX } });

/** What the student is told when a check does not come out as expected. */
function failureOf(
  of: Specification,
  asked: ModelCheck,
  claims: readonly Claim[],
  result: CheckResult,
): Failure | undefined {
  const { outcome, distinct, model } = result;
  const { ruleId, rule, evidence, expect } = asked;
  const states = plural(distinct, 'state');
  if (outcome.kind === 'undecided')
    return {
      kind: 'runaway',
      ruleId: 'too-many-states',
      rule: `The model of this lab ends: it has fewer than ${STATES_MAX} states`,
      evidence: `${states} were found, and there are more`,
      lookAt: 'which variable goes on growing, or takes values that TypeOK does not allow?',
    };
  const found = outcome.kind === 'found' ? outcome.finding : undefined;
  if (found?.kind === 'error' || found?.kind === 'assumption')
    return mistake(found, model.variables);
  if ((found === undefined) === (expect === 'hold')) return undefined;
  const isOwn = asked.claims === undefined;
  if (found !== undefined) {
    const when = whenOf(found);
    const { name } = claims[Number(nameOf(found).slice(ROOT.length + 1))] as Claim;
    const what = isOwn ? `: ${name}${placeOf(found)} is violated ${when}` : `, ${when}`;
    const picture = tellTrace(found.trace, model.variables);
    return { kind: 'safety', ruleId, rule, evidence: evidence + what, picture };
  }
  if (!isOwn) {
    const what = `${evidence} (all ${states} were explored)`;
    return { kind: 'contract', ruleId, rule, evidence: what };
  }
  const names = claims.map(({ name }) => name);
  const said =
    names.length === 0
      ? `${configName(of.lab)} names no invariant`
      : `${names.join(', ')} hold${names.length === 1 ? 's' : ''} in all ${states}`;
  return { kind: 'contract', ruleId, rule, evidence: `${evidence}: ${said}`, ...missed(of, asked) };
}

/** The shortest way to what the claims of a submission did not notice. */
function missed(of: Specification, asked: ModelCheck): Pick<Failure, 'picture'> {
  if (asked.shownBy === undefined) return {};
  const shown = { ...asked, claims: [asked.shownBy] };
  const { outcome, model } = explore(of, shown, claimsOf(of, shown));
  if (outcome.kind !== 'found') return {};
  return { picture: tellTrace(outcome.finding.trace, model.variables) };
}

function whenOf({ trace }: Found): string {
  if (trace.loopsTo !== undefined) return 'in a behaviour that goes on forever';
  const steps = trace.steps.length - 1;
  return steps === 0 ? 'in the initial state' : `after ${plural(steps, 'step')}`;
}

/** What a student puts into their own .cfg to see the same. Only what differs between the checks of the lab. */
function withConstants({ lab }: Specification, asked: ModelCheck): string {
  if (asked.protocol !== undefined) return '';
  const varied = new Set(checksOf(lab).flatMap(({ constants = {} }) => Object.keys(constants)));
  const values = Object.entries({ ...lab.constants, ...asked.constants })
    .filter(([name]) => varied.has(name))
    .map(([name, value]) => `${name}=${value.replaceAll(', ', ',')}`);
  return values.length === 0 ? '' : `; with ${values.join(', ')}`;
}

const nameOf = (found: Found) => ('name' in found ? found.name : '');

function placeOf(found: Found): string {
  if (!('at' in found) || found.at.source.name.startsWith(ROOT)) return '';
  return ` (${found.at.source.name}:${found.at.line})`;
}

/** An expression without a value, such as the last element of nothing, or a false ASSUME. */
function mistake(found: Found, variables: readonly string[]): Failure {
  const [what = '', ...more] =
    found.kind === 'error'
      ? explainError(found.error)
      : [`the assumption${placeOf(found)} is false with the constants of the lab`];
  const steps = tellTrace(found.trace, variables);
  return {
    kind: 'contract',
    ruleId: 'has-a-value',
    rule: 'Every expression has a value in every state that can be reached',
    evidence: what,
    picture: [...more, ...(steps.length === 0 ? [] : ['', ...steps])],
    lookAt: 'for which values of the variables does this expression mean nothing?',
  };
}
