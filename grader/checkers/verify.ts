/**
 * The entry point of the checkers: it takes a history and a spec to check, and returns a
 * `CheckerResult`. A new checker gets a branch in `check-objects.ts` or `check-transactions.ts`.
 * A lint rule keeps other layers from calling a checker directly.
 */
import { plural } from '../results/text.ts';
import {
  checkInvariant,
  checkObjects,
  type ResolvedModelSpec,
  undecidedResult,
} from './check-objects.ts';
import { type CheckRequest, requestOf } from './check-request.ts';
import { checkTransactions } from './check-transactions.ts';
import type { History } from './history.ts';
import type {
  CheckerResult,
  Evidence,
  InvariantEvidence,
  ObjectEvidence,
  TransactionEvidence,
} from './result.ts';
import type {
  BuiltInModelSpec,
  CheckSpec,
  CustomModelSpec,
  InvariantSpec,
  TransactionSpec,
} from './spec.ts';
import type { Transaction } from './transactions/columns.ts';
import type { RecordedHistory } from './validate.ts';

/**
 * Checks a history against a model, an isolation level or an invariant.
 * @throws MalformedHistory naming the operation and the field that it does not understand
 */
export function verifyHistory(
  history: RecordedHistory<Transaction, Transaction>,
  spec: TransactionSpec,
): CheckerResult<TransactionEvidence>;
export function verifyHistory(
  history: RecordedHistory,
  spec: BuiltInModelSpec,
): CheckerResult<ObjectEvidence<unknown, unknown>>;
export function verifyHistory(
  history: RecordedHistory,
  spec: InvariantSpec,
): CheckerResult<InvariantEvidence>;
export function verifyHistory<State, Input, Output>(
  history: RecordedHistory<Input, Output>,
  spec: CustomModelSpec<State, Input, Output>,
): CheckerResult<ObjectEvidence<Input, Output>>;
export function verifyHistory(history: RecordedHistory, spec: CheckSpec): CheckerResult<Evidence> {
  return runChecker(requestOf(history, spec));
}

/** @throws MalformedHistory naming a transaction that it does not understand */
export function runChecker(request: CheckRequest): CheckerResult<Evidence> {
  const { history } = request;
  // Any system could have produced such a history, so it must not pass.
  const undecidedReason = history.some(({ outcome }) => outcome === 'ok')
    ? undefined
    : `none of the ${plural(request.recordedCount, 'operation')} succeeded, so there is nothing to judge`;
  if (request.type === 'transactions') {
    const result = checkTransactions(request.history, request.spec);
    return undecidedReason === undefined
      ? result
      : { ...undecidedResult(undecidedReason, 0), evidence: result.evidence };
  }
  if (undecidedReason !== undefined) return undecidedResult(undecidedReason, 0);
  return request.type === 'objects'
    ? checkObjects(history, request.spec)
    : checkInvariant(history, request.workload, request.spec);
}

/**
 * Checks a history from a simulation. Nothing is validated, since a wrong output is the
 * submission's fault, and a history without a success is legal. The clients of a lab are
 * interchangeable, so the timing suggested in `legalIf` may overlap another operation of the same
 * client.
 */
export function verifySimulatedHistory<State, Input, Output>(
  history: History<Input, Output>,
  spec: ResolvedModelSpec<State, Input, Output>,
): CheckerResult<ObjectEvidence<Input, Output>> {
  // A grading checks thousands of short histories, for which setting up a search is most of the work.
  return checkObjects(history, { ...spec, clients: 'interchangeable', uniqueWritesMin: 0 });
}
