/**
 * Finds the steps that the evidence cites by their time, such as the two votes of "n1 voted for n1
 * at 0.223 s and for n3 at 0.387 s". A reader looks for both sides of a conflict among the steps.
 */
import { formatBareSeconds } from '../results/text.ts';
import type { FailedRun } from './failed-run.ts';
import type { NodeStep } from './steps.ts';

const CITED_STEPS_MAX = 3;
/** In a busy millisecond, only this many steps are compared with the evidence. */
const CANDIDATES_MAX = 20;

/** The instants in a sentence. The ends of a period and durations are none. */
export const timesCitedIn = (evidence: string): string[] => [
  ...new Set(evidence.match(/(?<=\b(?:at|by) )\d+\.\d{3}(?= s)/g)),
];

const wordsOf = (text: string) => new Set(text.match(/\w+/g));

/** For each instant, that step of a node in the evidence which has most words in common with it. */
export function citedSteps({ finding, about, steps, describe }: FailedRun): NodeStep[] {
  const evidenceWords = wordsOf(finding.evidence);
  const overlapOf = (step: NodeStep) =>
    wordsOf(describe(step).text).intersection(evidenceWords).size;
  const actions = steps.filter(
    ({ node, effects }) => effects.length > 0 && about.nodes.includes(node),
  );
  // The ranking of the generic diagnosis begins with the step in which the run has failed.
  return timesCitedIn(finding.evidence)
    .filter((time) => time !== formatBareSeconds(about.atMs))
    .flatMap((time) => {
      const candidates = actions
        .filter(({ atMs }) => formatBareSeconds(atMs) === time)
        .slice(-CANDIDATES_MAX);
      return candidates.toSorted((a, b) => overlapOf(a) - overlapOf(b)).at(-1) ?? [];
    })
    .slice(0, CITED_STEPS_MAX);
}
