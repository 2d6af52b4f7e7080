/**
 * Grades a specification by exploring all its states, and grades a submission's properties (its
 * claims) by checking them against the lab's own protocols. It does no I/O; `thread.ts` runs it
 * under limits.
 */

import type { SpecificationLab } from '../../lab/lab.ts';
import type { ModelCheck, SpecificationScenario } from '../../lab/scenario.ts';
import {
  type Failure,
  failureOf,
  findingOf,
  type ViolationDetails,
} from '../../results/failure.ts';
import type { BuildProblem, FindingKind, SeedResult } from '../../results/report.ts';
import { plural } from '../../results/text.ts';
import { checkWith, loadModelWithNotes } from '../../tla/exports/checking.ts';
import {
  type CheckResult,
  explainError,
  loadModel,
  type ModelSources,
  parseConfig,
  type Source,
  TlaError,
  type Finding as TlaFinding,
} from '../../tla/index.ts';
import { formatDiagram } from './diagram.ts';

type Files = Readonly<Record<string, string>>;

/** A submission and its lab, as plain data that can be sent to a worker thread. */
export interface SpecificationSubmission {
  readonly lab: SpecificationLab;
  /** The source of the lab's own modules, by file name. */
  readonly modules: Files;
  /** The source of the submission's files, by file name. */
  readonly submittedFiles: Files;
}

/**
 * A lab's model has a few thousand states at most, so one with this many is treated as infinite.
 */
const STATES_MAX = 200_000;

/**
 * The generated module that combines a protocol with claims. Its name prefixes all its definitions.
 */
const ROOT_MODULE = 'Grader';

/** A constant that aliases the protocol's next-state relation, whatever its name. */
const NEXT_ALIAS = 'LabNext';

const configName = ({ entry }: SpecificationLab) => entry.replace(/\.tla$/, '.cfg');
const moduleName = ({ entry }: SpecificationLab) => entry.replace(/\.tla$/, '');
const checksOf = ({ parts }: SpecificationLab) =>
  parts.flatMap((part) => part.scenarios.flatMap((scenario) => scenario.checks));

/** Returns a module reader that prefers the lab's modules, so a submission cannot replace them. */
const readerOf =
  ({ modules, submittedFiles }: SpecificationSubmission) =>
  (module: string): Source | undefined => {
    const name = `${module}.tla`;
    const text = modules[name] ?? submittedFiles[name];
    return text === undefined ? undefined : { name, text };
  };

const sourceIn = (files: Files, name: string): Source => ({ name, text: files[name] ?? '' });

interface Property {
  /** The name of the property in its own module. */
  readonly name: string;
  readonly formula: string;
  readonly statement: 'INVARIANT' | 'PROPERTY';
}

function propertiesOf(
  submission: SpecificationSubmission,
  { protocol, properties: labProperties, expect }: ModelCheck,
): Property[] {
  const statement = expect === 'allow' ? 'INVARIANT' : 'PROPERTY';
  if (labProperties !== undefined)
    return labProperties.map((name) => {
      return { name, formula: `${ROOT_MODULE}_Lab!${name}`, statement };
    });
  const { invariants, properties } = parseConfig(
    sourceIn(submission.submittedFiles, configName(submission.lab)),
  );
  const instancePrefix = protocol === undefined ? '' : `${ROOT_MODULE}_Submission!`;
  const toProperties = (kind: Property['statement'], declarations: typeof invariants) =>
    declarations.map(
      ({ name }): Property => ({ name, formula: instancePrefix + name, statement: kind }),
    );
  return [...toProperties('INVARIANT', invariants), ...toProperties('PROPERTY', properties)];
}

/**
 * The configuration lines that define the behaviours: from a protocol of the lab, or from the
 * submission's .cfg.
 */
function behaviourConfigOf(
  submission: SpecificationSubmission,
  { protocol }: ModelCheck,
): string[] {
  if (protocol !== undefined) {
    const hasSpec = /^Spec\s*==/m.test(submission.modules[`${protocol}.tla`] ?? '');
    return hasSpec ? ['SPECIFICATION Spec'] : ['INIT Init', 'NEXT Next'];
  }
  const { specification, init, next } = parseConfig(
    sourceIn(submission.submittedFiles, configName(submission.lab)),
  );
  if (specification !== undefined) return [`SPECIFICATION ${specification.name}`];
  return [`INIT ${init?.name ?? 'Init'}`, `NEXT ${next?.name ?? 'Next'}`];
}

function modelOf(
  submission: SpecificationSubmission,
  modelCheck: ModelCheck,
  properties: readonly Property[],
): ModelSources {
  const { lab } = submission;
  const submittedModule = moduleName(lab);
  const specification = [
    `---- MODULE ${ROOT_MODULE} ----`,
    `EXTENDS ${modelCheck.protocol ?? submittedModule}`,
    `CONSTANT ${NEXT_ALIAS}`,
    `${ROOT_MODULE}_Lab == INSTANCE ${lab.claims}`,
    ...(modelCheck.protocol === undefined
      ? []
      : [`${ROOT_MODULE}_Submission == INSTANCE ${submittedModule}`]),
    `${ROOT_MODULE}_Constraint == ${ROOT_MODULE}_Lab!${lab.constraint}`,
    ...properties.map(({ formula }, i) => `${ROOT_MODULE}_${i} == ${formula}`),
    '====',
  ];
  const constants = Object.entries({ ...lab.constants, ...modelCheck.constants });
  const config = [
    'CONSTANTS',
    ...constants.map(([name, value]) => `  ${name} = ${value}`),
    ...behaviourConfigOf(submission, modelCheck),
    `CONSTRAINT ${ROOT_MODULE}_Constraint`,
    ...properties.map(({ statement }, i) => `${statement} ${ROOT_MODULE}_${i}`),
    'CHECK_DEADLOCK FALSE',
  ];
  return {
    specification: { name: `${ROOT_MODULE}.tla`, text: specification.join('\n') },
    config: { name: `${ROOT_MODULE}.cfg`, text: config.join('\n') },
    read: readerOf(submission),
    nextAlias: NEXT_ALIAS,
  };
}

/** The problems that prevent model checking, such as a syntax error or the wrong variables. */
export function problemsOf(submission: SpecificationSubmission): readonly BuildProblem[] {
  const { lab, submittedFiles } = submission;
  const config = configName(lab);
  const missingFiles = [lab.entry, config].filter((name) => submittedFiles[name] === undefined);
  if (missingFiles.length > 0) {
    const advice = `lab start ${lab.slug} gives you one, and keeps your other files.`;
    return missingFiles.map((where) => ({ where, text: 'there is no such file', advice }));
  }
  let advice: string | undefined;
  try {
    const { variables } = loadModelWithNotes({
      specification: sourceIn(submittedFiles, lab.entry),
      config: sourceIn(submittedFiles, config),
      read: readerOf(submission),
    });
    if ([...variables].sort().join() !== [...lab.variables].sort().join()) {
      const text = `its variables are ${variables.join(', ')}; in this lab they are ${lab.variables.join(', ')}`;
      const variablesAdvice =
        'The claims of the lab are about these. Write other things as definitions.';
      return [{ where: lab.entry, text, advice: variablesAdvice }];
    }
    // Also load it as the grader will: with the lab's constants, and for its properties alone.
    const constants = new Intl.ListFormat('en-GB').format(Object.keys(lab.constants));
    advice = `The grader gives values to ${constants} only: write other constants as definitions.`;
    const checks = checksOf(lab);
    const submissionCheck = checks.find(({ protocol }) => protocol === undefined);
    const protocolCheck = checks.find(({ protocol }) => protocol !== undefined);
    for (const modelCheck of [submissionCheck, protocolCheck])
      if (modelCheck !== undefined) {
        const properties = propertiesOf(submission, modelCheck);
        const { randomAt } = loadModel(modelOf(submission, modelCheck, properties));
        if (randomAt === undefined) continue;
        advice = 'Write \\E x \\in S : … instead, so that the checker tries every value.';
        throw new TlaError('meaning', 'this draws a sample, which proves no claim', randomAt);
      }
    return [];
  } catch (error) {
    if (error instanceof TlaError)
      return [{ ...toBuildProblem(lab, error), ...(advice && { advice }) }];
    throw error;
  }
}

function toBuildProblem({ entry }: SpecificationLab, { place, message }: TlaError): BuildProblem {
  if (place === undefined || place.source.name.startsWith(`${ROOT_MODULE}.`))
    return { where: entry, text: message };
  const { source, line, column } = place;
  const text = source.text.split('\n')[line - 1] ?? '';
  return { where: `${source.name}:${line}:${column}`, text: message, line: text };
}

/** The verdict of one scenario. */
export function checkScenario(
  submission: SpecificationSubmission,
  scenario: SpecificationScenario,
): SeedResult {
  const baseResult = { seed: 1, traceHash: '', virtualMs: 0, events: 0 };
  let states = 0;
  const provenChecks = new Set<ModelCheck>();
  for (const modelCheck of scenario.checks) {
    // Claims that must hold in the same model share one search. They are checked separately only if
    // it fails.
    const group = scenario.checks.filter((other) => canShareSearch(modelCheck, other));
    if (group.length > 1 && group[0] === modelCheck) {
      const { outcome, distinct } = explore(
        submission,
        modelCheck,
        group.flatMap((other) => propertiesOf(submission, other)),
      );
      states += distinct;
      if (outcome.kind === 'holds') for (const provenCheck of group) provenChecks.add(provenCheck);
    }
    if (provenChecks.has(modelCheck)) continue;
    const properties = propertiesOf(submission, modelCheck);
    const result = explore(submission, modelCheck, properties);
    states += result.distinct;
    const failure = judge(submission, modelCheck, properties, result);
    if (failure === undefined) continue;
    const evidence = failure.evidence + describeConstants(submission, modelCheck);
    const finding = findingOf({ ...failure, evidence, hint: failure.hint ?? scenario.hint }, 0);
    return { ...baseResult, verdict: 'failed', finding, states };
  }
  return { ...baseResult, verdict: 'passed', states };
}

const canShareSearch = (a: ModelCheck, b: ModelCheck) =>
  a.expect !== 'break' &&
  b.expect !== 'break' &&
  a.protocol === b.protocol &&
  JSON.stringify(a.constants) === JSON.stringify(b.constants);

/** One thread explores, so that this also runs in a browser. */
export function startNoHelper(): never {
  throw new Error('a lab is checked without helper threads');
}

const explore = (
  submission: SpecificationSubmission,
  modelCheck: ModelCheck,
  properties: readonly Property[],
): CheckResult =>
  checkWith(startNoHelper, modelOf(submission, modelCheck, properties), {
    limits: { statesMax: STATES_MAX },
  });

/** The failure to report if a check does not come out as expected. */
function judge(
  submission: SpecificationSubmission,
  modelCheck: ModelCheck,
  properties: readonly Property[],
  result: CheckResult,
): Failure | undefined {
  const { outcome, distinct, model } = result;
  const { clause, evidence, expect, hint } = modelCheck;
  const violation = (kind: FindingKind, text: string, details?: ViolationDetails) =>
    failureOf({ ...clause, kind }, text, { hint, ...details });
  const states = plural(distinct, 'state');
  if (outcome.kind === 'undecided')
    return {
      kind: 'runaway',
      ruleId: 'too-many-states',
      rule: `The model of this lab ends: it has fewer than ${STATES_MAX} states`,
      evidence: `${states} were found, and there are more`,
      hint: 'which variable goes on growing, or takes values that TypeOK does not allow?',
    };
  const finding = outcome.kind === 'found' ? outcome.finding : undefined;
  if (finding?.kind === 'error' || finding?.kind === 'assumption')
    return evaluationFailure(finding, model.variables);
  if ((finding === undefined) === (expect !== 'break')) return undefined;
  const usesSubmittedProperties = modelCheck.properties === undefined;
  if (finding !== undefined) {
    const stepText = describeViolationStep(finding);
    const diagram = formatDiagram(finding.trace, model.variables);
    const { name } = properties[Number(nameOf(finding).slice(ROOT_MODULE.length + 1))] as Property;
    if (expect === 'allow')
      return violation('contract', `in the last state below, ${evidence}`, { diagram });
    const description = usesSubmittedProperties
      ? `: ${name}${formatLocation(finding)} is violated ${stepText}`
      : `, ${stepText}`;
    return violation('safety', evidence + description, { diagram });
  }
  if (!usesSubmittedProperties)
    return violation('contract', `${evidence} (all ${states} were explored)`);
  const names = properties.map(({ name }) => name);
  const summary =
    names.length === 0
      ? `${configName(submission.lab)} names no invariant`
      : `${names.join(', ')} hold${names.length === 1 ? 's' : ''} in all ${states}`;
  return violation(
    'contract',
    `${evidence}: ${summary}`,
    missedCounterexample(submission, modelCheck),
  );
}

/** The shortest counterexample that the submission's claims failed to detect. */
function missedCounterexample(
  submission: SpecificationSubmission,
  modelCheck: ModelCheck,
): Pick<Failure, 'diagram'> {
  if (modelCheck.violatedProperty === undefined) return {};
  const counterexampleCheck = { ...modelCheck, properties: [modelCheck.violatedProperty] };
  const { outcome, model } = explore(
    submission,
    counterexampleCheck,
    propertiesOf(submission, counterexampleCheck),
  );
  if (outcome.kind !== 'found') return {};
  return { diagram: formatDiagram(outcome.finding.trace, model.variables) };
}

function describeViolationStep({ trace }: TlaFinding): string {
  if (trace.loopsTo !== undefined) return 'in a behaviour that goes on forever';
  const steps = trace.steps.length - 1;
  return steps === 0 ? 'in the initial state' : `after ${plural(steps, 'step')}`;
}

/**
 * The constants that reproduce a check in the student's .cfg. Lists only those that vary between
 * checks.
 */
function describeConstants({ lab }: SpecificationSubmission, modelCheck: ModelCheck): string {
  if (modelCheck.protocol !== undefined) return '';
  const varyingConstants = new Set(
    checksOf(lab).flatMap(({ constants = {} }) => Object.keys(constants)),
  );
  const values = Object.entries({ ...lab.constants, ...modelCheck.constants })
    .filter(([name]) => varyingConstants.has(name))
    .map(([name, value]) => `${name}=${value.replaceAll(', ', ',')}`);
  return values.length === 0 ? '' : `; with ${values.join(', ')}`;
}

const nameOf = (finding: TlaFinding) => ('name' in finding ? finding.name : '');

function formatLocation(finding: TlaFinding): string {
  if (!('at' in finding) || finding.at.source.name.startsWith(ROOT_MODULE)) return '';
  return ` (${finding.at.source.name}:${finding.at.line})`;
}

/**
 * The failure for a false ASSUME, or for an undefined value such as the head of an empty sequence.
 */
function evaluationFailure(finding: TlaFinding, variables: readonly string[]): Failure {
  const [description = '', ...detailLines] =
    finding.kind === 'error'
      ? explainError(finding.error)
      : [`the assumption${formatLocation(finding)} is false with the constants of the lab`];
  const steps = formatDiagram(finding.trace, variables);
  return {
    kind: 'contract',
    ruleId: 'has-a-value',
    rule: 'Every expression has a value in every state that can be reached',
    evidence: description,
    diagram: [...detailLines, ...(steps.length === 0 ? [] : ['', ...steps])],
    hint: 'for which values of the variables does this expression mean nothing?',
  };
}
