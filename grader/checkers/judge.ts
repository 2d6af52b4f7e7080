/**
 * The entry point of the checkers: it takes a history and a claim about it, and returns a
 * `Judgement`. A new checker gets a branch in `judge-objects.ts` or `judge-transactions.ts`. A lint
 * rule keeps other layers from calling a checker directly.
 */
import { plural } from '../results/text.ts';
import { type CheckRequest, requestOf } from './check-request.ts';
import type { Claim, InvariantClaim, NamedClaim, ObjectClaim, TransactionClaim } from './claim.ts';
import type { History } from './history.ts';
import { judgeInvariant, judgeObjects, type ModelClaim, undecided } from './judge-objects.ts';
import { judgeTransactions } from './judge-transactions.ts';
import type {
  Evidence,
  InvariantEvidence,
  Judgement,
  ObjectEvidence,
  TransactionEvidence,
} from './judgement.ts';
import type { Transaction } from './transactions/columns.ts';
import type { RecordedHistory } from './validate.ts';

/**
 * Judges a history by a model, an isolation level or an invariant.
 * @throws MalformedHistory naming the operation and the field that it does not understand
 */
export function judgeHistory(
  history: RecordedHistory<Transaction, Transaction>,
  claim: TransactionClaim,
): Judgement<TransactionEvidence>;
export function judgeHistory(
  history: RecordedHistory,
  claim: NamedClaim,
): Judgement<ObjectEvidence<unknown, unknown>>;
export function judgeHistory(
  history: RecordedHistory,
  claim: InvariantClaim,
): Judgement<InvariantEvidence>;
export function judgeHistory<State, Input, Output>(
  history: RecordedHistory<Input, Output>,
  claim: ObjectClaim<State, Input, Output>,
): Judgement<ObjectEvidence<Input, Output>>;
export function judgeHistory(history: RecordedHistory, claim: Claim): Judgement<Evidence> {
  return judgeRequest(requestOf(history, claim));
}

/** @throws MalformedHistory naming a transaction that it does not understand */
export function judgeRequest(request: CheckRequest): Judgement<Evidence> {
  const { history } = request;
  // Any system could have produced such a history, so it must not pass.
  const why = history.some(({ outcome }) => outcome === 'ok')
    ? undefined
    : `none of the ${plural(request.recorded, 'operation')} succeeded, so there is nothing to judge`;
  if (request.type === 'transactions') {
    const judgement = judgeTransactions(request.history, request.claim);
    return why === undefined ? judgement : { ...undecided(why, 0), grounds: judgement.grounds };
  }
  if (why !== undefined) return undecided(why, 0);
  return request.type === 'objects'
    ? judgeObjects(history, request.claim)
    : judgeInvariant(history, request.workload, request.claim);
}

/**
 * Judges a history that a simulation has recorded. Nothing is validated, since a wrong output is the
 * submission's fault, and a history without a success is legal. The clients of a lab are
 * interchangeable, so a legal timing may overlap an operation of the same client.
 */
export function judgeSimulated<State, Input, Output>(
  history: History<Input, Output>,
  claim: ModelClaim<State, Input, Output>,
): Judgement<ObjectEvidence<Input, Output>> {
  return judgeObjects(history, { ...claim, clients: 'interchangeable' });
}
