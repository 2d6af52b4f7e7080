/** Tells the result of a check: to people as text, to programs as JSON. */
import { changesBetween } from './changes.ts';
import type { Answer } from './check.ts';
import { explainError, type TlaError } from './errors.ts';
import type { Covered } from './search/coverage.ts';
import type { Finding, Limit, Step, Taken, Trace } from './search/finding.ts';
import { excerpt, type Place, placeText } from './source.ts';
import { formatWhole } from './values/format.ts';

const number = (value: number) => value.toLocaleString('en-US');

const LIMITS: Readonly<Record<Limit, string>> = {
  states: 'the limit of states was reached',
  time: 'the time is up',
  memory: 'the memory is used up',
  random: 'random behaviours were looked at, not all',
};

export function countsText({ distinct, generated, depth, seconds }: Answer): string {
  const end = `depth ${depth}, ${seconds.toFixed(1)} s`;
  // Random behaviours are not compared with each other.
  if (distinct === 0 && generated > 0) return `${number(generated)} states looked at, ${end}`;
  return `${number(distinct)} distinct state${distinct === 1 ? '' : 's'}, ${number(generated)} generated, ${end}`;
}

export function tellResult(result: Answer): string[] {
  const { outcome, notes, variables } = result;
  const end = [`  ${countsText(result)}`, ...notes.map((note) => `  note: ${note}`)];
  if (outcome.kind === 'found') return [...tellFinding(outcome.finding, variables), '', ...end];
  return [`${outcome.kind === 'holds' ? '✓' : '? undecided:'} ${headline(result)}`, ...end];
}

/** The verdict in one line. */
export function headline(result: Answer): string {
  const { outcome } = result;
  if (outcome.kind === 'holds') return heldClaims(result);
  if (outcome.kind === 'undecided')
    return `nothing is violated so far, and ${LIMITS[outcome.limit]}`;
  const { finding } = outcome;
  return finding.kind === 'error' ? 'the specification has a mistake' : violationText(finding);
}

function heldClaims({ claims }: Answer): string {
  if (claims === undefined) return 'all assumptions hold';
  if (claims.length === 0) return 'explored; the configuration names nothing to check';
  return `holds: ${claims.join(', ')}`;
}

function violationText(finding: Exclude<Finding, { kind: 'error' }>): string {
  const steps = finding.trace.steps.length - 1;
  const after = steps <= 0 ? 'in an initial state' : `after ${steps} step${steps === 1 ? '' : 's'}`;
  switch (finding.kind) {
    case 'deadlock':
      return `deadlock ${after}: no action is possible`;
    case 'temporal':
      return `${finding.name} is violated by a behaviour that goes on forever`;
    case 'step':
      return `${finding.name} is violated by a step, ${after}`;
    case 'assumption':
      return `${finding.name} is false`;
    case 'postcondition':
      return `${finding.name} is false at the end`;
    default:
      return `${finding.name} is violated ${after}`;
  }
}

function tellFinding(finding: Finding, variables: readonly string[]): string[] {
  const steps = tellTrace(finding.trace, variables);
  if (finding.kind === 'error')
    return [
      ...explainError(finding.error),
      ...(steps.length === 0 ? [] : ['', 'The way to the state in which it happened:', ...steps]),
    ];
  const at = finding.kind === 'deadlock' ? undefined : finding.at;
  const where = at === undefined ? [] : [`  ${placeText(at)}`, ...excerpt(at)];
  return [`✗ ${violationText(finding)}`, ...where, ...(steps.length === 0 ? [] : ['', ...steps])];
}

export function tellTrace(trace: Trace, variables: readonly string[]): string[] {
  const { steps, loopsTo } = trace;
  const lines = steps.flatMap((step, i) => tellStep(step, steps[i - 1], i, variables));
  if (loopsTo === undefined) return lines;
  return loopsTo === steps.length - 1
    ? [...lines, '  … and it stays there forever']
    : [...lines, `  … and from there it goes back to ${loopsTo + 1}, forever`];
}

function tellStep(
  { action, values }: Step,
  before: Step | undefined,
  index: number,
  variables: readonly string[],
): string[] {
  const head = `${`${index + 1}`.padStart(4)}  ${before === undefined ? 'begins' : actionText(action)}`;
  const changes = changesBetween(variables, before?.values, values);
  const width = Math.min(24, Math.max(0, ...changes.map(({ what }) => what.length)));
  const lines = changes.map(({ what, text }) => `        ${what.padEnd(width)}  ${text}`);
  return [head, ...(lines.length === 0 ? ['        nothing changes'] : lines)];
}

function actionText(action: Taken | undefined): string {
  if (action === undefined) return 'a step';
  return `${callText(action)}   ${placeText(action.at)}`;
}

/** `Pour("big", "small")` */
export function callText({ name, args }: Taken): string {
  return args.length === 0 ? name : `${name}(${args.join(', ')})`;
}

/** A table of the actions: how many states each has generated, and how many of them were new. */
export function tellCoverage(coverage: readonly Covered[]): string[] {
  const line = (generated: string, distinct: string, action: string) =>
    `${generated.padStart(13)} ${distinct.padStart(12)}  ${action}`;
  const width = Math.max(0, ...coverage.map(({ name }) => name.length));
  return [
    line('generated', 'new', 'action'),
    ...coverage.map(({ name, at, generated, distinct }) =>
      line(
        generated === 0 ? 'never' : number(generated),
        number(distinct),
        `${name.padEnd(width)}  ${placeText(at)}`,
      ),
    ),
  ];
}

export function coverageJson(coverage: readonly Covered[]): object[] {
  return coverage.map(({ name, at, ...counts }) => ({
    action: name,
    at: placeJson(at),
    ...counts,
  }));
}

const placeJson = ({ source, line, column }: Place) => ({ file: source.name, line, column });

function errorJson({ message, place, kind }: TlaError) {
  return { kind, message, ...(place === undefined ? {} : placeJson(place)) };
}

/** The same for programs. Its fields are stable. */
export function resultJson(result: Answer): object {
  const { outcome, notes, variables, distinct, generated, depth, seconds } = result;
  const counts = { distinct, generated, depth, seconds: Number(seconds.toFixed(3)) };
  if (outcome.kind === 'holds') return { verdict: 'holds', ...counts, notes };
  if (outcome.kind === 'undecided')
    return { verdict: 'undecided', limit: outcome.limit, ...counts, notes };
  const { finding } = outcome;
  const { steps, loopsTo } = finding.trace;
  const trace = steps.map(({ action, values }) => ({
    ...(action === undefined
      ? {}
      : { action: action.name, arguments: action.args, at: placeJson(action.at) }),
    state: Object.fromEntries(variables.map((name, i) => [name, formatWhole(values[i])])),
  }));
  const loop = loopsTo === undefined ? {} : { loopsTo: loopsTo + 1 };
  if (finding.kind === 'error')
    return { verdict: 'error', error: errorJson(finding.error), trace, ...counts, notes };
  const claim =
    finding.kind === 'deadlock' ? {} : { name: finding.name, at: placeJson(finding.at) };
  return { verdict: 'violated', kind: finding.kind, ...claim, trace, ...loop, ...counts, notes };
}
