/**
 * The entry point of the checkers: it takes a history and a claim about it, and returns a
 * `Judgement`. A new checker gets a branch in `judge-objects.ts` or `judge-transactions.ts`. A lint
 * rule keeps other layers from calling a checker directly.
 */
import type { History } from './history.ts';
import { judgeObjects, type ObjectClaim } from './judge-objects.ts';
import { judgeTransactions, type TransactionClaim } from './judge-transactions.ts';
import type { Judgement, ObjectEvidence, TransactionEvidence } from './judgement.ts';
import type { TransactionHistory } from './transactions/check.ts';

/**
 * Judges transactions by an isolation level or a weaker guarantee.
 * @throws MalformedHistory naming the line
 */
export function judgeHistory(
  history: TransactionHistory,
  claim: TransactionClaim,
): Judgement<TransactionEvidence>;
/** Judges operations on single objects, such as registers, locks or queues. */
export function judgeHistory<State, Input, Output>(
  history: History<Input, Output>,
  claim: ObjectClaim<State, Input, Output>,
): Judgement<ObjectEvidence<Input, Output>>;
export function judgeHistory(history: History, claim: AnyClaim): Judgement<unknown> {
  return isTransactionClaim(claim)
    ? judgeTransactions(history as TransactionHistory, claim)
    : judgeObjects(history, claim);
}

type AnyClaim = TransactionClaim | ObjectClaim<unknown, unknown, unknown>;

const isTransactionClaim = (claim: AnyClaim): claim is TransactionClaim =>
  typeof claim.model === 'string';
