/**
 * The failures of experiments that earn no points. The causes here only explain why no violation
 * was found, and are never applied to an experiment that found one.
 */

import { type Failure, failureOf, type Rule } from 'faultlab';
import { clauses } from './clauses.ts';
import {
  type CompletedOperation,
  type ExperimentHistory,
  formatHistory,
  hasRead,
  isOk,
} from './history.ts';
import { SESSION_GUARANTEES } from './stores.ts';
import { type Claim, checkClaim, quiescentFromMs } from './verdict.ts';

/** The rule that an experiment has broken, and the fact that shows it. */
type Cause = readonly [rule: Rule, fact: string];

const keysOf = (operation: CompletedOperation, kind: 'read' | 'write') =>
  operation.do.flatMap((action) => (action.kind === kind ? action.key : []));

const isSessionGuarantee = (claim: Claim) => SESSION_GUARANTEES.some((other) => other === claim);

function causeOf(history: ExperimentHistory, claim: Claim, needsFault: boolean): Cause {
  const { operations, faults } = history;
  const readers = operations.filter((other) => hasRead(other) && isOk(other));
  const observes = (reader: CompletedOperation, writer: CompletedOperation) =>
    reader !== writer &&
    writer.answer.outcome !== 'fail' &&
    keysOf(writer, 'write').some((key) => keysOf(reader, 'read').includes(key));
  if (!readers.some((reader) => operations.some((writer) => observes(reader, writer))))
    return [
      clauses.nothingObserved,
      'no answered read is of a key that another operation may have written',
    ];
  if (isSessionGuarantee(claim) && checkClaim(history, 'causal').type === 'broken')
    return [
      clauses.blameUnclear,
      'the history is not causal, but does not show that this guarantee is to blame',
    ];
  const lastMs = Math.max(...operations.map(({ endedMs }) => endedMs));
  const firstMs = Math.min(...operations.map(({ calledMs }) => calledMs));
  if (needsFault && !faults.some(({ atMs, forMs }) => atMs < lastMs && atMs + forMs > firstMs))
    return [
      clauses.noFaultStruck,
      'no fault was in force between its first operation and its last',
    ];
  const quiescentMs = Math.ceil(quiescentFromMs(history));
  if (claim === 'no-lost-writes' && !readers.some(({ calledMs }) => calledMs >= quiescentMs))
    return [clauses.noLastRead, `only reads from ${quiescentMs} ms on count, and there is none`];
  return [
    clauses.acquitted,
    'the checkers find nothing in this history that this guarantee forbids',
  ];
}

export function noViolationFailure(
  history: ExperimentHistory,
  details: { experiment: string; store: string; claim: Claim; needsFault: boolean },
): Failure {
  const { experiment, store, claim, needsFault } = details;
  const [rule, fact] = causeOf(history, claim, needsFault);
  const evidence = `${experiment} does not break "${claim}" on ${store}: ${fact}`;
  return failureOf(rule, evidence, { diagram: formatHistory(history) });
}
