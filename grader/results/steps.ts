/**
 * The steps of a lab as a path: which step a learner is at, and which failure comes first. The
 * terminal, watch mode, the browser and `lab` all ask here, so they agree.
 */
import { addAnchor } from '../text/anchor.ts';
import {
  type PartResult,
  type PartStep,
  type Report,
  type ScenarioResult,
  scenariosIn,
} from './report.ts';

/** What the definition, the outline and the result of a part have in common. */
export interface SteppedPart {
  readonly steps?: readonly PartStep[] | undefined;
  readonly scenarios: readonly { readonly id: string }[];
}

/** The text of a step's heading in the handout, and of its line in a report. */
export const headingOf = ({ title, kind }: PartStep): string =>
  kind === 'hardening' ? `${title} (hardening)` : title;

/** The anchor of a step's section in the handout. */
export const anchorOf = (step: PartStep): string => addAnchor(new Set(), headingOf(step));

/**
 * The steps of a part, with only the scenarios that it has; none if it declares none. Scenarios
 * that no step names, such as hidden ones, form a last step.
 */
export function stepsOf({ steps = [], scenarios }: SteppedPart): PartStep[] {
  if (steps.length === 0) return [];
  const ids = scenarios.map(({ id }) => id);
  const rest = ids.filter((id) => !steps.some((step) => step.scenarios.includes(id)));
  return [...steps, { title: 'Further scenarios', scenarios: rest }]
    .map((step) => ({ ...step, scenarios: step.scenarios.filter((id) => ids.includes(id)) }))
    .filter((step) => step.scenarios.length > 0);
}

/** The scenarios of a part, step by step. */
export function inHandoutOrder<P extends SteppedPart>(part: P): P['scenarios'][number][] {
  const ids = stepsOf(part).flatMap(({ scenarios }) => scenarios);
  return part.scenarios.toSorted((a, b) => ids.indexOf(a.id) - ids.indexOf(b.id));
}

/** The parts and steps that have any of these scenarios, without their other scenarios. */
export function partsWithin<P extends SteppedPart>(
  parts: readonly P[],
  ids: readonly string[],
): P[] {
  return parts.flatMap((part) => {
    const scenarios = part.scenarios.filter(({ id }) => ids.includes(id));
    const steps = stepsOf({ steps: part.steps, scenarios });
    return scenarios.length > 0 ? { ...part, scenarios, steps } : [];
  });
}

/** The step that has a scenario, unless its part has no steps. */
export const stepWith = (parts: readonly SteppedPart[], id: string): PartStep | undefined =>
  parts.flatMap(stepsOf).find(({ scenarios }) => scenarios.includes(id));

/** What a save tests first: the step of the failing scenario, or else that scenario alone. */
export const testedWith = (parts: readonly SteppedPart[], id: string): readonly string[] =>
  stepWith(parts, id)?.scenarios ?? [id];

/**
 * The ids of all scenarios, in the order in which to work on them. That is the handout's order,
 * except that hardening can be put off: once the first step of a later part passes, the learner has
 * gone on, and the hardening before it waits until the end.
 */
export function pathThrough(
  parts: readonly SteppedPart[],
  hasPassed: (id: string) => boolean,
): string[] {
  const reached = parts.findLastIndex((part) => stepsOf(part)[0]?.scenarios.every(hasPassed));
  const putOff: string[] = [];
  const path = parts.flatMap((part, i) => {
    const steps = stepsOf(part);
    if (steps.length === 0) return part.scenarios.map(({ id }) => id);
    return steps.flatMap(({ kind, scenarios }) => {
      if (kind !== 'hardening' || i >= reached) return scenarios;
      putOff.push(...scenarios);
      return [];
    });
  });
  return [...path, ...putOff];
}

/** The first failure along the path, if no scenario that has no verdict yet can come before it. */
export function certainFailure(
  parts: readonly SteppedPart[],
  verdictOf: (id: string) => PartResult['verdict'] | undefined,
): string | undefined {
  // Open verdicts also decide how much hardening is put off, so both extremes must agree.
  const [first, other] = ['passed', 'failed'].map((guess) =>
    pathThrough(parts, (id) => (verdictOf(id) ?? guess) === 'passed').find(
      (id) => (verdictOf(id) ?? 'failed') === 'failed',
    ),
  );
  return first !== undefined && first === other && verdictOf(first) ? first : undefined;
}

/** The failed scenarios along the path, followed by the undecided ones. */
export function failuresIn(report: Report): ScenarioResult[] {
  const results = new Map(scenariosIn(report).map((result) => [result.id, result]));
  const path = pathThrough(report.parts, (id) => results.get(id)?.verdict === 'passed');
  const ordered = path.flatMap((id) => results.get(id) ?? []);
  return ['failed', 'undecided'].flatMap((kind) =>
    ordered.filter(({ verdict }) => verdict === kind),
  );
}
