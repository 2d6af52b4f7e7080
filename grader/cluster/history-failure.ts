/** Turns the verdict of the linearizability checker into the failure that a scenario reports. */

import { type History, type Model, verifySimulatedHistory } from '../checkers/index.ts';
import type { Failure } from '../results/failure.ts';
import { seconds } from '../results/text.ts';

/** Returns undefined if the history is linearizable. Its times are virtual milliseconds. */
export function linearizabilityFailureOf<State, Input, Output>(
  model: Model<State, Input, Output>,
  history: History<Input, Output>,
): Failure | { readonly undecided: string } | undefined {
  const { evidence } = verifySimulatedHistory(history, { model, showTime: seconds });
  if (evidence.type === 'order') return undefined;
  if (evidence.type === 'limit') return { undecided: evidence.why };
  if (evidence.type === 'no-order')
    throw new Error('a violation of linearizability lacks its proof');
  const legalAlternativeText =
    evidence.legalIf === undefined ? '' : ` It would be ${evidence.legalIf}.`;
  return {
    kind: 'safety',
    ruleId: 'linearizability',
    rule: 'Linearizability (Herlihy and Wing 1990): every operation takes effect at one instant between its call and its return',
    evidence: evidence.sentence + legalAlternativeText,
    diagram: evidence.picture,
    hint: 'who gave each of these results, and what did it know by then?',
    about: { values: [evidence.key] },
    core: evidence.operations.map((operation) => {
      const { client, callId, input, output, outcome, callAt, returnAt } = operation;
      const text = model.describe(input, outcome === 'ok' ? output : undefined);
      return {
        client,
        ...(callId === undefined ? {} : { callId }),
        callAtMs: callAt,
        text,
        ...(Number.isFinite(returnAt) ? { returnAtMs: returnAt } : {}),
        ...(operation === evidence.culprit ? { isCulprit: true as const } : {}),
      };
    }),
  };
}
