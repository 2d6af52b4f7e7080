/**
 * Finds the steps that the evidence cites by their time, such as the two votes of "n1 voted for n1
 * at 0.223 s and for n3 at 0.387 s". A reader looks for both sides of a conflict among the steps.
 */
import type { FailedRun } from './failed-run.ts';
import type { NodeStep } from './steps.ts';

const CITED_STEPS_MAX = 3;
/** In a busy instant, only this many steps are compared with the evidence. */
const CANDIDATES_MAX = 20;

/**
 * The instants in a sentence, each as the span of times that are rounded to it. The ends of a period
 * and durations are no instants.
 */
export function instantsCitedIn(text: string): { fromMs: number; untilMs: number }[] {
  return [...new Set(text.match(/(?<=\b(?:at|by) )\d+\.(?:\d{3}\b|\d(?= s))/g))].map((time) => {
    const errorMs = /\.\d$/.test(time) ? 50 : 0.5;
    return { fromMs: 1000 * Number(time) - errorMs, untilMs: 1000 * Number(time) + errorMs };
  });
}

const wordsOf = (text: string) => new Set(text.match(/\w+/g));

/** For each instant, that step of a node in the evidence which has most words in common with it. */
export function citedSteps({ finding, about, steps, describe }: FailedRun): NodeStep[] {
  const evidenceWords = wordsOf(finding.evidence);
  const overlapOf = (step: NodeStep) =>
    wordsOf(describe(step).text).intersection(evidenceWords).size;
  const actions = steps.filter(
    ({ node, effects }) =>
      effects.length > 0 && (about.nodes.includes(node) || evidenceWords.has(node)),
  );
  // The ranking of the generic diagnosis begins with the step in which the run has failed.
  return instantsCitedIn(finding.evidence)
    .filter(({ fromMs, untilMs }) => about.atMs < fromMs || about.atMs > untilMs)
    .flatMap(({ fromMs, untilMs }) => {
      const candidates = actions
        .filter(({ atMs }) => atMs >= fromMs && atMs <= untilMs)
        .slice(-CANDIDATES_MAX);
      return candidates.toSorted((a, b) => overlapOf(a) - overlapOf(b)).at(-1) ?? [];
    })
    .slice(0, CITED_STEPS_MAX);
}
