/** Chooses the checker for transactions, and formats its result. See `verify.ts`. */
import { plural, wrap, wrapIndented } from '../results/text.ts';
import type { CheckerResult, TransactionEvidence } from './result.ts';
import type { TransactionSpec } from './spec.ts';
import { checkListAppend, checkRwRegister, type TransactionHistory } from './transactions/check.ts';
import { describeTransactionResult, describeVerdict } from './transactions/describe.ts';
import { LEVELS, type Level, levelsImpliedBy, strongest } from './transactions/levels.ts';
import { checkWeak } from './weak/check.ts';
import { isWeak, WEAK_MODELS, type WeakModel } from './weak/models.ts';

export function checkTransactions(
  history: TransactionHistory,
  spec: TransactionSpec,
): CheckerResult<TransactionEvidence> {
  const { consistency = 'strict-serializable' } = spec;
  return isWeak(consistency)
    ? checkWeakModel(history, consistency, spec)
    : checkIsolation(history, consistency, spec);
}

function checkIsolation(
  history: TransactionHistory,
  level: Level,
  spec: TransactionSpec,
): CheckerResult<TransactionEvidence> {
  const { model, initial, stepsMax, showTime, provable = LEVELS, width = 80, whole = false } = spec;
  const options = { level, initial, orderStepsMax: stepsMax, showTime };
  const unfilteredResult =
    model === 'list-append' ? checkListAppend(history, options) : checkRwRegister(history, options);
  const isSatisfied = (candidate: Level) =>
    unfilteredResult.holds.some((stronger) => levelsImpliedBy(stronger).includes(candidate));
  const holds = strongest(
    LEVELS.filter((candidate) => provable.includes(candidate) && isSatisfied(candidate)),
  );
  const result = { ...unfilteredResult, holds };
  const summary = describeVerdict(result);
  const lines = describeTransactionResult(result, { width, whole }).slice(
    wrap(summary, width).length,
  );
  return { verdict: result.verdict, summary, lines, evidence: { type: 'isolation', result } };
}

function checkWeakModel(
  history: TransactionHistory,
  guarantee: WeakModel,
  { model, initial, width = 80 }: TransactionSpec,
): CheckerResult<TransactionEvidence> {
  const write = model === 'list-append' ? 'append' : 'w';
  const result = checkWeak(history, { model: guarantee, write, initial });
  const { verdict, transactions, story } = result;
  const outcome = `${verdict === 'ok' ? 'keeps' : 'breaks'} ${guarantee.replaceAll('-', ' ')}`;
  return {
    verdict,
    summary: `${plural(transactions, 'transaction')}: ${outcome}: ${WEAK_MODELS[guarantee].guarantee}`,
    lines: story.flatMap((sentence) => wrapIndented(sentence, width)),
    evidence: { type: 'weak', result },
  };
}
